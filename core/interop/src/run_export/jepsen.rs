//! Calls to a store as a history of Jepsen: an invocation, and a completion that says what is known of it.
//!
//! ```text
//! {:type :invoke, :f :write, :value [7 3], :process 0, :time 1000000}
//! {:type :ok,     :f :write, :value [7 3], :process 0, :time 2500000}
//! ```
//!
//! Values are pairs of a key and a value, as in `jepsen.independent`. A process has one operation at a time, and whoever does not know how one
//! ended is a new process from then on. Source: the documentation of `jepsen.history`.

use netsplit_analysis::experiment::Run;
use netsplit_analysis::views::Lanes;
use netsplit_base::params::Issue;
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_checker::history::Completion;
use netsplit_engine::observer::Facts;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_model::evaluation::{completion, deciding_history};
use serde_json::{Value, json};

/// An event of the history.
pub(super) struct Event {
    at: Instant,
    kind: &'static str,
    function: &'static str,
    /// The key, and with it nothing, a value, or the expected one with the new one.
    value: Value,
    process: u32,
    /// Why it failed, where that says nothing about the value that was there.
    error: Option<&'static str>,
}

/// The history on which the run's verdict `linearizable` rests, one event a line: a checker of it must agree with the run.
pub(super) fn history(run: &Run, line: fn(&Event) -> String) -> Result<String, Issue> {
    let Some(calls) = deciding_history(&Facts::new(&run.plan, &run.recording)) else {
        return Err(Issue::whole(
            "this run has no calls to a store, so there is no history to export",
        ));
    };
    let is_violated = run.summary.violated().any(|name| name == "linearizable");
    if let Some(why) = run.summary.truncated.as_ref().filter(|_| !is_violated) {
        return Err(Issue::whole(format!(
            "cannot export the history of a truncated run, because it could pass a check that the complete run would fail. {why}"
        )));
    }
    let lines = events(calls.iter()).iter().map(line).collect::<Vec<_>>();
    Ok(lines.join("\n") + "\n")
}

fn events<'a>(calls: impl Iterator<Item = &'a StoreCall>) -> Vec<Event> {
    let mut events = Vec::new();
    let mut processes = Lanes::default();
    for call in calls {
        let end = end(call);
        // Operations that touch at one instant are concurrent, so they need different processes.
        let until = if end == "info" || call.completed == Instant::NEVER {
            Instant::NEVER
        } else {
            call.completed + Span(1)
        };
        let process = processes.give(call.store, call.invoked, until);
        let event = |at, kind, value| Event {
            at,
            kind,
            function: function(call.kind),
            value: json!([call.key, value]),
            process,
            error: None,
        };
        let asked = match call.kind {
            Verb::Read => Value::Null,
            Verb::Write | Verb::Event => known(call.value),
            Verb::CompareAndSet => json!([known(call.expected), known(call.value)]),
        };
        events.push(event(call.invoked, "invoke", asked.clone()));
        if call.completed < Instant::NEVER {
            let found = (end, call.kind) == ("ok", Verb::Read);
            let value = if found { known(call.value) } else { asked };
            let outcome = call
                .outcome
                .filter(|_| end == "fail" && !call.is_conflict());
            events.push(Event {
                error: outcome.map(Outcome::word),
                ..event(call.completed, end, value)
            });
        }
    }
    sort::by_key(&mut events, |event| (event.at, event.kind != "invoke"));
    events
}

fn function(kind: Verb) -> &'static str {
    match kind {
        Verb::Read => "read",
        Verb::Write | Verb::Event => "write",
        Verb::CompareAndSet => "cas",
    }
}

/// The end of a call, as far as its caller knows.
fn end(call: &StoreCall) -> &'static str {
    match completion(call) {
        Completion::Done | Completion::Returned(_) => "ok",
        Completion::Failed | Completion::Mismatch => "fail",
        Completion::Unknown if call.kind == Verb::Read => "fail",
        Completion::Unknown => "info",
    }
}

/// A value; 0 is none.
fn known(value: u32) -> Value {
    if value == 0 {
        Value::Null
    } else {
        value.into()
    }
}

/// An event in EDN.
pub(super) fn edn(event: &Event) -> String {
    let Event {
        at,
        kind,
        function,
        process,
        ..
    } = event;
    let value = form(&event.value);
    let error = event.error.map(|why| format!(", :error \"{why}\""));
    let error = error.unwrap_or_default();
    format!(
        "{{:type :{kind}, :f :{function}, :value {value}, :process {process}, :time {}{error}}}",
        at.0
    )
}

/// A value as EDN writes it.
fn form(value: &Value) -> String {
    match value {
        Value::Null => "nil".to_owned(),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(form).collect::<Vec<_>>().join(" "))
        }
        other => other.to_string(),
    }
}

/// An event in JSON.
pub(super) fn json(event: &Event) -> String {
    let mut line = json!({ "type": event.kind, "f": event.function, "value": event.value, "process": event.process, "time": event.at.0 });
    if let Some(why) = event.error {
        line["error"] = why.into();
    }
    line.to_string()
}
