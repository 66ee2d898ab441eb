//! `validate`: the table of published figures.

use crate::harness::netsplit;

#[test]
#[ignore = "slow: cargo xtask test"]
fn passing_validation_exits_with_0() {
    let output = netsplit(&["validate", "--only", "m/d/1 AT 0.5"]);
    assert_eq!(output.exit_code, 0, "{}{}", output.stdout, output.stderr);
    for part in [
        "expected  measured  tolerance",
        "\nQueues\n",
        "\n  M/D/1 at 0.5\n  Kleinrock 1975",
        "  passed  mean time in system / service time    1.500",
        "Simulated values within tolerance of their reference: 2 of 2.",
    ] {
        assert!(output.stdout.contains(part), "{part}: {}", output.stdout);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn json_output_is_an_array_of_rows() {
    let output = netsplit(&["validate", "--only", "M/D/1 at 0.5: requests", "--json"]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    let rows = output.json();
    let row = rows[0].as_object().expect("a row is an object");
    let names: Vec<_> = row.keys().map(String::as_str).collect();
    let fields = [
        "name",
        "source",
        "expected",
        "measured",
        "samples",
        "standard_error",
        "tolerance",
        "holds",
    ];
    assert!(
        names.len() == fields.len() && fields.iter().all(|name| row.contains_key(*name)),
        "{row:?}"
    );
    assert_eq!((rows.as_array().map(Vec::len), &row["expected"]), (Some(1), &0.25.into()));
}

#[test]
fn a_filter_without_matches_is_refused() {
    let output = netsplit(&["validate", "--only", "nonsense"]);
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{}", output.stderr);
    assert!(
        output.stderr.starts_with("--only: no validation row has \"nonsense\"")
            && output.stderr.contains("the topics are "),
        "{}",
        output.stderr
    );
}

#[test]
fn a_known_miss_is_shown_and_counted() {
    let output = netsplit(&["validate", "--only", "nginx, 2 % of attempts time out"]);
    assert_eq!(output.exit_code, 0, "{}{}", output.stdout, output.stderr);
    for part in ["MISSED  availability (known miss)", "1 of 2. Known misses"] {
        assert!(output.stdout.contains(part), "{part}: {}", output.stdout);
    }
}
