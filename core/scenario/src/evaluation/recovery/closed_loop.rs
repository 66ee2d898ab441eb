//! The recovery of closed loops. Users who wait send nothing, so their harm shows in the number of responses and in no ratio.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::{Instant, SECOND, Span};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::plan::{Load, Settings};
use netsplit_engine::recording::ClientRequest;

use super::{Baseline, MIN_OBSERVATION_TIME, RECOVERY_RATIO, Recovery, is_complete, max_age};

/// The shortfall, in standard errors, that shows an outage. It is high because every second is tested.
const ALARM_Z_SCORE: f64 = 4.0;

/// Fraction of the baseline below which a sample shows no recovery, however small it is.
const DOUBTFUL_RATIO: f64 = 0.75;

/// The moment from which every closed loop gets its usual number of complete responses; at least `from`.
pub(super) fn last_recovery(
    facts: &EvaluationContext<'_>,
    baseline: &Baseline,
    from: Instant,
) -> Result<Instant, Recovery> {
    let mut latest = from;
    for (client, node) in (0..).zip(&facts.plan.shape.topology.nodes) {
        let Some(load) = ClosedLoop::of(&facts.plan.settings[0], client) else {
            continue;
        };
        let requests = requests_of(&facts.recording.operations, client);
        let usual = requests_of(&baseline.requests[&None], client);
        let stuck = stuck_users(facts, &requests, &usual, from);
        if stuck as f64 > (1.0 - RECOVERY_RATIO) * load.users {
            let symptom = format!("requests of {} are stuck ({stuck} in flight)", node.label);
            return Err(Recovery::Never(symptom));
        }
        // Users who have finished their work have no usual number of responses.
        if load.has_finished_user(&requests) {
            continue;
        }
        let mut seconds = counts_by_second(facts, baseline, [&requests, &usual], load.users, from);
        if load.requests_per_user.is_some() {
            seconds.retain(|(_, counts)| counts.expected > 0.0);
        }
        let final_load = ClosedLoop::of(settings_at(facts.plan, from), client);
        let demand = final_load.map_or(0.0, |final_load| final_load.min_demand_ratio(load));
        for (_, counts) in &mut seconds {
            counts.expected *= demand;
        }
        latest = latest.max(recovered_at(&seconds, load.users, &node.label)?);
    }
    Ok(latest)
}

#[derive(Clone, Copy)]
struct ClosedLoop {
    users: f64,
    think_seconds: f64,
    requests_per_user: Option<u32>,
}

impl ClosedLoop {
    fn of(settings: &Settings, client: u16) -> Option<Self> {
        match settings.nodes[usize::from(client)].workload.as_ref()?.load {
            Load::Closed { users, think_mean, requests, .. } => Some(Self {
                users: users.into(),
                think_seconds: think_mean,
                requests_per_user: requests,
            }),
            Load::Open { .. } => None,
        }
    }

    fn has_finished_user(self, requests: &[ClientRequest]) -> bool {
        let mut counts: SortedMap<u32, u32> = SortedMap::new();
        self.requests_per_user.is_some_and(|limit| {
            requests.iter().any(|request| {
                let count = counts.entry(request.user).or_default();
                *count += 1;
                *count >= limit
            })
        })
    }

    /// A lower bound, at most 1, of this loop's request rate relative to that of `original`.
    fn min_demand_ratio(self, original: Self) -> f64 {
        let ratio = |part: f64, whole: f64| if part < whole { part / whole } else { 1.0 };
        ratio(self.users, original.users) * ratio(original.think_seconds, self.think_seconds)
    }
}

fn requests_of(requests: &[ClientRequest], client: u16) -> Vec<ClientRequest> {
    requests.iter().filter(|request| request.client == client).copied().collect()
}

