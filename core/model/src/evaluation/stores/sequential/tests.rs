//! Sequential consistency of known histories, and of random ones against trying every order.

use netsplit_base::summary::Holds;
use netsplit_engine::vocabulary::Verb::{Read, Write};
use netsplit_engine::vocabulary::{Outcome, written_by};
use serde_json::json;

use super::*;
use crate::evaluation::stores::causal::tests::requests;
use crate::evaluation::stores::sessions::turns;
use crate::runner;
use crate::scenario::Document;

fn judge(all: &[ClientRequest]) -> Judgement {
    super::judge(all, &turns(all))
}

#[test]
fn one_of_two_writers_may_miss_the_other_but_not_both() {
    let both = requests(&[
        (1, Write, 7, 0),
        (2, Write, 8, 0),
        (1, Read, 8, 0),
        (2, Read, 7, 0),
    ]);
    assert_eq!(judge(&both[..2]).holds, Holds::Undecided);
    assert_eq!(judge(&both[..3]).holds, Holds::Yes);
    assert_eq!(judge(&both).evidence.unwrap().requests, [0, 1, 2, 3]);
}

/// True if the order can be completed.
fn has_order(all: &[ClientRequest], order: &[usize]) -> bool {
    let rest = || (0..all.len()).filter(|one| !order.contains(one));
    let due = || rest().map(|one| all[one]).filter(ClientRequest::is_full);
    let fits = |own: ClientRequest| {
        let mut before = order.iter().map(|one| all[*one]);
        let last = before.rfind(|one| one.kind == Write && one.key == own.key);
        (own.kind == Write || own.value == last.map_or(0, |write| write.value))
            && !due().any(|one| one.user == own.user && one.completed < own.arrived)
    };
    due().next().is_none()
        || rest().any(|next| fits(all[next]) && has_order(all, &[order, &[next]].concat()))
}

/// Ten requests of three users for two keys, of which some overlap and some time out.
fn random(mut state: u64) -> Vec<ClientRequest> {
    let mut below = |bound: usize| {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (state >> 33) as usize % bound
    };
    let (mut values, mut asked) = ([vec![0], vec![0]], Vec::new());
    for request in 0..10 {
        let (user, key, verb) = (below(3), below(2), [Read, Write][below(2)]);
        asked.push((
            user as u32,
            verb,
            key as u32,
            values[key][below(values[key].len())],
        ));
        values[key].extend((verb == Write).then_some(written_by(request)));
    }
    let mut all = requests(&asked);
    all[below(10)].completed.0 += 25;
    all[below(10)].outcome = Some(Outcome::Timeout);
    all
}

#[test]
fn the_search_agrees_with_trying_every_order() {
    let mut kept = 0;
    for seed in 0..1000 {
        let all = random(seed);
        let has_read = all.iter().any(|own| own.is_full() && !own.kind.mutates());
        let expected = if !has_read {
            Holds::Undecided
        } else if has_order(&all, &[]) {
            Holds::Yes
        } else {
            Holds::No
        };
        assert_eq!(judge(&all).holds, expected, "{seed}");
        kept += u32::from(expected == Holds::Yes);
    }
    assert!((200..800).contains(&kept), "{kept}");
}

#[test]
fn steps_grow_with_the_length_of_a_run_and_no_faster() {
    for (users, keys) in [(5, 2), (50, 10), (200, 500)] {
        let [short, long] = ["4s", "16s"].map(|duration| {
            let value = json!({
                "v": 1, "duration": duration,
                "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": { "mode": "leader-follower", "reads": "causal", "lag": "50ms" } } },
                "network": { "latency": "exp(5ms)" },
                "workload": { "users": { "loop": "open", "to": "db", "rate": "400/s", "users": users, "mix": { "reads": "60%", "keys": keys } } }
            });
            let run = runner::run(&Document::from_value(value).unwrap(), 1).unwrap();
            let all = &run.recording.operations;
            let mut left = STEPS * all.len();
            assert!(Graph::new(all, &turns(all), all.len()).order(&mut left).is_ok(), "{users} users");
            STEPS - left / all.len()
        });
        assert!(2 * long <= 3 * short, "{users} users: {short}, {long}");
    }
}
