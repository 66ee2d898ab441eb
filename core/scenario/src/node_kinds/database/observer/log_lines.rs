//! Log lines for aborted and lost transactions. Commits already appear as messages.

use netsplit_engine::observer::Facts;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_machines::transactions::database::Abort;

pub(super) fn tell(_: &Facts<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Transaction { request, change } = observation.what else {
        return None;
    };
    let why = match change {
        TransactionChange::Aborted(why) => why,
        TransactionChange::Lost { .. } => {
            let says =
                format!("loses the commit of request {request}: the new primary does not have it");
            return Some((says, true));
        }
        _ => return None,
    };
    let says = match why {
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
    Some((
        format!("aborts the transaction of request {request}: {says}"),
        true,
    ))
}
