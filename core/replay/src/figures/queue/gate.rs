//! The state of rate limiters, bulkheads and connection pools.

use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{RunSnapshot, TimeAxis};
use netsplit_engine::plan::{RouteSettings, Settings};
use netsplit_engine::recording::Recording;
use netsplit_engine::recording::failures::{FailureSource, traced_failures};
use netsplit_engine::vocabulary::{BreakerState, Observed, Outcome, ReportName};
use netsplit_machines::resilience::{BreakerSettings, RateSettings, WindowAlgorithm};

use super::attempts::Attempts;
use super::source::recent_rate;
use super::{Gate, GateState, text};
use netsplit_scenario::node_kinds::limit_of;
use netsplit_scenario::policies::resolved::{ResolvedBulkhead, ResolvedLimit, ResolvedPool};

/// The changes of all circuit breakers: instant, process, route and new state.
#[derive(Debug)]
pub(in crate::figures) struct GateHistory(pub(super) Vec<(Instant, u32, u16, BreakerState)>);

/// A call policy that admits or rejects attempts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::figures) enum AdmissionPolicy {
    Breaker,
    Pool,
    Bulkhead,
    Limit,
}

impl AdmissionPolicy {
    const ALL: [Self; 4] = [Self::Breaker, Self::Pool, Self::Bulkhead, Self::Limit];

    /// The outcome of an attempt that the policy rejects.
    pub(in crate::figures) fn rejection(self) -> Outcome {
        match self {
            Self::Breaker => Outcome::BreakerOpen,
            Self::Pool => Outcome::NoConnection,
            Self::Bulkhead => Outcome::BulkheadFull,
            Self::Limit => Outcome::TooManyRequests,
        }
    }

    /// The policy's display name, if the route uses the policy.
    pub(in crate::figures) fn name(self, route: &RouteSettings) -> Option<&'static str> {
        match self {
            Self::Breaker => route.gate_as::<BreakerSettings>().map(|_| "Circuit breaker"),
            Self::Pool => route.has_pool.then_some("Connection pool"),
            Self::Bulkhead => route.gate_as::<ResolvedBulkhead>().map(|_| "Bulkhead"),
            Self::Limit => Some(match route.gate_as()? {
                ResolvedLimit::Rate(limit) => limit_name(limit),
                ResolvedLimit::Adaptive(_) => "Adaptive concurrency limit",
                ResolvedLimit::Throttle(_) => "Adaptive throttling",
            }),
        }
    }

    /// The policy that a route's figure shows, with its rejections per second. It is the policy that recently rejected most often; ties go to the
    /// first in `ALL`.
    pub(in crate::figures) fn shown_for_route(
        moment: &RunSnapshot<'_>,
        settings: &RouteSettings,
        route: u16,
    ) -> Option<(Self, f64)> {
        let recording = moment.recording;
        let since = Instant(
            moment.at.0.saturating_sub((TimeAxis::of(recording).window() + recording.bin).0),
        );
        let recent_rejections = traced_failures(recording, since, moment.at)
            .iter()
            .filter(|failure| failure.source == FailureSource::Policy(route));
        let rejection_count = |policy: Self| {
            recent_rejections
                .clone()
                .filter(|failure| failure.outcome == policy.rejection())
                .count()
        };
        let configured_policies =
            Self::ALL.into_iter().filter(|policy| policy.name(settings).is_some());
        let policy = configured_policies.rev().max_by_key(|policy| rejection_count(*policy))?;
        let ratio = rejection_count(policy) as f64 / recent_rejections.count().max(1) as f64;
        Some((policy, ratio * recent_rate(moment, &recording.routes[usize::from(route)].refused)))
    }
}

/// The display name of a route's first admission policy.
pub(in crate::figures) fn first_policy_name(route: &RouteSettings) -> Option<&'static str> {
    AdmissionPolicy::ALL.iter().find_map(|policy| policy.name(route))
}

fn limit_name(limit: &RateSettings) -> &'static str {
    match limit {
        RateSettings::Bucket(bucket) if bucket.burst == 1 && bucket.wait > Span::ZERO => {
            "Leaky bucket"
        }
        RateSettings::Bucket(_) => "Token bucket",
        RateSettings::Window(window) if window.counting == WindowAlgorithm::Fixed => "Fixed window",
        RateSettings::Window(_) => "Sliding window",
    }
}

