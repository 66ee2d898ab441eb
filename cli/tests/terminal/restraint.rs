//! A fix is one that an engineer would accept, and every failed SLO gets an answer.

use serde_json::{Value, json};

use crate::harness::run_with_stdin;

/// A design of 12 s in which users send 30 requests per second to `app`.
fn design(nodes: &str, rest: &str) -> String {
    format!(
        "v: 1\nduration: 12s\nnodes: {{ users: {{ kind: client }}, {nodes} }}\n\
         workload: {{ users: {{ loop: open, to: app, rate: 30/s, mix: {{ reads: 100% }} }} }}\n{rest}"
    )
}

fn service(name: &str, keys: &str, steps: &str) -> String {
    format!("{name}: {{ kind: service, {keys} handlers: {{ any: [{steps}] }} }}")
}

fn fault(kind: &str, target: &str) -> String {
    format!(
        "faults: [{{ fault: {kind}, target: {target}, at: 3s, duration: 8s }}]\nslos: [availability >= 99%]"
    )
}

fn answer(design: &str) -> Value {
    run_with_stdin(&["run", "-", "--json"], design.as_bytes()).json()["diagnosis"][0].take()
}

fn shop(ranker_keys: &str) -> String {
    [
        service("app", "", "{ work: 1ms }, { call: ranker }"),
        service("ranker", ranker_keys, "{ work: 5ms }"),
    ]
    .join(", ")
}

#[test]
fn an_only_instance_gets_a_replica_unless_it_is_external() {
    let own = answer(&design(&shop("label: Ranking,"), &fault("crash", "ranker")));
    let replica = [
        "nodes.ranker.replicas=2",
        "faults.0.target=ranker/1",
        "calls.app->ranker.retry.attempts=2",
    ];
    assert_eq!(own["fix"]["set"], json!(replica));
    assert_eq!(own["fix"]["cost"], "One more instance.");
    let text = "Run 2 replicas of Ranking, and retry calls from app to Ranking once. The fault now hits only one replica.";
    assert!(own["fix"]["text"].to_string().contains(text), "{own}");
    let external = answer(&design(&shop("external: true,"), &fault("crash", "ranker")));
    assert_eq!(external["fix"]["set"], json!(["calls.app->ranker.fallback=static"]));
}

#[test]
fn an_external_node_with_a_thread_limit_changes_no_result_and_gets_no_advice() {
    let [own, external] = ["", "external: true, threads: 16,"].map(|keys| design(&shop(keys), ""));
    let summary = |text: &str| {
        run_with_stdin(&["run", "-", "--json"], text.as_bytes()).json()["summary"].take()
    };
    assert_eq!(summary(&own), summary(&external));
    let advice = |text: &str| {
        run_with_stdin(&["lint", "-", "--all", "--seeds", "0"], text.as_bytes()).stdout
    };
    let lone = |keys| design(&service("app", keys, "{ work: 1ms }"), "");
    assert!(advice(&lone("")).contains("nodes.app [endless-queue]"));
    let report = advice(&lone("external: true,"));
    assert!(
        report.contains("calls.users->app [no-timeout]") && !report.contains("nodes.app"),
        "{report}"
    );
}

#[test]
fn a_fallback_goes_on_the_call_to_the_faulty_node() {
    let nodes = [
        service("app", "threads: 200,", "{ work: 1ms }, { call: users-api }, { call: feed }"),
        service("users-api", "", "{ work: 1ms }"),
        service("feed", "threads: 200,", "{ work: 1ms }, { call: ranker }"),
        service("ranker", "external: true, threads: 200,", "{ wait: 10ms }"),
    ];
    let rest = "faults: [{ fault: slow, target: ranker, factor: 200, at: 3s, duration: 4s }]\nslos: [p99 <= 500ms]";
    let set = answer(&design(&nodes.join(", "), rest))["fix"]["set"].take();
    assert_eq!(
        set,
        json!(["calls.feed->ranker.fallback=static", "calls.feed->ranker.timeout=100ms"])
    );
}

