//! Joins the clauses of a chain into at most three sentences, and leaves out what does not fit.

use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::Blame;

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
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Story {
    pub(super) causes: Vec<(Role, Sentence)>,
    pub(super) effect: Sentence,
    /// The effect if it directly follows a clause on the threads for which the victims queue, in ever shorter forms.
    pub(super) queued_effects: Vec<Sentence>,
    /// The words that end the effect with the client's timeout. A sentence on a setting replaces them.
    pub(super) timeout: Option<Sentence>,
    /// A sentence on the other causes of the result.
    pub(super) remark: Option<Sentence>,
}

impl Story {
    /// The text, which starts with `occasion`. The sentence `setting` goes between the causes and their effect.
    pub(super) fn text(&self, occasion: Option<&Sentence>, setting: Option<&Blame>) -> Sentence {
        let mut story = self.clone();
        loop {
            let text = story.join(occasion, setting);
            let fits = text.nominal_word_count() <= MAX_WORDS && story.causes.len() <= MAX_CLAUSES;
            if fits || story.shorten().is_none() {
                return text;
            }
        }
    }

    /// The keys of the nodes that the first clause names.
    pub(super) fn root_nodes(&self) -> impl Iterator<Item = &String> {
        let first = self.causes.first().map_or(&self.effect, |(_, clause)| clause);
        first.nodes().map(|node| &node.key)
    }

    /// Leaves out the least part; `None` if only the root is left.
    fn shorten(&mut self) -> Option<()> {
        if self.remark.take().is_some() {
            return Some(());
        }
        let last_with =
            |wanted| (1..self.causes.len()).rfind(|index| self.causes[*index].0 == wanted);
        let index = [Role::Result, Role::Condition].into_iter().find_map(last_with);
        if index.is_none() && self.queued_effects.len() > 1 {
            self.queued_effects.remove(0);
            return Some(());
        }
        self.causes.remove(index.or_else(|| last_with(Role::Threads))?);
        Some(())
    }

    fn join(&self, occasion: Option<&Sentence>, setting: Option<&Blame>) -> Sentence {
        let is_queued = self.causes.last().is_some_and(|(role, _)| *role == Role::Threads);
        let effect = self.queued_effects.first().filter(|_| is_queued).unwrap_or(&self.effect);
        let effect = sentence![effect, self.timeout.as_ref().filter(|_| setting.is_none())];
        let opening = occasion.map(|occasion| sentence![occasion, ","]);
        let (first, rest) = self.causes.split_at(self.causes.len().min(2));
        let causes = sentence![opening, join_clauses(first)];
        let joined = sentence![causes, (!first.is_empty()).then_some(", so"), effect].stop();
        let is_short = matches!(self.causes[..], [_] | [_, (Role::Condition, _)])
            && !joined.has_detail()
            && joined.nominal_word_count() <= MAX_JOINED_WORDS;
        let link = match setting {
            Some(Blame::Value(problem)) => sentence![problem.clone().without_stop(), ", so"],
            Some(presence) => sentence![presence.sentence(), "with it,"],
            None => "as a result,".into(),
        };
        let setting = setting.map(Blame::sentence);
        let text = match rest {
            _ if first.is_empty() => sentence![opening, setting, effect],
            _ if is_short && setting.is_none() => joined,
            [] => sentence![causes.stop(), link, effect],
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
