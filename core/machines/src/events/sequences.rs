//! Per-entity sequence numbers.

use netsplit_base::collections::SortedMap;

/// Assigns sequence numbers to each entity's events, from 1, in the order in which brokers accept them.
///
/// ```text
/// order 7   created: 1   paid: 2
/// order 8        created: 1   failed: 2        a reader that receives 2 first detects the gap
/// ```
///
/// Each reader has its own numbering, so topics that it does not subscribe to leave no gaps.
///
/// Source: Hohpe and Woolf 2003, "Enterprise Integration Patterns", "Message Sequence" and "Resequencer".
#[derive(Clone, Debug, Default)]
pub struct Sequences {
    /// The subscriptions, as `(reader, topic)` pairs.
    subscriptions: Vec<(u16, u8)>,
    /// Sequence numbers by `(reader, entity, event)`. The key without an event holds the entity's latest number.
    numbers: SortedMap<(u16, u32, Option<u32>), u32>,
}

impl Sequences {
    /// Subscribes a reader to a topic.
    pub fn follow(&mut self, reader: u16, topic: u8) {
        if !self.subscriptions.contains(&(reader, topic)) {
            self.subscriptions.push((reader, topic));
        }
    }

    /// Assigns a sequence number to an event that a broker has just accepted, separately for each consumer (reader) of `topic`.
    pub fn accept(&mut self, topic: u8, entity: u32, event: u32) {
        for index in 0..self.subscriptions.len() {
            let (reader, subscribed_topic) = self.subscriptions[index];
            if subscribed_topic == topic {
                self.number(reader, entity, event);
            }
        }
    }

    /// The one-based position of `event` among the events of `entity` that consumer `reader` receives. An event not seen before gets the next
    /// number.
    pub fn number(&mut self, reader: u16, entity: u32, event: u32) -> u32 {
        let last_number = self.numbers.get(&(reader, entity, None)).map_or(0, |last| *last);
        let number = *self.numbers.entry((reader, entity, Some(event))).or_insert(last_number + 1);
        self.numbers.insert((reader, entity, None), last_number.max(number));
        number
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_topics_other_entities_and_repetitions_leave_no_gap() {
        let mut sequences = Sequences::default();
        sequences.follow(0, 1);
        for (topic, entity, event) in [(1, 7, 10), (2, 7, 11), (1, 8, 12), (1, 7, 10), (1, 7, 13)] {
            sequences.accept(topic, entity, event);
        }
        assert_eq!([13, 10].map(|event| sequences.number(0, 7, event)), [2, 1]);
    }
}
