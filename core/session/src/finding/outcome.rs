//! What the reader's fault, or a later change, has done to the operation that the fault hits.

use std::cmp::Ordering;
use std::sync::Arc;

use netsplit_analysis::diagnosis::first_that_fits;
use netsplit_analysis::experiment::store::{Detail, RunKey, RunStore};
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_replay::figures::episode::{Ending, FinalState};
use netsplit_replay::replay::Replay;
use netsplit_scenario::cause::Vacancy;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::stores::leadership::vacancies::vacancies;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::action::{Action, ActionScene};
use super::endings::{Endings, final_state};
use super::statement::Stated;
use crate::message_fault::faults_of;

/// The outcome and duration of one operation, each in the run that it is compared with and then in the run on screen.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct OperationResult {
    /// The kind of operation, such as `saga`.
    pub noun: String,
    /// The outcomes, such as `rolled back`.
    pub outcomes: (String, String),
    /// The durations in seconds; `None` if the run ends first.
    pub durations: (Option<f64>, Option<f64>),
    /// True if the operation on screen fails, never ends or has wrong data.
    pub is_harmed: bool,
}

/// The run that an action is compared with.
struct ReferenceRun {
    plan: Arc<Plan>,
    replay: Replay,
    /// The start of the fault, if this run has it too, and differs by a later change.
    fault_time: Option<Instant>,
}

impl Action<'_> {
    /// What happened to the operation. `before` is the design and seed before the last change.
    ///
    /// `None` if the fault is not on a message, and either has left the operation unchanged or is not the last change.
    pub(super) fn statement(
        &self,
        figure: &str,
        scene: Option<&ActionScene>,
        before: Option<&(Document, u32)>,
        store: &RunStore,
    ) -> Option<Stated> {
        let is_on_message = self.timing.is_some();
        if !is_on_message && !scene?.episode.is_excerpt {
            return None;
        }
        let earlier =
            before.and_then(|(document, seed)| self.reference_run(document, *seed, store));
        let earlier = earlier.filter(|run| run.fault_time.is_some());
        if !is_on_message && earlier.is_some() {
            return None;
        }
        if let Some(endings) = earlier.and_then(|run| self.endings(figure, scene, &run)) {
            return Some(self.describe(scene, endings, true));
        }
        let Some(reference) = self.run_without_fault(store) else {
            let says = "The run without this fault was truncated, so its effect is unknown.";
            return is_on_message.then(|| Stated::plain(says.into()));
        };
        match self.endings(figure, scene, &reference) {
            Some(endings @ [with, without]) => {
                (is_on_message || with != without).then(|| self.describe(scene, endings, false))
            }
            None => is_on_message.then(|| self.describe_failures(scene, &reference)),
        }
    }

    /// How the operation ends in this run, and then in the other.
    fn endings(
        &self,
        figure: &str,
        scene: Option<&ActionScene>,
        reference: &ReferenceRun,
    ) -> Option<[Ending; 2]> {
        let shown = (self.profile.plan(), self.replay);
        let other = (&*reference.plan, &reference.replay);
        let [now, then] = [shown, other].map(|run| Endings::of(run, self.profile));
        let endings_of =
            |focus| Some([now.in_figure(figure, focus)?, then.in_figure(figure, focus)?]);
        // A quorum figure also draws a later read, which a write's fault may have made stale.
        let drawn = scene.and_then(|scene| endings_of(scene.drawing.focus?));
        let changed = drawn.filter(|[now, then]| final_state(now) != final_state(then));
        changed.or_else(|| endings_of(self.focus?)).or_else(|| {
            let [sender, _] = scene?.lost_message.as_ref()?.ends;
            let shape = &self.profile.plan().shape;
            let node = usize::from(shape.processes[sender as usize].node);
            let name = &shape.topology.nodes[node].name;
            let other_time = reference.fault_time.unwrap_or(self.at);
            Some([election(shown, name, self.at)?, election(other, name, other_time)?])
        })
    }

    /// `is_later_change` is true if both runs have the fault.
    fn describe(
        &self,
        scene: Option<&ActionScene>,
        [now, then]: [Ending; 2],
        is_later_change: bool,
    ) -> Stated {
        let mut statement = self.with_loss(scene, &describe_endings(now, then, is_later_change));
        let seconds = |ending: Ending| ending.result.map(|(_, span)| span.as_secs());
        statement.topic.operation = Some(OperationResult {
            noun: now.noun.to_owned(),
            outcomes: (outcome_label(&then).to_owned(), outcome_label(&now).to_owned()),
            durations: (seconds(then), seconds(now)),
            is_harmed: matches!(
                final_state(&now),
                None | Some(FinalState::Failed | FinalState::Stale | FinalState::Inconsistent)
            ),
        });
        statement
    }

    /// The statement for a message that serves no single operation, such as a heartbeat.
    fn describe_failures(&self, scene: Option<&ActionScene>, reference: &ReferenceRun) -> Stated {
        let with = failed_requests(self.replay.recording());
        let effect = match with.cmp(&failed_requests(reference.replay.recording())) {
            Ordering::Less => "Fewer requests fail than without this fault.",
            Ordering::Equal => "This fault makes no more requests fail.",
            Ordering::Greater => "More requests fail than without this fault.",
        };
        let mut statement = self.with_loss(scene, effect);
        statement.topic.metric = Some("availability".to_owned());
        statement
    }

    /// Puts the lost message before its effect, with its sender and receiver if they fit.
    fn with_loss(&self, scene: Option<&ActionScene>, effect: &str) -> Stated {
        let Some(ActionScene { lost_message: Some(lost), drawing, .. }) = scene else {
            return Stated::plain(effect.to_owned().into());
        };
        // Only within a request is a later message of the same kind a repetition.
        let is_repeated = self.focus.is_some_and(|focus| focus.request.is_some())
            && drawing.all_messages().any(|other| {
                (other.ends, &other.name, other.request) == (lost.ends, &lost.name, lost.request)
                    && other.sent >= lost.arrives
            });
        let rest = is_repeated.then_some("and sent again");
        let effect = effect.to_owned();
        let names = [lost.title(), format!("\u{201c}{}\u{201d}", lost.name)];
        let wordings =
            names.map(|name| sentence![sentence![name, "was lost", rest].stop(), effect]);
        Stated::plain(first_that_fits(&wordings, effect.into()))
    }

    /// `None` if the run is truncated.
    fn reference_run(
        &self,
        document: &Document,
        seed: u32,
        store: &RunStore,
    ) -> Option<ReferenceRun> {
        let (plan, recording) = store.recording(document, seed)?;
        // A part's slider adds or removes a fault, which shifts the indices.
        let index = self.index_in(document);
        let fault = plan.faults.iter().find(|fault| Some(fault.origin as usize) == index);
        let fault_time = fault.map(|fault| fault.from).filter(|from| *from < recording.end);
        let is_complete = recording.truncated.is_none();
        is_complete.then(|| ReferenceRun {
            replay: Replay::new(Arc::clone(&plan), recording),
            plan,
            fault_time,
        })
    }

    /// The index of this fault in another design.
    fn index_in(&self, other: &Document) -> Option<usize> {
        let faults = faults_of(self.document);
        let fault = faults.get(self.index as usize)?;
        let is_alike = |other: &Value| {
            ["fault", "target", "from", "to"].iter().all(|key| other[key] == fault[key])
        };
        let rank = faults[..self.index as usize].iter().filter(|other| is_alike(other)).count();
        let mut alike = faults_of(other).iter().enumerate().filter(|(_, other)| is_alike(other));
        Some(alike.nth(rank)?.0)
    }

    /// The store usually has the design before the fault. Otherwise the fault is only switched off, because a control may refer to it.
    fn run_without_fault(&self, store: &RunStore) -> Option<ReferenceRun> {
        let seed = self.replay.recording().seed?.0 as u32;
        let mut faults = faults_of(self.document).to_vec();
        faults.remove(self.index as usize);
        let mut document = self.document.clone();
        document.set("faults", if faults.is_empty() { Value::Null } else { faults.into() }).ok()?;
        if store.peek(&RunKey::of(&document, seed), Detail::Recording).is_none() {
            document = self.document.clone();
            document.set(&format!("faults.{}.enabled", self.index), false.into()).ok()?;
        }
        self.reference_run(&document, seed, store)
    }
}