/// The number of users whose request is overdue at the end of the run.
fn stuck_users(
    facts: &EvaluationContext<'_>,
    requests: &[ClientRequest],
    usual: &[ClientRequest],
    from: Instant,
) -> usize {
    let later = &requests[requests.partition_point(|request| request.arrived < from)..];
    // Some requests may run into their timeout without any fault.
    let slowest = usual.iter().filter_map(ClientRequest::latency).max().unwrap_or_default();
    let max_age = max_age(usual, later).max(slowest).max(MIN_OBSERVATION_TIME);
    let in_flight = requests.iter().filter(|request| request.outcome.is_none());
    in_flight.filter(|request| request.arrived + max_age < facts.recording.end).count()
}

/// The complete responses to the requests of a time range.
#[derive(Clone, Copy, Default)]
struct Counts {
    actual: f64,
    expected: f64,
}

impl Counts {
    /// True if the responses fall short of `ratio` by more than `z_score` Poisson standard errors, and one request for each user, who may
    /// merely be out of phase with the baseline.
    fn is_below(self, ratio: f64, z_score: f64, users: f64) -> bool {
        ratio * self.expected - self.actual > users + z_score * (self.expected + self.actual).sqrt()
    }

    fn ratio(self) -> f64 {
        self.actual / self.expected
    }
}

/// The end and the counts of each measured second after `from`.
fn counts_by_second(
    facts: &EvaluationContext<'_>,
    baseline: &Baseline,
    [requests, usual]: [&[ClientRequest]; 2],
    users: f64,
    from: Instant,
) -> Vec<(Instant, Counts)> {
    let count = |requests: &[ClientRequest], range: [Instant; 2]| {
        let [first, end] = range.map(|at| requests.partition_point(|request| request.arrived < at));
        requests[first..end].iter().filter(|request| is_complete(request)).count() as f64
    };
    // A short baseline may be lucky, so it gives only a lower bound of the rate.
    let total = count(usual, [Instant::ZERO, Instant::NEVER]);
    let min_total = (total - users - 2.0 * total.sqrt()).max(0.0);
    let (window_start, window_end) = facts.window();
    let starts = (from.max(window_start).0..window_end.0).step_by(SECOND as usize).map(Instant);
    let second = |start: Instant| {
        let end = window_end.min(start + Span(SECOND));
        let expected = match baseline.time_before_faults {
            Some(length) => min_total * (end - start).0 as f64 / length.0.max(1) as f64,
            None => count(usual, [start, end]),
        };
        (end, Counts { actual: count(requests, [start, end]), expected })
    };
    starts.map(second).collect()
}

/// The end of the last outage, which a cumulative sum (CUSUM) of the missing responses finds; zero if there was none.
fn recovered_at(
    seconds: &[(Instant, Counts)],
    users: f64,
    client: &str,
) -> Result<Instant, Recovery> {
    let mut outage = None;
    let mut shortfall = Counts::default();
    let mut since_outage = Counts::default();
    for (end, second) in seconds {
        for sum in [&mut shortfall, &mut since_outage] {
            sum.actual += second.actual;
            sum.expected += second.expected;
        }
        if shortfall.is_below(RECOVERY_RATIO, ALARM_Z_SCORE, users) {
            outage = Some((*end, std::mem::take(&mut shortfall).ratio()));
            since_outage = Counts::default();
        } else if shortfall.actual >= RECOVERY_RATIO * shortfall.expected {
            shortfall = Counts::default();
        }
    }
    let Counts { actual, expected } = since_outage;
    let is_doubtful = since_outage.is_below(DOUBTFUL_RATIO, 0.0, users)
        || since_outage.is_below(RECOVERY_RATIO, 2.0, users);
    let improves_on = |ratio: f64| actual - ratio * expected > 2.0 * (actual + expected).sqrt();
    match outage {
        None if !is_doubtful => Ok(Instant::ZERO),
        Some((end, ratio)) if !is_doubtful && improves_on(ratio) => Ok(end),
        Some((_, ratio)) if !improves_on(ratio) && actual <= RECOVERY_RATIO * expected => {
            let percent = 100.0 * ratio;
            Err(Recovery::Never(format!(
                "{client} got {percent:.0} % of the usual number of complete responses"
            )))
        }
        _ => Err(Recovery::Unknown(
            "Too few responses were measured after the last fault to show that their number has recovered. Raise `duration`.",
        )),
    }
}
