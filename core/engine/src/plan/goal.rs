//! Objectives, read: `availability >= 99.9%`, `p99 <= 250ms`, or the name of a verdict.
//!
//! Metrics and verdicts are made of recordings, which know the plan: it gets their names handed in, as a catalogue.

use netsplit_base::params::{Money, Rate, Share, shorten, unknown};
use netsplit_base::summary::Holds;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;

/// The metrics and verdicts that an objective may name.
#[derive(Clone, PartialEq, Debug)]
pub struct Catalogue {
    /// Metrics, each with its unit.
    pub metrics: Vec<(&'static str, Unit)>,
    /// Those of them that may be asked of one type of requests: `p99 of search`.
    pub of_types: Vec<&'static str>,
    /// Verdicts.
    pub verdicts: Vec<&'static str>,
}

impl Catalogue {
    /// Unit of a metric, also of one of a type of requests.
    pub fn unit_of(&self, id: &str) -> Option<Unit> {
        let (name, _) = parts(id);
        let mut metrics = self.metrics.iter();
        let (_, unit) = metrics.find(|(known, _)| *known == name)?;
        (name == id || self.of_types.contains(&name)).then_some(*unit)
    }
}

/// Name of a metric, and the type of requests that it is of, if it is of one.
fn parts(id: &str) -> (&str, Option<&str>) {
    match id.split_once(" of ") {
        Some((name, kind)) => (name, Some(kind)),
        None => (id, None),
    }
}

/// An objective, read.
#[derive(Clone, PartialEq, Debug)]
pub enum Goal {
    /// A metric on one side of a bound.
    Metric {
        /// Name of the metric.
        id: String,
        /// Side of the bound.
        comparison: Comparison,
        /// The bound, in the base unit of the metric.
        bound: f64,
    },
    /// A verdict that must hold.
    Verdict(String),
}

/// A side of a bound.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Comparison {
    /// At least.
    AtLeast,
    /// At most.
    AtMost,
}

impl Comparison {
    /// Whether a value is on this side of a bound.
    pub fn holds(self, value: f64, bound: f64) -> Holds {
        let holds = match self {
            Self::AtLeast => value >= bound,
            Self::AtMost => value <= bound,
        };
        if holds { Holds::Yes } else { Holds::No }
    }
}

impl Goal {
    /// Reads an objective.
    ///
    /// # Errors
    /// A sentence that says what was found and what is allowed.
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

/// Checks that the type of requests is there that a metric is of.
///
/// # Errors
/// A sentence that says what was found and what is allowed.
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

/// A bound as people write it, in the base unit of the metric: with its unit, or as a plain number. One below zero is read as
/// well, so that it can be said that no run gets there.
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
