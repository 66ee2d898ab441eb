//! Finds a change of the design that removes the cause of a failure, and confirms it by reruns.
//!
//! `mechanisms` names the cures of each mechanism, `cures` turns a cure into settings, and `leads` does both for the measured cause of one run
//! and for the `suspects` of its result. `retune` varies the user's own settings. `search` combines the candidates, and `trials` grades them, also under the incidents of `harder`.

mod candidate;
mod cures;
mod harder;
mod leads;
pub(crate) mod mechanisms;
mod retune;
pub(super) mod search;
mod statement;
mod suspects;
pub(super) mod trials;
pub(crate) mod words;

pub(super) use candidate::Candidate;
