//! The gates on wires: circuit breakers, limits and pools.

use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::vocabulary::BreakerState;
use netsplit_machines::resilience::{BreakerSettings, TripCondition};

use super::SystemSource;
use super::callout::Symptom;
use crate::figures::architecture::graph::Edge;
use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Card, Gate, GateRoom, Style};
use crate::figures::queue::GateState;
use crate::figures::queue::breaker::BreakerSnapshot;
use crate::figures::queue::gate::{AdmissionPolicy, first_policy_name};

const BREAKER_STATES: [(BreakerState, Style, &str); 3] = [
    (BreakerState::Closed, Style::Good, "closed"),
    (BreakerState::Open, Style::Bad, "open"),
    (BreakerState::HalfOpen, Style::Waiting, "half-open"),
];

impl SystemSource {
    /// The room for a route's gate. It follows from the policies alone, so a limit that starts to reject moves no card.
    pub(super) fn gate_room(&self, plan: &Plan, edge: &Edge) -> GateRoom {
        let policies = &plan.settings[0].routes[edge.route];
        let caller = self.graph.vertices[edge.caller_card() as usize].node;
        let has_compartments =
            self.bulkheads.as_ref().is_some_and(|bulkheads| bulkheads.node == caller);
        if self.graph.is_dense {
            GateRoom::Nothing
        } else if plan.has_breaker(edge.route) && self.gated[edge.route] {
            GateRoom::Breaker
        } else if first_policy_name(policies).is_some() && !has_compartments {
            GateRoom::Gauge
        } else {
            GateRoom::Nothing
        }
    }

    /// The gate of a route. A breaker stays in view while another policy of the route rejects calls.
    pub(super) fn route_gate(
        &self,
        cursor: &Cursor<'_>,
        edge: &Edge,
        caller: &Card,
        show: &mut dyn FnMut(Symptom),
    ) -> Option<Gate> {
        // The callee shows the connections that it limits.
        if !self.gated[edge.route]
            || self.limits_connections[self.graph.vertices[edge.callee_card() as usize].node]
        {
            return None;
        }
        let limit = self.limit_gate(cursor, edge, show);
        let Some(settings) = settings_at(cursor.plan, cursor.at).routes[edge.route].gate_as()
        else {
            let (policy, gate) = limit?;
            let has_compartment =
                caller.rows.iter().any(|row| row.callees.contains(&edge.callee_card()));
            return Some(if policy == AdmissionPolicy::Bulkhead && has_compartment {
                Gate { style: gate.style, ..Gate::default() }
            } else {
                gate
            });
        };
        let mut gate =
            breaker_gate(&self.gates.breaker_at(cursor, settings, edge.route as u16), settings);
        if gate.style == Style::Bad {
            show(Symptom::Rejecting);
        } else if let Some((policy, _)) = limit.filter(|(_, limit)| limit.style == Style::Bad) {
            gate.style = Style::Bad;
            gate.gauges[1] = (Style::Bad.label(policy.rejection().word()), 1.0);
        }
        Some(gate)
    }

    /// The policy that has rejected most calls lately, unless it is a breaker.
    fn limit_gate(
        &self,
        cursor: &Cursor<'_>,
        edge: &Edge,
        show: &mut dyn FnMut(Symptom),
    ) -> Option<(AdmissionPolicy, Gate)> {
        // Cards are sampled at the same instants, so their counts agree.
        let moment = &cursor.sampled_moment();
        let route = edge.route as u16;
        let settings = settings_at(moment.plan, moment.at);
        let (policy, rejection_rate) =
            AdmissionPolicy::shown_for_route(moment, &settings.routes[edge.route], route)
                .filter(|(policy, _)| *policy != AdmissionPolicy::Breaker)?;
        let gate = self.gates.gate_at(moment, settings, &self.attempts, route)?;
        let has_tokens = matches!(gate.state, GateState::Tokens(left, capacity) if has_tokens_to_spare(left, capacity));
        let is_rejecting = rejection_rate > 0.0 && !has_tokens;
        let is_full =
            matches!(gate.state, GateState::Permits(used, _, capacity) if used >= capacity);
        let (text, part, whole) = match gate.state {
            GateState::Tokens(left, capacity) => (format!("{left} left"), left, capacity),
            GateState::Permits(.., capacity) if is_full => (format!("all {capacity} in use"), 1, 1),
            // Beside rejections, spare permits would mislead: a burst has just passed, or another caller is at its limit.
            GateState::Permits(used, _, capacity) if !is_rejecting => {
                (format!("{used} of {capacity}"), used, capacity)
            }
            _ if is_rejecting => ("rejecting".to_owned(), 1, 1),
            _ => ("passing".to_owned(), 0, 1),
        };
        let style = if is_rejecting || is_full { Style::Bad } else { Style::Plain };
        if policy == AdmissionPolicy::Pool && is_full {
            show(Symptom::PoolExhausted);
        } else if is_rejecting {
            show(Symptom::Rejecting);
        }
        let gate = Gate {
            name: policy.name(&settings.routes[edge.route])?.to_owned(),
            style,
            states: Vec::new(),
            gauges: vec![(style.label(text), f64::from(part) / f64::from(whole.max(1)))],
        };
        Some((policy, gate))
    }
}

/// True if a rate limit admits requests. Its rate of rejections covers a time range, in which a new window may have begun.
pub(super) fn has_tokens_to_spare(left: u32, capacity: u32) -> bool {
    left > 1.max(capacity / 20)
}

/// Draws a circuit breaker: its three states, failure count and timer.
fn breaker_gate(breaker: &BreakerSnapshot, settings: &BreakerSettings) -> Gate {
    let BreakerSnapshot { state, failed, calls, .. } = *breaker;
    let (count, level) = match (state, settings.trip) {
        (BreakerState::HalfOpen, _) => (
            format!("{} of {} passed", calls - failed, settings.trial.successes),
            f64::from(calls - failed) / f64::from(settings.trial.successes),
        ),
        (BreakerState::Open, _) if breaker.has_failed_probe => ("probe failed".to_owned(), 1.0),
        (_, TripCondition::Failures { count, .. }) => (
            format!("{} of {count} failures", failed.min(count)),
            f64::from(failed) / f64::from(count),
        ),
        (_, TripCondition::Rate { failures, .. }) => (
            format!("{failed} of {calls} failed"),
            f64::from(failed) / f64::from(calls.max(1)) * 1e3 / f64::from(failures),
        ),
    };
    let format_time = |seconds: f64| {
        if seconds < 3.0 { Unit::Seconds.print(seconds) } else { format!("{seconds:.0} s") }
    };
    let timer = match state {
        BreakerState::Closed => Style::Idle.label(format!("{} timer", format_time(breaker.period))),
        BreakerState::Open if breaker.left > 0.0 => {
            Style::Waiting.label(format!("probe in {}", format_time(breaker.left)))
        }
        BreakerState::Open => Style::Waiting.label("probe is due"),
        BreakerState::HalfOpen => Style::Waiting.label("probing"),
    };
    let count_style = if failed > 0 { Style::Bad } else { Style::Plain };
    Gate {
        name: "Circuit breaker".to_owned(),
        style: BREAKER_STATES[state as usize].1,
        states: BREAKER_STATES
            .map(|(other, style, word)| {
                if other == state { style } else { Style::Idle }.label(word)
            })
            .into(),
        gauges: vec![
            (count_style.label(count), level),
            (timer, breaker.left / breaker.period.max(1e-9)),
        ],
    }
}
