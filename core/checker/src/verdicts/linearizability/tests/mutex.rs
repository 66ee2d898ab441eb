//! Locks: one owner at a time, and who held it when somebody else got it.

use super::*;

/// The verdict on a lock of events, each a process, a type and a function.
fn says(events: &[(u32, &str, &str)]) -> (Holds, String) {
    let line = |(process, kind, function): &(u32, &str, &str)| {
        format!("{{:process {process}, :type :{kind}, :f :{function}, :value nil}}\n")
    };
    let text: String = events.iter().map(line).collect();
    let history = crate::history::read(text.as_bytes()).unwrap();
    let options = Options {
        model: Model::of(&history),
        ..Options::default()
    };
    assert_eq!(options.model, Model::Mutex);
    let finding = check(&history, &options).unwrap();
    (finding.holds, finding.says)
}

#[test]
fn locks_are_judged_as_by_trying_every_order() {
    let options = Options {
        model: Model::Mutex,
        ..Options::default()
    };
    let mut answers = [0, 0];
    for seed in 0..3000 {
        let history = random::history(&mut Dice::new(seed), &options);
        let expected = brute::is_linearizable(&history.operations, &options);
        let found = check(&history, &options).unwrap().holds;
        assert_eq!(found == Holds::Yes, expected, "seed {seed}: {history:#?}");
        answers[usize::from(expected)] += 1;
    }
    assert!(answers.iter().all(|count| *count > 300), "{answers:?}");
}

const FIRST: [(u32, &str, &str); 2] = [(0, "invoke", "acquire"), (0, "ok", "acquire")];
const SECOND: [(u32, &str, &str); 2] = [(1, "invoke", "acquire"), (1, "ok", "acquire")];
const BACK: [(u32, &str, &str); 2] = [(0, "invoke", "release"), (0, "ok", "release")];

#[test]
fn a_lock_that_goes_from_hand_to_hand_is_right() {
    assert_eq!(says(&[FIRST, BACK, SECOND].concat()).0, Holds::Yes);
    let refused = [(1, "invoke", "acquire"), (1, "fail", "acquire")];
    assert_eq!(says(&[FIRST, refused, BACK, SECOND].concat()).0, Holds::Yes);
    // The release may take effect before its answer comes.
    let overlapping = [&FIRST[..], &BACK[..1], &SECOND, &BACK[1..]].concat();
    assert_eq!(says(&overlapping).0, Holds::Yes);
    let unknown = [(0, "invoke", "release"), (0, "info", "release")];
    assert_eq!(says(&[FIRST, unknown, SECOND].concat()).0, Holds::Yes);
}

#[test]
fn the_sentence_names_the_owner() {
    let (holds, text) = says(&[FIRST, SECOND].concat());
    assert_eq!(holds, Holds::No);
    assert_eq!(
        text,
        "Not linearizable: the acquire by client 1 completed on line 4, but client 0 had acquired the lock on line 2 and did not release it."
    );
    let (_, text) = says(&[FIRST, SECOND, BACK].concat());
    assert!(
        text.ends_with("on line 2; its release was invoked only on line 5."),
        "{text}"
    );
}

#[test]
fn a_lock_is_released_once() {
    let (holds, text) = says(&[FIRST, BACK, BACK].concat());
    assert_eq!(holds, Holds::No);
    assert!(
        text.ends_with(
            "release by client 0 completed on line 6, but client 0 had released the lock on line 4."
        ),
        "{text}"
    );
    let (_, text) = says(&BACK);
    assert!(
        text.ends_with("but the lock cannot have been held."),
        "{text}"
    );
}

/// As a test of Jepsen notes them: the owner in the invocation, a fencing token in the completion.
#[test]
fn what_is_noted_beside_a_lock_is_not_its_state() {
    let text = "{:process 0, :type :invoke, :f :acquire, :value {:client \"a\"}}
        {:process 0, :type :ok, :f :acquire, :value {:client \"a\", :fence 7}}";
    let history = crate::history::read(text.as_bytes()).unwrap();
    assert_eq!(history.operations[0].call, Call::Acquire);
    assert_eq!(history.operations[0].outcome, Completion::Done);
}
