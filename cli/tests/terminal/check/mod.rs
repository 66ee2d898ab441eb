//! `check`: every history format, and every kind of invalid input.

mod corpora;

use std::fs;
use std::io::Write as _;
use std::path::Path;

use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};

use crate::harness::{CliOutput, netsplit, run_with_stdin, write_temp_file};

/// Options that read histories as Knossos does.
const KNOSSOS_FLAGS: [&str; 6] =
    ["--initial", "0", "--nil", "unknown", "--failed-cas", "no-effect"];

fn run_check(history: &str, flags: &[&str]) -> CliOutput {
    run_with_stdin(&[&["check", "-"], flags].concat(), history.as_bytes())
}

/// A history in each format, in which one client writes 1 and then reads the value `read`.
fn history_in_each_format(read: &str) -> [String; 4] {
    let json = format!(
        r#"{{"process": 0, "type": "invoke", "f": "write", "value": 1, "time": 10}}
{{"process": 0, "type": "ok", "f": "write", "value": 1, "time": 20}}
{{"process": 0, "type": "invoke", "f": "read", "value": null, "time": 30}}
{{"process": 0, "type": "ok", "f": "read", "value": {read}, "time": 40}}"#
    );
    let edn = format!(
        "{{:process 0, :type :invoke, :f :write, :value 1}}
{{:process 0, :type :ok, :f :write, :value 1}}
{{:process 0, :type :invoke, :f :read, :value nil}}
{{:process 0, :type :ok, :f :read, :value {read}}}"
    );
    let log = format!(
        "INFO  jepsen.util - 0 :invoke :write 1
INFO  jepsen.util - 0 :ok :write 1
INFO  jepsen.util - 0 :invoke :read nil
INFO  jepsen.util - 0 :ok :read {read}"
    );
    [json, format!("[{edn}]"), edn, log]
}

#[test]
fn the_verdict_decides_the_exit_code() {
    for history in history_in_each_format("1") {
        let output = run_check(&history, &[]);
        assert_eq!((output.exit_code, output.stderr.as_str()), (0, ""), "{history}");
        assert!(output.stdout.starts_with("2 operations, 1 process, 1 key\n"));
        assert_prints(&output, "\nLinearizable: ");
    }
    for history in history_in_each_format("2") {
        let output = run_check(&history, &[]);
        assert_eq!((output.exit_code, output.stderr.as_str()), (1, ""), "{history}");
        assert_prints(&output, "\nNot linearizable: ");
        assert_prints(&output, "but no operation wrote value 2");
    }
}

const STALE_READ: &str = "\
INFO  jepsen.util - 0 :invoke :write 1
INFO  jepsen.util - 0 :ok :write 1
INFO  jepsen.util - 3 :invoke :read nil
INFO  jepsen.util - 1 :invoke :write 2
INFO  jepsen.util - 3 :ok :read 1
INFO  jepsen.util - 1 :ok :write 2
INFO  jepsen.util - 4 :invoke :read nil
INFO  jepsen.util - 4 :ok :read 1";

#[test]
fn a_violation_lists_clients_operations_results_and_times() {
    let output = run_check(STALE_READ, &[]);
    let lines: Vec<_> = output.stdout.lines().collect();
    let header_index = lines.iter().position(|line| line.contains("  result  "));
    let rows: Vec<Vec<&str>> = lines[header_index.unwrap() + 1..]
        .iter()
        .map(|line| line.split("  ").filter(|cell| !cell.is_empty()).collect())
        .map(|cells: Vec<&str>| cells.into_iter().map(str::trim).collect())
        .collect();
    let write_row = ["client 1", "write of 2", "ok", "line 4", "line 6"];
    let read_row = ["client 4", "read", "1", "line 7", "line 8"];
    assert!(rows.iter().any(|cells| *cells == write_row), "{}", output.stdout);
    let last_row = rows.last().unwrap();
    assert_eq!(last_row[..5], read_row, "{}", output.stdout);
    assert_eq!(last_row[5], "<- violation");
}

#[test]
fn json_contains_the_verdict_and_its_operations() {
    let output = run_check(STALE_READ, &["--json"]);
    assert_eq!(output.exit_code, 1);
    let verdict = output.json();
    assert_eq!(verdict["holds"], "no");
    assert_eq!(verdict["model"], "register");
    assert_eq!(
        (&verdict["operations"], &verdict["processes"], &verdict["keys"]),
        (&json!(4), &json!(4), &json!(1))
    );
    let violation = &verdict["violation"];
    let last_index = violation["last"].as_u64().unwrap() as usize;
    assert_eq!(
        violation["operations"][last_index],
        json!({
            "process": "4", "key": null, "f": "read", "type": "ok", "value": 1,
            "invoked": 7, "completed": 8, "line": 7
        })
    );
    let passing_verdict = run_check(&history_in_each_format("1")[0], &["--json"]).json();
    assert_eq!(
        (&passing_verdict["holds"], &passing_verdict["violation"]),
        (&json!("yes"), &Value::Null)
    );
}

