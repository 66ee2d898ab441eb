//! Break it: the buttons that start a fault of one part, with the choice of its duration.

use netsplit_base::sort;
use netsplit_base::time::Span;
use netsplit_picture::number::trimmed;
use netsplit_scenario::scenario::read_json;
use netsplit_session::session::Design;
use serde_json::{Value, json};
use yew::prelude::*;

use crate::store::{Action, FaultList, Intervention};
use crate::ui::select_value;
use crate::workers::reader::queries::FaultOption;

/// The faults of a node or replica, and of a call, that are not folded away.
const NODE_FAULTS: [&str; 5] = ["crash", "pause", "slow", "errors", "cut"];
const CALL_FAULTS: [&str; 3] = ["cut", "latency", "loss"];

/// The durations that are offered besides the default, in seconds.
const OTHER_DURATIONS: [f64; 4] = [1.0, 5.0, 20.0, f64::INFINITY];

/// A third of the run, in whole tenths of a second.
fn third_of(design: &Design) -> f64 {
    (design.outline.duration * 10.0 / 3.0).round().max(1.0) / 10.0
}

/// The duration of a new fault. It is a third of the run until the reader chooses another.
#[derive(Clone, Copy, PartialEq, Default)]
pub(crate) struct FaultDuration(Option<f64>);

impl FaultDuration {
    fn seconds(self, design: &Design) -> f64 {
        self.0.unwrap_or_else(|| third_of(design))
    }

    /// The scenario value; `None` is the rest of the run.
    pub(crate) fn value(self, design: &Design) -> Option<String> {
        let seconds = Some(self.seconds(design)).filter(|seconds| seconds.is_finite());
        seconds.map(|seconds| Span::from_secs(seconds).to_string())
    }

    /// A fault with this duration. Some faults are instantaneous, or get their duration from another field.
    pub(crate) fn applied_to(self, option: &FaultOption, design: &Design) -> Value {
        let mut fault = read_json(option.fault.as_bytes()).unwrap_or_default();
        if let Some(lasts) = fault.get_mut("lasts") {
            *lasts = json!(self.value(design));
        }
        fault
    }
}

/// The crash of the hosts of a zone or region.
pub(crate) fn outage(name: String, target: &str) -> FaultOption {
    let fault = json!({ "fault": "crash", "scope": "host", "target": target, "lasts": null });
    FaultOption { kind: "crash".to_owned(), has_slider: false, name, fault: fault.to_string() }
}

/// The start of a new fault.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum FaultStart {
    /// The cursor, at this time in seconds. Each click adds a fault.
    Cursor(f64),
    /// The middle third of the run. The fault is an incident of the design, which a second click removes.
    MiddleThird,
}

#[derive(Clone, Copy)]
pub(crate) struct BreakIt<'a> {
    pub design: &'a Design,
    pub start: FaultStart,
    pub duration: &'a UseStateHandle<FaultDuration>,
    pub is_enabled: bool,
    pub on_action: &'a Callback<Action>,
}

impl BreakIt<'_> {
    /// The usual faults of a part with their time, and then the other faults, folded.
    pub(crate) fn draw(self, options: &[&FaultOption], is_call: bool) -> (Html, Html) {
        let kinds = if is_call { &CALL_FAULTS[..] } else { &NODE_FAULTS };
        let rank = |option: &&FaultOption| kinds.iter().position(|kind| option.kind == *kind);
        let (mut usual, others): (Vec<_>, Vec<_>) =
            options.iter().copied().partition(|option| rank(option).is_some());
        sort::by_key(&mut usual, rank);
        let group = html! {
            <div class="buttons toggles" role="group" aria-label="Break it">
                <span>{ "Break it" }</span>
                { self.buttons(&usual) }
                { self.timing(&format!("from {} s,", trimmed(&format!("{:.1}", self.start_time())))) }
            </div>
        };
        let more = html! {
            if !others.is_empty() {
                <details><summary>{ "More faults" }</summary><div class="buttons toggles">{ self.buttons(&others) }</div></details>
            }
        };
        (group, more)
    }

    fn start_time(self) -> f64 {
        match self.start {
            FaultStart::Cursor(at) => at,
            FaultStart::MiddleThird => third_of(self.design),
        }
    }

    /// A button for each fault.
    pub(crate) fn buttons(self, options: &[&FaultOption]) -> Html {
        let incidents = (self.start == FaultStart::MiddleThird).then(|| FaultList::of(self.design));
        let at = self.start_time();
        let button = |option: &&FaultOption| {
            let fault = self.duration.applied_to(option, self.design);
            let index = incidents.as_ref().map(|incidents| incidents.position_of(&fault));
            let onclick = self.on_action.reform(move |_| match index {
                Some(Some(index)) => Action::RemoveFault(index),
                Some(None) => Action::Intervene(Intervention::start_fault(fault.to_string(), at)),
                None => Action::InjectFault(fault.to_string()),
            });
            let is_pressed = index.map(|index| index.is_some().to_string());
            html! { <button key={option.name.clone()} type="button" aria-pressed={is_pressed} disabled={!self.is_enabled} {onclick}>{ &option.name }</button> }
        };
        options.iter().map(button).collect()
    }

    /// The text about a fault's start, and the choice of its duration.
    pub(crate) fn timing(self, start: &str) -> Html {
        let label = |seconds: f64| {
            if seconds.is_finite() {
                format!("for {} s", trimmed(&format!("{seconds:.1}")))
            } else {
                "until end".to_owned()
            }
        };
        let mut choices = [&OTHER_DURATIONS[..], &[third_of(self.design)]].concat();
        sort::by(&mut choices, f64::total_cmp);
        choices.dedup();
        let chosen = self.duration.seconds(self.design);
        let option = |seconds: &f64| html! { <option key={label(*seconds)} selected={*seconds == chosen}>{ label(*seconds) }</option> };
        let options: Html = choices.iter().map(option).collect();
        let setter = self.duration.setter();
        let onchange = move |event: Event| {
            let text = select_value(&event);
            setter.set(FaultDuration(choices.iter().copied().find(|it| label(*it) == text)));
        };
        html! { <p class="fault-time">{ start }<select class="fault-duration" aria-label="Duration of the new fault" {onchange}>{ options }</select></p> }
    }
}

#[cfg(test)]
mod tests {
    use netsplit_labs::link::Link;
    use netsplit_session::session::OpenedLink;

    use super::*;

    #[test]
    fn a_fault_lasts_a_third_of_the_run_unless_the_reader_chooses() {
        let link = OpenedLink::of(&Link::open("lab=start&duration=40s", "")).unwrap();
        let lasts = |duration: FaultDuration| {
            duration.applied_to(&outage(String::new(), "zone:a"), &link.first.0)["lasts"].clone()
        };
        let durations = [None, Some(5.0), Some(f64::INFINITY)].map(FaultDuration);
        assert_eq!(durations.map(lasts), [json!("13.3s"), json!("5s"), Value::Null]);
    }
}
