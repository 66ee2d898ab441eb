//! Requests the data of the open tab and of the inspected node.

use netsplit_core::session::Request;
use yew::prelude::*;

use crate::store::{Handle, Tab};
use crate::workers::session::Engine;

/// Lines of the log, before and after the cursor.
const LOG_LINES: u32 = 60;

/// The log follows the cursor while it is seen.
#[hook]
pub(crate) fn use_log(state: &Handle, engine: &Engine) {
    let (state, engine) = (state.clone(), engine.clone());
    let seen = state.tab == Tab::Log && state.shown > 0;
    let sought = state.sought.clone();
    use_effect_with((seen, state.cursor, state.shown, sought), move |_| {
        if seen {
            engine.ask(Request::Log {
                run: state.shown,
                at: state.cursor,
                lines: LOG_LINES,
                sought: state.sought.clone(),
            });
        }
    });
}

/// Operations and messages of the stretch that is shown, while they are seen.
#[hook]
pub(crate) fn use_stretch(state: &Handle, engine: &Engine) {
    let run = state.shown;
    let seen = |tab| (state.tab == tab && run > 0).then_some(run);
    {
        let (state, engine) = (state.clone(), engine.clone());
        let wanted = seen(Tab::Operations).map(|run| (run, state.look.wanted_operations()));
        use_effect_with(wanted, move |wanted| {
            if let Some((run, wanted)) = wanted.clone() {
                engine.ask(Request::Operations { run, wanted });
            }
        });
    }
    let (state, engine) = (state.clone(), engine.clone());
    let wanted = seen(Tab::SpaceTime).map(|run| (run, state.look.wanted_space_time()));
    use_effect_with(wanted, move |wanted| {
        if let Some((run, wanted)) = wanted.clone() {
            engine.ask(Request::SpaceTime { run, wanted });
        }
    });
}

/// State tables of the selected node follow the cursor.
#[hook]
pub(crate) fn use_inside(state: &Handle, engine: &Engine) {
    let (state, engine) = (state.clone(), engine.clone());
    let node = state.selected_node().filter(|_| state.shown > 0);
    use_effect_with((node, state.cursor, state.shown), move |(node, at, run)| {
        if let Some(node) = *node {
            engine.ask(Request::Inspect {
                run: *run,
                at: *at,
                node,
            });
        }
    });
}

/// Where the time of slow requests went, while that is seen. The run is made again for it, so a slider comes to rest first.
#[hook]
pub(crate) fn use_why(state: &Handle, engine: &Engine) {
    let engine = engine.clone();
    let seen = state.tab == Tab::Latencies && state.shown > 0 && !state.is_dragging();
    let asked = (seen, state.shown, state.requests);
    use_effect_with(asked, move |(seen, run, wanted)| {
        if *seen {
            let (run, wanted) = (*run, *wanted);
            engine.ask(Request::Explain { run, wanted });
        }
    });
}
