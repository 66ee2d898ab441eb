//! `validate`: compares simulation results with published figures and closed-form results.

use netsplit_analysis::validation::{Figure, Reference, Row, TOPICS, Topic};
use netsplit_base::params::{Issue, Issues};
use netsplit_engine::plan::RunLimits;
use rayon::prelude::*;

use crate::arguments::{Validate, run_limits};
use crate::output;
use crate::progress::Progress;
use crate::source;
use crate::table::Table;

/// A reference to measure, and its topic.
struct ValidationTask<'a> {
    topic: &'a Topic,
    reference: Reference,
}

/// Measures the selected references. Returns true if all figures pass, apart from known misses.
///
/// # Errors
/// If no row matches `--only`, or the output cannot be written.
pub(super) fn validate(validate: &Validate) -> Result<bool, Issues> {
    let topics = if let Some(file) = &validate.rows {
        vec![Topic::parse(&source::read_text(file)?)?]
    } else {
        let built_in = TOPICS.iter().map(|source| Topic::parse(source.text));
        built_in.collect::<Result<_, _>>()?
    };
    let tasks = select_tasks(&topics, &validate.only.to_lowercase());
    if tasks.is_empty() {
        return Err(no_match_error(&topics, &validate.only).into());
    }
    let results = measure_references(&tasks)?;
    if validate.json {
        let rows: Vec<_> = results.iter().flatten().collect();
        output::print_json(&rows)?;
    } else {
        output::print(&output::sanitize(&format_results(&tasks, &results)))?;
    }
    Ok(results.iter().flatten().all(|row| row.holds || row.is_known_miss()))
}

/// Selects the reference figures whose topic, name or source contains `only`.
fn select_tasks<'a>(topics: &'a [Topic], only: &str) -> Vec<ValidationTask<'a>> {
    let matches_filter = |text: &str| text.to_lowercase().contains(only);
    let matching_task = |topic: &'a Topic, reference: &Reference| {
        let matches_reference = matches_filter(&topic.title) || matches_filter(&reference.source);
        let matches_figure = |figure: &Figure| matches_filter(&reference.title(figure));
        let mut reference = reference.clone();
        reference.figures.retain(|figure| matches_reference || matches_figure(figure));
        (!reference.figures.is_empty()).then_some(ValidationTask { topic, reference })
    };
    let topic_tasks = |topic: &'a Topic| {
        let references = topic.references.iter();
        references.filter_map(move |reference| matching_task(topic, reference))
    };
    topics.iter().flat_map(topic_tasks).collect()
}

fn no_match_error(topics: &[Topic], only: &str) -> Issue {
    let titles: Vec<_> = topics.iter().map(|topic| topic.title.as_str()).collect();
    Issue::new(
        "--only".to_owned(),
        format!(
            "no validation row has \"{only}\" in its name, source or topic; the topics are {}",
            titles.join(", ")
        ),
    )
}

/// Measures the references on all cores, and returns the rows of each.
fn measure_references(tasks: &[ValidationTask<'_>]) -> Result<Vec<Vec<Row>>, Issues> {
    let run_count = tasks.iter().map(|task| task.reference.runs as usize).sum();
    let progress = Progress::bar("validating", run_count, "runs");
    let limits = run_limits();
    tasks.par_iter().map(|task| measure_reference(task, limits, &progress)).collect()
}

fn measure_reference(
    task: &ValidationTask<'_>,
    limits: RunLimits,
    progress: &Progress,
) -> Result<Vec<Row>, Issues> {
    let ValidationTask { topic, reference } = task;
    let samples = (1..=reference.runs)
        .map(|run| progress.run_step(|| topic.sample_within(reference, run, limits)));
    Ok(reference.rows(&samples.collect::<Result<Vec<_>, _>>()?))
}

/// Formats the results as a table that lists each reference with its source and figures.
fn format_results(tasks: &[ValidationTask<'_>], results: &[Vec<Row>]) -> String {
    let mut lines = results_table(tasks, results).lines().into_iter();
    let mut text = format!("{}\n", lines.next().unwrap_or_default());
    let mut current_topic = None;
    for (task, rows) in tasks.iter().zip(results) {
        if current_topic.replace(&task.topic.title) != Some(&task.topic.title) {
            text.extend(["\n", &task.topic.title, "\n"]);
        }
        let Reference { name, source, .. } = &task.reference;
        text.extend(["\n  ", name, "\n  ", source, "\n"]);
        let result_lines = lines.by_ref().take(rows.len());
        text.extend(result_lines.flat_map(|line| [line, "\n".to_owned()]));
    }
    text + "\n" + &format_summary(results)
}

fn results_table(tasks: &[ValidationTask<'_>], results: &[Vec<Row>]) -> Table {
    let mut table = Table::new(2..7);
    table.add_row(&["", "", "expected", "measured", "tolerance", "error", "runs"]);
    for (task, rows) in tasks.iter().zip(results) {
        for (figure, row) in task.reference.figures.iter().zip(rows) {
            let cells = row.shown();
            table.add_row(&[
                match (row.holds, row.is_known_miss()) {
                    (true, _) => "passed",
                    (false, true) => "MISSED",
                    (false, false) => "FAILED",
                },
                &figure.name,
                &cells.expected,
                &cells.measured,
                &cells.tolerance,
                &cells.standard_error,
                &row.samples.to_string(),
            ]);
        }
    }
    table
}

fn format_summary(results: &[Vec<Row>]) -> String {
    let rows = || results.iter().flatten();
    let passed_count = rows().filter(|row| row.holds).count();
    let misses_note = match rows().filter(|row| !row.holds && row.is_known_miss()).count() {
        0 => String::new(),
        count => format!(" Known misses, which do not affect the exit code: {count}."),
    };
    format!(
        "Simulated values within tolerance of their reference: {passed_count} of {}.{misses_note}\n",
        rows().count()
    )
}
