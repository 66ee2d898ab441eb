//! Tests of `planner::goals`.

use netsplit_base::params::Path;
use netsplit_base::time::Span;
use netsplit_engine::plan::{Comparison, Notice, Slo};

#[test]
fn slos_parse_in_common_notations() {
    let catalogue = netsplit_scenario::runner::catalogue();
    let parse = |text| Slo::parse(text, &catalogue);
    let goal = parse("p99 <= 250ms").unwrap();
    assert_eq!(
        goal,
        Slo::Metric { id: "p99".to_owned(), comparison: Comparison::AtMost, bound: 0.25 }
    );
    assert!(parse("availability >= 99.9%").is_ok());
    assert!(parse("conservation").is_ok());
    for text in [
        "p99",
        "p99 = 5",
        "happiness >= 3",
        "p99 <= soon",
        "p99 <= 5/s",
        "availability >= 99ms",
        "amplification <= nanx",
        "",
    ] {
        assert!(parse(text).unwrap_err().contains("expected"), "{text}");
    }
}

#[test]
fn trivially_true_or_false_slos_are_reported() {
    let catalogue = netsplit_scenario::runner::catalogue();
    let notice = |slo: &str| {
        let goal = Slo::parse(slo, &catalogue).unwrap();
        let path = Path::root().child("objectives");
        Notice::settled(&path, slo, &goal, &catalogue, Span::from_millis(30_000))
    };
    for (slo, expected_message) in [
        ("availability >= 101%", "always fails"),
        ("availability <= -1%", "always fails"),
        ("availability >= 0%", "always passes"),
        ("availability <= 100%", "always passes"),
        ("p99 <= -1ms", "never below 0 ms"),
        ("p99 >= 31s", "always fails"),
        ("p99 <= 30s", "never above 30.0 s"),
        ("goodput >= 0/s", "always passes"),
        ("terms <= -1", "always fails"),
    ] {
        let text = notice(slo).unwrap_or_else(|| panic!("{slo}")).to_string();
        assert!(text.contains(expected_message), "{slo}: {text}");
    }
    for slo in [
        "availability >= 100%",
        "stale_reads <= 0%",
        "p99 <= 29s",
        "terms <= 0",
        "amplification >= 1x",
        "conservation",
    ] {
        assert_eq!(notice(slo), None, "{slo}");
    }
}
