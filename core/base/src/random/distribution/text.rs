//! Text form of distributions: `75ms + exp(5ms)`.

use super::{Distribution, MAX_DURATION};
use crate::params::shorten;
use crate::time::Span;
use std::fmt;
use std::str::FromStr;

/// Maximum depth of nested mixtures: deeper text is refused, so that no input can exhaust the stack.
const MAX_DEPTH: u32 = 4;

/// The expected form of a duration, for error messages.
const DURATION_SYNTAX: &str = "a time such as 250ms, 1.5s or 2min";

/// The name of each distribution function, with an example of its syntax.
pub(super) const FUNCTION_EXAMPLES: [(&str, &str); 7] = [
    ("uniform", "uniform(5ms, 10ms)"),
    ("exp", "exp(5ms)"),
    ("normal", "normal(10ms, 2ms)"),
    ("lognormal", "lognormal(p50=20ms, p99=90ms)"),
    ("pareto", "pareto(50ms, 1.5)"),
    ("mix", "mix(95%: exp(5ms), 5%: pareto(50ms, 1.5))"),
    ("quantiles", "quantiles(0%: 1ms, 50%: 5ms, 100%: 200ms)"),
];

impl FromStr for Distribution {
    type Err = String;

    /// Parses any syntax that [`Distribution`] lists, ignoring whitespace between tokens.
    ///
    /// # Errors
    ///
    /// Returns a message that says what was expected and what was found.
    fn from_str(text: &str) -> Result<Self, String> {
        let distribution = parse_distribution(text, 0)?;
        distribution.check()?;
        Ok(distribution)
    }
}

/// Parses a duration, a function, or a duration plus a function.
fn parse_distribution(text: &str, depth: u32) -> Result<Distribution, String> {
    let text = text.trim();
    if !text.starts_with(|character: char| character.is_ascii_digit()) {
        return parse_function(text, depth);
    }
    let Some((offset, rest)) = text.split_once('+') else {
        return parse_duration(text).map(Distribution::Constant);
    };
    let offset = parse_duration(offset)?;
    let rest = parse_function(rest.trim(), depth)?;
    Ok(Distribution::Shifted { offset, rest: Box::new(rest) })
}

/// Parses a function name with arguments, as in [`FUNCTION_EXAMPLES`].
fn parse_function(text: &str, depth: u32) -> Result<Distribution, String> {
    let call = text.strip_suffix(')').and_then(|call| call.split_once('('));
    let (name, argument_text) = call.ok_or_else(|| parse_error(text, &expected_syntax(text)))?;
    let arguments = split_arguments(argument_text);
    Ok(match (name.trim_end(), arguments.as_slice()) {
        ("uniform", [low, high]) => {
            Distribution::Uniform { low: parse_duration(low)?, high: parse_duration(high)? }
        }
        ("exp", [mean]) => Distribution::Exponential { mean: parse_duration(mean)? },
        ("normal", [mean, sd]) => {
            Distribution::Normal { mean: parse_duration(mean)?, sd: parse_duration(sd)? }
        }
        ("lognormal", [p50, p99]) => Distribution::Lognormal {
            p50: parse_named_duration("p50", p50)?,
            p99: parse_named_duration("p99", p99)?,
        },
        ("pareto", [minimum, alpha]) => {
            Distribution::Pareto { minimum: parse_duration(minimum)?, alpha: parse_number(alpha)? }
        }
        ("mix", parts) => {
            let child_depth = next_depth(depth)?;
            Distribution::Mixture(parse_pairs(parts, |part| parse_distribution(part, child_depth))?)
        }
        ("quantiles", points) => Distribution::Quantiles(parse_pairs(points, parse_duration)?),
        _ => return Err(parse_error(text, &expected_syntax(text))),
    })
}

/// The expected syntax for an error message: an example of the function that `text` names, or examples of all functions if it names none.
fn expected_syntax(text: &str) -> String {
    let starts_with_call =
        |name: &str| text.strip_prefix(name).is_some_and(|rest| rest.trim_start().starts_with('('));
    match FUNCTION_EXAMPLES.iter().find(|(name, _)| starts_with_call(name)) {
        Some((_, form)) => (*form).to_owned(),
        None => format!(
            "a time such as 250ms, {}, or 75ms + exp(5ms)",
            FUNCTION_EXAMPLES.map(|(_, form)| form).join(", ")
        ),
    }
}

/// Splits at the commas outside parentheses.
fn split_arguments(argument_text: &str) -> Vec<&str> {
    let mut depth = 0_i64;
    argument_text
        .split(|c| {
            depth += i64::from(c == '(') - i64::from(c == ')');
            c == ',' && depth == 0
        })
        .collect()
}

