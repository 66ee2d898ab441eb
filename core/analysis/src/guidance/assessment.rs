//! Rates advice by measuring its change.

use std::cmp::Ordering;

use netsplit_base::params::Issues;
use netsplit_model::scenario::Document;
use serde::Serialize;

use super::advisor::{self, Advice};
use super::difference::{Difference, Trial};
use super::effect::{Effect, Harm};
use super::simulator::Simulator;

/// What the measurement says about a change, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Rating {
    /// It improves the scenario as written, and does no harm.
    Improves,
    /// It does no harm to the scenario as written, and helps under an injected fault.
    Protects,
    /// It makes no measurable difference.
    Neutral,
    /// It improves more than it harms, and breaks no objective.
    TradeOff,
    /// There were no seeds to measure it on.
    Unmeasured,
    /// Harm cannot be ruled out.
    Inconclusive,
    /// It breaks an objective, or harms more than it improves.
    Harmful,
}

impl Rating {
    /// True if simulation found no regression against the original scenario.
    pub fn is_safe(self) -> bool {
        self <= Self::Neutral
    }
}

/// Advice with the measured effect of its change.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Assessment {
    /// The advice. If its first change does harm and a less restrictive one does not, it has the latter.
    pub advice: Advice,
    /// The result of the measurement.
    pub rating: Rating,
    /// Weighted improvements less weighted regressions. It only serves to order advice of equal rating.
    pub benefit: f64,
    /// Why the change is not safe to apply; `None` if it is.
    pub warning: Option<String>,
    /// The scenario as written, then with an injected fault if the change makes no difference without one.
    pub trials: Vec<(Trial, Difference)>,
}

impl Assessment {
    pub(super) fn new(advice: &Advice, effect: &Effect) -> Self {
        let regressions = effect.regressions.iter().take(3).cloned();
        let regressions = regressions.collect::<Vec<_>>().join(", ");
        let (rating, warning) = match (effect.harm, effect.doubts.first()) {
            (Harm::None, None) if effect.better.is_empty() => (Rating::Neutral, None),
            (Harm::None, None) => (Rating::Improves, None),
            (Harm::None, Some(doubt)) => {
                let warning = format!("the measurement is inconclusive: {doubt}");
                (Rating::Inconclusive, Some(warning))
            }
            (Harm::Overhead | Harm::Loss, _) if effect.benefit > 0.0 => (
                Rating::TradeOff,
                Some(format!("it is a trade-off: {regressions}")),
            ),
            (Harm::Overhead | Harm::Loss | Harm::Objective, _) => (
                Rating::Harmful,
                Some(format!("it causes a regression: {regressions}")),
            ),
        };
        Self {
            advice: advice.clone(),
            rating,
            benefit: effect.benefit,
            warning,
            trials: Vec::new(),
        }
    }

    /// Advice whose change was not measured.
    pub fn unmeasured(advice: &Advice) -> Self {
        Self {
            rating: Rating::Unmeasured,
            warning: Some("it was not measured".to_owned()),
            ..Self::new(advice, &Effect::default())
        }
    }

    /// Orders by rating, then by descending benefit.
    pub fn order(&self, other: &Self) -> Ordering {
        let by_rating = self.rating.cmp(&other.rating);
        by_rating.then(other.benefit.total_cmp(&self.benefit))
    }
}

/// The advice on a scenario, by measured benefit.
///
/// # Errors
/// Everything that is wrong with the scenario.
pub fn ranked(document: &Document, simulator: &Simulator<'_>) -> Result<Vec<Assessment>, Issues> {
    let advice = advisor::advise(document)?;
    let assessed = advice.iter().map(|one| assess(document, one, simulator));
    let mut assessed: Vec<_> = assessed.collect();
    assessed.sort_by(Assessment::order);
    Ok(assessed)
}

/// Measures the change that advice proposes, and less restrictive ones if it is not safe.
pub fn assess(document: &Document, advice: &Advice, simulator: &Simulator<'_>) -> Assessment {
    if simulator.seeds() == 0 {
        return Assessment::unmeasured(advice);
    }
    let measured = |advice: &Advice| {
        measure(document, advice, simulator).unwrap_or_else(|issues| {
            let why = issues
                .0
                .first()
                .map(ToString::to_string)
                .unwrap_or_default();
            Assessment::new(
                advice,
                &Effect::unknown(format!("the changed scenario is invalid ({why})")),
            )
        })
    };
    let first = measured(advice);
    if first.rating.is_safe() {
        return first;
    }
    let mut milder = advice.milder().map(|advice| measured(&advice));
    milder.find(|one| one.rating.is_safe()).unwrap_or(first)
}

fn measure(
    document: &Document,
    advice: &Advice,
    simulator: &Simulator<'_>,
) -> Result<Assessment, Issues> {
    let calm = Trial::of(document, advice)?;
    let troubled = calm.troubled(advice);
    let mut assessment = run(calm, advice, simulator)?;
    let Some(troubled) = troubled.filter(|_| assessment.rating == Rating::Neutral) else {
        return Ok(assessment);
    };
    let mut faulty = run(troubled, advice, simulator)?;
    // The injected fault is hypothetical. Shedding load under it is the purpose of many changes, so only net harm counts against one.
    if faulty.rating == Rating::Harmful {
        assessment.rating = Rating::Harmful;
        assessment.warning = faulty
            .warning
            .map(|why| format!("under an injected fault, {why}"));
    } else if faulty.benefit > 0.0 {
        assessment.rating = Rating::Protects;
    }
    assessment.benefit = faulty.benefit;
    assessment.trials.append(&mut faulty.trials);
    Ok(assessment)
}

fn run(trial: Trial, advice: &Advice, simulator: &Simulator<'_>) -> Result<Assessment, Issues> {
    let before = simulator.sample(&trial.scenarios[0])?;
    if before.is_truncated() {
        return Ok(Assessment::new(advice, &Effect::of(&before, &before, &[])));
    }
    let after = simulator.sample(&trial.scenarios[1])?;
    let effect = Effect::of(&before, &after, advice.tells);
    let mut assessment = Assessment::new(advice, &effect);
    if !after.is_truncated() {
        let difference = trial.difference(&effect, simulator.seeds());
        assessment.trials.push((trial, difference));
    }
    Ok(assessment)
}
