//! Staleness of reads with partial quorums: measured on the state machine and compared with published figures.

use netsplit_base::random::{Distribution, Draw, DrawKey, Entity, Purpose, Rng, Sampler, Seed};

use super::*;

struct Draws {
    source: Rng,
    draws: u64,
}

impl Draws {
    fn draw(&mut self) -> Draw {
        self.draws += 1;
        let key = DrawKey::ordinal(self.draws);
        self.source.draw(Entity::named("staleness"), Purpose::Latency, key)
    }

    /// Picks `count` distinct numbers below `bound`, in random order.
    fn sample_distinct(&mut self, count: u32, bound: u32) -> Vec<u32> {
        let mut candidates: Vec<u32> = (0..bound).collect();
        let pick = |_| candidates.swap_remove(self.draw().below(candidates.len() as u32) as usize);
        (0..count).map(pick).collect()
    }
}

fn rng() -> Draws {
    Draws { source: Rng::new(Seed(3)), draws: 0 }
}

/// A store with partial quorums, whose coordinator is not one of the replicas.
struct PartialQuorumStore {
    settings: QuorumSettings,
    replicas: Vec<Quorum<char>>,
    coordinator: Quorum<char>,
}

impl PartialQuorumStore {
    fn new(settings: QuorumSettings) -> Self {
        let process = |me| Quorum::recover(settings, me, 0, &[]);
        Self {
            settings,
            replicas: (0..settings.replicas).map(process).collect(),
            coordinator: process(settings.replicas),
        }
    }

    /// Runs an operation whose messages reach only the `reachable` replicas.
    fn run_operation(&mut self, input: Input<char>, reachable: &[u32]) -> QuorumReply {
        let mut out = step(&mut self.coordinator, 0, input);
        let mut answers = Vec::new();
        for replica in reachable {
            let request = first_message_to(&out, *replica).expect("all are asked");
            let delivery = received_from(self.settings.replicas, request);
            let replica_outputs = step(&mut self.replicas[*replica as usize], 0, delivery);
            let response =
                first_message_to(&replica_outputs, self.settings.replicas).expect("an answer");
            answers.push((*replica, response));
        }
        for (replica, answer) in answers {
            out.extend(step(&mut self.coordinator, 0, received_from(replica, answer)));
        }
        let mut replies = out.into_iter().filter_map(|output| match output {
            Output::Reply { answer, .. } => Some(answer),
            Output::Send { .. }
            | Output::Persist(_)
            | Output::SetTimer { .. }
            | Output::CancelTimer(_) => None,
        });
        replies.next_back().expect("a reply")
    }
}

/// The first message to a process.
fn first_message_to(out: &[Output<char>], receiver: u32) -> Option<QuorumMessage> {
    out.iter().find_map(|output| match output {
        Output::Send { to, message } => (*to == receiver).then_some(*message),
        Output::Persist(_)
        | Output::SetTimer { .. }
        | Output::CancelTimer(_)
        | Output::Reply { .. } => None,
    })
}

/// Each write reaches only W random replicas, and is followed by a read from R random replicas.
#[test]
fn reads_miss_k_versions_as_often_as_the_closed_form_says() {
    const ROUNDS: u32 = 20_000;
    for (replicas, write, read) in [(3, 1, 1), (3, 2, 1), (5, 2, 2), (5, 3, 2), (3, 2, 2)] {
        let settings = QuorumSettings {
            replicas,
            write,
            read,
            read_repair: false,
            ..QuorumSettings::default()
        };
        let mut store = PartialQuorumStore::new(settings);
        let mut rng = rng();
        let mut miss_counts = [0_u32; 4];
        for value in 1..=ROUNDS {
            let write_set = rng.sample_distinct(write, replicas);
            store.run_operation(Input::Write { request: 'a', key: 0, value, seen: 0 }, &write_set);
            let read_set = rng.sample_distinct(read, replicas);
            let read_value = match store
                .run_operation(Input::Read { request: 'a', key: 0, seen: 0 }, &read_set)
            {
                QuorumReply::Value(copy) => copy.map_or(0, |copy| copy.value),
                QuorumReply::Written(_) | QuorumReply::Unavailable { .. } => {
                    panic!("a read is answered")
                }
            };
            for (k, miss_count) in (0..).zip(&mut miss_counts) {
                *miss_count += u32::from(value - read_value >= k);
            }
        }
        let miss_chance = miss_probability(replicas, write, read);
        for (k, miss_count) in (0..).zip(miss_counts) {
            let measured = 1.0 - f64::from(miss_count) / f64::from(ROUNDS);
            let expected = within_versions(miss_chance, k);
            assert!((measured - expected).abs() < 0.012, "{settings:?}: {k} versions, {measured}");
        }
    }
}