/// Parses pairs such as `95%: exp(5ms)`.
fn parse_pairs<T>(
    pairs: &[&str],
    parse_value: impl Fn(&str) -> Result<T, String>,
) -> Result<Vec<(f64, T)>, String> {
    let parse_pair = |pair: &&str| {
        let (percentage, value) = pair
            .split_once(':')
            .ok_or_else(|| parse_error(pair, "a percentage and a value, such as 95%: 5ms"))?;
        Ok((parse_percentage(percentage)?, parse_value(value)?))
    };
    pairs.iter().map(parse_pair).collect()
}

fn parse_duration(text: &str) -> Result<Span, String> {
    match text.parse() {
        Ok(span) if span <= MAX_DURATION => Ok(span),
        Ok(_) => Err(parse_error(text, "a time of at most 1h")),
        Err(_) => Err(parse_error(text, DURATION_SYNTAX)),
    }
}

/// Parses a named duration, as in `p50=20ms`.
fn parse_named_duration(name: &str, text: &str) -> Result<Span, String> {
    match text.split_once('=') {
        Some((label, span)) if label.trim() == name => parse_duration(span),
        _ => Err(parse_error(
            text,
            &format!("{name}= and a time, as in lognormal(p50=20ms, p99=90ms)"),
        )),
    }
}

/// Parses a finite decimal number without a sign or an exponent.
fn parse_number(text: &str) -> Result<f64, String> {
    let parse_error = || parse_error(text, "a number such as 1.5");
    let is_unsigned_decimal = text.trim().chars().all(|c| c.is_ascii_digit() || c == '.');
    is_unsigned_decimal.then(|| text.trim().parse().ok()).flatten().ok_or_else(parse_error)
}

/// Parses a percentage into a fraction.
fn parse_percentage(text: &str) -> Result<f64, String> {
    let parse_error = || parse_error(text, "a percentage such as 95%");
    let number = text.trim().strip_suffix('%').ok_or_else(parse_error)?;
    parse_number(number).map_err(|_| parse_error())?;
    // The exponent shifts the decimal point before rounding; dividing by 100 would not always give the nearest number.
    format!("{}e-2", number.trim()).parse().map_err(|_| parse_error())
}

/// A ratio as a percentage, printed by shifting its decimal point: multiplying by 100 would print 7.000000000000001%.
struct Percentage(f64);

impl fmt::Display for Percentage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let digits = self.0.to_string();
        let (integer_part, fraction) = digits.split_once('.').unwrap_or((&digits, ""));
        let fraction = format!("{fraction:0<2}");
        let (units, decimals) = fraction.split_at(2);
        let units = format!("{integer_part}{units}");
        let units = units.trim_start_matches('0');
        let decimal_point = if decimals.is_empty() { "" } else { "." };
        write!(f, "{}{decimal_point}{decimals}%", if units.is_empty() { "0" } else { units })
    }
}

impl fmt::Display for Distribution {
    /// Writes the canonical text, which parses back to an equal distribution.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Constant(value) => write!(f, "{value}"),
            Self::Uniform { low, high } => write!(f, "uniform({low}, {high})"),
            Self::Exponential { mean } => write!(f, "exp({mean})"),
            Self::Normal { mean, sd } => write!(f, "normal({mean}, {sd})"),
            Self::Lognormal { p50, p99 } => write!(f, "lognormal(p50={p50}, p99={p99})"),
            Self::Pareto { minimum, alpha } => write!(f, "pareto({minimum}, {alpha})"),
            Self::Mixture(parts) => write_pairs(f, "mix", parts),
            Self::Shifted { offset, rest } => write!(f, "{offset} + {rest}"),
            Self::Quantiles(points) => write_pairs(f, "quantiles", points),
        }
    }
}

fn write_pairs(
    f: &mut fmt::Formatter<'_>,
    name: &str,
    pairs: &[(f64, impl fmt::Display)],
) -> fmt::Result {
    write!(f, "{name}(")?;
    for (index, (ratio, value)) in pairs.iter().enumerate() {
        let separator = if index == 0 { "" } else { ", " };
        write!(f, "{separator}{}: {value}", Percentage(*ratio))?;
    }
    write!(f, ")")
}

/// Formats a parse error, shortening long input.
pub(super) fn parse_error(input: &str, expected: &str) -> String {
    format!("expected {expected}, found \"{}\"", shorten(input.trim()))
}

/// Increments the nesting depth, or fails beyond [`MAX_DEPTH`].
pub(super) fn next_depth(depth: u32) -> Result<u32, String> {
    if depth == MAX_DEPTH {
        return Err(format!(
            "expected `mix(...)` distributions nested at most {MAX_DEPTH} levels deep, found deeper nesting"
        ));
    }
    Ok(depth + 1)
}
