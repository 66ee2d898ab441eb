//! The statement of a race: what each side wins, in the judge's order.
//!
//! A side wins a result if the judge finds it significantly better than every other side.

use netsplit_analysis::distinct::distinct;
use netsplit_analysis::experiment::seeds::{self, Estimate, RunResults};
use netsplit_analysis::judge::Concern;
use netsplit_analysis::judge::seeds::{MAX_SEEDS, gains};
use netsplit_base::params::Issues;
use netsplit_base::result_names::{COMPARISON_SIGNS, result_id};
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Polarity};
use netsplit_scenario::cause::{Family, Harm};
use netsplit_scenario::censoring::value_text;
use netsplit_scenario::evaluation;
use netsplit_scenario::evaluation::accounting::is_accounting;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use super::numbers::{GENERAL_METRICS, PROTOCOL_PRICES};
use crate::session::Documents;
use netsplit_analysis::judge::uncapitalize;

/// The events that the page spends on one statement, unless [`MIN_SEEDS`] need more.
const EVENT_BUDGET: u64 = 1_500_000;

const MIN_SEEDS: u64 = 4;

/// A statement with more words than this lists one win for each side.
const MAX_WORDS: usize = 30;

/// What each side of a race wins.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct TradeOff {
    /// The sentences. If one has a side's index, that side's name precedes it.
    pub sentences: Vec<(Option<u32>, String)>,
    /// The ids of the metrics that it weighs.
    pub metrics: Vec<String>,
}

impl TradeOff {
    /// A statement about no side in particular.
    pub fn plain(text: &str) -> Self {
        Self { sentences: vec![(None, text.to_owned())], metrics: Vec::new() }
    }

    /// The statement, given the sides' names.
    pub fn text(&self, names: &[String]) -> String {
        let sentence = |(side, text): &(Option<u32>, String)| match side {
            Some(side) => format!("{} {text}", names[*side as usize]),
            None => text.clone(),
        };
        self.sentences.iter().map(sentence).collect::<Vec<_>>().join(" ")
    }
}

/// Requests the statement for the runs on screen.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct TradeOffRequest {
    /// The scenario and seed of each side.
    pub sides: Vec<(ScenarioText, u32)>,
    /// The ids of the metrics on screen.
    pub shown: Vec<String>,
    /// The events of all runs on screen.
    pub events: u64,
}

impl TradeOffRequest {
    /// Repeats the runs on the seeds that follow theirs, and weighs the results.
    ///
    /// # Errors
    /// If a design is invalid.
    pub fn trade_off(&self, documents: &Documents) -> Result<TradeOff, Issues> {
        if self.events > EVENT_BUDGET {
            return Ok(TradeOff::plain(
                "These runs are too long to repeat here, so a difference between them may be chance.",
            ));
        }
        let seed_count = (EVENT_BUDGET / self.events.max(1)).clamp(MIN_SEEDS, MAX_SEEDS as u64);
        let mut runs = Vec::new();
        for (scenario, seed) in &self.sides {
            let design = seeds::Design::new(&*documents.parse(scenario)?)?;
            let run = |offset| design.run(seed.wrapping_add(offset));
            runs.push((0..seed_count as u32).map(run).collect());
        }
        Ok(Contest { runs: &runs, preferred: &self.shown, is_on_screen: true }.trade_off())
    }
}

/// The results of several designs on equally many seeds.
#[derive(Debug)]
pub struct Contest<'a> {
    /// The runs of each design.
    pub runs: &'a [Vec<RunResults>],
    /// The ids of the metrics that the reader cares about.
    pub preferred: &'a [String],
    /// True if the reader sees the preferred metrics of the first runs. The statement must then be true of those runs too.
    pub is_on_screen: bool,
}

/// A result in a side's sentence.
struct Point {
    id: String,
    words: String,
}

/// The results for and against one side.
struct Score {
    side: usize,
    wins: Vec<Point>,
    /// A harm that does not apply to some other side, as a verb phrase.
    price: Option<Point>,
}

fn outcome(run: &RunResults, check: &str) -> Option<CheckOutcome> {
    run.holds.iter().find(|(name, _)| name == check).map(|(_, outcome)| *outcome)
}

/// The id of the metric that an SLO limits, if the run has it.
pub fn limited_metric<'a>(slo: &str, run: &'a RunResults) -> Option<&'a str> {
    let (name, _) = slo.split_once(COMPARISON_SIGNS)?;
    result_id(name.trim(), run.metrics.iter().map(|metric| metric.id.as_str()))
}