/// The latencies of the WARS model, as measured by Bailis et al. 2012: one distribution for writes, and one for the other three messages.
struct Latencies {
    write: Sampler,
    non_write: Sampler,
}

impl Latencies {
    fn new(write: &str, other: &str) -> Self {
        let sampler = |text: &str| text.parse::<Distribution>().expect("a distribution").sampler();
        Self { write: sampler(write), non_write: sampler(other) }
    }
}

/// The fraction of reads (R = 1) that see a write (W = 1), if they start `read_delay` after its acknowledgement.
fn fresh_read_fraction(latencies: &Latencies, read_delay: Span, trials: u32) -> f64 {
    let settings =
        QuorumSettings { write: 1, read: 1, read_repair: false, ..QuorumSettings::default() };
    let mut rng = rng();
    let mut fresh_reads = 0;
    for _ in 0..trials {
        let write_arrivals: Vec<Span> =
            (0..3).map(|_| latencies.write.sample(rng.draw())).collect();
        let ack_time =
            write_arrivals.iter().map(|at| *at + latencies.non_write.sample(rng.draw())).min();
        let read_start = ack_time.expect("three replicas") + read_delay;
        let read_arrivals: Vec<Span> =
            (0..3).map(|_| read_start + latencies.non_write.sample(rng.draw())).collect();
        let fastest_replica = (0..3_u32).min_by_key(|replica| {
            read_arrivals[*replica as usize] + latencies.non_write.sample(rng.draw())
        });
        let fastest_replica = fastest_replica.expect("three replicas");
        // The read sees the write if the write reached the first responding replica before the read did.
        let mut store = PartialQuorumStore::new(settings);
        let write_set: Vec<u32> = (0..3)
            .filter(|replica| {
                write_arrivals[*replica as usize] <= read_arrivals[fastest_replica as usize]
            })
            .collect();
        store.run_operation(Input::Write { request: 'a', key: 0, value: 1, seen: 0 }, &write_set);
        let answer =
            store.run_operation(Input::Read { request: 'a', key: 0, seen: 0 }, &[fastest_replica]);
        fresh_reads += u32::from(matches!(answer, QuorumReply::Value(Some(_))));
    }
    f64::from(fresh_reads) / f64::from(trials)
}

#[test]
fn reads_are_consistent_as_often_as_published() {
    let ssd = "mix(91.22%: pareto(0.235ms, 10), 8.78%: exp(0.602410ms))";
    let disk = "mix(38%: pareto(1.05ms, 1.51), 62%: exp(5.464481ms))";
    let no_delay = Span::ZERO;
    for (latencies, read_delay, published) in [
        (Latencies::new(ssd, ssd), no_delay, 0.974),
        (Latencies::new(disk, ssd), no_delay, 0.437),
        (Latencies::new(disk, ssd), Span::from_millis(10), 0.926),
    ] {
        let measured = fresh_read_fraction(&latencies, read_delay, 40_000);
        assert!((measured - published).abs() < 0.005, "{measured} of {published}");
    }
}
