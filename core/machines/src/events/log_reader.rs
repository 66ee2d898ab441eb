//! A reader of a log: it asks for what comes after its position, works through it, and asks again.
//!
//! ```text
//!   +------------- more is there -------------+
//!   v                                         |
//! asks -- events --> works through them --> is further -- that was all --+
//!   ^                                                                    |
//!   +---------------------------- sleeps <-------------------------------+
//! ```
//!
//! The reader alone knows its position, so the log has nothing to remember, and reading can begin anew from any event. A reader that is
//! slow, cut off or down is late, and loses nothing. It costs up to the sleep between two questions before an event is seen.
//!
//! Sources: Kreps, Narkhede and Rao 2011, "Kafka: a distributed messaging system for log processing", section 3.1; Kleppmann 2017,
//! "Designing Data-Intensive Applications", chapter 11, "Using logs for message storage".

/// A reader, and what it is at.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct LogReader {
    /// Events before its position.
    position: u32,
    stage: Stage,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
enum Stage {
    /// It waits for an answer, or sleeps.
    #[default]
    Waits,
    /// It works through so many events from its position on; `more` if others come after them.
    Works { count: u32, more: bool },
}

/// Something that happens to a reader.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReaderInput {
    /// It has slept, or waited for an answer for long enough.
    Wakes,
    /// The log answers with events.
    Received {
        /// Events before them.
        after: u32,
        /// Number of events.
        count: u32,
        /// True if others come after them.
        more: bool,
    },
    /// It has worked through what it had.
    Worked,
}

/// Something that a reader asks for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReaderOutput {
    /// Ask the log for events after so many.
    Ask(u32),
    /// Work through the events that were just received.
    Work,
    /// Sleep until it is time to ask again.
    Sleep,
}

impl LogReader {
    /// One that has seen so many events.
    pub fn at(position: u32) -> Self {
        Self {
            position,
            ..Self::default()
        }
    }

    /// Number of events that it has seen.
    pub fn position(&self) -> u32 {
        self.position
    }

    /// True if it works through events.
    pub fn is_at_work(&self) -> bool {
        matches!(self.stage, Stage::Works { .. })
    }

    /// Takes an input, and says what to do; nothing if it is of no use, such as an answer that came twice.
    pub fn step(&mut self, input: ReaderInput) -> Option<ReaderOutput> {
        match (self.stage, input) {
            (Stage::Waits, ReaderInput::Wakes) => Some(ReaderOutput::Ask(self.position)),
            (Stage::Waits, ReaderInput::Received { after, count, more }) => {
                if after != self.position {
                    return None;
                }
                if count == 0 {
                    return Some(ReaderOutput::Sleep);
                }
                self.stage = Stage::Works { count, more };
                Some(ReaderOutput::Work)
            }
            (Stage::Works { count, more }, ReaderInput::Worked) => {
                *self = Self::at(self.position + count);
                Some(if more {
                    ReaderOutput::Ask(self.position)
                } else {
                    ReaderOutput::Sleep
                })
            }
            (Stage::Waits, ReaderInput::Worked)
            | (Stage::Works { .. }, ReaderInput::Wakes | ReaderInput::Received { .. }) => None,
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
    fn it_asks_at_once_while_there_is_more_and_then_sleeps() {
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
    fn an_answer_that_comes_late_or_twice_changes_nothing() {
        let mut reader = LogReader::at(5);
        reader.step(Wakes);
        assert_eq!(reader.step(Wakes), Some(Ask(5)), "the answer was lost");
        assert_eq!(reader.step(received(5, 2, false)), Some(Work));
        for useless in [received(5, 2, false), Wakes] {
            assert_eq!(reader.step(useless), None);
        }
        reader.step(Worked);
        assert_eq!(reader.step(received(5, 2, false)), None);
        assert_eq!(reader.step(Worked), None);
        assert_eq!(reader.position(), 7);
    }
}