#[test]
fn a_standby_that_only_helps_is_no_fix_in_any_format() {
    let nodes = service("app", "", "{ call: db }") + ", db: { kind: store }";
    let text = design(&nodes, &fault("crash", "db")).replace("100%", "0%");
    let answer = answer(&text);
    assert_eq!(answer["fix"], Value::Null);
    let line = answer["no_fix"].as_str().expect("an answer");
    assert!(
        line.starts_with("Nothing that was tried meets the SLO") && line.contains("a standby"),
        "{line}"
    );
    let settings = answer["mitigation"]["set"].as_array().expect("a change").iter();
    let flags = settings.flat_map(|setting| ["--set", setting.as_str().expect("a setting")]);
    let arguments: Vec<_> =
        ["run", "-", "--json", "--no-diagnosis"].into_iter().chain(flags).collect();
    let availability =
        run_with_stdin(&arguments, text.as_bytes()).json()["summary"]["availability"].as_f64();
    // The outage takes 8 s of the run, and a failover about 1 s.
    assert!(availability.is_some_and(|ratio| (0.8..0.99).contains(&ratio)), "{availability:?}");
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/mitigation-report");
    for format in [&[][..], &["--markdown", file], &["--junit", file]] {
        let report = run_with_stdin(&[&["run", "-"], format].concat(), text.as_bytes()).stdout;
        assert!(report.contains("What helps most") && report.contains("leader:db"), "{report}");
    }
}

#[test]
fn an_answer_gives_no_untested_reason_why_nothing_helps() {
    let answer = answer(&design(&service("app", "", "{ work: 50ms }"), "slos: [p50 <= 10ms]"));
    let why = "Nothing that was tried meets the SLO.";
    assert_eq!([&answer["no_fix"], &answer["mitigation"]], [&json!(why), &Value::Null]);
}

