//! Parsed objectives (SLOs): `availability >= 99.9%`, `p99 <= 250ms`, or the name of a verdict.
//!
//! Metrics and verdicts depend on the plan, so the parser receives their names as a [`Catalogue`].

use netsplit_base::params::{Money, Rate, Share, shorten, unknown};
use netsplit_base::summary::Holds;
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
        let (name, _) = parts(id);
        let mut metrics = self.metrics.iter();
        let (_, unit) = metrics.find(|(known, _)| *known == name)?;
        (name == id || self.of_types.contains(&name)).then_some(*unit)
    }
}

/// Splits an id such as `p99 of search` into its metric and optional request type.
fn parts(id: &str) -> (&str, Option<&str>) {
    match id.split_once(" of ") {
        Some((name, kind)) => (name, Some(kind)),
        None => (id, None),
    }
}

/// A parsed objective (SLO): a bound on a metric, or a verdict that must pass.
#[doc(alias = "SLO")]
#[derive(Clone, PartialEq, Debug)]
pub enum Goal {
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
    pub fn holds(self, value: f64, bound: f64) -> Holds {
        let holds = match self {
            Self::AtLeast => value >= bound,
            Self::AtMost => value <= bound,
        };
        if holds { Holds::Yes } else { Holds::No }
    }
}

impl Goal {
    /// Parses an objective.
    ///
    /// # Errors
    /// A message that says what was expected and what was found.
    pub fn parse(text: &str, catalogue: &Catalogue) -> Result<Self, String> {
        let refuse = |expected: &str, found: &str| {
            format!("expected {expected}, found \"{}\"", shorten(found.trim()))
        };
        let split = [(">=", Comparison::AtLeast), ("<=", Comparison::AtMost)]
            .into_iter()
            .find_map(|(sign, comparison)| {
                text.split_once(sign)
                    .map(|(id, bound)| (id.trim(), comparison, bound.trim()))
            });
        match split {
            Some((id, comparison, bound)) => {
                let unit = catalogue.unit_of(id).ok_or_else(|| {
                    unknown("metric", id, catalogue.metrics.iter().map(|(id, _)| *id))
                })?;
                let bound = magnitude(bound, unit).ok_or_else(|| {
                    refuse(
                        &format!("a threshold for {id} such as {}", example(unit)),
                        bound,
                    )
                })?;
                Ok(Self::Metric {
                    id: id.to_owned(),
                    comparison,
                    bound,
                })
            }
            None if catalogue.verdicts.contains(&text.trim()) => {
                Ok(Self::Verdict(text.trim().to_owned()))
            }
            _ if text.contains(['<', '>', '=']) => Err(refuse(
                "a comparison with <= or >=, such as \"p99 <= 250ms\"",
                text,
            )),
            _ => {
                let problem = unknown("verdict", text.trim(), catalogue.verdicts.iter().copied());
                Err(format!(
                    "{problem} (an SLO on a metric looks like \"p99 <= 250ms\")"
                ))
            }
        }
    }
}

/// A threshold as it is written for a metric of this unit.
fn example(unit: Unit) -> &'static str {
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
    let (_, Some(kind)) = parts(id) else {
        return Ok(());
    };
    let known = types.clone();
    if types.any(|name| name == kind) {
        return Ok(());
    }
    Err(unknown("request type", kind, known))
}

/// Parses a bound, with or without a unit, into the metric's base unit. Negative bounds parse too, so that a notice can report them.
fn magnitude(text: &str, unit: Unit) -> Option<f64> {
    if let Some(size) = text.strip_prefix('-').filter(|size| !size.starts_with('-')) {
        return magnitude(size, unit).map(|size| -size);
    }
    let with_unit = match unit {
        Unit::Share => text.parse::<Share>().ok().map(|share| share.0),
        Unit::Seconds => text.parse::<Span>().ok().map(Span::as_secs),
        Unit::PerSecond => text.parse::<Rate>().ok().map(|rate| rate.0),
        Unit::Dollars => text.parse::<Money>().ok().map(|money| money.0),
        Unit::Times => text
            .strip_suffix('x')
            .and_then(|number| number.trim().parse().ok()),
        Unit::Count => None,
    };
    with_unit
        .or_else(|| text.parse().ok())
        .filter(|bound: &f64| bound.is_finite())
}
