//! Defaults that decide the time without a leader.

use netsplit_base::params::Kind;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Derived, EvaluationContext};

use super::symptom::Symptom;
use super::{Context, Finding};
use crate::cause::{Family, Vacancy};
use crate::stores::leadership::vacancies::{VacantPeriod, vacancies};

/// The fraction of leaderless time above which repeated elections are reported. It is low because the initial election timeout always takes a large
/// part.
const MIN_CONTESTED_RATIO: f64 = 0.25;

/// The periods without a leader, by the first process of each store.
struct LeaderlessPeriods(Vec<(u32, Vec<VacantPeriod>)>);

impl Derived for LeaderlessPeriods {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(if facts.recording.sampled == 0 { vacancies(facts) } else { Vec::new() })
    }
}

/// The time by which every store has its first leader, if that takes an election and precedes the end of the measurement.
pub(crate) fn first_election_end(facts: &EvaluationContext<'_>) -> Option<Instant> {
    let extend = |end, period: &VacantPeriod| if period.from == end { period.to } else { end };
    let vacancies = facts.get::<LeaderlessPeriods>();
    let ends = vacancies.0.iter().map(|(_, periods)| periods.iter().fold(Instant::ZERO, extend));
    ends.max().filter(|end| Instant::ZERO < *end && *end < facts.window().1)
}

/// The leaderless time in the measurement window that has one of the given reasons, in seconds.
fn leaderless_seconds(
    facts: &EvaluationContext<'_>,
    periods: &[VacantPeriod],
    has_reason: &dyn Fn(Vacancy) -> bool,
) -> f64 {
    let (from, to) = facts.window();
    let periods = periods.iter().filter(|period| has_reason(period.reason));
    periods.map(|period| period.to.min(to).since(period.from.max(from)).as_secs()).sum()
}

/// The election timeout, its spread, and the failover timeout.
pub(super) fn timer_finding(context: &Context<'_>, symptom: &Symptom<'_>) -> Option<Finding> {
    let vacancies = context.facts.get::<LeaderlessPeriods>();
    vacancies.0.iter().find_map(|(store, periods)| {
        if symptom.family != Family::Leaderless {
            let ranges: Vec<_> = periods.iter().map(|period| (period.from, period.to)).collect();
            symptom.majority_ratio_during(&ranges)?;
        }
        store_timer_finding(context, *store, periods, symptom.is_violation)
    })
}

fn store_timer_finding(
    context: &Context<'_>,
    store: u32,
    periods: &[VacantPeriod],
    is_violation: bool,
) -> Option<Finding> {
    let facts = context.facts;
    let name = context.node_name(facts.plan.shape.processes[store as usize].node);
    let is_log = !context.document.value()["nodes"][name]["replicated"].is_null();
    let section = if is_log { "replicated" } else { "replication" };
    let path = |key: &str| format!("nodes.{name}.{section}.{key}");
    let total_seconds = leaderless_seconds(facts, periods, &|_| true);
    let find = |reasons: &[Vacancy], min_ratio: f64, activity: &str, key: &str| {
        let matching_seconds =
            Some(leaderless_seconds(facts, periods, &|reason| reasons.contains(&reason)))
                .filter(|part| *part > min_ratio * total_seconds)?;
        let [part, total] = [matching_seconds, total_seconds].map(|time| Unit::Seconds.print(time));
        Some(Finding {
            evidence: format!(
                "{activity} took {part} of the {total} for which {name} had no leader"
            ),
            path: context.path_if_unset(path(key))?,
            suggested_value: None,
        })
    };
    let spread_finding = || {
        let mut finding = find(
            &[Vacancy::SplitVote, Vacancy::LostElection],
            MIN_CONTESTED_RATIO,
            "Elections without a winner",
            "election_spread",
        )?;
        let time = |key| Kind::Time.magnitude(&context.effective_value(&path(key))?);
        let timeout = time("election_timeout")?;
        finding.suggested_value = Some(Span::from_secs(timeout).to_string());
        (timeout > time("election_spread")?).then_some(finding)
    };
    let detection_finding = || {
        find(&[Vacancy::Unnoticed], 0.5, "Waiting for an election", "election_timeout").or_else(
            || {
                find(&[Vacancy::Failover], 0.5, "Waiting for a failover", "timeout").filter(
                    |finding| {
                        // A much longer wait has another reason, such as the lack of a successor.
                        let timeout = context
                            .effective_value(&finding.path)
                            .and_then(|value| Kind::Time.magnitude(&value));
                        timeout.is_some_and(|timeout| {
                            total_seconds < 2.0 * timeout * periods.len() as f64
                        })
                    },
                )
            },
        )
    };
    find(
        &[Vacancy::SlowVotes],
        0.5,
        "Elections that timed out before a vote could arrive",
        "election_timeout",
    )
    .or_else(spread_finding)
    .or_else(|| detection_finding().filter(|_| is_violation))
}
