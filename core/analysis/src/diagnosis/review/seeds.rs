//! Repeats doubtful passes on further seeds.
//!
//! A fault breaks a guarantee only if it meets the right instant, so a correctness SLO must pass on every seed. A small sample pools them.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::plan::Slo;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::evaluation::accounting::is_accounting;
use netsplit_scenario::evaluation::warnings::{Caveats, pooled_warnings};
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::{Rerun, Review, Runner};
use crate::diagnosis::MAX_SEEDS;
use crate::diagnosis::check::{Check, metric_clause};

/// Adds the findings of up to [`MAX_SEEDS`] seeds in all. `samples` has the run's own sample of each SLO.
pub(super) fn confirm(
    review: &mut Review,
    (document, seed): (&Document, u32),
    (run, samples): (&Run, &[Caveats]),
    runner: Runner<'_>,
) {
    let has_fault = run.plan.faults.iter().any(|fault| fault.from < fault.to);
    let passed =
        run.summary.objectives.iter().enumerate().filter(|(_, slo)| slo.holds == CheckOutcome::Yes);
    for (index, _) in passed {
        let check = Check::of_slo(&run.plan, index);
        let may_be_lucky = has_fault && check.is_about_data() && !is_accounting(check.id());
        let mut pool = vec![samples[index].clone()];
        let is_small = !pooled(&pool).is_empty();
        let mut failures = Vec::new();
        for other in (1..MAX_SEEDS as u32).map(|offset| seed.wrapping_add(offset)) {
            let is_doubtful = may_be_lucky || !pooled(&pool).is_empty();
            let rerun = is_doubtful.then(|| runner(document, other)).flatten();
            let Some(rerun) = rerun.filter(|rerun| rerun.summary.truncated.is_none()) else {
                break;
            };
            pool.push(rerun.measures.samples[index].clone());
            if check.outcome(&rerun.summary) == Some(CheckOutcome::No) {
                failures.push((other, rerun));
            }
        }
        let mut warnings = if is_small { pooled(&pool) } else { Vec::new() };
        let failure = failures.first().filter(|_| may_be_lucky || !warnings.is_empty());
        // A pass that another seed refutes keeps the warning on its own sample.
        if is_small && pool.len() > 1 && (warnings.is_empty() || failure.is_none()) {
            review.resampled_slos.push(check.name.clone());
        } else {
            warnings.clear();
        }
        if let Some((_, first)) = failure {
            let seeds: Vec<_> = failures.iter().map(|(seed, _)| *seed).collect();
            warnings =
                vec![CaveatCode::OtherSeeds.with(describe(&check, &seeds, first).to_string())];
        }
        review.warnings.extend(
            warnings.into_iter().map(|warning| Caveat { slo: Some(check.name.clone()), ..warning }),
        );
    }
}

/// The warning that the samples of these seeds are too small together.
fn pooled(samples: &[Caveats]) -> Vec<Caveat> {
    pooled_warnings(&samples.iter().collect::<Vec<_>>())
}

/// Names the seeds on which an SLO fails, with the result of the `first`.
fn describe(check: &Check, seeds: &[u32], first: &Rerun) -> Sentence {
    let numbers: Vec<Sentence> = seeds.iter().map(|seed| seed.to_string().into()).collect();
    let is_range = seeds.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1]));
    let list = match &numbers[..] {
        [only] => sentence!["seed", only],
        [from, _, .., to] if is_range => sentence!["seeds", from, "to", to],
        all => sentence!["seeds", Sentence::list(all, "and")],
    };
    let id = match &check.goal {
        Slo::Metric { id, .. } => Some(id.as_str()),
        Slo::Verdict(id) => Harm::metric_of_verdict(id),
    };
    let result = id
        .and_then(|id| metric_clause(first.summary.metric(id)?))
        .map(|clause| sentence![", where", clause]);
    sentence![sentence!["it fails on", list].stop(), "see it with seed", numbers[0], result].stop()
}
