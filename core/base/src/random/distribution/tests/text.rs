//! Tests the text form of distributions: round trips, errors and limits.

use super::super::text::FUNCTION_EXAMPLES;
use super::*;

#[test]
fn canonical_text_round_trips() {
    for text in EXAMPLE_DISTRIBUTIONS {
        assert_eq!(parse_distribution(text).to_string(), text);
    }
    for weight in [0.07, 0.29, 0.57, 1e-9, 0.123_456_789_012_345_67, 1.0 / 3.0] {
        let mixture = Distribution::Mixture(vec![
            (weight, Distribution::Constant(Span(1))),
            (1.0 - weight, Distribution::Constant(Span(2))),
        ]);
        assert_eq!(parse_distribution(&mixture.to_string()), mixture, "{mixture}");
    }
}

#[test]
fn parsing_ignores_whitespace() {
    for (input, canonical) in [
        (" uniform( 5 ms,10ms ) ", "uniform(5ms, 10ms)"),
        ("lognormal(p50 = 20ms,p99= 90ms)", "lognormal(p50=20ms, p99=90ms)"),
        ("75ms+exp (5ms)", "75ms + exp(5ms)"),
        ("mix(7 %:exp(5ms),93%:1ms)", "mix(7%: exp(5ms), 93%: 1ms)"),
        ("mix(050.0%: 1ms, 50%: 2ms)", "mix(50%: 1ms, 50%: 2ms)"),
    ] {
        assert_eq!(parse_distribution(input).to_string(), canonical);
    }
}

#[test]
fn invalid_distributions_are_rejected_with_an_explanation() {
    for (text, expected_fragment) in [
        ("", "250ms"),
        ("5", "time such as"),
        ("-5ms", "250ms"),
        ("2h", "at most 1h"),
        ("exp", "exp(5ms)"),
        ("exp(5)", "time such as"),
        ("exp()", "time such as"),
        ("exp(5ms", "exp(5ms)"),
        ("exp(5ms))", "time such as"),
        ("exp(5ms, 6ms)", "expected exp(5ms)"),
        ("exp(0s)", "mean above zero"),
        ("exp(2h)", "at most 1h"),
        ("exp(2000h)", "at most 1h"),
        ("gamma(1ms)", "pareto(50ms, 1.5)"),
        ("uniform(10ms, 5ms)", "minimum no greater than the maximum"),
        ("normal(10ms, 0s)", "deviation above zero"),
        ("lognormal(20ms, 90ms)", "p50="),
        ("lognormal(p50=20ms, p99=20ms)", "larger p99"),
        ("pareto(50ms, 0.01)", "0.1 to 100"),
        ("pareto(50ms, 1e1)", "number such as 1.5"),
        ("pareto(50ms, inf)", "number such as 1.5"),
        ("pareto(50ms, -1)", "number such as 1.5"),
        ("mix(95%: exp(5ms), 6%: 1ms)", "add up to 100%"),
        ("mix(100%: exp(5ms), 0%: 1ms)", "above 0%"),
        ("mix(exp(5ms), 1ms)", "percentage"),
        ("mix(0.5: exp(5ms), 0.5: 1ms)", "percentage such as 95%"),
        ("mix(50%: exp(5ms), 50%: exp(0s))", "mean above zero"),
        ("mix()", "percentage"),
        ("5ms + 6ms", "pareto(50ms, 1.5)"),
        ("5ms + 6ms + exp(1ms)", "pareto(50ms, 1.5)"),
        ("2h + exp(1ms)", "at most 1h"),
        ("quantiles(0%: 1ms)", "from 0% to 100%"),
        ("quantiles(0%: 1ms, 99%: 2ms)", "from 0% to 100%"),
        ("quantiles(0%: 1ms, 50%: 9ms, 100%: 2ms)", "non-decreasing"),
        ("quantiles(0%: 1ms, 50%: 2ms, 50%: 3ms, 100%: 4ms)", "increase"),
        ("é(5ms)", "250ms"),
    ] {
        let error = text.parse::<Distribution>().unwrap_err();
        assert!(error.starts_with("expected ") && error.contains(", found "), "{text}: {error}");
        assert!(error.contains(expected_fragment), "{text}: {error}");
    }
}

#[test]
fn size_and_depth_are_limited() {
    let nested_mixture =
        |levels| format!("{}exp(1ms){}", "mix(100%: ".repeat(levels), ")".repeat(levels));
    assert_eq!(
        parse_distribution(&nested_mixture(4)).quantile(0.5),
        parse_distribution("exp(1ms)").quantile(0.5)
    );
    assert!(
        nested_mixture(5)
            .parse::<Distribution>()
            .unwrap_err()
            .contains("nested at most 4 levels deep")
    );
    assert!(
        nested_mixture(100_000)
            .parse::<Distribution>()
            .unwrap_err()
            .contains("nested at most 4 levels deep")
    );
    let wide_mixture = |parts: usize| {
        format!("mix({})", vec![format!("{}%: 1ms", 100.0 / parts as f64); parts].join(", "))
    };
    assert_eq!(parse_distribution(&wide_mixture(32)).component_count(), 32);
    assert!(
        wide_mixture(33)
            .parse::<Distribution>()
            .unwrap_err()
            .contains("components or quantiles, found 33")
    );
    let error = format!("exp({})", "é".repeat(1000)).parse::<Distribution>().unwrap_err();
    assert!(error.len() < 300, "{error}");
}

/// The input is corrupted by deleting or duplicating parts of it.
#[test]
fn corrupted_text_never_panics_the_parser() {
    for text in EXAMPLE_DISTRIBUTIONS {
        for (index, character) in text.char_indices() {
            let (before, after) = (&text[..index], &text[index + character.len_utf8()..]);
            for corrupted_text in [
                format!("{before}{after}"),
                format!("{before}{character}{character}{after}"),
                before.to_owned(),
            ] {
                if let Ok(distribution) = corrupted_text.parse::<Distribution>() {
                    assert_eq!(
                        parse_distribution(&distribution.to_string()),
                        distribution,
                        "{corrupted_text}"
                    );
                }
            }
        }
    }
}

/// Error messages show an example of every form, so each example must parse.
#[test]
fn the_examples_in_error_messages_parse() {
    for (_, form) in FUNCTION_EXAMPLES {
        parse_distribution(form);
    }
}
