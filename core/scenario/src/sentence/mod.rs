//! Prose as data. A [`Sentence`] is a list of typed pieces, and one renderer turns it into text.
//!
//! ```text
//! sentence!["calls to", names.node(db), "time out after", Quantity::exact(timeout)].stop()
//! ```
//!
//! Write words in lower case and without outer spaces. The renderer adds the spaces and capitals, and chooses the form of each name.
//! A verb whose subject is a name must be a [`Verb`], so that both agree. No code splits or searches the rendered text.

mod names;
mod quantity;
mod render;
mod verb;

use std::borrow::Cow;

use netsplit_base::summary::Metric;
use netsplit_base::unit::Unit;
use serde::{Deserialize, Serialize};

pub(crate) use names::is_member_noun;
pub use names::{Names, NodeName};
pub use quantity::Quantity;
pub use render::{Mention, TextSpan};
pub(crate) use verb::ARE;
pub use verb::{DOES, HAS, IS, Verb, verb};

/// Builds a [`Sentence`] from words, pieces, other sentences and options of those.
#[macro_export]
macro_rules! sentence {
    ($($fragment:expr),* $(,)?) => {
        $crate::sentence::Sentence::of(&[$(&$fragment),*])
    };
}

/// The number of characters that stands for a name in [`Sentence::nominal_length`].
const NOMINAL_NAME_LENGTH: usize = 8;

/// The number of words that stands for a label in [`Sentence::nominal_word_count`].
const NOMINAL_LABEL_WORDS: usize = 3;

/// A phrase, a sentence or a few sentences.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Sentence(Vec<Piece>);

/// A part of a [`Sentence`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Piece {
    /// Plain words. They follow a space unless they start with punctuation.
    Words(Cow<'static, str>),
    /// Words that keep their case at the start of a sentence, such as those that begin with `nginx`.
    Verbatim(String),
    /// A verb that agrees with the name before it.
    Verb(Verb),
    /// A whole node.
    Node(NodeName),
    /// One replica of a node.
    Replica {
        /// The node.
        node: NodeName,
        /// The name of the process, such as `app/2`.
        key: String,
        /// The label of the process, such as `Shop 2`.
        label: String,
    },
    /// This many replicas of a node, as in "a replica of Shop".
    Replicas(NodeName, usize),
    /// A call, written as in the diagram: caller, arrow, callee.
    Call(NodeName, NodeName),
    /// The name of a topic.
    Topic(String),
    /// The name of a request type. It is an adjective, as in "Browse requests".
    RequestType(String),
    /// A metric or a check, as a noun phrase with its article.
    Metric {
        /// The id, without a request type or topic.
        id: String,
        /// The name as displayed on a tile.
        name: String,
        /// `None` for a check.
        unit: Option<Unit>,
    },
    /// A setting.
    Setting {
        /// Its dotted path, which is never printed.
        path: String,
        /// Its name in plain words, such as `timeout`.
        words: String,
    },
    /// A number with its unit.
    Quantity(Quantity),
    /// The possessive ending of the name before it.
    Possessive,
    /// A colon, and the start of a detail that [`Sentence::without_detail`] leaves out.
    Detail,
    /// A full stop.
    Stop,
}

/// Anything that can be a part of a [`Sentence`].
pub trait Fragment {
    /// Adds the pieces to the end of a sentence.
    fn append_to(&self, sentence: &mut Sentence);
}

impl Sentence {
    /// Joins fragments. The macro `sentence!` borrows them.
    pub fn of(fragments: &[&dyn Fragment]) -> Self {
        let mut sentence = Self::default();
        for fragment in fragments {
            fragment.append_to(&mut sentence);
        }
        sentence
    }

    /// Joins items with commas, and the last two with a conjunction such as `and`.
    pub fn list(items: &[Self], conjunction: &'static str) -> Self {
        let mut list = Self::default();
        for (index, item) in items.iter().enumerate() {
            if index > 0 {
                list.push(&if index + 1 == items.len() { conjunction } else { "," });
            }
            list.push(item);
        }
        list
    }

    /// A plural noun for the work of one request type, or of all: "Browse requests".
    pub fn of_request_type(noun: &'static str, request_type: Option<&str>) -> Self {
        let name = request_type.map(|name| Piece::RequestType(name.to_owned()));
        // A mere letter is no adjective.
        if request_type.is_some_and(|name| name.chars().count() == 1) {
            Self::of(&[&noun, &"of type", &name])
        } else {
            Self::of(&[&name, &noun])
        }
    }

    /// The noun phrase for a metric, with its request type or topic: "the p99 latency of Browse requests".
    pub fn metric(metric: &Metric) -> Self {
        render::metric_phrase(metric)
    }

