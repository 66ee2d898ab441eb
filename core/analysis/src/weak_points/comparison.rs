//! Finds what is worse in a cell than it was: before a change, or in an earlier report.

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::Damage;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Piece, Quantity, Sentence};
use serde::{Deserialize, Serialize};

use super::cell::{Cell, CellHarm, State, state_of_count};
use super::load::{LoadLimit, times};
use super::suffering::stall_limit;
use super::words::{count_clause, duration};
use crate::judge::{Grade, Measure, is_beyond_chance};

/// The numbers of a cell, as an earlier report has them.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct CellRecord {
    /// The length of the incident, in seconds.
    pub length: f64,
    /// The checks that failed, or that the design lacked.
    pub excused: Vec<String>,
    /// The harms.
    pub harms: Vec<HarmRecord>,
}

/// The numbers of one harm.
#[derive(Clone, PartialEq, Debug)]
pub struct HarmRecord {
    /// What happens to the work.
    pub damage: Damage,
    /// The work.
    pub victim: Victim,
    /// The id of its metric.
    pub metric: Option<String>,
    /// The ratio of harmed work, the p99 latency in seconds, or the count.
    pub value: f64,
    /// That ratio or latency without the incident.
    pub usual: f64,
    /// As in [`CellHarm::share`].
    pub share: f64,
}

/// One way in which a cell is worse.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Regression {
    /// The incident and what it now does, without a full stop.
    pub text: Sentence,
    /// The kind of harm.
    pub state: State,
    /// True if requests fail that used to stall. That is a cost, but the cell is no worse for it.
    pub is_trade: bool,
}

impl Regression {
    /// True if more requests fail or stall, or more data is harmed.
    pub(super) fn is_severe(&self) -> bool {
        !self.is_trade && self.state >= State::Fails
    }
}

impl HarmRecord {
    fn of(entry: &CellHarm) -> Self {
        let harm = &entry.harm;
        Self {
            damage: harm.damage,
            victim: harm.victim.clone(),
            metric: harm.metric.clone(),
            value: harm.values.map_or(harm.count as f64, |[value, _]| value),
            usual: harm.values.map_or(0.0, |[_, usual]| usual),
            share: entry.share,
        }
    }
}

impl CellRecord {
    /// The size of a harm in an incident of `length` seconds, which is at most the recorded one.
    fn size(&self, damage: Damage, victim: &Victim, length: f64) -> Size {
        let harm = self.harms.iter().find(|it| it.damage == damage && it.victim == *victim);
        let (value, share) = harm.map_or((0.0, 0.0), |harm| (harm.value, harm.share));
        let share = (share * self.length / length).min(1.0);
        if damage == Damage::Slow {
            // The last requests before the repair wait too, but not long enough to count.
            let counted = (length - stall_limit(0.0)).max(length / 2.0) / length;
            let latency = harm.map(|_| value.min(length));
            return Size { share: (share / counted).min(1.0), latency };
        }
        // The share leaves out the usual failures. A change that ends those does not make the incident worse.
        let usual = harm.map_or(0.0, |harm| harm.usual);
        let share = if value > usual { share * value / (value - usual) } else { share };
        Size { share: share.min(value), latency: None }
    }
}

struct Size {
    /// The fraction of the victim's requests that fail, fall back or stall.
    share: f64,
    latency: Option<f64>,
}

impl Cell {
    /// The numbers to compare a later cell with.
    pub fn record(&self) -> CellRecord {
        CellRecord {
            length: self.incident.timing.length.as_secs(),
            excused: self.broken.clone(),
            harms: self.harms.iter().map(HarmRecord::of).collect(),
        }
    }

    /// What is worse than in `old`, the worst first. Incidents of different lengths are compared over the shorter one.
    pub fn regressions(&self, old: &CellRecord) -> Vec<Regression> {
        self.regressions_if(&self.incident.condition(), old)
    }

    pub(super) fn regressions_if(&self, condition: &Sentence, old: &CellRecord) -> Vec<Regression> {
        let new = self.record();
        let length = if old.length > 0.0 { old.length.min(new.length) } else { new.length };
        let comparison = Comparison { records: [old, &new], length };
        let harms = self.harms.iter().filter(|entry| !entry.harm.is_unrelated);
        let mut found: Vec<_> = harms.filter_map(|entry| comparison.regression(entry)).collect();
        let broken = self.broken.iter().filter(|check| !old.excused.contains(check));
        found.extend(broken.map(|check| Regression {
            text: sentence!["the check", check.clone(), "fails"],
            state: State::Slower,
            is_trade: had_stalls(&comparison),
        }));
        for regression in &mut found {
            regression.text = sentence!["if", condition, ",", regression.text];
        }
        netsplit_base::sort::by_key(&mut found, |it| (it.is_trade, std::cmp::Reverse(it.state)));
        found
    }
}

/// True if requests stalled before, so that failing them may break an SLO on availability instead of one on latency.
fn had_stalls(comparison: &Comparison<'_>) -> bool {
    comparison.records[0].harms.iter().any(|harm| harm.damage == Damage::Slow && harm.share > 0.0)
}

