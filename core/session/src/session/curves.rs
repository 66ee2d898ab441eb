//! Response curves: the results of one run for each of about two dozen slider positions.

use std::sync::Arc;

use netsplit_base::params::{Issues, Kind};
use netsplit_base::summary::{CheckOutcome, Metric, Polarity, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_labs::link::DEFAULT_SEED;
use netsplit_scenario::runner;
use netsplit_scenario::runner::evaluate;
use netsplit_scenario::scenario::introduction::ResolvedPage;
use netsplit_scenario::scenario::{ControlState, Document, Widget};
use serde::{Deserialize, Serialize};

use super::checks::{Check, checks};
use super::introduction::page_document;
use super::scale::Scale;
use super::simple_view::{
    default_controls, default_metrics, home_controls, named_controls, opening_controls,
};
use super::{Design, EditCommand};

/// The name under which the site stores the curves of the home page, in place of a lab's id.
pub const HOME_CURVES: &str = "home";

/// Follows a lab's id in the names of the files for the first page of its introduction.
pub const INTRODUCTION_SUFFIX: &str = ".intro";

/// The edit that turns the first lab into the home page. It disables the fault, because a link to a lab with a removed fault holds the whole scenario.
pub fn home_edit() -> EditCommand {
    EditCommand::Change(vec![("faults.0.enabled".to_owned(), "false".to_owned())])
}

/// True if two values of a metric differ by more than 10 %. For a higher-is-better percentage such as availability, 10 % of its distance from 100 % is
/// enough. Any percentage must also differ by more than one percentage point.
pub fn is_clear_change(metric: &Metric, from: f64, to: f64) -> bool {
    let magnitude = from.abs().min(to.abs());
    let difference = (to - from).abs();
    let threshold = match (metric.unit, metric.better) {
        (Unit::Share, Polarity::Higher) => (0.1 * magnitude.min(1.0 - from.max(to))).max(0.01),
        (Unit::Share, _) => (0.1 * magnitude).max(0.01),
        _ => 0.1 * magnitude,
    };
    difference > threshold
}

/// Runs a scenario, and returns its summary.
pub(super) fn evaluate_document(document: &Document, seed: u32) -> Result<Summary, Issues> {
    let plan = Arc::new(runner::plan(document)?);
    let recording = runner::simulation(&plan, seed, None).run();
    Ok(evaluate(&EvaluationContext::new(&plan, &recording)))
}

/// The results of the run at one slider position.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Point {
    /// The metric values by id. A discarded metric has no entry; a metric that the run could not measure has the value `None`.
    pub metrics: Vec<(String, Option<f64>)>,
    /// The ids of the metrics that are lower bounds.
    #[serde(default)]
    pub lower_bounds: Vec<String>,
    /// The [`Check::failure`] of each check that fails.
    pub failed: Vec<String>,
    /// True if the run has checks, and all of them pass without a warning.
    pub passes: bool,
}

impl Point {
    /// Extracts the metrics and check outcomes of a run.
    pub fn of(summary: &Summary) -> Self {
        let checks = checks(summary);
        let failed_checks = checks.iter().filter(|check| check.holds == CheckOutcome::No);
        Self {
            metrics: summary
                .metrics
                .iter()
                .map(|metric| (metric.id.clone(), metric.value))
                .collect(),
            lower_bounds: summary
                .metrics
                .iter()
                .filter(|metric| metric.is_lower_bound)
                .map(|metric| metric.id.clone())
                .collect(),
            failed: failed_checks.map(|check| check.failure.clone()).collect(),
            passes: summary.truncated.is_none()
                && !checks.is_empty()
                && checks.iter().all(Check::has_passed),
        }
    }

    /// The stored value of the metric `id`; `None` if the metric was discarded.
    pub fn metric(&self, id: &str) -> Option<&Option<f64>> {
        self.metrics.iter().find(|(metric_id, _)| metric_id == id).map(|(_, value)| value)
    }

    /// A metric of another run, with its value at this point.
    pub fn measured(&self, metric: &Metric) -> Metric {
        let value = self.metric(&metric.id).copied().flatten();
        Metric { value, is_lower_bound: self.lower_bounds.contains(&metric.id), ..metric.clone() }
    }

