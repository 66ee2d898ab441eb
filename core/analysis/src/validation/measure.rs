//! Expressions that select a measurement of a run.

use netsplit_base::params::{Field, Issues, Kind, Path, shorten};
use netsplit_base::summary::{CheckOutcome, NodeSummary, RouteSummary};
use netsplit_base::time::Span;
use netsplit_engine::observer::{EvaluationContext, quantiles};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::evaluation::{self, requests};
use netsplit_scenario::runner::Run;
use serde_json::{Value, json};

use super::Quantity;

/// An expression that selects a measurement of a run.
///
/// | expression | value |
/// |---|---|
/// | `mean` | a metric, by its id |
/// | `nodes.server.utilisation` | a statistic of a node |
/// | `routes.users->app.rejected` | the attempts on a call, in total or with one outcome |
/// | `latency.p99.9` | a latency percentile of the successful requests in the measurement window |
/// | `latency.over.500ms` | the fraction of those requests that took longer |
/// | `verdicts.littles-law` | 1 if the verdict passed, 0 if it failed; an inconclusive verdict is an error |
/// | `curves.freshness.10ms` | the value of a curve at one of its points |
/// | `a / b` | the ratio of two measurements, or of a measurement to a constant such as `10ms` |
/// | `a - b` | the difference |
/// | `a > b` | 1 if `a` is greater, else 0 |
#[derive(Clone, PartialEq, Debug)]
pub struct Measure {
    /// The expression's source text.
    text: String,
    first_operand: Operand,
    /// The operator and the second operand, if the expression is binary.
    operation: Option<(Operator, Operand)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Operator {
    Ratio,
    Difference,
    More,
}

/// The tolerance for matching a curve's x value: a quarter of a nanosecond.
const X_TOLERANCE: f64 = 0.25e-9;

/// An operand: a measurement or a constant.
#[derive(Clone, PartialEq, Debug)]
enum Operand {
    Constant(f64),
    Metric(String),
    Node(String, NodeStatistic),
    Route(String, RouteStatistic),
    Verdict(&'static str),
    /// A quantile of latencies.
    Quantile(f64),
    /// The fraction of requests that took longer than this.
    Over(Span),
    /// The value of the named curve at this x value.
    Curve(String, f64),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum NodeStatistic {
    Utilisation,
    QueueMean,
    QueueMax,
    Throughput,
    TimeInNode,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum RouteStatistic {
    Attempts,
    Originals,
    Ended(Outcome),
}

impl Measure {
    /// Parses an expression.
    ///
    /// # Errors
    /// A message with the expected form and the text found.
    pub fn parse(text: &str) -> Result<Self, String> {
        let operators =
            [(" / ", Operator::Ratio), (" - ", Operator::Difference), (" > ", Operator::More)];
        let operands = operators.iter().find_map(|(symbol, operator)| {
            let (first, second) = text.split_once(symbol)?;
            Some((first, Some((*operator, second))))
        });
        let (first, second) = operands.unwrap_or((text, None));
        let second = second.map(|(operator, text)| Ok((operator, Operand::parse(text)?)));
        Ok(Self {
            text: text.to_owned(),
            first_operand: Operand::parse(first)?,
            operation: second.transpose().map_err(|problem: String| problem)?,
        })
    }

    /// Evaluates the expression on a run.
    ///
    /// # Errors
    /// If the run lacks the measurement.
    pub fn read(&self, run: &Run) -> Result<f64, String> {
        let first = self.first_operand.evaluate(run)?;
        let Some((operator, second)) = &self.operation else {
            return Ok(first);
        };
        let second = second.evaluate(run)?;
        match operator {
            Operator::Ratio if second == 0.0 => Err(format!("{} divides by zero", self.text)),
            Operator::Ratio => Ok(first / second),
            Operator::Difference => Ok(first - second),
            Operator::More => Ok(f64::from(u8::from(first > second))),
        }
    }
}

impl Operand {
    fn parse(text: &str) -> Result<Self, String> {
        let text = text.trim();
        if let Ok(constant) = Quantity::parse(text) {
            return Ok(Self::Constant(constant.value));
        }
        if evaluation::metrics().any(|metric| metric.id == text) {
            return Ok(Self::Metric(text.to_owned()));
        }
        let (group, rest) = text.split_once('.').unwrap_or((text, ""));
        let (name, statistic) = rest.rsplit_once('.').unwrap_or((rest, ""));
        match group {
            "nodes" => Ok(Self::Node(name.to_owned(), NodeStatistic::parse(statistic)?)),
            "routes" => Ok(Self::Route(name.to_owned(), RouteStatistic::parse(statistic)?)),
            "verdicts" => {
                let ids = evaluation::verdicts().map(|verdict| (verdict.id, verdict.id));
                let ids: Vec<_> = ids.collect();
                Ok(Self::Verdict(find_by_name(rest, &ids)?))
            }
            "latency" => parse_latency_operand(rest),
            "curves" => {
                let (id, at) = rest.split_once('.').unwrap_or((rest, ""));
                Ok(Self::Curve(id.to_owned(), Quantity::parse(at)?.value))
            }
            _ => {
                let metrics: Vec<_> = evaluation::metrics().map(|metric| metric.id).collect();
                let metrics = metrics.join(", ");
                Err(format!(
                    "expected a metric ({metrics}) or a path under nodes, routes, latency, curves or verdicts, found \"{}\"",
                    shorten(text)
                ))
            }
        }
    }

    fn evaluate(&self, run: &Run) -> Result<f64, String> {
        let summary = &run.summary;
        match self {
            Self::Constant(value) => Ok(*value),
            Self::Metric(id) => {
                let value = summary.metric(id).and_then(|metric| metric.value);
                value.ok_or_else(|| format!("{id} has no value in this run"))
            }
            Self::Node(name, statistic) => {
                let node = summary.nodes.iter().find(|node| node.node == *name);
                let node = node.ok_or_else(|| missing_error("node", name))?;
                let value = statistic.value_in(node);
                value.ok_or_else(|| format!("node {name} does not report this metric"))
            }
            Self::Route(name, statistic) => {
                let route = summary.routes.iter().find(|route| route.route == *name);
                let route = route.ok_or_else(|| missing_error("call", name))?;
                Ok(statistic.value_in(route) as f64)
            }
            Self::Verdict(id) => {
                let verdict = summary.verdicts.iter().find(|verdict| verdict.id == *id);
                let verdict = verdict.ok_or_else(|| missing_error("verdict", id))?;
                match verdict.holds {
                    CheckOutcome::Yes => Ok(1.0),
                    CheckOutcome::No => Ok(0.0),
                    CheckOutcome::Undecided => {
                        Err(format!("{id} is inconclusive: {}", verdict.says))
                    }
                }
            }
            Self::Quantile(share) => {
                let [quantile] = quantiles(&mut success_latencies(run), [*share]);
                let quantile = quantile.ok_or("no request in this run got a response")?;
                Ok(quantile.as_secs())
            }
            Self::Over(bound) => fraction_over(&success_latencies(run), *bound),
            Self::Curve(id, at) => {
                let curve = summary.curves.iter().find(|curve| curve.id == *id);
                let curve = curve.ok_or_else(|| missing_error("curve", id))?;
                let matches_x = |point: &&(f64, f64)| (point.0 - at).abs() <= X_TOLERANCE;
                let point = curve.points.iter().find(matches_x);
                point
                    .map(|(_, value)| *value)
                    .ok_or_else(|| format!("curve {id} has no data point at the requested x value"))
            }
        }
    }
}

fn missing_error(kind: &str, name: &str) -> String {
    format!("this run has no {kind} \"{}\"", shorten(name))
}

/// Reads the text after `latency.`.
fn parse_latency_operand(text: &str) -> Result<Operand, String> {
    if let Some(bound) = text.strip_prefix("over.") {
        return bound.parse().map(Operand::Over);
    }
    let percent = text.strip_prefix('p').and_then(|text| text.parse().ok());
    let percent = percent.filter(|percent: &f64| (0.0..=100.0).contains(percent));
    let quantile_operand = percent.map(|percent| Operand::Quantile(percent / 100.0));
    quantile_operand.ok_or_else(|| {
        format!(
            "expected a percentile such as p99.9 or a threshold such as over.500ms, found \"{}\"",
            shorten(text)
        )
    })
}

/// Latencies of the successful requests of the measured window.
fn success_latencies(run: &Run) -> Vec<Span> {
    requests::of_successes(EvaluationContext::new(&run.plan, &run.recording).measured())
}

fn fraction_over(latencies: &[Span], bound: Span) -> Result<f64, String> {
    if latencies.is_empty() {
        return Err("no request in this run got a response".to_owned());
    }
    let slow_count = latencies.iter().filter(|latency| **latency > bound).count();
    Ok(slow_count as f64 / latencies.len() as f64)
}

impl NodeStatistic {
    const NAMES: [(&'static str, Self); 5] = [
        ("utilisation", Self::Utilisation),
        ("queue_mean", Self::QueueMean),
        ("queue_max", Self::QueueMax),
        ("throughput", Self::Throughput),
        ("time_in_node", Self::TimeInNode),
    ];

    fn parse(text: &str) -> Result<Self, String> {
        find_by_name(text, &Self::NAMES)
    }

    fn value_in(self, node: &NodeSummary) -> Option<f64> {
        match self {
            Self::Utilisation => node.utilisation,
            Self::QueueMean => Some(node.queue_mean),
            Self::QueueMax => Some(f64::from(node.queue_max)),
            Self::Throughput => Some(node.throughput),
            Self::TimeInNode => node.time_in_node,
        }
    }
}

impl RouteStatistic {
    fn parse(text: &str) -> Result<Self, String> {
        let counts = [("attempts", Self::Attempts), ("originals", Self::Originals)];
        let outcomes = Outcome::ALL.map(|outcome| (outcome.word(), Self::Ended(outcome)));
        find_by_name(text, &[&counts[..], &outcomes].concat())
    }

    fn value_in(self, route: &RouteSummary) -> u64 {
        match self {
            Self::Attempts => route.attempts,
            Self::Originals => route.originals,
            Self::Ended(outcome) => route.outcomes[outcome as usize],
        }
    }
}

/// Finds the item with this name.
fn find_by_name<T: Copy>(text: &str, choices: &[(&'static str, T)]) -> Result<T, String> {
    let choice = choices.iter().find(|(name, _)| *name == text);
    choice.map(|(_, value)| *value).ok_or_else(|| {
        let names: Vec<_> = choices.iter().map(|(name, _)| *name).collect();
        let found = shorten(text);
        format!("expected one of {}, found \"{found}\"", names.join(", "))
    })
}

impl Field for Measure {
    const KIND: Kind = Kind::Text;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let text = String::read(value, path, issues)?;
        let result = Self::parse(&text);
        result.map_err(|problem| issues.add(path, problem)).ok()
    }

    fn write(&self) -> Value {
        Value::from(self.text.as_str())
    }

    fn schema() -> Value {
        json!({ "type": "string", "examples": ["mean / 10ms"] })
    }
}
