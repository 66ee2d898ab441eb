//! Entries of a history file: events, or records of whole operations.

use netsplit_base::params::Issue;

use super::event::HistoryEvent;
use super::fields::Fields;
use super::record::OperationRecord;

/// One entry of a history.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Entry {
    Event(HistoryEvent),
    Record(OperationRecord),
}

impl Entry {
    /// Builds an entry from its fields. Returns `None` for a nemesis event, which is not a client operation.
    pub(super) fn parse(mut fields: Fields<'_>) -> Result<Option<Self>, Issue> {
        if fields.is_record() {
            let read_value = fields.options.read_value.as_deref();
            return OperationRecord::parse(&mut fields, read_value)
                .map(|record| Some(Self::Record(record)));
        }
        Ok(fields.parse_event()?.map(Self::Event))
    }
}