#[test]
fn flags_change_how_a_history_is_interpreted() {
    const READ_EVENTS: &str = "\n0 :invoke :read nil\n0 :ok :read 1";
    let nil_read = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read nil";
    let failed_cas = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :cas [1 2]\n0 :fail :cas [1 2]";
    let negative_read = "0 :invoke :read nil\n0 :ok :read -5";
    let append_history = "0 :invoke :write \"a\"\n0 :ok :write \"a\"\n0 :invoke :append \"b\"\n\
                    0 :ok :append \"b\"\n0 :invoke :read nil\n0 :ok :read \"ab\"";
    for (history, options, code) in [
        (nil_read, &[][..], 1),
        (nil_read, &["--nil", "absent"], 1),
        (nil_read, &["--nil", "unknown"], 3),
        (&format!("{nil_read}{READ_EVENTS}"), &["--nil", "unknown"], 0),
        (failed_cas, &[], 1),
        (failed_cas, &["--failed-cas", "observed"], 1),
        (failed_cas, &["--failed-cas", "no-effect"], 3),
        (&format!("{failed_cas}{READ_EVENTS}"), &["--failed-cas", "no-effect"], 0),
        (failed_cas, &["--model", "cas-register"], 1),
        (failed_cas, &["--model", "register"], 2),
        (negative_read, &[], 1),
        (negative_read, &["--initial", "-5"], 0),
        (negative_read, &["--initial=-5"], 0),
        (append_history, &[], 0),
        (append_history, &["--model", "kv"], 0),
        (append_history, &["--model", "cas-register"], 2),
    ] {
        let output = run_check(history, options);
        assert_eq!(output.exit_code, code, "{options:?}\n{history}\n{}", output.stderr);
    }
}

#[test]
fn operations_without_completion_are_of_unknown_outcome() {
    for completion in ["", "0 :info :write :timed-out\n"] {
        for read in ["1", "nil"] {
            let history =
                format!("0 :invoke :write 1\n{completion}2 :invoke :read nil\n2 :ok :read {read}");
            assert_eq!(run_check(&history, &[]).exit_code, 0, "{history}");
        }
    }
}

#[track_caller]
fn assert_prints(output: &CliOutput, expected: &str) {
    assert!(output.stdout.contains(expected), "{}", output.stdout);
}

fn assert_refused(output: &CliOutput, message: &str) {
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{}", output.stderr);
    assert_eq!(output.stderr.lines().count(), 1, "{}", output.stderr);
    assert!(output.stderr.contains(message), "{message}: {}", output.stderr);
    assert!(!output.stderr.contains("panicked"), "{}", output.stderr);
}

#[test]
fn malformed_histories_are_refused() {
    for (name, bytes, message) in [
        ("empty.log", &b""[..], "lines of a jepsen.log, found an empty history"),
        ("blank.edn", b" \n; nothing\n", "found an empty history"),
        (
            "prose.txt",
            b"it went well",
            "line 1: expected JSON objects, EDN operation maps or lines of a jepsen.log, found \"it went well\"",
        ),
        (
            "bytes.edn",
            b"{:process 0}\n\x81",
            "expected UTF-8 or UTF-16 text at line 2, column 1, found the byte 0x81",
        ),
        ("list.json", b"[{\"process\": 0}]", "line 1: this operation has no field type"),
        ("half.json", b"{\"process\": 0,", "line 1: expected a complete JSON object, found"),
        ("half.edn", b"{:process 0", "line 1"),
        ("nobody.edn", b"{:type :invoke, :f :read}", "line 1: this operation has no field process"),
        ("type.edn", b"{:process 0, :type :maybe, :f :read}", "invoke, ok, fail or info"),
        ("f.edn", b"{:process 0, :type :invoke, :f :mix}", "read, write, cas"),
        ("cas.log", b"0 :invoke :cas 3", "expected a pair [expected new], found cas value 3"),
        (
            "end.log",
            b"0 :ok :read 3",
            "line 1: no invocation matches this completion for process 0",
        ),
        ("nemesis.log", b":nemesis :info :start nil", "the history has no operations"),
    ] {
        assert_history_refused(name, bytes, message);
    }
}