fn gate(title: String, (state, status): (GateState, String), rejection_rate: f64) -> Gate {
    let (tone, effect) = if rejection_rate > 0.0 {
        (Tone::Bad, format!("rejecting {}", text::format_rate(rejection_rate, "attempts")))
    } else {
        (Tone::Plain, String::new())
    };
    Gate { title, status, effect, tone, state }
}

fn unknown_level() -> (GateState, String) {
    let status = "level not recorded in a run this large";
    (GateState::Unknown, status.to_owned())
}

impl GateHistory {
    pub(in crate::figures) fn new(recording: &Recording) -> Self {
        let observations = recording.observations.iter();
        let changes = observations.filter_map(|observation| match observation.what {
            Observed::Breaker { route, to, .. } => {
                Some((observation.at, observation.process, route, to))
            }
            _ => None,
        });
        Self(changes.collect())
    }

    /// The state of a route's admission policy. Each calling process has its own state; the figure shows a process whose breaker has tripped, or else
    /// the first process.
    pub(in crate::figures) fn gate_at(
        &self,
        moment: &RunSnapshot<'_>,
        settings: &Settings,
        attempts: &Attempts,
        route: u16,
    ) -> Option<Gate> {
        let index = usize::from(route);
        let at = moment.at;
        let policies = &settings.routes[index];
        let shape = &moment.plan.shape;
        let (policy, rejection_rate) = AdmissionPolicy::shown_for_route(moment, policies, route)?;
        let mut title = policy.name(policies)?.to_owned();
        let caller = &shape.topology.nodes[usize::from(shape.routes[index].from)];
        let process = super::breaker::shown_caller(moment, route);
        let in_flight = |process| {
            let outstanding = attempts.in_flight(process, at);
            outstanding.filter(|attempt| attempt.route == route).count() as u32
        };
        let state = if let (AdmissionPolicy::Breaker, Some(breaker)) = (policy, policies.gate_as())
        {
            self.breaker_at(moment, breaker, route).describe(breaker)
        } else if moment.plan.tracing.share < 1.0 {
            unknown_level()
        } else if let (AdmissionPolicy::Pool, Some(pool)) =
            (policy, policies.gate_as::<ResolvedPool>())
        {
            let used = caller.processes().map(in_flight);
            let used = used.map(|attempts| attempts.div_ceil(pool.streams)).sum();
            let (first, end) = shape.routes[index].endpoints;
            let pools_per_caller =
                if pool.per_instance { end - first + u32::from(pool.follows_dns) } else { 1 };
            let exists = |process: &u32| moment.status(*process) != Status::Absent;
            let callers = caller.processes().filter(exists).count().max(1) as u32;
            let size = pool.pool.size.saturating_mul(pools_per_caller * callers);
            return Some(pool_gate(moment, settings, index, used, size));
        } else if let (AdmissionPolicy::Bulkhead, Some(ResolvedBulkhead { total: bulkhead, .. })) =
            (policy, policies.gate_as())
        {
            let used = in_flight(process);
            let permits = bulkhead.permits;
            let status = format!("{used} of {permits} permits in use");
            (GateState::Permits(used, 0, permits), status)
        } else if let Some(ResolvedLimit::Rate(limit)) = policies.gate_as() {
            let admitted = attempts.sent_by(process, at).filter(|attempt| attempt.route == route);
            remaining_capacity(limit, at, &mut admitted.map(|attempt| attempt.sent))
        } else {
            (GateState::Unknown, format!("{} in flight", in_flight(process)))
        };
        if caller.replicas > 1 {
            title = format!("{title} of {}", moment.name(process));
        }

        let mut gate = gate(title, state, rejection_rate);
        if rejection_rate > 0.0 && caller.replicas > 1 {
            gate.effect += " in total";
        }
        Some(gate)
    }
}

