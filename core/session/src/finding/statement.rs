//! The statement of a finding, and what must be on the screen beside it.

use netsplit_analysis::diagnosis::{Attribution, Change, Profile, first_that_fits, fits_statement};
use netsplit_replay::figures::causes::CauseKey;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

use super::change::ReadersChange;
use super::outcome::OperationResult;
use crate::message_fault::{MessageRef, faults_of};

const MISSING_MESSAGE: &str = "the message that you chose is not in this run, so its fault is off";

/// What a statement speaks of.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct StatementTopic {
    /// The id of the metric, which the screen must show.
    pub metric: Option<String>,
    /// The id of the metric on the other side of a trade-off, which the screen must show too.
    pub opposed_metric: Option<String>,
    /// The operation whose result replaces the metrics of the whole run.
    pub operation: Option<OperationResult>,
    /// The cause. A callout then names none.
    pub cause: Option<CauseKey>,
    /// The nodes and instances that the reader has changed, which the figure must not dim.
    pub changed_parts: Vec<String>,
}

impl StatementTopic {
    pub(super) fn with_parts_of(self, change: Option<&ReadersChange>) -> Self {
        Self { changed_parts: change.map_or_else(Vec::new, |change| change.parts.clone()), ..self }
    }
}

/// A measured text.
#[derive(Default)]
pub(super) struct Stated {
    pub says: Sentence,
    pub is_better: Option<bool>,
    pub topic: StatementTopic,
}

impl Stated {
    pub(super) fn plain(says: Sentence) -> Self {
        Self { says, ..Self::default() }
    }

    /// A text that names a cause in the run of `profile`.
    pub(super) fn of_cause(says: Sentence, cause: &Attribution, profile: Option<&Profile>) -> Self {
        let mut statement = Self::plain(says);
        if let Some(shape) = profile.map(|profile| &profile.plan().shape) {
            statement.topic.cause = Some(CauseKey::of(cause.cause, shape));
        }
        statement
    }

    /// The effect of a change between two runs.
    pub(super) fn of_change(change: &Change, [before, after]: [Option<&Profile>; 2]) -> Self {
        let says = change.says.clone();
        let mut statement = match change.stated_cause() {
            Some(cause) => {
                Self::of_cause(says, cause, if cause.is_before { before } else { after })
            }
            None => Self::plain(says),
        };
        statement.is_better = change.is_better;
        statement.topic.metric.clone_from(&change.metric);
        statement.topic.opposed_metric.clone_from(&change.opposed_metric);
        statement
    }

    /// Starts with the reader's fault, if that is the last change and both fit.
    pub(super) fn after_event(self, change: Option<&ReadersChange>) -> Self {
        let event = change.map(|change| &change.opening).filter(|opening| opening.is_event);
        let opened = event.map(|event| sentence![event.text, self.says]);
        Self { says: first_that_fits(opened.as_slice(), self.says), ..self }
    }

    /// Starts with a notice if the design has a fault whose message the run lacks. The notice stands alone unless both fit.
    pub(super) fn with_missing_message_notice(self, document: &Document) -> Self {
        let mut references = faults_of(document).iter().filter_map(MessageRef::of);
        if !references.any(|reference| reference.is_missing) {
            return self;
        }
        let notice = sentence![MISSING_MESSAGE].stop();
        let says = sentence![notice, self.says];
        if fits_statement(&says.to_string()) { Self { says, ..self } } else { Self::plain(notice) }
    }
}
