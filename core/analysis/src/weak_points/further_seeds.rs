//! Tries a cell on further seeds, if its incident may harm data by chance.

use std::sync::Arc;

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::EvaluationContext;
use netsplit_scenario::evaluation::harm_list::{HarmList, Victim};
use netsplit_scenario::results::{Damage, Declaration};
use netsplit_scenario::{evaluation, runner};

use super::cell::{Cell, State};
use super::incident::FailureMode;
use super::survey::Survey;
use crate::experiment::activity::Activity;
use crate::experiment::other_seeds::further_seeds;

impl Survey {
    /// Replaces a cell with its run on a further seed, if data is harmed only there.
    pub fn settle(&self, mut cell: Cell) -> Cell {
        let Some(seed) = self.unlucky_seed(&mut cell) else { return cell };
        let other = self.cell_on_seed(&cell.incident, seed);
        cell.activity.add(&other.activity);
        if other.state > cell.state { Cell { activity: cell.activity, ..other } } else { cell }
    }

    /// True if [`Self::settle`] may change a cell.
    pub fn needs_seeds(&self, cell: &Cell) -> bool {
        let is_at_risk = |node: &u16| {
            let traits = &self.plan.shape.traits[usize::from(*node)];
            (traits.keeps_writes || traits.calls_later || traits.has_protocol)
                && (!self.guarantees().is_empty() || self.plan.shape.replicas(*node) > 1)
        };
        cell.state != State::LosesData
            && cell.untested.is_none()
            && cell.incident.key.failure != FailureMode::Slow
            && lost_data(self.calm_harms()) == 0
            && cell.incident.nodes.iter().any(is_at_risk)
    }

    /// The ids of the SLOs on data.
    fn guarantees(&self) -> Vec<&str> {
        let ids = self.plan.goals.iter().map(|(_, goal)| goal.id());
        ids.filter(|id| Declaration::of(id).is_some_and(Declaration::checks_correctness)).collect()
    }

    /// A further seed on which an incident loses data or breaks a guarantee, although the first seed does not. It adds to the cell's activity.
    fn unlucky_seed(&self, cell: &mut Cell) -> Option<u32> {
        self.needs_seeds(cell).then_some(())?;
        let (incident, guarantees) = (&cell.incident, self.guarantees());
        let is_kept = |id: &str| {
            let mut slos = self.plan.goals.iter().zip(&self.calm().objectives);
            guarantees.contains(&id)
                && slos.any(|((name, goal), calm)| {
                    goal.id() == id && calm.holds != CheckOutcome::No && !cell.broken.contains(name)
                })
        };
        let plan = Arc::new(runner::plan(&incident.scenario(self.design())).ok()?);
        let seeds = (1..=further_seeds(self.calm().events)).map(|it| self.seed.wrapping_add(it));
        seeds.into_iter().find(|seed| {
            let recording = self.recordings.record(&plan, *seed);
            cell.activity.add(&Activity::of(&plan, &recording));
            let facts = EvaluationContext::new(&plan, &recording);
            lost_data(&HarmList::of(&facts)) > 0
                || evaluation::check(&facts, &is_kept).iter().any(|it| it.holds == CheckOutcome::No)
        })
    }
}

fn lost_data(harms: &HarmList) -> u64 {
    let flows = harms.flows.iter().filter(|(victim, _)| !matches!(victim, Victim::AsyncCalls(..)));
    flows.map(|(_, flow)| flow.count(Damage::Lost)).sum()
}