/// Asserts that a history is refused from a file and from standard input, and that the error names the source.
fn assert_history_refused(name: &str, bytes: &[u8], message: &str) {
    let path = write_temp_file(name, bytes);
    let output = netsplit(&["check", &path]);
    assert_refused(&output, message);
    assert!(output.stderr.contains(name), "{}", output.stderr);
    let output = run_with_stdin(&["check", "-"], bytes);
    assert_refused(&output, message);
    assert!(output.stderr.contains("standard input"), "{}", output.stderr);
}

#[test]
fn invalid_arguments_are_refused() {
    for (arguments, message) in [
        (&["check"][..], "HISTORY"),
        (
            &["check", "nowhere.edn"],
            "nowhere.edn: file not found; give the path of an existing file, or - for standard input",
        ),
        (&["check", ""], "file not found"),
        (&["check", env!("CARGO_MANIFEST_DIR")], "expected a file, found a directory"),
        (&["check", "-", "--model", "stack"], "expected register or cas-register or kv"),
        (&["check", "-", "--nil", "zero"], "expected absent or unknown"),
        (&["check", "-", "--failed-cas", "lost"], "expected observed or no-effect"),
        (&["check", "-", "--keys", "pairs"], "expected detect or tuples or field or none"),
        (&["check", "-", "--initial", "{:a"], "expected a value, found the end of the text"),
        (&["check", "-", "--seed", "1"], "unexpected argument"),
    ] {
        assert_refused(&netsplit(arguments), message);
    }
}

#[test]
fn an_operation_that_the_model_lacks_is_refused_at_its_line() {
    let history = r#"{"process": 0, "type": "invoke", "f": "read", "time": 1}
{"process": 0, "type": "ok", "f": "read", "value": null, "time": 2}
{"process": 0, "type": "invoke", "f": "cas", "value": [1, 2], "time": 3}"#;
    let output = run_check(history, &["--model", "register"]);
    assert_refused(
        &output,
        "standard input, line 3: expected read or write for model register, found compare-and-set",
    );
}

#[cfg(target_os = "linux")]
#[test]
fn an_oversized_history_is_refused_early() {
    assert_refused(
        &netsplit(&["check", "/dev/zero"]),
        "the input is too large: at most 100000000 bytes",
    );
}

#[test]
fn a_history_cannot_inject_terminal_escapes() {
    let history = r#"{"process": "\u001b[2J\nx", "type": "invoke", "f": "read"}
{"process": "\u001b[2J\nx", "type": "ok", "f": "read", "value": "\u001b[2J"}"#;
    let output = run_check(history, &[]);
    assert_eq!(output.exit_code, 1, "{}", output.stderr);
    assert!(!output.stdout.contains('\x1b'));
}

#[test]
fn help_has_examples() {
    let output = netsplit(&["check", "--help"]);
    assert_eq!(output.exit_code, 0);
    for part in [
        "netsplit check jepsen.log",
        "--initial 0 --nil unknown --failed-cas no-effect",
        "--keys tuples",
        "--read-value result",
        "records in JSON or EDN, one per operation",
        "Exit codes: 0 if the check passed",
    ] {
        assert!(output.stdout.contains(part), "{part}");
    }
}

/// A history of independent keys.
const TUPLE_HISTORY: &str = "\
0 :invoke :write [7 3]
0 :ok :write [7 3]
0 :invoke :read [7 nil]
0 :ok :read [7 3]";

#[test]
fn the_key_layout_is_reported_and_can_be_overridden() {
    let autodetected_output = run_check(TUPLE_HISTORY, &[]);
    assert_eq!(autodetected_output.exit_code, 0, "{}", autodetected_output.stderr);
    let remark = "\nvalues are read as [key value] tuples, because every read is invoked with [key nil]; use --keys none to read them literally\n";
    assert!(autodetected_output.stdout.contains(remark), "{}", autodetected_output.stdout);
    assert!(
        autodetected_output.stdout.contains(" --keys tuples\n"),
        "{}",
        autodetected_output.stdout
    );
    assert_eq!(run_check(TUPLE_HISTORY, &["--json"]).json()["keys_in"], "tuples");
    let explicit_output = run_check(TUPLE_HISTORY, &["--keys", "tuples"]);
    assert_eq!(explicit_output.exit_code, 0, "{}", explicit_output.stderr);
    assert!(!explicit_output.stdout.contains("values are"), "{}", explicit_output.stdout);
    let cas = TUPLE_HISTORY
        .replace("[7 nil]", "[7 [3 4]]")
        .replace(":read", ":cas")
        .replace(":ok :cas [7 3]", ":ok :cas [7 [3 4]]");
    let unkeyed_output = run_check(&cas, &["--keys", "none"]);
    assert!(
        unkeyed_output.stdout.contains("compare-and-set from 7 to [3 4]"),
        "{}",
        unkeyed_output.stdout
    );
    assert_eq!(run_check(&cas, &["--keys", "tuples"]).exit_code, 0);
    assert!(history_in_each_format("1").iter().all(|history| {
        let output = run_check(history, &[]);
        output.stdout.contains(" --keys field\n") && !output.stdout.contains("values are")
    }));
}

