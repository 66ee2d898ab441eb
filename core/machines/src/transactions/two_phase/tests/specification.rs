//! The TLA+ specification `TwoPhase`, whose state counts are published. `exhaustive` checks that every step of the machines refines it.
//!
//! Source: Gray and Lamport 2006, "Consensus on transaction commit", appendix A.2.

use std::collections::BTreeSet;

/// State of a participant or of the coordinator, which is never prepared.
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
    said: u32,
    /// Bit mask of the participants whose `Prepared` the coordinator has received.
    heard: u32,
}

impl State {
    fn next(&self) -> Vec<Self> {
        let (coordinator, participants) = &self.stages;
        let mut all = Vec::new();
        let mut rule = |is_enabled: bool, act: &dyn Fn(&mut Self)| {
            if is_enabled {
                let mut next = self.clone();
                act(&mut next);
                all.push(next);
            }
        };
        let is_open = *coordinator == Stage::Working;
        let has_all = self.heard.count_ones() as usize == participants.len();
        rule(is_open && has_all, &|next| next.stages.0 = Stage::Committed);
        rule(is_open, &|next| next.stages.0 = Stage::Aborted);
        for (participant, stage) in participants.iter().enumerate() {
            let (bit, works) = (1 << participant, *stage == Stage::Working);
            rule(is_open && self.said & bit != 0, &|next| next.heard |= bit);
            rule(works, &|next| {
                next.stages.1[participant] = Stage::Prepared;
                next.said |= bit;
            });
            rule(works, &|next| next.stages.1[participant] = Stage::Aborted);
            rule(!is_open, &|next| next.stages.1[participant] = *coordinator);
        }
        all
    }
}

fn states(participants: usize) -> BTreeSet<State> {
    let stages = (Stage::Working, vec![Stage::Working; participants]);
    let (mut seen, mut next) = (
        BTreeSet::new(),
        vec![State {
            stages,
            said: 0,
            heard: 0,
        }],
    );
    while let Some(state) = next.pop() {
        if seen.insert(state.clone()) {
            next.extend(state.next());
        }
    }
    seen
}

/// Every change of stages that the specification allows.
pub(super) fn steps(participants: usize) -> BTreeSet<(Stages, Stages)> {
    let steps = |state: State| {
        state
            .next()
            .into_iter()
            .map(move |next| (state.stages.clone(), next.stages))
    };
    states(participants).into_iter().flat_map(steps).collect()
}

/// The expected counts are those of TLC and Stateright.
#[test]
fn the_state_count_matches_tlc_and_stateright() {
    assert_eq!(
        [3, 5].map(|participants| states(participants).len()),
        [288, 8_832]
    );
}
