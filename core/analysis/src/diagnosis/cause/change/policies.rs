//! Names the policy that differs between two designs, if the runs show its effect on a cause.

use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::Jitter;
use netsplit_scenario::cause::{Delay, Mechanism, Place};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::RunPair;
use super::profile::Profile;
use super::tally::CauseGrowth;
use netsplit_scenario::cause::words::Site;

/// Jitter has an effect if removing it raises the retry ratio or the peak load by this factor.
const HERD_FACTOR: f64 = 1.2;

/// A hedge budget counts as exhausted once this fraction is used.
const EXHAUSTED_RATIO: f64 = 0.9;

/// The clause that precedes a cause. With several changes, another setting may have the same effect, so there is none.
pub(super) fn policy_reason(pair: RunPair<'_>, growth: &CauseGrowth) -> Option<Sentence> {
    let shape = &pair.bad.plan.shape;
    let on_route = |route: usize| {
        let routes = [*pair.good.routes_to(&shape.topology.routes[route].name).first()?, route];
        let at = Site::new(shape, Place::Call(route as u16), false);
        match growth.cause.mechanism {
            Mechanism::Spent(Delay::Work) => hedge_budget_reason(pair, routes, at),
            Mechanism::Spent(Delay::Backoff | Delay::Queue)
            | Mechanism::TimedOut(Delay::Queue)
            | Mechanism::Failed(Outcome::Rejected | Outcome::Conflict) => {
                jitter_reason(pair, routes, at)
            }
            _ => None,
        }
    };
    let found = pair.bad.routes_to(&growth.place_name).into_iter().find_map(on_route);
    found.filter(|_| pair.is_single)
}

/// The extra attempts per original attempt on a route.
fn extra_attempts(run: &Profile, route: usize) -> f64 {
    let (attempts, originals) = run.attempt_rates[route];
    attempts / originals - 1.0
}

fn jitter_reason(pair: RunPair<'_>, [good, bad]: [usize; 2], at: Site<'_>) -> Option<Sentence> {
    let backoff = |run: &Profile, route: usize| run.plan.settings[0].routes[route].retry.backoff;
    let jittered = backoff(pair.good, good);
    let fixed = backoff(pair.bad, bad);
    let is_herd = extra_attempts(pair.bad, bad) > HERD_FACTOR * extra_attempts(pair.good, good)
        || pair.bad.peak_attempt_rates[bad] > HERD_FACTOR * pair.good.peak_attempt_rates[good];
    (is_herd
        && jittered.growth == fixed.growth
        && jittered.jitter != Jitter::None
        && fixed.jitter == Jitter::None)
        .then(|| {
            pair.pick_by_direction(
                sentence!["without jitter, retries reach", at.node(), "in waves"],
                sentence!["jitter spreads out the retries to", at.node()],
            )
        })
}

fn hedge_budget_reason(
    pair: RunPair<'_>,
    [good, bad]: [usize; 2],
    at: Site<'_>,
) -> Option<Sentence> {
    let is_exhausted = |run: &Profile, route: usize| {
        let settings = &run.plan.settings[0].routes[route];
        let hedge =
            settings.hedge.filter(|hedge| settings.retry.attempts <= 1 && hedge.budget < 1000)?;
        Some(extra_attempts(run, route) * 1000.0 >= EXHAUSTED_RATIO * f64::from(hedge.budget))
    };
    (is_exhausted(pair.bad, bad)? && !is_exhausted(pair.good, good)?).then(|| {
        sentence!["the hedge budget for", at.node(), pair.pick_by_direction("runs out", "suffices")]
    })
}
