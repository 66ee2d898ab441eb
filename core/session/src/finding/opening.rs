//! The diagnosis of a custom design, which gives its picture the moment, the dark path and the headline.

use std::sync::Arc;

use netsplit_analysis::diagnosis::CauseChain;
use netsplit_analysis::diagnosis::sliced::RunDiagnosis;
use netsplit_analysis::distinct::distinct;
use netsplit_analysis::executor::Slices;
use netsplit_analysis::experiment::store::{Detail, PlannedRun, RunKey, StoredRun};
use netsplit_base::sort;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_replay::figures::architecture::highlight::{DiagnosedFault, Highlight};
use netsplit_replay::figures::drawing::{Label, Style};
use netsplit_scenario::cause::{Delay, Harm, Place, Witness};
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

/// Occurrences of a cause that are closer than this fraction of the run belong to one period. The moment is as far into the first period.
const PERIOD_GAP: f64 = 0.1;

/// A period lasts for this fraction of the run after its last occurrence.
const PERIOD_TAIL: f64 = 0.025;

/// A shorter trigger, such as the loss of a message, leaves no state to draw. In seconds.
const MIN_VISIBLE_TRIGGER: f64 = 1e-3;

/// A client with a smaller share of the harmed requests is not on the path.
const MIN_VICTIM_SHARE: f64 = 0.15;

/// The diagnosis as a screen shows it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ShownDiagnosis {
    /// The labelled trigger and cause. Unknown parts are left out.
    pub parts: Vec<(String, Sentence)>,
    /// The cause, which starts at its trigger. Several triggers, or one without a known cause, get their own sentences.
    pub statement: Sentence,
    /// What the pictures take from it.
    pub highlight: Highlight,
}

/// Gives the store the diagnosis of a run, unless it has that, or the run needs none.
pub(super) async fn diagnose(run: &Run, document: &Document, key: &RunKey, slices: &Slices) {
    if slices.store().peek(key, Detail::Summary).is_some_and(|run| run.diagnosis.is_none()) {
        let diagnosis = RunDiagnosis::of(run, document, key, slices).await;
        if let Some(stored) = slices.store().get(key, Detail::Summary) {
            stored.diagnosis = diagnosis.map(Arc::new);
        }
    }
}

/// A run with its recording.
pub(super) async fn recorded(run: &PlannedRun, slices: &Slices) -> Option<Run> {
    let stored = slices.fetch(run, Detail::Recording).await;
    let recorded = stored.recorded.as_ref()?;
    Some(Run {
        plan: Arc::clone(&recorded.plan),
        recording: Arc::clone(&recorded.recording),
        summary: stored.summary.clone()?,
    })
}

/// A diagnosis with its run.
#[derive(Clone, Copy)]
pub(super) struct DiagnosedRun<'a> {
    pub diagnosis: &'a RunDiagnosis,
    plan: &'a Plan,
    recording: &'a Recording,
}

impl<'a> DiagnosedRun<'a> {
    /// The diagnosis of the failed SLO on the metric or verdict `id`, or else of the first.
    pub(super) fn of(stored: &'a StoredRun, id: Option<&str>) -> Option<Self> {
        let recorded = stored.recorded.as_ref()?;
        Some(Self {
            diagnosis: stored.diagnosis.as_ref()?.about(id),
            plan: &recorded.plan,
            recording: &recorded.recording,
        })
    }

    pub(super) fn shown(self) -> ShownDiagnosis {
        let RunDiagnosis { triggers, cause, .. } = self.diagnosis;
        let texts = [
            ("Trigger", triggers.text.as_ref()),
            ("Cause", cause.as_ref().map(|chain| &chain.text)),
        ];
        let parts =
            texts.into_iter().filter_map(|(label, text)| Some((label.to_owned(), text?.clone())));
        let listed = triggers.text.clone().filter(|_| cause.is_none() || triggers.paths.len() > 1);
        let of_cause = cause.as_ref().map_or_default(|chain| self.highlight_of(chain));
        ShownDiagnosis {
            parts: parts.collect(),
            statement: sentence![listed, cause.as_ref().map(|chain| chain.text.clone())],
            highlight: Highlight { faults: self.faults(), ..of_cause },
        }
    }

    /// The time ranges of the triggers that a picture can show.
    fn trigger_periods(self) -> impl Iterator<Item = (f64, f64)> {
        let periods = self.diagnosis.triggers.periods.iter().copied();
        periods.filter(|(from, to)| to - from >= MIN_VISIBLE_TRIGGER)
    }

    /// The number of triggers that are active at an instant.
    pub(super) fn trigger_count(self, at: f64) -> usize {
        self.trigger_periods().filter(|(from, to)| (*from..*to).contains(&at)).count()
    }

