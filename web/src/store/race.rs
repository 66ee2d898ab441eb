//! A race: a side-by-side comparison of the designs in an embedded block's `compare`. Each design has fixed overrides, and runs again whenever the
//! shared settings change.

use netsplit_model::scenario::ControlState;
use netsplit_session::internal::differing_metric;
use netsplit_session::session::Design;

use super::Baseline;
use super::lesson::Lesson;
use super::settings::Settings;
use crate::ui::shared::Shared;

/// One design of a race.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Variant {
    pub name: String,
    /// The overrides that this design applies on top of the shared settings.
    pub settings: Vec<(String, String)>,
    /// The controls that these settings override.
    pub fixed: Vec<String>,
    pub result: Option<Shared<VariantResult>>,
}

/// The run of one design of a race.
#[derive(Clone, PartialEq, Debug)]
pub struct VariantResult {
    /// The shared design and seed that this run is based on.
    pub shared: (Shared<Design>, u32),
    /// The finished run, or an error message.
    pub run: Result<Shared<Baseline>, String>,
}

impl Variant {
    pub(crate) fn run(&self) -> Option<&Shared<Baseline>> {
        self.result.as_ref()?.run.as_ref().ok()
    }
}

/// The designs of a race. The list is empty if the page shows no race.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Race {
    variants: Shared<Vec<Variant>>,
    /// The id of the metric that tells the designs apart.
    headline_metric: Option<String>,
}

pub(super) enum RaceMessage {
    /// The design with this index has run.
    Finished(usize, Shared<VariantResult>),
}

impl Race {
    /// Reads the `designs` of `web/element/protocol.d.ts`.
    pub(crate) fn parse_designs(json: &str) -> Self {
        let designs: Vec<_> = serde_json::from_str(json).unwrap_or_default();
        let variant = |(name, settings, fixed)| Variant { name, settings, fixed, result: None };
        Self {
            variants: Shared::new(designs.into_iter().map(variant).collect()),
            headline_metric: None,
        }
    }

    pub(super) fn update(&mut self, message: RaceMessage, settings: &Settings, lesson: &Lesson) {
        let RaceMessage::Finished(index, result) = message;
        self.variants.change()[index].result = Some(result);
        // Keep the headline metric during a drag, and afterwards while the designs differ in it.
        if !self.is_pending(settings) && !settings.is_dragging() {
            let runs = self.variants.iter().filter_map(Variant::run);
            let summaries: Vec<_> = runs.map(|run| &*run.summary).collect();
            let preferred = [self.headline_metric(), &lesson.outline().tiles].concat();
            let differing_id =
                differing_metric(&summaries, &preferred).map(|metric| metric.id.clone());
            self.headline_metric = differing_id.or(self.headline_metric.take());
        }
    }

    pub(super) fn headline_metric(&self) -> &[String] {
        self.headline_metric.as_slice()
    }

    pub(crate) fn variants(&self) -> &[Variant] {
        &self.variants
    }

    pub(crate) fn is_active(&self) -> bool {
        !self.variants.is_empty()
    }

    /// True if a design has no result for the current settings yet.
    pub(crate) fn is_pending(&self, settings: &Settings) -> bool {
        let is_current = |result: &Shared<VariantResult>| {
            *result.shared.0 == **settings.design() && result.shared.1 == settings.seed()
        };
        self.variants.iter().any(|variant| !variant.result.as_ref().is_some_and(is_current))
    }

    /// True if a design overrides this control.
    pub(super) fn overrides_control(&self, control: &ControlState) -> bool {
        self.variants.iter().any(|variant| variant.fixed.contains(&control.name))
    }
}
