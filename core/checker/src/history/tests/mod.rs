//! Tests of the history parsers on every format, and on malformed files.

mod completions;
mod diagnosis;
mod keys;
mod order;
mod records;
mod values;

use netsplit_base::params::Issue;

use super::*;

fn read_text(text: &str) -> History {
    read(text.as_bytes()).unwrap_or_else(|issue| panic!("{issue}\n{text}"))
}

fn read_with_options(text: &str, options: &ReadOptions) -> ReadHistory {
    read_with(text.as_bytes(), options).unwrap_or_else(|issue| panic!("{issue}\n{text}"))
}

fn parse_error(text: &str) -> String {
    match read(text.as_bytes()) {
        Ok(history) => panic!("read as {history:?}"),
        Err(issue) => issue.to_string(),
    }
}

/// The same three operations in every format.
const SAMPLE_FILES: [&str; 5] = [
    r#"{"process":0,"type":"invoke","f":"write","value":3}
{"process":1,"type":"invoke","f":"read"}

{"process":0,"type":"ok","f":"write","value":3,"other":[{}]}
{"process":"nemesis","type":"info","f":"start"}
{"process":1,"type":"ok","f":"read","value":3}
{"process":1,"type":"invoke","f":"cas","value":[3,4]}
{"process":1,"type":"info","f":"cas","value":[3,4]}"#,
    "; a comment
[{:process 0, :type :invoke, :f :write, :value 3} {:process 1, :type :invoke, :f :read, :value nil}
 {:process 0, :type :ok, :f :write, :value 3, :other #{1 \\a 2.5}}
 {:process :nemesis, :type :info, :f :start, :value \"cut \\\"n1\\\"\"} #_ ignored
 {:process 1 :type :ok :f :read :value 3}
 {:process 1 :type :invoke :f :cas :value [3 4]}]",
    "{:process 0, :type :invoke, :f :write, :value 3}
{:process 1, :type :invoke, :f :read, :value nil}
#jepsen.history.Op{:process 0, :type :ok, :f :write, :value 3}
{:process 1, :type :ok, :f :read, :value 3}
{:process 1, :type :invoke, :f :cas, :value [3 4]}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :fail, :f :read, :value nil}",
    "INFO  jepsen.util - 0\t:invoke\t:write\t3
INFO  jepsen.util - 1\t:invoke\t:read\tnil
INFO  jepsen.core - something else
INFO  jepsen.util - 0\t:ok\t:write\t3
INFO  jepsen.util - :nemesis\t:info\t:start\tnil
INFO  jepsen.util - 1\t:ok\t:read\t3
INFO  jepsen.util - 1\t:invoke\t:cas\t[3 4]
INFO  jepsen.util - 1\t:info\t:cas\t:timed-out",
    "\u{feff}({:process 0, :type :invoke, :f :put, :value 3}
{:process 1, :type :invoke, :f :get, :value nil}
{:process 0, :type :ok, :f :put, :value 3}
{:process 1, :type :ok, :f :get, :value 3}
{:process 1, :type :invoke, :f :cas, :value [3 4]})",
];

#[test]
fn all_formats_parse_to_the_same_history() {
    for text in SAMPLE_FILES {
        let history = read_text(text);
        let descriptions: Vec<_> = history.operations[..3]
            .iter()
            .map(|operation| (operation.process, operation.call.to_string(), &operation.outcome))
            .collect();
        assert_eq!(history.clock, Clock::Lines);
        assert_eq!(history.processes, ["0", "1"]);
        assert_eq!(descriptions[0], (0, "write of 3".to_owned(), &Completion::Done), "{text}");
        assert_eq!(descriptions[1], (1, "read".to_owned(), &Completion::Returned(Value::Int(3))));
        assert_eq!(
            descriptions[2],
            (1, "compare-and-set from 3 to 4".to_owned(), &Completion::Unknown)
        );
        assert_eq!(history.operations[2].known(), None);
    }
}

