//! Parsed objectives (SLOs): `availability >= 99.9%`, `p99 <= 250ms`, or the name of a verdict.
//!
//! Metrics and verdicts depend on the plan, so the parser receives their names as a [`Catalogue`].

use netsplit_base::params::NameSource;
use netsplit_base::params::{Money, Rate, Ratio, shorten, unknown};
use netsplit_base::result_names::{COMPARISON_SIGNS, result_id, result_names, split_metric_id};
use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;

/// The metrics and verdicts (correctness checks) that an objective (SLO) may refer to.
#[derive(Clone, PartialEq, Debug)]
pub struct Catalogue {
    /// The id and unit of each metric.
    pub metrics: Vec<(&'static str, Unit)>,
    /// The ids of the metrics that can also be measured for a single request type, as in `p99 of search`.
    pub of_types: Vec<&'static str>,
    /// The ids of the verdicts (correctness checks).
    pub verdicts: Vec<&'static str>,
}

impl Catalogue {
    /// The unit of a metric. `id` may name a request type: `p99 of search`.
    pub fn unit_of(&self, id: &str) -> Option<Unit> {
        let (name, _) = split_metric_id(id);
        let mut metrics = self.metrics.iter();
        let (_, unit) = metrics.find(|(metric_id, _)| *metric_id == name)?;
        (name == id || self.of_types.contains(&name)).then_some(*unit)
    }

    /// The id and unit of a metric that is named by its id, its title or an alias. A title may itself contain " of ".
    fn resolve_metric(&self, name: &str) -> Option<(String, Unit)> {
        let id_of = |name| result_id(name, self.metrics.iter().map(|(id, _)| *id));
        let id = if let Some(id) = id_of(name) {
            id.to_owned()
        } else {
            let (metric, request_type) = split_metric_id(name);
            format!("{} of {}", id_of(metric)?, request_type?)
        };
        self.unit_of(&id).map(|unit| (id, unit))
    }
}

/// A parsed objective (SLO): a bound on a metric, or a verdict that must pass.
#[derive(Clone, PartialEq, Debug)]
pub enum Slo {
    /// A metric that must meet a bound.
    Metric {
        /// Name of the metric.
        id: String,
        /// Whether the bound is a minimum or a maximum.
        comparison: Comparison,
        /// The bound, in the base unit of the metric.
        bound: f64,
    },
    /// A verdict (correctness check) that must pass.
    Verdict(String),
}

/// The comparison operator of an objective.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Comparison {
    /// The value must be greater than or equal to the bound.
    AtLeast,
    /// The value must be less than or equal to the bound.
    AtMost,
}

impl Comparison {
    /// Checks `value` against `bound`.
    pub fn holds(self, value: f64, bound: f64) -> CheckOutcome {
        let holds = match self {
            Self::AtLeast => value >= bound,
            Self::AtMost => value <= bound,
        };
        if holds { CheckOutcome::Yes } else { CheckOutcome::No }
    }
}

impl Slo {
    /// The id of its metric or verdict.
    pub fn id(&self) -> &str {
        let (Self::Metric { id, .. } | Self::Verdict(id)) = self;
        id
    }

    /// Parses an objective.
    ///
    /// # Errors
    /// A message that says what was expected and what was found.
    pub fn parse(text: &str, catalogue: &Catalogue) -> Result<Self, String> {
        let Some(operator_start) = text.find(COMPARISON_SIGNS) else {
            let name = text.trim();
            let ids = catalogue.verdicts.iter().copied();
            let id = result_id(name, ids.clone()).ok_or_else(|| {
                let problem = unknown_result_message("verdict", name, ids);
                format!("{problem} (an SLO on a metric looks like \"p99 <= 250ms\")")
            });
            return id.map(|id| Self::Verdict(id.to_owned()));
        };
        let (name, rest) = text.split_at(operator_start);
        let bound_text = rest.trim_start_matches(COMPARISON_SIGNS);
        let operator = &rest[..rest.len() - bound_text.len()];
        let name = name.trim();
        let bound_text = bound_text.trim();
        // The error rate is the complement of availability.
        let (metric, _) = split_metric_id(name);
        let error_rate_suffix = result_id(metric, ["error_rate", "failure_rate"].into_iter())
            .map(|_| &name[metric.len()..]);
        let availability_name = error_rate_suffix.map(|rest| format!("availability{rest}"));
        let (id, unit) = catalogue
            .resolve_metric(availability_name.as_deref().unwrap_or(name))
            .ok_or_else(|| {
                unknown_result_message("metric", name, catalogue.metrics.iter().map(|(id, _)| *id))
            })?;
        let bound = parse_bound(bound_text, unit).ok_or_else(|| {
            let name = shorten(name);
            let example = example_threshold(unit);
            let input = shorten(bound_text);
            format!("expected a threshold for {name} such as {example}, found \"{input}\"")
        })?;
        let (comparison, is_strict) = parse_comparison(operator, bound, unit).ok_or_else(|| {
            let input = shorten(text.trim());
            format!("expected a comparison with <, <=, > or >=, such as \"p99 <= 250ms\", found \"{input}\"")
        })?;
        let (comparison, bound) = match (error_rate_suffix, comparison) {
            (None, _) => (comparison, bound),
            (Some(_), Comparison::AtMost) => (Comparison::AtLeast, complement(bound)),
            (Some(_), Comparison::AtLeast) => (Comparison::AtMost, complement(bound)),
        };
        // `Comparison` has no strict variants and cannot gain any without breaking the API, so a strict bound moves to the adjacent `f64`.
        let bound = match comparison {
            _ if !is_strict => bound,
            Comparison::AtMost => bound.next_down(),
            Comparison::AtLeast => bound.next_up(),
        };
        Ok(Self::Metric { id, comparison, bound })
    }
}

