//! The words with which node kinds and call policies describe themselves in the architecture diagram.

use netsplit_base::params::{capitalize, counted};
use netsplit_base::time::Span;
use serde::{Deserialize, Serialize};

/// One fact of a label, such as `2 attempts`.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Phrase {
    /// The usual wording.
    pub long: Wording,
    /// The wording where room is tight.
    pub short: Wording,
    /// The key of the node's setting that the phrase states, if that has a default.
    pub setting: Option<String>,
}

/// One way to write a [`Phrase`].
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Wording {
    /// The text to draw.
    pub text: String,
    /// The text to leave room for. It stays the same while a slider moves the value.
    pub placeholder: String,
}

/// The display name of a request type or topic: `read-page` becomes "Read page".
pub fn scope_title(name: &str) -> String {
    capitalize(&name.replace(['-', '_'], " "))
}

/// The display name of a region.
pub fn region_title(name: &str) -> &str {
    match name {
        "us" => "US",
        "eu" => "Europe",
        "asia" => "Asia",
        other => other,
    }
}

impl Phrase {
    /// The key of a node's threads.
    pub const THREADS: &str = "concurrency";

    /// A fact that no slider changes.
    pub fn new(text: &str) -> Self {
        Self::with_value(["", ""], text, text)
    }

    /// A value between two texts, with room for the `widest` value.
    pub fn with_value([before, after]: [&str; 2], value: &str, widest: &str) -> Self {
        // A label's padding has room for one more character.
        let widest = if value.len() > widest.len() + 1 { value } else { widest };
        let [text, placeholder] = [value, widest].map(|value| [before, value, after].concat());
        let long = Wording { text, placeholder };
        Self { short: long.clone(), long, setting: None }
    }

    /// A number between two texts. It usually has at most `digits` digits.
    pub(crate) fn number(before: &str, value: f64, digits: usize, after: &str) -> Self {
        let scale = if value < 10.0 { 1e3 } else { 1.0 };
        let rounded = (value * scale).round() / scale;
        Self::with_value([before, after], &rounded.to_string(), &"0".repeat(digits))
    }

    /// A duration between two texts.
    pub(crate) fn duration(before: &str, value: Span, after: &str) -> Self {
        let mut text = value.to_string();
        text.insert(text.find(char::is_alphabetic).unwrap_or(0), ' ');
        Self::with_value([before, after], &text, "000 ms")
    }

    /// A count with its noun, before a text.
    pub(crate) fn count(count: u32, noun: &str, after: &str) -> Self {
        Self::with_value(["", after], &counted(count, noun), &counted(100, noun))
    }

    /// The threads of each replica of a node.
    pub(crate) fn threads(count: u32, is_replicated: bool) -> Self {
        let phrase = |after| Self::count(count, "thread", after);
        phrase(if is_replicated { " each" } else { "" })
            .or_short(phrase(""))
            .of_setting(Self::THREADS)
    }

    /// This phrase as a statement of the setting `key`.
    pub(crate) fn of_setting(self, key: &str) -> Self {
        Self { setting: Some(key.to_owned()), ..self }
    }

    /// This phrase, with the short wording of another.
    #[must_use]
    pub fn or_short(self, other: Self) -> Self {
        Self { short: other.short, ..self }
    }

    /// A phrase for each fact. No slider changes them.
    pub fn each<'a>(facts: impl IntoIterator<Item = &'a String>) -> Vec<Self> {
        facts.into_iter().map(|fact| Self::new(fact)).collect()
    }
}

/// What a node does in its design.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Role {
    /// Its main settings.
    pub facts: Vec<Phrase>,
    /// The words for the replica that leads and for the others, if they differ.
    pub ranks: Option<[String; 2]>,
    /// The steps that it runs at other nodes, in order.
    pub steps: Vec<StepRole>,
}

impl Role {
    pub(crate) fn of(facts: Vec<Phrase>) -> Self {
        Self { facts, ..Self::default() }
    }

    pub(crate) fn with_ranks(self, leader: &str, follower: &str) -> Self {
        Self { ranks: Some([leader.to_owned(), follower.to_owned()]), ..self }
    }
}

/// A step of a saga.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct StepRole {
    /// The name of the node that runs the step.
    pub node: String,
    /// The step's endpoint or transaction; empty if it names none.
    pub action: String,
    /// The compensation, such as `refund`; `None` if the step is not undone.
    pub undo: Option<String>,
}

impl StepRole {
    /// The compensation as the diagram writes it.
    pub fn undo_text(&self) -> String {
        self.undo.as_ref().map_or_else(|| "no undo".to_owned(), |undo| format!("undo: {undo}"))
    }
}
