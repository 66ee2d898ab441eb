//! Tests of promises: histories that keep some and break others, sentences, refusals, and a slow and obvious checker beside it.

mod brute;

use super::*;
use crate::history::{Call, Completion, Moment, Operation, Value};

/// An operation: the client, the function, the key, and the value that it writes or finds.
type Done = (u32, &'static str, &'static str, &'static str);

/// A history of operations that follow one another in time.
fn history(done: &[Done]) -> History {
    let event = |(process, function, key, value): &Done, kind: &str| {
        let value = if kind == "invoke" && *function == "read" {
            "nil"
        } else {
            value
        };
        format!(
            "{{:process {process}, :type :{kind}, :f :{function}, :key {key}, :value {value}}}\n"
        )
    };
    let both = done
        .iter()
        .map(|done| event(done, "invoke") + &event(done, "ok"));
    crate::history::read(both.collect::<String>().as_bytes()).unwrap()
}

/// The names of the promises that a history breaks.
fn broken(done: &[Done]) -> Vec<&'static str> {
    let history = history(done);
    let is_broken = |guarantee: &Guarantee| {
        let found = check(&history, &Options::default(), *guarantee).unwrap();
        found.holds == Holds::No
    };
    let all = GUARANTEES.iter().map(|(guarantee, _)| guarantee);
    all.filter(|guarantee| is_broken(guarantee))
        .map(|guarantee| guarantee.name())
        .collect()
}

fn says(done: &[Done], guarantee: Guarantee) -> String {
    let found = check(&history(done), &Options::default(), guarantee);
    found.unwrap().says
}

const OWN_WRITE: [Done; 2] = [(0, "write", ":x", "1"), (0, "read", ":x", "nil")];

const BACKWARDS: [Done; 4] = [
    (0, "write", ":x", "1"),
    (0, "write", ":x", "2"),
    (1, "read", ":x", "2"),
    (1, "read", ":x", "1"),
];

const REPLY_WITHOUT_QUESTION: [Done; 5] = [
    (0, "write", ":x", "1"),
    (1, "read", ":x", "1"),
    (1, "write", ":y", "1"),
    (2, "read", ":y", "1"),
    (2, "read", ":x", "nil"),
];

/// Each of two clients misses what the other has written, as processors with buffers do.
const BUFFERS: [Done; 4] = [
    (0, "write", ":x", "1"),
    (1, "write", ":y", "1"),
    (0, "read", ":y", "nil"),
    (1, "read", ":x", "nil"),
];

