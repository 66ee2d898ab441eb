//! The gates on wires: circuit breakers, limits and pools.

use netsplit_base::panel::Tone;
use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::BreakerState;
use netsplit_machines::resilience::{BreakerSettings, Trip};

use super::SystemSource;
use super::callout::Symptom;
use super::graph::Edge;
use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Card, Gate, Style};
use crate::figures::queue::GateState;
use crate::figures::queue::attempts::settings_at;
use crate::figures::queue::breaker::BreakerSnapshot;
use crate::figures::queue::gate::AdmissionPolicy;

const BREAKER_STATES: [(BreakerState, Style, &str); 3] = [
    (BreakerState::Closed, Style::Good, "closed"),
    (BreakerState::Open, Style::Bad, "open"),
    (BreakerState::HalfOpen, Style::Waiting, "half-open"),
];

impl SystemSource {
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
        let (moment, route) = (&cursor.sampled_moment(), edge.route as u16);
        let settings = settings_at(moment.plan, moment.at);
        let (policy, _) =
            AdmissionPolicy::shown_for_route(moment, &settings.routes[edge.route], route)
                .filter(|(policy, _)| *policy != AdmissionPolicy::Breaker)?;
        let gate = self.gates.gate_at(moment, settings, &self.attempts, route)?;
        let is_rejecting = gate.tone == Tone::Bad;
        let is_full =
            matches!(gate.state, GateState::Permits(used, _, capacity) if used >= capacity);
        let (text, part, whole) = match gate.state {
            GateState::Tokens(left, capacity) => (format!("{left} left"), left, capacity),
            GateState::Permits(.., capacity) if is_full => (format!("all {capacity} in use"), 1, 1),
            GateState::Permits(used, _, capacity) => {
                (format!("{used} of {capacity}"), used, capacity)
            }
            _ if is_rejecting => ("rejecting".to_owned(), 1, 1),
            _ => ("passing".to_owned(), 0, 1),
        };
        let style = if is_rejecting || is_full { Style::Bad } else { Style::Plain };
        if policy == AdmissionPolicy::Pool && style == Style::Bad {
            show(Symptom::NoConnections);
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

/// Draws a circuit breaker: its three states, failure count and timer.
fn breaker_gate(breaker: &BreakerSnapshot, settings: &BreakerSettings) -> Gate {
    let BreakerSnapshot { state, failed, calls, .. } = *breaker;
    let (count, level) = match (state, settings.trip) {
        (BreakerState::HalfOpen, _) => (
            format!("{} of {} passed", calls - failed, settings.trial.successes),
            f64::from(calls - failed) / f64::from(settings.trial.successes),
        ),
        (BreakerState::Open, _) if breaker.has_failed_probe => ("probe failed".to_owned(), 1.0),
        (_, Trip::Failures { count, .. }) => (
            format!("{} of {count} failures", failed.min(count)),
            f64::from(failed) / f64::from(count),
        ),
        (_, Trip::Rate { failures, .. }) => (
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
