//! Records sent, received and lost messages.

use netsplit_base::time::Instant;

use super::Recorder;
use super::entry::TraceEvent;
use crate::vocabulary::MessageKind;

/// The fields that identify a message in the trace.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MessageNote {
    /// Index of the network link that carries the message.
    pub link: u32,
    /// The id of the client request that the message belongs to.
    pub request: u32,
    /// The kind of message.
    pub kind: MessageKind,
    /// The attempt number of the message's call.
    pub attempt: u16,
}

impl Recorder {
    /// Records that a message was sent, with its expected arrival time.
    pub(crate) fn sent(&mut self, now: Instant, note: MessageNote, arrives: Instant) {
        let MessageNote { link, request, kind, attempt } = note;
        self.trace(now, TraceEvent::Sent { link, request, arrives, kind, attempt });
    }

    /// Records that a message arrived.
    pub(crate) fn received(&mut self, now: Instant, note: MessageNote) {
        let MessageNote { link, request, kind, attempt } = note;
        self.trace(now, TraceEvent::Received { link, request, kind, attempt });
    }

    /// Records that a message was lost.
    pub(crate) fn lost(&mut self, now: Instant, note: MessageNote) {
        let MessageNote { link, request, kind, attempt } = note;
        self.trace(now, TraceEvent::Lost { link, request, kind, attempt });
    }
}
