//! Applies fixes one at a time, keeping only those that cause no regression in simulation.
//!
//! Changes interact, so each is measured on top of those already applied. It is also compared with the original scenario, so that
//! regressions within the tolerance cannot add up.

use netsplit_base::params::Issues;
use netsplit_scenario::scenario::Document;

use super::advisor::{self, Advice};
use super::assessment::{Assessment, assess, ranked};
use super::regressions::MeasuredEffect;
use super::simulator::Simulator;
use crate::diagnosis::failure::{Failure, diagnose};

/// The maximum number of passes in each stage. A change may expose a mistake, or make another change safe.
const MAX_PASSES: usize = 8;

/// The result of [`fix`]: the updated scenario, the applied and skipped changes, and the remaining failures.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct FixReport {
    /// The scenario with the applied changes.
    pub document: Document,
    /// The applied changes, in order.
    pub applied: Vec<Assessment>,
    /// The changes that were left out, each with a warning that says why.
    pub skipped: Vec<Assessment>,
    /// The checks that the resulting scenario does not pass.
    pub failures: Vec<Failure>,
}

/// Applies the suggested fixes that cause no regression in simulation: first those that make a failed check pass, then those for other design
/// mistakes, best first.
///
/// Each of the two stages makes at most eight passes. Nothing is applied if `simulator` has zero seeds.
///
/// # Errors
/// Every validation error in the scenario.
pub async fn fix(original: &Document, simulator: &Simulator<'_>) -> Result<FixReport, Issues> {
    let mut fix_result = FixReport {
        document: original.clone(),
        applied: Vec::new(),
        skipped: Vec::new(),
        failures: Vec::new(),
    };
    for _ in 0..MAX_PASSES {
        let count_before = fix_result.applied.len();
        fix_result.skipped.clear();
        fix_result.apply_failure_fix(original, simulator).await?;
        if fix_result.applied.len() == count_before {
            break;
        }
    }
    let skipped_cures = std::mem::take(&mut fix_result.skipped);
    let count_before_advice = fix_result.applied.len();
    for _ in 0..MAX_PASSES {
        let count_before = fix_result.applied.len();
        fix_result.skipped.clear();
        fix_result.apply_advice(original, simulator).await?;
        if fix_result.applied.len() == count_before {
            break;
        }
    }
    if fix_result.applied.len() > count_before_advice {
        // Drop the failures that the advice has fixed. Safe advice cannot have caused new failures.
        let sample = simulator.run_all_seeds(&fix_result.document).await?;
        fix_result.failures.retain(|failure| !failure.is_passed_by(&sample));
    }
    let still_fails = |cure: &Assessment| {
        let mut failures = fix_result.failures.iter();
        failures.any(|failure| failure.path == cure.advice.path)
    };
    fix_result.skipped.splice(0..0, skipped_cures.into_iter().filter(still_fails));
    Ok(fix_result)
}

impl FixReport {
    /// Applies the first safe fix for a failed check.
    async fn apply_failure_fix(
        &mut self,
        original: &Document,
        simulator: &Simulator<'_>,
    ) -> Result<(), Issues> {
        self.failures = diagnose(&self.document, simulator).await?;
        let fixes = self.failures.iter().filter_map(|failure| failure.cure.clone());
        for cure in fixes.collect::<Vec<_>>() {
            let is_same_fix = |other: &Assessment| other.advice.fix == cure.advice.fix;
            if !self.skipped.iter().any(is_same_fix)
                && self.apply_if_safe(cure, original, simulator).await?
            {
                break;
            }
        }
        Ok(())
    }

    /// Makes one pass over the advice, applying the safe fixes in order of measured benefit.
    async fn apply_advice(
        &mut self,
        original: &Document,
        simulator: &Simulator<'_>,
    ) -> Result<(), Issues> {
        let count_before = self.applied.len();
        for mut assessment in ranked(&self.document, simulator).await? {
            if self.applied.len() > count_before {
                let Advice { rule, path, .. } = &assessment.advice;
                let mut current_advice = advisor::advise(&self.document)?.into_iter();
                let Some(advice) =
                    current_advice.find(|advice| advice.rule == *rule && advice.path == *path)
                else {
                    continue;
                };
                assessment = assess(&self.document, &advice, simulator).await;
            }
            self.apply_if_safe(assessment, original, simulator).await?;
        }
        Ok(())
    }

    /// Applies a change if it is safe. Returns true if it was applied.
    async fn apply_if_safe(
        &mut self,
        change: Assessment,
        original: &Document,
        simulator: &Simulator<'_>,
    ) -> Result<bool, Issues> {
        if !change.rating.is_safe() {
            self.skipped.push(change);
            return Ok(false);
        }
        let new_document = change.advice.mend(&self.document)?;
        let effect = MeasuredEffect::from_samples(
            &simulator.run_all_seeds(original).await?,
            &simulator.run_all_seeds(&new_document).await?,
            &[],
        );
        let mut cumulative_assessment = Assessment::new(&change.advice, &effect);
        if let Some(reason) = &cumulative_assessment.warning {
            cumulative_assessment.warning =
                Some(format!("combined with the fixes already applied, {reason}"));
            self.skipped.push(cumulative_assessment);
            return Ok(false);
        }
        self.document = new_document;
        self.applied.push(change);
        Ok(true)
    }
}
