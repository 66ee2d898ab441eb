//! The controls of the stage, and a lab's precomputed slider curves.

use js_sys::futures::spawn_local;
use netsplit_base::params::Kind;
use netsplit_base::sort;
use netsplit_base::summary::{Metric, Summary};
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{ControlState, StandardSlider, Widget};
use netsplit_session::session::Design;
use netsplit_session::session::curves::{Curve, coarse_scale};
use netsplit_session::session::scale::Scale;
use netsplit_session::session::simple_view::{is_immune, is_slider, slider_paths};
use netsplit_session::weak_points::LoadLimit;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::curve::{self, Remarks, SliderSamples};
use super::race::curves::RaceCurves;
use crate::browser::{self, address, download};
use crate::controls::field::Control;
use crate::store::race::Trigger;
use crate::store::sliders::Sliders;
use crate::store::{Action, Dispatch, FaultList, FieldInput, StateHandle};
use crate::ui::icon::Icon;
use crate::ui::lock;
use crate::ui::popup::Popup;
use crate::ui::setting_name::setting_name;
use crate::ui::shared::Shared;
use crate::workers::reader::{self, queries::PathControls};
use netsplit_session::screen::target::Target;

pub(super) fn draw(state: &StateHandle) -> Html {
    html! {
        <Controls controls={state.sliders().shown()} original={state.settings.defaults().clone()} entries={state.edits.field_inputs().clone()} target={state.pending_target()}
            curves={[state.sliders.curves().clone(), state.sliders.previous_curves().clone()]} metrics={curve_metrics(state)} race={RaceCurves::of(&state.race)} trigger={state.race.trigger().cloned()}
            in_use={state.slider_in_use()} open={state.sliders.open().clone()} added={state.pins.added_sliders().to_vec()} addable={state.sliders().addable()}
            is_compact={state.settings.step_index().is_none() && !state.view.is_embed} names_checks={state.screen.scorecard.is_some()}
            load_limit={state.weak_points.shown().filter(|_| state.shows_weak_points()).and_then(|table| table.load_limit())}
            design={state.design().clone()} summary={state.runs.summary().cloned()} dispatch={state.dispatcher()} />
    }
}

/// The metrics that a slider's curve may show: the selected tile's, and then the others on display.
fn curve_metrics(state: &StateHandle) -> Vec<Metric> {
    let selected = state.screen.scorecard.as_ref().and_then(|card| card.selected.as_ref());
    let mut metrics: Vec<_> = state.shown_metrics().into_iter().cloned().collect();
    sort::by_key(&mut metrics, |metric| Some(&metric.id) != selected);
    metrics
}

#[derive(Properties, PartialEq)]
struct ControlsProps {
    controls: Vec<ControlState>,
    original: Shared<Design>,
    design: Shared<Design>,
    summary: Option<Shared<Summary>>,
    entries: Shared<Vec<FieldInput>>,
    target: Option<Target>,
    /// The name of the slider that shows its curve.
    in_use: Option<String>,
    /// The names of the sliders that a part's dock shows too.
    open: Shared<Vec<String>>,
    /// The names of the sliders that the reader has added.
    added: Vec<String>,
    /// The name and label of each control that can be added; `None` in an embed.
    addable: Option<Vec<(String, String)>>,
    is_compact: bool,
    /// True if a track names the SLO that fails.
    names_checks: bool,
    /// The current curves, and the curves from before the last gesture.
    curves: [Shared<Vec<Curve>>; 2],
    /// The metrics on display.
    metrics: Vec<Metric>,
    race: Option<RaceCurves>,
    trigger: Option<Trigger>,
    /// What the weak points say of the load.
    load_limit: Option<LoadLimit>,
    dispatch: Dispatch,
}

/// The reason why a slider has no effect, if all its parameters belong to inactive faults.
fn inactive_reason(
    props: &ControlsProps,
    faults: &FaultList,
    control: &ControlState,
) -> Option<&'static str> {
    let summary = props.summary.as_ref().filter(|_| is_slider(control) && props.race.is_none())?;
    let mut reason = None;
    for path in slider_paths(&props.design, &control.name) {
        reason = Some(faults.inactive_reason(path, summary)?);
    }
    reason
}

/// The track of a slider, with its curve if the slider is in use.
fn track(props: &ControlsProps, control: &ControlState, kind: Kind, scale: &Scale) -> Html {
    let ends = curve::end_labels(kind, scale);
    if props.in_use.as_ref() != Some(&control.name) {
        if let Some(trigger) = props.trigger.as_ref().filter(|it| it.name == control.name) {
            let value = trigger.value.as_deref().unwrap_or("value");
            return curve::plain_track(
                html! { <p class="c-note">{ format!("Only a test: Apply keeps your {value}.") }</p> },
            );
        }
        return match &props.load_limit {
            Some(limit) if control.standard == Some(StandardSlider::Load) => {
                curve::limited_track(limit, scale)
            }
            _ => curve::plain_track(ends),
        };
    }
    if let Some(race) = &props.race {
        return race.draw(&control.name, (kind, scale), &props.metrics, ends);
    }
    let [current, previous] = props.curves.each_ref().map(|curves| {
        SliderSamples::of(curves.iter().find(|curve| curve.control == control.name), kind, scale)
    });
    let position = match control.editor {
        Widget::Slider { magnitude: Some(value), .. } => scale.position(value),
        _ => scale.last(),
    };
    let is_immune = is_immune(&props.original, control);
    let remarks = Remarks { is_immune, names_checks: props.names_checks };
    curve::draw([&current, &previous], &props.metrics, position, remarks, ends)
}

