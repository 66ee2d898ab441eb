//! The findings that the worker has sent for the current step.

use netsplit_base::caveat::Caveat;
use netsplit_base::summary::Summary;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_scenario::sentence::Sentence;
use netsplit_session::finding::Finding;
use netsplit_session::screen::lesson::Lesson;
use netsplit_session::session::explainer::FindingKey;

use super::message::{Effects, Message, PlaybackMessage, effects};
use crate::ui::shared::Shared;

type KeyedFinding = Shared<(FindingKey, Finding)>;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Findings {
    /// The most recent finding from the worker. During a drag, only its sentence is shown.
    latest: Option<KeyedFinding>,
    /// The finding whose metrics and playback loop are on screen.
    displayed: Option<KeyedFinding>,
    /// The step's first finding. Its figure, and a lab's metrics, stay after the reader fixes the failure.
    first: Option<KeyedFinding>,
    /// The most recent sentence from a first seed.
    draft: Option<Shared<(FindingKey, Sentence)>>,
}

pub(super) enum FindingsMessage {
    Received(KeyedFinding),
    Drafted(Shared<(FindingKey, Sentence)>),
    /// Discards the findings, which may no longer apply to the design.
    Forget,
}

fn of_step<'a>(
    found: Option<&'a KeyedFinding>,
    place: &Lesson<'_>,
) -> Option<&'a (FindingKey, Finding)> {
    let step = (place.step.step_index(), place.step.page_index());
    found.map(|found| &**found).filter(|(key, _)| (key.brief.step, key.brief.page) == step)
}

impl Findings {
    pub(super) fn update(&mut self, message: FindingsMessage) -> Effects {
        match message {
            FindingsMessage::Received(answer) => {
                self.latest = Some(answer);
                return vec![Message::Adopt];
            }
            FindingsMessage::Drafted(draft) => self.draft = Some(draft),
            FindingsMessage::Forget => (self.displayed, self.first) = (None, None),
        }
        Effects::new()
    }

    /// Puts the latest finding on screen if it has this key, and is new or `is_awaited`.
    pub(super) fn adopt(
        &mut self,
        key: &FindingKey,
        is_awaited: bool,
        moves_cursor: bool,
    ) -> Effects {
        let is_new = is_awaited || self.latest != self.displayed;
        let Some(found) = self.latest.clone().filter(|found| is_new && found.0 == *key) else {
            return Effects::new();
        };
        self.first.take_if(|first| {
            (first.0.brief.step, first.0.brief.page) != (key.brief.step, key.brief.page)
        });
        self.first.get_or_insert_with(|| found.clone());
        self.displayed = Some(found.clone());
        effects![PlaybackMessage::Loop { found, moves_cursor }]
    }

    /// The current step's most recent finding, which may be that of an earlier run.
    pub(super) fn latest_of_step(&self, place: &Lesson<'_>) -> Option<&(FindingKey, Finding)> {
        of_step(self.latest.as_ref(), place)
    }

    pub(super) fn draft(&self) -> Option<&(FindingKey, Sentence)> {
        self.draft.as_deref()
    }

    pub(super) fn displayed_of_step(&self, place: &Lesson<'_>) -> Option<&(FindingKey, Finding)> {
        of_step(self.displayed.as_ref(), place)
    }

    pub(super) fn first_of_step(&self, place: &Lesson<'_>) -> Option<&(FindingKey, Finding)> {
        of_step(self.first.as_ref(), place)
    }

    /// The figure that the finding chose for a custom design.
    pub(super) fn suggested_figure(&self, place: &Lesson<'_>) -> Option<&str> {
        let (key, finding) = self.first_of_step(place)?;
        (key.brief.figure.is_none() && place.lab.is_none()).then_some(&finding.figure)
    }

    /// The setting that the step's latest finding offers as a slider.
    pub(super) fn offered_setting(&self, place: &Lesson<'_>) -> Option<&String> {
        self.latest_of_step(place).filter(|(key, _)| key.variant.is_none())?.1.setting.as_ref()
    }

    fn of_run(&self, run: u32) -> Option<&Finding> {
        let (key, finding) = self.latest.as_deref()?;
        (key.run == run && key.variant.is_none()).then_some(finding)
    }

    /// What the pictures of this run take from its diagnosis.
    pub(crate) fn highlight_of(&self, run: u32) -> Highlight {
        self.of_run(run).map_or(Highlight::NONE, Finding::highlight).clone()
    }

    /// The caveats of a run: those about unset defaults, once its finding has arrived, and then those of its summary.
    pub(crate) fn caveats(&self, run: u32, summary: &Summary) -> Vec<Caveat> {
        [self.of_run(run).map_or(&[][..], |finding| &finding.defaults), &summary.caveats].concat()
    }

    /// True once a finding for this run has arrived.
    pub(crate) fn has_finding_for(&self, run: u32) -> bool {
        self.latest.as_ref().is_some_and(|answer| answer.0.run == run)
    }
}
