//! An intervention changes the future and never the past.
//!
//! For every preset, the tests intervene at several times (cursors) in the run. The recording before the cursor must be bit-identical with and without
//! the intervention.

use netsplit_base::random::Seed;
use netsplit_base::status::Status;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_engine::recording::{Entry, Recording, TraceEvent};
use netsplit_labs::presets::{self, Preset};
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::Document;
use netsplit_tests::architecture::architecture;
use netsplit_tests::dice::Dice;
use netsplit_tests::intervention::{Intervention, faults, live, set};
use netsplit_tests::labs;

use crate::sample::{Sample, property_test};

const CURSOR_COUNT: u32 = 10;

/// The number of interventions tested at each cursor. The selection rotates, so that the cursors together cover every kind.
const INTERVENTIONS_PER_CURSOR: usize = 4;

const SEED: u32 = 1;

const ARCHITECTURE_COUNT: u64 = 200;

/// The run of a preset without interventions.
struct Baseline {
    preset: &'static Preset,
    document: Document,
    replay: Replay,
    summary: Summary,
}

impl Baseline {
    fn new(preset: &'static Preset) -> Self {
        let document = preset.document();
        let run = labs::run(&document, SEED);
        Self {
            preset,
            document,
            replay: Replay::new(run.plan, run.recording),
            summary: run.summary,
        }
    }

    /// Returns the index and time of each cursor. The times avoid whole seconds.
    fn cursors(&self) -> impl Iterator<Item = (usize, f64)> {
        let run_fraction = |cursor| (f64::from(cursor) + 0.37) / f64::from(CURSOR_COUNT);
        let to_seconds = |fraction: f64| (fraction * self.summary.duration * 1e6).round() / 1e6;
        // Without `--full`, test every fourth cursor, starting at an offset that varies by lab.
        let step = if netsplit_tests::is_full() { 1 } else { 4 };
        let offset = self.document.text().len() % step;
        let cursors = (0..CURSOR_COUNT).map(run_fraction).map(to_seconds).enumerate();
        cursors.skip(offset).step_by(step)
    }

    /// Returns the names of all nodes except clients, by descending throughput.
    fn servers_by_throughput(&self) -> Vec<String> {
        let node_named = |name: &str| self.summary.nodes.iter().find(|node| node.node == name);
        let nodes = self.summary.topology.nodes.iter();
        let mut servers: Vec<_> = nodes.filter(|node| node.kind != "client").collect();
        servers
            .sort_by_key(|node| node_named(&node.name).map_or(0, |node| -(node.throughput as i64)));
        servers.into_iter().map(|node| node.name.clone()).collect()
    }

    /// Returns the trace entries in a short window that starts at `at`.
    fn entries_soon_after(&self, at: f64) -> impl Iterator<Item = &Entry> {
        const WINDOW_SECS: f64 = 0.25;
        let entries = self.replay.recording().entries.iter();
        entries.filter(move |entry| (at..at + WINDOW_SECS).contains(&entry.at.as_secs()))
    }

    /// Whether a request reaches `node` soon after `at`, which shows that no upstream circuit breaker is open.
    fn receives_requests(&self, node: &str, at: f64) -> bool {
        let topology = &self.summary.topology;
        let destination_node =
            |link: u32| topology.processes[topology.links[link as usize].to as usize].node;
        self.entries_soon_after(at).any(|entry| match entry.what {
            TraceEvent::Received { link, .. } => {
                topology.nodes[destination_node(link) as usize].name == node
            }
            _ => false,
        })
    }

    /// True if a node sends a message soon after `at`, so that a partition has an effect.
    fn sends_messages(&self, node: &str, at: f64) -> bool {
        let topology = &self.summary.topology;
        let belongs_to_node = |process: u32| {
            let node_index = topology.processes[process as usize].node;
            topology.nodes[node_index as usize].name == node
        };
        self.entries_soon_after(at).any(|entry| match entry.what {
            TraceEvent::Sent { link, .. } => {
                let link = &topology.links[link as usize];
                belongs_to_node(link.from) && !belongs_to_node(link.to)
            }
            _ => false,
        })
    }

    /// True if every process of a node is up at a moment, so that a fault has an effect.
    fn is_up(&self, node: &str, at: f64) -> bool {
        let frame = self.replay.frame(Instant::from_secs(at));
        let topology = &self.summary.topology;
        let mut processes = topology.processes.iter().zip(&frame.processes);
        processes.all(|(process, state)| {
            topology.nodes[process.node as usize].name != node || state.status == Status::Up
        })
    }

    /// Checks that an intervention leaves the past unchanged, and changes the future where it must.
    fn check_intervention(&self, at: f64, intervention: &Intervention) {
        let mut document = self.document.clone();
        document.intervene(intervention.fault.clone());
        let forked_run = labs::record(&document, SEED);
        let cursor = Instant::from_secs(at);
        assert_eq!(
            forked_run.digest_before(cursor),
            self.replay.recording().digest_before(cursor),
            "{}: the history before {at} s changed after applying {}",
            self.preset.id,
            intervention.name
        );
        if intervention.shows {
            let baseline_entries = non_fault_entries(self.replay.recording());
            assert!(
                non_fault_entries(&forked_run).ne(baseline_entries),
                "{}: {} shows nowhere",
                self.preset.id,
                intervention.name
            );
        }
    }
}

/// Returns the trace entries other than faults and process status changes.
fn non_fault_entries(recording: &Recording) -> impl Iterator<Item = &Entry> {
    let entries = recording.entries.iter();
    entries
        .filter(|entry| !matches!(entry.what, TraceEvent::Fault { .. } | TraceEvent::Status { .. }))
}

