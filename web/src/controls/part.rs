//! The controls of one node, instance or link: its two sliders, and the buttons that inject a fault at the cursor.

use netsplit_base::topology::Topology;
use netsplit_model::scenario::ControlState;
use netsplit_scenario::internal::{PartSetting, PartSlider};
use netsplit_session::internal::coarse_scale;
use netsplit_session::session::Design;
use yew::prelude::*;

use super::field::Control;
use crate::store::{Action, Dispatch, FieldInput, part_control};
use crate::ui::shared::Shared;
use crate::ui::{lock, select_value};
use crate::workers::reader::queries::{FaultOption, FaultOptions};

/// The label and scenario value of each fault duration.
const DURATIONS: [(&str, Option<&str>); 4] = [
    ("for 1 s", Some("1s")),
    ("for 5 s", Some("5s")),
    ("for 20 s", Some("20s")),
    ("until end", None),
];

pub(crate) const DEFAULT_DURATION_INDEX: usize = 1;

/// The scenario value of the duration with this index; `None` is the rest of the run.
pub(crate) fn duration_value(index: usize) -> Option<&'static str> {
    DURATIONS[index].1
}

/// The query for the faults and sliders of a part.
pub(crate) fn options_query(part: &str, design: &Shared<Design>) -> FaultOptions {
    FaultOptions {
        part: part.to_owned(),
        durations: DURATIONS.map(|(_, value)| value.map(str::to_owned)).into(),
        scenario: design.json(),
    }
}

/// The latency slider of a part, and its error rate or else its packet loss slider.
pub(crate) fn sliders_of(
    part: &str,
    options: &[FaultOption],
    design: &Design,
    topology: &Topology,
) -> Vec<ControlState> {
    let applies = |setting: &PartSetting| {
        options.iter().any(|option| option.has_slider && option.kind == setting.word())
    };
    let control = |setting| part_control(&PartSlider::new(setting, part), design, topology);
    PartSetting::ALL.into_iter().filter(applies).take(2).map(control).collect()
}

/// The short label of a slider below the name of its part; `None` if it keeps the label that `names_part`.
pub(crate) fn caption(control: &ControlState, names_part: bool) -> Option<&'static str> {
    let slider = PartSlider::parse(&control.name).filter(|_| !names_part)?;
    Some(match (slider.setting, slider.ends().count()) {
        (PartSetting::Latency, 1) => "Node latency",
        (PartSetting::Latency, _) => "Link latency",
        (PartSetting::Errors, _) => "Node errors",
        (PartSetting::Loss, _) => "Link loss",
    })
}

#[derive(Properties, PartialEq)]
pub(crate) struct PartSlidersProps {
    pub controls: Vec<ControlState>,
    /// True if each label must name the part, because no heading does.
    #[prop_or_default]
    pub names_part: bool,
    pub design: Shared<Design>,
    pub entries: Shared<Vec<FieldInput>>,
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn PartSliders(props: &PartSlidersProps) -> Html {
    let names: Vec<_> = props.controls.iter().map(|control| control.name.clone()).collect();
    let dispatch = props.dispatch.clone();
    use_effect_with(names, move |names| {
        let names = names.clone();
        dispatch.dispatch(Action::OpenSliders(names.clone(), true));
        move || dispatch.dispatch(Action::OpenSliders(names, false))
    });
    if props.controls.is_empty() || lock::is_locked(&props.design, "faults") {
        return Html::default();
    }
    let field = |control: &ControlState| {
        let curve = coarse_scale(&props.design, control).map(|(_, scale)| (scale, bare_track()));
        html! {
            <Control key={control.name.clone()} control={control.clone()} caption={caption(control, props.names_part).map(str::to_owned)} {curve}
                entry={FieldInput::find(&props.entries, &control.name)} dispatch={props.dispatch.clone()} />
        }
    };
    html! { <div class="part-sliders">{ for props.controls.iter().map(field) }</div> }
}

/// The track of a slider without a curve.
pub(crate) fn bare_track() -> Html {
    html! { <div class="c-curve"><div class="c-track" /></div> }
}

/// A button for each fault.
pub(crate) fn fault_buttons(
    options: &[&FaultOption],
    is_enabled: bool,
    duration: usize,
    on_action: &Callback<Action>,
) -> Html {
    let button = |option: &&FaultOption| {
        let fault = option.faults[duration].clone();
        let onclick = on_action.reform(move |_| Action::InjectFault(fault.clone()));
        html! { <button key={option.name.clone()} type="button" disabled={!is_enabled} {onclick}>{ &option.name }</button> }
    };
    options.iter().map(button).collect()
}

/// The choice of a new fault's duration.
pub(crate) fn duration_field(duration: &UseStateHandle<usize>) -> Html {
    let setter = duration.setter();
    let onchange = move |event: Event| {
        let label = select_value(&event);
        let index = DURATIONS.iter().position(|(other, _)| *other == label);
        setter.set(index.unwrap_or(DEFAULT_DURATION_INDEX));
    };
    let option = |index: usize| html! { <option selected={index == **duration}>{ DURATIONS[index].0 }</option> };
    html! { <select class="fault-duration" aria-label="Duration of the new fault" {onchange}>{ for (0..DURATIONS.len()).map(option) }</select> }
}
