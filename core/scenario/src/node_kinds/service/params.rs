//! Parameters of a service.

use std::collections::BTreeMap;

use netsplit_base::params::declare;
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_engine::plan::LifecycleSettings;

pub use super::cpu::Cpu;
pub use super::crashes::OutOfMemory;
pub use super::deployment::{
    Autoscale, RolloutAnalysis, RolloutPolicy, RolloutStrategy, ScalingBehavior, ScalingLimits,
    ScalingSelect, Shutdown,
};
use crate::node_kinds::shared::node;
use crate::scenario::{Probe, Step};

node! {
    /// A service handles requests and may call other nodes. Each request holds a thread until its response is sent.
    pub struct Service {
        /// Number of service replicas at the start of the run. Autoscaling or a `set` fault can change the number of replicas during
        /// the run.
        replicas: u32 = 1, in 1.0..=1000.0, @fixed;
        /// The CPU cores and CPU limit of each replica, shared by all its threads. Without `cpu` settings, every thread has its own
        /// core.
        cpu: Option<Cpu> = None, @fixed;
        /// Out-of-memory (OOM) kill: a replica crashes and restarts when its number of running and queued requests exceeds a limit. Off if omitted.
        out_of_memory: Option<OutOfMemory> = None;
        /// Contention: a replica's processing time per request grows with the number of concurrent requests. Off if omitted.
        strain: Option<Contention> = None;
        /// Warm-up: a newly started replica processes requests more slowly at first, for example because its caches are cold. Off if
        /// omitted.
        warm_up: Option<WarmUp> = None;
        /// The boot time and startup probe of replicas that start during the run. Without `startup` settings, a new replica is ready
        /// to serve requests immediately.
        startup: Option<Startup> = None, @fixed;
        /// Readiness probe: callers send no requests to a replica that is not ready. Off if omitted.
        readiness: Option<Probe> = None, @fixed;
        /// Liveness probe: a replica that fails this health check is killed and restarted. The first restart after a failed liveness
        /// probe is immediate, and later restarts back off exponentially (CrashLoopBackOff). The restart backoff is set under
        /// `startup`, and by default doubles from 10 s up to 300 s. Off if omitted.
        liveness: Option<Probe> = None, @fixed;
        /// Horizontal autoscaling by CPU or thread utilisation, like the Kubernetes Horizontal Pod Autoscaler (HPA). Off if omitted.
        autoscale: Option<Autoscale> = None, @fixed;
        /// Graceful shutdown: a replica finishes its in-flight requests before a scale-down or a rollout removes it. Without graceful
        /// shutdown, a removed replica is killed immediately.
        shutdown: Option<Shutdown> = None, @fixed;
        /// The deployment strategy that the service follows when a `rollout` fault deploys a new version. Without a deployment
        /// strategy, a rollout stops each replica and restarts it with the new version.
        rollout: Option<RolloutPolicy> = None, @fixed;
        /// Authentication: the service verifies each request's credentials and rejects forged requests with HTTP 401. Without
        /// authentication, the service trusts every caller.
        authenticate: Option<Authenticate> = None, @fixed;
        /// The service's request handlers, each a named list of steps. A request runs the first handler that exists, in this order: the handler for its request type, the handler for its operation (`read` or `write`), the handler `any`. An event runs the handler named after its topic; if no such handler exists, the event runs the handler for write requests. A call that sets `endpoint` runs the handler with that
        /// name.
        handlers: BTreeMap<String, Vec<Step>> = default_handlers();
        /// Service registration: each replica sends periodic heartbeats to stay in a service registry or in a broker's consumer group. Off if omitted.
        registers: Option<SelfRegistration> = None, @fixed;
    }
    shared {
        /// A request keeps its thread while it waits for a downstream call to return.
        threads: 16;
        connections;
        zones;
        price: 50.0;
    }
    advanced {
        /// Endpoint propagation delay: how long callers keep sending requests to a replica after it starts to terminate or stops
        /// being ready. A rollout drops requests unless the preStop delay (`shutdown.delay`) is longer.
        endpoint_delay: Span = LifecycleSettings::ENDPOINT_DELAY, in 0.0..=3600.0, @fixed;
        /// Whether a replica whose process has exited is removed from load balancing even without a readiness probe, as a pod is
        /// removed from its Kubernetes Service.
        remove_exited: bool = false, @fixed;
        /// Each handler that has a lasting effect, with the handler that undoes it, as in `{ charge: refund }`, or with `none`. The saga check
        /// `all-or-compensated` counts both for each saga. Write `{}` for a service that only does lookups or sends notifications. If
        /// omitted, the effects are inferred from the handlers that a step and its compensation call.
        effects: Option<BTreeMap<String, String>> = None, @fixed;
    }
}

