//! No pass has a warning: every doubt decides the outcome of its SLO.

use netsplit_analysis::experiment::other_seeds::SeedCheck;
use netsplit_base::caveat::CaveatCode;
use netsplit_base::summary::CheckOutcome::{No, Undecided, Yes};
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_formats::input::scenario;
use netsplit_scenario::censoring::value_text;
use netsplit_scenario::runner;

/// A design in which `users` sends an open loop to `app` for 10 s.
fn design(nodes: &str, load: &str, rest: &str) -> String {
    format!(
        "v: 1\nduration: 10s\nnodes: {{ users: {{ kind: client }}, {nodes} }}\nworkload: {{ users: {{ loop: open, to: app, {load} }} }}\n{rest}\n"
    )
}

fn service(steps: &str) -> String {
    format!("app: {{ kind: service, threads: 64, handlers: {{ any: [{steps}] }} }}")
}

fn run_alone(text: &str, seed: u32) -> runner::Run {
    let document = scenario(text).unwrap_or_else(|error| panic!("{text}{error}"));
    runner::run(&document, seed).unwrap_or_else(|issues| panic!("{text}{issues}"))
}

fn settled(text: &str, seed: u32) -> Summary {
    let mut run = run_alone(text, seed);
    SeedCheck::settle(&mut run, seed, &|| false);
    let mut passes = run.summary.objectives.iter().filter(|slo| slo.holds == Yes);
    assert!(passes.all(|slo| run.summary.warning(&slo.want).is_none()), "{text}");
    run.summary
}

/// The outcome of the first SLO, and the code of its warning.
fn first(text: &str) -> (CheckOutcome, Option<CaveatCode>) {
    let summary = settled(text, 1);
    let slo = &summary.objectives[0];
    (slo.holds, summary.warning(&slo.want).map(|warning| warning.code))
}

/// A seed that does not fail, although one of the next seven does.
fn lucky_seed(text: &str) -> u32 {
    let fails: Vec<_> = (1..30).map(|seed| run_alone(text, seed).summary.outcome() == No).collect();
    let index = fails.windows(8).position(|seeds| !seeds[0] && seeds.contains(&true));
    index.expect(text) as u32 + 1
}

#[test]
fn a_guarantee_fails_on_the_first_seed_that_refutes_it() {
    let store = |keys: &str| {
        format!(
            "app: {{ kind: store, replication: {{ mode: leader-follower, lag: 50ms, {keys} }} }}"
        )
    };
    let crash = "faults: [{ fault: crash, target: \"leader:app\", at: 3s }]\nslos: [nothing-lost]";
    for text in [
        design(&store("replicas: 2"), "rate: 20/s, mix: { reads: 50% }", crash),
        design(&store("reads: any"), "rate: 60/s", "slos: [linearizable]"),
    ] {
        let lucky = lucky_seed(&text);
        let unlucky =
            (lucky..lucky + 8).find(|seed| run_alone(&text, *seed).summary.outcome() == No);
        let summary = settled(&text, lucky);
        assert_eq!(
            (summary.outcome(), summary.objectives[0].failing_seed),
            (No, unlucky),
            "{text}"
        );
        assert!(summary.objectives[0].says.contains(&format!("seed {}:", unlucky.unwrap())));
        assert!(summary.verdicts.iter().any(|verdict| verdict.holds == No));
    }
}

#[test]
fn a_pass_is_pending_until_a_further_seed_has_finished() {
    let text = design("app: { kind: store }", "rate: 20/s", "slos: [linearizable]");
    let mut run = run_alone(&text, 1);
    SeedCheck::settle(&mut run, 1, &|| true);
    assert!(run.summary.has_warning("linearizable", CaveatCode::Pending));
    assert_eq!((run.summary.outcome(), first(&text)), (Undecided, (Yes, None)));
}

