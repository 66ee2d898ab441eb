//! Draws the diagrams, figures and charts of a run as scenes of shapes, and renders scenes as SVG.
//!
//! The page, static exports and the command line share this crate. It needs no browser, and draws from the results of a run
//! ([`netsplit_base::topology`], [`netsplit_base::frame`], [`netsplit_base::summary`]).
//!
//! ```text
//! Topology, Frame ---------------> diagram::draw  --+
//! Figure -------------------------> figure::draw  --+
//! Chart ---------------------------> chart::draw  --+-> scene::Scene -> svg::to_text, or a virtual DOM
//! faults, cues ----------------> timeline::draw   --+
//! StateTimeline ---------------------------> state_timelines::draw  --+
//! Operations, SpaceTime, Excerpt, Why --> the drawer of that name -+
//! ```
//!
//! [`STYLE`] sets all colours and font weights; the code sets all font sizes and positions.
//!
//! # Example
//!
//! ```
//! use netsplit_core::{experiment, presets, replay::Replay, time::Instant};
//! use netsplit_picture::diagram::{self, Marks};
//! use netsplit_picture::layout::{Direction, Layout};
//! use netsplit_picture::{svg, theme::Theme};
//!
//! let run = experiment::run(&presets::named("start")?.document(), 1)?;
//! let frame = Replay::new(run.plan, run.recording).frame(Instant::from_secs(5.0));
//! let topology = &run.summary.topology;
//! let layout = Layout::of(topology, Direction::Across);
//! let scene = diagram::draw(topology, &layout, &frame, &Marks::default());
//! assert!(svg::standalone(&scene, Theme::Light).contains("Load balancer"));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub mod chart;
pub mod diagram;
pub mod excerpt;
pub mod export;
pub mod figure;
pub mod geometry;
pub mod latency_breakdown;
pub mod layout;
pub mod number;
pub mod operations;
#[cfg(feature = "png")]
pub mod png;
pub mod scene;
pub mod space_time;
pub mod sparkline;
pub mod state_timelines;
pub mod svg;
pub mod theme;
pub mod time_axis;
pub mod time_range;
pub mod timeline;
pub mod typography;
mod waterfall;
pub mod weak_points;

mod curve;
pub mod embed_height;
pub mod linked;
pub mod poster;
mod spans;
pub mod stage;
mod steps;

/// The style sheet of every scene: the variables of both themes, and the classes of the shapes.
pub const STYLE: &str = include_str!("style.css");
