//! A scenario's title and story as plain data, so that the page need not parse the scenario.

use netsplit_base::time::Span;
use netsplit_model::presets::family_title;
use netsplit_model::scenario::{Scenario, Shown, SourceTable, Try};
use serde::{Deserialize, Serialize};

/// Title, length and story of a scenario.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Outline {
    /// The title.
    pub title: String,
    /// Title of its family.
    pub family: String,
    /// Length of the run, in seconds.
    pub duration: f64,
    /// The lesson, in one or two sentences.
    pub claim: String,
    /// The suggested experiments (tries), in order.
    pub tries: Vec<Offer>,
    /// The column titles of the table that compares the lab with its source; empty if there is no table.
    pub columns: Vec<String>,
    /// The rows of the comparison table: a name, and for each column the source's statement and the measured value.
    pub rows: Vec<(String, Vec<(String, String)>)>,
    /// Things to watch.
    pub watch: String,
    /// Things that are not modelled.
    pub not_modelled: Vec<String>,
    /// The publication that the lab is based on.
    pub source: String,
    /// The timeline cues: a time in seconds and a description.
    pub cues: Vec<(f64, String)>,
    /// Start and duration, in seconds, of the cues that have a duration.
    pub slow_motion: Vec<(f64, f64)>,
    /// The figure that is shown first.
    pub figure: String,
    /// Ids of the metrics to show as tiles; empty for the default tiles.
    pub tiles: Vec<String>,
    /// Names of the controls that an embed shows; empty for the default controls.
    pub embed_controls: Vec<String>,
}

/// A lab step as the page displays it: a [`Try`] without its settings.
#[doc(alias = "LabStep")]
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Offer {
    /// The step to try and the effect to look at, in words.
    pub says: String,
    /// The answer to its question; empty if it asks none.
    pub answer: String,
    /// The figure to switch to.
    pub figure: Option<String>,
    /// False if the step is only text, with nothing to apply.
    pub acts: bool,
    /// Moment that the cursor goes to, in seconds.
    pub at: Option<f64>,
    /// Parts of the page that are opened or pointed at.
    pub shows: Vec<Shown>,
}

impl Outline {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let story = &scenario.story;
        let columns = story.table.iter().flat_map(|table| &table.columns);
        let cues = story.cues.iter();
        Self {
            title: scenario.title.clone(),
            family: family_title(&scenario.family),
            duration: scenario.duration.as_secs(),
            claim: story.claim.clone(),
            tries: story.tries.0.iter().map(Offer::of).collect(),
            columns: columns.map(|column| column.name.clone()).collect(),
            rows: story.table.as_ref().map(rows).unwrap_or_default(),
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
            cues: cues
                .map(|cue| (cue.at.as_secs(), cue.says.clone()))
                .collect(),
        }
    }
}

impl Offer {
    fn of(one: &Try) -> Self {
        Self {
            says: one.says.clone(),
            answer: one.answer.clone(),
            figure: one.figure.clone(),
            acts: !one.set.is_empty()
                || !one.shows.is_empty()
                || one.at.is_some()
                || one.figure.is_some(),
            at: one.at.map(Span::as_secs),
            shows: one.shows.clone(),
        }
    }
}

fn rows(table: &SourceTable) -> Vec<(String, Vec<(String, String)>)> {
    let rows = table.rows.iter().map(|row| {
        let cells = row.says.iter().cloned().zip(row.measured.iter().cloned());
        (row.name.clone(), cells.collect())
    });
    rows.collect()
}
