//! Playback: the timeline, and the figure or diagram at the cursor.

pub(crate) mod action_bar;
pub(crate) mod cues;
pub(crate) mod diagram;
pub(crate) mod dock;
mod fault_choices;
pub(crate) mod fault_handles;
pub(crate) mod fault_menu;
pub(crate) mod figure;
pub(crate) mod player;
mod request_stepper;
pub(crate) mod requests;
pub(crate) mod timeline;
pub(crate) mod transport;
pub(crate) mod variant;
