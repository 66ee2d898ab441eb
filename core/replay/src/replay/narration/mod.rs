//! The narration of a run: a sentence for each notable event. A few events also become cues, which are markers on the playback timeline.
//!
//! The narration is derived from the recording, so it is accurate for any scenario, seed and setting.

mod mechanisms;
mod outages;
mod trends;

use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use crate::figures::replicas::version_note;

/// The id of the state timeline that holds the narration (generated descriptions of notable events) in a run's summary.
pub const ID: &str = "narration";

/// The maximum number of cues.
const MAX_CUES: usize = 8;

/// Events that are closer than this fraction of the run count as one moment.
const MIN_CUE_DISTANCE: f64 = 0.02;

/// A frequent kind of event is narrated about this many times.
const MAX_REPEATS: usize = 100;

/// The rank of an event that is never a cue.
const NO_CUE: usize = usize::MAX;

/// The maximum length of a check's name plus its evidence, in bytes. Longer text does not fit the narration line on a phone.
const MAX_EVIDENCE_LENGTH: usize = 100;

struct NarratedEvent {
    at: f64,
    /// The end of an event that plays in slow motion; otherwise equal to `at`.
    until: f64,
    text: String,
    /// The events with the lowest ranks become cues. Each repetition of the same kind of event gets a larger rank.
    cue_rank: usize,
}

impl NarratedEvent {
    fn new(at: f64, rank: usize, text: String) -> Self {
        Self { at, until: at, text, cue_rank: rank }
    }

    fn span(&self) -> StateTimelineSpan {
        StateTimelineSpan {
            from: self.at,
            to: self.until,
            says: self.text.clone(),
            tone: Tone::Plain,
        }
    }
}

/// Adds the narration (generated descriptions of notable events) to a run's summary. Read it with [`events`] and [`cues`].
/// The evidence of a history that is not linearizable gets the figures' names for its values.
pub fn add(summary: &mut Summary, plan: &Plan, recording: &Recording) {
    let facts = EvaluationContext::new(plan, recording);
    // The order matters: if several events share an instant, only the one added first is narrated.
    let mut candidates = outages::events(&facts, summary);
    candidates.extend(violation_events(summary));
    mechanisms::add_events(&mut candidates, &facts);
    trends::add(&mut candidates, summary);
    candidates.retain(|event| event.at < recording.end.as_secs());
    // Non-negative floats sort in the same order as their bit patterns.
    let mut events = sorted_by(candidates.iter().collect(), |event| event.at.to_bits());
    events.dedup_by(|later, first| later.at == first.at);
    let cues = choose_cues(events.clone(), summary.duration);
    let row = |label: &str, events: Vec<&NarratedEvent>| StateTimelineRow {
        label: label.to_owned(),
        spans: events.into_iter().map(NarratedEvent::span).collect(),
    };
    summary.state_timelines.push(StateTimeline {
        id: ID.to_owned(),
        title: "Narration".to_owned(),
        definition: "The notable events of the run.".to_owned(),
        rows: vec![row("events", events), row("cues", cues)],
    });
    for verdict in summary.verdicts.iter_mut().filter(|verdict| verdict.id == "linearizable") {
        let Some(evidence) = &mut verdict.evidence else { continue };
        let Some(note) = version_note(evidence, plan, recording) else { continue };
        let slos = summary.objectives.iter_mut().filter(|slo| slo.says == verdict.says);
        slos.for_each(|slo| slo.says.push_str(&note));
        verdict.says.push_str(&note);
        evidence.says.push_str(&note);
    }
}

/// The event descriptions that [`add`] stored in `summary`, in time order.
pub fn events(summary: &Summary) -> &[StateTimelineSpan] {
    narration_row(summary, 0)
}

/// The most notable events, for marking on the playback timeline, in time order. An event with a duration plays in slow motion.
pub fn cues(summary: &Summary) -> &[StateTimelineSpan] {
    narration_row(summary, 1)
}

fn narration_row(summary: &Summary, index: usize) -> &[StateTimelineSpan] {
    let narration = summary.state_timelines.iter().find(|timeline| timeline.id == ID);
    let row = narration.and_then(|narration| narration.rows.get(index));
    row.map_or(&[], |row| &row.spans)
}

fn sorted_by(
    mut events: Vec<&NarratedEvent>,
    key: fn(&NarratedEvent) -> u64,
) -> Vec<&NarratedEvent> {
    sort::by_key(&mut events, |event| key(event));
    events
}

fn choose_cues(events: Vec<&NarratedEvent>, duration: f64) -> Vec<&NarratedEvent> {
    let mut cues: Vec<&NarratedEvent> = Vec::new();
    for event in sorted_by(events, |event| event.cue_rank as u64) {
        // An election keeps its slow motion although it closely follows the crash that caused it.
        let is_crowded = cues.iter().any(|cue| {
            (cue.at - event.at).abs() < MIN_CUE_DISTANCE * duration
                && (event.until == event.at || cue.until > cue.at)
        });
        if event.cue_rank != NO_CUE && event.at > 0.0 && !is_crowded && cues.len() < MAX_CUES {
            cues.push(event);
        }
    }
    sorted_by(cues, |event| event.at.to_bits())
}

fn violation_events(summary: &Summary) -> impl Iterator<Item = NarratedEvent> {
    let failed_checks = summary.verdicts.iter().filter(|verdict| verdict.holds == CheckOutcome::No);
    failed_checks.filter_map(|verdict| {
        let name = &verdict.name;
        let evidence = verdict.evidence.as_ref()?;
        let text = if name.len() + evidence.says.len() <= MAX_EVIDENCE_LENGTH {
            format!("{name}: failed. {}", evidence.says.trim_end_matches('.'))
        } else {
            format!("The check \u{201c}{name}\u{201d} fails here")
        };
        Some(NarratedEvent::new(evidence.at, 0, text))
    })
}

/// True if the event at `times[index]` is narrated. With more than `MAX_REPEATS` events, only the very first event and the last event of each time
/// slice are narrated.
fn is_sampled(times: &[f64], index: usize, duration: f64) -> bool {
    let slice = |at: &f64| (at / duration * MAX_REPEATS as f64) as u32;
    times.len() <= MAX_REPEATS
        || index == 0
        || times.get(index).map(slice) != times.get(index + 1).map(slice)
}