#[test]
fn a_small_sample_is_judged_on_its_pooled_seeds() {
    // Eight seeds have 8 x 180 = 1,440 requests.
    let text = |failures: &str, slo: &str| {
        let steps = format!("{{ fail: {{ 500: {failures} }} }}");
        design(&service(&steps), "rate: 20/s, arrivals: constant", &format!("slos: [{slo}]"))
    };
    assert_eq!(first(&text("0%", "availability >= 99.9%")), (Yes, None));
    let refuted = text("0.6%", "availability >= 99.9%");
    assert_eq!(settled(&refuted, lucky_seed(&refuted)).outcome(), No);
    // One seed with two failures misses 99 %, which does not refute a ratio of 0.4 %.
    let noisy = text("0.4%", "availability >= 99%");
    assert_eq!(settled(&noisy, lucky_seed(&noisy)).outcome(), Yes);

    let strict = text("0%", "availability >= 99.99%");
    assert_eq!(first(&strict), (Undecided, Some(CaveatCode::SmallSample)));
    let says = settled(&strict, 1).objectives[0].says.clone();
    let line = says.split('`').nth(1).expect("it has a line");
    assert_eq!(first(&strict.replace("duration: 10s", line)), (Yes, None), "{says}");
}

#[test]
fn a_number_that_an_election_decides_is_inconclusive() {
    let nodes =
        "app: { kind: store, zones: [home/a, west/a, home/b], replication: { mode: raft } }";
    let text = design(nodes, "rate: 30/s, mix: { reads: 0% }", "warm_up: 3s\nslos: [p50 <= 20ms]");
    let summary = settled(&text, lucky_seed(&text));
    assert_eq!(summary.outcome(), Undecided);
    assert!(summary.objectives[0].failing_seed.is_some());
}

#[test]
fn failed_requests_count_as_too_slow_unless_a_passing_slo_allows_them() {
    let doubt = (Undecided, Some(CaveatCode::UncountedFailures));
    let nodes = "app: { kind: service, handlers: { good: [{ work: 1ms }], bad: [{ fail: { 503: 10% } }] } }";
    // 5 % of all requests fail.
    for (slos, expected) in [
        ("p99 <= 1s", doubt),
        ("p99_success <= 1s", doubt),
        ("mean <= 1s", doubt),
        ("p90 <= 1s", (Yes, None)),
        ("p99 of good <= 1s", (Yes, None)),
        ("p99 <= 1s, availability >= 90%", (Yes, None)),
        ("p99 <= 1s, availability >= 99%", doubt),
        ("p99 <= 1s, availability of good >= 90%", doubt),
        ("p99 <= 1s, availability of bad >= 80%", (Yes, None)),
    ] {
        let rest = format!("requests: {{ good: {{}}, bad: {{}} }}\nslos: [{slos}]");
        let text = design(nodes, "rate: 200/s, mix: { requests: [good, bad] }", &rest);
        assert_eq!(first(&text), expected, "{slos}");
    }
}

#[test]
fn dead_letters_count_as_too_slow_unless_a_passing_slo_allows_them() {
    let nodes = service("{ publish: jobs, to: bus }")
        + ", bus: { kind: broker, topics: { jobs: { to: [worker], delivery: queue, max_deliveries: 1 } } }, worker: { kind: service, handlers: { any: [{ fail: { 500: 20% } }] } }";
    for (slos, expected) in [("", Undecided), (", dead_letters <= 999", Yes)] {
        let text = design(&nodes, "rate: 20/s", &format!("slos: [event_p99 <= 1s{slos}]"));
        assert_eq!(first(&text).0, expected, "{slos}");
    }
}

