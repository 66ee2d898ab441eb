//! Tells the sliders of single parts from injected faults.
//!
//! Both are planned faults. A slider belongs to the system, so it is part of every baseline, and is no incident.

use super::{Plan, PlannedFault};
use crate::kernel::Effect;

/// The planned faults that are no sliders.
pub fn injected_faults(plan: &Plan) -> impl Iterator<Item = &PlannedFault> + Clone {
    plan.faults.iter().filter(|fault| !fault.is_slider)
}

/// The packet loss of a fault that is a slider. It is independent of every other loss, whereas a `loss` fault sets a minimum.
pub(crate) fn independent_loss(fault: &PlannedFault) -> Option<f64> {
    match fault.effect {
        Some(Effect::Loss { share, .. }) if fault.is_slider => Some(share),
        _ => None,
    }
}

/// The combined packet loss of the sliders on each link, by link index.
pub(crate) fn slider_losses(plan: &Plan) -> Vec<f64> {
    let mut losses = vec![0.0; plan.shape.link_profiles.len()];
    for fault in &plan.faults {
        let Some(added) = independent_loss(fault) else {
            continue;
        };
        for link in &fault.links {
            let loss = &mut losses[*link as usize];
            *loss += added - *loss * added;
        }
    }
    losses
}
