//! Draws the screen of a link without a browser, for Share, `render --stage` and posters. What it says comes from [`LinkedScreen`].
//!
//! | module | job |
//! |---|---|
//! | `panel` | finds and runs the sides |
//! | `picture`, `results`, `value` | draw the title, the statement, the numbers and the sliders' values |
//! | `drag` | repeats the picture over a slider's range |
//! | `band`, `compose` | set text, and arrange all parts as one SVG |

pub(crate) mod band;
pub mod compose;
pub mod drag;
pub mod panel;
pub mod picture;
pub(crate) mod results;
pub mod value;

use netsplit_analysis::experiment::other_seeds::SeedCheck;
use netsplit_base::params::{Issue, Issues};
use netsplit_labs::link::Link;
use netsplit_labs::view::{Pictures, View};
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_scenario::scenario::{ControlState, parameters};
use netsplit_session::finding::clip::Clip;
use netsplit_session::race::lineup::design_of;
use netsplit_session::screen::lesson::Venue;
use netsplit_session::screen::results::RaceKind;
use netsplit_session::screen::{Callout, Screen};
use netsplit_session::session::simple_view::{
    all_controls, named_controls, opening_controls, raised_part_sliders,
};

use crate::export::Renderer;
use crate::linked::{LinkedScreen, Side, available_figure, still_query};
use crate::scene::Scene;
use panel::{Entrant, Panel};

/// Runs the design of a link as [`panel::run_link`] does, and may show its progress.
pub type Runner<'a> = &'a dyn Fn(&Link) -> Result<Run, Issues>;

/// The screen of a link, with the runs of its sides.
pub struct Stage {
    pub(crate) panels: Vec<Panel>,
    pub(crate) linked: LinkedScreen,
    view: View,
}

/// The size of each side's figure.
#[derive(Clone, Copy)]
pub(crate) struct FigureRoom {
    pub width: f64,
    /// `None` for the height that the figure needs.
    pub height: Option<f64>,
    /// True if a design that is too wide widens the figure, and does not turn.
    pub widens: bool,
}

/// The simulated times of a picture's frames.
pub struct Times {
    instants: Vec<f64>,
    /// The index of the frame that is shown without motion.
    pub(crate) still: usize,
}

impl Stage {
    /// Runs the sides of a link.
    ///
    /// # Errors
    /// If a design is invalid.
    pub fn of(link: &Link, venue: Venue, runner: Runner<'_>) -> Result<Self, Issues> {
        Self::with_sides(link, panel::sides(link)?, venue, runner)
    }

    pub(crate) fn with_sides(
        link: &Link,
        (kind, entrants): (RaceKind, Vec<Entrant>),
        venue: Venue,
        runner: Runner<'_>,
    ) -> Result<Self, Issues> {
        let mut panels = Vec::new();
        for (name, document, seed) in entrants {
            let side = Link { seed, ..Link::to(document.with_limits(link.document.limits())) };
            let mut run = runner(&side)?;
            SeedCheck::settle(&mut run, seed, &|| false);
            panels.push(Panel {
                name,
                document: side.document,
                seed,
                run,
                highlight: Highlight::default(),
            });
        }
        let sides = panels.iter().map(|Panel { name, document, seed, run, .. }| Side {
            name,
            document,
            seed: *seed,
            run,
        });
        let linked = LinkedScreen::of(link, &sides.collect::<Vec<_>>(), kind, venue)?;
        if let [only] = &mut panels[..] {
            only.highlight = linked.finding.highlight().clone();
        }
        Ok(Self { panels, linked, view: View::opened(&link.view, link.at) })
    }

    /// True if a run has reached a resource limit, and so has no picture.
    pub fn is_truncated(&self) -> bool {
        self.panels.iter().any(|panel| panel.run.summary.truncated.is_some())
    }

    /// Checks that a side has this figure. The others draw their most specific one.
    ///
    /// # Errors
    /// With the ids of the figures.
    pub fn check_figure(&self, id: &str) -> Result<(), Issue> {
        if self.linked.weak_points.is_some() {
            return Ok(());
        }
        let check = |panel: &Panel| {
            Renderer::new(&panel.document, &panel.run, None, None)?.figure(id, 0.0).map(drop)
        };
        self.panels.iter().map(check).reduce(Result::or).unwrap_or(Ok(()))
    }

    pub(crate) fn is_race(&self) -> bool {
        self.panels.len() > 1
    }

    pub(crate) fn clip(&self) -> &Clip {
        &self.linked.finding.clip
    }

    /// What the stage shows.
    pub fn screen(&self) -> &Screen {
        &self.linked.screen
    }

    /// The link's instant, or else the still frame of its loop, in seconds.
    pub fn still_time(&self) -> f64 {
        self.view.at.unwrap_or(self.clip().still)
    }