#[test]
fn ordering_by_index_is_reported() {
    let event_line = |process: u32, kind: &str, f: &str, value: &str, time: u32, index: u32| {
        format!(
            "{{:process {process} :type :{kind} :f :{f} :value {value} :time {time} :index {index}}}\n"
        )
    };
    let history = event_line(3, "invoke", "write", "4", 900, 10)
        + &event_line(3, "ok", "write", "4", 1500, 11)
        + &event_line(5, "invoke", "read", "nil", 1480, 12)
        + &event_line(5, "ok", "read", "nil", 1600, 13);
    let output = run_check(&history, &[]);
    assert_eq!(output.exit_code, 1, "{}", output.stderr);
    assert_prints(&output, "events are ordered by index, ");
    assert_prints(&output, "had completed at index 11.");
    assert_prints(&output, "index 12 (line 3)  index 13");
    assert_eq!(run_check(&history, &["--json"]).json()["clock"], "index");
}

/// Unix timestamps in nanoseconds have more digits than an `f64` can hold.
#[test]
fn timestamps_keep_full_precision() {
    let event_line = |process: u32, kind: &str, f: &str, value: &str, at: u64| {
        let time = 1_764_409_315_000_000_000 + at;
        format!("{{:process {process} :type :{kind} :f :{f} :value {value} :time {time}}}\n")
    };
    let history = event_line(0, "invoke", "write", "1", 1)
        + &event_line(0, "ok", "write", "1", 2)
        + &event_line(1, "invoke", "read", "nil", 3)
        + &event_line(1, "ok", "read", "nil", 4);
    let output = run_check(&history, &[]);
    for part in ["at 1764409315.000000004 s returned nil", "  1764409315.000000003 s (line 3)"] {
        assert!(output.stdout.contains(part), "{part}: {}", output.stdout);
    }
}

#[test]
fn a_count_of_one_uses_the_singular() {
    let output = run_check("0 :invoke :read nil\n0 :ok :read nil", &[]);
    assert!(output.stdout.starts_with("1 operation, 1 process, 1 key\n"), "{}", output.stdout);
    let expected = "\nLinearizable: 1 operation on one key fits a valid sequential order.\n";
    assert!(output.stdout.contains(expected), "{}", output.stdout);
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(text.as_bytes()).expect("it is in memory");
    encoder.finish().expect("it is in memory")
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn gzip_is_unpacked() {
    let [json, ..] = history_in_each_format("2");
    let (head, tail) = json.split_at(100);
    for bytes in [gzip(&json), [gzip(head), gzip(tail)].concat()] {
        let output = run_with_stdin(&["check", "-"], &bytes);
        assert_eq!((output.exit_code, output.stderr.as_str()), (1, ""));
        let output = netsplit(&["check", &write_temp_file("history.jsonl.gz", &bytes)]);
        assert_prints(&output, "but no operation wrote value 2");
    }
    let valid_gzip = gzip(&json);
    let mut corrupt_gzip = valid_gzip.clone();
    corrupt_gzip[40] ^= 1;
    for bytes in [&valid_gzip[..30], &valid_gzip[..5], &corrupt_gzip, b"\x1f\x8b"] {
        let output = run_with_stdin(&["check", "-"], bytes);
        assert_refused(&output, "standard input: cannot decompress this gzip file");
    }
    let blanks = " ".repeat(100_000_001);
    let output = run_with_stdin(&["check", "-"], &gzip(&blanks));
    assert_refused(&output, "the decompressed file exceeds the limit of 100000000 bytes");
    assert_refused(&run_with_stdin(&["check", "-"], &gzip("")), "found an empty history");
}

/// The history has forty concurrent compare-and-sets, with far too many orders to try. No order is legal, because 8 is written four times and never
/// replaced.
#[test]
#[ignore = "slow: cargo xtask test"]
fn an_intractable_history_is_inconclusive() {
    let calls: Vec<_> = (0..40)
        .map(|client| format!("{client} {{}} :cas [{} {}]\n", client % 8, client * 5 % 9))
        .collect();
    let events_of_type = |kind: &str| calls.concat().replace("{}", kind);
    let output =
        run_check(&(events_of_type(":invoke") + &events_of_type(":ok")), &["--initial", "0"]);
    assert_eq!((output.exit_code, output.stderr.as_str()), (3, ""), "{}", output.stdout);
    assert_prints(&output, "\nInconclusive: ");
}
