//! Parameters of a cluster.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare, tagged};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Processes that watch each other. The first one that is thought to be up leads: it answers requests, and the others send callers to it.
    pub struct Cluster {
        /// Number of processes.
        replicas: u32 = 5, in 2.0..=100.0, @fixed;
        /// How they notice that one of them has failed.
        detector: Detector = Detector::Timeout(defaults::<Timeout>()), @fixed;
        /// Time between two heartbeats, or two questions.
        interval: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// Time for which a process is only suspected before it counts as failed. If it shows meanwhile that it is up, there is no alarm.
        grace: Span = Span::ZERO, in 0.0..=3600.0;
        /// All begin their intervals when they start; else each begins at a moment of its own.
        together: bool = false, @fixed;
        /// Time of work for a request.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Requests that one process works on at once.
        concurrency: u32 = 64, in 1.0..=100_000.0;
        /// Requests that may wait for a slot in one process; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Zones of the processes, in turn, each written `region/zone`.
        zones: Vec<String> = vec!["home/a".to_owned()], @fixed;
        /// Price of one process a month.
        price: Money = Money(50.0), in 0.0..=1e6;
    }
}

tagged! {
    /// How processes notice that one of them has failed.
    pub enum Detector by "by" {
        /// Each sends heartbeats to all, and suspects those that are silent for too long.
        Timeout(Timeout) = "timeout",
        /// Each sends heartbeats to all, and suspects those that are silent for unusually long, by the pauses so far.
        Phi(Phi) = "phi",
        /// Each asks all others, and suspects those that do not answer several times in a row, as readiness probes do.
        Probe(Probe) = "probe",
        /// Each asks one other at a time, then others ask for it; what is found out travels with the messages.
        Swim(Swim) = "swim",
    }
}

declare! {
    /// A fixed timeout.
    pub struct Timeout {
        /// The longest silence that raises no suspicion.
        timeout: Span = Span::from_millis(3_000), in 0.001..=3600.0;
    }
}

declare! {
    /// The phi accrual detector: a silence raises suspicion if it is unlikely by the pauses so far.
    pub struct Phi {
        /// How unlikely: one time in 10 for 1, in 1000 for 3, in 100 million for 8.
        phi: f64 = 8.0, in 0.1..=100.0;
        /// Pauses that are remembered.
        window: u32 = 100, in 2.0..=10_000.0;
        /// The least standard deviation that pauses are assumed to have.
        least_deviation: Span = Span::from_millis(100), in 0.0..=3600.0;
    }
}

declare! {
    /// Probes, as Kubernetes and balancers send them.
    pub struct Probe {
        /// Time limit for an answer; no longer than the interval.
        timeout: Span = Span::from_millis(500), in 0.001..=3600.0;
        /// Questions in a row without an answer that raise suspicion.
        failures: u32 = 3, in 1.0..=1000.0;
        /// Answers in a row that end it.
        successes: u32 = 1, in 1.0..=1000.0;
    }
}

declare! {
    /// SWIM.
    pub struct Swim {
        /// Time that an answer may take before others are asked to ask; less than the interval.
        timeout: Span = Span::from_millis(300), in 0.001..=3600.0;
        /// Number of others that are asked.
        helpers: u32 = 3, in 0.0..=100.0;
        /// All others are asked in turn, in an order that is drawn anew each time; else each time any one.
        in_turn: bool = true;
    }
}
