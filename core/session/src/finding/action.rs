//! The reader's last fault, and the operation that it hits.

use netsplit_analysis::diagnosis::Profile;
use netsplit_base::summary::{FaultSpan, Summary};
use netsplit_base::time::Instant;
use netsplit_labs::subject::ReadersFault;
use netsplit_replay::figures::cursor::{Focus, Query};
use netsplit_replay::figures::drawing::{self, Drawing};
use netsplit_replay::figures::episode::Episode;
use netsplit_replay::figures::message::{Delivery, Message};
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::Document;
use serde_json::Value;

use super::FindingOptions;
use super::clip::Clip;
use super::witness::WitnessPicker;
use crate::message_fault::{MessageRef, MessageTiming, faults_of, is_message_fault};

/// The maximum number of events before a lost message at which the start of its operation is sought.
const MAX_STARTS_TRIED: usize = 40;

/// The maximum time between the cursor and a fault that was started there, in seconds. A released link has the cursor in the middle of a message.
const MAX_START_DISTANCE: f64 = 1.0;

/// The fault among `faults` that the reader has started last, with the cursor at `acted_at`. `None` if the reader has only ended a fault.
pub fn readers_fault<'a>(
    summary: &'a Summary,
    faults: &[Value],
    acted_at: f64,
) -> Option<&'a FaultSpan> {
    // The fault of a slider starts at zero.
    let spans = summary.faults.iter().filter(|span| span.from > 0.0 && span.is_ever_active());
    spans.max_by_key(|span| span.origin).filter(|span| {
        (span.from - acted_at).abs() < MAX_START_DISTANCE
            || faults.get(span.origin as usize).is_some_and(is_message_fault)
    })
}

/// True if the reader's last fault is on one message. Its statement is then about that operation, whatever else has changed.
pub(super) fn is_on_message(
    document: &Document,
    brief: &FindingOptions,
    summary: &Summary,
) -> bool {
    let faults = faults_of(document);
    let span =
        brief.subject.fault().and_then(|(acted_at, _)| readers_fault(summary, faults, acted_at));
    span.and_then(|span| MessageRef::of(faults.get(span.origin as usize)?)).is_some()
}

/// The reader's last fault, in the run on screen.
pub(super) struct Action<'a> {
    pub document: &'a Document,
    pub replay: &'a Replay,
    pub profile: &'a Profile,
    /// The fault's index in the document.
    pub index: u32,
    pub at: Instant,
    pub timing: Option<MessageTiming>,
    /// The request of the fault's message, or else the operation that was drawn.
    pub focus: Option<Focus>,
}

/// How a figure shows an action.
pub(super) struct ActionScene {
    pub episode: Episode,
    pub drawing: Drawing,
    pub lost_message: Option<Message>,
}

impl<'a> Action<'a> {
    /// `None` unless the reader has started a fault that takes effect.
    pub(super) fn of(
        document: &'a Document,
        brief: &FindingOptions,
        replay: &'a Replay,
        profile: &'a Profile,
    ) -> Option<Self> {
        let (acted_at, drawn) = brief.subject.fault()?;
        let span = readers_fault(profile.summary(), faults_of(document), acted_at)?;
        let at = Instant::from_secs(span.from);
        let reference = MessageRef::of(faults_of(document).get(span.origin as usize)?);
        let focus = match reference.map(|reference| reference.request) {
            Some(Some(request)) => Focus::request(replay.recording(), request),
            Some(None) => drawn.filter(|focus| focus.request.is_none()),
            None => drawn,
        };
        let timing = reference.map(|reference| reference.timing);
        Some(Self { document, replay, profile, index: span.origin, at, timing, focus })
    }

    /// The fault in this run, where a change of the settings may have moved the message.
    pub(super) fn position(&self) -> ReadersFault {
        (self.at.as_secs(), self.focus)
    }

    /// The operation that the fault hits. For a loss, this is the operation that is drawn with the lost message.
    pub(super) fn scene(&self, picker: &WitnessPicker<'_>) -> Option<ActionScene> {
        let scene_of = |focus| self.scene_of(picker, focus);
        let own_scene = || scene_of(self.focus?);
        if self.timing != Some(MessageTiming::Loss) {
            return own_scene();
        }
        let observations = &self.replay.recording().observations;
        let past = &observations[..observations.partition_point(|seen| seen.at <= self.at)];
        let starts = past.iter().rev().take(MAX_STARTS_TRIED).map(|seen| seen.at);
        let instants = [self.at].into_iter().chain(starts).map(Focus::instant);
        let mut scenes = self.focus.into_iter().chain(instants).filter_map(scene_of);
        let Some(scene) = scenes.find(|scene| scene.lost_message.is_some()) else {
            return own_scene();
        };
        match &scene.lost_message {
            Some(message) if scene.episode.focus == Focus::instant(self.at) => {
                let from_start = scene_of(Focus::instant(message.sent));
                from_start.filter(|scene| scene.lost_message.is_some()).or(Some(scene))
            }
            _ => Some(scene),
        }
    }

    fn scene_of(&self, picker: &WitnessPicker<'_>, focus: Focus) -> Option<ActionScene> {
        let episode = picker.episode(focus)?;
        let query = Query::following(picker.figure, Some(focus));
        let figure = self.replay.figure_for(&query, Instant(self.at.0 - 1))?;
        let drawing = drawing::of(&figure).clone();
        let lost_message = drawing.all_messages().find(|message| self.loses(message)).cloned();
        Some(ActionScene { episode, drawing, lost_message })
    }

    fn loses(&self, message: &Message) -> bool {
        let plan = self.profile.plan();
        let faults = plan.faults.iter().filter(|fault| fault.origin == self.index);
        let mut links = faults
            .flat_map(|fault| &fault.links)
            .map(|link| &plan.shape.topology.links[*link as usize]);
        self.timing == Some(MessageTiming::Loss)
            && message.delivery == Delivery::Lost
            && message.loss().0 == self.at
            && links.any(|link| [link.from, link.to] == message.ends)
    }

    /// The loop of a fault on a message. In a figure of the whole run, a crash gets the loop of its consequence instead.
    pub(super) fn clip(&self, picker: &WitnessPicker<'_>, scene: &ActionScene) -> Option<Clip> {
        self.timing.filter(|_| scene.episode.is_excerpt || scene.lost_message.is_some())?;
        let at = scene.lost_message.as_ref().map_or(self.at, Message::stop);
        let mut clip = picker.timing.clip_for_episode(&scene.episode, at);
        clip.message_time = Some(at.as_secs());
        if !scene.episode.is_excerpt {
            clip.still = at.as_secs();
        }
        Some(clip)
    }
}
