//! Experiments on Netsplit scenarios: sweeps, fault search, explanations, advice and validation.

#[doc(hidden)]
mod deprecated;

pub mod experiment;
pub mod guidance;
pub mod validation;
pub mod views;
