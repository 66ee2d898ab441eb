//! Parameters of a service.

use std::collections::BTreeMap;

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Accepts, Queueing, Step, defaults};

declare! {
    /// Works on requests and may call others. A slot is held until the answer is sent.
    pub struct Service {
        /// Number of processes.
        replicas: u32 = 1, in 1.0..=1000.0, @fixed;
        /// Requests that one process works on at once; one that waits for a call holds its slot.
        concurrency: u32 = 16, in 1.0..=100_000.0;
        /// Requests that may wait for a slot in one process; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Limits the connections to one process, and says what each costs; without limit, and free, if left out.
        connections: Option<Accepts> = None;
        /// How work slows down where much of it is done at once; not at all if left out.
        strain: Option<Strain> = None;
        /// How work is slow while a process is new; not at all if left out.
        warm_up: Option<WarmUp> = None;
        /// Startup of a process that comes up in the middle of the run, before it serves; if left out, it serves at once.
        startup: Option<Startup> = None, @fixed;
        /// Steps for each request: by its type, else by its operation (`read`, `write`), else by `any`. An event that the service
        /// subscribes to has its steps under its topic, else it is handled as a write.
        handlers: BTreeMap<String, Vec<Step>> = default_handlers();
        /// Each process tells a registry that it is up, for callers with `discovery`, or a broker, for the group of a topic; none does if left out.
        registers: Option<Registers> = None, @fixed;
        /// Zones of the processes, in turn, each written `region/zone`.
        zones: Vec<String> = vec!["home/a".to_owned()], @fixed;
        /// Price of one process a month.
        price: Money = Money(50.0), in 0.0..=1e6;
    }
}

declare! {
    /// A new process refuses requests until a probe finds that it is ready: it has the connections that its calls open first. One that is not
    /// ready in time is restarted, at once the first time, then after a back-off (a startup probe and crash loops of Kubernetes).
    pub struct Startup {
        /// Time until it has its program, before it opens any connection.
        takes: Distribution = Distribution::Constant(Span::from_millis(2_000));
        /// From then to the first probe.
        delay: Span = Span::ZERO, in 0.0..=3600.0;
        /// From one probe to the next.
        period: Span = Span::from_millis(10_000), in 0.001..=3600.0;
        /// Failed probes after which the process is restarted.
        failures: u32 = 3, in 1.0..=10_000.0;
        /// Wait before the second restart in a row; it doubles with each further one.
        back_off: Span = Span::from_millis(10_000), in 0.0..=3600.0;
        /// The longest such wait.
        longest: Span = Span::from_millis(300_000), in 0.0..=86400.0;
    }
}

declare! {
    /// Work takes longer where a process has much of it at once.
    pub struct Strain {
        /// Share that each further request adds to the time of work.
        linear: f64 = 0.02, in 0.0..=100.0;
        /// Share that each further request adds for each of the others.
        quadratic: f64 = 0.0, in 0.0..=100.0;
    }
}

declare! {
    /// Work takes longer while a process is new.
    pub struct WarmUp {
        /// Time that it takes to warm up.
        lasts: Span = Span::from_millis(10_000), in 0.001..=3600.0;
        /// Factor by which work takes longer at first.
        factor: f64 = 3.0, in 1.0..=1000.0;
    }
}

declare! {
    /// Each process sends heartbeats to a registry, or to a broker.
    pub struct Registers {
        /// Name of the registry, or of the broker.
        at: String, @fixed;
        /// Time between two heartbeats.
        every: Span = Span::from_millis(3_000), in 0.001..=3600.0;
    }
}

fn default_handlers() -> BTreeMap<String, Vec<Step>> {
    let work = Step::Work(Distribution::Constant(Span::from_millis(5)));
    BTreeMap::from([("any".to_owned(), vec![work])])
}
