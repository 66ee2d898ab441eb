//! What each metric and verdict means to the rest of Netsplit: its family, its harm, and how the end of a run affects it.
//!
//! `table` declares these properties. A test requires exactly one
//! declaration for each definition.

mod table;

use netsplit_base::result_names::split_metric_id;
use serde::{Deserialize, Serialize};

use crate::cause::{Family, Harm};

/// The properties of one metric or verdict.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent properties")]
pub struct Declaration {
    /// The id of its definition.
    pub id: &'static str,
    /// The kind of result.
    pub kind: ResultKind,
    /// Its concern.
    pub family: Family,
    /// The runs in which it is meaningful.
    pub precondition: Precondition,
    /// The metric whose symptom this one measures in another way.
    pub restated_metric: Option<&'static str>,
    /// True if a comparison reports the metric even when it is not displayed, although it has no harm.
    pub is_general: bool,
    /// True if the metric is computed from the prices of nodes.
    pub(crate) is_priced: bool,
    /// What users suffer if the metric is bad, if they care.
    pub damage: Option<Damage>,
    /// True if an SLO can restrict the metric to one topic.
    pub is_per_topic: bool,
    /// The harm whose parts add up to the metric.
    pub(crate) harm: Option<Harm>,
    /// The harms that explain a result without parts of its own, the most direct first.
    pub(crate) explaining_harms: &'static [Harm],
    /// The metric that gives the size of a failure, for a verdict without a [`ResultKind::Violations`].
    size_metric: Option<&'static str>,
    /// True if coordinated omission makes the metric look better, although it limits no ratio of requests.
    pub(crate) is_biased_by_closed_loops: bool,
    /// The words before the metric's name in a sentence. By default, a count is a "number of", and other units take "the".
    pub(crate) article: Option<Article>,
    /// The words for a verdict in a sentence, if they are not its name followed by "check".
    pub(crate) check_phrase: Option<&'static str>,
    /// True if the name starts with a proper noun, which keeps its capital in a sentence.
    pub(crate) is_proper_noun: bool,
}

/// The words that make the name of a metric a noun phrase.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Article {
    /// As in "availability".
    None,
    /// As in "the peak consumer lag".
    The,
    /// As in "the number of lost events".
    Number,
    /// As in "the share of stale reads".
    Share,
}

/// What happens to a request, an event or a write that users care about.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Damage {
    /// It fails.
    Failed,
    /// It gets a fallback response.
    Fallback,
    /// It takes long.
    Slow,
    /// It is accepted, and then gone.
    Lost,
    /// Its write replaces an update that it has not read: a lost update, if the write depends on the read.
    Overwrites,
    /// It ends in the dead-letter queue.
    DeadLettered,
    /// It is executed more than once.
    Duplicated,
    /// A server turns it away.
    Refused,
    /// It returns outdated data.
    Stale,
    /// It overtakes another.
    Reordered,
}

impl Damage {
    /// True if many designs accept it, so that it counts only under an SLO on it.
    pub(crate) fn needs_slo(self) -> bool {
        matches!(self, Self::Stale | Self::Reordered)
    }
}

/// The kind of a result.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResultKind {
    /// A check that passes, fails or is inconclusive.
    Verdict,
    /// A metric in seconds.
    Duration(DurationKind),
    /// The number of violations that the verdict with this id reports.
    Violations(&'static str),
    /// Any other metric.
    Metric,
}

/// How a duration treats work that is unfinished at the end of the run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DurationKind {
    /// It counts unfinished work up to the end, so it may be a lower bound.
    Censorable,
    /// It covers only completed work, or has no value until the work completes.
    Completed,
}

/// The condition that a run must meet before a search can hold a result against the design.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Precondition {
    /// The result applies to every run.
    Nothing,
    /// The result describes the final state, so the run must have time to recover.
    Recovery,
    /// The result measures a recovery, so the run must also have a fault.
    FaultAndRecovery,
}

