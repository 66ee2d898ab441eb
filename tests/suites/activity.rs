//! A run that is reused for a changed design equals the run of that design, and each analysis stays within its budget of reruns.

use netsplit_analysis::diagnosis::answer::Diagnosis;
use netsplit_analysis::executor::{Serial, block_on};
use netsplit_analysis::experiment::activity::Activity;
use netsplit_analysis::guidance::{self, Simulator, advisor};
use netsplit_analysis::weak_points::{self, DEFAULT_CHANGES, Survey};
use netsplit_base::time::Span;
use netsplit_engine::observer::EvaluationContext;
use netsplit_formats::input::scenario;
use netsplit_scenario::evaluation::harm_list::HarmList;
use netsplit_scenario::evaluation::recordings::Effort;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::reruns::steady_architecture;
use crate::sample::{Sample, property_test};

const SHOP: &str = "
v: 1
duration: 12s
nodes:
  users: { kind: client }
  lb: { kind: balancer, to: web }
  web: { kind: service, replicas: 2, handlers: { any: [{ work: exp(2ms) }, { call: stock }, { call: pay }] } }
  stock: { kind: service, replicas: 2, threads: 4, handlers: { any: [{ work: exp(10ms) }, { call: db }] } }
  pay: { kind: service, handlers: { any: [{ work: exp(20ms) }] } }
  db: { kind: store }
calls:
  users->lb: { timeout: 2s }
workload:
  users: { loop: open, to: lb, rate: 50/s }
faults:
  - { fault: crash, target: stock/1, at: 4s, duration: 3s }
slos: [availability >= 99%, p99 <= 500ms]
";

fn is_reused(run: &Run, changed: &Document) -> bool {
    let activity = Activity::of(&run.plan, &run.recording);
    runner::plan(changed).is_ok_and(|plan| activity.is_unaffected(&run.plan, &plan))
}

fn assert_same_run(old: &Run, changed: &Document, context: &str) {
    let new = labs::run(changed, 1);
    assert!(old.recording.operations == new.recording.operations, "requests: {context}");
    assert!(old.recording.store_calls == new.recording.store_calls, "store calls: {context}");
    let harms = |run: &Run| {
        format!("{:?}", HarmList::of(&EvaluationContext::new(&run.plan, &run.recording)))
    };
    assert!(harms(old) == harms(&new), "harms: {context}");
    for metric in &old.summary.metrics {
        let value = new.summary.metric(&metric.id).map_or(metric.value, |it| it.value);
        assert_eq!(metric.value, value, "{}: {context}", metric.id);
    }
    for verdict in old.summary.verdicts.iter().filter(|it| it.id != "breaker-legal") {
        let holds = new.summary.verdict(&verdict.id).map_or(verdict.holds, |it| it.holds);
        assert_eq!(verdict.holds, holds, "{}: {context}", verdict.id);
    }
    let outcomes = |run: &Run| run.summary.objectives.iter().map(|it| it.holds).collect::<Vec<_>>();
    assert_eq!(outcomes(old), outcomes(&new), "{context}");
}

/// A policy of one call or service, at or just beyond the limit that `run` has reached.
fn marginal_setting(run: &Run, dice: &mut Dice) -> (String, Value) {
    let topology = &run.plan.shape.topology;
    let index = dice.between(0, topology.routes.len() as u32 - 1) as usize;
    let (route, series) = (&topology.routes[index], &run.recording.routes[index]);
    let margin = dice.between(0, 1);
    let time = Span((series.longest_attempt.0 + u64::from(margin)).next_multiple_of(1000));
    let time = json!(time.max(Span::from_millis(1)).to_string());
    let callee = &topology.nodes[route.to as usize];
    let queues = callee.processes().map(|it| run.recording.processes[it as usize].peak_queue);
    let call = |key: &str, value: Value| (format!("calls.{}.{key}", route.name), value);
    dice.pick(&[
        call("timeout", time.clone()),
        call("timeout", Value::Null),
        call("deadline", time.clone()),
        call("retry", json!({ "attempts": 3, "backoff": "exponential", "budget": {} })),
        call("retry", json!({ "attempts": 2, "host": "untried", "after_reset": false })),
        call("retry", Value::Null),
        call("breaker", json!({ "failures": 1, "slow": time })),
        call("breaker", Value::Null),
        call("eject", json!({ "failures": 1 })),
        call("bulkhead", json!({ "permits": series.peak_attempts + margin })),
        call("bulkhead", Value::Null),
        (format!("nodes.{}.queue", callee.name), json!(queues.max().unwrap_or(0) + margin)),
        (format!("nodes.{}.queue", callee.name), Value::Null),
    ])
}