/// Describes the connections of all pools to a callee. The capacity is their total size, or the callee's connection limit if that is lower.
fn pool_gate(
    moment: &RunSnapshot<'_>,
    settings: &Settings,
    route: usize,
    used: u32,
    size: u32,
) -> Gate {
    let node = usize::from(moment.plan.shape.routes[route].to);
    let callee = &moment.plan.shape.topology.nodes[node];
    let processes = callee.processes();
    let reports = processes.filter_map(|process| moment.report(process, ReportName::Connections));
    let open_count = (reports.sum::<u64>() as u32).max(used);
    let limit = settings.nodes[node].accepts;
    let limit = limit.map(|limit| limit.saturating_mul(callee.members()));
    let capacity = limit.unwrap_or(size).min(size).max(open_count);
    let state = GateState::Permits(used, open_count - used, capacity);
    let status = format!("{open_count} of {capacity} open, {used} in use");
    let rejection_rate = recent_rate(moment, &moment.recording.routes[route].refused);
    let mut gate =
        gate(format!("Connections to {}", callee.label), (state, status), rejection_rate);
    if limit == Some(open_count) {
        gate.tone = Tone::Bad;
        "new connections are refused".clone_into(&mut gate.effect);
    }
    gate
}

/// The state of a rate limiter node. With per-key limits, the state is that of key 0, the hottest key.
pub(in crate::figures) fn limiter_gate(
    moment: &RunSnapshot<'_>,
    settings: &Settings,
    attempts: &Attempts,
    node: usize,
) -> Option<Gate> {
    let (limit, per_key) = limit_of(&settings.nodes[node])?;
    let at = moment.at;
    let shape = &moment.plan.shape;
    let process = shape.topology.nodes[node].first;
    let key = |request: u32| {
        moment.recording.operations.get(request as usize).map(|operation| operation.key)
    };
    let admitted_attempts = attempts.received_by(process, at).filter(|(_, attempt)| {
        attempt.succeeded == Some(true) && (!per_key || key(attempt.request) == Some(0))
    });
    let state = if !moment.condition(process).is_running() {
        (GateState::Unknown, moment.status(process).word().to_owned())
    } else if moment.plan.tracing.share < 1.0 {
        unknown_level()
    } else {
        remaining_capacity(&limit, at, &mut admitted_attempts.map(|(_, attempt)| attempt.arrived))
    };
    let routes = shape.routes.iter().zip(&moment.recording.routes);
    let inbound_routes = routes.filter(|(route, _)| usize::from(route.to) == node);
    let rejection_rates = inbound_routes.map(|(_, series)| recent_rate(moment, &series.failures));
    let title = limit_name(&limit).to_owned() + if per_key { " of key 0" } else { "" };
    Some(gate(title, state, rejection_rates.sum()))
}

/// The remaining capacity of a rate limit, given the times at which it admitted requests, newest first.
pub(in crate::figures) fn remaining_capacity(
    limit: &RateSettings,
    at: Instant,
    admission_times: &mut dyn Iterator<Item = Instant>,
) -> (GateState, String) {
    let (used, capacity, unit) = match limit {
        RateSettings::Bucket(bucket) => {
            // The deficit is the largest excess of tokens taken over tokens added in any range that ends now.
            let mut deficit = 0.0_f64;
            for (index, admitted_at) in admission_times.enumerate() {
                let excess =
                    (index + 1) as f64 - (at - admitted_at).as_secs() / bucket.interval.as_secs();
                if excess + f64::from(bucket.burst) < deficit && bucket.wait == Span::ZERO {
                    break;
                }
                deficit = deficit.max(excess);
            }
            (deficit.ceil() as u32, bucket.burst, "tokens")
        }
        RateSettings::Window(settings) => {
            let window = settings.window.0.max(1);
            let elapsed = at.0 % settings.window.0.max(1);
            let weight = |admitted_at: Instant| match ((at - admitted_at).0, settings.counting) {
                (age, _) if age <= elapsed => 1.0,
                (age, WindowAlgorithm::Log) if age < window => 1.0,
                (age, WindowAlgorithm::Sliding) if age <= elapsed + window => {
                    1.0 - elapsed as f64 / window as f64
                }
                _ => 0.0,
            };
            let used: f64 = admission_times.map(weight).take_while(|weight| *weight > 0.0).sum();
            (used as u32, settings.limit, "requests")
        }
    };
    let remaining = capacity.saturating_sub(used);
    let unit = if capacity == 1 { unit.trim_end_matches('s') } else { unit };
    (GateState::Tokens(remaining, capacity), format!("{remaining} of {capacity} {unit} left"))
}
