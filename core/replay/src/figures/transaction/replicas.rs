//! The lanes of a saga whose steps run at replicated services: the replicas that it has called, in the order of its steps.

use netsplit_base::sort;
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::MessageKind;

use super::record::TransactionRecord;
use crate::figures::traffic::Transit;

fn node_of(plan: &Plan, process: u32) -> u16 {
    plan.shape.processes[process as usize].node
}

impl TransactionRecord {
    /// Gives a replica that the orchestrator calls a lane, and notes its error responses.
    pub(super) fn note_callee(&mut self, plan: &Plan, transit: Transit) {
        let Transit { ends: [from, to], kind, sent, .. } = transit;
        let is_orchestrator =
            |process| node_of(plan, process) == node_of(plan, self.lane_processes[0]);
        match (kind, is_orchestrator(from), is_orchestrator(to)) {
            (MessageKind::Write, true, false) if !self.lane_processes.contains(&to) => {
                self.lane_processes.push(to);
            }
            (MessageKind::Failure, false, true) => self.errors.push((from, sent)),
            _ => {}
        }
    }

    /// The recording has the steps of a service at its first replica. This moves them to the replica that was called.
    fn locate_steps(&mut self, plan: &Plan) {
        for participant in &mut self.participants {
            let first = *participant;
            let node = node_of(plan, first);
            let change = self.changes.iter().find(|change| change.process == first);
            let call = change.and_then(|change| {
                self.messages
                    .iter()
                    .rfind(|call| node_of(plan, call.to) == node && call.arrives <= change.at)
            });
            if let Some(call) = call.filter(|_| plan.shape.peer_routes[usize::from(node)].is_none())
            {
                let changes = self.changes.iter_mut().map(|change| &mut change.process);
                let torn = self.torn.as_mut().map(|(process, _)| process);
                for process in
                    changes.chain(torn).chain([participant]).filter(|process| **process == first)
                {
                    *process = call.to;
                }
            }
        }
    }

    /// Keeps the lanes of each step together. Its first replica stands in only for a step that the saga never reaches.
    pub(super) fn group_lanes(&mut self, plan: &Plan) {
        self.locate_steps(plan);
        let mut lanes = self.lane_processes.clone();
        let is_used = |process: u32| {
            self.changes.iter().any(|change| change.process == process)
                || self.messages.iter().any(|message| [message.from, message.to].contains(&process))
        };
        let all = &self.lane_processes;
        let has_sibling = |process| {
            all.iter()
                .any(|other| node_of(plan, *other) == node_of(plan, process) && is_used(*other))
        };
        lanes.retain(|process| is_used(*process) || !has_sibling(*process));
        sort::by_key(&mut lanes, |process| {
            all.iter().position(|other| node_of(plan, *other) == node_of(plan, *process))
        });
        self.lane_processes = lanes;
    }
}
