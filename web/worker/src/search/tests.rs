//! A search gives the same answer on any number of workers. Threads stand in for them.

use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;

use netsplit_analysis::executor::Serial;
use netsplit_worker::search::{Channel, Coordinator, Replica, SearchRequest, SearchResponse};

use super::*;

struct Worker(usize, Sender<(usize, SearchResponse)>, Receiver<SearchRequest>);

impl Channel for Worker {
    fn send(&self, response: SearchResponse) {
        self.1.send((self.0, response)).expect("the page listens until all have finished");
    }

    fn receive(&self) -> Option<SearchRequest> {
        self.2.recv().ok()
    }
}

/// Checks the answers of three workers, of which the last starts only once another has finished. Returns the answer.
fn shared(search: &Search) -> String {
    let expected = run(search, &Serial);
    let mut coordinator = Coordinator::new(search.clone(), 3);
    let (to_page, responses) = mpsc::channel();
    let start = |index| {
        let (to_worker, requests) = mpsc::channel();
        let worker = Worker(index, to_page.clone(), requests);
        thread::spawn(move || Replica::serve(&worker, run));
        to_worker
    };
    let workers = [0, 1, 2].map(start);
    drop(to_page);
    let (mut idle, mut task_counts, mut answer_count) = (vec![0, 1], [0; 3], 0);
    while answer_count < 3 {
        idle.retain(|it| coordinator.next(*it).is_none_or(|next| workers[*it].send(next).is_err()));
        let (worker, response) = responses.recv().expect("a worker is left");
        match &response {
            SearchResponse::Progress(_) => {}
            SearchResponse::Batch { .. } => idle.push(worker),
            SearchResponse::Task { .. } => {
                task_counts[worker] += 1;
                idle.push(worker);
            }
            SearchResponse::Finished(answer) => {
                assert_eq!(*answer, expected, "worker {worker}");
                answer_count += 1;
                idle.extend((answer_count == 1).then_some(2));
            }
        }
        coordinator.take(response);
    }
    assert!(task_counts[0] + task_counts[1] > 1 && task_counts[2] == 0, "{task_counts:?}");
    expected.expect("the design is valid")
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
    assert!(shared(&search(Target::Fix(None))).contains(r#""unfixed":[]"#));
}

#[test]
fn workers_find_the_changes_that_one_finds() {
    assert!(shared(&search(Target::Changes(KnownResults::default()))).contains("gain"));
}
