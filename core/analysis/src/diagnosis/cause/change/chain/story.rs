//! Joins the clauses of a chain into at most three sentences, and leaves out what does not fit.

use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

/// The most words of a cause.
const MAX_WORDS: usize = 50;

/// The most words up to which two clauses and their effect are one sentence.
const MAX_JOINED_WORDS: usize = 28;

/// The most clauses before the effect.
const MAX_CLAUSES: usize = 4;

/// What a clause adds to the one before it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    /// It results from that clause.
    Result,
    /// Like [`Self::Result`], for threads that fill up. That is how the harm spreads, so it is the last to be left out.
    Threads,
    /// It is a further condition of the harm.
    Condition,
}

/// The clauses of a chain, root first.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Story {
    pub(super) causes: Vec<(Role, Sentence)>,
    pub(super) effect: Sentence,
    /// The effect if it directly follows a clause on the threads for which the victims queue, and its joint.
    pub(super) queued_effect: Option<(&'static str, Sentence)>,
    /// The words that end the effect with the client's timeout. A sentence on a setting replaces them.
    pub(super) timeout: Option<Sentence>,
    /// A sentence on the other causes of the result.
    pub(super) remark: Option<Sentence>,
    /// A last sentence on the default of a product on which the cause rests. It is never left out.
    pub(super) product_default: Option<Sentence>,
}

impl Story {
    /// The text, which starts with `occasion`. The sentence `setting` goes between the causes and their effect.
    pub(super) fn text(&self, occasion: Option<&Sentence>, setting: Option<&Sentence>) -> Sentence {
        sentence![self.shortened(occasion, setting), self.product_default.as_ref()]
    }

    fn shortened(&self, occasion: Option<&Sentence>, mut setting: Option<&Sentence>) -> Sentence {
        let mut story = self.clone();
        loop {
            let text = story.join(occasion, setting);
            if text.nominal_word_count() <= MAX_WORDS && story.causes.len() <= MAX_CLAUSES {
                return text;
            }
            // The fix names the setting too, so that goes before the threads do.
            let has_shrunk = story.remark.take().is_some()
                || story.remove_last(Role::Result)
                || story.remove_last(Role::Condition)
                || setting.take_if(|_| story.causes.len() > 1).is_some()
                || story.queued_effect.take().is_some()
                || story.remove_last(Role::Threads);
            if !has_shrunk {
                return text;
            }
        }
    }

    /// The keys of the nodes that the first clause names.
    pub(super) fn root_nodes(&self) -> impl Iterator<Item = &String> {
        let first = self.causes.first().map_or(&self.effect, |(_, clause)| clause);
        first.nodes().map(|node| &node.key)
    }

    /// Leaves out the last clause with a role, unless that is the root. Returns true if there was one.
    fn remove_last(&mut self, role: Role) -> bool {
        let index = (1..self.causes.len()).rfind(|index| self.causes[*index].0 == role);
        index.map(|index| self.causes.remove(index)).is_some()
    }

    fn join(&self, occasion: Option<&Sentence>, setting: Option<&Sentence>) -> Sentence {
        let is_queued = self.causes.last().is_some_and(|(role, _)| *role == Role::Threads)
            && (setting.is_none() || self.causes.len() > 2);
        let queued_effect = self.queued_effect.clone().filter(|_| is_queued);
        let (joint, effect) = queued_effect.unwrap_or(("as a result,", self.effect.clone()));
        let effect = sentence![effect, self.timeout.as_ref().filter(|_| setting.is_none())];
        let opening = occasion.map(|occasion| sentence![occasion, ","]);
        let (first, rest) = self.causes.split_at(self.causes.len().min(2));
        let causes = sentence![opening, join_clauses(first)];
        let joined = sentence![causes, (!first.is_empty()).then_some(", so"), effect].stop();
        let is_short = matches!(self.causes[..], [_] | [_, (Role::Condition, _)])
            && !joint.is_empty()
            && !joined.has_detail()
            && joined.nominal_word_count() <= MAX_JOINED_WORDS;
        let link = setting.map_or(joint.into(), |it| sentence![it.clone().without_stop(), ", so"]);
        let text = match rest {
            _ if first.is_empty() => sentence![opening, setting, effect],
            _ if is_short && setting.is_none() => joined,
            [] => sentence![causes.stop(), link, effect],
            _ if joint.is_empty() && setting.is_none() => {
                sentence![causes.stop(), join_clauses(rest).stop(), effect]
            }
            [_, (Role::Result | Role::Threads, _), ..] => {
                sentence![causes.stop(), setting, join_clauses(rest), ", and", effect]
            }
            _ => sentence![causes.stop(), setting, join_clauses(rest), ", so", effect],
        };
        let text = text.stop();
        let remark = self.remark.as_ref().filter(|_| text.sentence_count() < 3);
        sentence![text, remark].stop()
    }
}

/// Joins one or two clauses.
fn join_clauses(clauses: &[(Role, Sentence)]) -> Sentence {
    let joint = |(index, (role, clause)): (usize, &(Role, Sentence))| {
        let conjunction = if *role == Role::Condition { ", and" } else { ", so" };
        sentence![(index > 0).then_some(conjunction), clause]
    };
    clauses.iter().enumerate().map(joint).collect()
}
