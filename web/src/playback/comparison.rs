//! Compares the baseline (A) with the current run (B): both diagrams, and the settings that differ.

use netsplit_model::link::LONGEST_NAME;
use netsplit_session::session::Design;
use yew::prelude::*;

use super::diagram::{Diagram, MAX_HEIGHT, evidence_processes_at, select_target};
use super::rerun::use_rerun;
use crate::store::{Action, Baseline, Dispatch, DispatchExt, Selection, StateHandle};
use crate::ui::input_value;
use crate::ui::setting_name::setting_name;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries;

/// Minimum width, in pixels, at which both diagrams are shown by default.
const MIN_WIDE_WIDTH: f64 = 1000.0;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct SideBySideProps {
    /// The pinned run.
    pub baseline: Shared<Baseline>,
    /// Names of A and B.
    pub names: Shared<[String; 2]>,
    /// The cursor, in seconds.
    pub cursor: f64,
    pub selection: Option<Selection>,
    pub dispatch: Dispatch,
    /// The diagram of the run that is shown.
    pub children: Children,
}

/// Shows A's diagram beside B's, if it fits or the user enables it.
#[component]
pub(crate) fn SideBySide(props: &SideBySideProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let user_choice = use_state_eq(|| None);
    let shows_both = user_choice.unwrap_or(width >= MIN_WIDE_WIDTH);
    let toggle = Callback::from(move |_: MouseEvent| user_choice.set(Some(!shows_both)));
    let baseline_figure = html! {
        <figure key="a" aria-label="Diagram of A">
            { caption("A", &props.names[0], "pinned") }
            <Pinned key={props.baseline.run} baseline={props.baseline.clone()} cursor={props.cursor}
                selection={props.selection.clone()} dispatch={props.dispatch.clone()} />
        </figure>
    };
    html! {
        <div class={classes!("beside", (width >= MIN_WIDE_WIDTH).then_some("wide"))} ref={node_ref}>
            <button type="button" class="both" data-study="" aria-pressed={shows_both.to_string()} onclick={toggle}>{ "Show A" }</button>
            if shows_both { { baseline_figure } }
            <figure key="b" aria-label="Diagram of B">
                if shows_both { { caption("B", &props.names[1], "current settings") } }
                { for props.children.iter() }
            </figure>
        </div>
    }
}

fn caption(letter: &str, name: &str, default_name: &str) -> Html {
    let name = if name.is_empty() { default_name } else { name };
    html! { <figcaption><b>{ letter }</b>{ " " }{ name }</figcaption> }
}

#[derive(Properties, PartialEq)]
struct PinnedProps {
    baseline: Shared<Baseline>,
    cursor: f64,
    selection: Option<Selection>,
    dispatch: Dispatch,
}

/// The baseline's diagram. The run is repeated, because the main worker may have dropped its recording.
#[component]
fn Pinned(props: &PinnedProps) -> Html {
    let baseline = &props.baseline;
    let cursor = props.cursor;
    let frame = use_state(|| baseline.frame.clone());
    let setter = frame.setter();
    let rerun = use_rerun(&baseline.design, baseline.seed, move |frames| {
        // If the worker fails, keep the last frame.
        if let Some(frame) = frames.ok().and_then(|mut frames| frames.pop()) {
            setter.set(Shared::new(frame));
        }
    });
    use_effect_with((cursor, rerun.is_done), move |_| {
        rerun.request_frames(vec![cursor]);
    });
    html! {
        <div class="diagram-place">
            <Diagram topology={baseline.summary.topology.clone()} design={baseline.design.clone()} evidence={evidence_processes_at(&baseline.summary, frame.at)}
                frame={(*frame).clone()} selection={props.selection.clone()} max_height={MAX_HEIGHT} class="stage"
                on_pick={select_target(&baseline.summary.topology, &props.dispatch)} />
        </div>
    }
}

