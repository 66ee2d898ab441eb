//! The load-balancing algorithm of a call.

use netsplit_base::params::{Issues, Path, shorten};
use netsplit_engine::plan::{Notice, Selection};
use netsplit_machines::traffic::Policy;

use crate::node_kinds;
use crate::node_kinds::contract::NodeKind;
use crate::scenario::{Balance, Call, RetryHost, Scenario};

/// The factor that converts weights to integers. Valid weights range from `1 / WEIGHT_SCALE` to `WEIGHT_SCALE`.
const WEIGHT_SCALE: f64 = 1000.0;

/// The callee of the call with this name.
fn callee_kind<'a>(scenario: &'a Scenario, name: &str) -> Option<&'a dyn NodeKind> {
    let (_, callee) = name.split_once("->")?;
    scenario.nodes.get(callee).map(node_kinds::of)
}

/// True if the callee of the call with this name is sharded by key.
fn is_sharded(scenario: &Scenario, name: &str) -> bool {
    callee_kind(scenario, name).is_some_and(NodeKind::shards_by_key)
}

/// The policies of the call `name`, adjusted for its callee. A sharded callee gets consistent hashing instead of the default algorithm. An in-process
/// cache gets `nearest`, which selects the caller's own instance.
pub(super) fn effective_call(scenario: &Scenario, name: &str) -> Call {
    let mut call = scenario.call(name);
    if callee_kind(scenario, name).is_some_and(|callee| callee.traits().is_in_process) {
        call.balance = Balance::Nearest;
    }
    if call.balance == Balance::RoundRobin && is_sharded(scenario, name) {
        call.balance = Balance::ConsistentHash;
        // A retry must go to the same shard, or an invalidation would miss the cached entry.
        if call.retry.host == RetryHost::Other {
            call.retry.host = RetryHost::Any;
        }
    }
    call
}

pub(super) fn policy(call: &Call) -> Policy {
    match call.balance {
        Balance::Random => Policy::Random,
        Balance::RoundRobin | Balance::Weighted | Balance::ConsistentHash => Policy::RoundRobin,
        Balance::TwoChoices => Policy::TwoChoices,
        Balance::LeastOutstanding => Policy::LeastOutstanding,
        Balance::Nearest => Policy::Nearest,
    }
}

/// The algorithm that overrides [`policy`], if any. `instances` is the callee's instance count.
pub(super) fn selection_override(call: &Call, instances: u32) -> Option<Selection> {
    if call.balance == Balance::Weighted {
        let weights = call.weights.iter().chain(std::iter::repeat(&1.0));
        let scaled_weights = weights.map(|weight| (weight * WEIGHT_SCALE).round() as u32);
        return Some(Selection::Weighted(scaled_weights.take(instances as usize).collect()));
    }
    let bounded_hash = |factor: f64| Selection::BoundedHash((factor * 100.0).round() as u32);
    let hashing = call.balance_factor.map_or(Selection::ConsistentHash, bounded_hash);
    (call.balance == Balance::ConsistentHash).then_some(hashing)
}

/// Reports weights that are out of range, or that outnumber the callee's instances.
pub(super) fn check(
    scenario: &Scenario,
    call: &Call,
    callee: &str,
    path: &Path,
    issues: &mut Issues,
) {
    let path = path.child("weights");
    for (index, weight) in call.weights.iter().enumerate() {
        if !(1.0 / WEIGHT_SCALE..=WEIGHT_SCALE).contains(weight) {
            let problem = format!("expected a weight from 0.001 to 1000, found {weight}");
            issues.add(&path.child(&index.to_string()), problem);
        }
    }
    let Some(node) = scenario.nodes.get(callee) else {
        return;
    };
    let instances = super::deployments::hosting(scenario, callee, node).processes();
    let weight_count = call.weights.len();
    if weight_count > instances as usize {
        let callee = shorten(callee);
        let problem = format!(
            "expected at most one weight per instance of {callee} ({instances}), found {weight_count}"
        );
        issues.add(&path, problem);
    }
}

/// Notices of load-balancing settings that have no effect, or that defeat sharding.
pub(super) fn notices(scenario: &Scenario) -> impl Iterator<Item = Notice> {
    unsharded_call_notices(scenario).chain(balance_factor_notices(scenario))
}

fn balance_factor_notices(scenario: &Scenario) -> impl Iterator<Item = Notice> {
    let calls = scenario.calls.iter();
    let bounded_calls = calls.filter(|(_, call)| call.balance_factor.is_some());
    bounded_calls.filter_map(|(name, _)| {
        let (problem, fix) = factor_problem(scenario, name)?;
        let path = Path::root().child("calls").child(name);
        Some(Notice::new(&path.child("balance_factor"), problem.to_owned(), fix))
    })
}

/// The problem with bounded loads on the call with this name, and its fix.
fn factor_problem(scenario: &Scenario, name: &str) -> Option<(&'static str, &'static str)> {
    let callee = callee_kind(scenario, name)?;
    if effective_call(scenario, name).balance != Balance::ConsistentHash {
        Some((
            "`balance_factor` has no effect without consistent hashing",
            "set `balance` to consistent-hash, or remove `balance_factor`",
        ))
    } else if callee.shards_by_key() {
        Some((
            "consistent hashing with bounded loads moves keys between cache shards, so an invalidation can miss an entry",
            "remove `balance_factor`, or set the cache's `sharded` to false",
        ))
    } else {
        (callee.traits().is_led && callee.hosting().processes() > 1).then_some((
            "the leader serves all requests, so `balance_factor` applies only until the caller finds the leader",
            "remove `balance_factor`",
        ))
    }
}

fn unsharded_call_notices(scenario: &Scenario) -> impl Iterator<Item = Notice> {
    let ignores_keys =
        |call: &Call| !matches!(call.balance, Balance::RoundRobin | Balance::ConsistentHash);
    let calls = scenario.calls.iter();
    let calls = calls.filter(move |(name, call)| ignores_keys(call) && is_sharded(scenario, name));
    calls.map(|(name, call)| {
        let path = Path::root().child("calls").child(name).child("balance");
        let problem = format!(
            "{} load balancing ignores keys, so requests for one key reach different shards and the cache is effectively unsharded",
            call.balance.word()
        );
        let fix = "remove `balance`, or set the cache's `sharded` to false";
        Notice::new(&path, problem, fix)
    })
}