#[test]
fn every_promise_is_broken_by_what_it_excludes() {
    let strong = ["linearizable", "sequential", "causal"];
    let with = |more: &[&'static str]| [&strong[..], more].concat();
    assert_eq!(broken(&OWN_WRITE), with(&["read-your-writes"]));
    let both = ["monotonic-reads", "monotonic-writes"];
    assert_eq!(broken(&BACKWARDS), with(&both));
    let two_keys = [
        (0, "write", ":x", "1"),
        (0, "write", ":y", "1"),
        (1, "read", ":y", "1"),
        (1, "read", ":x", "nil"),
    ];
    assert_eq!(broken(&two_keys), with(&["monotonic-writes"]));
    let reply = broken(&REPLY_WITHOUT_QUESTION);
    assert_eq!(reply, with(&["writes-follow-reads"]));
    let invented = [(0, "read", ":x", "7")];
    assert_eq!(broken(&invented).len(), GUARANTEES.len());
}

#[test]
fn weaker_promises_allow_more() {
    assert_eq!(broken(&BUFFERS), ["linearizable", "sequential"]);
    let late = [(0, "write", ":x", "1"), (1, "read", ":x", "nil")];
    assert_eq!(broken(&late), ["linearizable"]);
    // Nobody has compared the two writes, so clients may disagree on their order; but none may change its mind.
    let writes = [(0, "write", ":x", "1"), (1, "write", ":x", "2")];
    let read = |client, value| (client, "read", ":x", value);
    let disagree = [read(2, "1"), read(2, "2"), read(3, "2"), read(3, "1")];
    let disagree = [&writes[..], &disagree].concat();
    assert_eq!(broken(&disagree), ["linearizable", "sequential"]);
    let wavers = [&writes[..], &[read(2, "1"), read(2, "2"), read(2, "1")]].concat();
    let all = ["linearizable", "sequential", "causal", "monotonic-reads"];
    assert_eq!(broken(&wavers), all);
    let right = [&writes[..], &[read(2, "2"), read(3, "2")]].concat();
    assert!(broken(&right).is_empty());
}

/// Client 1's write of x wins the conflict, although it could only come last after z was written.
#[test]
fn last_writer_wins_is_causally_consistent() {
    let converges = [
        (0, "write", ":z", "1"),
        (0, "write", ":x", "1"),
        (0, "write", ":y", "1"),
        (1, "write", ":x", "2"),
        (1, "read", ":z", "nil"),
        (1, "read", ":y", "1"),
        (1, "read", ":x", "2"),
    ];
    assert_eq!(broken(&converges), ["linearizable", "sequential"]);
}

#[test]
fn in_real_time_order_a_write_replaces_every_acknowledged_write() {
    let mut history = history(&[
        (0, "write", ":x", "1"),
        (1, "write", ":x", "2"),
        (1, "read", ":x", "1"),
    ]);
    let holds = |history: &History, order| {
        check_in_order(
            history,
            &Options::default(),
            Guarantee::ReadYourWrites,
            order,
        )
        .unwrap()
        .holds
    };
    assert_eq!(holds(&history, WriteOrder::Causal), Holds::Yes);
    assert_eq!(holds(&history, WriteOrder::RealTime), Holds::No);
    history.operations[0].outcome = Completion::Unknown;
    assert_eq!(holds(&history, WriteOrder::RealTime), Holds::Yes);
}

#[test]
fn a_session_continues_in_another_process() {
    for (session, expected) in [("", Holds::Yes), (":session 0", Holds::No)] {
        let text = format!(
            "{{:process 0, :type :invoke, :f :write, :value 1}} {{:process 0, :type :ok, :f :write, :value 1}}
            {{:process 1, :type :invoke, :f :read {session}}} {{:process 1, :type :ok, :f :read, :value nil}}"
        );
        let history = crate::history::read(text.as_bytes()).unwrap();
        let found = check(&history, &Options::default(), Guarantee::ReadYourWrites);
        assert_eq!(found.unwrap().holds, expected);
    }
}

#[test]
fn a_compare_and_set_finds_and_writes() {
    let swap = |client, pair| (client, "cas", ":x", pair);
    let both = [(0, "write", ":x", "1"), swap(1, "[1 2]"), swap(2, "[1 3]")];
    assert_eq!(broken(&both), ["linearizable", "sequential"]);
    let reply = [
        &both[..2],
        &[(2, "read", ":x", "2"), (2, "read", ":x", "1")],
    ]
    .concat();
    let found = broken(&reply);
    assert!(found.contains(&"writes-follow-reads"), "{found:?}");
}

#[test]
fn the_sentence_tells_who_did_what() {
    assert_eq!(
        says(&OWN_WRITE, Guarantee::ReadYourWrites),
        "Read-your-writes violated: client 0 wrote value 1 to :x (line 1), then read value nil from :x (line 3)."
    );
    assert_eq!(
        says(&BACKWARDS, Guarantee::MonotonicReads),
        "Monotonic reads violated: client 0 wrote value 1 to :x (line 1), then wrote value 2 to :x (line 3); but client 1 read value 2 from :x (line 5), then read value 1 from :x (line 7)."
    );
    assert_eq!(
        says(&[(0, "read", ":x", "7")], Guarantee::Causal),
        "Not causally consistent: client 0 read value 7 from :x (line 1), but no operation wrote that value."
    );
    assert_eq!(
        says(&BUFFERS, Guarantee::Causal),
        "Causally consistent: in 4 operations, no client observed an effect without its causes."
    );
}

#[test]
fn evidence_is_no_more_than_needed() {
    let noise = ["20", "21", "22", "23", "24"].map(|value| (3, "write", ":z", value));
    let pairs = noise.iter().zip(&REPLY_WITHOUT_QUESTION);
    let done: Vec<Done> = pairs.flat_map(|(noise, done)| [*noise, *done]).collect();
    for guarantee in [
        Guarantee::Sequential,
        Guarantee::Causal,
        Guarantee::WritesFollowReads,
    ] {
        let found = check(&history(&done), &Options::default(), guarantee).unwrap();
        let violation = found.violation.expect("it is broken");
        // Who read the question shows that it was there, so its write tells nothing more.
        assert_eq!(violation.operations, [3, 5, 7, 9], "{guarantee:?}");
        assert!(violation.minimal && violation.last == 9);
    }
}

#[test]
fn a_value_that_two_have_written_is_refused_where_it_matters() {
    let twice = [
        (0, "write", ":x", "1"),
        (1, "write", ":x", "1"),
        (2, "read", ":x", "1"),
    ];
    let judge = |done: &[Done], guarantee| check(&history(done), &Options::default(), guarantee);
    let refused = judge(&twice, Guarantee::Causal).unwrap_err();
    assert_eq!(
        refused.to_string(),
        "line 3: expected a unique value for each write to a key for the causal check, found another write of 1, which repeats the write on line 1, and an operation observed that value; check sequential or linearizable consistency instead"
    );
    assert_eq!(
        judge(&twice, Guarantee::Sequential).unwrap().holds,
        Holds::Yes
    );
    let unseen = judge(&twice[..2], Guarantee::Causal).unwrap();
    assert_eq!(unseen.holds, Holds::Yes);
    let append = judge(&[(0, "append", ":x", "1")], Guarantee::Causal).unwrap_err();
    let append = append.to_string();
    assert!(append.contains("found append of 1"), "{append}");
}

#[test]
fn what_failed_compare_and_sets_saw_counts_for_one_order_only() {
    let text = "{:process 0, :type :invoke, :f :cas, :value [nil 1]}
        {:process 0, :type :fail, :f :cas, :value [nil 1]}";
    let history = crate::history::read(text.as_bytes()).unwrap();
    let found = |guarantee| check(&history, &Options::default(), guarantee).unwrap();
    assert_eq!(found(Guarantee::Sequential).holds, Holds::No);
    let causal = found(Guarantee::Causal);
    assert_eq!(causal.holds, Holds::Yes);
    assert!(
        causal
            .says
            .ends_with("Failed compare-and-set operations were not checked.")
    );
}

#[test]
fn a_search_that_is_given_up_decides_nothing() {
    let options = Options {
        steps: 0,
        ..Options::default()
    };
    let read = [(0, "write", ":x", "1"), (0, "read", ":x", "1")];
    let found = check(&history(&read), &options, Guarantee::Sequential).unwrap();
    assert_eq!(found.holds, Holds::Undecided);
    assert!(found.violation.is_none());
}

/// Cost must not grow with the number of interleavings.
#[test]
fn long_histories_of_many_clients_are_decided() {
    let operation = |(process, turn, call, outcome): (u32, u64, Call, Completion)| Operation {
        process,
        key: 0,
        call,
        invoked: Moment::nanos(2 * turn),
        completed: Some(Moment::nanos(2 * turn + 1)),
        outcome,
        source: turn as u32,
    };
    // Every client reads what was written a while ago: never linearizable, always sequential.
    let mut operations = Vec::new();
    for turn in 0..600_u64 {
        let value = |turn: u64| Value::Int(turn.cast_signed());
        let (call, outcome) = if turn % 2 == 0 {
            (Call::Write(value(turn)), Completion::Done)
        } else {
            let seen = (turn / 24 * 12).saturating_sub(12) / 2 * 2;
            (Call::Read, Completion::Returned(value(seen)))
        };
        let process = if turn % 2 == 0 {
            0
        } else {
            1 + (turn / 2 % 6) as u32
        };
        operations.push(operation((process, turn, call, outcome)));
    }
    let history = History {
        processes: (0..7).map(|process| process.to_string()).collect(),
        keys: vec![Value::Nil],
        operations,
        ..History::default()
    };
    let holds = |guarantee| {
        let options = Options {
            steps: 200_000,
            ..Options::default()
        };
        check(&history, &options, guarantee).unwrap().holds
    };
    assert_eq!(holds(Guarantee::Linearizable), Holds::No);
    assert_eq!(holds(Guarantee::Sequential), Holds::Yes);
    assert_eq!(holds(Guarantee::Causal), Holds::Yes);
}
