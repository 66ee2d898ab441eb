//! The one renderer: it decides spaces, capitals, articles, verb forms and the form of each name.

use std::fmt;

use netsplit_base::params::capitalize;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::Metric;
use netsplit_base::unit::Unit;

use super::{NodeName, Piece, Sentence};
use crate::results::{Article, Declaration};
use crate::scenario::phrase::scope_title;

/// A part of a rendered sentence.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TextSpan {
    /// The text, with any spaces between plain words.
    pub text: String,
    /// What the text stands for; `None` for plain words.
    pub mention: Option<Mention>,
}

/// What a [`TextSpan`] stands for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Mention {
    /// The node with this key.
    Node(String),
    /// The process with this name.
    Replica(String),
    /// The topic with this name.
    Topic(String),
    /// The request type with this name.
    RequestType(String),
    /// The metric or check with this id.
    Metric(String),
    /// The setting with this path.
    Setting(String),
    /// A number with its unit, which must stay on one line.
    Quantity,
}

impl Mention {
    /// True for a name that the user has chosen, which can have any length and direction.
    pub fn is_name(&self) -> bool {
        matches!(self, Self::Node(_) | Self::Replica(_) | Self::Topic(_) | Self::RequestType(_))
    }
}

#[derive(Default)]
struct Renderer {
    spans: Vec<TextSpan>,
    needs_capital: bool,
    /// True if the latest piece is a plural name.
    is_plural: bool,
}

impl Renderer {
    fn render(sentence: &Sentence, needs_capital: bool) -> Vec<TextSpan> {
        let mut renderer = Self { needs_capital, ..Self::default() };
        for (index, piece) in sentence.0.iter().enumerate() {
            renderer.piece(piece, matches!(sentence.0.get(index + 1), Some(Piece::Verb(_))));
            renderer.is_plural = matches!(piece, Piece::Replicas(_, 2..));
        }
        renderer.spans
    }

    fn piece(&mut self, piece: &Piece, is_subject: bool) {
        match piece {
            Piece::Words(words) => self.words(words),
            Piece::Verbatim(words) => {
                self.needs_capital = false;
                self.words(words);
            }
            Piece::Verb(verb) => self.words(verb.form(self.is_plural)),
            Piece::Node(node) => self.node(node, is_subject),
            Piece::Replica { node, key, label } => {
                self.mention(node.with_key(label.clone()), Mention::Replica(key.clone()));
            }
            Piece::Replicas(node, count) => {
                match count {
                    1 => self.words("a replica of"),
                    _ => self.words(&format!("{count} replicas of")),
                }
                self.node(node, false);
            }
            Piece::Call(from, to) => {
                self.node(from, false);
                self.words("\u{2192}");
                self.node(to, false);
            }
            Piece::Topic(name) => self.mention(name.clone(), Mention::Topic(name.clone())),
            Piece::RequestType(name) => {
                self.mention(scope_title(name), Mention::RequestType(name.clone()));
            }
            Piece::Metric { id, name, unit } => {
                let (article, noun) = noun_phrase(id, name, *unit);
                self.words(article);
                self.mention(self.cased(&noun), Mention::Metric(id.clone()));
            }
            Piece::Setting { path, words } => {
                self.mention(self.cased(words), Mention::Setting(path.clone()));
            }
            Piece::Quantity(quantity) => self.mention(quantity.0.clone(), Mention::Quantity),
            Piece::Possessive => {
                let ends_in_s = self.spans.last().is_some_and(|span| span.text.ends_with('s'));
                self.plain(if ends_in_s { "'" } else { "'s" });
            }
            Piece::Detail => self.plain(":"),
            Piece::Stop => {
                self.plain(".");
                self.needs_capital = true;
            }
        }
    }

    fn node(&mut self, node: &NodeName, is_subject: bool) {
        if node.needs_article() {
            self.words("the");
        }
        self.mention(node.text(is_subject), Mention::Node(node.key.clone()));
    }

