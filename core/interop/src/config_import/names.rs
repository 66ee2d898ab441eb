//! Names of imported policies, and selection by name.
//!
//! A policy is named after its callee. If the routes to a callee differ, their names add the route after a colon: `desk:/reports`.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::shorten;
use netsplit_formats::input::{InputError, ambiguous};
use serde_json::Value;

use super::fields::{CallJson, Notes};
use super::proxy::Policy;

/// Maximum number of routes, clusters and methods in one input.
const MAX_POLICIES: usize = 10_000;

/// Returns an error if `count` exceeds [`MAX_POLICIES`].
pub(super) fn check_policy_count(count: usize) -> Result<(), InputError> {
    if count > MAX_POLICIES {
        let problem = format!(
            "the configuration is too large: at most {MAX_POLICIES} routes, clusters or methods are allowed; import a part of the file"
        );
        return Err(problem.into());
    }
    Ok(())
}

/// The policy of one route to a callee.
pub(super) struct PolicyEntry {
    pub(super) callee: String,
    /// Distinguishes the routes to one callee; empty for the callee's own settings.
    pub(super) label: String,
    /// The virtual host or resource name, which distinguishes routes that have the same label.
    pub(super) scope: String,
    /// Further names that select this route.
    pub(super) aliases: Vec<String>,
    pub(super) policy: Policy,
}

/// Gives each distinct policy the shortest name that identifies it.
pub(super) fn assign_names(entries: Vec<PolicyEntry>, notes: &Notes) -> BTreeMap<String, CallJson> {
    let mut entries_by_callee: BTreeMap<String, Vec<PolicyEntry>> = BTreeMap::new();
    for entry in entries {
        entries_by_callee.entry(entry.callee.clone()).or_default().push(entry);
    }
    let mut by_name = BTreeMap::new();
    let mut name_counts = BTreeMap::<String, usize>::new();
    for (callee, group) in &entries_by_callee {
        let is_uniform = (group.iter()).all(|entry| entry.policy.call == group[0].policy.call);
        let mut first_by_label = BTreeMap::new();
        let mut ambiguous_labels = BTreeSet::new();
        for PolicyEntry { label, policy, .. } in group {
            if *first_by_label.entry(label).or_insert(&policy.call) != &policy.call {
                ambiguous_labels.insert(label);
            }
        }
        for entry in group {
            let mut name = if is_uniform {
                callee.clone()
            } else if ambiguous_labels.contains(&entry.label) {
                qualified_name(callee, &[&entry.scope, &entry.label])
            } else {
                qualified_name(callee, &[&entry.label])
            };
            while (by_name.get(&name)).is_some_and(|other| *other != entry.policy.call) {
                let suffix = name_counts.entry(name.clone()).or_insert(1);
                *suffix += 1;
                name = format!("{name}:{suffix}");
            }
            for default in &entry.policy.default_notes {
                notes.add_default(&name, default);
            }
            let aliases: Vec<_> =
                entry.aliases.iter().chain([&entry.label, &entry.scope]).collect();
            for alias in &aliases {
                notes.add_alias(&name, alias);
            }
            for section in &entry.policy.section_paths {
                notes.record_section_use(section, &name, &aliases);
            }
            by_name.insert(name, entry.policy.call.clone());
        }
    }
    by_name
}

fn qualified_name(callee: &str, parts: &[&str]) -> String {
    let callee = if callee.is_empty() { "route" } else { callee };
    let parts = parts.iter().filter(|part| !part.is_empty());
    parts.fold(callee.to_owned(), |name, part| format!("{name}:{part}"))
}

/// Keeps only the policy named `route`. If there is none, keeps the policies whose callee, route or virtual host has that name.
pub(super) fn retain_route(
    policies: &mut BTreeMap<String, CallJson>,
    route: &str,
    notes: &Notes,
) -> Result<(), InputError> {
    let is_exact = policies.contains_key(route);
    let aliased_names = notes.policies_for_alias(route);
    let prefix = format!("{route}:");
    let is_selected = |name: &str| {
        name == route || !is_exact && (aliased_names.contains(name) || name.starts_with(&prefix))
    };
    if !policies.keys().any(|name| is_selected(name)) {
        let route = shorten(route);
        let problem = format!("the configuration has no route or policy named \"{route}\"");
        if policies.keys().all(String::is_empty) {
            return Err(format!("{problem}; its only policy has no name, so omit --route").into());
        }
        let names = policies.keys().cloned().collect();
        return Err(ambiguous(problem, "route", names));
    }
    policies.retain(|name, _| is_selected(name));
    let is_alias = !is_exact && !policies.keys().any(|name| name.starts_with(&prefix));
    notes.retain(is_selected, is_alias.then_some(route));
    Ok(())
}

/// Finds the policy for a call. Tries the call's name, then the callee's name, then falls back to the only distinct policy.
pub(super) fn policy_for_call<'a>(
    policies: &'a BTreeMap<String, Value>,
    call: &str,
) -> Result<&'a Value, InputError> {
    let (_, callee) = call.split_once("->").unwrap_or(("", call));
    let to_host_name = |name: &str| name.replace("->", "-to-").replace('_', "-");
    let mut candidates: Vec<(&String, &Value)> = Vec::new();
    for lookup_name in [call, callee] {
        let host = to_host_name(lookup_name);
        if let Some(policy) = policies.get(lookup_name).or_else(|| policies.get(&host)) {
            return Ok(policy);
        }
        candidates
            .extend((policies.iter()).filter(|(name, _)| to_host_name(service_name(name)) == host));
        if !candidates.is_empty() {
            break;
        }
    }
    if candidates.is_empty() {
        candidates.extend(policies);
    }
    if let Some((_, first_policy)) = candidates.first()
        && candidates.iter().all(|(_, other)| other == first_policy)
    {
        return Ok(first_policy);
    }
    let names: Vec<_> = candidates.iter().map(|(name, _)| (*name).clone()).collect();
    let call = shorten(call);
    let count = names.len();
    let problem = format!("{count} policies in the configuration could apply to {call}");
    // Only gRPC methods have names that start with a slash.
    let is_grpc = names.iter().all(|name| name.starts_with('/'));
    let option = if is_grpc { "method" } else { "route" };
    Err(ambiguous(problem, option, names))
}

/// The service in a name such as `desk:/reports`, `desk.prod` or `outbound|80||desk.prod.svc.cluster.local`.
fn service_name(name: &str) -> &str {
    let callee = name.split(':').next().unwrap_or(name);
    let host = callee.rsplit('|').next().unwrap_or(callee);
    host.split('.').next().unwrap_or(host)
}
