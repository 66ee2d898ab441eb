//! A search gives the same answer on any number of workers.

use std::cell::RefCell;

use netsplit_analysis::executor::{Serial, block_on};
use serde_json::json;

use super::*;

thread_local! {
    static REPORTS: RefCell<Vec<SearchResponse>> = RefCell::default();
}

/// Checks the answer of three workers, of which the leader gets a job last. Returns it, and what they reported on the way.
fn shared(search: &Search) -> (String, SearchProgress) {
    let mut dispatcher = Dispatcher::new(search.clone(), 3);
    let mut workers: [SearchWorker; 3] = Default::default();
    let mut job_counts = [0; 3];
    let answer = (0..3).rev().cycle().find_map(|index| {
        let request = dispatcher.next(index)?;
        job_counts[index] += usize::from(matches!(request, SearchRequest::Job(..)));
        let response =
            workers[index].execute(request, |it| REPORTS.with_borrow_mut(|all| all.push(it)));
        if let Some(SearchResponse::Outcome(_, outcome)) = &response {
            assert_ne!(*outcome, Packed::of(&None::<()>), "worker {index} has refused a job");
        }
        REPORTS.take().into_iter().chain(response).find_map(|it| dispatcher.take(it))
    });
    assert_eq!(answer, Some(block_on(answer::find(search, &Serial, &drop))));
    assert!(!job_counts.contains(&0), "{job_counts:?}");
    (answer.and_then(Result::ok).expect("the design is valid"), dispatcher.progress)
}

fn search(target: Target) -> Search {
    let design = json!({
        "v": 1,
        "duration": "8s",
        "nodes": {
            "users": { "kind": "client" },
            "lb": { "kind": "balancer" },
            "app": { "kind": "service", "replicas": 2, "handlers": { "any": [{ "work": "5ms" }] } },
        },
        "calls": { "users->lb": { "timeout": "1s" }, "lb->app": { "timeout": "200ms" } },
        "workload": { "users": { "loop": "open", "to": "lb", "rate": "40/s" } },
        "faults": [{ "fault": "crash", "target": "app/1", "at": "2s", "duration": "4s" }],
        "slos": ["availability >= 97%"],
    });
    Search { scenario: design.to_string(), seed: 5, target }
}

#[test]
fn workers_find_the_fix_that_one_finds() {
    assert!(shared(&search(Target::Fix(None))).0.contains(r#""unfixed":[]"#));
}

#[test]
fn workers_find_the_changes_that_one_finds() {
    let (answer, progress) = shared(&search(Target::Changes(KnownResults::default())));
    assert!(answer.contains("gain"));
    assert_eq!(json!(progress.changes).to_string(), answer, "each change was reported on the way");
}
