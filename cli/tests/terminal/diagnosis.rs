//! `run` answers each failed SLO with its trigger, its cause and a tested fix.

use serde_json::{Value, json};

use crate::harness::{CliOutput, run_with_stdin, write_temp_file};

/// Two replicas without a retry. Each fault in `faults` is a line of YAML.
fn design(faults: &[&str]) -> String {
    format!(
        "v: 1\nduration: 12s\nnodes:\n  users: {{ kind: client }}\n  idle: {{ kind: store }}\n  \
         app: {{ kind: service, replicas: 2, handlers: {{ any: [{{ work: 5ms }}] }} }}\n\
         calls: {{ users->app: {{ timeout: 200ms }} }}\n\
         workload: {{ users: {{ loop: open, to: app, rate: 40/s, mix: {{ reads: 100% }} }} }}\n\
         slos: [availability >= 99%]\nfaults: [{}]\n",
        faults.join(", ")
    )
}

const CRASH: &str = "{ name: outage, fault: crash, target: app/1, at: 3s, duration: 4s }";
const HARMLESS: &str = "{ name: harmless, fault: crash, target: idle, at: 2s }";

fn netsplit_on(text: &str, arguments: &[&str]) -> CliOutput {
    let arguments = [&[arguments[0], "-"], &arguments[1..]].concat();
    run_with_stdin(&arguments, text.as_bytes())
}

fn first_answer(text: &str, flags: &[&str]) -> Value {
    netsplit_on(text, &[&["run", "--json"], flags].concat()).json()["diagnosis"][0].clone()
}

#[test]
fn a_failed_slo_gets_a_short_answer_whose_flags_fix_it() {
    let text = design(&[HARMLESS, CRASH]);
    let output = netsplit_on(&text, &["run"]).stdout;
    assert!(output.lines().count() <= 20 && !output.contains('\x1b'), "{output}");
    let trigger = "Trigger: app/1 is down from 3 to 7 s. Without that, availability is 100 %.";
    let (_, slos) = output.split_once("  failed  ").expect(&output);
    let (answer, notices) = slos.split_once("notice:").expect(&output);
    assert!(answer.contains(trigger) && !answer.contains("idle"), "{output}");
    assert!(notices.starts_with(" No call leads from a client to idle"), "{output}");
    assert!(output.lines().last().unwrap().starts_with("1 of 1 SLO failed."), "{output}");
    let flags = output.lines().find(|line| line.trim_start().starts_with("--set")).expect(&output);
    let flags = shlex::split(flags).expect("a shell can read the flags");
    for seed in ["1", "2", "3"] {
        let mut arguments = vec!["run", "--seed", seed];
        arguments.extend(flags.iter().map(String::as_str));
        // The idle node keeps the SLO from passing.
        assert!(netsplit_on(&text, &arguments).stdout.contains("[not-exercised]"));
        let connected = design(&[CRASH]).replace("  idle: { kind: store }\n", "");
        assert_eq!(netsplit_on(&connected, &arguments).exit_code, 0, "{output}");
    }
}

#[test]
fn every_format_gives_the_same_cause() {
    let text = design(&[CRASH]);
    let answer = first_answer(&text, &[]);
    let cause = answer["cause"].as_str().expect("a cause");
    let [junit, markdown] = ["cause.xml", "cause.md"].map(|name| write_temp_file(name, b""));
    let outputs = [
        netsplit_on(&text, &["run", "--junit", &junit, "--markdown", &markdown]).stdout,
        std::fs::read_to_string(junit).unwrap(),
        std::fs::read_to_string(markdown).unwrap(),
        netsplit_on(&text, &["why"]).stdout,
        netsplit_on(&text, &["why", "--json"]).stdout,
        netsplit_on(&text, &["lint", "--seeds", "1"]).stdout,
    ];
    for output in &outputs {
        assert!(output.contains(cause), "{cause}: {output}");
    }
    assert!(outputs[3].starts_with("  failed  availability >= 99%"), "{}", outputs[3]);
}