/// Invalid files, each with its error message.
const INVALID_FILES: [(&str, &str); 23] = [
    (
        "",
        "expected JSON objects, EDN operation maps or lines of a jepsen.log, found an empty history",
    ),
    (
        "; nothing",
        "expected JSON objects, EDN operation maps or lines of a jepsen.log, found an empty history",
    ),
    (
        "\n\nhello",
        "line 3: expected JSON objects, EDN operation maps or lines of a jepsen.log, found \"hello\"",
    ),
    ("[]", "the history has no operations; it needs at least one invocation"),
    (
        "[{\"process\": 0},\n{\"process\"",
        "line 2: expected a complete JSON array, found \"{\"process\"\" (EOF while parsing an object)",
    ),
    (
        "[{\"process\": 0}, 3]",
        "line 1: this operation has no field type; every operation needs process, type and f",
    ),
    (
        "\n{\"process\": 0\n{\"process\": 0}",
        "line 2: expected a complete JSON object, found \"{\"process\": 0\" (expected `,` or `}`)",
    ),
    (
        "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n3",
        "line 2: expected a JSON object, found \"3\" (invalid type: integer `3`, expected an object)",
    ),
    (
        "{\"process\":0,\"process\":1}",
        "line 1: the field process appears twice in this operation; remove one",
    ),
    (
        "{\"process\": 0}",
        "line 1: this operation has no field type; every operation needs process, type and f",
    ),
    ("{\"process\": [0], \"type\": 1}", "line 1: expected a number or a name, found process [0]"),
    (
        "{\"process\":0,\"type\":\"start\",\"f\":\"read\"}",
        "line 1: expected invoke, ok, fail or info, found type \"start\"",
    ),
    (
        "{\"process\":0,\"type\":\"ok\",\"f\":\"txn\"}",
        "line 1: expected read, write, cas, get, put, append, acquire or release, found f \"txn\"",
    ),
    (
        "{\"process\":0,\"type\":\"invoke\",\"f\":\"cas\",\"value\":3}",
        "line 1: expected a pair [expected new], found cas value 3",
    ),
    (
        "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"time\":-1}",
        "line 1: expected a non-negative integer (nanoseconds), found time -1",
    ),
    (
        "{:process 0 :type :invoke :f :append :value []}",
        "line 1: expected a string or a number, found append value []",
    ),
    (
        "[{:process 0 :type :invoke :f :read}\n{:process 1",
        "line 2: expected a value, found the end of the text",
    ),
    (
        "[{:process 0 :type :invoke :f :read}\n",
        "line 2: expected \"]\" to close the collection opened on line 1, found the end of the text",
    ),
    ("[1 2]", "line 1: expected a map such as {:process 0, ...}, found 1"),
    (
        "{:process \"a\n",
        "line 2: expected a closing quote for the string that starts on line 1, found the end of the file",
    ),
    (
        "{:process 0} ]",
        "line 1: this operation has no field type; every operation needs process, type and f",
    ),
    ("#", "line 1: expected a value, found the end of the text"),
    ("#_", "line 1: expected a value, found the end of the text"),
];

#[test]
fn parse_errors_name_the_line() {
    let invoke = r#"{"process":0,"type":"invoke","f":"read"}"#;
    for (text, expected) in INVALID_FILES {
        assert_eq!(parse_error(text), expected, "{text}");
    }
    let completion_line = r#"{"process":0,"type":"ok","f":"read","value":1}"#;
    assert_eq!(
        parse_error(&format!("{completion_line}\n{invoke}")),
        "line 1: no invocation matches this completion for process 0, which has no operation in flight"
    );
    let write = completion_line.replace("read", "write");
    assert!(parse_error(&format!("{invoke}\n{write}")).starts_with(
        "line 2: no invocation matches this completion for process 0, which has a different"
    ));
}

#[test]
fn hostile_files_produce_an_error_message() {
    let deeply_nested = |open: &str| open.repeat(200_000);
    for text in [
        deeply_nested("["),
        deeply_nested("{"),
        deeply_nested("("),
        deeply_nested("#"),
        deeply_nested("#_"),
        deeply_nested("#a "),
        deeply_nested("{\"a\":"),
        deeply_nested("[{:a "),
    ] {
        assert!(parse_error(&text).len() < 300);
    }
    for bytes in [&b"\xff\xfe\x00"[..], b"{\"process\":0}\n\xc3", b"\x00\x01", b"{:a \"\\u12"] {
        assert!(read(bytes).is_err());
    }
    let issue = read(&vec![b' '; LARGEST + 1]).unwrap_err();
    assert_eq!(issue.problem, "expected a history of at most 100000000 bytes, found 100000001");
    let name = "x".repeat(100_000);
    assert!(
        parse_error(&format!("{{\"process\":0,\"type\":\"{name}\",\"f\":\"read\"}}")).len() < 300
    );
}

