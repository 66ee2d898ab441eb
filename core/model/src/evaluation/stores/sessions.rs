//! Session guarantees: each user sees their own writes, and never less than before.
//!
//! ```text
//! user      write 2 ------ read 1         1 was confirmed before 2 began: the own write is not there
//! user      read 2 ------- read 1         the same: what was there is gone again
//! user      read 1, read 2, read 1        whichever is newer, one of these steps goes back
//! ```
//!
//! When a read begins, its user has seen what earlier requests brought, if they had ended by then.
//!
//! Source: Terry et al. 1994, "Session guarantees for weakly consistent replicated data", section 2.

use std::collections::BTreeMap;

use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::driver::ReadPromise;
use netsplit_engine::observer::{Derived, Facts, Judgement, VerdictDefinition};
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::{Verb, written_by};

use super::answers::if_reads_have_values;
use super::{SESSIONS, has_promise};
use crate::stores::counted;

/// Judged where a store promises it or an objective asks for it: hardly any store promises it to users who change replicas.
pub(super) const READ_YOUR_WRITES: VerdictDefinition = VerdictDefinition {
    id: "read-your-writes",
    name: "Read-your-writes consistency",
    applies: |plan| {
        let kept = [
            ReadPromise::OwnWrites,
            ReadPromise::Session,
            ReadPromise::Dependencies,
            ReadPromise::Causal,
        ];
        has_promise(plan, "read-your-writes", &kept)
    },
    check: |facts| if_reads_have_values(facts, |facts| facts.get::<Sessions>().judge(Verb::Write)),
};

/// The same.
pub(super) const MONOTONIC_READS: VerdictDefinition = VerdictDefinition {
    id: "monotonic-reads",
    name: "Monotonic reads",
    applies: |plan| has_promise(plan, "monotonic-reads", &SESSIONS),
    check: |facts| if_reads_have_values(facts, |facts| facts.get::<Sessions>().judge(Verb::Read)),
};

/// A read that shows less than its user had seen, or written.
#[derive(Clone, Copy)]
struct Step {
    /// The read, and the request of the same user before it.
    read: u32,
    before: u32,
    /// The operation of that request.
    verb: Verb,
    key: u32,
    at: Instant,
}

/// All sessions of a run.
#[derive(Default)]
struct Sessions {
    /// Reads of users who had written the key before.
    after_writes: usize,
    /// Reads of users who had read a value of the key before.
    after_reads: usize,
    back: Vec<Step>,
}

/// The past of one user with one key.
#[derive(Default)]
struct Past {
    written: Option<Seen>,
    read: Option<Seen>,
    trail: Trail,
}

/// The newest value of a key that a user has written or read: when the write of the value began, and the request.
type Seen = (Instant, u32);

/// A moment at which a request of a user begins or ends, in this order if both are one moment.
pub(super) type Turn = (Instant, u32, bool);

/// The moments at which the successful requests of clients begin and end (true). Where one begins when another ends, it is because of that.
pub(super) fn turns(operations: &[ClientRequest]) -> Vec<Turn> {
    let full = (0..).zip(operations).filter(|(_, own)| own.is_full());
    let turns = full.flat_map(|(request, own)| {
        [
            (own.arrived, request, false),
            (own.completed, request, true),
        ]
    });
    let mut turns: Vec<_> = turns.collect();
    turns.sort_unstable();
    turns
}

/// The turns of a run, which all verdicts on sessions share.
pub(super) struct Turns(pub(super) Vec<Turn>);

impl Derived for Turns {
    fn of(facts: &Facts<'_>) -> Self {
        Self(turns(&facts.recording.operations))
    }
}

impl Derived for Sessions {
    fn of(facts: &Facts<'_>) -> Self {
        Self::new(&facts.recording.operations, &facts.get::<Turns>().0)
    }
}

/// The values of a key that a user has read. Their order shows even where no write was confirmed.
#[derive(Default)]
struct Trail {
    /// Values that no read of another one has followed yet, each with the end and the number of its first read.
    current: BTreeMap<u32, (Instant, u32)>,
    /// All others, each with the read that followed.
    left: BTreeMap<u32, u32>,
}

