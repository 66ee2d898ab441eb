//! The extension keys of a call, and [`WholeCall`], which combines them with the fields of the published `Call` struct.

use std::ops::Deref;

use netsplit_base::params::{Field, Issues, Path, choices, declare};
use netsplit_base::time::Span;
use serde_json::{Value, json};

use super::group::{Group, groups};
use super::{field, owners, storage};
use crate::scenario::pattern::CALLS;
use crate::scenario::pattern::Segment::{Any, At, When};
use crate::scenario::{Call, Failed, Scenario};

groups! {
    /// The keys of a call that [`Call`] has no field for.
    pub struct CallKeys in [CALLS, Any] {
        /// The key that only the diagram reads.
        annotation: CallLabel = [];
        /// The keys of `connections`.
        connections: PoolOptions = [At("connections")];
        /// The keys of `bulkhead`.
        bulkhead: InstanceLimits = [At("bulkhead")];
        /// The key of `bulkhead` that says what a permit covers.
        permits: PermitScope = [At("bulkhead")];
        /// The keys of a token bucket `limit`.
        limit: UserLimit = [At("limit"), When("by", &["token-bucket"])];
        /// The keys of `retry`.
        retry: RetryKeys = [At("retry")];
        /// The keys of `health_check`.
        health_check: HealthCheckKeys = [At("health_check")];
        /// The keys of `eject`.
        eject: EjectKeys = [At("eject")];
    }
}

declare! {
    /// The author's text about a call.
    pub struct CallLabel {
        /// What the call is for, such as `check stock`. The diagram writes it on the call's wire. It changes no result.
        label: Option<String> = None, @fixed;
    }
}

declare! {
    /// Further keys of a retry policy.
    pub struct RetryKeys {
        /// Redispatch interval, as in HAProxy: only every nth retry follows `host`, and is sent without backoff. The other retries go to
        /// the instance that just failed, unless that instance is marked down. If omitted, every retry follows `host`.
        redispatch: Option<u32> = None, in 2.0..=100.0, @fixed;
        /// Host reselection, like `previous_hosts` in Envoy and Istio: while load balancing picks an instance that the call has already
        /// tried, it picks again, at most this many times (`host_selection_retry_max_attempts`). If omitted, a retry avoids only the
        /// instance that just failed.
        reselect: Option<u32> = None, in 1.0..=1000.0, @fixed;
        /// The failure types after which a retry waits for the backoff delay. Other failures are retried immediately. If omitted, the
        /// backoff applies to every retry.
        backoff_on: Option<Vec<Failed>> = None, @fixed;
        /// Whether a retry on `refused` also covers the requests that a crashing instance had already received. HAProxy retries
        /// these only with `retry-on empty-response`.
        after_reset: bool = true, @fixed;
        /// Starts a backoff even if it outlasts the deadline, so that the call times out at its deadline, as in Polly and gRPC.
        /// Otherwise such a call fails at once.
        wait_for_deadline: bool = false;
    }
}

declare! {
    /// Further keys of outlier detection.
    pub struct EjectKeys {
        /// Counts an error response towards ejection only if the retry policy allows a retry of that response, as in nginx. Timeouts
        /// and refused connections count even without a retry.
        retried_only: bool = false, @fixed;
    }
}

declare! {
    /// Further keys of a health check.
    pub struct HealthCheckKeys {
        /// Fails the requests in flight to an instance when it is marked down, like `on-marked-down shutdown-sessions` in HAProxy.
        /// Otherwise they keep their connections and permits until they time out.
        shutdown_sessions: bool = false;
    }
}

declare! {
    /// The per-instance limits of a bulkhead.
    pub struct InstanceLimits {
        /// Maximum number of concurrent requests to each instance of the callee, in instance order, like `maxconn` in HAProxy and
        /// `max_conns` in nginx. The last entry also applies to all further instances, and 0 means unlimited. Load balancing skips an
        /// instance that is at its limit. `permits` still limits the total.
        instance_permits: Vec<u32> = Vec::new(), @fixed;
        /// Queues a request at the instance that load balancing picks, even if other instances are below their `instance_permits`, as
        /// HAProxy does with hashing. Each instance then has a queue of size `queue`.
        sticky: bool = false, @fixed;
    }
}

declare! {
    /// The scope of a bulkhead's permits.
    pub struct PermitScope {
        /// Whether a permit of the bulkhead covers one attempt, or a whole call with its retries and hedges.
        counts: PermitHolder = PermitHolder::Attempts, @fixed;
    }
}

