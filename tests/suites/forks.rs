//! An intervention changes the future and never the past.
//!
//! For every preset, and for cursors spread over its run: the recording before the cursor is the same with and without an
//! intervention there, to the bit.

use netsplit_core::luck::Seed;
use netsplit_core::presets::{self, Preset};
use netsplit_core::recording::{Entry, Recording, What};
use netsplit_core::replay::Replay;
use netsplit_core::scenario::Document;
use netsplit_core::summary::Summary;
use netsplit_core::time::Instant;
use netsplit_core::vocabulary::Status;
use netsplit_tests::architecture::architecture;
use netsplit_tests::dice::Dice;
use netsplit_tests::intervention::{Intervention, faults, live, set};
use netsplit_tests::labs;

use crate::sample::{Sample, property_test};

const CURSORS: u32 = 10;

/// Number of interventions tried at each cursor; over all cursors every kind has its turn.
const INTERVENTIONS_PER_CURSOR: usize = 4;

const SEED: u32 = 1;

const ARCHITECTURES: u64 = 200;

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

    /// Cursors, none of them at a round number of seconds.
    fn cursors(&self) -> impl Iterator<Item = (usize, f64)> {
        let place = |cursor| (f64::from(cursor) + 0.37) / f64::from(CURSORS);
        let moment = |place: f64| (place * self.summary.duration * 1e6).round() / 1e6;
        // Without `--full`, a lab gets every fourth cursor, and labs differ in the first.
        let step = if netsplit_tests::is_full() { 1 } else { 4 };
        let first = self.document.text().len() % step;
        let cursors = (0..CURSORS).map(place).map(moment).enumerate();
        cursors.skip(first).step_by(step)
    }

    /// Nodes that serve, the busiest first.
    fn servers(&self) -> Vec<String> {
        let node_named = |name: &str| self.summary.nodes.iter().find(|node| node.node == name);
        let nodes = self.summary.topology.nodes.iter();
        let mut servers: Vec<_> = nodes.filter(|node| node.kind != "client").collect();
        servers
            .sort_by_key(|node| node_named(&node.name).map_or(0, |node| -(node.throughput as i64)));
        servers.into_iter().map(|node| node.name.clone()).collect()
    }

    /// Entries soon after a moment.
    fn entries_soon_after(&self, at: f64) -> impl Iterator<Item = &Entry> {
        const SOON: f64 = 0.25;
        let entries = self.replay.recording().entries.iter();
        entries.filter(move |entry| (at..at + SOON).contains(&entry.at.as_secs()))
    }

    /// True if a request reaches a node soon after a moment, so that no breaker before it is open.
    fn receives_requests(&self, node: &str, at: f64) -> bool {
        let topology = &self.summary.topology;
        let to = |link: u32| topology.processes[topology.links[link as usize].to as usize].node;
        self.entries_soon_after(at).any(|entry| match entry.what {
            What::Received { link, .. } => topology.nodes[to(link) as usize].name == node,
            _ => false,
        })
    }

    /// True if a node sends a message soon after `at`, so that a partition has an effect.
    fn sends_messages(&self, node: &str, at: f64) -> bool {
        let topology = &self.summary.topology;
        let is_own = |process: u32| {
            let node_index = topology.processes[process as usize].node;
            topology.nodes[node_index as usize].name == node
        };
        self.entries_soon_after(at).any(|entry| match entry.what {
            What::Sent { link, .. } => {
                let link = &topology.links[link as usize];
                is_own(link.from) && !is_own(link.to)
            }
            _ => false,
        })
    }

    /// True if every process of a node is up at a moment, so that a fault has an effect.
    fn is_up(&self, node: &str, at: f64) -> bool {
        let frame = self.replay.frame(Instant::from_secs(at));
        let topology = &self.summary.topology;
        let mut processes = topology.processes.iter().zip(&frame.processes);
        processes.all(|(process, now)| {
            topology.nodes[process.node as usize].name != node || now.status == Status::Up.word()
        })
    }

    /// Checks that an intervention leaves the past unchanged, and changes the future where it must.
    fn check(&self, at: f64, intervention: &Intervention) {
        let mut document = self.document.clone();
        document.intervene(intervention.fault.clone());
        let touched = labs::record(&document, SEED);
        let cursor = Instant::from_secs(at);
        assert_eq!(
            touched.digest_before(cursor),
            self.replay.recording().digest_before(cursor),
            "{}: the past of {at} s is another after {}",
            self.preset.id,
            intervention.name
        );
        if intervention.shows {
            let untouched = non_fault_entries(self.replay.recording());
            assert!(
                non_fault_entries(&touched).ne(untouched),
                "{}: {} shows nowhere",
                self.preset.id,
                intervention.name
            );
        }
    }
}

/// The trace without the faults and the states of processes that they cause.
fn non_fault_entries(recording: &Recording) -> impl Iterator<Item = &Entry> {
    let entries = recording.entries.iter();
    entries.filter(|entry| !matches!(entry.what, What::Fault { .. } | What::Status { .. }))
}