impl Trail {
    /// A read has ended. One that went back is no reason to blame the next.
    fn extend(&mut self, read: u32, own: &ClientRequest) {
        if self.left.contains_key(&own.value) {
            return;
        }
        self.current.retain(|value, first| {
            let is_left = *value != own.value && *first < (own.arrived, read);
            self.left.extend(is_left.then_some((*value, read)));
            !is_left
        });
        self.current
            .entry(own.value)
            .or_insert((own.completed, read));
    }
}

/// The request that wrote a value: each writes one of its own.
pub(super) fn writer(operations: &[ClientRequest], value: u32) -> Option<&ClientRequest> {
    let request = value.checked_sub(written_by(0))?;
    operations.get(request as usize)
}

/// Number of the request that wrote the value of a request, if that is a write of the same key.
pub(super) fn source(operations: &[ClientRequest], own: &ClientRequest) -> Option<u32> {
    let write = writer(operations, own.value)?;
    (write.kind.mutates() && write.key == own.key).then(|| own.value - written_by(0))
}

/// True if a value is older for sure than a write that began then: it was confirmed before, or there is none at all. A write that nobody
/// confirmed may have come later.
pub(super) fn is_older(operations: &[ClientRequest], value: u32, began: Instant) -> bool {
    let written = writer(operations, value);
    value == 0 || written.is_some_and(|write| write.is_full() && write.completed < began)
}

impl Past {
    /// A request has ended.
    fn learn(&mut self, operations: &[ClientRequest], request: u32) {
        let own = &operations[request as usize];
        if own.kind.mutates() {
            self.written = self.written.max(Some((own.arrived, request)));
        } else if let Some(write) = writer(operations, own.value) {
            self.read = self.read.max(Some((write.arrived, request)));
            if newer(operations, self.read, own.value).is_none() {
                self.trail.extend(request, own);
            }
        }
    }
}

/// The request that brought something newer than a value, if that is sure.
fn newer(operations: &[ClientRequest], seen: Option<Seen>, value: u32) -> Option<u32> {
    let (began, request) = seen?;
    is_older(operations, value, began).then_some(request)
}

impl Sessions {
    fn new(operations: &[ClientRequest], turns: &[Turn]) -> Self {
        let (mut sessions, mut pasts) = (Self::default(), BTreeMap::<_, Past>::new());
        for &(_, request, ends) in turns {
            let own = &operations[request as usize];
            let past = pasts.entry((own.client, own.user, own.key)).or_default();
            if ends {
                past.learn(operations, request);
            } else if !own.kind.mutates() {
                sessions.compare(operations, request, past);
            }
        }
        sessions
    }

    /// Compares a read with what its user had written or read before.
    fn compare(&mut self, operations: &[ClientRequest], read: u32, past: &Past) {
        let ClientRequest {
            key,
            value,
            arrived: at,
            ..
        } = operations[read as usize];
        self.after_writes += usize::from(past.written.is_some());
        self.after_reads += usize::from(past.read.is_some());
        let [written, seen] = [past.written, past.read].map(|seen| newer(operations, seen, value));
        let seen = seen.or(past.trail.left.get(&value).copied());
        for (verb, before) in [(Verb::Write, written), (Verb::Read, seen)] {
            self.back.extend(before.map(|before| Step {
                read,
                before,
                verb,
                key,
                at,
            }));
        }
    }

