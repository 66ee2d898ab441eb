//! Finds the time in which the work that is sent suffers from an incident.

use netsplit_base::time::{Instant, SECOND, Span};
use netsplit_engine::plan::Plan;
use netsplit_scenario::evaluation::harm_list::{HarmList, Victim};
use serde::{Deserialize, Serialize};

use crate::diagnosis::trigger::suspects::Suspect;
use crate::judge::{Periods, Statistic, is_beyond_chance, slow_limit};

/// The ends of a period are multiples of this, or else those of an incident.
const STEP: Span = Span(SECOND / 2);

/// A period grows only if it gains more harm than this fraction of the harm that occurs in it anyway.
const NOISE_RATIO: f64 = 0.25;

/// A harm is taken to last as long as its incident if it ends at most this much earlier, or this fraction of the incident earlier.
const MAX_LEAD: Span = Span(2 * SECOND);
const MAX_LEAD_RATIO: f64 = 0.2;

/// So is one that ends at most this much later. This fraction of the harmed work may be sent that late, or before the incident.
const MAX_LAG: Span = Span(SECOND);
const MAX_OUTSIDE_RATIO: f64 = 0.1;

/// How the time of a harm relates to its incidents.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Timing {
    /// It covers the work that is sent while an incident is active.
    Meanwhile,
    /// It covers the work from the first incident's start to a time after the last one's end.
    Outlasting,
    /// It covers all work of some other time range.
    Range,
    /// It covers several time ranges.
    AtTimes,
}

/// A run, and the same run without its incidents.
#[derive(Clone, Copy)]
pub(super) struct Pair<'a> {
    pub(super) plan: &'a Plan,
    pub(super) run: &'a HarmList,
    pub(super) calm: &'a HarmList,
}

/// The work of one victim that suffers in one way.
struct Harmed {
    /// The start and end of each item, with the incidents and without them.
    items: [Vec<(Instant, Instant)>; 2],
    /// The send times of all work, if some of it may be slow without moving the percentile.
    tolerated: Vec<Instant>,
}

/// The harmed work of all victims, for one statistic.
pub(super) struct Timeline {
    statistic: Statistic,
    victims: Vec<Harmed>,
    end: Instant,
}

fn ranges<'a>(incidents: &'a [&Suspect]) -> impl Iterator<Item = (Instant, Instant)> + 'a {
    let periods = incidents.iter().flat_map(|incident| &incident.periods);
    periods.map(|(from, to)| (Instant::from_secs(*from), Instant::from_secs(*to)))
}

impl Timeline {
    pub(super) fn of(Pair { plan, run, calm }: Pair<'_>, statistic: Statistic) -> Self {
        let harmed = |victim: &Victim| {
            let usual = statistic.read((plan, calm), victim, &Periods::always())?;
            let limit = slow_limit(usual.value, usual.bound);
            let flows = [run.flows.get(victim)?, calm.flows.get(victim)?];
            let work = flows[0].work.iter().filter(|_| statistic == Statistic::P99);
            Some(Harmed {
                items: flows.map(|flow| statistic.harmed(flow, limit, run.end)),
                tolerated: work.map(|work| work.from).step_by(100).collect(),
            })
        };
        Self { statistic, victims: run.flows.keys().filter_map(harmed).collect(), end: run.end }
    }

    /// The periods of some incidents. Harm after the start of a later one among `all` belongs to that one.
    pub(super) fn periods(&self, incidents: &[&Suspect], all: &[&Suspect]) -> (Periods, Timing) {
        let with_harm = |(from, to): (Instant, Instant)| {
            let later = ranges(all).map(|(start, _)| start).filter(|at| *at > from && *at >= to);
            self.period((from, to), later.min().unwrap_or(self.end))
        };
        let periods = Periods::of(ranges(incidents).map(with_harm).collect());
        let active = Periods::of(ranges(incidents).collect());
        let hull = |periods: &Periods| Some((periods.0.first()?.0, periods.0.last()?.1));
        let (Some((from, to)), Some((start, end))) = (hull(&periods), hull(&active)) else {
            return (periods, Timing::Meanwhile);
        };
        let is_latency = matches!(self.statistic, Statistic::P99 | Statistic::Median);
        match periods.0.len() {
            _ if periods == active => (periods, Timing::Meanwhile),
            // The quiet time between two incidents would hide a percentile.
            2.. if is_latency => (periods, Timing::AtTimes),
            _ if from == start && to > end => (Periods(vec![(from, to)]), Timing::Outlasting),
            _ => (Periods(vec![(from, to)]), Timing::Range),
        }
    }

    /// The time from the first harm of an incident to its last, which is before `limit`.
    fn period(&self, (from, to): (Instant, Instant), limit: Instant) -> (Instant, Instant) {
        let ends = self.victims.iter().map(|victim| Some((victim, victim.end(from, limit)?)));
        let ends: Vec<_> = ends.flatten().collect();
        let Some(until) = ends.iter().map(|(_, end)| *end).max() else {
            return (from, to.max(from + STEP).min(self.end));
        };
        let sent = |side: usize| {
            let items = ends.iter().flat_map(move |(victim, _)| &victim.items[side]);
            items.filter(|(sent, ended)| *ended >= from && *sent < until).map(|(sent, _)| *sent)
        };
        let is_few = |is_outside: &dyn Fn(&Instant) -> bool| {
            let [count, usual] = [0, 1].map(|side| sent(side).filter(is_outside).count() as f64);
            !is_beyond_chance(count, usual) || count <= MAX_OUTSIDE_RATIO * sent(0).count() as f64
        };
        let first = sent(0).min().filter(|_| !is_few(&|at| *at < from));
        let start = first.map_or(from, |at| Instant(at.0 / STEP.0 * STEP.0));
        let max_lead = MAX_LEAD.max(to.since(from).scaled(MAX_LEAD_RATIO));
        let is_about_equal = if until <= to {
            to.since(until) <= max_lead.min(until.since(from))
        } else {
            to > from && until.since(to) <= MAX_LAG && is_few(&|at| *at >= to)
        };
        (start, if is_about_equal { to } else { until }.min(self.end))
    }
}

impl Harmed {
    /// The end of the added harm, however long the gaps in it are: the maximum of the cumulative excess. `None` if there is no such harm.
    fn end(&self, from: Instant, limit: Instant) -> Option<Instant> {
        let first = from.0 / STEP.0;
        let step = |at: Instant| (at.max(from).0 / STEP.0 - first) as usize;
        let mut counts = vec![[0.0; 3]; step(limit) + 1];
        for (side, items) in self.items.iter().enumerate() {
            for (sent, _) in items.iter().filter(|(sent, ended)| *ended >= from && *sent < limit) {
                counts[step(*sent)][side] += 1.0;
            }
        }
        for sent in self.tolerated.iter().filter(|sent| (from..limit).contains(sent)) {
            counts[step(*sent)][2] += 1.0;
        }
        let (mut sums, mut best) = ([0.0; 3], None);
        for (index, counts) in (first + 1..).zip(counts) {
            sums = [0, 1, 2].map(|column| sums[column] + counts[column]);
            let [count, usual, tolerated] = sums;
            let excess = count - (1.0 + NOISE_RATIO) * usual - tolerated;
            // A few slow requests of a type that is otherwise spared are its ordinary tail.
            let is_harm = is_beyond_chance(count, usual) && count > usual + tolerated;
            if is_harm && best.is_none_or(|(max, _)| excess > max) {
                best = Some((excess, Instant(index * STEP.0)));
            }
        }
        best.map(|(_, end)| end)
    }
}
