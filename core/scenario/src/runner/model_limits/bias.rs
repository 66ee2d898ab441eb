//! How much a limit of the model may flatter a result, and whether that could decide an SLO.

use netsplit_base::random::ln;
use netsplit_base::result_names::split_metric_id;
use netsplit_engine::kernel::SEGMENT_BYTES;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Comparison, Slo};

use super::{INITIAL_WINDOW_BYTES, UsedCall};
use crate::cause::Family;
use crate::evaluation::{SloSample, measure};
use crate::node_kinds::topics;

/// Linux's timeout for a lost handshake packet, and its minimum for any other, in seconds.
const HANDSHAKE_TIMEOUT: f64 = 1.0;
const MIN_RETRANSMISSION_TIMEOUT: f64 = 0.2;
/// A lossy connection carries this many segments per round trip, divided by the root of the loss rate (Mathis et al. 1997).
const MATHIS_CONSTANT: f64 = 1.22;
/// The ratio of slow work that an SLO without a percentile of its own is taken to allow.
const DEFAULT_TAIL: f64 = 0.01;

#[derive(Clone, Copy)]
pub(super) enum Bias {
    /// The model errs on the safe side, or follows one product where others differ.
    Unknown,
    /// A real system may suffer the run's harm twice over.
    Milder,
    /// A real process might crash.
    NoCrash,
    /// A real consumer repeats more events.
    FewerRepeats,
    /// This ratio of a real call's attempts take up to this many seconds longer, which may exceed its timeout.
    Faster { ratio: f64, seconds: f64, times_out: bool },
}

impl Bias {
    pub(super) fn could_break(self, facts: &EvaluationContext<'_>, goal: &Slo) -> bool {
        let (name, _) = split_metric_id(goal.id());
        let family = Family::of(goal.id());
        let sample = || SloSample::of(facts, goal).map(|sample| sample.counts);
        match self {
            Self::Unknown => false,
            Self::Milder => sample().is_some_and(|mut sample| {
                sample.misses *= 2;
                !sample.is_met()
            }),
            Self::NoCrash => family == Family::Failures,
            Self::FewerRepeats => {
                ["no-event-twice", "events_twice"].contains(&name)
                    && !topics::absorbs_repeats(facts)
            }
            Self::Faster { ratio, seconds, times_out } => {
                let Slo::Metric { id, comparison, bound } = goal else { return false };
                let is_frequent = ratio > sample().map_or(DEFAULT_TAIL, |it| it.allowed_miss_ratio);
                let is_duration = *comparison == Comparison::AtMost
                    && (family == Family::Latency || ["event_p99", "event_mean"].contains(&name));
                let value = || measure(facts, Some(&[id])).first().and_then(|it| it.value);
                let delay = if name.contains("mean") { ratio * seconds } else { seconds };
                is_frequent
                    && (family == Family::Failures && times_out
                        || is_duration && value().is_some_and(|value| value + delay > *bound))
            }
        }
    }
}

fn faster(call: &UsedCall<'_>, ratio: f64, seconds: f64) -> Bias {
    let timeout = call.settings.timeout.filter(|_| call.settings.retry.attempts == 1);
    let times_out = timeout.or(call.settings.deadline).is_some_and(|it| seconds > it.as_secs());
    Bias::Faster { ratio: ratio.min(1.0), seconds, times_out }
}

/// Any of a message's packets may be lost, and each loss shrinks the congestion window.
pub(super) fn of_large_messages(call: &UsedCall<'_>) -> Bias {
    let segments = call.largest_message().div_ceil(SEGMENT_BYTES) as f64;
    let transfer = segments * call.round_trip * call.loss.sqrt() / MATHIS_CONSTANT;
    let route = &call.plan.shape.routes[call.route];
    let callers = call.plan.shape.topology.nodes[usize::from(route.from)].replicas;
    let rate = call.recording.routes[call.route].originals as f64 / call.plan.duration.as_secs();
    let mut gates = call.settings.gates.iter().flatten();
    if gates.any(|gate| gate.multiplexes()) && rate * transfer > f64::from(callers) {
        return faster(call, 1.0, f64::INFINITY);
    }
    faster(call, (segments - 1.0) * call.loss, transfer + call.round_trip)
}

pub(super) fn of_early_retransmission(call: &UsedCall<'_>) -> Bias {
    faster(call, 2.0 * call.loss, call.round_trip)
}

pub(super) fn of_handshake_loss(call: &UsedCall<'_>) -> Bias {
    faster(call, 2.0 * call.loss, HANDSHAKE_TIMEOUT - MIN_RETRANSMISSION_TIMEOUT)
}

/// The window doubles with each round trip.
pub(super) fn of_slow_start(call: &UsedCall<'_>) -> Bias {
    let windows = call.largest_message() as f64 / INITIAL_WINDOW_BYTES as f64;
    faster(call, 1.0, (ln(windows + 1.0) / ln(2.0) - 1.0).ceil() * call.round_trip)
}
