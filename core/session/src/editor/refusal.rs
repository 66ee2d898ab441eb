//! Words a refused edit for a user who knows only the diagram. The planner's errors name the keys of the scenario's text.

use netsplit_base::params::Issues;

use super::{DraftDesign, Edit, edit_error};

/// A node kind, the only kinds that may face it in a call, and that rule in words.
type Rule = (&'static str, &'static [&'static str], &'static str);

const STORES: &[&str] = &["store", "router", "database", "event-store"];

/// The callees that a kind is limited to.
#[rustfmt::skip]
const CALLER_RULES: [Rule; 8] = [
    ("cache", STORES, "a cache loads its values only from a database"),
    ("router", STORES, "every shard must be a database"),
    ("broker", &["service", "ledger"], "a broker delivers events only to a service or a ledger"),
    ("orchestrator", &["service", "balancer", "database", "participant"], "a saga calls only services, load balancers, wallets and databases with transactions"),
    ("projection", &["event-store"], "a projection reads only an event store"),
    ("table", &["broker"], "a table can only publish events to a broker"),
    ("database", &["broker"], "a database can only publish events to a broker"),
    ("ledger", &["broker"], "a ledger can only publish events to a broker"),
];

/// The callers that a kind is limited to.
#[rustfmt::skip]
const CALLEE_RULES: [Rule; 6] = [
    ("client", &[], "clients cannot receive calls"),
    ("broker", &["service", "table", "database", "ledger"], "only a service, a table, a ledger or a database with transactions publishes to a broker"),
    ("participant", &["orchestrator"], "only a saga calls a wallet"),
    ("ledger", &["broker"], "only a broker delivers events to a ledger"),
    ("locks", &["service"], "only a service takes locks"),
    ("registry", &["service"], "only a service uses a registry"),
];

const BALANCED_TRANSFER: &str = "a saga must credit one wallet for each wallet that it debits";

impl DraftDesign {
    /// The refusal of an edit of this design. The editor's own `issues`, which have no path, stay unless a rule explains more.
    pub(super) fn refusal(&self, edit: &Edit, issues: Issues) -> Issues {
        // The page lists the errors of a design that was invalid before.
        if netsplit_scenario::runner::plan(&self.original).is_err() {
            return issues;
        }
        let label = |name: &str| self.node_label(name);
        let is_own = issues.0.iter().all(|issue| issue.path.is_empty());
        let (what, reason) = match edit {
            Edit::Add { kind, at: Some(at) } => {
                let template = self.palette.template_for(kind);
                let (Ok(template), true) = (template, self.has_ends(at)) else { return issues };
                let place = if at.contains("->") { "on the call" } else { "next to" };
                let what = format!("{} cannot be added {place} {}", template.title, label(at));
                (what, self.add_obstacle(kind, at))
            }
            Edit::Connect { from, to } if !is_own || self.has_other_callees(from, to) => {
                (format!("{} cannot call {}", label(from), label(to)), self.call_obstacle(from, to))
            }
            Edit::Duplicate(name) if !is_own => {
                let reason = match self.node_kind(name) {
                    Ok("broker") => Some("each topic belongs to one broker"),
                    Ok("locks") => Some("a request can hold only one lock at a time"),
                    Ok("participant") => Some(BALANCED_TRANSFER),
                    _ => None,
                };
                (format!("{} cannot be duplicated", label(name)), reason.map(str::to_owned))
            }
            Edit::Remove(part) if !is_own => {
                (format!("{} cannot be removed", label(part)), self.remove_obstacle(part, &issues))
            }
            _ => return issues,
        };
        let harmed =
            || Some(format!("{} could not work that way", label(self.harmed_node(&issues)?)));
        // Such as the limit on the number of nodes.
        let limit = issues.0.iter().find(|issue| issue.path == "nodes" && issues.0.len() == 1);
        edit_error(match (reason.or_else(harmed), limit) {
            (Some(reason), _) => format!("{what}, because {reason}."),
            (None, Some(limit)) => format!("{what}: {}", limit.problem),
            (None, _) => format!("{what}, because the design would no longer run."),
        })
    }

    /// True if `from` can call other kinds of nodes, but not that of `to`.
    fn has_other_callees(&self, from: &str, to: &str) -> bool {
        let (Ok(from), Ok(to)) = (self.node_kind(from), self.node_kind(to)) else { return false };
        CALLER_RULES.iter().any(|rule| rule.0 == from && !rule.1.contains(&to))
    }

    fn has_ends(&self, part: &str) -> bool {
        part.split("->").all(|node| self.node_kind(node).is_ok())
    }

    /// The existing node at which the planner has found its first error.
    fn harmed_node<'a>(&self, issues: &'a Issues) -> Option<&'a str> {
        let parts = issues.0.iter().filter_map(|issue| issue.path.split('.').nth(1));
        parts.filter_map(|part| part.split("->").next()).find(|node| self.node_kind(node).is_ok())
    }

    /// The rule that forbids every call between these kinds, if there is one.
    pub(super) fn broken_rule(&self, from: &str, to: &str) -> Option<String> {
        let find = |rules: &[Rule], kind: &str, other: &str| {
            let rule = rules.iter().find(|rule| rule.0 == kind && !rule.1.contains(&other))?;
            Some(rule.2.to_owned())
        };
        if self.palette.wires.iter().all(|wire| wire.from != from) {
            let title = &self.palette.template_for(from).ok()?.title;
            return Some(format!("a node of the kind {title} calls no other nodes"));
        }
        find(&CALLEE_RULES, to, from).or_else(|| find(&CALLER_RULES, from, to))
    }

    fn call_obstacle(&self, from: &str, to: &str) -> Option<String> {
        let kinds = [self.node_kind(from).ok()?, self.node_kind(to).ok()?];
        self.broken_rule(kinds[0], kinds[1]).or_else(|| match kinds {
            _ if self.leads_to(to, from) => Some("the calls would form a cycle".to_owned()),
            [_, "participant"] => Some(BALANCED_TRANSFER.to_owned()),
            ["cache", _] => self.cache_aside_obstacle(from),
            _ => None,
        })
    }

    fn add_obstacle(&self, kind: &str, at: &str) -> Option<String> {
        let Some((from, to)) = self.insertion_call(Some(at)).ok()? else {
            let at_kind = self.node_kind(at).ok()?;
            let reasons = [self.broken_rule(at_kind, kind), self.broken_rule(kind, at_kind)];
            let mut reasons: Vec<_> = reasons.into_iter().flatten().collect();
            // A node that passes requests on would also take over the callers.
            let passes = self.palette.template_for(kind).ok()?.passes;
            let callers =
                self.callers(at).ok()?.into_iter().filter(|_| passes && reasons.is_empty());
            let mut rules =
                callers.filter_map(|caller| self.broken_rule(self.node_kind(&caller).ok()?, kind));
            let first_rule = rules.next();
            reasons.extend(first_rule);
            reasons.dedup();
            reasons.extend(
                [kind, at_kind]
                    .contains(&"participant")
                    .then(|| BALANCED_TRANSFER.to_owned())
                    .filter(|_| reasons.is_empty()),
            );
            let aside = || self.cache_aside_obstacle(at);
            return (!reasons.is_empty()).then(|| reasons.join(", and ")).or_else(aside);
        };
        let kinds = [self.node_kind(&from).ok()?, self.node_kind(&to).ok()?];
        let rule = self.broken_rule(kinds[0], kind).or_else(|| self.broken_rule(kind, kinds[1]));
        rule.or_else(|| kinds.contains(&"participant").then(|| BALANCED_TRANSFER.to_owned()))
            .or_else(|| self.cache_aside_obstacle(&to))
    }

    fn cache_aside_obstacle(&self, cache: &str) -> Option<String> {
        let is_aside = self.node_kind(cache) == Ok("cache") && self.callees(cache).ok()?.is_empty();
        let caller = self.callers(cache).ok()?.into_iter().next().filter(|_| is_aside)?;
        let [caller, cache] = [&caller, cache].map(|node| self.node_label(node));
        Some(format!(
            "{caller} uses {cache} directly, and itself loads the values that are missing there"
        ))
    }

    fn remove_obstacle(&self, part: &str, issues: &Issues) -> Option<String> {
        let node = self.harmed_node(issues)?;
        let label = self.node_label(node);
        let removed_kind = self.node_kind(part.rsplit("->").next()?).ok()?;
        Some(match self.node_kind(node).ok()? {
            "orchestrator" if removed_kind == "participant" => BALANCED_TRANSFER.to_owned(),
            "broker" => format!(
                "the events of {label} would have no subscriber; first connect it to another service, or remove it"
            ),
            _ => format!(
                "{label} depends on it; first connect {label} to another node, or remove {label}"
            ),
        })
    }

    /// True if `from` is `to`, or calls it directly or indirectly.
    fn leads_to(&self, from: &str, to: &str) -> bool {
        let routes = self.routes().unwrap_or_default();
        let mut reached = vec![from];
        let is_new = |reached: &[&str], (caller, callee): &(String, String)| {
            reached.contains(&caller.as_str()) && !reached.contains(&callee.as_str())
        };
        while let Some((_, callee)) = routes.iter().find(|route| is_new(&reached, route)) {
            reached.push(callee);
        }
        reached.contains(&to)
    }
}
