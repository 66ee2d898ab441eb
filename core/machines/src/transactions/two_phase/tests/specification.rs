//! A model of the TLA+ specification `TwoPhase`, whose state counts are published. The `exhaustive` module checks that every step of the
//! implementation refines this model.
//!
//! Source: Gray and Lamport 2006, "Consensus on transaction commit", appendix A.2.

use std::collections::BTreeSet;

/// The state of a participant or of the coordinator. The coordinator is never `Prepared`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Stage {
    Working,
    Prepared,
    Committed,
    Aborted,
}

/// The stages of the coordinator and of all participants.
pub(super) type Stages = (Stage, Vec<Stage>);

/// A state of the specification. The decision message stays available once the decision is made.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    stages: Stages,
    /// Bit mask of the participants that have sent `Prepared`.
    prepared_sent: u32,
    /// Bit mask of the participants whose `Prepared` the coordinator has received.
    prepared_received: u32,
}

impl State {
    fn successors(&self) -> Vec<Self> {
        let (coordinator, participants) = &self.stages;
        let mut successors = Vec::new();
        let mut apply_rule = |is_enabled: bool, act: &dyn Fn(&mut Self)| {
            if is_enabled {
                let mut next = self.clone();
                act(&mut next);
                successors.push(next);
            }
        };
        let is_undecided = *coordinator == Stage::Working;
        let has_all_votes = self.prepared_received.count_ones() as usize == participants.len();
        apply_rule(is_undecided && has_all_votes, &|next| {
            next.stages.0 = Stage::Committed;
        });
        apply_rule(is_undecided, &|next| next.stages.0 = Stage::Aborted);
        for (participant, stage) in participants.iter().enumerate() {
            let bit = 1 << participant;
            let is_working = *stage == Stage::Working;
            apply_rule(is_undecided && self.prepared_sent & bit != 0, &|next| {
                next.prepared_received |= bit;
            });
            apply_rule(is_working, &|next| {
                next.stages.1[participant] = Stage::Prepared;
                next.prepared_sent |= bit;
            });
            apply_rule(is_working, &|next| {
                next.stages.1[participant] = Stage::Aborted;
            });
            apply_rule(!is_undecided, &|next| {
                next.stages.1[participant] = *coordinator;
            });
        }
        successors
    }
}

fn reachable_states(participants: usize) -> BTreeSet<State> {
    let stages = (Stage::Working, vec![Stage::Working; participants]);
    let mut seen = BTreeSet::new();
    let mut frontier = vec![State { stages, prepared_sent: 0, prepared_received: 0 }];
    while let Some(state) = frontier.pop() {
        if seen.insert(state.clone()) {
            frontier.extend(state.successors());
        }
    }
    seen
}

/// Every change of stages that the specification allows.
pub(super) fn allowed_transitions(participants: usize) -> BTreeSet<(Stages, Stages)> {
    let transitions_from = |state: State| {
        state.successors().into_iter().map(move |next| (state.stages.clone(), next.stages))
    };
    reachable_states(participants).into_iter().flat_map(transitions_from).collect()
}

/// The expected counts are those of TLC and Stateright.
#[test]
fn the_state_count_matches_tlc_and_stateright() {
    assert_eq!([3, 5].map(|participants| reachable_states(participants).len()), [288, 8_832]);
}
