//! The reader's last fault: the operation that it hits, and what happened to that operation.

use std::sync::Arc;

use netsplit_analysis::internal::{Detail, Profile, RunKey, RunStore};
use netsplit_base::summary::{FaultSpan, Summary};
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_replay::internal::drawing::{self, Delivery, Drawing, Message};
use netsplit_replay::internal::{Ending, Episode, FinalState, Focus, Query, episode};
use netsplit_replay::replay::Replay;
use netsplit_scenario::internal::cause::stale_reads;
use netsplit_scenario::internal::counted;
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

/// The notice for a design with a fault whose message the run lacks.
pub(super) fn missing_message_notice(document: &Document) -> Option<&'static str> {
    let mut references = faults_of(document).iter().filter_map(MessageRef::of);
    references
        .any(|reference| reference.is_missing)
        .then_some("The message that you chose is not in this run, so its fault is off.")
}

/// The reader's last fault, in the run on screen.
pub(super) struct Action<'a> {
    document: &'a Document,
    replay: &'a Replay,
    profile: &'a Profile,
    /// The fault's index in the document.
    index: u32,
    at: Instant,
    timing: Option<MessageTiming>,
    /// The request of the fault's message, or else the operation that was drawn.
    focus: Option<Focus>,
}

/// How a figure shows an action.
pub(super) struct ActionScene {
    episode: Episode,
    drawing: Drawing,
    lost_message: Option<Message>,
}