const fn metric(id: &'static str, family: Family) -> Declaration {
    Declaration {
        id,
        kind: ResultKind::Metric,
        family,
        precondition: Precondition::Nothing,
        restated_metric: None,
        is_general: false,
        is_priced: false,
        damage: None,
        is_per_topic: false,
        harm: None,
        explaining_harms: &[],
        size_metric: None,
        is_biased_by_closed_loops: false,
        article: None,
        check_phrase: None,
        is_proper_noun: false,
    }
}

const fn duration(id: &'static str, family: Family, kind: DurationKind) -> Declaration {
    Declaration { kind: ResultKind::Duration(kind), ..metric(id, family) }
}

const fn count(id: &'static str, verdict: &'static str) -> Declaration {
    Declaration { kind: ResultKind::Violations(verdict), ..metric(id, Family::WrongData) }
}

const fn verdict(id: &'static str, family: Family) -> Declaration {
    Declaration { kind: ResultKind::Verdict, ..metric(id, family) }
}

impl Declaration {
    const fn measures(self, harm: Harm) -> Self {
        Self { harm: Some(harm), ..self }
    }

    const fn means(self, damage: Damage) -> Self {
        Self { damage: Some(damage), ..self }
    }

    const fn per_topic(self) -> Self {
        Self { is_per_topic: true, ..self }
    }

    const fn explained_by(self, explaining_harms: &'static [Harm]) -> Self {
        Self { explaining_harms, ..self }
    }

    const fn sized_by(self, metric: &'static str) -> Self {
        Self { size_metric: Some(metric), ..self }
    }

    const fn restates(self, metric: &'static str) -> Self {
        Self { restated_metric: Some(metric), ..self }
    }

    const fn general(self) -> Self {
        Self { is_general: true, ..self }
    }

    const fn with_article(self, article: Article) -> Self {
        Self { article: Some(article), ..self }
    }

    const fn called(self, phrase: &'static str) -> Self {
        Self { check_phrase: Some(phrase), ..self }
    }

    const fn proper_noun(self) -> Self {
        Self { is_proper_noun: true, ..self }
    }

    const fn priced(self) -> Self {
        Self { is_priced: true, ..self }
    }

    const fn needs(self, precondition: Precondition) -> Self {
        Self { precondition, ..self }
    }

    const fn biased_by_closed_loops(self) -> Self {
        Self { is_biased_by_closed_loops: true, ..self }
    }

    /// Every declaration.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        table::RESULTS.iter()
    }

    /// The declaration of a verdict, or of a metric with or without a request type or topic.
    pub fn of(id: &str) -> Option<&'static Self> {
        Self::with_id(split_metric_id(id).0)
    }

    /// Like [`Self::of`], but `None` for the metric of one request type.
    pub(crate) fn with_id(id: &str) -> Option<&'static Self> {
        Self::all().find(|result| result.id == id)
    }

    /// True if a bad result means that the design is incorrect, rather than slow or unavailable.
    pub fn checks_correctness(&self) -> bool {
        self.family.is_about_data()
            || self.kind == ResultKind::Verdict && self.family != Family::Resilience
    }

    /// True if the end of a run can cut the result off.
    pub fn is_censorable(&self) -> bool {
        self.kind == ResultKind::Duration(DurationKind::Censorable)
    }

    /// The id of the metric that gives the size of this verdict's failure.
    pub(crate) fn size_metric(&self) -> Option<&'static str> {
        let count = || Self::all().find(|result| result.kind == ResultKind::Violations(self.id));
        self.size_metric.or_else(|| Some(count()?.id))
    }
}

/// The id of the verdict that reports the violations which a metric counts.
pub(crate) fn counted_verdict(metric: &str) -> Option<&'static str> {
    match Declaration::with_id(metric)?.kind {
        ResultKind::Violations(verdict) => Some(verdict),
        ResultKind::Verdict | ResultKind::Duration(_) | ResultKind::Metric => None,
    }
}
