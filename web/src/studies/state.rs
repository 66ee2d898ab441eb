//! Lists the designs that a study runs.

use netsplit_scenario::scenario::{ControlState, Widget};
use netsplit_session::session::Design;

use crate::store::{Range, Study};
use crate::ui::shared::Shared;
use crate::workers::experiment::{ExperimentKind, ExperimentSpec};
use crate::workers::reader::queries::{Addresses, EqualExcept};
use crate::workers::sampler::DesignVariant;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_session::session::message::LinkedDesigns;
use netsplit_session::session::scale::Scale;

const MAX_SWEEP_VALUES: u32 = 11;

const MAX_AXIS_VALUES: u32 = 7;

impl Study {
    /// The designs to check: the baseline, if any, then the study's design.
    pub(crate) fn designs(&self) -> Vec<DesignVariant> {
        let designs = self.baseline.iter().chain([&self.design]);
        let variant = |design: &Shared<Design>| DesignVariant {
            scenario: design.scenario(),
            set: Vec::new(),
        };
        designs.map(variant).collect()
    }

    /// Builds the worker query for the links to the study's designs.
    pub(crate) fn links_query(&self) -> Addresses {
        let link = |variant: DesignVariant| LinkedDesigns {
            scenario: variant.scenario,
            ..self.link.clone()
        };
        Addresses { links: self.designs().into_iter().map(link).collect(), seed: self.seed }
    }

    /// Specifies an experiment on the study's design and seed.
    pub(crate) fn spec(&self, kind: ExperimentKind) -> ExperimentSpec {
        ExperimentSpec { link: self.link.clone(), seed: self.seed, kind }
    }

    /// Builds a query that compares `design` with the study's design, ignoring the parameters in `except`. Each must be paired with a valid value.
    pub(crate) fn equal_except_query(
        &self,
        design: &Design,
        except: Vec<(String, String)>,
    ) -> EqualExcept {
        EqualExcept {
            scenarios: [&*self.design, design]
                .map(|design| ScenarioText::from(design).json.to_string()),
            except,
        }
    }

    /// True if the study was started with this design and baseline.
    pub(crate) fn was_started_with(
        &self,
        design: &Design,
        baseline: Option<&Shared<Design>>,
    ) -> bool {
        *self.design == *design && self.baseline.as_deref() == baseline.map(|baseline| &**baseline)
    }
}

/// The scenario's own sliders, followed by the standard sliders that every scenario has.
pub(crate) fn sliders(design: &Design) -> Vec<ControlState> {
    let mut controls = design.controls.clone();
    let standard = design.standard.iter();
    controls.extend(standard.filter(|slider| !design.controls.contains(slider)).cloned());
    controls.retain(|control| matches!(control.editor, Widget::Slider { .. }));
    controls
}

/// A control and the values over which it is swept.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Sweep {
    pub control: ControlState,
    /// The swept values, as text.
    pub values: Vec<String>,
    /// Positions of the values on the slider.
    positions: Vec<u32>,
    scale: Scale,
}

impl Sweep {
    /// Picks evenly spaced positions on the slider that `range` names, or on the first slider. Returns `None` if there is no such slider.
    pub(crate) fn new(design: &Design, range: &Range) -> Option<Self> {
        Self::with_max_values(design, range, MAX_SWEEP_VALUES)
    }

    fn with_max_values(design: &Design, range: &Range, max_values: u32) -> Option<Self> {
        let name = range.control.as_deref();
        let mut candidates = sliders(design).into_iter();
        let control = candidates.find(|control| name.is_none_or(|name| control.name == name))?;
        let Widget::Slider { kind, min, max, logarithmic, step, .. } = control.editor else {
            return None;
        };
        let parse_bound = |text: &Option<String>| kind.parse(text.as_deref()?).ok();
        let [low, high] = &range.ends;
        let min = parse_bound(low).map_or(min, |low| low.clamp(min, max));
        let max = parse_bound(high).map_or(max, |high| high.clamp(min, max));
        let scale = Scale::new(kind, (min, max), logarithmic, step);
        let last_position = scale.last();
        let steps = last_position.clamp(1, max_values - 1);
        let positions: Vec<_> = (0..=steps).map(|step| step * last_position / steps).collect();
        let values = positions.iter();
        let values: Vec<_> = values.map(|position| kind.print(scale.value(*position))).collect();
        Some(Self { control, values, positions, scale })
    }

    /// Validates a bound of the range.
    ///
    /// # Errors
    /// The value cannot be parsed or is outside the slider's range.
    pub(crate) fn validate_bound(&self, text: &str) -> Result<(), String> {
        let Widget::Slider { kind, min, max, .. } = self.control.editor else {
            return Ok(());
        };
        let value = kind.parse(text)?;
        if (min..=max).contains(&value) {
            return Ok(());
        }
        let [min, max] = [min, max].map(|end| kind.print(end));
        Err(format!("expected {min} to {max}, found {text}"))
    }

    /// Returns one variant of the design for each swept value.
    pub(crate) fn designs(&self, design: &Design) -> Vec<DesignVariant> {
        let scenario = ScenarioText::from(design);
        let variant = |value: &String| DesignVariant {
            scenario: scenario.clone(),
            set: vec![(self.control.name.clone(), value.clone())],
        };
        self.values.iter().map(variant).collect()
    }

    /// Fractional index of the design's value: 1.5 is midway between the second and third values.
    pub(crate) fn fractional_index(&self, design: &Design) -> Option<f64> {
        let mut candidates = sliders(design).into_iter();
        let control = candidates.find(|control| control.name == self.control.name)?;
        let Widget::Slider { magnitude, .. } = control.editor else {
            return None;
        };
        let position = self.scale.position(magnitude?);
        let upper_index = self.positions.partition_point(|other| *other < position);
        let to = self.positions.get(upper_index)?;
        let from = upper_index.checked_sub(1);
        let Some(from) = from else { return Some(0.0) };
        let start = self.positions[from];
        let fraction = f64::from(position - start) / f64::from(to - start);
        Some(from as f64 + fraction)
    }
}

/// The two sweeps that form the axes of a heatmap.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct HeatmapAxes {
    /// The x axis.
    pub across: Sweep,
    /// The y axis.
    pub up: Sweep,
}

impl HeatmapAxes {
    /// Returns `None` unless both sliders exist.
    pub(crate) fn new(design: &Design, names: &[String; 2]) -> Option<Self> {
        let [x_range, y_range] =
            names.clone().map(|name| Range { control: Some(name), ..Range::default() });
        let y_sweep = Sweep::with_max_values(design, &y_range, MAX_AXIS_VALUES)?;
        let x_sweep = Sweep::with_max_values(design, &x_range, MAX_AXIS_VALUES)?;
        Some(Self { across: x_sweep, up: y_sweep })
    }

    /// Returns one variant of the design for each pair of values, row by row.
    pub(crate) fn designs(&self, design: &Design) -> Vec<DesignVariant> {
        let rows = self.up.designs(design).into_iter();
        let row = |y_variant: DesignVariant| {
            let x_variants = self.across.designs(design).into_iter();
            let combine = move |x_variant: DesignVariant| DesignVariant {
                set: [x_variant.set, y_variant.set.clone()].concat(),
                ..x_variant
            };
            x_variants.map(combine).collect::<Vec<_>>()
        };
        rows.flat_map(row).collect()
    }

    /// Fractional indices of the design's values on both axes.
    pub(crate) fn fractional_indices(&self, design: &Design) -> (Option<f64>, Option<f64>) {
        (self.across.fractional_index(design), self.up.fractional_index(design))
    }
}