/// Renders the settings in which the current run differs from the pinned run, if there is one.
pub(crate) fn differences(state: &StateHandle) -> Html {
    html! {
        if let Some(baseline) = state.comparison.baseline() {
            <Differences baseline={baseline.clone()} design={state.design().clone()} seed={state.seed()} names={state.comparison.run_names().clone()} dispatch={state.dispatcher()} />
        }
    }
}

#[derive(Properties, PartialEq)]
struct DifferencesProps {
    baseline: Shared<Baseline>,
    design: Shared<Design>,
    seed: u32,
    names: Shared<[String; 2]>,
    dispatch: Dispatch,
}

/// The maximum number of differences that are listed by name. The rest are shown as a count.
const MAX_LISTED_DIFFERENCES: usize = 4;

/// The differences between A and B, in a line.
#[component]
fn Differences(props: &DifferencesProps) -> Html {
    let mut differences = use_differences(&props.baseline.design, &props.design);
    if props.baseline.seed != props.seed {
        let seeds = [props.baseline.seed, props.seed].map(|seed| seed.to_string());
        differences.push(("Seed".to_owned(), seeds));
    }
    if differences.is_empty() {
        return html! { <p class="between">{ "This run is pinned as baseline A. Change a setting to see how the metrics and charts differ from the baseline on the same seed." }</p> };
    }
    let unlisted_count = differences.len().saturating_sub(MAX_LISTED_DIFFERENCES);
    let describe_side = |side: usize| {
        let listed_differences = differences.iter().take(MAX_LISTED_DIFFERENCES);
        let list = listed_differences.map(|(label, values)| format!("{label} {}", values[side]));
        let mut list = list.collect::<Vec<_>>().join(", ");
        if unlisted_count > 0 {
            list = format!("{list} and {unlisted_count} more");
        }
        html! { <span>{ name_field(props, side) }{ list }</span> }
    };
    html! { <p class="between">{ describe_side(0) }{ describe_side(1) }</p> }
}

/// The editable name of run A or B.
fn name_field(props: &DifferencesProps, side: usize) -> Html {
    let letter = ["A", "B"][side];
    let name = props.names[side].clone();
    let onchange = props.dispatch.callback(move |event| Action::Name(side, input_value(&event)));
    let size = name.chars().count().max(4).to_string();
    html! {
        <label>
            <b>{ letter }</b>{ " " }
            <input type="text" value={name} placeholder="name" {size} maxlength={LONGEST_NAME.to_string()} {onchange}
                aria-label={format!("Name of run {letter}")} autocomplete="off" />
            { " " }
        </label>
    }
}

/// The controls that differ, with both values. Falls back to parameters if no control differs.
#[hook]
fn use_differences(a: &Design, b: &Design) -> Vec<(String, [String; 2])> {
    let controls = differing_controls(a, b);
    let needs_parameter_diff = controls.is_empty() && a != b;
    let parameters = use_query(needs_parameter_diff.then(|| queries::Differences {
        scenarios: [a, b].map(|design| design.text().to_owned()),
    }));
    if !needs_parameter_diff {
        controls
    } else if parameters.value.is_empty() {
        vec![("Design".to_owned(), ["as pinned", "changed"].map(str::to_owned))]
    } else {
        let with_label =
            |(path, values): &(String, [String; 2])| (setting_name(b, path), values.clone());
        parameters.value.iter().map(with_label).collect()
    }
}

/// The label of each control that differs, with its values in `a` and `b`.
pub(crate) fn differing_controls(a: &Design, b: &Design) -> Vec<(String, [String; 2])> {
    let is_scenario_control = |name: &str| b.controls.iter().any(|control| control.name == name);
    let standard = b.standard.iter().filter(|slider| !is_scenario_control(&slider.name));
    let value_pairs = b.controls.iter().chain(standard).filter_map(|control_b| {
        let control_a =
            a.controls.iter().chain(&a.standard).find(|control| control.name == control_b.name)?;
        Some((
            control_b.label.clone(),
            [control_a, control_b].map(|control| control.label_of(&control.text).to_owned()),
        ))
    });
    value_pairs.filter(|(_, [value_a, value_b])| value_a != value_b).collect()
}
