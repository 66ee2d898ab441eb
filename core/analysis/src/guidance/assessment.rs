//! Rates advice by simulating its fix.

use std::cmp::Ordering;

use netsplit_base::params::Issues;
use netsplit_scenario::scenario::Document;
use serde::Serialize;

use super::advisor::{self, Advice};
use super::difference::{Difference, FixTrial};
use super::regressions::{MeasuredEffect, RegressionSeverity};
use super::simulator::Simulator;
use crate::weak_points::worsens_cell;

/// The rating of a proposed change, from simulating the scenario with and without it. Variants are ordered from best to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Rating {
    /// The change improves the scenario's results and causes no regression.
    Improves,
    /// The change has no measurable effect on the scenario as written, but improves the results when an extra fault is injected.
    Protects,
    /// The change gives neither a measurable benefit nor a net regression.
    Neutral,
    /// The change causes regressions, but its improvements outweigh them and it breaks no SLO.
    TradeOff,
    /// The change was not simulated, for example because the simulator has zero seeds.
    Unmeasured,
    /// Simulation could not rule out a regression, for example because a run ended early.
    Inconclusive,
    /// The change breaks an SLO, or causes regressions that its improvements do not outweigh.
    Harmful,
}

impl Rating {
    /// True if simulation found no regression against the original scenario.
    pub fn is_safe(self) -> bool {
        self <= Self::Neutral
    }
}

/// A suggested fix, with its effect as measured by simulation.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Assessment {
    /// The design mistake and the fix that was rated. If the default fix was not rated safe but a milder alternative was, this holds the
    /// alternative.
    pub advice: Advice,
    /// The overall rating of the fix, such as an improvement or a trade-off.
    pub rating: Rating,
    /// A unitless score: weighted improvements minus weighted regressions. Among fixes with the same rating, a higher score ranks first.
    pub benefit: f64,
    /// The reason why the fix is not safe to apply, or is only partial; `None` if there is no such concern.
    pub warning: Option<String>,
    /// The before-and-after comparisons behind the rating. The first uses the scenario as written. If it shows no difference, a second may
    /// follow with an injected fault.
    pub trials: Vec<(FixTrial, Difference)>,
}

impl Assessment {
    pub(super) fn new(advice: &Advice, effect: &MeasuredEffect) -> Self {
        let regressions = effect.harmful_regressions.iter().take(3).cloned();
        let regressions = regressions.collect::<Vec<_>>().join(", ");
        let (rating, warning) = match (effect.severity, effect.inconclusive_reasons.first()) {
            (RegressionSeverity::None, None) if effect.improvements.is_empty() => {
                (Rating::Neutral, None)
            }
            (RegressionSeverity::None, None) => (Rating::Improves, None),
            (RegressionSeverity::None, Some(doubt)) => {
                let warning = format!("the measurement is inconclusive: {doubt}");
                (Rating::Inconclusive, Some(warning))
            }
            (RegressionSeverity::Loss, _) if effect.benefit_score > 0.0 => {
                (Rating::TradeOff, Some(format!("it is a trade-off: {regressions}")))
            }
            (RegressionSeverity::Loss | RegressionSeverity::Objective, _) => {
                (Rating::Harmful, Some(format!("it causes a regression: {regressions}")))
            }
        };
        Self {
            advice: advice.clone(),
            rating,
            benefit: effect.benefit_score,
            warning,
            trials: Vec::new(),
        }
    }

    /// Creates an assessment rated [`Rating::Unmeasured`], without simulating the fix.
    pub fn unmeasured(advice: &Advice) -> Self {
        Self {
            rating: Rating::Unmeasured,
            warning: Some("it was not measured".to_owned()),
            ..Self::new(advice, &MeasuredEffect::default())
        }
    }

    /// Compares two assessments so that the better one sorts first: by `rating`, then by descending `benefit`.
    pub fn order(&self, other: &Self) -> Ordering {
        let by_rating = self.rating.cmp(&other.rating);
        by_rating.then(other.benefit.total_cmp(&self.benefit))
    }
}

