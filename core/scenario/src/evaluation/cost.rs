//! The cost of the running instances.

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, always, no_note,
};

use super::replica_counts::mean_monthly_price;

/// The cost of the running instances.
pub(super) const COST: Observer = Observer { metrics: &METRICS, ..Observer::NONE };

const METRICS: [MetricDefinition; 2] = [
    MetricDefinition {
        id: "cost",
        name: "Cost",
        unit: Unit::Dollars,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Total monthly price of all instances. If the number of replicas changes, the monthly cost is averaged over the measurement window.",
        applies: always,
        measure: |facts| Some(mean_monthly_price(facts)),
        note: no_note,
    },
    MetricDefinition {
        id: "cost_per_million",
        name: "Cost per million requests",
        unit: Unit::Dollars,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Cost of serving one million successful requests, based on this run's monthly cost and goodput.",
        applies: always,
        measure: cost_per_million,
        note: no_note,
    },
];

fn cost_per_million(facts: &EvaluationContext<'_>) -> Option<f64> {
    const SECONDS_PER_MONTH: f64 = 730.0 * 3600.0;
    let goodput = super::requests::goodput(facts).filter(|goodput| *goodput > 0.0)?;
    Some(mean_monthly_price(facts) / (goodput * SECONDS_PER_MONTH) * 1e6)
}
