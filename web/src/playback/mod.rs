//! Playback: the timeline, and the figure or diagram at the cursor.

pub(crate) mod action_bar;
pub(crate) mod comparison;
pub(crate) mod cues;
pub(crate) mod diagram;
pub(crate) mod fault_buttons;
mod fault_choices;
pub(crate) mod fault_menu;
pub(crate) mod figure;
pub(crate) mod player;
mod request_stepper;
pub(crate) mod requests;
pub(crate) mod rerun;
pub(crate) mod stage;
pub(crate) mod timeline;
pub(crate) mod variant;
