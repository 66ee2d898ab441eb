//! Tests of Porcupine-style records, which each describe a whole operation.

use super::*;

fn describe_operations(text: &str) -> Vec<String> {
    let history = read_text(text);
    let describe = |operation: &Operation| {
        let key = &history.keys[operation.key as usize];
        format!("{key}: {} {:?}", operation.call, operation.outcome)
    };
    history.operations.iter().map(describe).collect()
}

#[test]
fn porcupine_field_names_are_case_insensitive() {
    let porcupine = r#"{"ClientId":0,"Input":{"Op":1,"Key":"x","Value":"a"},"Call":10,"Output":{},"Return":20}
{"ClientId":1,"Input":{"Op":0,"Key":"x","Value":""},"Call":30,"Output":{"Value":"a"},"Return":40}
{"ClientId":1,"Input":{"Op":2,"Key":"x","Value":"b"},"Call":50,"Output":null,"Return":null}"#;
    let lowercase_text = porcupine.to_lowercase().replace("clientid", "client_id");
    let array = format!("[{}]", porcupine.replace('\n', ",\n"));
    let edn =
        "{:client 0 :input {:op :put :key \"x\" :value \"a\"} :call 10 :output nil :return 20}
{:client 1 :input {:op :get :key \"x\"} :call 30 :output \"a\" :return 40}
{:client 1 :input {:op :append :key \"x\" :value \"b\"} :call 50}";
    for text in [porcupine, &lowercase_text, &array, edn] {
        let expected = [
            "\"x\": write of \"a\" Done",
            "\"x\": read Returned(Text(\"a\"))",
            "\"x\": append of \"b\" Unknown",
        ];
        assert_eq!(describe_operations(text), expected, "{text}");
        let history = read_text(text);
        assert_eq!(
            (history.clock, history.processes),
            (Clock::Nanoseconds, vec!["0".to_owned(), "1".to_owned()])
        );
        assert_eq!(history.operations[1].invoked, Timestamp::nanos(30));
    }
}

/// The outcome of a record with this input and output.
fn record_outcome(input: &str, output: &str) -> Completion {
    let text = format!(r#"{{"client":0,"input":{input},"call":1,"output":{output},"return":2}}"#);
    read_text(&text).operations[0].outcome.clone()
}

#[test]
fn record_outputs_determine_outcomes() {
    let cas = r#"{"op":2,"arg1":1,"arg2":2}"#;
    let returned = |value| Completion::Returned(value);
    for (input, output, expected) in [
        (r#"{"op":"get"}"#, r#"{"value":3}"#, returned(Value::Int(3))),
        (r#"{"op":"read"}"#, "3", returned(Value::Int(3))),
        (r#"{"op":true}"#, "null", returned(Value::Nil)),
        (r#"{"op":0}"#, r#"{"exists":false,"value":0}"#, returned(Value::Nil)),
        (r#"{"op":0}"#, r#"{"exists":true,"ok":false,"value":7}"#, returned(Value::Int(7))),
        (r#"{"op":0}"#, r#"{"unknown":true}"#, Completion::Unknown),
        (r#"{"op":0}"#, r#"{"err":"timeout"}"#, Completion::Unknown),
        (r#"{"op":0}"#, r#"{"err":"OK","value":1}"#, returned(Value::Int(1))),
        (r#"{"op":false,"value":1}"#, r#"{"ok":false}"#, Completion::Done),
        (r#"{"op":1,"arg1":1}"#, r#"{"unknown":true}"#, Completion::Unknown),
        (cas, r#"{"ok":true}"#, Completion::Done),
        (cas, r#"{"ok":false}"#, Completion::Mismatch),
        (cas, "false", Completion::Mismatch),
        (cas, r#"{"error":"precondition failed"}"#, Completion::Mismatch),
        (cas, r#"{"error":"refused"}"#, Completion::Unknown),
        (r#"{"op":"cas","expected":1,"new":2}"#, "true", Completion::Done),
        (r#"{"op":"CompareAndSwap","value":[1,2]}"#, "{}", Completion::Done),
    ] {
        assert_eq!(record_outcome(input, output), expected, "{input} {output}");
    }
}

#[test]
fn a_client_may_have_several_operations_in_flight() {
    let record = |client: &str, op: &str, call: u32, returned_at: u32| {
        format!(
            r#"{{{client}"input":{{"op":"{op}","value":1}},"call":{call},"output":1,"return":{returned_at}}}"#
        )
    };
    let client_field = r#""client":0,"#;
    let sequential_records = record(client_field, "put", 1, 5) + &record(client_field, "get", 5, 9);
    assert_eq!(read_text(&sequential_records).processes, ["0"]);
    let overlapping_records = sequential_records.clone() + &record(client_field, "get", 3, 6);
    let history = read_text(&overlapping_records);
    assert_eq!(history.processes, ["0", "0", "0"]);
    assert_eq!(history.operations[1].invoked.at, 3);
    let anonymous_records = record("", "put", 1, 5) + &record("", "get", 5, 9);
    assert_eq!(read_text(&anonymous_records).processes.len(), 2);
}

#[test]
fn invalid_records_are_rejected() {
    let event = r#"{"process":0,"type":"invoke","f":"read"}"#;
    let read = r#"{"client":0,"input":{"op":"get"},"call":1,"output":3,"return":2}"#;
    for (text, expected_error) in [
        (
            read.replace("\"return\":2", "\"return\":0"),
            "line 1: this operation's return time is earlier than its call time",
        ),
        (
            read.replace("\"call\":1", "\"call\":\"now\""),
            "line 1: expected a non-negative integer (nanoseconds), found call \"now\"",
        ),
        (
            read.replace("\"output\":3,", ""),
            "line 1: a successful read must return a value or nil, but this read completed without output",
        ),
        (
            read.replace("\"output\":3", "\"output\":{}"),
            "line 1: a successful read must return a value or nil, but this read completed without a value in its output",
        ),
        (
            read.replace("\"get\"", "7"),
            "line 1: expected get, put, append, read, write, cas, acquire, release, 0 (get), 1 (put) or 2 (append or cas), found op 7",
        ),
        (
            read.replace("\"op\"", "\"what\""),
            "line 1: this record's input has no op field; set op to get",
        ),
        (
            read.replace("{\"op\":\"get\"}", "3"),
            "line 1: expected an object with op, key and value, found input 3",
        ),
        (format!("{event}\n{read}"), "line 2: the history mixes two formats"),
        (format!("{read}\n{event}"), "line 2: the history mixes two formats"),
        (
            read.replace("\"get\"", "\"cas\""),
            "line 1: expected a pair [expected new], found cas value nil",
        ),
    ] {
        assert!(parse_error(&text).starts_with(expected_error), "{}", parse_error(&text));
    }
}

#[test]
fn records_refuse_tuple_keys_and_take_a_named_read_value() {
    let read = r#"{"client":0,"input":{"op":"get"},"call":1,"output":3,"return":2}"#;
    let tuple_options = ReadOptions { keys: Keys::Tuples, ..ReadOptions::default() };
    let issue = read_with(read.as_bytes(), &tuple_options).unwrap_err().to_string();
    assert!(
        issue.starts_with("line 1: --keys tuples does not apply to Porcupine-style records"),
        "{issue}"
    );
    let read_field_options =
        ReadOptions { read_value: Some("Data".to_owned()), ..ReadOptions::default() };
    let history = read_with_options(
        &read.replace("\"output\":3", "\"output\":{\"data\":3}"),
        &read_field_options,
    )
    .history;
    assert_eq!(history.operations[0].outcome, Completion::Returned(Value::Int(3)));
}
