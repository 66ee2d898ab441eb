//! The standard sliders: added latency, packet loss, error rate and load.

use netsplit_base::params::Field;

use super::control::controls;
use super::typed::display_text;
use super::{Control, ControlState, Document, Global, StandardSlider, Widget, Workload, defaults};

/// Each slider's label, minimum, maximum and step. A slider without a step is logarithmic.
const SLIDERS: [(StandardSlider, &str, f64, f64, Option<f64>); 4] = [
    (StandardSlider::Latency, "Added latency", 0.0, 0.2, Some(0.001)),
    (StandardSlider::Loss, "Packet loss", 0.0, 0.3, Some(0.001)),
    (StandardSlider::Errors, "Error rate", 0.0, 0.5, Some(0.005)),
    (StandardSlider::Load, "Load factor", 0.1, 10.0, None),
];

impl Control {
    /// True if the control only customises a standard slider: it replaces that slider, and has the same name and path.
    pub(crate) fn is_standard(&self) -> bool {
        self.replaces.is_some_and(|slider| slider.path() == self.name)
            && self.path.as_ref() == Some(&self.name)
    }
}

/// The names of a scenario's controls, then those of the standard sliders.
pub fn control_names(controls: &[Control]) -> Vec<String> {
    let custom_controls = controls.iter().filter(|control| !control.is_standard());
    let standard_names = SLIDERS.iter().map(|(slider, ..)| slider.path());
    custom_controls.map(|control| control.name.clone()).chain(standard_names).collect()
}

/// The sliders for the four `global` settings (latency, packet loss, error rate and load), including any that a lab replaces with its own control.
pub fn global_controls(document: &Document, original: &Document) -> Vec<ControlState> {
    let (Ok(scenario), Ok(base_scenario)) = (document.scenario(), original.scenario()) else {
        return Vec::new();
    };
    let values = [scenario.global.write(), base_scenario.global.write()];
    let mut workloads = scenario.workload.values();
    let is_open_loop = workloads.all(|workload| matches!(workload, Workload::Open(_)));
    let states = SLIDERS.iter().filter_map(|&(slider, label, min, max, step)| {
        let param = Global::param_of(slider.word())?;
        let kind = param.kind;
        let [text, original] = [0, 1].map(|side| display_text(kind, &values[side][slider.word()]));
        let magnitude = kind.parse(&text).ok()?;
        Some(ControlState {
            name: slider.path(),
            label: label.to_owned(),
            help: param.help,
            editor: Widget::Slider {
                kind,
                min: min.min(magnitude),
                max: max.max(magnitude),
                magnitude: Some(magnitude),
                logarithmic: step.is_none(),
                step,
            },
            text,
            original,
            optional: false,
            live: slider != StandardSlider::Load || is_open_loop,
            standard: Some(slider),
            labels: Vec::new(),
        })
    });
    states.collect()
}

/// The sliders to show for latency, packet loss, error rate and load. `declared` is the result of [`controls`], and `global` that of
/// [`global_controls`].
///
/// A control in `declared` can replace a global slider. The replaced slider is hidden, unless it has a different name and its value differs
/// from the default or from the original scenario. In that case it is listed after the control.
pub fn standard_among(declared: &[ControlState], global: &[ControlState]) -> Vec<ControlState> {
    let default_values = defaults::<Global>().write();
    let mut sliders = Vec::new();
    for slider in global {
        let replacement = declared.iter().find(|control| control.standard == slider.standard);
        sliders.extend(replacement.cloned());
        if replacement.is_some_and(|control| control.name == slider.name) {
            continue;
        }
        let is_default = match (&slider.editor, slider.standard) {
            (Widget::Slider { kind, .. }, Some(standard)) => {
                slider.text == display_text(*kind, &default_values[standard.word()])
            }
            _ => false,
        };
        if replacement.is_none() || !is_default || slider.is_changed() {
            sliders.push(slider.clone());
        }
    }
    sliders
}

/// The sliders to show for a scenario's latency, packet loss, error rate and load. See [`standard_among`].
pub fn standard_controls(document: &Document, original: &Document) -> Vec<ControlState> {
    standard_among(&controls(document, original), &global_controls(document, original))
}
