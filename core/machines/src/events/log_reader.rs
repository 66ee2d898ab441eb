//! A polling log consumer.

/// A polling log consumer, which fetches the events after its offset, processes them, and fetches again.
///
/// ```text
///   +------------ more available -----------+
///   v                                       |
/// fetch -- events --> process --> advance the offset -- caught up --+
///   ^                                                               |
///   +--------------------------- sleep <----------------------------+
/// ```
///
/// The reader owns its offset, so the log keeps no consumer state, and reading can restart from any event. A slow, partitioned or crashed
/// reader lags but loses nothing. Polling adds up to one interval of latency.
///
/// Sources: Kreps, Narkhede and Rao 2011, "Kafka: a distributed messaging system for log processing", section 3.1; Kleppmann 2017,
/// "Designing Data-Intensive Applications", chapter 11, "Using logs for message storage".
#[doc(alias = "consumer")]
#[doc(alias = "projection")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct LogReader {
    /// The offset: the number of events processed.
    position: u32,
    stage: Stage,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
enum Stage {
    /// Sleeping, or waiting for a fetch response.
    #[default]
    Idle,
    /// Processing `count` events. `more` is true if the log has further events.
    Processing { count: u32, more: bool },
}

/// An input to a [`LogReader`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReaderInput {
    /// The poll interval elapsed, or a fetch timed out.
    Wakes,
    /// A fetch response arrives with a batch of events, which may be empty.
    Received {
        /// The offset of the first event.
        after: u32,
        /// Number of events in the batch.
        count: u32,
        /// True if the log has further events.
        more: bool,
    },
    /// The current batch has been processed.
    Worked,
}

/// An action that a [`LogReader`] requests.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReaderOutput {
    /// Fetch events from this offset.
    Ask(u32),
    /// Process the batch just received.
    Work,
    /// Wait for the poll interval.
    Sleep,
}

impl LogReader {
    /// Creates a reader at offset `position`.
    pub fn at(position: u32) -> Self {
        Self { position, ..Self::default() }
    }

    /// The offset: the number of events processed.
    #[doc(alias = "offset")]
    pub fn position(&self) -> u32 {
        self.position
    }

    /// True while a batch is being processed.
    pub fn is_at_work(&self) -> bool {
        matches!(self.stage, Stage::Processing { .. })
    }

    /// Handles an input, and returns the next action. Returns `None` for a stale input, such as a duplicate response.
    pub fn step(&mut self, input: ReaderInput) -> Option<ReaderOutput> {
        match (self.stage, input) {
            (Stage::Idle, ReaderInput::Wakes) => Some(ReaderOutput::Ask(self.position)),
            (Stage::Idle, ReaderInput::Received { after, count, more }) => {
                if after != self.position {
                    return None;
                }
                if count == 0 {
                    return Some(ReaderOutput::Sleep);
                }
                self.stage = Stage::Processing { count, more };
                Some(ReaderOutput::Work)
            }
            (Stage::Processing { count, more }, ReaderInput::Worked) => {
                *self = Self::at(self.position + count);
                Some(if more { ReaderOutput::Ask(self.position) } else { ReaderOutput::Sleep })
            }
            (Stage::Idle, ReaderInput::Worked)
            | (Stage::Processing { .. }, ReaderInput::Wakes | ReaderInput::Received { .. }) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ReaderInput::{Received, Wakes, Worked};
    use ReaderOutput::{Ask, Sleep, Work};

    fn received(after: u32, count: u32, more: bool) -> ReaderInput {
        Received { after, count, more }
    }

    #[test]
    fn the_reader_fetches_until_caught_up_and_then_sleeps() {
        let mut reader = LogReader::default();
        for (input, expected) in [
            (Wakes, Some(Ask(0))),
            (received(0, 10, true), Some(Work)),
            (Worked, Some(Ask(10))),
            (received(10, 3, false), Some(Work)),
            (Worked, Some(Sleep)),
            (Wakes, Some(Ask(13))),
            (received(13, 0, false), Some(Sleep)),
        ] {
            assert_eq!(reader.step(input), expected, "{input:?}");
        }
        assert_eq!(reader.position(), 13);
    }

    #[test]
    fn late_and_duplicate_fetch_responses_are_ignored() {
        let mut reader = LogReader::at(5);
        reader.step(Wakes);
        assert_eq!(reader.step(Wakes), Some(Ask(5)), "the answer was lost");
        assert_eq!(reader.step(received(5, 2, false)), Some(Work));
        for stale_input in [received(5, 2, false), Wakes] {
            assert_eq!(reader.step(stale_input), None);
        }
        reader.step(Worked);
        assert_eq!(reader.step(received(5, 2, false)), None);
        assert_eq!(reader.step(Worked), None);
        assert_eq!(reader.position(), 7);
    }
}