    fn judge(&self, verb: Verb) -> Judgement {
        if self.after_writes + self.after_reads == 0 {
            return Judgement::inconclusive("No user read a key twice, so monotonic reads cannot be checked. In an open-loop workload, every request comes from a new user unless the workload sets `users`.".to_owned());
        }
        let broken: Vec<_> = self.back.iter().filter(|step| step.verb == verb).collect();
        let Some(first) = broken.first() else {
            let (count, cases, says) = match verb {
                Verb::Read => (
                    self.after_reads,
                    "repeated reads of a key by one user",
                    "Monotonic reads: no user read an older value of a key after reading a newer value.",
                ),
                Verb::Write | Verb::CompareAndSet | Verb::Event => (
                    self.after_writes,
                    "reads of a key by a user who wrote it",
                    "Read-your-writes: every user who read a key after writing it saw that write or a later write.",
                ),
            };
            return Judgement::checked(count, cases, says.to_owned(), None);
        };
        let what = match verb {
            Verb::Read => "had read a newer value",
            Verb::Write | Verb::CompareAndSet | Verb::Event => "had written a newer value",
        };
        let says = format!(
            "Found {}. At {:.3} s, a read of key {} (request #{}) returned an old value, although the same user {what} in request #{}.",
            counted(broken.len() as u32, "violation", "violations"),
            first.at.as_secs(),
            first.key,
            first.read,
            first.before
        );
        let evidence = Evidence {
            at: first.at.as_secs(),
            requests: vec![first.before, first.read],
            processes: Vec::new(),
            says: says.clone(),
        };
        Judgement::failed(says, evidence)
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::summary::{Holds, Summary};
    use netsplit_engine::vocabulary::Outcome;
    use serde_json::{Value, json};

    use super::*;
    use crate::evaluation::stores::causal::tests::requests;
    use crate::runner;
    use crate::scenario::Document;

    /// The two verdicts on users who read and write the same few keys at replicas that are 50 ms apart.
    fn judged(replication: &Value, balance: &str, workload: &Value) -> [Holds; 2] {
        judge(&scenario(replication, balance, workload))
    }

    fn scenario(replication: &Value, balance: &str, workload: &Value) -> Value {
        let mut workload = workload.clone();
        workload["to"] = json!("db");
        workload["mix"] = json!({ "reads": "70%", "keys": 5 });
        json!({
            "v": 1, "duration": "10s",
            "nodes": {
                "users": { "kind": "client", "zone": "eu/a" },
                "db": { "kind": "store", "replication": replication, "zones": ["eu/a", "us/a", "asia/a"] }
            },
            "calls": { "users->db": { "balance": balance } },
            "network": { "wide": "50ms" },
            "workload": { "users": workload },
            "objectives": [{ "want": "read-your-writes" }, { "want": "monotonic-reads" }]
        })
    }

    fn judge(value: &Value) -> [Holds; 2] {
        let run = runner::run(&Document::from_value(value.clone()).unwrap(), 1).unwrap();
        ["read-your-writes", "monotonic-reads"].map(|id| {
            let mut verdicts = run.summary.verdicts.iter();
            let verdict = verdicts.find(|verdict| verdict.id == id).unwrap();
            assert_eq!(verdict.evidence.is_some(), verdict.holds == Holds::No);
            verdict.holds
        })
    }

    fn users() -> Value {
        json!({ "loop": "closed", "users": 10, "think": "10ms" })
    }

    #[test]
    fn who_changes_replicas_may_go_back_in_time() {
        let leaders = json!({ "mode": "multi-leader", "lag": "500ms" });
        assert_eq!(judged(&leaders, "random", &users()), [Holds::No; 2]);
        assert_eq!(judged(&leaders, "nearest", &users()), [Holds::Yes; 2]);
        let followers = json!({ "mode": "leader-follower", "reads": "any", "lag": "500ms" });
        assert_eq!(judged(&followers, "random", &users()), [Holds::No; 2]);
        let leader = json!({ "mode": "leader-follower", "reads": "leader", "lag": "500ms" });
        assert_eq!(judged(&leader, "random", &users()), [Holds::Yes; 2]);
    }

    #[test]
    fn every_replicated_store_can_keep_what_its_users_have_seen() {
        let modes = [
            json!({ "mode": "leader-follower", "reads": "any" }),
            json!({ "mode": "raft", "reads": "any", "election_timeout": "3s" }),
            json!({ "mode": "quorum", "write": 1, "read": 1 }),
            json!({ "mode": "multi-leader" }),
        ];
        for mode in modes {
            let mut value = scenario(&mode, "random", &users());
            value["network"]["links"] = json!({ "db->db": { "latency": "exp(200ms)" } });
            assert_eq!(judge(&value), [Holds::No; 2], "{mode}");
            let replication = &mut value["nodes"]["db"]["replication"];
            if mode["reads"].is_null() {
                replication["sessions"] = json!(true);
            } else {
                replication["reads"] = json!("causal");
            }
            assert_eq!(
                judge(&value),
                [Holds::Yes; 2],
                "{replication}",
                replication = value["nodes"]["db"]["replication"]
            );
        }
    }

    #[test]
    fn a_ribbon_shows_until_when_each_promise_held() {
        let summary = |mode: &Value, wanted: &Value| {
            let mut value = scenario(mode, "random", &users());
            value["objectives"] = wanted.clone();
            let document = Document::from_value(value).unwrap();
            runner::run(&document, 1).unwrap().summary
        };
        let rows = |summary: &Summary| {
            let mut ribbons = summary.state_timelines.iter();
            let ribbon = ribbons.find(|one| one.id == "guarantees");
            ribbon.map_or_else(Vec::new, |ribbon| ribbon.rows.clone())
        };
        let all = json!([{ "want": "read-your-writes" }, { "want": "monotonic-reads" }]);
        let late = summary(&json!({ "mode": "multi-leader", "lag": "500ms" }), &all);
        assert_eq!(rows(&late).len(), 3);
        for row in rows(&late) {
            let mut verdicts = late.verdicts.iter();
            let verdict = verdicts.find(|one| one.name == row.label).unwrap();
            let broken = verdict.evidence.as_ref().unwrap().at;
            let ends: Vec<_> = row.spans.iter().map(|span| (span.from, span.to)).collect();
            assert_eq!(ends, [(0.0, broken), (broken, 10.0)], "{}", row.label);
        }
        let alone = json!({ "mode": "single" });
        for (wanted, count) in [
            (all, 3),
            (json!([{ "want": "linearizable" }]), 1),
            (json!([]), 0),
        ] {
            let rows = rows(&summary(&alone, &wanted));
            let held = rows.iter().filter(|row| row.spans.len() == 1).count();
            assert_eq!((rows.len(), held), (count, count), "{wanted}");
        }
    }

    #[test]
    fn a_write_that_timed_out_may_be_newer_than_it_looks() {
        let write = |outcome| ClientRequest {
            arrived: Instant(0),
            completed: Instant(10),
            client: 0,
            user: 0,
            kind: Verb::Write,
            key: 7,
            value: written_by(0),
            outcome: Some(outcome),
            endings: 1,
        };
        let is_older = |outcome, began| is_older(&[write(outcome)], written_by(0), Instant(began));
        assert!(is_older(Outcome::Success, 11));
        assert!(!is_older(Outcome::Success, 10));
        assert!(!is_older(Outcome::Timeout, 11));
        assert!(super::is_older(&[], 0, Instant(0)));
    }

    #[test]
    fn a_value_that_returns_is_a_step_back_even_if_no_write_was_confirmed() {
        let back = |all: &[ClientRequest]| {
            let judged = Sessions::new(all, &turns(all)).judge(Verb::Read);
            judged.evidence.map(|evidence| evidence.requests)
        };
        for values in [[1, 2, 1], [2, 1, 2]] {
            let reads = values.map(|value| (2, Verb::Read, 7, value));
            let mut all = requests(&[&[(1, Verb::Write, 7, 0); 2][..], &reads].concat());
            all[0].outcome = Some(Outcome::Deposed);
            all[1].outcome = Some(Outcome::Deposed);
            assert_eq!((back(&all[..4]), back(&all)), (None, Some(vec![3, 4])));
            for slow in [2, 3] {
                let mut all = all.clone();
                all[slow].completed = all[slow + 1].completed;
                assert_eq!(back(&all), None, "reads that overlap have no order");
            }
        }
    }

    #[test]
    fn without_sessions_nothing_can_be_said() {
        let open = json!({ "loop": "open", "rate": "50/s" });
        let leaders = json!({ "mode": "multi-leader", "lag": "500ms" });
        assert_eq!(judged(&leaders, "random", &open), [Holds::Undecided; 2]);
    }
}
