//! The SLO thresholds that probably do not mean what they say.

use netsplit_engine::plan::Slo;
use netsplit_scenario::runner::bounds::ambiguous_bound;
use netsplit_scenario::runner::catalogue;

fn reason(want: &str) -> Option<String> {
    ambiguous_bound(want, &Slo::parse(want, &catalogue()).unwrap())
}

#[test]
fn an_ambiguous_bound_gets_spellings_that_are_accepted() {
    for (want, expected) in [
        ("p99 < 200", "has no unit; write `p99 < 200ms` or `p99 < 200s`."),
        ("p99 of pay<=0.5", "write `p99 of pay<=0.5ms` or `p99 of pay<=0.5s`."),
        ("error_rate < 1", "write `error_rate < 1%` or `error_rate < 100%`."),
        ("error_rate ≤ 0.01", "write `error_rate ≤ 0.01%` or `error_rate ≤ 1%`."),
        ("availability >= 99.9", "write `availability >= 99.9%`."),
        ("availability >= 999", "such as `availability >= 99.9%`."),
        ("availability >= 101%", "is above 100%; write a percentage"),
        ("error_rate < 150 %", "such as `error_rate < 1%`."),
        ("error_budget <= 150", "write `error_budget <= 150%` or"),
    ] {
        let text = reason(want).expect(want);
        assert!(text.contains(expected), "{text}");
        for line in text.split('`').skip(1).step_by(2) {
            assert_eq!(reason(line), None, "{want}");
        }
    }
}

#[test]
fn a_bound_with_one_reading_is_accepted() {
    for want in [
        "p99 < 200ms",
        "availability >= 0.999",
        "availability >= 1",
        "availability >= 100%",
        "error_rate <= 0",
        "duplicates <= 3",
        "goodput >= 100",
        "error_budget <= 150%",
        "linearizable",
    ] {
        assert_eq!(reason(want), None, "{want}");
    }
}