declare! {
    /// A Kubernetes-style startup probe. A new replica refuses requests until it passes a probe, which requires its boot to be
    /// complete and its initial connections to be open. A replica that fails too many probes is restarted: immediately the first time, then with
    /// exponential backoff (CrashLoopBackOff).
    pub struct Startup {
        /// Boot time of a replica. A replica opens its pooled connections only after it has booted. A boot that takes longer than
        /// `delay` + `period` × `failures` ends in a crash loop.
        takes: Distribution = Distribution::Constant(Span::from_millis(2_000));
        /// Initial delay: the time from the start of a replica to its first startup probe.
        delay: Span = Span::ZERO, in 0.0..=3600.0;
        /// Interval between startup probes.
        period: Span = Span::from_millis(10_000), in 0.001..=3600.0;
        /// Failure threshold: the number of failed startup probes after which a replica is restarted.
        failures: u32 = 3, in 1.0..=10_000.0;
        /// Initial restart backoff (`CrashLoopBackOff` in Kubernetes): the delay before a failing replica's second restart; the first restart is immediate. The restart delay doubles
        /// with each further restart.
        back_off: Span = Span::from_millis(10_000), in 0.0..=3600.0;
        /// Maximum restart backoff: the longest delay before a failing replica is restarted.
        longest: Span = Span::from_millis(300_000), in 0.0..=86400.0;
        /// Whether the replica has a startup probe. Without a startup probe, the liveness and readiness probes run during the boot
        /// and fail, and a replica without a readiness probe receives requests while it boots.
        probe: bool = true, @fixed;
    }
}

declare! {
    /// Authentication of requests, for example by a signed token.
    pub struct Authenticate {
        /// Time that the service takes to verify the credentials of one request. Verifying credentials occupies a thread, even for a
        /// forged request.
        work: Distribution = Distribution::Constant(Span::from_millis(1));
    }
}

declare! {
    /// Contention: service time grows with the number of concurrent requests in a replica.
    pub struct Contention {
        /// Linear slowdown: the fraction by which each additional concurrent request increases a replica's processing time.
        linear: f64 = 0.02, in 0.0..=100.0;
        /// Quadratic slowdown (coherence cost): with n other concurrent requests, a request's processing time grows by the fraction
        /// `quadratic` × n².
        quadratic: f64 = 0.0, in 0.0..=100.0;
    }
}

declare! {
    /// Warm-up: a newly started replica is slower, for example because of cold caches or JIT compilation.
    pub struct WarmUp {
        /// Duration of the warm-up, during which a newly started replica is slower than normal.
        lasts: Span = Span::from_millis(10_000), in 0.001..=3600.0;
        /// Slowdown factor: how many times longer a replica takes to process a request at the start of its warm-up.
        factor: f64 = 3.0, in 1.0..=1000.0;
    }
}

declare! {
    /// Each replica sends heartbeats to a service registry or a broker.
    pub struct SelfRegistration {
        /// The service registry or broker to which each replica sends heartbeats.
        at: String, @fixed;
        /// Interval between the heartbeats that each replica sends.
        every: Span = Span::from_millis(3_000), in 0.001..=3600.0;
    }
}

fn default_handlers() -> BTreeMap<String, Vec<Step>> {
    let work = Step::Work(Distribution::Constant(Span::from_millis(5)));
    BTreeMap::from([("any".to_owned(), vec![work])])
}