/// Finds a scenario's design mistakes, simulates each suggested fix, and returns the assessments, best first.
///
/// # Errors
/// Every validation error in the scenario.
pub async fn ranked(
    document: &Document,
    simulator: &Simulator<'_>,
) -> Result<Vec<Assessment>, Issues> {
    let mut assessments = Vec::new();
    for advice in advisor::advise(document)? {
        assessments.push(assess(document, &advice, simulator).await);
    }
    assessments.sort_by(Assessment::order);
    Ok(assessments)
}

/// Rates the fix in `advice` by simulating the scenario with and without it.
///
/// If the fix is not safe ([`Rating::is_safe`]) but a milder alternative is, returns the assessment of that alternative. It advises against a
/// fix only if all its usual forms are harmful.
pub async fn assess(document: &Document, advice: &Advice, simulator: &Simulator<'_>) -> Assessment {
    if simulator.seeds() == 0 {
        return Assessment::unmeasured(advice);
    }
    let assess_fix = async |advice: &Advice| {
        Box::pin(measure_fix(document, advice, simulator)).await.unwrap_or_else(|issues| {
            let reason = issues.0.first().map_or_default(ToString::to_string);
            Assessment::new(
                advice,
                &MeasuredEffect::unknown(format!("the changed scenario is invalid ({reason})")),
            )
        })
    };
    let default_fix = assess_fix(advice).await;
    if default_fix.rating.is_safe() {
        return default_fix;
    }
    let mut best = default_fix;
    for milder in advice.milder_alternatives() {
        let alternative = assess_fix(&milder).await;
        if alternative.rating.is_safe() {
            return alternative;
        }
        if best.rating == Rating::Harmful && alternative.rating != Rating::Harmful {
            best = alternative;
        }
    }
    best
}

async fn measure_fix(
    document: &Document,
    advice: &Advice,
    simulator: &Simulator<'_>,
) -> Result<Assessment, Issues> {
    let as_written = FixTrial::for_advice(document, advice)?;
    let with_fault = as_written.with_fault(advice);
    let mut assessment = run_trial(as_written, advice, simulator).await?;
    let Some(with_fault) = with_fault.filter(|_| assessment.rating == Rating::Neutral) else {
        return Ok(assessment);
    };
    let mut under_fault = run_trial(with_fault, advice, simulator).await?;
    // Many fixes are meant to shed load during a fault, so the table of weak points decides whether a net regression counts.
    let is_trade = match &advice.exposing_cell {
        Some(key) if under_fault.rating == Rating::Harmful => {
            worsens_cell([document, &advice.mend(document)?], key, simulator).await == Some(false)
        }
        _ => false,
    };
    if is_trade {
        under_fault.benefit = 0.0;
        if under_fault.trials.iter().any(|(_, difference)| !difference.better.is_empty()) {
            assessment.rating = Rating::Protects;
        }
    } else if under_fault.rating == Rating::Harmful {
        assessment.rating = Rating::Harmful;
        assessment.warning =
            under_fault.warning.map(|reason| format!("under an injected fault, {reason}"));
    } else if under_fault.benefit > 0.0 {
        assessment.rating = Rating::Protects;
    }
    assessment.benefit = under_fault.benefit;
    assessment.trials.append(&mut under_fault.trials);
    Ok(assessment)
}

async fn run_trial(
    trial: FixTrial,
    advice: &Advice,
    simulator: &Simulator<'_>,
) -> Result<Assessment, Issues> {
    let before = simulator.run_all_seeds(&trial.scenarios[0]).await?;
    if before.is_truncated() {
        return Ok(Assessment::new(advice, &MeasuredEffect::from_samples(&before, &before, &[])));
    }
    let after = simulator.run_all_seeds(&trial.scenarios[1]).await?;
    let effect = MeasuredEffect::from_samples(&before, &after, advice.key_metrics);
    let mut assessment = Assessment::new(advice, &effect);
    if !after.is_truncated() {
        let difference = trial.describe_effect(&effect, simulator.seeds());
        assessment.trials.push((trial, difference));
    }
    Ok(assessment)
}
