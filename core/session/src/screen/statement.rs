//! The one text above the figure.

use netsplit_base::time::Span;
use netsplit_scenario::sentence::{Mention, Sentence, TextSpan};

use crate::race::trade_off::TradeOff;

/// A part of a text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Words {
    /// Plain words.
    Plain(String),
    /// Words in bold, such as the name of a control, a node or a design.
    Name(String),
    /// Another name that the user has chosen, such as a topic. It has its own text direction.
    Term(String),
    /// A number with its unit, which must stay on one line.
    Quantity(String),
    /// The verb "click", which a touch screen replaces with "tap".
    Click,
}

impl Words {
    /// The parts of a sentence. The nodes that it mentions are names.
    pub fn of(sentence: &Sentence) -> Vec<Self> {
        let words = |TextSpan { text, mention }| match mention {
            Some(Mention::Node(_) | Mention::Replica(_)) => Self::Name(text),
            Some(Mention::Topic(_) | Mention::RequestType(_)) => Self::Term(text),
            Some(Mention::Quantity) => Self::Quantity(text),
            Some(Mention::Metric(_) | Mention::Setting(_)) | None => Self::Plain(text),
        };
        sentence.spans().into_iter().map(words).collect()
    }

    /// The text.
    pub fn text(&self) -> &str {
        match self {
            Self::Plain(text) | Self::Name(text) | Self::Term(text) | Self::Quantity(text) => text,
            Self::Click => "click",
        }
    }
}

/// The one text above the figure.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum Statement {
    /// The run or its finding has not arrived.
    #[default]
    Pending,
    /// The caption of a page of the introduction, or of an embed.
    Caption(String),
    /// The text with which a lab opens.
    Opening(String),
    /// The answer of a step.
    Answer(String),
    /// The figure's own headline, in place of a text about another time.
    Headline(String),
    /// The change that a step asks for.
    Task(Vec<Words>),
    /// The trigger and the cause of a custom design's failure.
    Diagnosis(Vec<Words>),
    /// What the incidents of a custom design did.
    Impact(Vec<Words>),
    /// The cause of a result of the run.
    Cause(Vec<Words>),
    /// The effect of the last change, and whether the run is better for it.
    Change(Vec<Words>, Option<bool>),
    /// What each side of a race wins, or what a fix achieves.
    Race(Vec<Words>),
    /// What a failure would do to the design.
    WeakPoint(Vec<Words>),
    /// A weak point or a change that further cells or seeds may still replace.
    Interim(Vec<Words>),
    /// The story's latest cue, with its time in seconds.
    Cue(f64, String),
    /// A remark where there is nothing to explain.
    Notice(&'static str),
}

impl Statement {
    /// The statement as plain text.
    pub fn text(&self) -> String {
        match self {
            Self::Pending => String::new(),
            Self::Caption(text)
            | Self::Opening(text)
            | Self::Answer(text)
            | Self::Headline(text) => text.clone(),
            Self::Task(words)
            | Self::Diagnosis(words)
            | Self::Impact(words)
            | Self::Cause(words)
            | Self::Change(words, _)
            | Self::WeakPoint(words)
            | Self::Interim(words)
            | Self::Race(words) => words.iter().map(Words::text).collect(),
            Self::Cue(at, text) => format!("{} {text}", Span::from_secs(*at)),
            Self::Notice(text) => (*text).to_owned(),
        }
    }

    pub(super) fn trade_off(trade_off: &TradeOff, names: &[&str]) -> Self {
        let mut words = Vec::new();
        for (side, text) in &trade_off.sentences {
            let gap = if words.is_empty() { "" } else { " " };
            words.extend(match side.and_then(|side| names.get(side as usize)) {
                Some(name) => around(gap, short_name(name, names), &format!(" {text}")),
                None => vec![Words::Plain(format!("{gap}{text}"))],
            });
        }
        Self::Race(words)
    }
}

fn around(before: &str, name: &str, after: &str) -> Vec<Words> {
    vec![
        Words::Plain(before.to_owned()),
        Words::Name(name.to_owned()),
        Words::Plain(after.to_owned()),
    ]
}

/// The abbreviation before the colon of a name, if no other side starts with it.
fn short_name<'a>(name: &'a str, names: &[&str]) -> &'a str {
    let prefix = name.split_once(": ").map_or(name, |(prefix, _)| prefix);
    let is_unique = names.iter().filter(|other| other.starts_with(prefix)).count() == 1;
    if is_unique && !prefix.contains(char::is_lowercase) { prefix } else { name }
}
