//! Log lines for aborted and lost transactions. Commits already appear as messages.

use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_machines::transactions::database::Abort;

pub(super) fn log_line(
    _: &EvaluationContext<'_>,
    observation: &Observation,
) -> Option<(String, bool)> {
    let Observed::Transaction { request, change } = observation.what else {
        return None;
    };
    let abort = match change {
        TransactionChange::Aborted(abort) => abort,
        TransactionChange::Lost { .. } => {
            let message =
                format!("loses the commit of request {request}: the new primary does not have it");
            return Some((message, true));
        }
        _ => return None,
    };
    let reason = match abort {
        Abort::Declined => {
            return Some((
                format!("rolls back the transaction of request {request}: a precondition is false"),
                false,
            ));
        }
        Abort::Overflow => "integer overflow",
        Abort::Conflict => "conflict with a concurrent transaction",
        Abort::Outdated => "stale fencing token",
        Abort::Deadlock => "deadlock",
    };
    Some((format!("aborts the transaction of request {request}: {reason}"), true))
}
