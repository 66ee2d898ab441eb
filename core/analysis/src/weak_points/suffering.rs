//! Reduces the harms of one incident to one fate for each request type and topic.

use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_scenario::evaluation::harm_list::{Flow, HarmList, Victim, Work};
use netsplit_scenario::results::Damage;

use super::cell::CellHarm;
use super::timing::Timing;
use crate::diagnosis::review::MeasuredHarm;
use crate::distinct::distinct;

/// A slow request stalls if it takes this many seconds, and this multiple of its usual p99 latency.
const STALL_SECONDS: f64 = 1.0;
const STALL_FACTOR: f64 = 5.0;

/// A harm is brief if it ends within this fraction of its incident, as after a failover.
const BRIEF_RATIO: f64 = 0.75;

/// A harm is minor if it hits at most this fraction of the requests of another.
pub(super) const MINOR_RATIO: f64 = 0.33;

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
    /// True if both failures and stalls exceed [`MINOR_RATIO`] of the other.
    pub(super) is_mixed: bool,
    /// The fraction of its work that meets this fate, while the harm lasts.
    pub(super) extent: f64,
    pub(super) spreads: bool,
    /// The victim's requests or events during the incident.
    pub(super) sent: f64,
    /// Those that fail or stall, also during the recovery.
    pub(super) hit: f64,
    /// Those among them that fail.
    pub(super) failed: f64,
    /// The seconds for which the harm lasts, if it ends well before the incident.
    pub(super) brief_length: Option<f64>,
}

/// The latency in seconds from which a request stalls, if its p99 is `usual` without the incident.
pub(super) fn stall_limit(usual: f64) -> f64 {
    STALL_SECONDS.max(STALL_FACTOR * usual)
}

/// `None` for a harm that is only counted.
fn fate(harm: &MeasuredHarm) -> Option<Fate> {
    let [value, usual] = harm.values?;
    Some(match (harm.damage, &harm.victim) {
        (Damage::Failed, _) => Fate::Fails,
        (Damage::Fallback, _) => Fate::FallsBack,
        (_, Victim::Requests(_)) if value >= stall_limit(usual) => Fate::Stalls,
        _ => Fate::Slows,
    })
}

/// The work that is sent from the start of an incident to a time in seconds.
fn sent_until(flow: &Flow, timing: Timing, until: f64) -> impl Iterator<Item = &Work> {
    let period = Instant(timing.start.0)..Instant::from_secs(until);
    flow.work.iter().filter(move |work| period.contains(&work.from))
}

impl CellHarm {
    /// Measures how much of its victim's work a harm hits. `list` is of the run with the incident.
    pub(super) fn new(harm: MeasuredHarm, spreads: bool, list: &HarmList, timing: Timing) -> Self {
        let none = Flow::default();
        let flow = list.flows.get(&harm.victim).unwrap_or(&none);
        let [value, usual] = harm.values.unwrap_or_default();
        let exposed = sent_until(flow, timing, harm.until);
        let hit = match fate(&harm) {
            Some(Fate::Fails | Fate::FallsBack) => (value - usual) * exposed.count() as f64,
            Some(Fate::Stalls) => {
                let limit = Span::from_secs(stall_limit(usual));
                exposed.filter(|it| !it.has_failed && it.latency(list.end) >= limit).count() as f64
            }
            Some(Fate::Slows) | None => 0.0,
        };
        let sent = sent_until(flow, timing, timing.period().1).count().max(1) as f64;
        let stall_ratio =
            (fate(&harm) == Some(Fate::Stalls)).then(|| stall_ratio(&harm, flow, list, timing));
        Self { harm, spreads, sent, share: hit / sent, stall_ratio }
    }
}

/// See [`CellHarm::stall_ratio`]. The last requests before a repair do not wait long enough to stall, so they do not count.
fn stall_ratio(harm: &MeasuredHarm, flow: &Flow, list: &HarmList, timing: Timing) -> f64 {
    let limit = stall_limit(harm.values.unwrap_or_default()[1]);
    let (from, until) = (harm.from.max(timing.start.as_secs()), harm.until.min(timing.period().1));
    let period =
        Instant::from_secs(from)..Instant::from_secs((until - limit).max(from.midpoint(until)));
    let sent = flow.work.iter().filter(|work| period.contains(&work.from));
    let is_hit = |work: &&Work| work.has_failed || work.latency(list.end).as_secs() >= limit;
    sent.clone().filter(is_hit).count() as f64 / sent.count().max(1) as f64
}

impl<'a> Suffering<'a> {
    /// One entry for each victim of a failure, a fallback or a delay. The worst is first.
    pub(super) fn list(harms: &'a [CellHarm], timing: Timing) -> Vec<Self> {
        let mut all = Vec::new();
        for victim in distinct(harms.iter().map(|entry| &entry.harm.victim)) {
            let harms = harms.iter().filter(|entry| entry.harm.victim == *victim);
            let mut fates: Vec<_> = harms.filter_map(|harm| Self::of(harm, timing)).collect();
            let hit = fates.iter().map(|it| it.hit).sum();
            let failed = fates.iter().map(|it| it.failed).sum();
            sort::by(&mut fates, |left, right| {
                right.hit.total_cmp(&left.hit).then(left.fate.cmp(&right.fate))
            });
            let is_mixed = fates.get(1).is_some_and(|it| it.hit > MINOR_RATIO * fates[0].hit);
            // The extent of a stall includes the failures.
            let stall = fates.iter().find(|it| is_mixed && it.fate == Fate::Stalls);
            all.extend(fates.first().map(|main| Self {
                is_mixed,
                hit,
                failed,
                extent: stall.unwrap_or(main).extent,
                ..*main
            }));
        }
        sort::by(&mut all, |left, right| {
            left.fate.cmp(&right.fate).then(right.hit.total_cmp(&left.hit))
        });
        all
    }

    fn of(entry: &'a CellHarm, timing: Timing) -> Option<Self> {
        let fate = fate(&entry.harm)?;
        let length = entry.harm.until - timing.start.as_secs();
        Some(Self {
            harm: &entry.harm,
            fate,
            is_mixed: false,
            extent: match fate {
                Fate::Fails | Fate::FallsBack => entry.harm.values?[0],
                Fate::Stalls => entry.stall_ratio?,
                Fate::Slows => 1.0,
            },
            spreads: entry.spreads,
            sent: entry.sent,
            hit: if fate <= Fate::Stalls { entry.share * entry.sent } else { 0.0 },
            failed: if fate == Fate::Fails { entry.share * entry.sent } else { 0.0 },
            brief_length: (length < BRIEF_RATIO * timing.length.as_secs()).then_some(length),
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
    let requests = list.flows.iter().filter(|(victim, _)| matches!(victim, Victim::Requests(_)));
    let sent = requests.flat_map(|(_, flow)| sent_until(flow, timing, timing.period().1)).count();
    (sufferings.iter().map(|it| it.hit).sum::<f64>() / sent.max(1) as f64).clamp(0.0, 1.0)
}
