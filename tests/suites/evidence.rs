//! The strength of evidence behind a pass: confidence bounds, warnings, sampled runs and the cost of an incident.

use netsplit_analysis::diagnosis::answer::default_caveats;
use netsplit_base::caveat::CaveatCode;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::evaluation::confidence;
use netsplit_scenario::runner;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::sample::{Sample, property_test};

/// One service under an open loop of 100 requests per second, measured for 20 s.
fn service_scenario(steps: &Value, slo: &str) -> Value {
    json!({
        "v": 1, "duration": "21s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": steps } },
        },
        "calls": { "users->app": { "timeout": "500ms" } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s", "arrivals": "constant" } },
        "objectives": [{ "want": slo }],
    })
}

fn run_summary(scenario: &Value, seed: u32) -> Summary {
    runner::summarise(&labs::document(scenario.clone()), seed).expect("a valid scenario")
}

fn metric_value(summary: &Summary, id: &str) -> f64 {
    let value = summary.metric(id).and_then(|metric| metric.value);
    value.unwrap_or_else(|| panic!("{id} has no value"))
}

#[test]
fn confidence_bounds_match_the_binomial_distribution() {
    // Without a miss, (1 - bound)^n = 5 %. In the Poisson limit, 10 events exclude a mean of 16.962.
    let without_miss =
        [10, 611, 1_000_000].map(|count| (count, 0, 1.0 - libm::pow(0.05, 1.0 / count as f64)));
    let with_misses = [(100, 5, 0.10225), (1_000_000, 10, 16.962e-6)];
    for (requests, misses, bound) in without_miss.into_iter().chain(with_misses) {
        assert!(confidence::excludes(requests, misses, 1.001 * bound), "{requests}");
        assert!(!confidence::excludes(requests, misses, 0.999 * bound), "{requests}");
    }
}

/// Up to three tiers at 30 % to 80 % utilisation, above a store, a broker or nothing.
fn healthy_design(seed: u32) -> Value {
    let mut dice = Dice::new(u64::from(seed));
    let rate = dice.pick(&[100, 150, 250]);
    let mut nodes = json!({ "users": { "kind": "client" } });
    let (mut call, mut millis) = match dice.between(0, 2) {
        0 => (json!({ "work": "1ms" }), 1),
        1 => {
            let mode = dice.pick(&["single", "raft", "leader-follower"]);
            nodes["db"] = json!({ "kind": "store", "replication": { "mode": mode } });
            (json!({ "call": "db" }), 10)
        }
        _ => {
            let work = format!("exp({}ms)", dice.between(1000, 5000) / rate);
            nodes["bus"] = json!({ "kind": "broker", "topics": { "sent": { "to": ["mail"], "partitions": 8 } } });
            nodes["mail"] = json!({ "kind": "service", "handlers": { "any": [{ "work": work }] } });
            (json!({ "publish": "sent", "to": "bus" }), 5)
        }
    };
    for tier in (1..=dice.between(1, 3)).rev() {
        let mean = dice.pick(&[2, 5, 20, 60]);
        let work = dice.pick(&[
            format!("{mean}ms"),
            format!("exp({mean}ms)"),
            format!("lognormal(p50={}us, p99={}ms)", mean * 800, mean * 4),
        ]);
        millis += mean + 1;
        let name = format!("tier{tier}");
        let threads = rate * millis / 10 / dice.between(30, 80) + 1;
        nodes[&name] = json!({ "kind": "service", "concurrency": threads, "handlers": { "any": [{ "work": work }, call] } });
        call = json!({ "call": name });
    }
    let workload = if dice.chance(0.3) {
        json!({ "loop": "closed", "to": "tier1", "users": rate * (millis + 100) / 1000, "think_time": "exp(100ms)" })
    } else {
        json!({ "loop": "open", "to": "tier1", "rate": format!("{rate}/s") })
    };
    json!({
        "v": 1, "duration": "14s", "warm_up": "1s", "nodes": nodes, "workload": { "users": workload },
        "objectives": [{ "want": "availability >= 99%" }, { "want": "p99 <= 3s" }],
    })
}

