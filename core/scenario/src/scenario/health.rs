//! Health checks of a call, and the readiness and liveness probes of a service.

use netsplit_base::params::{Ratio, choices, declare};
use netsplit_base::time::Span;

declare! {
    /// Active health checks, with HAProxy's defaults. Each calling instance checks each instance of the callee over the network, and
    /// sends no requests to instances that it has marked down. If all instances are down, a call fails at once with HTTP 503.
    pub struct HealthCheck {
        /// Whether the health check opens a TCP connection or sends an HTTP request.
        check: CheckType = CheckType::Tcp;
        /// The name of the handler that an HTTP health check runs on the callee. If `endpoint` is omitted, an HTTP health check still waits for a free thread on the callee, but runs no handler.
        endpoint: Option<String> = None, @fixed;
        /// Time from the end of one health check to the start of the next.
        interval: Span = Span::from_millis(2_000), in 0.001..=3600.0;
        /// Timeout of one health check, independent of the `timeout` for regular requests. By default, the health check timeout equals
        /// the interval between checks.
        check_timeout: Option<Span> = None, in 0.000_1..=3600.0;
        /// Healthy threshold: the number of consecutive successful health checks after which an instance is marked healthy.
        rise: u32 = 2, in 1.0..=1000.0;
        /// Unhealthy threshold: the number of consecutive failed health checks after which an instance is marked unhealthy.
        fall: u32 = 3, in 1.0..=1000.0;
        /// Panic threshold: if less than this percentage of the instances is healthy, the caller sends requests to all instances
        /// (fails open). A panic threshold of 0% disables panic mode; Envoy's default is 50%.
        panic: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// Fails the requests in flight to an instance when it is marked down, like `on-marked-down shutdown-sessions` in HAProxy.
        /// Otherwise they keep their connections and permits until they time out.
        shutdown_sessions: bool = false;
    }
}

declare! {
    /// A readiness or liveness probe, with the defaults of Kubernetes. It runs on the replica's host, so network faults do not
    /// affect it. It starts with the replica's process, or after the startup probe has passed.
    pub struct Probe {
        /// Whether the probe opens a TCP connection or sends an HTTP request.
        check: CheckType = CheckType::Http;
        /// The handler that an HTTP probe runs, for example a deep check that calls a dependency. If `endpoint` is omitted, an HTTP probe still waits for a free thread on the replica, but runs no handler.
        endpoint: Option<String> = None, @fixed;
        /// Initial delay: the time from the start of a replica to its first probe. Replicas that are already running when the run
        /// begins skip the initial delay.
        delay: Span = Span::ZERO, in 0.0..=3600.0;
        /// Interval between probes.
        period: Span = Span::from_millis(10_000), in 0.001..=3600.0;
        /// Timeout of one probe, including the time that the probe waits for a free thread.
        timeout: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Failure threshold: the number of consecutive failed probes after which the replica is marked not ready (readiness) or is
        /// restarted (liveness).
        failures: u32 = 3, in 1.0..=10_000.0;
        /// Success threshold: the number of consecutive passed probes after which the replica is ready. The success threshold of a
        /// liveness probe must be 1.
        successes: u32 = 1, in 1.0..=10_000.0;
    }
}

choices! {
    /// The type of a health check or probe.
    pub enum CheckType {
        /// The health check only opens a TCP connection. A TCP check passes even if the instance is paused, overloaded or returning
        /// errors, because the operating system accepts the connection.
        Tcp = "tcp",
        /// The health check sends an HTTP request, which waits for a thread and can fail like any other request.
        Http = "http",
    }
}