/// A subset of the candidates that rotates with the cursor.
fn subset_for_cursor<T>(candidates: Vec<T>, cursor: usize) -> impl Iterator<Item = T> {
    let count = candidates.len();
    let chosen_indices: Vec<_> = (0..INTERVENTIONS_PER_CURSOR)
        .map(|step| (cursor * INTERVENTIONS_PER_CURSOR + step) % count)
        .collect();
    let mut candidates: Vec<_> = candidates.into_iter().map(Some).collect();
    chosen_indices.into_iter().filter_map(move |index| candidates[index].take())
}

fn faults_at_sampled_times_leave_the_past_alone_and_change_the_future(sample: Sample) {
    for preset in sample.select(presets::all()) {
        let baseline = Baseline::new(preset);
        let servers = baseline.servers_by_throughput();
        for (cursor, at) in baseline.cursors() {
            let node = &servers[cursor % servers.len()];
            let is_serving = baseline.is_up(node, at) && baseline.receives_requests(node, at);
            for mut intervention in subset_for_cursor(faults(node, at), cursor) {
                let is_one_way = intervention.fault["one_way"] == true;
                intervention.shows &=
                    is_serving && (!is_one_way || baseline.sends_messages(node, at));
                baseline.check_intervention(at, &intervention);
            }
        }
    }
}
property_test!(faults_at_sampled_times_leave_the_past_alone_and_change_the_future);

fn settings_at_sampled_times_leave_the_past_alone(sample: Sample) {
    for preset in sample.select(presets::all()) {
        let baseline = Baseline::new(preset);
        let live_parameters = live(&baseline.document);
        for (cursor, at) in baseline.cursors() {
            let parameters = subset_for_cursor(live_parameters.clone(), cursor);
            for intervention in
                parameters.filter_map(|parameter| set(&baseline.document, &parameter, at))
            {
                baseline.check_intervention(at, &intervention);
            }
        }
    }
}
property_test!(settings_at_sampled_times_leave_the_past_alone);

/// Random architectures mix all features, including replicated stores.
fn interventions_leave_the_past_of_random_architectures_alone(sample: Sample) {
    let divisor = if netsplit_tests::is_full() { 1 } else { 4 };
    for seed in sample.select(0..ARCHITECTURE_COUNT / divisor) {
        let document = architecture(seed);
        let mut rng = Dice::new(seed);
        let baseline = record_with_budget(&document);
        let scenario = document.scenario().expect("it is fine");
        let servers: Vec<_> =
            scenario.nodes.keys().filter(|name| !name.starts_with("client")).collect();
        let live_parameters = live(&document);
        for _ in 0..4 {
            let at = f64::from(rng.between(1, 1999)) / 1000.0;
            let interventions = faults(rng.pick(&servers).as_str(), at);
            let setting_change =
                set(&document, &rng.pick(&live_parameters), at).filter(|_| rng.chance(0.7));
            let intervention = setting_change.unwrap_or_else(|| rng.pick(&interventions));
            let mut forked_document = document.clone();
            forked_document.intervene(intervention.fault);
            let cursor = Instant::from_secs(at);
            assert_eq!(
                record_with_budget(&forked_document).digest_before(cursor),
                baseline.digest_before(cursor),
                "architecture {seed}: the history before {at} s changed after applying {}",
                intervention.name
            );
        }
    }
}
property_test!(interventions_leave_the_past_of_random_architectures_alone);

/// Records a run with an event budget, because some architectures amplify their load.
fn record_with_budget(document: &Document) -> Recording {
    labs::simulation(document, SEED).with_budget(40_000).run()
}

/// Checks the digest that the other tests rely on: it ignores a fault at the cursor, but reflects an earlier fault.
#[test]
fn a_prefix_digest_covers_exactly_the_events_before_the_cursor() {
    let baseline = Baseline::new(&presets::all()[0]);
    let at = Instant::from_secs(5.0);
    let later = Instant::from_secs(9.0);
    let fault = &faults(&baseline.servers_by_throughput()[0], 5.0)[0];
    let mut document = baseline.document.clone();
    document.intervene(fault.fault.clone());
    let forked_run = labs::record(&document, SEED);
    assert_eq!(forked_run.digest_before(at), baseline.replay.recording().digest_before(at));
    assert_ne!(forked_run.digest_before(later), baseline.replay.recording().digest_before(later));
}

/// Reseeding keeps the random values that were already drawn.
fn reseeding_keeps_the_past_and_changes_the_future(sample: Sample) {
    const OTHER_SEED: Seed = Seed(1 << 32);
    for preset in sample.select(presets::all()) {
        let document = preset.document();
        let baseline = labs::record(&document, SEED);
        // A lab always makes random draws after its start, but may make none near its end.
        for (run_fraction, must_change) in [(0.001, true), (0.41, false), (0.77, false)] {
            let cursor = Instant::from_secs(baseline.end.as_secs() * run_fraction);
            let simulation = labs::simulation(&document, SEED);
            let reseeded_run = simulation.with_luck_from(cursor, OTHER_SEED).run();
            assert_eq!(
                reseeded_run.digest_before(cursor),
                baseline.digest_before(cursor),
                "{}: the history before {cursor} changed",
                preset.id
            );
            let is_changed = reseeded_run.digest() != baseline.digest();
            assert!(is_changed || !must_change, "{}: reseeding did not change the run", preset.id);
        }
    }
}
property_test!(reseeding_keeps_the_past_and_changes_the_future);