/// The menu that adds a control to the row.
fn add_menu(controls: &[(String, String)], props: &ControlsProps) -> Html {
    let item = |(name, label): &(String, String)| {
        let name = name.clone();
        let onclick = props.dispatch.callback(move |_| Action::PinSlider(name.clone(), true));
        html! { <button type="button" class="quiet" {onclick}>{ label }</button> }
    };
    html! {
        <Popup key="+" class="c-extra" is_open=false>
            <summary aria-label="Add a slider">{ "Slider" }</summary>
            <div>
                { for controls.iter().map(item) }
                <p>
                    if !lock::is_locked(&props.original, "faults") { { crate::ui::pointer::click_verb() }{ " a node or link for its own sliders. " } }
                    { "Pin other settings in Explore." }
                </p>
            </div>
        </Popup>
    }
}

/// The button that removes an added slider. A part's slider also returns to zero, so that no hidden fault stays behind.
fn remove_button(props: &ControlsProps, control: &ControlState) -> Option<Html> {
    let name = control.name.clone();
    let is_of_part = PartSlider::parse(&name).is_some();
    let is_removable = props.added.contains(&name) || is_of_part && props.addable.is_some();
    let resets = is_of_part && !lock::is_locked(&props.original, &name);
    let dispatch = props.dispatch.clone();
    let onclick = move |_: MouseEvent| {
        if resets {
            dispatch.dispatch(Action::Change(vec![(name.clone(), "0".to_owned())]));
        }
        dispatch.dispatch(Action::PinSlider(name.clone(), false));
        if let Some(next) = browser::find(".c-extra > summary") {
            // A summary can always take the focus.
            let _ = next.unchecked_ref::<HtmlElement>().focus();
        }
    };
    is_removable.then(|| html! { <button type="button" class="remove" aria-label={format!("Remove {}", control.label)} {onclick}>{ Icon::Close.draw() }</button> })
}

#[component]
fn Controls(props: &ControlsProps) -> Html {
    let faults = FaultList::of(&props.design);
    let fields = props.controls.iter().map(|control| {
        let inactive_reason = inactive_reason(props, &faults, control);
        let curve = coarse_scale(&props.original, control).map(|(kind, scale)| {
            let track = match inactive_reason {
                Some(reason) => curve::plain_track(html! { <p class="c-note">{ reason }</p> }),
                None => track(props, control, kind, &scale),
            };
            (scale, track)
        });
        let target = props.target.as_ref().and_then(|target| target.value_of(control));
        let caption = props.open.contains(&control.name).then(|| control.label.clone());
        let mut named = control.clone();
        named.label.extend(caption.as_ref().map(|_| ", pinned"));
        let field = html! {
            <Control control={named} {caption} is_compact={props.is_compact} entry={FieldInput::find(&props.entries, &control.name)} {target} {curve} dispatch={props.dispatch.clone()} />
        };
        let is_part = PartSlider::parse(&control.name).is_some();
        let class = classes!(inactive_reason.map(|_| "is-inactive"), is_part.then_some("is-part"));
        html! { <div key={control.name.clone()} {class}>{ lock::disable_if_locked(&props.original, &control.name, field) }{ remove_button(props, control).unwrap_or_default() }</div> }
    });
    let mut fields: Vec<_> = fields.collect();
    fields.extend(props.addable.as_ref().map(|controls| add_menu(controls, props)));
    html! { if !fields.is_empty() { <section class="controls c-controls" aria-label="Controls">{ for fields }</section> } }
}

/// Fetches the controls of the parameters that the view names by path. Nothing is fetched during a drag, when the reducer updates their values.
#[hook]
pub(crate) fn use_path_controls(state: &StateHandle) {
    let paths = state.sliders().extra_parameter_paths();
    let should_fetch = !paths.is_empty() && !state.sliders.is_sliding(&state.settings);
    let state = state.clone();
    use_effect_with(should_fetch.then(|| (paths, state.design().clone())), move |request| {
        let Some((mut paths, design)) = request.clone() else {
            return;
        };
        let query = PathControls {
            paths: paths.clone(),
            scenario: design.json(),
            original: state.settings.defaults().json(),
        };
        reader::ask(query, move |mut controls| {
            for control in &mut controls {
                control.label = setting_name(&design, &control.name);
            }
            paths.retain(|path| controls.iter().all(|control| control.name != *path));
            state.dispatch(Action::PathControls(design, controls, paths));
        });
    });
}

/// Fetches the precomputed curves of a lab or the home page whenever its default run is shown. If they are unavailable, the worker computes the curves
/// after the user's first action.
#[hook]
pub(crate) fn use_default_curves(state: &StateHandle) {
    let lab = Sliders::precomputed_curves_name(&state.settings, &state.runs)
        .filter(|_| !state.race.is_active() && !state.settings.is_challenge());
    let dispatch = state.dispatcher();
    use_effect_with(lab, move |lab| {
        // The base URL is empty in a page that was downloaded as a file, so there is nothing to fetch.
        if let Some((lab, base_url)) =
            lab.clone().zip(Some(address::base()).filter(|url| !url.is_empty()))
        {
            spawn_local(async move {
                let text = download::fetch_text(&format!("{base_url}labs/{lab}.curves.json")).await;
                if let Some(curves) =
                    text.ok().flatten().and_then(|text| serde_json::from_str(&text).ok())
                {
                    dispatch.dispatch(Action::Curves(lab, curves));
                }
            });
        }
    });
}