    /// One frame, at [`Self::still_time`].
    pub fn still(&self) -> Times {
        Times { instants: vec![self.still_time()], still: 0 }
    }

    /// A time range in `count` frames, at the pace of playback. The weak points have no time.
    pub fn playback(&self, range: (f64, f64), count: usize) -> Times {
        if self.linked.weak_points.is_some() {
            return self.still();
        }
        let instants = self.linked.speed.instants(range, count);
        let still = self.still_time();
        Times {
            still: instants.partition_point(|at| *at < still).min(instants.len() - 1),
            instants,
        }
    }

    /// The sliders that the link lists or the design opens with, and all that act on the run. Those that tell the sides apart are in their names.
    pub fn controls(&self) -> Vec<ControlState> {
        let design = &self.linked.design;
        let listed = self.view.controls.as_deref();
        let chosen = listed
            .map_or_else(|| opening_controls(design, 1), |names| named_controls(design, names));
        let mut controls = all_controls(design);
        controls.retain(|control| {
            chosen.contains(control) || control.is_changed() || control.standard.is_some()
        });
        let mut controls: Vec<_> =
            controls.into_iter().chain(raised_part_sliders(design)).cloned().collect();
        for Panel { document, .. } in self.panels.iter().rev().skip(1) {
            let rival = design_of(document.clone(), document).ok();
            controls.retain(|control| {
                rival
                    .as_ref()
                    .and_then(|rival| rival.control(&control.name))
                    .is_some_and(|other| other.text == control.text)
            });
        }
        let document = &self.panels[self.panels.len() - 1].document;
        for path in listed.into_iter().flatten().filter(|name| design.control(name).is_none()) {
            let siblings =
                parameters(document, document, path.rsplit_once('.').unwrap_or_default().0);
            controls.extend(siblings.into_iter().find(|control| control.name == *path));
        }
        controls
    }

    /// The frames of each side, on shared scales. A picture that has no statement draws the callout that would repeat it.
    pub(crate) fn figures(
        &self,
        room: FigureRoom,
        times: &Times,
        has_statement: bool,
    ) -> Result<Vec<Vec<Scene>>, Issue> {
        if let Some(weak_points) = &self.linked.weak_points {
            return Ok(vec![vec![weak_points.draw(room)]]);
        }
        let (clip, screen) = (self.clip(), &self.linked.screen);
        let callout = if has_statement || screen.callout == Callout::OnTopic {
            &screen.callout
        } else {
            &Callout::All
        };
        let wanted = if self.view.allows_figure() { &screen.figure } else { DIAGRAM };
        let mut sides = Vec::new();
        for (panel, profile) in self.panels.iter().zip(&self.linked.profiles) {
            let mut renderer =
                Renderer::new(&panel.document, &panel.run, Some(room.width), room.height)?;
            renderer.profile = profile.as_deref();
            renderer.sides = self.panels.iter().map(|side| &side.run.summary).collect();
            renderer.widens = room.widens;
            renderer.crops_design = room.height.is_none() && times.instants.len() == 1;
            renderer.highlight = panel.highlight.clone();
            renderer.callout =
                (!self.is_race() || *callout == Callout::None).then_some((clip, callout));
            sides.push((renderer, available_figure(wanted, &panel.run)));
        }
        if let ([(design, _), (fixed, _)], Some(_)) = (&mut sides[..], &self.view.fix) {
            fixed.changes = fixed.blueprint.changes_from(&design.blueprint);
        }
        let query = |id: &str, at| match times.instants.len() {
            1 => still_query(clip, id, &self.view, at),
            _ => clip.query(id, at, true),
        };
        let mut figures = vec![Vec::new(); sides.len()];
        for &at in &times.instants {
            let racing = sides.iter().filter(|_| self.is_race());
            let scales: Vec<_> =
                racing.filter_map(|(renderer, id)| renderer.scale(&query(id, at), at)).collect();
            for (((renderer, id), panel), frames) in
                sides.iter_mut().zip(&self.panels).zip(&mut figures)
            {
                renderer.scales.clone_from(&scales);
                if has_statement {
                    let is_still = times.instants.len() == 1;
                    renderer.beats =
                        if is_still { screen.beats.clone() } else { screen.beats.at(at) };
                }
                frames.push(if self.view.pictures == Pictures::Charts {
                    let first = panel.run.summary.charts.first().map(|chart| chart.id.as_str());
                    renderer
                        .chart(self.view.chart.as_deref().or(first).unwrap_or_default(), Some(at))?
                } else {
                    renderer.figure_for(&query(id, at), at)?
                });
            }
        }
        Ok(figures)
    }
}