    /// The time of an occurrence, and the end of its request.
    fn time_range(self, witness: &Witness) -> (f64, f64) {
        let request = witness.request.and_then(|id| self.recording.operations.get(id as usize));
        let end = request.map_or(witness.at, |request| request.completed.max(witness.at));
        (witness.at.as_secs(), end.min(self.recording.end).as_secs())
    }

    /// The time ranges of the cause's occurrences, by their start.
    fn occurrences(self) -> Vec<(f64, f64)> {
        let witnesses = self.diagnosis.cause.iter().flat_map(|chain| &chain.main.witnesses);
        let mut ranges: Vec<_> = witnesses.map(|witness| self.time_range(witness)).collect();
        sort::by(&mut ranges, |left, right| left.0.total_cmp(&right.0));
        ranges
    }

    /// The instant that shows the failure best: one within its triggers, at which the harm has set in.
    pub(super) fn moment(self) -> Option<f64> {
        let gap = PERIOD_GAP * self.recording.end.as_secs();
        let mut times: Vec<_> = self.occurrences().iter().map(|(_, end)| *end).collect();
        let most_triggers = times.iter().map(|at| self.trigger_count(*at)).max().unwrap_or(0);
        times.retain(|at| self.trigger_count(*at) == most_triggers);
        let faults = self.faults();
        let is_undisturbed = |at: &f64| {
            !faults
                .iter()
                .any(|fault| fault.is_harmless && (fault.period.0..fault.period.1).contains(at))
        };
        if most_triggers == 0 && times.iter().any(is_undisturbed) {
            times.retain(is_undisturbed);
        }
        let first_half = &times[..times.len().div_ceil(2)];
        let harmed_at = first_half.iter().copied().rfind(|at| *at <= times[0] + gap);
        // The harm shows only outside the triggers, so the nearest one stands for it.
        let distance = |at: &f64| (at - harmed_at.unwrap_or(0.0)).abs();
        let within = self.trigger_periods().map(|(from, to)| from.midpoint(to).min(from + gap));
        let nearest = within.min_by(|left, right| distance(left).total_cmp(&distance(right)));
        nearest.filter(|_| most_triggers == 0).or(harmed_at)
    }

    /// The time ranges in which the cause does its harm.
    fn periods(self) -> Vec<(f64, f64)> {
        let duration = self.recording.end.as_secs();
        let mut periods: Vec<(f64, f64)> = Vec::new();
        for (from, end) in self.occurrences() {
            let to = end + PERIOD_TAIL * duration;
            match periods.last_mut().filter(|last| from < last.1 + PERIOD_GAP * duration) {
                Some(last) => last.1 = last.1.max(to),
                None => periods.push((from, to)),
            }
        }
        periods
    }

    fn highlight_of(self, chain: &CauseChain) -> Highlight {
        let node_of = |place: Place| u32::from(place.node(&self.plan.shape));
        let places = || chain.causes.iter().chain(&chain.equals).map(|cause| cause.place);
        let routes = places().filter_map(|place| match place {
            Place::Call(route) => Some(u32::from(route)),
            Place::Process(_) => None,
        });
        let named =
            chain.text.nodes().filter_map(|node| self.plan.shape.node(&node.key)).map(u32::from);
        let root = chain.causes[0];
        let is_in_network = matches!(
            root.mechanism.delay(),
            Some(Delay::Network | Delay::Retransmission | Delay::Partition | Delay::LostMessage)
        );
        let style = if chain.harm.is_some() { Style::Bad } else { Style::Waiting };
        Highlight {
            headline: Label { style, text: chain.headline.clone() },
            root: (!chain.headline.is_empty()).then_some((root, chain.harm)),
            periods: self.periods(),
            root_node: (!is_in_network).then(|| node_of(root.place)),
            nodes: distinct(places().map(node_of).chain(named)),
            routes: routes.collect(),
            victims: self.victims(chain),
            faults: Vec::new(),
        }
    }

    fn faults(self) -> Vec<DiagnosedFault> {
        DiagnosedFault::all(self.plan, self.recording, &self.diagnosis.harmless_faults)
    }

    /// The clients that have a notable share of the harmed requests. No client waits for an event.
    fn victims(self, chain: &CauseChain) -> Vec<u32> {
        let requests = chain.main.witnesses.iter().filter_map(|witness| witness.request);
        let mut clients: Vec<_> = requests
            .filter(|_| !matches!(chain.harm, Some(Harm::Backlog | Harm::LostEvents)))
            .filter_map(|id| Some(u32::from(self.recording.operations.get(id as usize)?.client)))
            .collect();
        sort::ascending(&mut clients);
        let groups = clients.chunk_by(|client, next| client == next);
        let notable =
            groups.filter(|group| group.len() as f64 >= MIN_VICTIM_SHARE * clients.len() as f64);
        notable.map(|group| group[0]).collect()
    }
}
