//! Explains the change of a harm by the part that has grown or shrunk most.

use netsplit_engine::vocabulary::Outcome;
use netsplit_model::internal::cause::{Delay, Harm, Mechanism};

use super::super::words;
use super::Pair;
use super::profile::Profile;
use super::saturation::with_reason;
use super::tally::{Growth, Tally};

/// A mechanism with less than this ratio of a change does not explain it.
const MIN_RATIO: f64 = 0.25;

/// The cause that explains the growth of a total.
pub(super) fn main_growth(low: &Tally, high: &Tally) -> Option<Growth> {
    let (growth, total) = (high.growth_since(low)?, high.total() - low.total());
    let mechanism = growth.cause.mechanism;
    let is_known = !matches!(
        mechanism,
        Mechanism::Unknown | Mechanism::Spent(Delay::Unknown)
    );
    (is_known && total > 0.0 && high.sum(mechanism) - low.sum(mechanism) >= MIN_RATIO * total)
        .then_some(growth)
}

/// `may_vanish` is false if other runs than the good one have the harm too, so that "now" and "no longer" would overstate.
pub(super) fn clause(
    pair: Pair<'_>,
    harm: Harm,
    kind: Option<&str>,
    may_vanish: bool,
) -> Option<String> {
    let growth = main_growth(&pair.good.tally(harm, kind), &pair.bad.tally(harm, kind))?;
    let ((victims, consequence), shape) = (words::victims(harm), &pair.bad.plan.shape);
    let longer = pair.pick("longer", "less time");
    let phrase = match (harm, growth.cause.mechanism) {
        (Harm::Leaderless, Mechanism::Spent(Delay::Leaderless(reason))) => format!(
            "the replicas of @ spend {longer} without a leader {}",
            words::vacancy(reason)
        ),
        (Harm::InDoubt | Harm::SagaDuration, Mechanism::Spent(delay)) => {
            format!("{victims} spend {longer} {}", words::activity(delay))
        }
        (Harm::Backlog, mechanism) => {
            let (_, route) = pair
                .bad
                .harms
                .get(&harm)?
                .iter()
                .find(|(part, _)| part.cause == growth.cause)?;
            let subscriber = words::locate("@", *route, false, shape);
            let predicate = growth.locate(&words::predicate(harm, mechanism)?, shape);
            return Some(format!(
                "{} events for {subscriber} {predicate}",
                pair.pick("more", "fewer")
            ));
        }
        (_, mechanism) => {
            let predicate = words::predicate(harm, mechanism)?;
            let victims = kind.map_or(victims.to_owned(), |kind| {
                format!("\u{201c}{kind}\u{201d} {victims}")
            });
            let is_absolute = may_vanish && growth.low == 0.0 && !pair.good.sampled.contains(&harm);
            let (now, more) = (pair.pick("now", "no longer"), pair.pick("more", "fewer"));
            if let Some(remedy) = remedy(pair, &growth).filter(|_| harm == Harm::Failures) {
                let phrase = format!(
                    "{more} {victims} {remedy} after attempts {predicate}",
                    more = pair.pick("fewer", "more")
                );
                return Some(growth.locate(&phrase, shape));
            } else if is_absolute {
                format!("{victims} {now} {consequence}{predicate}")
            } else {
                format!("{more} {victims} {consequence}{predicate}")
            }
        }
    };
    Some(with_reason(pair, &growth, &phrase))
}

/// The clause for retry amplification.
pub(super) fn retries(pair: Pair<'_>) -> Option<String> {
    let growth = main_growth(&pair.good.retries, &pair.bad.retries)?;
    let predicate = words::predicate(Harm::Failures, growth.cause.mechanism)?;
    let phrase = format!(
        "{} attempts are repeated after they {predicate}",
        pair.pick("more", "fewer")
    );
    Some(growth.locate(&phrase, &pair.bad.plan.shape))
}

/// The way in which the good run hides attempts that fail in both runs.
fn remedy(pair: Pair<'_>, growth: &Growth) -> Option<&'static str> {
    let (good, bad) = (pair.good, pair.bad);
    let hidden = good
        .tally(Harm::Fallbacks, None)
        .growth_since(&bad.tally(Harm::Fallbacks, None));
    if hidden.is_some_and(|hidden| {
        (hidden.cause.mechanism, &hidden.name) == (growth.cause.mechanism, &growth.name)
            && 2.0 * (hidden.high - hidden.low) > growth.high - growth.low
    }) {
        return Some("get a fallback response");
    }
    let outcome = match growth.cause.mechanism {
        Mechanism::Failed(outcome) => outcome,
        Mechanism::TimedOut(_) => Outcome::Timeout,
        _ => return None,
    };
    let failed = |run: &Profile| -> u64 {
        let routes = run.routes_to(&growth.name).into_iter();
        routes
            .filter_map(|route| run.summary.routes[route].outcomes.get(outcome as usize))
            .sum()
    };
    let recovered = |run: &Profile| -> Vec<bool> {
        let routes = run.routes_to(&growth.name);
        let all = run
            .recoveries
            .iter()
            .filter(|(route, first, _)| *first == outcome && routes.contains(&usize::from(*route)));
        all.map(|(.., is_elsewhere)| *is_elsewhere).collect()
    };
    let retried = recovered(good);
    let is_hidden = 2.0 * growth.low < growth.high
        && 2 * failed(good) >= failed(bad).max(1)
        && retried.len() > 2 * recovered(bad).len();
    is_hidden.then_some(if retried.contains(&false) {
        "succeed in a retry"
    } else {
        "succeed on another replica"
    })
}