choices! {
    /// The unit that a bulkhead admits and counts.
    pub enum PermitHolder {
        /// The bulkhead is inside the retry loop: each attempt needs a permit, and a call has none during its backoff.
        Attempts = "attempts",
        /// The bulkhead is outside the retry loop: a call keeps one permit until it ends, also during its backoff.
        Calls = "calls",
    }
}

declare! {
    /// The scope of a rate limit.
    pub struct UserLimit {
        /// Applies the rate limit to each user separately, like a limit per client address in nginx. In an open-loop workload without
        /// `users`, every request comes from a new user and is never limited.
        per_user: bool = false, @fixed;
    }
}

declare! {
    /// How a pool opens connections, and when they return to it.
    pub struct PoolOptions {
        /// Connect timeout: the time limit of each round trip that opens a connection. Defaults to the call's `timeout`, or else
        /// to `wait` if the callee has several instances.
        connect_timeout: Option<Span> = None, in 0.000_01..=3600.0;
        /// Holds a connection from a request's first call until its handler ends, as an open transaction or an ORM session does.
        /// A slow call to another service then exhausts the connection pool.
        hold: bool = false, @fixed;
    }
}

impl InstanceLimits {
    /// True if the bulkhead treats the instances separately.
    pub(crate) fn is_per_instance(&self) -> bool {
        self.sticky || self.instance_permits.iter().any(|limit| *limit > 0)
    }
}

impl PermitScope {
    /// True if the bulkhead wraps the retries.
    pub fn counts_calls(&self) -> bool {
        self.counts == PermitHolder::Calls
    }
}

/// A [`Call`] together with its extension keys. It dereferences to the `Call`.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct WholeCall {
    /// The fields of the published struct.
    pub call: Call,
    /// The extension keys.
    pub keys: CallKeys,
}

/// The path prefix for the keys of a call outside any scenario.
const STANDALONE_PREFIX: &str = "calls.call.";

impl WholeCall {
    /// The call with this name. A call without an entry has the default policies.
    pub fn of(scenario: &Scenario, name: &str) -> Self {
        Self {
            call: scenario.calls.get(name).cloned().unwrap_or_default(),
            keys: CallKeys::of(scenario, name),
        }
    }

    /// Parses call policies from JSON that is not part of a scenario.
    pub fn read(value: &Value, issues: &mut Issues) -> Option<Self> {
        let mut scenario = std::borrow::Cow::Owned(json!({ "calls": { "call": value } }));
        let settings = field::take(CallKeys::GROUPS, &mut scenario, &Path::root(), issues);
        for issue in &mut issues.0 {
            issue.path = issue.path.trim_start_matches(STANDALONE_PREFIX).to_owned();
        }
        let call = Call::read(&scenario["calls"]["call"], &Path::root(), issues)?;
        let extension_keys = CallKeys::decode(&settings?, "call");
        Some(Self { call, keys: extension_keys })
    }

    /// The JSON of the call, with every default.
    pub fn write(&self) -> Value {
        let mut scenario = json!({ "calls": { "call": self.call.write() } });
        field::put(CallKeys::GROUPS, &mut scenario, &mut self.keys.encode("call"));
        scenario["calls"]["call"].take()
    }

    /// The paths of the extension keys that differ from their defaults, such as `retry.redispatch`. A label is no policy.
    pub fn extension_paths(&self) -> Vec<String> {
        let policies = CallKeys { annotation: CallLabel { label: None }, ..self.keys.clone() };
        let settings: storage::Settings = policies.encode("call");
        let paths = settings.keys().map(|path| path[STANDALONE_PREFIX.len()..].to_owned());
        paths.collect()
    }

    /// The path and the default of every extension key that the call's policies can have.
    pub fn extension_defaults(&self) -> Vec<(String, &'static Value)> {
        let scenario = json!({ "calls": { "call": self.call.write() } });
        let mut defaults = Vec::new();
        for (group, owner) in owners::all_owner_paths(CallKeys::GROUPS, &scenario) {
            for (key, default) in Group::defaults(group) {
                defaults.push((
                    owners::join_path(&owner, key)[STANDALONE_PREFIX.len()..].to_owned(),
                    default,
                ));
            }
        }
        defaults
    }
}

impl From<Call> for WholeCall {
    fn from(call: Call) -> Self {
        let keys = CallKeys::default();
        Self { call, keys }
    }
}

impl Deref for WholeCall {
    type Target = Call;

    fn deref(&self) -> &Call {
        &self.call
    }
}
