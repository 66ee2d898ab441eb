//! The page's request for the picture of its screen, which the tools binary draws. Both messages travel as JSON.

use netsplit_scenario::scenario::ControlState;
use netsplit_session::session::Source;
use serde::{Deserialize, Serialize};

/// What to draw.
#[derive(Serialize, Deserialize)]
pub struct PictureRequest {
    /// The link of the screen.
    pub source: Source,
    /// The user's choices; `None` for the poster of an embed.
    pub options: Option<PictureOptions>,
}

/// The choices that a link does not hold.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct PictureOptions {
    /// The sliders on screen.
    pub controls: Vec<ControlState>,
    /// True for the figure without the rest of the screen.
    pub is_figure_alone: bool,
    /// True for the dark theme.
    pub is_dark: bool,
    /// What moves.
    pub motion: Motion,
}

/// What moves in a picture.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum Motion {
    /// Nothing.
    Still,
    /// The time, between these seconds.
    Playback(f64, f64),
    /// This slider, over its range.
    Drag(Box<ControlState>),
}

/// The drawn picture.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Film {
    /// The width and height in pixels.
    pub size: (f64, f64),
    /// The distinct frames, as SVG files. A poster has one for a text column, and one for a phone.
    pub frames: Vec<String>,
    /// The order of an animation: the index of each frame, and its delay in hundredths of a second.
    pub sequence: Vec<(usize, u16)>,
    /// The values of a drag that have no result.
    pub skipped: Vec<String>,
}