struct Comparison<'a> {
    records: [&'a CellRecord; 2],
    length: f64,
}

impl Comparison<'_> {
    fn regression(&self, entry: &CellHarm) -> Option<Regression> {
        let harm = &entry.harm;
        let sizes = |damage| self.records.map(|it| it.size(damage, &harm.victim, self.length));
        let shares = |damage| sizes(damage).map(|size| size.share);
        let has_risen = |[old, new]: [f64; 2]| {
            is_worse(entry, Unit::Share, [old, new], Grade::Clear)
                && is_beyond_chance(new * entry.sent, old * entry.sent)
        };
        let (failed, stalled) = (shares(Damage::Failed), shares(Damage::Slow));
        let [old_hit, new_hit] = [0, 1].map(|side| (failed[side] + stalled[side]).min(1.0));
        let severe = if entry.spreads { State::Spreads } else { State::Fails };
        let work = work(&harm.victim);
        let (text, state, is_trade) = match (harm.damage, harm.values) {
            (_, None) => {
                let mut earlier = self.records[0].harms.iter();
                let earlier =
                    earlier.find(|it| it.metric == harm.metric && it.victim == harm.victim);
                let old = earlier.map_or(0.0, |it| it.value);
                // A longer incident may harm more work.
                let expected = old * self.records[1].length / self.length;
                let new = harm.count as f64;
                (is_worse(entry, Unit::Count, [expected, new], Grade::Serious)
                    && is_beyond_chance(new, expected))
                .then_some(())?;
                let old = (old > 0.0).then(|| sentence!["instead of", Quantity::number(old)]);
                (sentence![count_clause(harm, harm.count, true), old], state_of_count(harm), false)
            }
            (Damage::Slow, Some([value, usual])) => {
                let [old, new] = sizes(Damage::Slow).map(|size| size.latency.unwrap_or(usual));
                let is_slower = is_worse(entry, Unit::Seconds, [old, new], Grade::Serious);
                // Requests that used to fail may now succeed late.
                let is_gain = has_risen([failed[1], failed[0]]);
                (is_slower && !is_gain || has_risen(stalled) && has_risen([old_hit, new_hit]))
                    .then_some(())?;
                let text = if is_slower {
                    sentence![
                        "the p99 latency of",
                        work,
                        "is",
                        duration(value),
                        "instead of",
                        duration(old)
                    ]
                } else {
                    share_clause(&work, "stall", stalled)
                };
                (text, if stalled[1] > 0.0 { severe } else { State::Slower }, false)
            }
            (Damage::Failed, _) if has_risen(failed) => {
                let is_trade = !has_risen([old_hit, new_hit]);
                let waiting =
                    sentence![Quantity::percent(failed[1]), "of", work, "fail instead of waiting"];
                (
                    if is_trade { waiting } else { share_clause(&work, "fail", failed) },
                    severe,
                    is_trade,
                )
            }
            (Damage::Fallback, _) if has_risen(shares(Damage::Fallback)) => {
                let [old, new] = shares(Damage::Fallback);
                let is_trade = !has_risen([(old + old_hit).min(1.0), (new + new_hit).min(1.0)]);
                (share_clause(&work, "get a fallback", [old, new]), State::Slower, is_trade)
            }
            _ => return None,
        };
        Some(Regression { text, state, is_trade })
    }
}

fn is_worse(entry: &CellHarm, unit: Unit, values: [f64; 2], grade: Grade) -> bool {
    let harm = &entry.harm;
    let measure = Measure {
        metric: harm.metric.clone(),
        victim: harm.victim.clone(),
        damage: Some(harm.damage),
        unit,
        better: Polarity::Lower,
    };
    measure
        .delta(values)
        .is_some_and(|delta| delta.is_better() == Some(false) && delta.grade >= grade)
}

fn work(victim: &Victim) -> Sentence {
    match victim {
        Victim::Topic(topic) => sentence!["events on", Piece::Topic(topic.clone())],
        Victim::Requests(name) => Sentence::of_request_type("requests", name.as_deref()),
        Victim::AsyncCalls(..) | Victim::Other => "requests".into(),
    }
}

fn share_clause(work: &Sentence, verb: &'static str, [old, new]: [f64; 2]) -> Sentence {
    let old = (old > 0.0).then(|| sentence!["instead of", Quantity::percent(old)]);
    sentence![Quantity::percent(new), "of", work, verb, old]
}

impl LoadLimit {
    /// Says that the SLOs no longer pass at the factor `held`, without a full stop.
    pub fn regression(&self, held: f64) -> Option<Sentence> {
        self.breaks.filter(|breaks| *breaks <= held)?;
        Some(match self.holds {
            Some(holds) => {
                sentence!["the SLOs pass up to", times(holds), "the load instead of", times(held)]
            }
            None => sentence!["the SLOs no longer pass at", times(held), "the load"],
        })
    }
}
