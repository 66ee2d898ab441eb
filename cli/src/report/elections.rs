//! Notes on the elections and ballots of a run.

use std::collections::BTreeMap;

use netsplit_core::experiment::Run;
use netsplit_core::internal::ELECTION_TIMEOUT;
use netsplit_core::internal::cause::{Delay, Harm, Mechanism, Vacancy, vacancies};
use netsplit_core::observer::Facts;
use netsplit_core::params::counted;
use netsplit_core::time::Span;
use netsplit_core::topology::NodeShape;
use netsplit_core::unit::Unit;
use netsplit_core::vocabulary::{DecreeChange, Observed};
use serde_json::Value;

use super::notes::value;

pub(super) fn election_notes(run: &Run, node: &NodeShape, effective: &Value) -> Vec<String> {
    let settings = &effective["nodes"][&node.name];
    let notes = [
        starvation_note(run, node),
        ballot_note(run, node),
        orchestrator_election_note(run, node),
        disruption_note(run, node, effective),
        slow_vote_note(run, node, settings),
        rare_heartbeat_note(run, &node.name, &settings["replication"]),
    ];
    notes.into_iter().flatten().collect()
}

/// The first measured time, in seconds, at which a store has no leader for this reason.
fn first_vacancy(run: &Run, store: &NodeShape, reason: Vacancy) -> Option<f64> {
    value(&run.summary, "leaderless").filter(|seconds| *seconds > 0.0)?;
    let cause = Mechanism::Spent(Delay::Leaderless(reason)).at(store.first);
    let parts = Harm::Leaderless.parts(&Facts::new(&run.plan, &run.recording));
    let first = parts.iter().find(|part| part.cause == cause)?;
    Some(first.witness.at.as_secs())
}

fn slow_vote_note(run: &Run, store: &NodeShape, settings: &Value) -> Option<String> {
    let (fsync, timeout) =
        (settings["fsync"].as_str()?, settings["replication"]["election_timeout"].as_str()?);
    first_vacancy(run, store, Vacancy::SlowVotes)?;
    Some(format!(
        "A vote at {} takes a network round trip, and is written to disk first (`fsync: {fsync}`). A candidate starts again after `election_timeout: {timeout}` plus its random spread.",
        store.name
    ))
}

/// Reports the last failover of a replicated orchestrator.
fn orchestrator_election_note(run: &Run, node: &NodeShape) -> Option<String> {
    if node.kind != "orchestrator" {
        return None;
    }
    let groups = vacancies(&Facts::new(&run.plan, &run.recording));
    let (_, periods) = groups.iter().find(|(first, _)| *first == node.first)?;
    let gaps = periods.chunk_by(|earlier, later| earlier.to == later.from);
    let (from, to) = gaps
        .map(|gap| (gap[0].from, gap[gap.len() - 1].to))
        .rfind(|(from, to)| from.0 > 0 && *to < run.recording.end)?;
    Some(format!(
        "{} has a working leader again at {}, after {} without one. Its election timeout is random between {} and {}, and is not a setting. \
         During an election, no replica accepts requests, so a retry helps only if it waits.",
        node.name,
        Unit::Seconds.print(to.as_secs()),
        Unit::Seconds.print((to - from).as_secs()),
        ELECTION_TIMEOUT.start,
        ELECTION_TIMEOUT.end
    ))
}

/// Explains an election against a working Raft leader.
fn disruption_note(run: &Run, store: &NodeShape, effective: &Value) -> Option<String> {
    if effective["nodes"][&store.name]["replication"]["pre_vote"] != false {
        return None;
    }
    let at = first_vacancy(run, store, Vacancy::Deposed)?;
    Some(format!(
        "A higher term deposes a working leader of {} at {}. Without `pre_vote: true`, a replica that hears no leader raises its term, and forces an election once the others hear from it.",
        store.name,
        Unit::Seconds.print(at)
    ))
}

/// Reports a Paxos proposer that wins over 90 % of the slots, although most are contested.
fn starvation_note(run: &Run, store: &NodeShape) -> Option<String> {
    value(&run.summary, "contested").filter(|ratio| *ratio > 0.5)?;
    let (mut winners, mut wins) = (BTreeMap::new(), BTreeMap::new());
    for observation in &run.recording.observations {
        if let Observed::Decree { decree, change: DecreeChange::Learned(chosen), .. } =
            observation.what
            && store.processes().contains(&observation.process)
        {
            winners.insert(decree, chosen.proposed.proposer());
        }
    }
    for proposer in winners.values() {
        *wins.entry(proposer).or_insert(0_usize) += 1;
    }
    let (max_wins, slots) = (wins.into_values().max()?, winners.len());
    (slots >= 10 && 10 * max_wins > 9 * slots).then(|| format!("One proposer of {} won {max_wins} of {slots} slots, so requests at its rivals starve. Paxos does not guarantee fairness, and `backoff` delays only the losers. Use `proposers: 1` or `mode: multi-paxos`.", store.name))
}

/// Accounts for the time between the decisions of contested Paxos slots.
fn ballot_note(run: &Run, store: &NodeShape) -> Option<String> {
    value(&run.summary, "contested").filter(|ratio| *ratio > 0.1)?;
    let (mut start_times, mut durations, mut ballots) = (BTreeMap::new(), BTreeMap::new(), 0);
    let (mut streaks, mut longest_streak) = (BTreeMap::<_, usize>::new(), 0);
    for observation in Facts::new(&run.plan, &run.recording).observations_of(store) {
        if let Observed::Decree { decree, change, ballot } = observation.what {
            let start = *start_times.entry(decree).or_insert(observation.at);
            match change {
                DecreeChange::Begun => {
                    let streak = streaks.entry(ballot.proposer()).or_default();
                    *streak += 1;
                    (ballots, longest_streak) = (ballots + 1, longest_streak.max(*streak));
                }
                DecreeChange::Learned(chosen) if !durations.contains_key(&decree) => {
                    durations.insert(decree, observation.at - start);
                    streaks.remove(&chosen.proposed.proposer());
                }
                _ => {}
            }
        }
    }
    let longest = durations.values().max()?.as_secs();
    let mean =
        durations.values().map(|duration| duration.as_secs()).sum::<f64>() / durations.len() as f64;
    Some(format!(
        "{} runs {} to complete {}. A slot takes a mean of {}, and up to {}, until a proposer learns its value. \
         `ballots` and `longest_decree` stop earlier, when a majority has accepted. A request whose proposer loses a slot waits for a later one: a proposer runs up to {longest_streak} ballots before it wins a slot, and waits up to `backoff` whenever it is preempted.",
        store.name,
        counted(ballots, "ballot"),
        counted(durations.len(), "slot"),
        Unit::Seconds.print(mean),
        Unit::Seconds.print(longest)
    ))
}

fn rare_heartbeat_note(run: &Run, store: &str, replication: &Value) -> Option<String> {
    let duration = |key: &str| replication[key].as_str()?.parse::<Span>().ok();
    let (heartbeat, timeout) = (duration("heartbeat")?, duration("election_timeout")?);
    let terms = Unit::Count.print(value(&run.summary, "terms")?);
    let leaderless = Unit::Seconds.print(value(&run.summary, "leaderless")?);
    (heartbeat > timeout).then(|| format!(
        "At {store}, `heartbeat: {heartbeat}` exceeds `election_timeout: {timeout}`. Replication also resets the election timers, so elections start only in gaps of the client traffic (terms: {terms}; time without a leader: {leaderless}). Retries can hide a short election."
    ))
}
