//! Tests of the mutex model and its violation messages.

use super::*;

/// The verdict and message for a lock history of `(process, type, function)` events.
fn verdict_and_message(events: &[(u32, &str, &str)]) -> (CheckOutcome, String) {
    let line = |(process, kind, function): &(u32, &str, &str)| {
        format!("{{:process {process}, :type :{kind}, :f :{function}, :value nil}}\n")
    };
    let text: String = events.iter().map(line).collect();
    let history = crate::history::read(text.as_bytes()).unwrap();
    let options = Options { model: Model::of(&history), ..Options::default() };
    assert_eq!(options.model, Model::Mutex);
    let finding = check(&history, &options).unwrap();
    (finding.holds, finding.says)
}

#[test]
fn mutex_verdicts_match_brute_force() {
    let options = Options { model: Model::Mutex, ..Options::default() };
    let mut outcome_counts = [0, 0];
    for seed in 0..3000 {
        let history = random::history(&mut Rng::new(seed), &options);
        let expected = brute::is_linearizable(&history.operations, &options);
        let actual = check(&history, &options).unwrap().holds;
        assert_eq!(actual == CheckOutcome::Yes, expected, "seed {seed}: {history:#?}");
        outcome_counts[usize::from(expected)] += 1;
    }
    assert!(outcome_counts.iter().all(|count| *count > 300), "{outcome_counts:?}");
}

const FIRST_ACQUIRE: [(u32, &str, &str); 2] = [(0, "invoke", "acquire"), (0, "ok", "acquire")];
const SECOND_ACQUIRE: [(u32, &str, &str); 2] = [(1, "invoke", "acquire"), (1, "ok", "acquire")];
const RELEASE: [(u32, &str, &str); 2] = [(0, "invoke", "release"), (0, "ok", "release")];

#[test]
fn a_lock_handover_is_linearizable() {
    assert_eq!(
        verdict_and_message(&[FIRST_ACQUIRE, RELEASE, SECOND_ACQUIRE].concat()).0,
        CheckOutcome::Yes
    );
    let failed_acquire = [(1, "invoke", "acquire"), (1, "fail", "acquire")];
    assert_eq!(
        verdict_and_message(&[FIRST_ACQUIRE, failed_acquire, RELEASE, SECOND_ACQUIRE].concat()).0,
        CheckOutcome::Yes
    );
    // The release may take effect before its response arrives.
    let overlapping = [&FIRST_ACQUIRE[..], &RELEASE[..1], &SECOND_ACQUIRE, &RELEASE[1..]].concat();
    assert_eq!(verdict_and_message(&overlapping).0, CheckOutcome::Yes);
    let indeterminate_release = [(0, "invoke", "release"), (0, "info", "release")];
    assert_eq!(
        verdict_and_message(&[FIRST_ACQUIRE, indeterminate_release, SECOND_ACQUIRE].concat()).0,
        CheckOutcome::Yes
    );
}

#[test]
fn violation_message_names_the_lock_holder() {
    let (holds, text) = verdict_and_message(&[FIRST_ACQUIRE, SECOND_ACQUIRE].concat());
    assert_eq!(holds, CheckOutcome::No);
    assert_eq!(
        text,
        "Not linearizable: the acquire by client 1 completed on line 4, but client 0 had acquired the lock on line 2 and did not release it."
    );
    let (_, text) = verdict_and_message(&[FIRST_ACQUIRE, SECOND_ACQUIRE, RELEASE].concat());
    assert!(text.ends_with("on line 2; its release was invoked only on line 5."), "{text}");
}

#[test]
fn a_double_release_is_a_violation() {
    let (holds, text) = verdict_and_message(&[FIRST_ACQUIRE, RELEASE, RELEASE].concat());
    assert_eq!(holds, CheckOutcome::No);
    assert!(
        text.ends_with(
            "release by client 0 completed on line 6, but client 0 had released the lock on line 4."
        ),
        "{text}"
    );
    let (_, text) = verdict_and_message(&RELEASE);
    assert!(text.ends_with("but the lock cannot have been held."), "{text}");
}

/// Jepsen tests record the owner in the invocation, and a fencing token in the completion.
#[test]
fn values_of_lock_operations_are_ignored() {
    let text = "{:process 0, :type :invoke, :f :acquire, :value {:client \"a\"}}
        {:process 0, :type :ok, :f :acquire, :value {:client \"a\", :fence 7}}";
    let history = crate::history::read(text.as_bytes()).unwrap();
    assert_eq!(history.operations[0].call, Call::Acquire);
    assert_eq!(history.operations[0].outcome, Completion::Done);
}