#[test]
fn each_necessary_fault_is_a_trigger() {
    // The retry hides either crash alone.
    let second = "{ name: second, fault: crash, target: app/2, at: 4s, duration: 2s }";
    let flags = ["--set", "calls.users->app.retry={\"attempts\":2,\"host\":\"untried\"}"];
    let answer = first_answer(&design(&[CRASH, HARMLESS, second]), &flags);
    assert_eq!(answer["triggers"], json!(["faults.outage", "faults.second"]));
}

#[test]
fn faults_that_each_suffice_are_a_minimal_set() {
    let pause = "{ name: pause, fault: pause, target: app, at: 3s, duration: 4s }";
    let partition = "{ name: cut, fault: network-partition, from: [app], at: 3s, duration: 4s }";
    let answer = first_answer(&design(&[pause, HARMLESS, partition]), &[]);
    assert_eq!(answer["triggers"], json!(["faults.pause", "faults.cut"]));
    assert!(answer["trigger"].as_str().unwrap().ends_with("Without both, availability is 100 %."));
    // Every replica is out of reach, so only a change to the faults would help.
    assert_eq!(answer["fix"], Value::Null);
}

#[test]
fn one_trigger_is_found_among_many_faults() {
    let mut faults = vec!["{ fault: pause, target: idle, at: 2s, duration: 1s }"; 15];
    faults.insert(6, CRASH);
    assert_eq!(first_answer(&design(&faults), &[])["triggers"], json!(["faults.outage"]));
}

#[test]
fn a_spike_is_a_trigger_and_a_steady_overload_has_none() {
    // Two threads serve 400 requests per second.
    let text = design(&[HARMLESS]).replace("replicas: 2", "replicas: 2, threads: 1");
    let spike = "workload.users.spike={\"at\":\"3s\",\"duration\":\"3s\",\"rate\":\"600/s\"}";
    for (setting, triggers) in
        [(spike, json!(["workload.users.spike"])), ("workload.users.rate=450/s", json!([]))]
    {
        let answer = first_answer(&text, &["--set", setting]);
        assert_eq!(answer["triggers"], triggers);
        assert!(answer["fix"]["set"][0].as_str().unwrap().starts_with("nodes.app."), "{answer}");
    }
}

