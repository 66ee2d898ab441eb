//! Uses the library as a program of the release 9019ed6 does. Patterns and struct literals are exhaustive on purpose.

use netsplit_core::consensus::key_value::{Command, CommandResult, KeyValue};
use netsplit_core::consensus::raft::{
    self, Durable, Members, Parameters, Raft, ReadMode, Role, Transition,
};
use netsplit_core::consensus::{ClientCommand, ClientReply};
use netsplit_core::experiment::{self, ClaimGroup, ClaimResult, ClaimRun, Run};
use netsplit_core::link::Link;
use netsplit_core::machine::Output;
use netsplit_core::params::Issue;
use netsplit_core::replay::Replay;
use netsplit_core::resilience::{BreakerSettings, CircuitBreaker, State, Trial, Trip};
use netsplit_core::summary::{
    Better, Evidence, Holds, Metric, NodeSummary, ObjectiveResult, RouteSummary, Summary, Verdict,
};
use netsplit_core::time::{Instant, Span};
use netsplit_core::unit::Unit;
use netsplit_core::{presets, scenario};
use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::layout::{Direction, Layout};
use netsplit_picture::svg;
use serde_json::json;

/// The first lab, from a link.
fn run() -> Run {
    let link = Link::follow("?lab=start&attempts=2&rate=20/s&seed=7").expect("the link is valid");
    experiment::run(&link.document, link.seed).expect("the lab is valid")
}

fn word(holds: Holds) -> &'static str {
    match holds {
        Holds::Yes => "yes",
        Holds::No => "no",
        Holds::Undecided => "undecided",
    }
}

#[test]
#[rustfmt::skip]
fn a_summary_has_its_released_fields() {
    let Run { plan: _, recording: _, summary } = run();
    let Summary {
        engine: _, topology: _, duration, window: _, metrics, nodes, routes, charts: _, curves: _, state_timelines: _,
        latencies: _, verdicts, objectives, faults: _, notices: _, truncated, events: _, digest: _,
    } = summary;
    assert_eq!((duration, truncated), (30.0, None));

    let Metric { id, name: _, value, unit, definition: _, better, note: _, line: _ } = &metrics[0];
    assert_eq!(id, "availability");
    assert!(*value > Some(0.95));
    let is_ratio = match unit {
        Unit::Share => true,
        Unit::Seconds | Unit::PerSecond | Unit::Count | Unit::Times | Unit::Dollars => false,
    };
    let is_higher_better = match better {
        Better::Higher => true,
        Better::Lower | Better::Neither => false,
    };
    assert!(is_ratio && is_higher_better);

    let NodeSummary { node, utilisation: _, queue_mean: _, queue_max: _, throughput: _, time_in_node: _ } = &nodes[0];
    assert_eq!(node, "app");
    let RouteSummary { route: _, messages, attempts, originals, outcomes: _ } = &routes[0];
    assert!(messages.is_none() && attempts >= originals);
    let ObjectiveResult { want, holds, says: _ } = &objectives[0];
    assert_eq!((want.as_str(), word(*holds)), ("availability >= 95%", "yes"));
    let conservation = verdicts.into_iter().find(|verdict| verdict.id == "conservation");
    let Verdict { id: _, name: _, holds, says: _, evidence } = conservation.expect("every run has it");
    let at = evidence.map(|Evidence { at, requests: _, processes: _, says: _ }| at);
    assert_eq!((word(holds), at), ("yes", None));
}

#[test]
fn a_run_is_drawn() {
    let run = run();
    let frame = Replay::new(run.plan, run.recording).frame(Instant::from_secs(13.0));
    let topology = &run.summary.topology;
    let layout = Layout::of(topology, Direction::Across);
    let scene = diagram::draw(topology, &layout, &frame, &Marks::default());
    assert!(svg::to_text(&scene).contains(&topology.nodes[0].label));
}

#[test]
fn an_invalid_setting_is_an_issue() {
    let mut document = presets::first().document();
    let issues = scenario::change(&mut document, &[("rate".into(), "fast".into())]);
    let Issue { path, problem } = &issues.expect_err("`fast` is no rate").0[0];
    assert_eq!(path, "rate");
    assert!(problem.contains("fast"), "{problem}");
}

#[test]
fn claims_are_checked_in_groups() {
    let mut document = presets::first().document();
    let claims = json!([{ "says": "Half is served.", "holds": "availability >= 50%" }]);
    document.set("claims", claims).expect("the path exists");
    let groups = ClaimGroup::all(&document, |_| 1).expect("the claim is valid");
    let runs = groups[0].run(1);
    let expected = ClaimRun { claim: 0, seed: 1, holds: Holds::Yes };
    assert_eq!(runs, [expected]);
    let scenario = document.scenario().expect("the lab is valid");
    let expected = ClaimResult {
        says: "Half is served.".into(),
        share: 1.0,
        needed: scenario.claims[0].share.0,
        holds: true,
        default_seed_agrees: true,
        seeds: 1,
        undecided: 0,
    };
    let results = experiment::claim_results(&scenario.claims, &runs);
    assert_eq!(results, [expected]);
}

#[test]
fn a_breaker_opens_after_two_failures() {
    let settings = BreakerSettings {
        trip: Trip::consecutive(2),
        slow: None,
        open_for: Span::from_millis(1_000),
        growth: 1000,
        longest: Span::from_millis(1_000),
        trial: Trial { probes: 1, successes: 1, failures: 1 },
    };
    let mut breaker = CircuitBreaker::new(settings, Instant::ZERO);
    for _ in 0..2 {
        let permit = breaker.allow(Instant::ZERO).expect("it is closed");
        breaker.failure(Instant::ZERO, permit);
    }
    let states = [0.5, 1.5].map(|at| match breaker.state(Instant::from_secs(at)) {
        State::Closed => "closed",
        State::Open => "open",
        State::HalfOpen => "half-open",
    });
    assert_eq!(states, ["open", "half-open"]);
}

#[test]
fn a_raft_follower_redirects_a_write() {
    let parameters = Parameters {
        election_min: Span::from_millis(150),
        election_max: Span::from_millis(300),
        heartbeat: Span::from_millis(50),
        pre_vote: false,
        check_quorum: false,
        max_batch: 64,
        in_flight: 256,
        read_mode: ReadMode::default(),
        members: None,
        transition: Transition::default(),
        own_entry_first: true,
        learners: false,
        snapshot_after: None,
    };
    let (members, mut outputs) = (Members::first(3), Vec::new());
    let mut replica: Raft<Command, KeyValue, u32> =
        Raft::recover(0, members, parameters, Durable::restored(&[]), &mut outputs);
    let command =
        ClientCommand::Execute { stamp: None, command: Command::Write { key: 1, value: 7 } };
    let request = raft::Input::Request { request: 9, command };
    replica.step(Instant::ZERO, request, &mut outputs);
    match replica.role() {
        Role::Follower => {}
        Role::PreCandidate | Role::Candidate | Role::Leader => panic!("no timer has fired"),
    }
    let reply = outputs.into_iter().find_map(|output| match output {
        Output::Send { .. }
        | Output::Persist(_)
        | Output::SetTimer { .. }
        | Output::CancelTimer(_) => None,
        Output::Reply { request, answer } => Some((request, answer)),
    });
    let redirect = ClientReply::<CommandResult>::NotLeader { hint: None };
    assert_eq!(reply, Some((9, redirect)));
}
