//! A search for the cheapest design: its progress, the winner, and the frontier as a chart and a table.

use netsplit_analysis::experiment::optimize::{DesignResult, Outcome, Status};
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_picture::chart;
use netsplit_scenario::censoring::bound_prefix;
use yew::prelude::*;

use crate::store::{Action, Dispatch};
use crate::studies::search::titled_list;
use crate::studies::trials::Trials;
use crate::studies::{
    StudyCardProps, progress_status, shell_quote, use_is_current_except, use_links,
    use_scroll_into_view, use_task,
};
use crate::ui::copy::Snippet;
use crate::ui::scene;
use crate::ui::size::use_size;
use crate::workers::experiment::ExperimentKind;
use crate::workers::optimization::{Optimum, Request};
use crate::workers::pool::Task;

/// Height of the chart in pixels.
const HEIGHT: f64 = 230.0;

/// The maximum number of designs in each of the inconclusive and invalid lists.
const MAX_LISTED: usize = 5;

#[derive(Properties, PartialEq)]
pub(crate) struct ResultsProps {
    pub(crate) card: StudyCardProps,
    pub(crate) request: Request,
}

#[component]
pub(crate) fn Results(props: &ResultsProps) -> Html {
    let ResultsProps { card, request } = props;
    let study = &card.study;
    let links = use_links(study);
    let axes = request.over.iter().filter_map(|over| over.axis().ok());
    let varied_settings =
        axes.filter_map(|axis| Some((axis.name, axis.values.into_iter().next()?)));
    let is_current = use_is_current_except(card, varied_settings.collect());
    let new_trials = || Trials::new(study.spec(ExperimentKind::Cheapest(request.clone())));
    let task_handle = use_task(study.number, new_trials, is_current);
    let trials = task_handle.task.borrow();
    let optimum = trials.report.optimum.as_ref();
    let node_ref = use_scroll_into_view(study.number, optimum.is_some());
    html! {
        <div ref={node_ref}>
            if let Some(refusal) = trials.start_error() {
                <p class="refused" role="alert">{ refusal }</p>
            } else {
                <div class="tools">
                    if !trials.is_over() {
                        <button type="button" onclick={task_handle.cancel.reform(|_: MouseEvent| ())}>{ "Cancel" }</button>
                    }
                    { progress_status(&task_handle, is_current) }
                </div>
            }
            if let Some(optimum) = optimum {
                { conclusion(optimum, &card.dispatch) }
                { caveats(optimum) }
                if !optimum.outcome.frontier.is_empty() {
                    <Frontier outcome={optimum.outcome.clone()} />
                    { frontier_table(optimum, &card.dispatch) }
                }
            }
            if let Some(link) = links.last() {
                <Snippet name="CLI command" text={cli_command(link, request)} />
            }
        </div>
    }
}

fn cli_command(link: &str, request: &Request) -> String {
    let mut words = vec![format!("netsplit optimize {}", shell_quote(link))];
    let axes = request.over.iter();
    words.extend(axes.map(|axis| format!("--over {}", shell_quote(&axis.argument()))));
    words.push(format!("--minimize {} --pass-rate {}%", request.minimize, request.pass_percent));
    words.join(" ")
}

