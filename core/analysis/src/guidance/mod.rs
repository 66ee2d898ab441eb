//! Guidance over any scenario: what will hurt, how to decide, and where to begin.

pub mod advisor;
mod assessment;
mod design;
mod difference;
mod effect;
mod fix;
pub mod guide;
mod simulator;

pub use advisor::diagnosis::{Failure, diagnose};
pub use assessment::{Assessment, Rating, assess, ranked};
pub use design::design;
pub use difference::{Difference, Runs, Trial, affordable, worth};
pub use fix::{Fixed, fix};
pub use simulator::{Job, Simulator};
