//! The timeouts of a design, and fault lengths that outlast them.
//!
//! Every time parameter of a node or call is treated as a timeout, including defaults, so a new node kind needs no change here.

use netsplit_base::params::{Field, Kind};
use netsplit_base::time::Span;
use netsplit_scenario::scenario::Scenario;

/// Time parameters below this value are ignored, because every fault outlasts them.
const MIN_TIMEOUT: Span = Span::from_millis(10);

/// Fault lengths as multiples of a timeout. The larger factors cover retries and consecutive timeouts.
const LENGTH_FACTORS: [f64; 3] = [1.25, 2.0, 4.0];

/// A fault must last at least this multiple of a timeout to trigger it. The margin leaves time for a heartbeat or a message.
const MARGIN_FACTOR: f64 = 1.05;

/// A time parameter: a call timeout, a failover or election timeout, a lease, a TTL, a session.
#[derive(Clone, Debug)]
pub(super) struct Timeout {
    /// Path of the parameter.
    pub(super) path: String,
    pub(super) value: Span,
    /// The node that declares the parameter or, for a call policy, the callee.
    pub(super) node: String,
}

impl Timeout {
    /// The time parameters of a scenario's nodes and calls.
    pub(super) fn all(scenario: &Scenario) -> Vec<Self> {
        let mut parameters = Vec::new();
        scenario.list("", &mut parameters);
        let values = scenario.write();
        let time_parameters = parameters.into_iter().filter(|(_, param)| param.kind == Kind::Time);
        let timeouts = time_parameters.filter_map(|(path, _)| {
            let node = match path.split('.').collect::<Vec<_>>()[..] {
                ["nodes", node, ..] => node,
                ["calls", call, ..] => call.split_once("->")?.1,
                _ => return None,
            };
            let node = node.to_owned();
            let value = values.pointer(&format!("/{}", path.replace('.', "/")))?;
            let value = value.as_str()?.parse().ok()?;
            Some(Self { path, value, node })
        });
        timeouts.filter(|timeout| timeout.value >= MIN_TIMEOUT).collect()
    }

    /// True if a fault of this length outlasts the timeout.
    pub(super) fn is_outlasted_by(&self, length: Span) -> bool {
        self.value.scaled(MARGIN_FACTOR) <= length
    }

    /// Fault lengths that outlast the timeout, in whole milliseconds and at most `longest`.
    pub(super) fn outlasting_durations(&self, longest: Span) -> [Span; 3] {
        LENGTH_FACTORS.map(|factor| {
            Span::from_millis(self.value.scaled(factor).as_millis() as u64).min(longest)
        })
    }
}
