//! Runs the design and the baseline on the same seeds, and tests their differences for significance.

use netsplit_analysis::distinct::distinct;
use netsplit_analysis::experiment::lower_bounds::LowerBounds;
use netsplit_analysis::experiment::seeds::{self, Domain, Estimate, PairedComparison, RunResults};
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_scenario::censoring::bound_prefix;
use netsplit_session::race::numbers::DOES_NOT_APPLY;
use yew::prelude::*;

use super::samples::Samples;
use super::sweep::truncation_warning;
use super::{
    StudyCardProps, format_margin, is_zero, shell_quote, status_with_button, use_links,
    use_scroll_into_view, use_task,
};
use crate::evidence::value::format_difference;
use crate::ui::copy::Snippet;

/// The number of seeds on which each design runs.
const SEED_COUNT: u32 = 30;

#[component]
pub(crate) fn Check(props: &StudyCardProps) -> Html {
    let study = &props.study;
    let links = use_links(study);
    let is_current = study.was_started_with(&props.design, props.baseline.as_ref());
    let task_handle =
        use_task(study.number, || Samples::new(study.designs(), SEED_COUNT), is_current);
    let samples = task_handle.task.borrow();
    let results = samples.paired_results();
    let has_results = results.first().is_some_and(|runs| !runs.is_empty());
    let node_ref = use_scroll_into_view(study.number, has_results);
    html! {
        <div ref={node_ref}>
            { status_with_button(props, &task_handle, is_current) }
            { validation_errors(&samples, &study.names) }
            { truncation_warning(&samples) }
            if has_results {
                { results_table(&results, &study.names) }
            }
            if let [a, b] = links.as_slice() {
                <Snippet name="CLI command" text={format!("netsplit compare {} {} --seeds {SEED_COUNT}", shell_quote(a), shell_quote(b))} />
            }
        </div>
    }
}

fn validation_errors(samples: &Samples, names: &[String; 2]) -> Html {
    let designs = names[names.len() - samples.design_count()..].iter().enumerate();
    let errors =
        designs.filter_map(|(design, name)| Some((name, samples.validation_error(design)?)));
    html! {
        { for errors.map(|(name, message)| html! {
            <p  class="refused" role="alert">{ format!("{name} is invalid. {message}") }</p>
        }) }
    }
}

/// Renders the results table for one or two designs: SLOs and verdicts first, then metrics.
fn results_table(answers: &[Vec<RunResults>], names: &[String; 2]) -> Html {
    let (Some(a), Some(b)) = (answers.first(), answers.last()) else {
        return Html::default();
    };
    let has_baseline = answers.len() == 2;
    let runs = b.len();
    let hint = if has_baseline {
        "Values are means with 95 % confidence intervals. Both designs run on the same seeds. A grey difference is not statistically significant: its confidence interval includes zero."
    } else {
        "Values are means with 95 % confidence intervals. To measure the effect of a change, first press Compare."
    };
    html! {
        <>
            <p class="hint">{ hint }</p>
            <table class="compared">
                <thead>
                    <tr>
                        <th scope="col">{ format!("{runs} seed{}", if runs == 1 { "" } else { "s" }) }</th>
                        if has_baseline {
                            <th scope="col">{ "A: " }{ &names[0] }</th>
                            <th scope="col">{ "B: " }{ &names[1] }</th>
                            <th scope="col">{ "B \u{2212} A" }</th>
                        } else {
                            <th scope="col">{ "This design" }</th>
                        }
                    </tr>
                </thead>
                <tbody>
                    { heading("Runs passed", has_baseline) }
                    { for distinct([b, a].map(|runs| seeds::check_names(runs)).concat()).into_iter().map(|name| pass_count_row(name, answers)) }
                </tbody>
                <tbody>
                    { heading("Means", has_baseline) }
                    { for seeds::compare(a, b).iter().map(|row| metric_row(row, LowerBounds::of(&row.id, [a, b]), has_baseline)) }
                </tbody>
            </table>
        </>
    }
}

fn heading(title: &'static str, has_baseline: bool) -> Html {
    html! { <tr><th scope="rowgroup" colspan={if has_baseline { "4" } else { "2" }}>{ title }</th></tr> }
}

fn metric_row(row: &PairedComparison, bounds: LowerBounds, has_baseline: bool) -> Html {
    html! {
        <tr key={row.id.clone()} data-compared={row.id.clone()}>
            <th scope="row">{ &row.name }</th>
            if has_baseline {
                { mean_cell(row, row.a, bounds.0[0]) }
            }
            { mean_cell(row, row.b, bounds.0[1]) }
            if has_baseline && bounds.hides_difference(row) {
                <td>{ "unknown" }</td>
            } else if has_baseline {
                { difference_cell(row) }
            }
        </tr>
    }
}

fn mean_cell(row: &PairedComparison, estimate: Estimate, is_lower_bound: bool) -> Html {
    let uncertainty = format_uncertainty(row.unit, row.domain(), estimate);
    html! { <td>{ bound_prefix(is_lower_bound) }{ row.unit.print(estimate.mean) }{ " " }<small>{ uncertainty }</small></td> }
}

/// Formats the margin of error, or the interval if the margin would exceed the metric's valid range.
fn format_uncertainty(unit: Unit, domain: Domain, estimate: Estimate) -> String {
    let print = |value| match domain {
        Domain::RatioDifference => format_difference(unit, value),
        _ => unit.print(value),
    };
    match estimate.clipped(domain) {
        Some((low, high)) => format!("({} to {})", print(low), print(high)),
        None => format_margin(unit, estimate.margin),
    }
}

fn difference_cell(row: &PairedComparison) -> Html {
    let difference = row.difference;
    let size = format_difference(row.unit, difference.mean.abs());
    // Treat a difference that rounds to zero as no difference.
    if is_zero(&size) {
        return html! { <td class="chance">{ "same" }</td> };
    }
    let sign = if difference.mean < 0.0 { "\u{2212}" } else { "+" };
    let rating = row.word();
    html! {
        <td class={if rating.is_empty() { "chance" } else { rating }}>
            { format!("{sign}{size} ") }<small>{ format_uncertainty(row.unit, row.domain().difference(), difference) }</small>
            if !rating.is_empty() {
                { " " }<b>{ rating }</b>
            }
        </td>
    }
}

/// The row that counts the runs in which a check passed.
fn pass_count_row(name: &str, answers: &[Vec<RunResults>]) -> Html {
    let pass_count_cell = |answers: &Vec<RunResults>| {
        let count = |outcome| seeds::count(answers, name, outcome);
        let passes = count(CheckOutcome::Yes);
        let failures = count(CheckOutcome::No);
        let runs = answers.len();
        let text = match count(CheckOutcome::Undecided) {
            0 if passes + failures == 0 => DOES_NOT_APPLY.to_owned(),
            0 => format!("{passes} of {runs}"),
            _ if passes + failures == 0 => "inconclusive".to_owned(),
            undecided => format!("{passes} of {runs} ({undecided} inconclusive)"),
        };
        html! { <td class={(failures > 0).then_some("broken")}>{ text }</td> }
    };
    html! {
        <tr key={name.to_owned()} data-judged={name.to_owned()}>
            <th scope="row">{ name }</th>
            { for answers.iter().map(pass_count_cell) }
            if answers.len() == 2 {
                <td />
            }
        </tr>
    }
}
