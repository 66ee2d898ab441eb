//! The ring, read routing and coordinator hints.

use super::*;

/// Enables all quorum variants together, as Cassandra does.
pub(super) fn cassandra_variants(nodes: u32) -> QuorumVariants {
    let mut routing = ReadRouting::new(Span::from_millis(100));
    routing.speculate_after = Some(Span::from_millis(20));
    QuorumVariants {
        nodes: Some(nodes),
        read_routing: Some(routing),
        coordinator_hints: true,
        fail_fast_after: Some(routing.down_after),
    }
}

fn coordinator() -> Quorum<char> {
    process(QuorumSettings { variants: cassandra_variants(3), ..QuorumSettings::default() })
}

fn sent_messages(outputs: &[Output<char>]) -> Vec<(u32, QuorumMessage)> {
    let message = |output: &Output<char>| {
        if let Output::Send { to, message } = output { Some((*to, *message)) } else { None }
    };
    outputs.iter().filter_map(message).collect()
}

fn step_recipients(process: &mut Quorum<char>, millis: u64, input: Input<char>) -> Vec<u32> {
    sent_messages(&step(process, millis, input)).iter().map(|(to, _)| *to).collect()
}

const READ: Input<char> = Input::Read { request: 'r', key: 7, seen: 0 };
const WRITE: Input<char> = Input::Write { request: 'w', key: 7, value: 1, seen: 0 };
const EMPTY_RESPONSE: QuorumMessage = QuorumMessage::Value { round: ROUND, copy: None };

#[test]
fn a_ring_spreads_keys_evenly_and_knows_its_peers() {
    for (nodes, replicas) in [(3, 3), (4, 3), (7, 2), (18, 3), (5, 1)] {
        let ring = Ring::new(nodes, replicas);
        for node in 0..nodes {
            let keys = || (0..1000).filter(move |key| ring.stores(node, *key));
            assert!((keys().count() as u32).abs_diff(1000 * replicas / nodes) <= 3);
            for other in (0..nodes).filter(|other| *other != node) {
                assert_eq!(
                    ring.peers_of(node).any(|peer| peer == other),
                    keys().any(|key| ring.stores(other, key))
                );
            }
        }
    }
}

#[test]
fn a_read_speculates_and_later_avoids_a_silent_replica() {
    let mut process = coordinator();
    let [0, silent_replica] = step_recipients(&mut process, 0, READ)[..] else {
        panic!("a read goes to its coordinator and another replica");
    };
    step(&mut process, 1, received_from(0, EMPTY_RESPONSE));
    let timer = Input::Timer(Timer::Silence { round: ROUND, writes: false });
    assert_eq!(step_recipients(&mut process, 20, timer), [3 - silent_replica]);
    assert_eq!(step_recipients(&mut process, 99, READ).len(), 2);
    assert_eq!(step_recipients(&mut process, 100, READ), [0, 1, 2]);
    step(&mut process, 101, received_from(silent_replica, EMPTY_RESPONSE));
    assert_eq!(step_recipients(&mut process, 102, READ).len(), 2);
}

#[test]
fn a_coordinator_refuses_at_once_until_enough_replicas_answer_its_probes() {
    let mut process = coordinator();
    step(&mut process, 0, WRITE);
    step(&mut process, 1, received_from(0, QuorumMessage::Written { round: ROUND }));
    for request in [READ, WRITE] {
        let outputs = step(&mut process, 100, request);
        let answer = QuorumReply::Unavailable { answered: 1, needed: 2 };
        assert!(matches!(outputs[0], Output::Reply { answer: found, .. } if found == answer));
        let probes = sent_messages(&outputs);
        assert!(matches!(
            probes[..],
            [(_, QuorumMessage::Read { .. }), (_, QuorumMessage::Read { .. })]
        ));
    }
    step(&mut process, 101, received_from(1, EMPTY_RESPONSE));
    assert_eq!(step_recipients(&mut process, 102, WRITE).len(), 3);
}

#[test]
fn a_session_reads_further_replicas_if_its_quorum_is_behind() {
    let mut process = coordinator();
    let contacted_replicas =
        step_recipients(&mut process, 0, Input::Read { request: 'r', key: 7, seen: 5 });
    step(&mut process, 1, received_from(0, EMPTY_RESPONSE));
    assert_eq!(
        step_recipients(&mut process, 1, received_from(contacted_replicas[1], EMPTY_RESPONSE)),
        [3 - contacted_replicas[1]]
    );
}

/// Creates a coordinator that holds a hint for replica 2, which never acknowledged the first write.
fn coordinator_with_hint() -> Quorum<char> {
    let mut process = coordinator();
    step(&mut process, 0, WRITE);
    for replica in [0, 1] {
        step(&mut process, 1, received_from(replica, QuorumMessage::Written { round: ROUND }));
    }
    let outputs = step(&mut process, 1000, Input::Timer(Timer::GiveUp(ROUND)));
    assert!(matches!(outputs[..], [Output::Persist(Record::Hint { home: 2, .. })]));
    process
}

#[test]
fn a_handoff_is_not_mistaken_for_an_operation() {
    let mut process = coordinator_with_hint();
    let outputs = step(&mut process, 1001, Input::Timer(Timer::HandOver));
    let [(2, QuorumMessage::Write { round, .. })] = sent_messages(&outputs)[..] else {
        panic!("{outputs:?}");
    };
    for (round, hints) in [(ROUND, 1), (round, 0)] {
        step(&mut process, 1002, received_from(2, QuorumMessage::Written { round }));
        assert_eq!(process.hints(), hints);
    }
}

#[test]
fn a_synced_hint_does_not_make_a_later_write_durable() {
    let mut process = coordinator_with_hint();
    let first_outputs = step(&mut process, 1001, replica_write(8, versioned(1, 41)));
    step(&mut process, 1002, Input::Synced { records: 1 });
    assert_eq!(step(&mut process, 1002, replica_write(8, versioned(1, 41))), first_outputs);
}

#[test]
fn every_combination_of_variants_stays_linearizable_under_faults() {
    let settings = QuorumSettings {
        write_back: true,
        read_before_write: true,
        timeout: Span::from_millis(200),
        ..QuorumSettings::default()
    };
    let mut completed_count = 0;
    for seed in 0..SEEDS {
        let mut variants = cassandra_variants(3 + seed as u32 % 3);
        variants.coordinator_hints = seed & 1 == 0;
        variants.read_routing.take_if(|_| seed & 2 == 0);
        variants.fail_fast_after.take_if(|_| seed & 4 == 0);
        let operations =
            Cluster::new(QuorumSettings { variants, ..settings }, seed, Span::from_millis(500))
                .run_with_crashes(60);
        completed_count += operations.len();
        assert_eq!(first_inversion(&operations), None, "seed {seed}");
    }
    assert!(completed_count > 5_000, "only {completed_count} operations were done");
}