/// A subset of the candidates that rotates with the cursor.
fn subset_for_cursor<T>(candidates: Vec<T>, cursor: usize) -> impl Iterator<Item = T> {
    let count = candidates.len();
    let chosen: Vec<_> = (0..INTERVENTIONS_PER_CURSOR)
        .map(|step| (cursor * INTERVENTIONS_PER_CURSOR + step) % count)
        .collect();
    let mut candidates: Vec<_> = candidates.into_iter().map(Some).collect();
    chosen
        .into_iter()
        .filter_map(move |index| candidates[index].take())
}

fn faults_at_sampled_times_leave_the_past_alone_and_change_the_future(sample: Sample) {
    for preset in sample.of(presets::all()) {
        let untouched = Baseline::new(preset);
        let servers = untouched.servers();
        for (cursor, at) in untouched.cursors() {
            let node = &servers[cursor % servers.len()];
            let is_serving = untouched.is_up(node, at) && untouched.receives_requests(node, at);
            for mut intervention in subset_for_cursor(faults(node, at), cursor) {
                let silences = intervention.fault["one_way"] == true;
                intervention.shows &=
                    is_serving && (!silences || untouched.sends_messages(node, at));
                untouched.check(at, &intervention);
            }
        }
    }
}
property_test!(faults_at_sampled_times_leave_the_past_alone_and_change_the_future);

fn settings_at_sampled_times_leave_the_past_alone(sample: Sample) {
    for preset in sample.of(presets::all()) {
        let untouched = Baseline::new(preset);
        let live = live(&untouched.document);
        for (cursor, at) in untouched.cursors() {
            let parameters = subset_for_cursor(live.clone(), cursor);
            for intervention in
                parameters.filter_map(|parameter| set(&untouched.document, &parameter, at))
            {
                untouched.check(at, &intervention);
            }
        }
    }
}
property_test!(settings_at_sampled_times_leave_the_past_alone);

/// Random architectures mix all features, including replicated stores.
fn interventions_leave_the_past_of_random_architectures_alone(sample: Sample) {
    let share = if netsplit_tests::is_full() { 1 } else { 4 };
    for seed in sample.of(0..ARCHITECTURES / share) {
        let document = architecture(seed);
        let mut dice = Dice::new(seed);
        let untouched = record(&document);
        let scenario = document.scenario().expect("it is fine");
        let servers: Vec<_> = scenario
            .nodes
            .keys()
            .filter(|name| !name.starts_with("client"))
            .collect();
        let live = live(&document);
        for _ in 0..4 {
            let at = f64::from(dice.between(1, 1999)) / 1000.0;
            let interventions = faults(dice.pick(&servers).as_str(), at);
            let changed = set(&document, &dice.pick(&live), at).filter(|_| dice.chance(0.7));
            let intervention = changed.unwrap_or_else(|| dice.pick(&interventions));
            let mut touched = document.clone();
            touched.intervene(intervention.fault);
            let cursor = Instant::from_secs(at);
            assert_eq!(
                record(&touched).digest_before(cursor),
                untouched.digest_before(cursor),
                "architecture {seed}: the past of {at} s is another after {}",
                intervention.name
            );
        }
    }
}
property_test!(interventions_leave_the_past_of_random_architectures_alone);

/// A run with a limited number of events: some architectures multiply their load.
fn record(document: &Document) -> Recording {
    labs::simulation(document, SEED).with_budget(40_000).run()
}

/// The comparison can tell recordings apart: it sees any change at or after the cursor.
#[test]
fn a_prefix_digest_covers_exactly_the_events_before_the_cursor() {
    let untouched = Baseline::new(&presets::all()[0]);
    let (at, later) = (Instant::from_secs(5.0), Instant::from_secs(9.0));
    let fault = &faults(&untouched.servers()[0], 5.0)[0];
    let mut document = untouched.document.clone();
    document.intervene(fault.fault.clone());
    let touched = labs::record(&document, SEED);
    assert_eq!(
        touched.digest_before(at),
        untouched.replay.recording().digest_before(at)
    );
    assert_ne!(
        touched.digest_before(later),
        untouched.replay.recording().digest_before(later)
    );
}

/// Reseeding keeps the random values that were already drawn.
fn reseeding_keeps_the_past_and_changes_the_future(sample: Sample) {
    const OTHER: Seed = Seed(1 << 32);
    for preset in sample.of(presets::all()) {
        let document = preset.document();
        let untouched = labs::record(&document, SEED);
        // A lab always makes random draws after its start, but may make none near its end.
        for (share, draws) in [(0.001, true), (0.41, false), (0.77, false)] {
            let cursor = Instant::from_secs(untouched.end.as_secs() * share);
            let simulation = labs::simulation(&document, SEED);
            let touched = simulation.with_luck_from(cursor, OTHER).run();
            assert_eq!(
                touched.digest_before(cursor),
                untouched.digest_before(cursor),
                "{}: the past of {cursor} is another",
                preset.id
            );
            let is_changed = touched.digest() != untouched.digest();
            assert!(is_changed || !draws, "{}: luck changes nothing", preset.id);
        }
    }
}
property_test!(reseeding_keeps_the_past_and_changes_the_future);