    fn words(&mut self, words: &str) {
        if words.is_empty() {
            return;
        }
        if !words.starts_with([',', '.', ':', ';', ')']) {
            self.space();
        }
        self.plain(&self.cased(words));
        self.needs_capital = false;
    }

    /// Adds a name, which keeps its case.
    fn mention(&mut self, text: String, mention: Mention) {
        self.space();
        self.spans.push(TextSpan { text, mention: Some(mention) });
        self.needs_capital = false;
    }

    fn cased(&self, words: &str) -> String {
        if self.needs_capital { capitalize(words) } else { words.to_owned() }
    }

    fn space(&mut self) {
        let opens = |span: &TextSpan| span.mention.is_none() && span.text.ends_with('(');
        if self.spans.last().is_some_and(|span| !opens(span)) {
            self.plain(" ");
        }
    }

    fn plain(&mut self, text: &str) {
        match self.spans.last_mut() {
            Some(TextSpan { text: last, mention: None }) => *last += text,
            _ => self.spans.push(TextSpan { text: text.to_owned(), mention: None }),
        }
    }
}

/// The article and the noun for the name of a metric, or of a check if it has no unit.
fn noun_phrase(id: &str, name: &str, unit: Option<Unit>) -> (&'static str, String) {
    let declaration = Declaration::of(id);
    let is_acronym = name.chars().nth(1).is_some_and(char::is_uppercase);
    let mut noun = name.to_owned();
    if !is_acronym
        && !declaration.is_some_and(|result| result.is_proper_noun)
        && let Some(initial) = noun.get_mut(..1)
    {
        initial.make_ascii_lowercase();
    }
    let Some(unit) = unit else {
        let phrase = declaration.and_then(|result| result.check_phrase);
        return ("the", phrase.map_or_else(|| format!("{noun} check"), str::to_owned));
    };
    let usual = if unit == Unit::Count { Article::Number } else { Article::The };
    let article = match declaration.and_then(|result| result.article).unwrap_or(usual) {
        Article::None => "",
        Article::The => "the",
        Article::Number => "the number of",
        Article::Share => "the share of",
    };
    (article, noun)
}

pub(super) fn metric_phrase(metric: &Metric) -> Sentence {
    let (id, scope) = split_metric_id(&metric.id);
    // The name of a metric for one request type or topic ends with that scope, which becomes a piece.
    let suffix = scope.map_or_default(|scope| format!(" for {}", scope_title(scope)));
    let name = metric.name.get(..metric.name.len().saturating_sub(suffix.len()));
    let name = name.unwrap_or(&metric.name);
    let (name, noun) = match name.strip_suffix(" (successes)") {
        Some(name) => (name, Some("successful requests")),
        None => (name, None),
    };
    let piece = Piece::Metric { id: id.to_owned(), name: name.to_owned(), unit: Some(metric.unit) };
    let scope = match scope {
        Some(topic) if Declaration::of(id).is_some_and(|result| result.is_per_topic) => {
            Some(Sentence::of(&[&"on the topic", &Piece::Topic(topic.to_owned())]))
        }
        Some(_) => Some(Sentence::of(&[&"of", &Sentence::of_request_type("requests", scope)])),
        None => noun.map(|noun| Sentence::of(&[&"of", &noun])),
    };
    Sentence::of(&[&piece, &scope])
}

impl Sentence {
    /// The text in parts, for a page that marks the names. It starts with a capital.
    pub fn spans(&self) -> Vec<TextSpan> {
        Renderer::render(self, true)
    }

    /// The text without an initial capital, for the middle of a label or a table.
    pub fn clause(&self) -> String {
        Renderer::render(self, false).into_iter().map(|span| span.text).collect()
    }

    /// The text with a no-break space between each number and its unit, for a caller that wraps lines.
    pub fn unbreakable(&self) -> String {
        let text = |span: TextSpan| match span.mention {
            Some(Mention::Quantity) => span.text.replace(' ', "\u{a0}"),
            _ => span.text,
        };
        self.spans().into_iter().map(text).collect()
    }
}

impl fmt::Display for Sentence {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.spans().iter().try_for_each(|span| formatter.write_str(&span.text))
    }
}
