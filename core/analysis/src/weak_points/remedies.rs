//! Asks the fix search for a change that ends the main harm of one cell, or that raises the load limit.

use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::{Instant, Span};
use netsplit_scenario::evaluation::harm_list::{Flow, HarmList, Victim};
use netsplit_scenario::runner;

use super::cell::{Cell, State, state_of_count};
use super::load::{LoadLimit, LoadTest};
use super::suffering::stall_limit;
use super::survey::Survey;
use crate::diagnosis::fix::proposals::Proposal;
use crate::diagnosis::goal::{Goal, Target};
use crate::executor::{Serial, block_on};
use crate::guidance::simulator::{Run, Simulator, check_results};
use crate::judge::slow_limit;

/// The number of seeds on which the search confirms a change.
const SEEDS: u32 = 2;

/// The most events of one search.
const EVENT_BUDGET: f64 = 8e6;

/// The fraction of the failed requests that a change may leave, as for those in flight during a failover.
const REMNANT_RATIO: f64 = 0.1;

/// The same for requests that never use the part.
const SPREAD_REMNANT_RATIO: f64 = 0.01;

impl Survey {
    /// Changes that end or ease the main harm of a cell.
    pub(super) fn propose(&self, cell: &Cell) -> Option<Vec<Proposal>> {
        let scenario = cell.incident.scenario(self.design());
        let fault = scenario.scenario().ok()?.faults.len() - 1;
        let mut simulator = Simulator::new(SEEDS, EVENT_BUDGET, &Serial).reusing(&self.recordings);
        let (run, _) = self.simulate(&runner::plan(&scenario).ok()?.into(), cell.seed);
        let failing = simulator.start_from(&scenario, &run, cell.seed);
        let is_known =
            |id: &&String| run.summary.metric(id).is_some() || run.summary.verdict(id).is_some();
        let subject = cell.subjects.iter().find(is_known).map_or("availability", String::as_str);
        drop(run);
        let tolerance = match cell.state {
            State::LosesData | State::HarmsData => 0.0,
            State::Spreads => SPREAD_REMNANT_RATIO,
            _ => REMNANT_RATIO,
        } * self.harm_size(cell, &failing.runs[0]);
        let gap = |run: &Run| match run.truncated {
            Some(_) => f64::MAX,
            None => (self.harm_size(cell, run) - tolerance).max(0.0),
        };
        let goal = Goal {
            targets: vec![Target::harm(subject, &gap)],
            triggers: Some(vec![format!("faults.{fault}")]),
            bottleneck: None,
        };
        (gap(&failing.runs[0]) > 0.0).then(|| block_on(Proposal::all(&goal, &failing, &simulator)))
    }

    /// The work of a run that suffers the main harm of `cell`.
    fn harm_size(&self, cell: &Cell, run: &Run) -> f64 {
        let list = run.harms();
        if matches!(cell.state, State::LosesData | State::HarmsData) {
            let harms = cell.harms.iter().map(|entry| &entry.harm);
            let mut harms =
                harms.filter(|it| it.values.is_none() && state_of_count(it) == cell.state);
            let damage = harms.find(|harm| !harm.is_unrelated).map(|harm| harm.damage);
            let added = |damage| list.count(damage).saturating_sub(self.calm_harms().count(damage));
            let is_broken = |(name, holds, _): &(&str, CheckOutcome, &str)| {
                *holds == CheckOutcome::No && cell.guarantees.iter().any(|it| it == name)
            };
            return damage.map_or(0, added) as f64
                + check_results(run).filter(is_broken).count() as f64;
        }
        let victims = self.calm_harms().flows.iter().filter(|(victim, _)| match cell.state {
            State::Spreads => self.usage.avoids(victim, &cell.incident.nodes),
            State::Fails => matches!(victim, Victim::Requests(_)),
            _ => true,
        });
        let excess = |(victim, calm): (&Victim, &Flow)| {
            let usual = usual_latency(calm, self.calm_harms().end);
            let limit = if cell.state == State::Fails {
                stall_limit(usual)
            } else {
                slow_limit(usual, None)
            };
            let ratio = |list: &HarmList| {
                let work = list.flows.get(victim).map_or(&[][..], |flow| &flow.work);
                let harmed = work
                    .iter()
                    .filter(|it| it.has_failed || it.latency(list.end).as_secs() > limit);
                harmed.count() as f64 / work.len().max(1) as f64
            };
            (ratio(list) - ratio(self.calm_harms())).max(0.0) * calm.work.len() as f64
        };
        victims.map(excess).sum()
    }

    /// Changes that make the SLOs pass at the load at which they break.
    pub(super) fn propose_capacity(&self, limit: &LoadLimit) -> Option<Vec<Proposal>> {
        let test = LoadTest::new(self);
        let loaded = test.run(limit.breaks?)?;
        let plan = &loaded.sample.plan;
        let slos =
            (0..plan.goals.len()).filter(|index| loaded.broken.contains(&plan.goals[*index].0));
        let goal = Goal {
            targets: slos.map(|index| Target::slo_as_assumed(plan, index)).collect(),
            triggers: Some(Vec::new()),
            bottleneck: test.bottleneck(&loaded).map(|found| found.resource),
        };
        let simulator = Simulator::new(SEEDS, EVENT_BUDGET, &Serial).reusing(&self.recordings);
        let failing = block_on(simulator.run_all_seeds(&loaded.sample.document)).ok()?;
        (!goal.targets.is_empty()).then(|| block_on(Proposal::all(&goal, &failing, &simulator)))
    }
}

/// The p99 latency of the work that does not fail, in seconds.
fn usual_latency(flow: &Flow, end: Instant) -> f64 {
    let done = flow.work.iter().filter(|work| !work.has_failed);
    let mut latencies: Vec<Span> = done.map(|work| work.latency(end)).collect();
    let [p99] = netsplit_engine::observer::quantiles(&mut latencies, [0.99]);
    p99.unwrap_or_default().as_secs()
}
