//! The controls of the simple view, and a lab's precomputed slider curves.

use js_sys::futures::spawn_local;
use netsplit_base::summary::Metric;
use netsplit_model::scenario::{ControlState, Editor};
use netsplit_session::internal::{Curve, coarse_scale, is_immune};
use netsplit_session::session::Design;
use yew::prelude::*;

use super::curve::{self, Samples};
use crate::browser::{address, download};
use crate::controls::field::Control;
use crate::store::sliders::Sliders;
use crate::store::target::Target;
use crate::store::{Action, Dispatch, FieldInput, Handle};
use crate::ui::lock;
use crate::ui::setting_name::setting_name;
use crate::ui::shared::Shared;
use crate::workers::reader::{self, queries::PathControls};

pub(super) fn draw(state: &Handle) -> Html {
    html! {
        <Controls controls={state.shown_controls()} original={state.settings.original().clone()} entries={state.edits.entries().clone()} target={state.target()}
            curves={[state.sliders.curves().clone(), state.sliders.ghosts().clone()]} metrics={state.shown_metrics().into_iter().cloned().collect::<Vec<_>>()} is_race={state.race.is_active()}
            dispatch={state.dispatcher()} />
    }
}

#[derive(Properties, PartialEq)]
struct ControlsProps {
    controls: Vec<ControlState>,
    original: Shared<Design>,
    entries: Shared<Vec<FieldInput>>,
    target: Option<Target>,
    /// The current curves, and those before the last gesture.
    curves: [Shared<Vec<Curve>>; 2],
    /// The shown numbers.
    metrics: Vec<Metric>,
    /// A race has no curves, because each would describe only one design.
    is_race: bool,
    dispatch: Dispatch,
}

#[component]
fn Controls(props: &ControlsProps) -> Html {
    let mut named = None;
    let fields = props.controls.iter().map(|control| {
        let curve = coarse_scale(&props.original, control).map(|(kind, scale)| {
            if props.is_race {
                return (scale, html! { <div class="c-curve"><div class="c-track" /></div> });
            }
            let samples = |curves: &'_ [Curve]| curves.iter().position(|curve| curve.control == control.name);
            let [now, ghost] = props.curves.each_ref().map(|curves| Samples::of(samples(curves).map(|index| &curves[index]), kind, &scale));
            let position = match control.editor {
                Editor::Slider { magnitude: Some(value), .. } => scale.position(value),
                _ => scale.last(),
            };
            let drawn = curve::draw([&now, &ghost], &props.metrics, position, is_immune(&props.original, control), &mut named);
            (scale, drawn)
        });
        let target = props.target.as_ref().and_then(|target| target.value_of(control));
        let field = html! {
            <Control control={control.clone()} entry={FieldInput::find(&props.entries, &control.name)} {target} {curve} dispatch={props.dispatch.clone()} />
        };
        html! { <div key={control.name.clone()}>{ lock::guard(&props.original, &control.name, field) }</div> }
    });
    let fields: Vec<_> = fields.collect();
    html! { if !fields.is_empty() { <section class="controls c-controls" aria-label="Controls">{ for fields }</section> } }
}

/// Looks up the controls of the parameters that are shown by their paths. During a drag, the state updates their values itself.
#[hook]
pub(crate) fn use_path_controls(state: &Handle) {
    let paths = state.wanted_paths();
    let is_due = !paths.is_empty() && state.view.is_simple() && !state.settings.is_dragging();
    let state = state.clone();
    use_effect_with(
        is_due.then(|| (paths, state.design().clone())),
        move |wanted| {
            let Some((paths, design)) = wanted.clone() else {
                return;
            };
            let query = PathControls {
                paths,
                scenario: design.text().to_owned(),
                original: state.settings.original().text().to_owned(),
            };
            reader::ask(query, move |mut controls| {
                for control in &mut controls {
                    control.label = setting_name(&design, &control.name);
                }
                state.dispatch(Action::PathControls(design, controls));
            });
        },
    );
}

/// Fetches the curves of a lab or the home page whenever its default run is shown. Without them, the worker computes the curves after the first action.
#[hook]
pub(crate) fn use_default_curves(state: &Handle) {
    let (lab, dispatch) = (
        Sliders::precomputed(&state.settings, &state.runs)
            .filter(|_| state.view.is_simple() && !state.race.is_active()),
        state.dispatcher(),
    );
    use_effect_with(lab.map(str::to_owned), move |lab| {
        // A downloaded file has no site.
        if let Some((lab, home)) = lab
            .clone()
            .zip(Some(address::base()).filter(|home| !home.is_empty()))
        {
            spawn_local(async move {
                let text = download::read(&format!("{home}labs/{lab}.curves.json")).await;
                if let Some(curves) = text
                    .ok()
                    .flatten()
                    .and_then(|text| serde_json::from_str(&text).ok())
                {
                    dispatch.dispatch(Action::Curves(lab, curves));
                }
            });
        }
    });
}
