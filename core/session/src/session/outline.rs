//! A scenario's title and story as plain data, so that the page need not parse the scenario.

use netsplit_base::time::Span;
use netsplit_labs::presets::family_title;
use netsplit_scenario::scenario::{Scenario, SourceTable, StepTarget, Try};
use serde::{Deserialize, Serialize};

/// A scenario's title, duration and tutorial text, as the UI displays them.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Outline {
    /// The scenario's title.
    pub title: String,
    /// Title of the scenario's family (topic category).
    pub family: String,
    /// Length of the run, in seconds.
    pub duration: f64,
    /// The lesson that the scenario demonstrates, in one or two sentences.
    pub claim: String,
    /// The suggested experiments (tries), in order.
    pub tries: Vec<LabStep>,
    /// Column titles of the table that compares simulated results with the source publication; empty if there is no table.
    pub columns: Vec<String>,
    /// The rows of the table that compares results with the source publication. Each is a row name and one
    /// `(published claim, simulated value)` pair per column.
    pub rows: Vec<(String, Vec<(String, String)>)>,
    /// Text that tells the user what to watch during playback.
    pub watch: String,
    /// Aspects of real systems that the scenario does not model.
    pub not_modelled: Vec<String>,
    /// The publication that the scenario is based on.
    pub source: String,
    /// Timeline annotations (cues), as `(time in seconds, description)`.
    pub cues: Vec<(f64, String)>,
    /// The `(start, duration)`, in seconds, of each annotated event to play in slow motion.
    pub slow_motion: Vec<(f64, f64)>,
    /// Name of the figure (visualisation) that is shown first.
    pub figure: String,
    /// Ids of the metrics to show as tiles; empty for the default tiles.
    pub tiles: Vec<String>,
    /// Names of the controls shown when the scenario is embedded in another page; empty for the default controls.
    pub embed_controls: Vec<String>,
}

/// A tutorial step as the UI displays it: a [`Try`] without its parameter settings.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct LabStep {
    /// The step's instructions: what to change and which effect to watch.
    pub says: String,
    /// The answer to the step's question; empty if the step asks none.
    pub answer: String,
    /// Name of the figure (visualisation) that the step switches to, if any.
    pub figure: Option<String>,
    /// False if the step is only text, with nothing to apply.
    pub acts: bool,
    /// The playback position that the step seeks to, in seconds.
    pub at: Option<f64>,
    /// The UI elements that the step opens or highlights.
    pub shows: Vec<StepTarget>,
}

/// Earlier releases stored this hint as the description of every new design.
const LEGACY_DEFAULT_DESCRIPTION: &str =
    "Add the nodes of your own system, then inject faults and check the SLOs.";

impl Outline {
    pub(crate) fn of(scenario: &Scenario) -> Self {
        let story = &scenario.story;
        let columns = story.table.iter().flat_map(|table| &table.columns);
        let cues = story.cues.iter();
        Self {
            title: scenario.title.clone(),
            family: family_title(&scenario.family),
            duration: scenario.duration.as_secs(),
            claim: match story.claim.as_str() {
                LEGACY_DEFAULT_DESCRIPTION => String::new(),
                claim => claim.to_owned(),
            },
            tries: story.tries.0.iter().map(LabStep::of).collect(),
            columns: columns.map(|column| column.name.clone()).collect(),
            rows: story.table.as_ref().map_or_default(table_rows),
            watch: story.watch.clone(),
            not_modelled: story.not_modelled.clone(),
            source: story.source.clone(),
            slow_motion: cues
                .clone()
                .filter_map(|cue| Some((cue.at.as_secs(), cue.lasts?.as_secs())))
                .collect(),
            figure: story.figure.clone(),
            tiles: story.tiles.clone(),
            embed_controls: story.embed_controls.clone(),
            cues: cues.map(|cue| (cue.at.as_secs(), cue.says.clone())).collect(),
        }
    }
}

impl LabStep {
    fn of(step: &Try) -> Self {
        Self {
            says: step.says.clone(),
            answer: step.answer.clone(),
            figure: step.figure.clone(),
            acts: !step.set.is_empty()
                || !step.shows.is_empty()
                || step.at.is_some()
                || step.figure.is_some(),
            at: step.at.map(Span::as_secs),
            shows: step.shows.clone(),
        }
    }
}

fn table_rows(table: &SourceTable) -> Vec<(String, Vec<(String, String)>)> {
    let rows = table.rows.iter().map(|row| {
        let cells = row.says.iter().cloned().zip(row.measured.iter().cloned());
        (row.name.clone(), cells.collect())
    });
    rows.collect()
}
