//! A lab, run natively: what it says, and its diagram at the moment at which the page opens it.

use std::sync::Arc;

use netsplit_core::experiment;
use netsplit_core::frame::Frame;
use netsplit_core::link::DEFAULT_SEED;
use netsplit_core::presets::{Listed, Preset};
use netsplit_core::replay::Replay;
use netsplit_core::scenario::{Scenario, controls};
use netsplit_core::summary::Summary;
use netsplit_core::time::Instant;
use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::layout::{Direction, Layout};
use netsplit_picture::scene::Scene;
use netsplit_picture::svg;

/// A lab, ready to be told and drawn.
pub(crate) struct Lab {
    /// Its entry in lists.
    pub(crate) listed: Listed,
    /// Its scenario as JSON.
    pub(crate) text: &'static str,
    /// Its scenario.
    pub(crate) scenario: Arc<Scenario>,
    summary: Summary,
    frame: Frame,
}

impl Lab {
    /// Runs a preset.
    ///
    /// # Errors
    /// A sentence, if the preset is refused.
    pub(crate) fn of(preset: &Preset) -> Result<Self, String> {
        let document = preset.document();
        let said = |issues| format!("{}: {issues}", preset.id);
        let scenario = document.scenario().map_err(said)?;
        let run = experiment::run(&document, DEFAULT_SEED).map_err(said)?;
        let at = Instant::from_secs(scenario.first_moment());
        let frame = Replay::first_frame(&run.plan, &run.recording, at);
        let measured = run
            .summary
            .metrics
            .iter()
            .filter(|metric| metric.value.is_some());
        let listed = Listed {
            id: preset.id.to_owned(),
            family: preset.family.to_owned(),
            title: scenario.title.clone(),
            claim: scenario.story.claim.clone(),
            keywords: scenario.story.keywords.clone(),
            controls: controls(&document, &document)
                .into_iter()
                .map(|control| control.label)
                .collect(),
            metrics: measured.map(|metric| metric.name.clone()).collect(),
        };
        Ok(Self {
            listed,
            text: preset.text,
            scenario,
            summary: run.summary,
            frame,
        })
    }

    /// Its diagram, for wide places or for narrow ones.
    pub(crate) fn scene(&self, direction: Direction) -> Scene {
        let layout = Layout::of(&self.summary.topology, direction);
        diagram::draw(
            &self.summary.topology,
            &layout,
            &self.frame,
            &Marks::default(),
        )
    }

    /// Its diagram as a file of its own.
    pub(crate) fn figure(&self) -> String {
        svg::in_both_themes(&self.scene(Direction::Across))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Widths of the diagram's card on screens of 1440, 1024 and 390 pixels.
    const CARDS: [(Direction, f64); 3] = [
        (Direction::Across, 856.0),
        (Direction::Across, 706.0),
        (Direction::Down, 364.0),
    ];

    #[test]
    fn no_diagram_of_a_lab_has_to_shrink() {
        let mut shrunk = Vec::new();
        for preset in netsplit_core::presets::all() {
            let plan = experiment::plan(&preset.document()).unwrap();
            for (direction, card) in CARDS {
                let Layout { width, .. } = Layout::within(&plan.shape.topology, direction, card);
                if width > card + 1.0 {
                    shrunk.push(format!("{}: {width:.0} in {card}", preset.id));
                }
            }
        }
        assert!(shrunk.is_empty(), "{shrunk:#?}");
    }
}
