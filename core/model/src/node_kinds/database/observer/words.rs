//! Aborted transactions, as lines of the log; those that commit are told by messages.

use netsplit_engine::observer::Facts;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_machines::transactions::database::Abort;

pub(super) fn tell(_: &Facts<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Transaction {
        request,
        change: TransactionChange::Aborted(why),
    } = observation.what
    else {
        return None;
    };
    let says = match why {
        Abort::Declined => {
            return Some((
                format!("declines the transaction of request {request}"),
                false,
            ));
        }
        Abort::Overflow => "a number does not fit",
        Abort::Conflict => "others have written the same",
        Abort::Outdated => "somebody else has got its lock",
        Abort::Deadlock => "it waits for somebody who waits for it",
    };
    Some((
        format!("aborts the transaction of request {request}: {says}"),
        true,
    ))
}