fn at_most_two_percent_of_healthy_designs_get_a_warning(sample: Sample) {
    let warning_for_seed = |seed| {
        let run = run_summary(&healthy_design(seed), seed);
        let passes = run.objectives.iter().all(|slo| slo.holds == CheckOutcome::Yes);
        (!passes).then(|| format!("{seed}: {:?}", run.objectives))
    };
    let warned_designs: Vec<_> =
        sample.select(1..=200_u32).into_par_iter().filter_map(warning_for_seed).collect();
    println!("{} of 200 designs: {warned_designs:#?}", warned_designs.len());
    assert!(warned_designs.len() <= 4);
}
property_test!(at_most_two_percent_of_healthy_designs_get_a_warning);

#[test]
fn a_sampled_run_counts_every_request() {
    let steps = json!([{ "work": "exp(5ms)" }, { "fail": { "500": "0.1%" } }]);
    let mut scenario = service_scenario(&steps, "availability >= 99.99%");
    scenario["requests"] = json!({ "search": { "share": 9 }, "order": { "share": 1 } });
    scenario["workload"]["users"] = json!({ "loop": "open", "to": "app", "rate": "3000/s", "mix": { "requests": ["search", "order"] } });
    scenario["objectives"] =
        json!([{ "want": "availability >= 99.99%" }, { "want": "conservation" }]);
    let document = labs::document(scenario);
    let [full, sampled] = [None, Some(1000)].map(|sample| {
        let run = runner::run_sampled(&document, 1, sample);
        run.expect("a valid scenario").summary
    });
    for id in
        ["availability", "availability of order", "goodput", "offered", "worst_second", "mean"]
    {
        assert_eq!(metric_value(&sampled, id), metric_value(&full, id), "{id}");
    }
    for id in ["p50", "p99", "p999", "p99_success", "p99 of order"] {
        let ratio = metric_value(&sampled, id) / metric_value(&full, id);
        assert!((1.0..1.02).contains(&ratio), "{id}: {ratio}");
    }
    let availability = &sampled.objectives[0];
    let verdict = &sampled.objectives[1];
    assert_eq!((availability.holds, verdict.holds), (CheckOutcome::No, CheckOutcome::Undecided));
    assert!(verdict.says.contains("sampling"), "{}", verdict.says);
}

/// The only instance is down from 10 s on.
fn run_incident(errors: &str, lasts: &str) -> Summary {
    let mut scenario =
        service_scenario(&json!([{ "fail": { "500": errors } }]), "availability >= 90%");
    scenario["faults"] =
        json!([{ "fault": "crash", "target": "app", "at": "10s", "lasts": lasts }]);
    run_summary(&scenario, 1)
}

#[test]
fn incident_cost_equals_the_total_outage_time() {
    // 90 % allows a tenth of a year: 3,153,600 s.
    let error_free_run = run_incident("0%", "5s");
    assert!((metric_value(&error_free_run, "incident_cost") - 5.0).abs() < 0.03);
    assert!((metric_value(&error_free_run, "incidents_per_year") / 630_720.0 - 1.0).abs() < 0.01);
    // 5 % of the requests would have failed anyway, and such failures use half of the budget.
    let run_with_errors = run_incident("5%", "5s");
    assert!((metric_value(&run_with_errors, "incident_cost") - 4.75).abs() < 0.3);
    assert!((metric_value(&run_with_errors, "incidents_per_year") / 332_000.0 - 1.0).abs() < 0.3);
    let long_outage_run = run_incident("0%", "1h");
    assert!((metric_value(&long_outage_run, "incident_cost") - 10.0).abs() < 0.03);
    for (run, is_lower_bound) in [(error_free_run, false), (long_outage_run, true)] {
        let cost = run.metric("incident_cost").expect("it applies");
        let note = cost.note.as_ref().expect("it states its assumption");
        assert!(note.contains("lasts as long as simulated"), "{note}");
        assert_eq!(cost.is_lower_bound, is_lower_bound, "{note}");
    }
}