impl Score {
    fn sentence(&self, max_wins: usize) -> Option<(Option<u32>, String)> {
        let wins: Vec<_> = self.wins.iter().take(max_wins).map(|win| win.words.as_str()).collect();
        let wins = wins.join(" and ");
        let text = match (self.wins.is_empty(), &self.price) {
            (true, None) => return None,
            (true, Some(price)) => format!("{}.", price.words),
            (false, None) => format!("wins on {wins}."),
            (false, Some(price)) => format!("wins on {wins}, but {}.", price.words),
        };
        Some((Some(self.side as u32), text))
    }

    fn points(&self) -> impl Iterator<Item = &Point> {
        self.wins.iter().chain(&self.price)
    }
}

impl Contest<'_> {
    /// Weighs the results.
    pub fn trade_off(&self) -> TradeOff {
        let seed_count = self.runs.first().map_or(0, Vec::len);
        if self.runs.iter().flatten().any(RunResults::is_truncated) {
            return TradeOff::plain("A run was cut short, so the designs cannot be compared.");
        } else if seed_count < 2 {
            return TradeOff::plain("One seed cannot tell a difference from chance.");
        }
        let score = |side| Score { side, wins: self.wins(side), price: self.price(side) };
        let mut scores: Vec<_> = (0..self.runs.len()).map(score).collect();
        sort::by_key(&mut scores, |score| {
            let has_headline = score.wins.iter().any(|win| Some(&win.id) == self.preferred.first());
            let prominent = score.points().filter(|point| self.is_prominent(&point.id));
            let concern = prominent.map(|point| Concern::of(&point.id)).min();
            (concern.unwrap_or(Concern::Other), !has_headline)
        });
        let sentences = |max_wins| -> Vec<_> {
            scores.iter().filter_map(|score| score.sentence(max_wins)).collect()
        };
        // A name has about three words.
        let length: usize = sentences(2).iter().map(|(_, text)| text.split(' ').count() + 3).sum();
        if length == 0 {
            let subject = if self.runs.len() == 2 { "neither design" } else { "no one design" };
            return TradeOff::plain(&format!(
                "Over {seed_count} seeds, {subject} is clearly ahead."
            ));
        }
        let ids = scores.iter().flat_map(Score::points).map(|point| point.id.as_str());
        TradeOff {
            sentences: sentences(if length > MAX_WORDS { 1 } else { 2 }),
            metrics: ids.map(|id| Harm::metric_of_verdict(id).unwrap_or(id).to_owned()).collect(),
        }
    }

    /// False for a metric that the reader's screen lacks.
    fn is_prominent(&self, id: &str) -> bool {
        !self.is_on_screen
            || self.preferred.iter().any(|shown| shown == id)
            || evaluation::verdicts().any(|verdict| verdict.id == id)
    }

    fn rivals(&self, side: usize) -> impl Iterator<Item = &Vec<RunResults>> {
        self.runs[..side].iter().chain(&self.runs[side + 1..])
    }

    /// Up to two results that a side wins, of different families.
    fn wins(&self, side: usize) -> Vec<Point> {
        let contender = &self.runs[side];
        let mut points = Vec::new();
        for verdict in evaluation::verdicts().filter(|verdict| !is_accounting(verdict.id)) {
            // One violation disproves a guarantee, however often the rival breaks it.
            let never_fails = seeds::count(contender, verdict.name, CheckOutcome::No) == 0;
            if never_fails
                && self.rivals(side).all(|rival| self.passes_more(contender, rival, verdict.name))
            {
                points.push(Point { id: verdict.id.to_owned(), words: uncapitalize(verdict.name) });
            }
        }
        let gains: Vec<_> = self.rivals(side).map(|rival| gains(rival, contender)).collect();
        for id in self.candidate_metrics(&contender[0]) {
            let beats_all = self.rivals(side).zip(&gains).all(|(rival, gains)| {
                (gains.contains(&id) || self.decides_slo(contender, rival, id))
                    && self.agrees_with_screen(contender, rival, id)
            });
            let is_shown = !self.is_on_screen || self.preferred.iter().any(|shown| shown == id);
            // A tile speaks for its family, so the sentence uses no other metric of it.
            let has_tile = |tile: &String| {
                Family::of(tile) == Family::of(id) && Family::of(id) != Family::Other
            };
            let is_news = Concern::of(id) < Concern::Latency || points.is_empty();
            if beats_all && (is_shown || is_news && !self.preferred.iter().any(has_tile)) {
                points.extend(self.metric_point(side, id, is_shown));
            }
        }
        sort::by_key(&mut points, |point| Concern::of(&point.id));
        let mut wins: Vec<Point> = Vec::new();
        for point in points {
            let family = Family::of(&point.id);
            if family == Family::Other || wins.iter().all(|win| Family::of(&win.id) != family) {
                wins.push(point);
            }
        }
        wins.truncate(2);
        wins
    }

    fn candidate_metrics<'a>(&'a self, run: &'a RunResults) -> Vec<&'a str> {
        let mut ids: Vec<_> = self.preferred.iter().map(String::as_str).collect();
        let measured = run.metrics.iter().map(|metric| metric.id.as_str());
        ids.extend(measured.filter(|id| Family::of(id).is_about_data()));
        ids.extend(run.holds.iter().filter_map(|(slo, _)| limited_metric(slo, run)));
        ids.extend(GENERAL_METRICS);
        distinct(ids)
    }

    /// Names a metric, with its values if the reader does not see them.
    fn metric_point(&self, side: usize, id: &str, is_shown: bool) -> Option<Point> {
        let metric = |side: usize| self.runs[side][0].metrics.iter().find(|metric| metric.id == id);
        let mut words = uncapitalize(&metric(side)?.name);
        if !is_shown && self.runs.len() == 2 {
            let contender = value_text(metric(side)?)?;
            let rival = value_text(metric(1 - side)?)?;
            let opening =
                words.strip_suffix(')').map_or(format!("{words} ("), |open| format!("{open}: "));
            words = format!("{opening}{contender} vs {rival})");
        }
        Some(Point { id: id.to_owned(), words })
    }

    /// True if a check passes on one side and fails on the other more often than by chance.
    fn passes_more(&self, contender: &[RunResults], rival: &[RunResults], check: &str) -> bool {
        let lead = |(contender, rival)| match (outcome(contender, check), outcome(rival, check)) {
            (Some(CheckOutcome::Yes), Some(CheckOutcome::No)) => 1.0,
            (Some(CheckOutcome::No), Some(CheckOutcome::Yes)) => -1.0,
            _ => 0.0,
        };
        let leads: Vec<f64> = contender.iter().zip(rival).map(lead).collect();
        Estimate::of(&leads).is_some_and(|lead| lead.mean > 0.0 && lead.is_clear())
            && (!self.is_on_screen || leads[0] > 0.0)
    }

    /// True if an SLO on the metric passes more often for `contender`, however small the gap.
    fn decides_slo(&self, contender: &[RunResults], rival: &[RunResults], id: &str) -> bool {
        contender[0].holds.iter().any(|(slo, _)| {
            limited_metric(slo, &contender[0]) == Some(id)
                && self.passes_more(contender, rival, slo)
        })
    }

    /// False if the runs that the reader sees do not show `contender` ahead.
    fn agrees_with_screen(&self, contender: &[RunResults], rival: &[RunResults], id: &str) -> bool {
        let metric = contender[0].metrics.iter().find(|metric| metric.id == id);
        let is_ahead =
            metric.zip(rival[0].value(id)).is_some_and(|(metric, rival)| match metric.better {
                Polarity::Higher => metric.value > Some(rival),
                Polarity::Lower => metric.value.is_some_and(|value| value < rival),
                Polarity::Neither => false,
            });
        !self.is_on_screen || is_ahead
    }

    /// A check that this side always fails although no single rival wins it, or else the price of the side's protocol.
    fn price(&self, side: usize) -> Option<Point> {
        let contender = &self.runs[side];
        for verdict in evaluation::verdicts() {
            let failures = |runs: &[RunResults]| seeds::count(runs, verdict.name, CheckOutcome::No);
            let spared: Vec<_> = self.rivals(side).filter(|rival| failures(rival) == 0).collect();
            let is_lacked = spared.iter().any(|rival| outcome(&rival[0], verdict.name).is_none());
            if failures(contender) == contender.len() && (is_lacked || spared.len() > 1) {
                let words = format!("fails {}", uncapitalize(verdict.name));
                return Some(Point { id: verdict.id.to_owned(), words });
            }
        }
        let (id, words) = PROTOCOL_PRICES.into_iter().find(|(id, _)| {
            let lacks =
                |rival: &Vec<RunResults>| rival[0].metrics.iter().all(|metric| metric.id != *id);
            contender.iter().all(|run| run.value(id) > Some(0.0)) && self.rivals(side).any(lacks)
        })?;
        Some(Point { id: id.to_owned(), words: format!("leaves {words}") })
    }
}
