//! A comment stays with its item through every operation of the editor.

use netsplit_formats::input::{locate_paths, scenario, update_source};
use netsplit_scenario::scenario::value_at;
use serde_json::Value;

use super::every_action::Dice;
use super::sequences::chooser;
use super::*;
use crate::sample::{Sample, property_test};

/// Each comment is the path of its item.
const COMMENTED: &str = "\
v: 1
duration: 2s # duration
nodes:
  users: { kind: client } # nodes.users
  # nodes.api
  api:
    kind: service
    label: Orders # nodes.api.label
    handlers:
      any:
        - work: 11ms # nodes.api.handlers.any.0
        # nodes.api.handlers.any.1
        - call: db
        - { call: flow } # nodes.api.handlers.any.2
  db: { kind: store, label: Ledger } # nodes.db
  flow:
    kind: orchestrator
    steps:
      # nodes.flow.steps.0
      - { call: pay }
      - { call: stock } # nodes.flow.steps.1
  # nodes.pay
  pay: { kind: service, label: Payments }
  stock: { kind: service, label: Stock } # nodes.stock
calls:
  # calls.api->db
  api->db: { timeout: 1s }
  api->flow: { timeout: 2s } # calls.api->flow
workload:
  users: { loop: open, to: api, rate: 5/s } # workload.users
faults:
  # faults.0
  - { fault: crash, target: db, at: 1s }
  - { fault: slow, target: pay, factor: 2, at: 1s } # faults.1
";

/// Every item of a value, with its path.
fn items(value: &Value, path: &str) -> Vec<(String, Value)> {
    let children: Vec<_> = match value {
        Value::Object(map) => map.iter().map(|(key, it)| (key.clone(), it)).collect(),
        Value::Array(list) => (0..).zip(list).map(|(at, it)| (format!("{at}"), it)).collect(),
        _ => Vec::new(),
    };
    let below = |(key, child): (String, &Value)| {
        let path = if path.is_empty() { key } else { format!("{path}.{key}") };
        [vec![(path.clone(), child.clone())], items(child, &path)].concat()
    };
    children.into_iter().flat_map(below).collect()
}

/// The line of the item that a comment stands on or above.
fn commented_line<'a>(text: &'a str, comment: &str) -> Option<(usize, &'a str)> {
    let mut lines =
        text.lines().enumerate().skip_while(|(_, line)| !line.ends_with(&format!("# {comment}")));
    lines.find(|(_, line)| !line.trim_start().starts_with('#'))
}

fn check(text: &str, trail: &[String]) {
    let [before, after] = [COMMENTED, text].map(|text| scenario(text).unwrap().value().clone());
    let remaining = items(&after, "");
    for comment in COMMENTED.lines().filter_map(|line| Some(line.split_once("# ")?.1)) {
        let item = value_at(&before, comment).unwrap();
        let scope = comment.split('.').take(2).collect::<Vec<_>>().join(".") + ".";
        let is_keyed = !comment.ends_with(char::is_numeric);
        let is_item = |(path, value): &&(String, Value)| {
            if is_keyed {
                path == comment
            } else {
                value == item && (path.starts_with(&scope) || path.starts_with("faults."))
            }
        };
        let paths: Vec<_> = remaining.iter().filter(is_item).map(|(path, _)| path).collect();
        let line_of = |range: std::ops::Range<usize>| text[..range.start].matches('\n').count();
        let lines: Vec<_> = locate_paths(text, &paths).into_iter().map(line_of).collect();
        let context = format!("# {comment} in\n{text}{trail:#?}");
        match commented_line(text, comment) {
            None => assert!(lines.is_empty(), "lost {context}"),
            Some((number, _)) if lines.contains(&number) => {}
            // An edited item still has one of its names.
            Some((_, line)) => {
                let (_, old) = commented_line(COMMENTED, comment).unwrap();
                let words = |line: &'_ str| {
                    line.split('#')
                        .next()
                        .unwrap()
                        .split(|it: char| !it.is_alphabetic())
                        .map(str::to_owned)
                        .collect::<Vec<_>>()
                };
                let is_related = words(old).iter().any(|word| {
                    !word.is_empty()
                        && !["kind", "label", "timeout", "s"].contains(&&**word)
                        && words(line).contains(word)
                });
                assert!(lines.is_empty() && is_related, "moved {context}");
            }
        }
    }
}

fn a_comment_follows_its_item(sample: Sample) {
    let opened = Rc::new(open(&Link::to(scenario(COMMENTED).unwrap()))).after(Action::Editor(true));
    for seed in sample.campaign(0..240) {
        let (mut state, mut choose, mut trail) = (Rc::clone(&opened), chooser(seed), Vec::new());
        for _ in 0..3 {
            let edit = Dice { state: &state, choose: &mut choose }.edit();
            trail.push(format!("{edit:?}"));
            state = state.after(Action::Edit(edit));
            check(&update_source(COMMENTED, &document_of(state.design())).unwrap(), &trail);
        }
    }
}

property_test!(a_comment_follows_its_item);

#[test]
fn a_cache_takes_along_the_comment_of_the_step_that_it_wraps() {
    let add = Edit::Add { kind: "cache".to_owned(), at: Some("api".to_owned()) };
    let cached = netsplit_session::editor::edit(&scenario(COMMENTED).unwrap(), &add).unwrap();
    let text = update_source(COMMENTED, &cached.document).unwrap();
    let (_, line) = commented_line(&text, "nodes.api.handlers.any.1").unwrap();
    assert!(line.contains("call: db") && !line.contains("cache"), "{text}");
}
