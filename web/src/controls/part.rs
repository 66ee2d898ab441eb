//! The two sliders of one node, instance or link.

use netsplit_base::topology::Topology;
use netsplit_scenario::scenario::ControlState;
use netsplit_scenario::scenario::part_slider::{PartSetting, PartSlider};
use netsplit_session::session::Design;
use netsplit_session::session::curves::coarse_scale;
use yew::prelude::*;

use super::field::Control;
use crate::store::{Action, Dispatch, FieldInput, part_control};
use crate::ui::lock;
use crate::ui::shared::Shared;
use crate::workers::reader::queries::{FaultOption, FaultOptions};

/// The query for the faults and sliders of a part.
pub(crate) fn options_query(part: &str, design: &Shared<Design>) -> FaultOptions {
    FaultOptions { part: part.to_owned(), scenario: design.json() }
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
