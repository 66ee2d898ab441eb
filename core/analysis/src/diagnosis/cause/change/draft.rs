//! Joins statements, and drops lesser sentences until they fit.

use netsplit_scenario::cause::Mechanism;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::clauses::{attribution, cause_clause, describe_effect, quoted_values};
use super::study::{ChangeStudy, RequiredRun};
use super::{Attribution, Change, Clause, Wording};
use crate::judge::seeds::Effect;

/// The number of characters from which an explanation is shortened.
const MAX_LENGTH: usize = 210;

/// How much a statement says.
#[derive(Clone, Copy)]
enum Detail {
    Omitted,
    /// The values before and after.
    Values,
    Cause,
    /// The cause, and the reason behind it.
    Reason,
    /// The cause, the reason, and the values or the verdict.
    Full,
}

/// How a statement follows the previous statement.
#[derive(Clone, Copy)]
pub(super) enum Connective {
    None,
    Also,
    But,
}

/// The wordings of one effect.
pub(super) struct Statement<'a> {
    effect: &'a Effect<'a>,
    pub(super) connective: Connective,
    pub(super) suffix: Sentence,
    /// The clause for its cause, without and with the reason.
    clauses: Option<(Clause, Clause)>,
    detail: Detail,
}

impl<'a> Statement<'a> {
    pub(super) fn new(
        study: &ChangeStudy,
        effect: &'a Effect<'a>,
        connective: Connective,
    ) -> Result<Self, RequiredRun> {
        Ok(Self {
            effect,
            connective,
            suffix: Sentence::default(),
            clauses: cause_clause(study, effect, Wording::Cause)?.zip(cause_clause(
                study,
                effect,
                Wording::Full,
            )?),
            detail: Detail::Full,
        })
    }

    pub(super) fn is_explained(&self) -> bool {
        self.clauses.is_some()
    }

    fn attribution(&self) -> Option<Attribution> {
        let (clause, _) = self.clauses.as_ref()?;
        attribution(self.effect, clause).filter(|_| !matches!(self.detail, Detail::Omitted))
    }

    fn text(&self, study: &ChangeStudy) -> Sentence {
        let effect = self.effect;
        let displayed = study.displayed_seed_count;
        let words = match (self.detail, &self.clauses) {
            (Detail::Omitted, _) => return Sentence::default(),
            (Detail::Values, _) | (_, None) => describe_effect(effect).stop(),
            (Detail::Reason, Some((clause, _))) if effect.subject.is_verdict() => {
                clause.sentences()
            }
            (Detail::Cause, Some((clause, _))) | (Detail::Reason, Some((_, clause))) => {
                clause.sentences()
            }
            (Detail::Full, Some((_, clause))) => {
                sentence![clause.sentences(), quoted_values(study, effect)]
            }
        };
        // The table of the displayed seeds does not mark this row.
        let is_unmarked =
            displayed > 1 && !effect.subject.is_verdict() && !effect.is_significant_over(displayed);
        let remark = is_unmarked.then_some(if effect.samples.len() > displayed {
            "further seeds confirm this"
        } else {
            "the amount is uncertain"
        });
        let connective = match self.connective {
            Connective::None => "",
            Connective::Also => "also,",
            Connective::But => "but",
        };
        sentence![sentence![connective, words, remark].stop(), self.suffix]
    }
}

/// An explanation before it is shortened.
pub(super) struct Draft<'a> {
    pub(super) study: &'a ChangeStudy,
    /// The lead, and then at most one effect in the same direction and one in the opposite direction.
    pub(super) statements: Vec<Statement<'a>>,
    /// The sentence for a verdict that differs without a confirmed effect.
    pub(super) by_chance: Option<Sentence>,
}

impl Draft<'_> {
    /// The text, and the causes of its effects. The cause that a step teaches, or else the first cause, is always kept.
    ///
    /// A long text loses, in this order: the values beside the causes or else the lesser causes, the values beside the main
    /// cause, the second effect in the same direction (a far smaller trade-off goes first), the main cause's reason, and an improvement
    /// that precedes the main cause.
    pub(super) fn finish(mut self) -> Change {
        let count = self.statements.len();
        let taught = self.statements.iter().position(|statement| {
            statement
                .attribution()
                .is_some_and(|found| Some(found.cause.mechanism.name()) == self.study.taught_cause)
        });
        let key = taught.or(self.statements.iter().position(Statement::is_explained)).unwrap_or(0);
        let has_companion = count > 1
            && self.statements[1].effect.is_better() == self.statements[0].effect.is_better();
        let is_repetitive = has_companion && (count > 2 || self.repeats_cause());
        if is_repetitive || !self.fit_all_causes() {
            for (index, statement) in self.statements.iter_mut().enumerate() {
                statement.detail = if index == key { Detail::Full } else { Detail::Values };
            }
        }
        self.shorten(key, Detail::Reason);
        if has_companion {
            let size = |index: usize| self.statements[index].effect.intrinsic_size();
            let is_trade_off_minor = count > 2 && key != 2 && size(1) > 3.0 * size(2);
            if is_trade_off_minor {
                self.shorten(2, Detail::Omitted);
            }
            if key != 1 {
                self.shorten(1, Detail::Omitted);
            }
        }
        self.shorten(key, Detail::Cause);
        let is_lead_minor = key == 1 && self.statements[0].effect.is_better() == Some(true);
        if has_companion && is_lead_minor && !self.fits() {
            self.statements[0].detail = Detail::Omitted;
            self.statements[1].connective = Connective::None;
        }
        Change {
            says: self.text(),
            causes: self.statements.iter().filter_map(Statement::attribution).collect(),
            ..Change::default()
        }
    }

    /// True if the first two statements have one mechanism, or are both about a queue, and so would give the same reason.
    fn repeats_cause(&self) -> bool {
        let [first, second] =
            [0, 1].map(|index| Some(self.statements[index].attribution()?.cause.mechanism));
        first.map(Mechanism::name) == second.map(Mechanism::name)
            || [first, second].into_iter().all(|it| it.is_some_and(Mechanism::is_queueing))
    }

    /// Drops the values beside the causes as needed, and returns true if that suffices.
    fn fit_all_causes(&mut self) -> bool {
        let mut is_prominent = false;
        for index in (0..self.statements.len()).rev() {
            let effect = self.statements[index].effect;
            // The verdict matters more than the cause of a metric that is not displayed.
            let keeps_verdict =
                effect.subject.is_verdict() && (effect.is_worse() || !self.study.focus.is_empty());
            if is_prominent || index > 0 || !keeps_verdict {
                self.shorten(index, Detail::Reason);
            }
            is_prominent |= effect.is_seen || effect.subject.is_verdict();
        }
        self.fits()
    }

    fn fits(&self) -> bool {
        self.text().nominal_length() < MAX_LENGTH
    }

    /// Reduces the detail of a statement if the text is too long.
    fn shorten(&mut self, index: usize, detail: Detail) {
        if !self.fits() {
            self.statements[index].detail = detail;
        }
    }

    fn text(&self) -> Sentence {
        let statements = self.statements.iter().map(|statement| statement.text(self.study));
        statements.chain(self.by_chance.clone()).collect()
    }
}
