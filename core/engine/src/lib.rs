//! The deterministic discrete-event simulator of Netsplit.

#[doc(hidden)]
pub mod deprecated;

pub mod driver;
pub mod gate;
pub mod kernel;
pub mod letters;
pub mod observer;
pub mod packet;
pub mod plan;
pub mod protocols;
pub mod recording;
pub mod simulation;
pub mod vocabulary;

/// Version of the engine: it increases whenever the same scenario and seed may give another recording.
pub const ENGINE: &str = "2";