#[test]
fn a_run_without_a_steady_state_is_no_pass() {
    let nodes = "app: { kind: service, threads: 1, handlers: { any: [{ work: 11ms }] } }";
    let overloaded = design(nodes, "rate: 100/s, arrivals: constant", "slos: [p50 <= 5s]");
    assert_eq!(first(&overloaded), (Undecided, Some(CaveatCode::GrowingBacklog)));
    let pause = "faults: [{ fault: pause, target: app, at: 2s, duration: 4s }]\nslos: [p99 <= 1s]";
    let stalled = design(&service("{ work: 5ms }"), "users: 10, think_time: 10ms", pause);
    let expected = (Undecided, Some(CaveatCode::CoordinatedOmission));
    assert_eq!(first(&stalled.replace("open", "closed")), expected);
}

#[test]
fn slos_on_data_take_the_view_of_clients() {
    let cached = "app: { kind: service, handlers: { read: [{ cached: cache, load: [{ call: db }] }], write: [{ call: db }] } }, cache: { kind: cache, ttl: 60s }, db: { kind: store }";
    let slos = "slos: [stale_reads = 0, linearizable, stale_answers <= 100%]";
    let summary = settled(&design(cached, "rate: 50/s, mix: { keys: 5 }", slos), 1);
    assert_eq!([summary.objectives[0].holds, summary.objectives[1].holds], [No, No]);
    let value = |id| summary.metric(id).and_then(|metric| metric.value);
    assert_eq!(value("stale_reads"), value("stale_answers"));

    // The store is down for 4 s of 10 writes per second.
    let nodes = service("{ async: [db] }") + ", db: { kind: store }";
    let rest =
        "faults: [{ fault: crash, target: db, at: 2.05s, duration: 4s }]\nslos: [nothing-lost]";
    let load = "rate: 10/s, arrivals: constant, mix: { reads: 0% }";
    let summary = settled(&design(&nodes, load, rest), 1);
    assert_eq!(summary.metric("writes_lost").and_then(|metric| metric.value), Some(40.0));
    assert_eq!(summary.outcome(), No);
}

#[test]
fn the_line_in_a_warning_on_data_settles_it() {
    let nodes = service("{ read: db }, { work: 20ms }, { call: db }") + ", db: { kind: store }";
    let racy = design(&nodes, "rate: 50/s, mix: { reads: 0%, keys: 3 }", "slos: [nothing-lost]");
    assert_eq!(first(&racy), (Undecided, Some(CaveatCode::OutsideScope)));
    let says = settled(&racy, 1).objectives[0].says.clone();
    let step = says.split('`').nth(1).expect("it has a step");
    assert_eq!(first(&racy.replace("{ call: db }", step)), (Yes, None), "{says}");

    let nodes = "app: { kind: store, replication: { mode: raft, reads: leader-local } }";
    let weak = design(nodes, "rate: 20/s, mix: { keys: 3 }", "slos: [linearizable]");
    assert_eq!(first(&weak), (Undecided, Some(CaveatCode::WeakSettings)));
    let says = settled(&weak, 1).objectives[0].says.clone();
    assert!(says.contains("Set `nodes.app.replication.reads` to `read-index`."), "{says}");
    assert_eq!(first(&weak.replace("leader-local", "read-index")), (Yes, None));
}

#[test]
fn a_test_that_never_ran_has_not_passed() {
    let untested = (Undecided, Some(CaveatCode::NotExercised));
    let work = service("{ work: 1ms }");
    let with_spare = |handlers: &str| {
        format!("app: {{ kind: service, handlers: {handlers} }}, spare: {{ kind: service }}")
    };
    let crash = |target: &str, at: &str| {
        format!("faults: [{{ fault: crash, target: {target}, at: {at} }}]")
    };
    let standby = with_spare("{ any: [{ try: [{ work: 1ms }], else: [{ call: spare }] }] }");
    let unused = with_spare("{ read: [{ work: 1ms }], write: [{ call: spare }] }");
    let saga = "app: { kind: orchestrator, steps: [{ call: spare }] }, spare: { kind: service }";
    for (nodes, rest, expected) in [
        (work.clone(), crash("app", "90s"), untested),
        (work.clone(), crash("app/2", "3s"), untested),
        (
            work.clone(),
            "recorded: { fit: failed }".into(),
            (Undecided, Some(CaveatCode::Assumption)),
        ),
        (work + ", spare: { kind: store }", String::new(), untested),
        (unused, crash("spare", "3s"), untested),
        (saga.to_owned(), String::new(), untested),
        (standby, crash("spare", "3s"), (Yes, None)),
    ] {
        let rest = rest + "\nslos: [availability >= 99%]";
        let text = design(&nodes, "rate: 50/s, mix: { reads: 100% }", &rest);
        assert_eq!(first(&text), expected, "{text}");
    }
}

