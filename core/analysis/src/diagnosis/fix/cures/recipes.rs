//! Applies every cure and retuning to every recipe of the one-page guide. The search skips an invalid candidate, so nothing else would show one.

use std::cell::OnceCell;

use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::runner;

use super::{ALL, Context, Cure, Site};
use crate::diagnosis::fix::trials::Trials;
use crate::diagnosis::fix::{Candidate, retune};
use crate::diagnosis::goal::Goal;
use crate::diagnosis::reruns::{Budget, Reruns};
use crate::distinct::distinct;
use crate::executor::{Serial, block_on};
use crate::guidance::advisor::system::System;
use crate::guidance::advisor::with_settings;
use crate::guidance::simulator::Simulator;

const PAGE: &str = include_str!("../../../../../../docs/one-page.md");
const SERVICE: &str = "{ kind: service, handlers: { any: [{ work: 1ms }] } }";
const CRASH: &str = "{ fault: crash, target: x, at: 10s, duration: 1s }";

fn recipes(heading: &str) -> impl Iterator<Item = &'static str> {
    let section = PAGE.split("\n## ").find(|section| section.starts_with(heading)).expect(heading);
    let rows = section.lines().filter(|line| line.starts_with('|'));
    rows.flat_map(|row| row.split('`')).filter(|span| span.starts_with('{'))
}

/// A design in which `front` uses the node `x`. It has the nodes that the guide's recipes refer to.
fn design(x: &str, policy: &str, fault: &str) -> String {
    let broker = |topic| format!("{{ kind: broker, topics: {{ {topic}: {{ to: [app] }} }} }}");
    let [a, b] = match x {
        _ if x.contains("cached: a") => ["{ kind: cache }", SERVICE].map(str::to_owned),
        _ if x.contains("publish: orders") => [broker("orders"), SERVICE.to_owned()],
        _ if x.contains("shards") => ["{ kind: store }"; 2].map(str::to_owned),
        _ => [SERVICE; 2].map(str::to_owned),
    };
    let step = match x.split_once("topics: { ").and_then(|(_, rest)| rest.split_once(':')) {
        Some((topic, _)) => format!("call: db }}, {{ publish: {topic}, to: x"),
        None if x.contains("kind: cache") || x.contains("ttl") || x.contains("memcached") => {
            "cached: x, load: [{ call: db }]".to_owned()
        }
        None => "call: x".to_owned(),
    };
    let db = if x.contains("transaction: buy") {
        "{ kind: database, values: { n: 0 }, transactions: { buy: [{ write: { n: n + 1 } }] } }"
    } else {
        "{ kind: database }"
    };
    let endpoint = if x.contains("endpoint: charge") { ", charge: []" } else { "" };
    let app = format!(
        "{{ kind: service, replicas: 2, handlers: {{ any: [{{ call: db }}]{endpoint} }} }}"
    );
    format!(
        "v: 1\nduration: 16s\nrequests: {{ view: {{}}, save: {{ operation: write }}, ping: {{}} }}\n\
         nodes: {{ users: {{ kind: client }}, x: {x}, a: {a}, b: {b}, app: {app}, db: {db},\n  \
           front: {{ kind: service, handlers: {{ ping: [{{ call: app }}], any: [{{ work: 1ms }}, {{ {step} }}] }} }} }}\n\
         calls: {{ front->x: {policy} }}\nfaults: [{fault}]\n\
         workload: {{ users: {{ loop: open, to: front, rate: 3/s, mix: {{ requests: [view, save, ping] }} }} }}"
    )
}

fn designs() -> Vec<String> {
    let timeout = "{ timeout: 1s }";
    let service = |step| format!("{{ kind: service, handlers: {{ any: [{step}] }} }}");
    let nodes = recipes("Products").filter(|node| !node.contains("client")).map(str::to_owned);
    let nodes = nodes.chain(recipes("Handler steps").map(service));
    let examples = PAGE.split("```").filter_map(|block| block.strip_prefix("yaml\n"));
    let mut designs: Vec<_> = examples.map(str::to_owned).collect();
    designs.extend(nodes.map(|node| design(&node, timeout, CRASH)));
    let replicas = "{ kind: service, replicas: 2, handlers: { any: [{ read: db }] } }";
    designs.extend(recipes("Call policies").map(|policy| design(replicas, policy, CRASH)));
    let faults = recipes("Faults").filter(|it| !it.contains("leader:") && !it.contains("flush"));
    designs.extend(faults.map(|fault| design(replicas, timeout, fault)));
    designs
}

fn candidates(trials: &Trials<'_>, system: &System<'_>) -> Vec<Candidate> {
    let mut candidates = retune::candidates(trials, system, &trials.failing.runs[0], &[]);
    for (result, error) in [("p99", None), ("read-your-writes", Some(Outcome::Error))] {
        let (original, advice) = (&trials.original, OnceCell::new());
        let reviews_all_parts = error.is_some();
        let context =
            Context { system, original, result, victim: None, reviews_all_parts, error, advice };
        for (cure, (node, ..)) in
            ALL.iter().flat_map(|cure| system.nodes().map(move |it| (cure, it)))
        {
            let alternatives =
                cure.definition().scope.alternatives(&context, &Site::at(system, &[node]));
            candidates.extend(alternatives.into_iter().map(|it| Candidate::of(*cure, it)));
        }
    }
    candidates.retain(|candidate| trials.restraint.allows_values(candidate));
    distinct(candidates)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_candidate_for_a_recipe_is_valid() {
    let mut problems = Vec::new();
    for text in designs() {
        let simulator = Simulator::new(1, 1e6, &Serial);
        let document = netsplit_formats::input::scenario(&text).expect(&text);
        let sample = block_on(simulator.run_all_seeds(&document)).expect(&text);
        let (goal, reruns) = (Goal::default(), Reruns::new(&simulator, Budget::of(1e6), 0));
        let trials = block_on(Trials::new(&goal, &sample, &[], &reruns)).expect(&text);
        let system = System::new(&document).expect(&text);
        let candidates = candidates(&trials, &system);
        for candidate in &candidates {
            let settings = candidate.settings(&document);
            let plan = with_settings(&document, &settings).and_then(|it| runner::plan(&it));
            problems.extend(plan.err().map(|issues| format!("{settings:?}: {issues}")));
        }
        let x = system.nodes().find(|(index, node, _)| {
            node.name == "x"
                && node.members() == 1
                && !system.plan.shape.traits[usize::from(*index)].is_managed
        });
        if x.is_some()
            && text.contains(CRASH)
            && !text.contains("external")
            && !text.contains("limiter")
        {
            let is_spare = |it: &Candidate| it.applies(Cure::ReplicatedLog) || it.moves_fault();
            problems
                .extend((!candidates.iter().any(is_spare)).then(|| format!("no spare: {text}")));
        }
    }
    assert!(problems.is_empty(), "{}", distinct(problems).join("\n"));
}
