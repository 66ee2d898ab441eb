//! Messages, taken down as they leave, arrive and are lost.

use netsplit_base::time::Instant;

use super::Recorder;
use super::entry::What;
use crate::vocabulary::MessageKind;

/// A message, as the trace knows it.
#[derive(Clone, Copy, Debug)]
pub struct MessageNote {
    /// The link it travels on.
    pub link: u32,
    /// The request that it is about.
    pub request: u32,
    /// The kind of message.
    pub kind: MessageKind,
    /// Attempt of the call.
    pub attempt: u16,
}

impl Recorder {
    /// A message leaves and will arrive.
    pub fn sent(&mut self, now: Instant, note: MessageNote, arrives: Instant) {
        let MessageNote {
            link,
            request,
            kind,
            attempt,
        } = note;
        self.trace(
            now,
            What::Sent {
                link,
                request,
                arrives,
                kind,
                attempt,
            },
        );
    }

    /// A message arrives.
    pub fn received(&mut self, now: Instant, note: MessageNote) {
        let MessageNote {
            link,
            request,
            kind,
            attempt,
        } = note;
        self.trace(
            now,
            What::Received {
                link,
                request,
                kind,
                attempt,
            },
        );
    }

    /// A message is lost.
    pub fn lost(&mut self, now: Instant, note: MessageNote) {
        let MessageNote {
            link,
            request,
            kind,
            attempt,
        } = note;
        self.trace(
            now,
            What::Lost {
                link,
                request,
                kind,
                attempt,
            },
        );
    }
}