/// The largest value of the percentage metric `id`, as a ratio. Only an error budget can be overspent.
pub fn max_ratio(id: &str) -> f64 {
    if split_metric_id(id).0 == "error_budget" { f64::INFINITY } else { 1.0 }
}

/// Parses a comparison operator into `(comparison, is_strict)`. Equality is accepted only for a bound of 0 or 100%.
fn parse_comparison(operator: &str, bound: f64, unit: Unit) -> Option<(Comparison, bool)> {
    match (operator, bound) {
        ("<" | "<=" | "≤", _) | ("=" | "==", 0.0) => Some((Comparison::AtMost, operator == "<")),
        (">" | ">=" | "≥", _) => Some((Comparison::AtLeast, operator == ">")),
        ("=" | "==", 1.0) if unit == Unit::Share => Some((Comparison::AtLeast, false)),
        _ => None,
    }
}

/// One minus a ratio, without the rounding error of the subtraction.
fn complement(ratio: f64) -> f64 {
    (1e12 - (ratio * 1e12).round()) / 1e12
}

/// Builds the error message for an unknown metric or verdict. Aliases are also candidates for the suggestion.
fn unknown_result_message<'a>(
    noun: &str,
    name: &str,
    ids: impl Iterator<Item = &'a str>,
) -> String {
    let mut known_names: Vec<_> = ids.collect();
    for (alias, id) in result_names() {
        if alias != id && known_names.contains(&id) {
            known_names.push(alias);
        }
    }
    NameSource::Metrics.unknown(noun, name, known_names)
}

/// An example threshold for a metric with this unit, for error messages.
fn example_threshold(unit: Unit) -> &'static str {
    match unit {
        Unit::Share => "99.9%",
        Unit::Seconds => "250ms",
        Unit::PerSecond => "100/s",
        Unit::Count => "3",
        Unit::Times => "1.5x",
        Unit::Dollars => "$100",
    }
}

/// Checks that the request type in a metric id such as `p99 of search` exists.
///
/// # Errors
/// A message that says what was expected and what was found.
pub fn check_type<'a>(
    id: &str,
    mut types: impl Iterator<Item = &'a str> + Clone,
) -> Result<(), String> {
    let (_, Some(request_type)) = split_metric_id(id) else {
        return Ok(());
    };
    let known_types = types.clone();
    if types.any(|name| name == request_type) {
        return Ok(());
    }
    Err(unknown("request type", request_type, known_types))
}

/// Parses a bound, with or without a unit, into the metric's base unit. Negative bounds parse too, so that a notice can report them.
fn parse_bound(text: &str, unit: Unit) -> Option<f64> {
    if let Some(size) = text.strip_prefix('-').filter(|size| !size.starts_with('-')) {
        return parse_bound(size, unit).map(|size| -size);
    }
    let with_unit = match unit {
        Unit::Share => text.parse::<Ratio>().ok().map(|share| share.0),
        Unit::Seconds => text.parse::<Span>().ok().map(Span::as_secs),
        Unit::PerSecond => text.parse::<Rate>().ok().map(|rate| rate.0),
        Unit::Dollars => text.parse::<Money>().ok().map(|money| money.0),
        Unit::Times => text.strip_suffix('x').and_then(|number| number.trim().parse().ok()),
        Unit::Count => None,
    };
    with_unit.or_else(|| text.parse().ok()).filter(|bound: &f64| bound.is_finite())
}