impl<'a> Action<'a> {
    /// `None` unless the reader has started a fault that takes effect.
    pub(super) fn of(
        document: &'a Document,
        brief: &FindingOptions,
        replay: &'a Replay,
        profile: &'a Profile,
    ) -> Option<Self> {
        let (acted_at, drawn) = brief.fault?;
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

    /// The value of [`FindingOptions::fault`] in this run, where a change of the settings may have moved the message.
    pub(super) fn position(&self) -> (f64, Option<Focus>) {
        (self.at.as_secs(), self.focus)
    }

    /// True if a run has this fault too, so that a comparison with that run is about another change.
    pub(super) fn is_in(&self, summary: &Summary) -> bool {
        summary.faults.iter().any(|span| span.origin == self.index && span.is_ever_active())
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
        let query =
            Query { id: picker.figure, is_playing: false, focus: Some(focus), example: None };
        let figure = self.replay.figure(&query.to_string(), Instant(self.at.0 - 1))?;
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

    /// What happened to the operation, compared with the run without the fault. `None` if a fault without a message has not changed it.
    pub(super) fn statement(
        &self,
        figure: &str,
        scene: &ActionScene,
        store: &RunStore,
    ) -> Option<String> {
        if self.timing.is_none() && !scene.episode.is_excerpt {
            return None;
        }
        let (plan, other_replay) = self.run_without_fault(store)?;
        let has_stale_reads = self.profile.summary().metric("stale_reads").is_some();
        let runs = [(self.profile.plan(), self.replay), (&*plan, &other_replay)];
        let endings_of = |focus: Focus| {
            let [with, without] = runs.map(|run| ending(run, figure, focus, has_stale_reads));
            with.zip(without)
        };
        // A quorum figure also draws a later read, which a write's fault may have made stale.
        let drawn = scene.drawing.focus.and_then(endings_of);
        let changed = drawn.filter(|(with, without)| final_state(with) != final_state(without));
        let effect = match changed.or_else(|| endings_of(self.focus?)) {
            Some((with, without)) if self.timing.is_some() || with != without => {
                describe_endings(with, without)
            }
            None if self.timing.is_some() => {
                describe_failures(runs.map(|(_, replay)| failed_requests(replay.recording())))
            }
            _ => return None,
        };
        let has_request = self.focus.is_some_and(|focus| focus.request.is_some());
        Some(scene.describe_loss(has_request).unwrap_or_default() + &effect)
    }

    /// The store usually has the design before the fault. Otherwise the fault is only switched off, because a control may refer to it.
    fn run_without_fault(&self, store: &RunStore) -> Option<(Arc<Plan>, Replay)> {
        let seed = self.replay.recording().seed()?.0 as u32;
        let mut faults = faults_of(self.document).to_vec();
        faults.remove(self.index as usize);
        let mut document = self.document.clone();
        document.set("faults", if faults.is_empty() { Value::Null } else { faults.into() }).ok()?;
        if store.peek(&RunKey::of(&document, seed), Detail::Recording).is_none() {
            document = self.document.clone();
            document.set(&format!("faults.{}.enabled", self.index), false.into()).ok()?;
        }
        let (plan, recording) = store.recording(&document, seed)?;
        recording.truncated.is_none().then(|| (Arc::clone(&plan), Replay::new(plan, recording)))
    }
}

impl ActionScene {
    /// Only within a request is a later message of the same kind a repetition.
    fn describe_loss(&self, has_request: bool) -> Option<String> {
        let lost = self.lost_message.as_ref()?;
        let is_repeated = self.drawing.all_messages().any(|other| {
            (other.ends, &other.name, other.request) == (lost.ends, &lost.name, lost.request)
                && other.sent >= lost.arrives
        });
        let rest = if has_request && is_repeated { " and sent again" } else { "" };
        Some(format!("{} was lost{rest}. ", lost.title()))
    }
}

/// How a request, or its transaction, ended; `None` if the run lacks that request.
fn ending(
    (plan, replay): (&Plan, &Replay),
    figure: &str,
    focus: Focus,
    has_stale_reads: bool,
) -> Option<Ending> {
    let recording = replay.recording();
    let id = focus.request.filter(|id| Focus::request(recording, *id) == Some(focus))?;
    if let Some(ending) = episode(replay, figure, focus).and_then(|episode| episode.transaction) {
        return Some(ending);
    }
    let request = &recording.operations[id as usize];
    let facts = EvaluationContext::new(plan, recording);
    let mut stores = (0..plan.shape.traits.len()).filter(|node| plan.shape.traits[*node].is_store);
    let is_stale = |store| stale_reads(&facts, store).iter().any(|(read, _)| *read == id);
    let state = if !request.is_success() {
        FinalState::Failed
    } else if has_stale_reads && stores.any(is_stale) {
        FinalState::Stale
    } else {
        FinalState::Succeeded
    };
    Some(Ending { noun: request.kind.word(), result: request.latency().map(|span| (state, span)) })
}

fn final_state(ending: &Ending) -> Option<FinalState> {
    ending.result.map(|(state, _)| state)
}

fn verb(state: FinalState) -> &'static str {
    match state {
        FinalState::Succeeded => "succeeded",
        FinalState::Failed => "failed",
        FinalState::Stale => "returned stale data",
        FinalState::Committed => "committed",
        FinalState::Aborted => "aborted",
        FinalState::Completed => "completed",
        FinalState::RolledBack => "rolled back",
        FinalState::Inconsistent => "ended inconsistent",
    }
}

fn describe_endings(with: Ending, without: Ending) -> String {
    let noun = with.noun;
    let time = |span: Span| Unit::Seconds.print(span.as_secs());
    let phrase = |ending: Ending| match ending.result {
        Some((state, span)) => format!("{} after {}", verb(state), time(span)),
        None => "did not finish".to_owned(),
    };
    match with.result.zip(without.result) {
        _ if phrase(with) == phrase(without) => {
            format!("This {noun} {}, with or without the fault.", phrase(with))
        }
        Some(((state, _), (other_state, other_span))) if state == other_state => {
            format!("This {noun} {} instead of {}.", phrase(with), time(other_span))
        }
        _ => format!("This {noun} {}. Without the fault, it {}.", phrase(with), phrase(without)),
    }
}

fn failed_requests(recording: &Recording) -> u32 {
    let ended = recording.operations.iter().filter(|request| request.outcome.is_some());
    ended.filter(|request| !request.is_success()).count() as u32
}

fn describe_failures([with, without]: [u32; 2]) -> String {
    if with == without {
        return "The number of failed requests did not change.".to_owned();
    }
    format!("{} failed instead of {without}.", counted(with, "request", "requests"))
}
