//! The first fault whose target has no instance. `Plan` is exhaustive, so this is stored as an extension of the first node.

use std::sync::Arc;

use netsplit_engine::plan::{Notice, Plan, Settings};

use crate::scenario::Fault;

struct MissingTarget(Notice);

/// The warning for the first enabled fault that targets an instance, zone or region that the scenario does not use, if any.
#[doc(hidden)]
pub fn missing_target(plan: &Plan) -> Option<&Notice> {
    recorded(&plan.settings[0])
}

fn recorded(settings: &Settings) -> Option<&Notice> {
    settings.nodes.first()?;
    Some(&settings.node_extensions(0).get::<MissingTarget>()?.0)
}

pub(super) fn record(notice: Option<Notice>, fault: &Fault, initial: &mut Arc<Settings>) {
    if let Some(notice) = notice.filter(|_| fault.is_enabled())
        && let Some(settings) = Arc::get_mut(initial).filter(|own| recorded(own).is_none())
    {
        settings
            .node_extensions_mut(0)
            .insert(MissingTarget(notice));
    }
}
