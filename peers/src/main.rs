//! Benchmarks Netsplit's kernel, Raft and call policies against equivalent crates, in one process:
//! `cargo xtask bench`, or `cargo run --release --manifest-path peers/Cargo.toml`.
//! An argument such as `breaker` selects benchmarks by name.

mod breaker;
#[path = "../../core/benches/kernel/mod.rs"]
mod kernel;
mod netsplit_raft;
mod policies;
#[path = "../../core/benches/raft/mod.rs"]
mod raft_group;
mod simulacra_queue;
mod tikv_raft;

use std::hint::black_box;

use divan::Bencher;
use divan::counter::ItemsCount;
use kernel::Kernel;

/// Replicas of a group and entries in flight.
const GROUPS: &[(u32, u64)] = &[(3, 1), (3, 64), (5, 1), (5, 64)];

fn main() {
    divan::Divan::from_args().run_benches();
}

mod mm8 {
    use super::{Bencher, ItemsCount, Kernel, black_box, simulacra_queue};

    const EVENTS: u32 = 1_000_000;

    #[divan::bench(sample_count = 30)]
    fn netsplit(bencher: Bencher<'_, '_>) {
        let counted = bencher.counter(ItemsCount::new(EVENTS));
        counted.bench(|| Kernel::new().run(black_box(EVENTS)));
    }

    #[divan::bench(sample_count = 30)]
    fn simulacra(bencher: Bencher<'_, '_>) {
        let counted = bencher.counter(ItemsCount::new(EVENTS));
        counted.bench(|| simulacra_queue::run(black_box(EVENTS)));
    }
}

mod raft {
    use super::{Bencher, GROUPS, ItemsCount, netsplit_raft, tikv_raft};

    const ENTRIES: u64 = 12_800;

    /// The configurations with enough entries in flight to benefit from batching.
    const BUSY: &[(u32, u64)] = &[(3, 64), (5, 64)];

    #[divan::bench(args = GROUPS, sample_count = 20)]
    fn netsplit(bencher: Bencher<'_, '_>, (replicas, in_flight): (u32, u64)) {
        measure(bencher, replicas, in_flight, false);
    }

    #[divan::bench(args = BUSY, sample_count = 20)]
    fn netsplit_batched(bencher: Bencher<'_, '_>, (replicas, in_flight): (u32, u64)) {
        measure(bencher, replicas, in_flight, true);
    }

    #[divan::bench(args = GROUPS, sample_count = 20)]
    fn tikv(bencher: Bencher<'_, '_>, (replicas, in_flight): (u32, u64)) {
        measure_tikv(bencher, replicas, in_flight, false);
    }

    #[divan::bench(args = BUSY, sample_count = 20)]
    fn tikv_batched(bencher: Bencher<'_, '_>, (replicas, in_flight): (u32, u64)) {
        measure_tikv(bencher, replicas, in_flight, true);
    }

    fn measure(bencher: Bencher<'_, '_>, replicas: u32, in_flight: u64, batch: bool) {
        let counted = bencher.counter(ItemsCount::new(ENTRIES));
        counted.with_inputs(|| netsplit_raft::group(replicas, batch)).bench_values(|mut group| {
            netsplit_raft::replicate(&mut group, ENTRIES, in_flight);
            group
        });
    }

    fn measure_tikv(bencher: Bencher<'_, '_>, replicas: u32, in_flight: u64, batch: bool) {
        let counted = bencher.counter(ItemsCount::new(ENTRIES));
        counted.with_inputs(|| tikv_raft::Group::new(u64::from(replicas), batch)).bench_values(
            |mut group| {
                group.replicate(ENTRIES, in_flight);
                assert!(group.applied().all(|applied| applied == ENTRIES));
                group
            },
        );
    }
}

mod limiter {
    use super::{Bencher, ItemsCount, black_box, policies};

    const CALLS: u32 = 100_000;

    #[divan::bench]
    fn netsplit(bencher: Bencher<'_, '_>) {
        let clock = policies::Clock::new();
        let counted = bencher.counter(ItemsCount::new(CALLS));
        counted.bench(|| assert_eq!(policies::netsplit_limiter(&clock, black_box(CALLS)), CALLS));
    }

    #[divan::bench]
    fn governor(bencher: Bencher<'_, '_>) {
        let counted = bencher.counter(ItemsCount::new(CALLS));
        counted.bench(|| assert_eq!(policies::governor(black_box(CALLS)), CALLS));
    }
}