/// A file that is truncated anywhere, or has any byte replaced, never causes a panic.
#[test]
fn corrupt_files_never_panic() {
    for text in SAMPLE_FILES {
        for offset in 0..text.len() {
            let _ = read(&text.as_bytes()[..offset]).is_ok();
            for byte in [b'"', b'[', b'}', b'\\', b'#', 0, 0x80] {
                let mut bytes = text.as_bytes().to_vec();
                bytes[offset] = byte;
                let _ = read(&bytes).is_ok();
            }
        }
    }
}

#[test]
fn binary_files_are_rejected_with_their_format() {
    for (bytes, name) in [
        (&b"\x1f\x8b\x08\0"[..], "a gzip file"),
        (b"\x28\xb5\x2f\xfd", "a Zstandard file"),
        (b"PK\x03\x04", "a ZIP archive"),
        (b"\xff\xfe{\0", "UTF-16 text"),
    ] {
        let issue = read(bytes).unwrap_err().to_string();
        assert_eq!(issue, format!("line 1: expected UTF-8 text, found {name}"));
    }
}

/// The line number of a multi-line entry is that of its first line.
#[test]
fn json_entries_may_span_lines() {
    let line =
        |kind: &str| format!("{{\"process\":0,\"type\":\"{kind}\",\"f\":\"write\",\"value\":3}}");
    let invoke = line("invoke");
    let ok = line("ok");
    let multiline = |text: &str| text.replace(',', ",\n");
    for (text, source) in [
        (format!("[{invoke},{ok}]"), 1),
        (format!("[\n{invoke},\n{ok}\n]\n"), 2),
        (format!("[{},{}]", multiline(&invoke), multiline(&ok)), 1),
        (format!("\n{}\n\n{}", multiline(&invoke), multiline(&ok)), 2),
        (format!("{invoke}{ok}"), 1),
    ] {
        let history = read_text(&text);
        assert_eq!(history.operations.len(), 1, "{text}");
        assert_eq!(history.operations[0].source, source, "{text}");
        assert_eq!(history.operations[0].outcome, Completion::Done, "{text}");
    }
    let invalid_text = format!("[{},\n{}]", multiline(&invoke), invoke.replace("write", "mix"));
    assert!(parse_error(&invalid_text).starts_with(
        "line 5: expected read, write, cas, get, put, append, acquire or release, found f \"mix\""
    ));
}

#[test]
fn a_successful_read_requires_a_value() {
    let text = r#"{"process":0,"type":"invoke","f":"read"}
{"process":0,"type":"ok","f":"read","result":3}"#;
    assert_eq!(
        parse_error(text),
        "line 2: a successful read must return a value or nil, but this read completed without value; if the result is in another field, pass that field's name to --read-value"
    );
    let with_read_field =
        |name: &str| ReadOptions { read_value: Some(name.to_owned()), ..ReadOptions::default() };
    let history = read_with_options(text, &with_read_field("result")).history;
    assert_eq!(history.operations[0].outcome, Completion::Returned(Value::Int(3)));
    let issue = read_with(text.as_bytes(), &with_read_field("answer")).unwrap_err();
    assert!(issue.to_string().contains("read completed without answer"), "{issue}");
    let edn =
        "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :result :a :value 7}";
    let history = read_with_options(edn, &with_read_field("result")).history;
    let expected = Completion::Returned(Value::Form(":a".to_owned()));
    assert_eq!(history.operations[0].outcome, expected);
    let log = "0 :invoke :read nil\n0 :ok :read";
    assert!(parse_error(log).starts_with(
        "line 2: a successful read must return a value or nil, but this read completed without value"
    ));
    let issue = read_with(log.as_bytes(), &with_read_field("result")).unwrap_err();
    assert!(
        issue.to_string().starts_with("line 1: --read-value needs a JSON or EDN history"),
        "{issue}"
    );
    assert_eq!(read_text("0 :invoke :read nil\n0 :ok :read nil").operations.len(), 1);
}