    /// The noun phrase for a check with this id and displayed name.
    pub fn check(id: &str, name: &str) -> Self {
        Self(vec![Piece::Metric { id: id.to_owned(), name: name.to_owned(), unit: None }])
    }

    /// Adds a fragment.
    pub fn push(&mut self, fragment: &dyn Fragment) {
        fragment.append_to(self);
    }

    /// Ends the last sentence with a full stop, unless it is empty or has one.
    #[must_use]
    pub fn stop(mut self) -> Self {
        if self.0.last().is_some_and(|last| *last != Piece::Stop) {
            self.0.push(Piece::Stop);
        }
        self
    }

    /// Removes the last full stop.
    #[must_use]
    pub fn without_stop(mut self) -> Self {
        self.0.pop_if(|last| *last == Piece::Stop);
        self
    }

    /// Removes the first [`Piece::Detail`], and all that follows it.
    #[must_use]
    pub fn without_detail(mut self) -> Self {
        let end = self.0.iter().position(|piece| *piece == Piece::Detail);
        self.0.truncate(end.unwrap_or(self.0.len()));
        self
    }

    /// True if there is a [`Piece::Detail`].
    pub fn has_detail(&self) -> bool {
        self.0.contains(&Piece::Detail)
    }

    /// Puts every [`Verb`] into the past tense.
    #[must_use]
    pub fn in_past(mut self) -> Self {
        for piece in &mut self.0 {
            if let Piece::Verb(verb) = piece {
                verb.set_past();
            }
        }
        self
    }

    /// The pieces, in order.
    pub fn pieces(&self) -> &[Piece] {
        &self.0
    }

    /// True if there are no pieces.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The number of full stops.
    pub fn sentence_count(&self) -> usize {
        self.0.iter().filter(|piece| **piece == Piece::Stop).count()
    }

    /// Each node that is named, as a whole or by a replica or a call, in order.
    pub fn nodes(&self) -> impl Iterator<Item = &NodeName> {
        let nodes = self.0.iter().map(|piece| match piece {
            Piece::Node(node) | Piece::Replica { node, .. } | Piece::Replicas(node, _) => {
                [Some(node), None]
            }
            Piece::Call(from, to) => [Some(from), Some(to)],
            _ => [None; 2],
        });
        nodes.flatten().flatten()
    }

    /// The number of words if every node had a label of the same length, so that a choice by length does not depend on labels.
    pub fn nominal_word_count(&self) -> usize {
        let count = |span: &TextSpan| match &span.mention {
            Some(Mention::Node(_) | Mention::Replica(_)) => NOMINAL_LABEL_WORDS,
            Some(mention) if mention.is_name() => 1,
            _ => span
                .text
                .split(' ')
                .filter(|word| {
                    word.contains(|letter: char| !letter.is_ascii_punctuation() || letter == '%')
                })
                .count(),
        };
        self.spans().iter().map(count).sum()
    }

    /// The number of characters if all names had the same length, so that a choice by length does not depend on labels.
    pub fn nominal_length(&self) -> usize {
        let length = |span: &TextSpan| match &span.mention {
            Some(mention) if mention.is_name() => NOMINAL_NAME_LENGTH,
            _ => span.text.chars().count(),
        };
        self.spans().iter().map(length).sum()
    }
}

impl Fragment for Sentence {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.0.extend_from_slice(&self.0);
    }
}

impl Fragment for Piece {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.0.push(self.clone());
    }
}

impl Fragment for &'static str {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.0.extend((!self.is_empty()).then_some(Piece::Words(Cow::Borrowed(self))));
    }
}

impl Fragment for String {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.0.extend((!self.is_empty()).then(|| Piece::Words(Cow::Owned(self.clone()))));
    }
}

impl Fragment for Verb {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.0.push(Piece::Verb(self.clone()));
    }
}

impl Fragment for NodeName {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.0.push(Piece::Node(self.clone()));
    }
}

impl Fragment for Quantity {
    fn append_to(&self, sentence: &mut Sentence) {
        sentence.0.push(Piece::Quantity(self.clone()));
    }
}

impl<T: Fragment> Fragment for Option<T> {
    fn append_to(&self, sentence: &mut Sentence) {
        if let Some(fragment) = self {
            fragment.append_to(sentence);
        }
    }
}

impl<T: Fragment> Fragment for &T {
    fn append_to(&self, sentence: &mut Sentence) {
        (**self).append_to(sentence);
    }
}

impl From<&'static str> for Sentence {
    fn from(words: &'static str) -> Self {
        Self::of(&[&words])
    }
}

impl From<String> for Sentence {
    fn from(words: String) -> Self {
        Self::of(&[&words])
    }
}

impl FromIterator<Sentence> for Sentence {
    fn from_iter<I: IntoIterator<Item = Self>>(parts: I) -> Self {
        Self(parts.into_iter().flat_map(|part| part.0).collect())
    }
}