#[test]
fn a_store_is_spread_without_leaving_the_region_that_fails() {
    let text = "v: 1\nduration: 12s\nwarm_up: 2s\nnodes:\n  users: { kind: client, zone: b/a }\n  \
        db: { kind: store, zones: [b/a, a/a, a/b], replication: { mode: raft } }\n\
        network: { inter_region: 5ms }\ncalls: { users->db: { timeout: 300ms, retry: { attempts: 3 } } }\n\
        workload: { users: { loop: open, to: db, rate: 20/s } }\nslos: [availability >= 90%]\n\
        faults: [{ fault: crash, target: \"region:a\", at: 4s }]";
    let answer = first_answer(text, &[]);
    assert_eq!(
        answer["fix"]["set"],
        json!([r#"nodes.db.zones=["a/a","b/a","third/a"]"#]),
        "{answer}"
    );
}

#[test]
fn without_a_failed_slo_there_is_only_a_cause() {
    let text = design(&[CRASH]).replace("slos: [availability >= 99%]\n", "");
    let answer = first_answer(&text, &[]);
    assert!(answer["cause"].as_str().unwrap().contains("app"), "{answer}");
    assert_eq!([&answer["slo"], &answer["trigger"], &answer["fix"]], [&Value::Null; 3]);
    assert_eq!(first_answer(&design(&[HARMLESS]), &[]), Value::Null);
}

#[test]
fn an_id_changes_nothing_and_a_flag_skips_the_diagnosis() {
    let text = design(&[CRASH]);
    let [plain, with_id] =
        ["", "id: mine\n"].map(|id| netsplit_on(&format!("{text}{id}"), &["run"]));
    assert_eq!(plain.stdout, with_id.stdout);
    assert_eq!(first_answer(&text, &["--no-diagnosis"]), Value::Null);
}

#[test]
fn a_mechanism_gets_its_own_cure_in_one_setting() {
    let service = |keys: &str, work: &str| {
        format!("{{ kind: service, {keys} handlers: {{ any: [{{ work: {work} }}] }} }}")
    };
    let caller = "app: { kind: service, threads: 100, handlers: { any: [{ call: back }] } }";
    let retry_storm = (
        format!("{caller}, back: {}", service("threads: 2,", "exp(45ms)")),
        "calls: { app->back: { timeout: 400ms, retry: { attempts: 4 } } }\nslos: [availability >= 90%]\n\
         faults: [{ fault: pause, target: back, at: 5s, duration: 1s }]",
        "calls.app->back.cancel=true",
    );
    let open_breaker = (
        format!("{caller}, back: {}", service("replicas: 2,", "10ms")),
        "calls: { app->back: { timeout: 300ms, breaker: { failures: 3, open_duration: 10s } } }\nslos: [availability >= 95%]\n\
         faults: [{ fault: errors, target: back, ratio: 100%, at: 4s, duration: 300ms }]",
        "calls.app->back.breaker.open_duration=",
    );
    for (nodes, rest, cure) in [retry_storm, open_breaker] {
        let text = format!(
            "v: 1\nduration: 20s\nnodes: {{ users: {{ kind: client }}, {nodes} }}\n\
             workload: {{ users: {{ loop: open, to: app, rate: 28/s }} }}\n{rest}"
        );
        let answer = first_answer(&text, &[]);
        let settings = answer["fix"]["set"].as_array().unwrap_or_else(|| panic!("{answer}"));
        assert!(settings.len() == 1 && settings[0].as_str().unwrap().starts_with(cure), "{answer}");
        // Both replicas return errors, and no part of the failures has a separate cause.
        let cause = answer["cause"].as_str().unwrap();
        assert!(!cause.contains("back/1") && !cause.contains("Other causes"), "{cause}");
    }
}

#[test]
fn a_bystander_gets_its_own_cause() {
    let text = "
v: 1
duration: 18s
requests: { ask: { weight: 1 }, list: { weight: 1 } }
nodes:
  users: { kind: client }
  api: { kind: service, threads: 8, handlers: { ask: [{ call: model }], list: [{ work: 2ms }] } }
  model: { kind: service, handlers: { any: [{ work: 5ms }] } }
calls: { users->api: { timeout: 20s }, api->model: { timeout: 2s } }
workload: { users: { loop: open, to: api, rate: 20/s, mix: { requests: [ask, list] } } }
faults: [{ fault: pause, target: model, at: 5s, duration: 6s }]
slos: [availability of ask >= 99%, p99 of list <= 300ms]
";
    let output = netsplit_on(text, &["run"]).stdout;
    let (_, answer) = output.split_once("failed  p99 of list").expect(&output);
    assert!(answer.contains("Ask requests wait") && answer.contains("threads of api"), "{output}");
}

#[test]
fn a_second_cause_is_named_with_its_share() {
    let text = "
v: 1
duration: 12s
requests: { pay: { weight: 3 }, mail: { weight: 2 } }
nodes:
  users: { kind: client }
  api: { kind: service, handlers: { pay: [{ call: bank }], mail: [{ call: relay }] } }
  bank: { kind: service }
  relay: { kind: service }
workload: { users: { loop: open, to: api, rate: 100/s, arrivals: constant, mix: { requests: [pay, mail] } } }
faults:
  - { fault: crash, target: bank, at: 3s, duration: 6s }
  - { fault: errors, target: relay, at: 3s, duration: 6s, share: 100% }
slos: [availability >= 99%]
";
    let cause = first_answer(text, &[])["cause"].to_string().replace('\u{a0}', " ");
    let (main, rest) = cause.split_once(". In ").expect(&cause);
    let (share, second) = rest.split_once(" % of the cases, ").expect(&cause);
    assert!(main.contains("bank is down") && second.starts_with("relay returns errors"), "{cause}");
    assert!((35..=45).contains(&share.parse::<u32>().unwrap()), "2 of 5 are mails: {cause}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_slo_that_fails_on_another_seed_is_explained_beside_one_that_fails_here() {
    let text = "
v: 1
duration: 10s
nodes:
  users: { kind: client }
  db: { kind: store, replication: { mode: leader-follower, replicas: 2, lag: 50ms } }
workload: { users: { loop: open, to: db, rate: 20/s, mix: { reads: 50% } } }
faults: [{ fault: crash, target: 'leader:db', at: 3s }]
slos: [availability >= 99.9%, nothing-lost]
";
    let mut results = (1..=12)
        .map(|seed| netsplit_on(text, &["run", "--json", "--seed", &seed.to_string()]).json());
    let lucky = results.find(|it| it["objectives"][1]["failing_seed"].is_number()).unwrap();
    let answers = lucky["diagnosis"].as_array().unwrap();
    let slos: Vec<_> = answers.iter().map(|answer| &answer["slo"]).collect();
    assert_eq!(slos, ["availability >= 99.9%", "nothing-lost"]);
    assert!(answers[1]["fix"]["set"].to_string().contains("semi-sync"), "{}", answers[1]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_ordinary_tail_of_a_spared_type_does_not_prolong_a_harm() {
    let text = "
v: 1
duration: 40s
requests: { pay: { weight: 1 }, list: { weight: 9 } }
nodes:
  users: { kind: client }
  api: { kind: service, threads: 500, handlers: { pay: [{ call: bank }], list: [{ wait: exp(20ms) }] } }
  bank: { kind: service, threads: 4, handlers: { any: [{ wait: 100ms }] } }
workload:
  users: { loop: open, to: api, rate: 100/s, spike: { at: 5s, duration: 5s, rate: 500/s }, mix: { requests: [pay, list] } }
";
    for seed in 1..=8 {
        let result =
            netsplit_on(text, &["run", "--json", "--no-diagnosis", "--seed", &seed.to_string()])
                .json();
        // The queue grows by 10 requests a second for 5 s, and then shrinks by 30.
        let until = result["impact"]["harms"][0]["sent"][1].as_f64().unwrap();
        assert!((10.0..=14.0).contains(&until), "seed {seed}: {}", result["impact"]);
    }
}

#[test]
fn a_read_only_store_is_doubted_only_if_writes_may_have_been_forgotten() {
    let is_doubted = |operation: &str, fault: &str| {
        let text = format!(
            "v: 1\nduration: 9s\nrequests: {{ browse: {{}}, order: {{ {operation} }} }}\nnodes:\n  users: {{ kind: client }}\n  \
             api: {{ kind: service, handlers: {{ browse: [{{ call: menus }}], order: [{{ call: orders }}] }} }}\n  \
             menus: {{ kind: store, replication: {{ mode: leader-follower }} }}\n  orders: {{ kind: store }}\n\
             workload: {{ users: {{ loop: open, to: api, rate: 80/s, mix: {{ requests: [browse, order] }} }} }}\n\
             faults: [{{ {fault}, at: 3s }}]\nslos: [availability >= 99%]\n"
        );
        netsplit_on(&text, &["run", "--no-diagnosis"]).stdout.contains("No request wrote to menus")
    };
    let slow = |target| format!("fault: slow, target: {target}, factor: 2");
    assert!(is_doubted("", &slow("orders")));
    assert!(is_doubted("operation: write", "fault: crash, target: 'leader:menus'"));
    assert!(!is_doubted("operation: write", &slow("orders")));
    assert!(!is_doubted("operation: write", &slow("menus")), "nothing fails over");
}
