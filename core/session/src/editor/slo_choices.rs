//! The SLOs that a design can get by pointing: its metrics by request type and topic, and its checks, with their current values.

use netsplit_analysis::distinct::distinct;
use netsplit_analysis::experiment;
use netsplit_base::params::Issues;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::sort;
use netsplit_base::summary::{Metric, Polarity, Summary};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_scenario::censoring::value_text;
use netsplit_scenario::evaluation::accounting::is_accounting;
use netsplit_scenario::results::Declaration;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::phrase::scope_title;

use crate::session::checks::{checks, outcome_word};

/// The heading and the metric of each column.
type Columns = [(&'static str, &'static str); 3];
const REQUEST_COLUMNS: Columns = [("Availability", "availability"), ("p50", "p50"), ("p99", "p99")];
const EVENT_COLUMNS: Columns =
    [("p99", "event_p99"), ("Consumer lag", "backlog"), ("Lost", "events_lost")];

/// The usual targets of a ratio, in per cent.
const RATIO_TARGETS: [f64; 8] = [99.9, 99.5, 99.0, 95.0, 90.0, 80.0, 50.0, 0.0];

/// A proposed limit is one of these values times a power of ten.
const ROUND_DIGITS: [f64; 4] = [1.0, 2.0, 3.0, 5.0];

/// A table of current values.
#[derive(Clone, PartialEq, Debug)]
pub struct SloTable {
    /// The heading of the rows' names, and then that of each cell.
    pub headings: Vec<&'static str>,
    /// The rows.
    pub rows: Vec<SloRow>,
}

/// A request type, a topic or a check.
#[derive(Clone, PartialEq, Debug)]
pub struct SloRow {
    /// Its name.
    pub name: String,
    /// `None` where the run has measured nothing.
    pub cells: Vec<Option<SloChoice>>,
}

/// One value, and the SLO that a click on it adds.
#[derive(Clone, PartialEq, Debug)]
pub struct SloChoice {
    /// The name of the metric or check.
    pub name: String,
    /// Its value or outcome.
    pub value: String,
    /// The SLO. A metric gets the next round bound that passes.
    pub slo: String,
    /// True if the design already has an SLO on it.
    pub is_set: bool,
}

/// Runs a design that has several topics, and measures each of them.
///
/// # Errors
/// If the design is invalid.
pub fn topic_metrics(document: &Document, seed: u32) -> Result<Vec<Metric>, Issues> {
    let design = experiment::seeds::Design::new(document)?;
    let topics = &design.plan().shape.topics;
    if topics.len() < 2 {
        return Ok(Vec::new());
    }
    let of_topic = |topic| EVENT_COLUMNS.map(|(_, id)| format!("{id} of {topic}"));
    let ids: Vec<_> = topics.iter().flat_map(of_topic).collect();
    Ok(design.run_for(seed, &ids.iter().map(String::as_str).collect::<Vec<_>>()).metrics)
}

/// The tables of a run's requests, events and other results. `of_topics` are its [`topic_metrics`].
pub fn slo_choices(summary: &Summary, of_topics: &[Metric]) -> Vec<SloTable> {
    let metrics: Vec<_> = summary.metrics.iter().chain(of_topics).collect();
    let mut tables = vec![
        scoped_table(summary, &metrics, "Requests", REQUEST_COLUMNS),
        scoped_table(summary, &metrics, "Events", EVENT_COLUMNS),
        SloTable { headings: vec!["Other results", "Now"], rows: other_rows(summary) },
    ];
    tables.retain(|table| !table.rows.is_empty());
    tables
}

/// A row for all work, and one for each request type or topic.
fn scoped_table(
    summary: &Summary,
    metrics: &[&Metric],
    title: &'static str,
    columns: Columns,
) -> SloTable {
    let ids = metrics.iter().map(|metric| split_metric_id(&metric.id));
    let scopes = ids.filter(|(id, _)| columns.iter().any(|(_, column)| column == id));
    let mut scopes = distinct(scopes.map(|(_, scope)| scope));
    sort::by(&mut scopes, Ord::cmp);
    let row = |scope: Option<&str>| SloRow {
        name: scope.map_or_else(|| "All".to_owned(), scope_title),
        cells: Vec::from(columns.map(|(_, id)| {
            let id = scope.map_or_else(|| id.to_owned(), |scope| format!("{id} of {scope}"));
            metric_choice(summary, metrics.iter().find(|metric| metric.id == id)?)
        })),
    };
    SloTable {
        headings: [title].into_iter().chain(columns.map(|(heading, _)| heading)).collect(),
        rows: scopes.into_iter().map(row).collect(),
    }
}

