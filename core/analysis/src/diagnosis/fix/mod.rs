//! Finds a change of the design that removes the cause of a failure, and confirms it by reruns.
//!
//! `mechanisms` names the cures of each mechanism, `cures` turns a cure into settings, and `leads` does both for the measured cause of one run
//! and for the `suspects` of its result, nearest to the `faults` first. `retune` varies the user's own settings. `search` combines the candidates within the
//! limits of `restraint`, and `trials` grades them by their `side_effects`, also under the incidents of `harder`. If none passes, `mitigation` chooses the one
//! that helps most. `blame` names the setting that is at fault, and `words` states the result.

mod blame;
mod candidate;
mod cures;
mod faults;
mod harder;
mod leads;
pub mod mechanisms;
mod mitigation;
pub(crate) mod proposals;
mod restraint;
mod retune;
pub(super) mod search;
mod side_effects;
mod suspects;
pub(super) mod trials;
pub mod words;

pub(super) use candidate::Candidate;