/// How the election that runs at `at` in a store ended. It lasts from its first candidate until the store has a leader.
fn election((plan, replay): (&Plan, &Replay), store: &str, at: Instant) -> Option<Ending> {
    let recording = replay.recording();
    let first = plan.shape.topology.nodes[usize::from(plan.shape.node(store)?)].first;
    let by_store = vacancies(&EvaluationContext::new(plan, recording));
    let (_, periods) = by_store.iter().find(|(process, _)| *process == first)?;
    periods.chunk_by(|earlier, later| earlier.to == later.from).find_map(|gap| {
        let is_waiting = |reason| {
            matches!(
                reason,
                Vacancy::Unnoticed
                    | Vacancy::DeafLeader
                    | Vacancy::AbsentLeader
                    | Vacancy::Failover
                    | Vacancy::SelfFenced
            )
        };
        let from = gap.iter().find(|period| !is_waiting(period.reason))?.from;
        let to = gap.last()?.to;
        let result = (to < recording.end).then(|| (FinalState::Succeeded, to - from));
        (from..=to).contains(&at).then_some(Ending { noun: "election", result })
    })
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

fn outcome_label(ending: &Ending) -> &'static str {
    match final_state(ending) {
        None => "unfinished",
        Some(FinalState::Stale) => "stale",
        Some(FinalState::Inconsistent) => "inconsistent",
        Some(state) => verb(state),
    }
}

fn describe_endings(now: Ending, then: Ending, is_later_change: bool) -> String {
    let noun = now.noun;
    let time = |span: Span| Unit::Seconds.print(span.as_secs());
    let phrase = |ending: Ending| match ending.result {
        Some((state, span)) => format!("{} after {}", verb(state), time(span)),
        None => "did not finish".to_owned(),
    };
    let in_both = if is_later_change { "as before" } else { "with or without the fault" };
    let in_other = if is_later_change { "Before" } else { "Without the fault" };
    match now.result.zip(then.result) {
        _ if phrase(now) == phrase(then) => format!("This {noun} {}, {in_both}.", phrase(now)),
        Some(((state, _), (other_state, other_span))) if state == other_state => {
            format!("This {noun} {} instead of {}.", phrase(now), time(other_span))
        }
        _ => format!("This {noun} {}. {in_other}, it {}.", phrase(now), phrase(then)),
    }
}

fn failed_requests(recording: &Recording) -> u32 {
    let ended = recording.operations.iter().filter(|request| request.outcome.is_some());
    ended.filter(|request| !request.is_success()).count() as u32
}