#[test]
fn the_baseline_of_an_incident_is_the_fault_free_run() {
    let mut scenario =
        service_scenario(&json!([{ "fail": { "500": "0.5%" } }]), "availability >= 99.9%");
    let baseline_availability = metric_value(&run_summary(&scenario, 1), "availability");
    scenario["faults"] =
        json!([{ "fault": "crash", "target": "app", "at": "300ms", "lasts": "2s" }]);
    let run = run_summary(&scenario, 1);
    assert_eq!(metric_value(&run, "incidents_per_year"), 0.0);
    assert!(
        (metric_value(&run, "incident_cost")
            - 20.0 * (baseline_availability - metric_value(&run, "availability")))
        .abs()
            < 1e-9
    );

    // The first election is no steady error rate, so the whole budget of 31,536 s is left.
    scenario["nodes"]["app"] = json!({ "kind": "store", "replication": { "mode": "raft" } });
    scenario["warm_up"] = json!("0s");
    scenario["faults"][0]["at"] = json!("3s");
    let run = run_summary(&scenario, 1);
    let cost = metric_value(&run, "incident_cost");
    assert!((2.0..2.6).contains(&cost), "{cost}");
    assert!((metric_value(&run, "incidents_per_year") - 31_536.0 / cost).abs() <= 1.0);
}

#[test]
fn a_backlog_grows_at_its_rate_whenever_it_starts() {
    for start in ["5s", "35s", "52s"] {
        let mut scenario = service_scenario(&json!([{ "work": "10ms" }]), "p50 <= 30s");
        scenario["duration"] = json!("60s");
        scenario["calls"] = json!({});
        scenario["nodes"]["app"]["concurrency"] = json!(1);
        scenario["workload"]["users"]["rate"] = json!("50/s");
        scenario["workload"]["users"]["spike"] =
            json!({ "at": start, "rate": "115/s", "lasts": "1h" });
        let notices = run_summary(&scenario, 1).notices.concat();
        let (_, rest) = notices.split_once("keeps growing, by ").expect(start);
        let rate: f64 = rest.split(['/', ' ']).next().unwrap().parse().unwrap();
        assert!((14.0..16.0).contains(&rate), "{start}: {rate}");
    }
}

/// A design that keeps its defaults: stores in every mode, in one region or two, and sagas. Some have no warm-up, or no SLO.
fn design_with_defaults(seed: u32) -> Value {
    let mut dice = Dice::new(u64::from(seed) << 20);
    let mut design = healthy_design(seed);
    let mode = dice.pick(&[
        "single",
        "raft",
        "multi-paxos",
        "quorum",
        "leader-follower",
        "saga",
        "two-phase",
    ]);
    design["nodes"]["admins"] = json!({ "kind": "client" });
    design["workload"]["admins"] = json!({ "loop": "open", "to": "data", "rate": "30/s" });
    if matches!(mode, "saga" | "two-phase") {
        design["workload"]["admins"]["mix"] = json!({ "reads": "0%" });
        design["nodes"]["data"] = json!({ "kind": "orchestrator", "protocol": mode, "steps": [{ "debit": "a" }, { "credit": "b" }] });
        for name in ["a", "b"] {
            design["nodes"][name] = json!({ "kind": "participant" });
        }
    } else {
        design["nodes"]["data"] = json!({ "kind": "store", "replication": { "mode": mode } });
    }
    if dice.chance(0.3) {
        design["nodes"]["admins"]["zone"] = json!("us/a");
    } else if dice.chance(0.5) {
        design["objectives"] = json!([]);
        design.as_object_mut().expect("an object").remove("warm_up");
    }
    design
}

fn at_most_two_percent_of_healthy_designs_get_a_notice_about_defaults(sample: Sample) {
    let caveat_for_seed = |seed| {
        let run = runner::run(&labs::document(design_with_defaults(seed)), seed)
            .expect("a valid scenario");
        let defaults = default_caveats(&run, seed);
        let mut caveats = run.summary.caveats.into_iter().chain(defaults);
        caveats.find(|caveat| {
            matches!(caveat.code, CaveatCode::UnsetDefault | CaveatCode::NotExercised)
        })
    };
    let warned_designs: Vec<_> =
        sample.select(1..=200_u32).into_par_iter().filter_map(caveat_for_seed).collect();
    println!("{} of 200 designs: {warned_designs:#?}", warned_designs.len());
    assert!(warned_designs.len() <= 4);
}
property_test!(at_most_two_percent_of_healthy_designs_get_a_notice_about_defaults);