#[test]
fn a_healthy_design_gets_no_timeout_above_four_times_its_own() {
    let slowed = |factor: u32| {
        let rest = format!(
            "calls: {{ users->app: {{ timeout: 100ms }} }}\nslos: [availability >= 99%]\n\
             faults: [{{ fault: slow, target: app, at: 2s, duration: 2s, factor: {factor} }}]"
        );
        answer(&design(&service("app", "threads: 500,", "{ work: 10ms }"), &rest))["fix"]["set"]
            .take()
    };
    assert_eq!(slowed(25), json!(["calls.users->app.timeout=400ms"]));
    // 400 ms would leave no margin over 380 ms.
    assert_eq!([slowed(38), slowed(100)], [Value::Null, Value::Null]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_election_timeout_spans_several_round_trips() {
    let nodes = "app: { kind: store, zones: [a/a, b/a, c/a], replication: { mode: raft, election_timeout: 4s, election_spread: 1s } }";
    let rest = "network: { inter_region: 70ms }\nwarm_up: 8s\nslos: [availability >= 85%]\n\
                faults: [{ fault: crash, target: 'leader:app', at: 12s, duration: 6s }]";
    let answer = answer(&design(nodes, rest).replace("12s\nnodes", "24s\nnodes"));
    let change =
        [&answer["fix"], &answer["mitigation"]].map(|change| change["set"].to_string()).concat();
    assert!(
        ["500ms", "1s"].iter().any(|time| change.contains(&format!("election_timeout={time}"))),
        "{answer}"
    );
}

#[test]
fn a_fix_changes_at_most_two_nodes() {
    let chain = [("app", "{ call: b }"), ("b", "{ call: c }"), ("c", "")];
    let nodes = chain.map(|(name, call)| service(name, "", &format!("{{ work: 1ms }}, {call}")));
    let faults =
        chain.map(|(name, _)| format!("{{ fault: crash, target: {name}, at: 3s, duration: 2s }}"));
    let crash = |count: usize| {
        let rest = format!("faults: [{}]\nslos: [availability >= 99%]", faults[..count].join(", "));
        answer(&design(&nodes.join(", "), &rest).replace("100%", "0%"))["fix"]["cost"].take()
    };
    assert!(crash(2).as_str().is_some_and(|cost| cost.starts_with("2 more instances.")));
    assert_eq!(crash(3), Value::Null);
}

#[test]
fn dead_letters_get_more_deliveries_and_never_fewer() {
    let queue = |limit: u32, failures: &str, slo: &str| {
        let nodes = [
            service("app", "", "{ publish: mails, to: queue }"),
            format!(
                "queue: {{ kind: broker, topics: {{ mails: {{ to: [mailer], delivery: queue, partitions: 8, max_deliveries: {limit} }} }} }}"
            ),
            service("mailer", "", &format!("{{ fail: {{ '503': {failures} }} }}")),
        ];
        answer(&design(&nodes.join(", "), &format!("cool_down: 5s\nslos: [{slo}]")))
    };
    let once = queue(1, "5%", "dead_letters = 0");
    assert_eq!(once["fix"]["set"], json!(["nodes.queue.topics.mails.max_deliveries=5"]));
    assert!(
        once["cause"].to_string().contains("The delivery limit of the topic mails is too low (1)")
    );
    let slow = queue(5, "20%", "event_p99 <= 1ms");
    assert!(!slow.to_string().contains("max_deliveries"), "{slow}");
}

#[test]
fn a_short_ttl_is_raised_instead_of_the_threads_behind_it() {
    let nodes = service("app", "threads: 64,", "{ cached: memo, load: [{ call: db }] }")
        + ", memo: { kind: cache, ttl: 200ms, warm: true }, db: { kind: store, threads: 1, read: 50ms }";
    let answer = answer(&design(&nodes, "slos: [p95 <= 200ms]").replace("100%", "100%, keys: 40"));
    assert!(
        answer["cause"].to_string().contains("The TTL of memo is too short (200 ms)"),
        "{answer}"
    );
    assert_eq!(answer["fix"]["set"], json!(["nodes.memo.ttl=5s"]));
}

#[test]
fn the_cost_of_a_retry_is_on_the_call_that_retries() {
    let nodes = service("app", "replicas: 2,", "{ call: db }") + ", db: { kind: store }";
    let cost = answer(&design(&nodes, &fault("crash", "app/1")))["fix"]["cost"].to_string();
    assert!(cost.contains("% more calls from users to app."), "{cost}");
}

#[test]
fn the_cost_names_the_request_type_that_pays() {
    let nodes = "app: { kind: service, threads: 10, handlers: { login: [{ call: back }], status: [{ work: 5ms }] } }, \
                 back: { kind: service, external: true, threads: 500, handlers: { any: [{ wait: 20ms }] } }";
    let rest = "requests: { login: {}, status: {} }\nslos: [p99 of status <= 100ms]\n\
                faults: [{ fault: pause, target: back, at: 3s, duration: 2s }]";
    let cost = answer(&design(nodes, rest).replace("reads: 100%", "requests: [login, status]"))["fix"]["cost"].to_string();
    assert!(
        cost.contains("Availability falls from 100 % to") && cost.contains("for Login requests"),
        "{cost}"
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn lint_tries_the_usual_forms_of_a_remedy_before_it_advises_against_it() {
    let nodes = [
        service("app", "", "{ work: 5ms }, { call: email }"),
        service("email", "", "{ wait: 40ms }"),
    ];
    let rest = "calls: { users->app: { timeout: 10s }, app->email: { timeout: 1s } }\n\
                faults: [{ fault: slow, target: email, factor: 200, at: 2s, duration: 4s }]";
    let text = design(&nodes.join(", "), rest);
    let report = run_with_stdin(&["lint", "-", "--all", "--seeds", "3"], text.as_bytes()).stdout;
    let advice =
        report.split("\n\n").find(|advice| advice.contains("calls.app->email [no-breaker]"));
    assert!(advice.is_some_and(|it| it.contains("a fallback response") && !it.contains("Not recommended")), "{report}");
}

#[test]
fn a_consumer_gets_a_second_replica_and_its_queue_no_retry() {
    let nodes = [
        service("app", "", "{ publish: jobs, to: queue }"),
        "queue: { kind: broker, topics: { jobs: { to: [worker], delivery: queue, partitions: 8 } } }".to_owned(),
        service("worker", "", "{ work: 5ms }"),
    ];
    let rest = fault("crash", "worker").replace("availability >= 99%", "event_p99 <= 500ms");
    let set = answer(&design(&nodes.join(", "), &rest))["fix"]["set"].to_string();
    assert!(
        set.contains("nodes.worker.replicas=2") && !set.contains("calls.queue->worker"),
        "{set}"
    );
}

#[test]
fn a_shorter_session_is_no_fix_if_it_duplicates_events() {
    let nodes = [
        service("app", "", "{ publish: jobs, to: bus }"),
        service("back", "replicas: 3, registers: { at: bus },", "{ work: 30ms }"),
        "bus: { kind: broker, topics: { jobs: { to: [back], partitions: 6, consumer_group: { session: 8s } } } }".to_owned(),
    ];
    let rest = "slos: [event_p99 <= 4s]\nfaults: [{ fault: crash, target: back/2, at: 4s }]";
    let answer =
        answer(&design(&nodes.join(", "), rest).replace("12s", "20s").replace("30/s", "28/s"));
    assert_eq!(
        answer["no_fix"],
        "Nothing that was tried meets the SLO safely. One change passes, but only by duplicating more work: lower the session timeout of the topic jobs to 2 s."
    );
}

#[test]
fn a_raised_timeout_stays_within_those_of_all_its_callers() {
    let text = "v: 1\nduration: 12s\nrequests: { browse: {}, add: {} }\n\
        nodes: { users: { kind: client }, cart: { kind: client }, db: { kind: store, threads: 200, read: 20ms }, \
          app: { kind: service, threads: 200, handlers: { any: [{ call: db }] } } }\n\
        workload: { users: { loop: open, to: app, rate: 30/s, mix: { requests: [browse] } }, \
          cart: { loop: open, to: app, rate: 5/s, mix: { requests: [add] } } }\n\
        calls: { users->app: { timeout: 5s }, cart->app: { timeout: 450ms }, app->db: { timeout: 400ms } }\n\
        faults: [{ fault: slow, factor: 25, target: db, at: 3s, duration: 8s }]\n\
        slos: [availability of browse >= 99%]";
    assert_eq!(
        answer(text)["fix"]["set"],
        json!(["calls.app->db.timeout=1.6s", "calls.cart->app.timeout=1.8s"])
    );
}

#[test]
fn a_shared_fix_speaks_of_all_its_slos() {
    let rest = fault("crash", "ranker").replace("99%", "99%, availability >= 95%");
    let report = run_with_stdin(&["run", "-"], design(&shop(""), &rest).as_bytes()).stdout;
    assert!(report.contains("and these SLOs pass on 3 of 3 seeds."), "{report}");
}

#[test]
fn a_fix_that_adds_regions_leaves_the_nodes_without_a_zone_in_place() {
    let text = "v: 1\nduration: 20s\nnodes:\n  users: { kind: client }\n  \
        db: { kind: store, zones: [eu/a, eu/b, eu/c], replication: { mode: raft } }\n\
        calls: { users->db: { timeout: 500ms, retry: { attempts: 3 } } }\n\
        workload: { users: { loop: open, to: db, rate: 20/s } }\n\
        faults: [{ fault: crash, target: \"region:eu\", at: 5s, duration: 10s }]\nslos: [availability >= 90%]";
    let set = [r#"nodes.db.zones=["eu/a","third/a","fourth/a"]"#, "nodes.users.zone=eu/a"];
    assert_eq!(answer(text)["fix"]["set"], json!(set));
}

#[test]
fn a_backed_up_queue_gets_more_consumer_threads() {
    let text = "v: 1\nduration: 20s\nnodes:\n  users: { kind: client }\n  \
        api: { kind: service, handlers: { any: [{ publish: jobs, to: mq }] } }\n  \
        mq: { kind: broker, topics: { jobs: { to: [worker], delivery: queue } } }\n  \
        worker: { kind: service, threads: 10, handlers: { any: [{ work: 250ms }] } }\n\
        workload: { users: { loop: open, to: api, rate: 50/s, mix: { reads: 0% } } }\nslos: [backlog <= 100]";
    assert_eq!(answer(text)["fix"]["set"], json!(["nodes.worker.concurrency=20"]));
}