/// The checks, and the other harms to users that the run has.
fn other_rows(summary: &Summary) -> Vec<SloRow> {
    let is_listed = |metric: &&Metric| {
        let is_harm = Declaration::of(&metric.id).is_some_and(|result| result.damage.is_some());
        let id = split_metric_id(&metric.id).0;
        let has_column =
            [REQUEST_COLUMNS, EVENT_COLUMNS].as_flattened().iter().any(|it| it.1 == id);
        is_harm && !has_column && metric.value > Some(0.0)
    };
    let harms = summary.metrics.iter().filter(is_listed);
    let verdicts = summary.verdicts.iter().filter(|verdict| !is_accounting(&verdict.id));
    let verdicts = verdicts.map(|verdict| SloChoice {
        name: verdict.name.clone(),
        value: outcome_word(verdict.holds).to_owned(),
        slo: verdict.id.clone(),
        is_set: has_slo(summary, &verdict.id),
    });
    let choices = verdicts.chain(harms.filter_map(|metric| metric_choice(summary, metric)));
    choices.map(|choice| SloRow { name: choice.name.clone(), cells: vec![Some(choice)] }).collect()
}

fn has_slo(summary: &Summary, id: &str) -> bool {
    checks(summary).iter().any(|check| check.is_slo && check.subject() == id)
}

fn metric_choice(summary: &Summary, metric: &Metric) -> Option<SloChoice> {
    Some(SloChoice {
        name: metric.name.clone(),
        value: value_text(metric)?,
        slo: format!("{} {}", metric.id, passing_bound(metric.unit, metric.better, metric.value?)),
        is_set: has_slo(summary, &metric.id),
    })
}

/// The comparison with the next round bound that `value` meets.
fn passing_bound(unit: Unit, better: Polarity, value: f64) -> String {
    if (unit, better) == (Unit::Share, Polarity::Higher) {
        let target = RATIO_TARGETS.into_iter().find(|target| target / 100.0 <= value);
        return format!(">= {}%", target.unwrap_or_default());
    }
    // Whole millionths keep the rounding errors of repeated multiplication out of the text.
    let powers = std::iter::successors(Some(1.0), |power| Some(power * 10.0)).take(20);
    let mut limits = powers.flat_map(|power| ROUND_DIGITS.map(|digit| digit * power));
    let millionths = limits.find(|limit| *limit >= value * 1e6).filter(|_| value > 0.0);
    match (unit, millionths.unwrap_or_default()) {
        (Unit::Seconds, limit) => format!("<= {}", Span::from_secs(limit / 1e6)),
        (Unit::Share, limit) => format!("<= {}%", limit / 1e4),
        (_, limit) => format!("<= {}", limit / 1e6),
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::summary::CheckOutcome;
    use serde_json::json;

    use super::*;
    use netsplit_scenario::runner;

    fn run(slos: &[&str]) -> (Summary, Vec<SloTable>) {
        let document = Document::from_value(json!({
            "v": 1, "duration": "8s", "slos": slos,
            "requests": { "browse": { "weight": 6 }, "pay": { "weight": 4, "operation": "write" } },
            "nodes": {
                "users": { "kind": "client" },
                "api": { "kind": "service", "handlers": {
                    "browse": [{ "work": "3ms" }, { "publish": "seen", "to": "bus" }],
                    "pay": [{ "work": "40ms" }, { "publish": "paid", "to": "bus" }],
                } },
                "bus": { "kind": "broker", "topics": { "seen": { "to": ["mail"] }, "paid": { "to": ["mail"] } } },
                "mail": { "kind": "service" },
            },
            "workload": { "users": { "loop": "open", "to": "api", "rate": "40/s", "mix": { "requests": ["browse", "pay"] } } },
            "faults": [{ "fault": "errors", "target": "api", "share": "20%", "at": "3s", "duration": "2s" }],
        }))
        .unwrap();
        let summary = runner::run(&document, 1).unwrap().summary;
        let tables = slo_choices(&summary, &topic_metrics(&document, 1).unwrap());
        (summary, tables)
    }

    fn cells(tables: &[SloTable]) -> impl Iterator<Item = &SloChoice> {
        tables.iter().flat_map(|table| &table.rows).flat_map(|row| row.cells.iter().flatten())
    }

    #[test]
    fn every_request_type_and_topic_offers_slos_that_pass() {
        let (_, tables) = run(&[]);
        let names = |table: &SloTable| table.rows.iter().map(|row| &*row.name).collect::<String>();
        assert_eq!([names(&tables[0]), names(&tables[1])], ["AllBrowsePay", "AllPaidSeen"]);
        let slos: Vec<_> = cells(&tables[..2]).map(|choice| choice.slo.as_str()).collect();
        assert_eq!(slos.len(), 18);
        let (checked, ticked) = run(&slos);
        assert!(checked.objectives.iter().all(|slo| slo.holds != CheckOutcome::No), "{slos:?}");
        assert!(cells(&ticked[..2]).all(|choice| choice.is_set));
    }

    #[test]
    fn a_proposed_bound_is_the_next_round_one() {
        for (unit, better, value, bound) in [
            (Unit::Share, Polarity::Higher, 1.0, ">= 99.9%"),
            (Unit::Share, Polarity::Higher, 0.929, ">= 90%"),
            (Unit::Share, Polarity::Lower, 0.034, "<= 5%"),
            (Unit::Seconds, Polarity::Lower, 0.282, "<= 300ms"),
            (Unit::Count, Polarity::Lower, 0.0, "<= 0"),
            (Unit::Count, Polarity::Lower, 61.0, "<= 100"),
        ] {
            assert_eq!(passing_bound(unit, better, value), bound);
        }
    }
}
