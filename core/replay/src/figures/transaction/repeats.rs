//! Folds the retries of a message that all fail into one arrow with a count.

use netsplit_scenario::cause::Delay;

use super::index::TransactionIndex;
use super::record::{Message, TransactionRecord};

/// True if a message is lost, or finds its receiver down.
pub(super) fn fails(index: &TransactionIndex, message: &Message) -> bool {
    message.is_lost || index.outage_delay(message.to, message.arrives) == Some(Delay::Downtime)
}

/// The position of each message to draw, and the number of copies that it stands for. A copy that arrives ends a series.
/// One that the reader has dropped keeps its arrow, on which that can be undone.
pub(super) fn folded(index: &TransactionIndex, record: &TransactionRecord) -> Vec<(usize, usize)> {
    let messages = &record.messages;
    let identity = |message: &Message| (message.from, message.to, message.kind, message.topic);
    let folds = |message: &Message| fails(index, message) && !message.is_dropped;
    let mut drawn: Vec<(usize, usize)> = Vec::new();
    let kept = messages.iter().enumerate().map(|(position, message)| (Some(position), message));
    for (position, message) in kept.chain(record.omitted_retries.iter().map(|retry| (None, retry)))
    {
        let previous = drawn.iter_mut().rfind(|(first, _)| {
            identity(&messages[*first]) == identity(message) && messages[*first].sent < message.sent
        });
        match previous {
            Some((first, copies)) if folds(message) && folds(&messages[*first]) => *copies += 1,
            _ => drawn.extend(position.map(|position| (position, 1))),
        }
    }
    drawn
}