fn a_reused_run_equals_the_simulated_one(sample: Sample) {
    let count_reused = |seed: u64| {
        let mut design = if seed.is_multiple_of(10) {
            scenario(SHOP).unwrap()
        } else {
            steady_architecture(seed)
        };
        if seed.is_multiple_of(3) {
            design.set("faults", Value::Null).unwrap();
        }
        let Ok(run) = runner::run(&design, 1) else { return 0 };
        let mut dice = Dice::new(seed);
        let marginal = (0..24).filter_map(|_| {
            let ((path, value), mut changed) = (marginal_setting(&run, &mut dice), design.clone());
            let name = format!("{path} = {value}");
            changed.set(&path, value).ok().map(|()| (name, changed))
        });
        let advice = advisor::advise(&design).unwrap().into_iter();
        let advised =
            advice.filter_map(|it| Some((format!("{:?}", it.fix), it.mend(&design).ok()?)));
        let changes = marginal.chain(advised).filter(|(_, changed)| *changed != design);
        let reused = changes.filter(|(_, changed)| is_reused(&run, changed));
        reused
            .map(|(name, changed)| {
                assert_same_run(&run, &changed, &format!("design {seed}, {name}"));
            })
            .count()
    };
    let count: usize = sample.campaign(0..150).into_par_iter().map(count_reused).sum();
    assert!(count >= if sample.is_whole_campaign() { 300 } else { 5 }, "{count} reused runs");
}

property_test!(a_reused_run_equals_the_simulated_one);

#[test]
fn only_a_policy_that_cannot_act_reuses_a_run() {
    let design = scenario(SHOP).unwrap();
    let run = labs::run(&design, 1);
    for (path, value, expected) in [
        ("calls.web->pay.timeout", json!("1s"), true),
        ("calls.web->pay.timeout", json!("30ms"), false),
        ("calls.web->pay.retry", json!({ "attempts": 2 }), true),
        ("calls.web->stock.retry", json!({ "attempts": 2 }), false),
        ("calls.web->pay.bulkhead", json!({ "permits": 16 }), true),
        ("calls.web->pay.bulkhead", json!({ "permits": 1 }), false),
        ("calls.web->pay.health_check", json!({}), false),
        ("nodes.pay.queue", json!(100), true),
        ("nodes.pay.replicas", json!(2), false),
        ("duration", json!("13s"), false),
    ] {
        let mut changed = design.clone();
        changed.set(path, value.clone()).unwrap();
        assert_eq!(is_reused(&run, &changed), expected, "{path} = {value}");
    }
}

#[test]
fn an_slo_on_the_policy_itself_needs_a_simulation() {
    let mut design = scenario(SHOP).unwrap();
    design.set("objectives", json!([{ "want": "breaker-legal" }])).unwrap();
    let run = labs::run(&design, 1);
    design.set("calls.web->pay.breaker", json!({})).unwrap();
    assert!(!is_reused(&run, &design));
}

/// Lower a budget when a change saves runs.
fn assert_within(command: &str, effort: Effort, budget: Effort) {
    let is_within = effort.simulations <= budget.simulations && effort.events <= budget.events;
    assert!(effort.simulations > 0 && is_within, "{command}: {effort:?} exceeds {budget:?}");
}

#[test]
fn run_keeps_its_budget_of_reruns() {
    let design = scenario(SHOP).unwrap();
    let run = labs::run(&design, 1);
    let mut diagnosis = Diagnosis::of(&run, 1);
    block_on(diagnosis.review_and_experiment(&design, (&run, 1), &Serial, &|| false));
    assert!(diagnosis.answers[0].remedy.fix().is_some());
    assert_within(
        "run",
        diagnosis.recordings.effort(),
        Effort { simulations: 17, events: 172_000 },
    );
}

#[test]
fn lint_keeps_its_budget_of_reruns() {
    let simulator = Simulator::new(3, 4e7, &Serial);
    assert!(block_on(guidance::ranked(&scenario(SHOP).unwrap(), &simulator)).unwrap().len() > 2);
    assert_within(
        "lint",
        simulator.recordings().effort(),
        Effort { simulations: 6, events: 60_000 },
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn report_keeps_its_budget_of_reruns() {
    let survey = Survey::new(&scenario(SHOP).unwrap(), 1).unwrap();
    let cells: Vec<_> = survey.incidents().iter().map(|incident| survey.cell(incident)).collect();
    let load = survey.load();
    let of_table = survey.effort();
    assert_ne!(
        block_on(weak_points::changes(&survey, &cells, &load, DEFAULT_CHANGES, &Serial, &|_| {})),
        []
    );
    assert_within("report --fixes 0", of_table, Effort { simulations: 40, events: 2_750_000 });
    assert_within("report", survey.effort(), Effort { simulations: 305, events: 5_650_000 });
}