#[test]
fn a_shown_number_agrees_with_its_outcome() {
    let text = design(
        &service("{ wait: 248.3ms }"),
        "rate: 20/s",
        "network: { latency: 1ms }\nslos: [p50 <= 250ms]",
    );
    let summary = settled(&text, 1);
    assert_eq!(summary.outcome(), No);
    assert_eq!(summary.metric("p50").and_then(value_text).as_deref(), Some("250.3 ms"));
}

#[test]
fn a_busy_queue_is_judged_by_its_seeds() {
    // The p99 of this M/M/1 queue is ln(100) / (1 / 9 ms - 100/s) = 414 ms.
    let nodes = "app: { kind: service, threads: 1, handlers: { any: [{ work: exp(9ms) }] } }";
    let text = |slo: &str| design(nodes, "rate: 100/s", slo).replace("10s", "30s");
    let missed = text("slos: [p99 <= 300ms]");
    let lucky = (1..30).filter(|seed| run_alone(&missed, *seed).summary.outcome() == Yes);
    let outcomes: Vec<_> = lucky.take(3).map(|seed| settled(&missed, seed).outcome()).collect();
    assert!(outcomes.len() == 3 && !outcomes.contains(&Yes), "{outcomes:?}");
    assert_eq!(first(&text("slos: [p99 <= 2s]")), (Yes, None));
}

#[test]
fn seeds_stop_once_no_further_one_can_save_an_slo() {
    // A seed that overloads this queue has more misses than 20 seeds may have together.
    let nodes = "app: { kind: service, threads: 1, handlers: { any: [{ work: exp(9.9ms) }] } }";
    let text = design(nodes, "rate: 100/s", "slos: [p99 <= 400ms]");
    let slo = &settled(&text, lucky_seed(&text)).objectives[0];
    let seeds = slo.says.split(' ').nth(1).and_then(|count| count.parse::<u32>().ok());
    assert!(slo.holds == No && seeds.is_some_and(|seeds| seeds < 8), "{}", slo.says);
}

#[test]
fn a_busy_worker_is_judged_by_its_seeds() {
    // The same queue, behind a broker.
    let nodes = service("{ publish: jobs, to: bus }")
        + ", bus: { kind: broker, topics: { jobs: { to: [worker], delivery: queue } } }, \
        worker: { kind: service, threads: 1, handlers: { any: [{ work: exp(9ms) }] } }";
    let rest = "network: { latency: 0s }\nslos: [event_p99 <= 300ms]";
    let text = design(&nodes, "rate: 100/s", rest).replace("10s", "30s");
    assert_ne!(settled(&text, lucky_seed(&text)).outcome(), Yes);
}

#[test]
fn a_model_limit_decides_only_an_slo_that_it_could_break() {
    // Slow start needs three more round trips of 80 ms than the model takes.
    let call =
        "calls: { users->app: { response_size: 200KB, connections: { size: 100, reuse: false } } }";
    let text = |slo: &str| {
        let rest = format!("{call}\nnetwork: {{ latency: 40ms }}\nslos: [{slo}]");
        design(&service("{ wait: 1ms }"), "rate: 50/s", &rest)
    };
    assert_eq!(first(&text("p99 <= 250ms")), (Undecided, Some(CaveatCode::ModelLimit)));
    assert_eq!(first(&text("p99 <= 1s")), (Yes, None));
}
