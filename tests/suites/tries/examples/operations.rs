//! Every figure of an operation draws the same request after a drag, with the duration and the outcome that it has in the new run.

use netsplit_labs::subject::Subject;
use netsplit_replay::figures::example::Example;
use netsplit_session::finding::FindingOptions;
use rayon::prelude::*;

use super::Opening;

/// The latency that a drag adds to each message, in seconds.
const ADDED_LATENCY: f64 = 0.002;

struct Case {
    lab: &'static str,
    figure: &'static str,
    /// The request's number; `None` for the lab's own example.
    request: Option<u32>,
    /// The number of consecutive messages in the operation, with the first value of `control`; `None` if their delays overlap with other waits.
    hops: Option<u32>,
    control: &'static str,
    /// Two values of the control, each with the words for its outcome.
    outcomes: [(&'static str, &'static str); 2],
}

const CASES: [Case; 7] = [
    Case {
        lab: "quorum",
        figure: "replicas",
        request: None,
        hops: Some(2),
        control: "latency",
        outcomes: [("50ms", "sees the write"), ("200ms", "Stale")],
    },
    Case {
        lab: "multi-leader",
        figure: "replicas",
        request: None,
        hops: Some(1),
        control: "conflicts",
        outcomes: [("last-write-wins", "is lost"), ("siblings", "kept as siblings")],
    },
    Case {
        lab: "saga-orchestration",
        figure: "transaction",
        request: Some(0),
        hops: Some(4),
        control: "fails",
        outcomes: [("0%", "completed"), ("100%", "undone")],
    },
    Case {
        lab: "saga-choreography",
        figure: "transaction",
        request: Some(0),
        hops: None,
        control: "declined",
        outcomes: [("0%", "completed"), ("100%", "undone")],
    },
    Case {
        lab: "two-phase-commit",
        figure: "transaction",
        request: Some(21),
        hops: Some(5),
        control: "refuses",
        outcomes: [("0%", "Committed"), ("100%", "Aborted")],
    },
    Case {
        lab: "paxos",
        figure: "consensus",
        request: Some(0),
        hops: Some(4),
        control: "loss",
        outcomes: [("0%", "is chosen"), ("100%", "collects promises")],
    },
    Case {
        lab: "hedged-requests",
        figure: "request",
        request: Some(0),
        hops: Some(4),
        control: "global.errors",
        outcomes: [("0%", "100 calls in"), ("100%", "Failed after")],
    },
];

fn problems(case: &Case) -> Vec<String> {
    let lab = Opening::of(case.lab);
    let run = (&*lab.still.run.plan, &*lab.still.run.recording);
    let example =
        case.request.map_or(lab.finding.clip.example(), |id| Example::of_request(run, id));
    let example = example.map(|mut example| {
        example.moment = None;
        example
    });
    let options = FindingOptions {
        subject: example.map_or(Subject::Diagnosis, Subject::Example),
        figure: Some(case.figure.to_owned()),
        ..FindingOptions::default()
    };
    let [(first_value, first_outcome), (second_value, second_outcome)] = case.outcomes;
    let opening = Opening::of_design(lab.with(case.control, first_value), &options);
    let slower = opening.drag("global.latency", &format!("{ADDED_LATENCY}s"));
    let changed = opening.drag(case.control, second_value);
    let mut problems = Vec::new();
    for (still, outcome) in
        [(&opening.still, first_outcome), (&slower, first_outcome), (&changed, second_outcome)]
    {
        let drawing = still.drawing();
        let callout = &drawing.callout.text;
        if drawing.focus != example.map(|example| example.focus) || !callout.contains(outcome) {
            problems.push(format!(
                "{}: {:?} has `{callout}`, not `{outcome}`",
                case.lab, drawing.focus
            ));
        }
    }
    let hops = (slower.duration() - opening.still.duration()) / ADDED_LATENCY;
    let result = slower.found.episode.transaction.and_then(|ending| ending.result);
    let has_duration = match case.hops {
        Some(expected) => (hops - f64::from(expected)).abs() < 0.01,
        None => {
            hops > 0.0
                && result.is_some_and(|(_, span)| (span.as_secs() - slower.duration()).abs() < 1e-9)
        }
    };
    if !has_duration {
        problems.push(format!("{}: the duration grows by {hops} hops", case.lab));
    }
    problems
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_figure_gives_its_request_the_new_duration_and_outcome() {
    let problems: Vec<_> = CASES.par_iter().flat_map(problems).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
