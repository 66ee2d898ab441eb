//! Exports store calls as a Jepsen history of invocations and completions.
//!
//! ```text
//! {:type :invoke, :f :write, :value [7 3], :process 0, :time 1000000}
//! {:type :ok,     :f :write, :value [7 3], :process 0, :time 2500000}
//! ```
//!
//! Values are key-value pairs, as in `jepsen.independent`. A process represents a user and runs one operation at a time. After an unknown outcome, or
//! when operations overlap, the user gets an extra process, whose `session` field names the user's first process.
//!
//! If the run checks session guarantees and its requests differ from the store's calls, the requests are added as `end-to-end` events. They belong to
//! the nemesis, so other checkers do not treat them as client operations. Source: the documentation of `jepsen.history`.

use std::collections::BTreeMap;

use netsplit_base::lanes::Lanes;
use netsplit_base::params::Issue;
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_checker::history::Completion;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_scenario::evaluation::{completion, deciding_history, session_history, users_of};
use netsplit_scenario::runner::Run;
use serde_json::{Value, json};

/// An event of the history.
pub(super) struct Event {
    at: Instant,
    kind: &'static str,
    function: &'static str,
    /// A pair of the key and its operand: null, a value, or the expected and new values of a compare-and-set.
    value: Value,
    process: u32,
    /// The session id, which is the number of the user's first process. Omitted for that process.
    session: Option<u32>,
    is_end_to_end: bool,
    /// True if the event carries the `write-order` field, which declares that writes are ordered in real time.
    declares_order: bool,
    /// The cause of a failure, unless it is a compare-and-set mismatch.
    error: Option<&'static str>,
}

/// Exports the history that the run's consistency verdicts checked, one event per line. Checking the export gives the same verdicts.
pub(super) fn export_history(
    run: &Run,
    format_event: fn(&Event) -> String,
) -> Result<String, Issue> {
    let facts = EvaluationContext::new(&run.plan, &run.recording);
    let mut requests = session_history(&facts).filter(|requests| !requests.is_empty());
    let Some(calls) = deciding_history(&facts).or_else(|| requests.take()) else {
        return Err(Issue::whole(
            "this run has no calls to a store, so there is no history to export",
        ));
    };
    let is_violated = run.summary.violated().any(|name| name == "linearizable");
    if let Some(reason) = run.summary.truncated.as_ref().filter(|_| !is_violated) {
        return Err(Issue::whole(format!(
            "cannot export the history of a truncated run, because it could pass a check that the complete run would fail. {reason}"
        )));
    }
    let mut history = history_events(run, &calls, false);
    if let Some(first_event) = history.first_mut() {
        first_event.declares_order = true;
    }
    let client_view = |call: &StoreCall| StoreCall { store: 0, attempts: 0, ..*call };
    if let Some(requests) = requests
        .filter(|requests| requests.iter().map(client_view).ne(calls.iter().map(client_view)))
    {
        history.extend(history_events(run, &requests, true));
    }
    sort::by_key(&mut history, |event| (event.at, event.kind != "invoke"));
    Ok(history.iter().map(format_event).collect::<Vec<_>>().join("\n") + "\n")
}

fn history_events(run: &Run, calls: &[StoreCall], is_end_to_end: bool) -> Vec<Event> {
    let users = users_of(&run.recording, calls);
    let user_count = users.iter().max().map_or(0, |last| last + 1);
    let mut events = Vec::new();
    let mut extra_processes = BTreeMap::new();
    let mut lanes: BTreeMap<u32, Lanes> = BTreeMap::new();
    for (call, user) in calls.iter().zip(users) {
        let completion_kind = completion_type(call);
        // An operation that starts exactly when another ends is concurrent with it, so the two need different processes.
        let busy_until = if completion_kind == "info" || call.completed == Instant::NEVER {
            Instant::NEVER
        } else {
            call.completed + Span(1)
        };
        let next_process = user_count + extra_processes.len() as u32;
        let process = match lanes.entry(user).or_default().give(0, call.invoked, busy_until) {
            0 => user,
            lane => *extra_processes.entry((user, lane)).or_insert(next_process),
        };
        let event = |at, kind, value| Event {
            at,
            kind,
            function: function_name(call.kind),
            value: json!([call.key, value]),
            process,
            session: (process != user).then_some(user),
            is_end_to_end,
            declares_order: false,
            error: None,
        };
        let argument = match call.kind {
            Verb::Read => Value::Null,
            Verb::Write | Verb::Event => value_or_null(call.value),
            Verb::CompareAndSet => json!([value_or_null(call.expected), value_or_null(call.value)]),
        };
        events.push(event(call.invoked, "invoke", argument.clone()));
        if call.completed < Instant::NEVER {
            let is_successful_read = (completion_kind, call.kind) == ("ok", Verb::Read);
            let value = if is_successful_read { value_or_null(call.value) } else { argument };
            let outcome = call.outcome.filter(|_| completion_kind == "fail" && !call.is_conflict());
            events.push(Event {
                error: outcome.map(Outcome::word),
                ..event(call.completed, completion_kind, value)
            });
        }
    }
    events
}

fn function_name(kind: Verb) -> &'static str {
    match kind {
        Verb::Read => "read",
        Verb::Write | Verb::Event => "write",
        Verb::CompareAndSet => "cas",
    }
}

/// The completion type that the caller observed: `ok`, `fail` or `info`.
fn completion_type(call: &StoreCall) -> &'static str {
    match completion(call) {
        Completion::Done | Completion::Returned(_) => "ok",
        Completion::Failed | Completion::Mismatch => "fail",
        Completion::Unknown if call.kind == Verb::Read => "fail",
        Completion::Unknown => "info",
    }
}

/// A stored value as JSON; 0 means absent and becomes null.
fn value_or_null(value: u32) -> Value {
    if value == 0 { Value::Null } else { value.into() }
}

/// Formats an event as EDN.
pub(super) fn format_edn(event: &Event) -> String {
    let Event { at, kind, function, process, .. } = event;
    let value = edn_value(&event.value);
    let error = event.error.map(|reason| format!(", :error \"{reason}\""));
    let error = error.unwrap_or_default();
    let session = event.session.map(|id| format!(", :session {id}"));
    let order = if event.declares_order { ", :write-order :real-time" } else { "" };
    let session = session.unwrap_or_default();
    let time = at.0;
    let line = format!(
        "{{:type :{kind}, :f :{function}, :value {value}, :process {process}{session}, :time {time}{error}{order}}}"
    );
    if event.is_end_to_end {
        return format!(
            "{{:type :info, :f :request, :process :nemesis, :time {time}, :end-to-end {line}}}"
        );
    }
    line
}

/// Formats a JSON value as EDN.
fn edn_value(value: &Value) -> String {
    match value {
        Value::Null => "nil".to_owned(),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(edn_value).collect::<Vec<_>>().join(" "))
        }
        other => other.to_string(),
    }
}

/// Formats an event as JSON.
pub(super) fn format_json(event: &Event) -> String {
    let mut line = json!({ "type": event.kind, "f": event.function, "value": event.value, "process": event.process, "time": event.at.0 });
    if let Some(reason) = event.error {
        line["error"] = reason.into();
    }
    if event.declares_order {
        line["write-order"] = "real-time".into();
    }
    if let Some(session_id) = event.session {
        line["session"] = session_id.into();
    }
    if event.is_end_to_end {
        line = json!({ "type": "info", "f": "request", "process": "nemesis", "time": event.at.0, "end-to-end": line });
    }
    line.to_string()
}