/// Renders the winner and its confirmation runs, or else the design that came closest to passing.
fn conclusion(optimum: &Optimum, dispatch: &Dispatch) -> Html {
    let Optimum { outcome, slos, .. } = optimum;
    let headline = match (&outcome.winner, outcome.holds) {
        (Some(winner), _) => format!("Cheapest confirmed design: {}", optimum.label(winner)),
        (None, CheckOutcome::No) => "No design meets the SLOs.".to_owned(),
        (None, _) => "Inconclusive: no design is known to meet the SLOs.".to_owned(),
    };
    let best = outcome.winner.as_ref().or(outcome.closest.as_ref());
    let mut lines = vec![format!("SLOs: {}.", slos.join(", "))];
    if let Some(design) = &outcome.closest {
        lines.push(format!("Closest design: {}", rejection_text(optimum, design)));
    }
    if let Some(design) = best {
        let [cost, latency] = cost_and_latency(outcome, design);
        lines.push(format!(
            "Mean {} {cost}, mean {} {latency}.",
            outcome.cost_metric.0, outcome.latency_metric.0
        ));
    }
    lines.push(match &outcome.confirmation {
        Some(confirmation) => confirmation.says(),
        None if outcome.holds == CheckOutcome::Undecided => "See the reasons below.".to_owned(),
        None => "Widen the ranges, vary another parameter, or relax an SLO.".to_owned(),
    });
    html! {
        <div class="found" data-optimum="">
            <p><b>{ headline }</b></p>
            <ul>{ for lines.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
            if let Some(design) = best {
                <button type="button" onclick={apply_on_click(design, dispatch)}>{ "Apply this design" }</button>
            }
        </div>
    }
}

/// Renders the caveats on the result, and the inconclusive and invalid designs.
fn caveats(optimum: &Optimum) -> Html {
    let outcome = &optimum.outcome;
    let confirmed_runs = outcome.confirmation.as_ref();
    let failed_checks =
        confirmed_runs.map_or(&[][..], |confirmation| &confirmation.failed_verdicts);
    let inconclusive = outcome.inconclusive.iter().collect();
    let invalid = outcome.designs.iter();
    let invalid = invalid.filter(|design| design.status == Status::Invalid).collect();
    html! {
        <>
            { titled_list("Assumptions", &outcome.assumptions) }
            if outcome.has_equal_costs() {
                <p class="caution">{ "All designs cost the same, so the first design that meets the SLOs wins. To rank the designs, also vary a replica count, or minimize a metric other than cost." }</p>
            }
            { titled_list("Checks that failed in some runs of this design (the optimizer enforces a check only if you add it as an SLO)", failed_checks) }
            { design_list(optimum, "Designs that might be the cheapest, but whose results were inconclusive", inconclusive) }
            { design_list(optimum, "Invalid combinations that were skipped", invalid) }
        </>
    }
}

fn design_list(optimum: &Optimum, heading: &str, designs: Vec<&DesignResult>) -> Html {
    let heading = format!("{heading} ({})", designs.len());
    let lines: Vec<_> = designs
        .into_iter()
        .take(MAX_LISTED)
        .map(|design| rejection_text(optimum, design))
        .collect();
    titled_list(&heading, &lines)
}

/// A rejected design with the reason.
fn rejection_text(optimum: &Optimum, design: &DesignResult) -> String {
    let reason = design.reason.as_deref().unwrap_or_default();
    format!("{}: {reason}.", optimum.label(design))
}

/// The cost and the latency of a design.
fn cost_and_latency(outcome: &Outcome, design: &DesignResult) -> [String; 2] {
    let print = |unit: Unit, value: Option<f64>| {
        value.map_or_else(|| "not measured".to_owned(), |value| unit.print(value))
    };
    let latency = print(outcome.latency_metric.1, design.latency);
    [
        print(outcome.cost_metric.1, design.cost),
        bound_prefix(design.is_latency_lower_bound).to_owned() + &latency,
    ]
}

fn apply_on_click(design: &DesignResult, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let settings = design.settings.clone();
    dispatch.callback(move |_| Action::Change(settings.clone()))
}

#[derive(Properties, PartialEq)]
struct FrontierProps {
    outcome: Outcome,
}

#[component]
fn Frontier(props: &FrontierProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let outcome = &props.outcome;
    html! {
        <>
            <p class="found"><b>{ format!("Frontier of {} against {}", outcome.latency_metric.0, outcome.cost_metric.0) }</b></p>
            <div class="course" ref={node_ref}>
                if width > 0.0 {
                    { scene::draw(chart::frontier(outcome, width, HEIGHT), Vec::new()) }
                }
            </div>
        </>
    }
}

/// Renders the designs on the frontier as a table.
fn frontier_table(optimum: &Optimum, dispatch: &Dispatch) -> Html {
    let outcome = &optimum.outcome;
    let row = |design: &DesignResult| {
        let [cost, latency] = cost_and_latency(outcome, design);
        let values: Vec<_> = design.settings.iter().map(|(_, value)| value.as_str()).collect();
        html! {
            <tr>
                <th scope="row">{ values.join(", ") }</th>
                <td>{ cost }</td>
                <td>{ latency }</td>
                <td class={classes!(design.status.is_rejected().then_some("broken"))} title={design.reason.clone()}>
                    { design.status.word() }{ " " }<small>{ format!("{} of {} passed", design.passed, design.runs) }</small>
                </td>
                <td><button type="button" class="do" aria-label={format!("Apply {}", optimum.label(design))} onclick={apply_on_click(design, dispatch)}>{ "Apply" }</button></td>
            </tr>
        }
    };
    let names = optimum.labels.join(", ");
    let headings = [
        names.as_str(),
        outcome.cost_metric.0.as_str(),
        outcome.latency_metric.0.as_str(),
        "Runs",
        "Design",
    ];
    html! {
        <>
            <table class="compared frontier" aria-label="Designs on the Pareto frontier">
                <thead><tr>{ for headings.into_iter().map(|heading| html! { <th scope="col">{ heading }</th> }) }</tr></thead>
                <tbody>{ for outcome.frontier_with_winner().into_iter().map(row) }</tbody>
            </table>
            <p class="hint">{ "A design marked as unconfirmed passed every run so far, but testing stopped early because the design cannot beat the winner." }</p>
        </>
    }
}