    /// A check of another run, with its outcome at this point. Further seeds may refute a pass, so that is pending.
    pub fn checked<'a>(&self, check: Check<'a>) -> Check<'a> {
        let is_pending = !self.failed.contains(&check.failure);
        let holds = if is_pending { CheckOutcome::Undecided } else { CheckOutcome::No };
        Check { holds, is_pending, says: "", evidence: None, failing_seed: None, ..check }
    }
}

/// The known points of one slider, with all other settings fixed.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Curve {
    /// The name of the control.
    pub control: String,
    /// The points, unordered, each keyed by the text of its slider value.
    pub points: Vec<(String, Point)>,
}

impl Curve {
    /// The point for the slider value `text`, if it has been computed.
    pub fn at(&self, text: &str) -> Option<&Point> {
        self.points.iter().find(|(value, _)| value == text).map(|(_, point)| point)
    }
}

/// The value kind and the positions of a slider in the simple view. The positions include the default and the values that lesson steps set.
pub fn coarse_scale(design: &Design, control: &ControlState) -> Option<(Kind, Scale)> {
    let Widget::Slider { kind, min, max, logarithmic, step, .. } = control.editor else {
        return None;
    };
    let step_values = design.try_settings().iter().filter(|setting| setting.name == control.name);
    let texts = step_values.map(|setting| &setting.value).chain([&control.original]);
    let anchors: Vec<_> = texts.filter_map(|text| kind.parse(text).ok()).collect();
    Some((kind, Scale::new(kind, (min, max), logarithmic, step).coarse(&anchors)))
}

/// The curves that a lab opens with. They are computed when the site is built.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct DefaultCurves {
    /// The event count of the default run. The page compares it with the count of its own run, to detect cached curves from another release.
    pub events: u64,
    /// One curve for each slider.
    pub curves: Vec<Curve>,
}

impl DefaultCurves {
    /// The curves of the home page, which shows this lab with its first fault disabled.
    ///
    /// # Errors
    /// If the lab is invalid.
    pub fn of_home(document: &Document) -> Result<Self, Issues> {
        let document = home_edit().apply_to(document)?;
        let design = Design::of(&document, &document)?;
        let names: Vec<_> = home_controls(&design).iter().map(|it| it.name.clone()).collect();
        Self::of_screen(&document, &names, &[])
    }

    /// Simulates every position of the sliders in the lab's initial view, and keeps only the metrics that this view shows.
    ///
    /// # Errors
    /// If the lab is invalid. A position that is invalid has no point.
    pub fn of(document: &Document) -> Result<Self, Issues> {
        Self::of_screen(document, &[], &[])
    }

    /// The curves of a page of the lab's introduction.
    ///
    /// # Errors
    /// If the page is invalid.
    pub fn of_page(lab: &Document, page: &ResolvedPage) -> Result<Self, Issues> {
        Self::of_screen(&page_document(lab, page)?, &page.controls, &page.tiles)
    }

    fn of_screen(document: &Document, names: &[String], tiles: &[String]) -> Result<Self, Issues> {
        let design = Design::of(document, document)?;
        let summary = runner::run(document, DEFAULT_SEED)?.summary;
        let shown_metrics = default_metrics(&summary, &[tiles, &design.outline.tiles].concat());
        let simulate_point = |name: &String, text: String| {
            let variant = EditCommand::Set(name.clone(), text.clone()).apply_to(document).ok()?;
            let summary = evaluate_document(&variant, DEFAULT_SEED).ok()?;
            let mut point = Point::of(&summary);
            point.metrics.retain(|(id, _)| shown_metrics.iter().any(|metric| metric.id == *id));
            Some((text, point))
        };
        let compute_curve = |control: &ControlState| {
            let (kind, scale) = coarse_scale(&design, control)?;
            let texts = (0..=scale.last()).map(|position| kind.print(scale.value(position)));
            Some(Curve {
                control: control.name.clone(),
                points: texts.filter_map(|text| simulate_point(&control.name, text)).collect(),
            })
        };
        let controls = match names {
            [] => default_controls(&design, opening_controls(&design, 1)),
            names => named_controls(&design, names),
        };
        Ok(Self {
            events: summary.events,
            curves: controls.into_iter().filter_map(compute_curve).collect(),
        })
    }
}
