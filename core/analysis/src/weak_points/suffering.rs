//! Reduces the harms of one incident to one fate for each request type and topic.

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_scenario::evaluation::harm_list::{Flow, HarmList, Victim};
use netsplit_scenario::results::Damage;

use super::cell::CellHarm;
use super::timing::Timing;
use crate::diagnosis::review::MeasuredHarm;

/// A slow request stalls if it takes this many seconds, and this multiple of its usual p99 latency.
const STALL_SECONDS: f64 = 1.0;
const STALL_FACTOR: f64 = 5.0;

/// A harm is brief if it ends within this fraction of its incident, as after a failover.
const BRIEF_RATIO: f64 = 0.75;

/// What happens to the work of a victim, from worst to mildest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Fate {
    Fails,
    Stalls,
    FallsBack,
    Slows,
}

/// The main harm to one victim.
#[derive(Clone, Copy)]
pub(super) struct Suffering<'a> {
    pub(super) harm: &'a MeasuredHarm,
    pub(super) fate: Fate,
    pub(super) spreads: bool,
    /// The victim's requests or events during the incident.
    pub(super) sent: f64,
    /// Those that fail or stall, also during the recovery.
    pub(super) hit: f64,
    /// The seconds for which the harm lasts, if it ends well before the incident.
    pub(super) brief_length: Option<f64>,
}

impl<'a> Suffering<'a> {
    /// One entry for each victim of a failure, a fallback or a delay. The worst is first.
    pub(super) fn list(harms: &'a [CellHarm], list: &HarmList, timing: Timing) -> Vec<Self> {
        let mut all = Vec::new();
        for (victim, flow) in &list.flows {
            let harms = harms.iter().filter(|it| it.harm.victim == *victim);
            let mut fates: Vec<_> =
                harms.filter_map(|harm| Self::of(harm, flow, list.end, timing)).collect();
            let hit = fates.iter().map(|it| it.hit).sum();
            sort::by(&mut fates, |left, right| {
                right.hit.total_cmp(&left.hit).then(left.fate.cmp(&right.fate))
            });
            all.extend(fates.first().map(|main| Self { hit, ..*main }));
        }
        sort::by(&mut all, |left, right| {
            left.fate.cmp(&right.fate).then(right.hit.total_cmp(&left.hit))
        });
        all
    }

    fn of(entry: &'a CellHarm, flow: &Flow, end: Instant, timing: Timing) -> Option<Self> {
        let harm = &entry.harm;
        let [value, usual] = harm.values?;
        let (start, stop) = timing.period();
        let sent_until = |until: f64| {
            let period = Instant::from_secs(start)..Instant::from_secs(until);
            flow.work.iter().filter(move |work| work.to >= period.start && work.from < period.end)
        };
        let stall = STALL_SECONDS.max(STALL_FACTOR * usual);
        let (fate, hit) = match harm.damage {
            Damage::Failed => {
                (Fate::Fails, (value - usual) * sent_until(harm.until).count() as f64)
            }
            Damage::Slow if value >= stall && matches!(harm.victim, Victim::Requests(_)) => {
                let stalled = sent_until(harm.until)
                    .filter(|work| !work.has_failed && work.latency(end) >= Span::from_secs(stall));
                (Fate::Stalls, stalled.count() as f64)
            }
            Damage::Fallback => (Fate::FallsBack, 0.0),
            _ => (Fate::Slows, 0.0),
        };
        let length = harm.until - start;
        Some(Self {
            harm,
            fate,
            spreads: entry.spreads,
            sent: sent_until(stop).count() as f64,
            hit,
            brief_length: (length < BRIEF_RATIO * (stop - start)).then_some(length),
        })
    }

    /// The ratio of failures or fallbacks, or the p99 latency in seconds.
    pub(super) fn value(&self) -> f64 {
        self.harm.values.map_or(0.0, |[value, _]| value)
    }

    /// True if requests fail or stall.
    pub(super) fn is_severe(&self) -> bool {
        self.fate <= Fate::Stalls
    }
}

/// The fraction of all requests during the incident that fail or stall.
pub(super) fn share_of_requests(
    sufferings: &[Suffering<'_>],
    list: &HarmList,
    timing: Timing,
) -> f64 {
    let (start, stop) = timing.period();
    let period = Instant::from_secs(start)..Instant::from_secs(stop);
    let requests = list.flows.iter().filter(|(victim, _)| matches!(victim, Victim::Requests(_)));
    let requests = requests.flat_map(|(_, flow)| &flow.work);
    let sent = requests.filter(|work| work.to >= period.start && work.from < period.end).count();
    (sufferings.iter().map(|it| it.hit).sum::<f64>() / sent.max(1) as f64).clamp(0.0, 1.0)
}
