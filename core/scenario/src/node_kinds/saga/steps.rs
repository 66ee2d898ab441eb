//! Validates and resolves the steps of an orchestrator that call services and databases.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Issues, Path, shorten};
use netsplit_base::time::Span;
use netsplit_engine::plan::Notice;
use netsplit_engine::protocols::saga::{CallStep, CallTarget};

use super::params::{Orchestrator, Protocol, SagaStep, ServiceStep};
use super::plan::check_kind;
use crate::node_kinds;
use crate::node_kinds::contract::{NodeContext, Resolver};
use crate::node_kinds::endpoints::check_endpoint;
use crate::scenario::phrase::StepRole;
use crate::scenario::{Call, Growth, Kind};

impl SagaStep {
    /// True if the step is a command to a `participant` node.
    pub(super) fn is_command(&self) -> bool {
        match self {
            Self::Debit(_) | Self::Credit(_) | Self::Action(_) => true,
            Self::Call(_) | Self::Transaction(_) => false,
        }
    }

    /// True if the step runs a transaction at the node of that name.
    pub(in crate::node_kinds) fn is_transaction_at(&self, node: &str) -> bool {
        matches!(self, Self::Transaction(step) if step.at == node)
    }

    /// The step in the architecture diagram.
    pub(super) fn role(&self, scenario: &crate::scenario::Scenario) -> StepRole {
        const UNNAMED: &str = "compensate";
        let (action, undo) = match self {
            Self::Debit(_) => ("debit", Some("credit".to_owned())),
            Self::Credit(_) => ("credit", Some("debit".to_owned())),
            Self::Action(_) => ("", Some(UNNAMED.to_owned())),
            Self::Transaction(step) => (step.transaction.as_str(), step.compensate.clone()),
            Self::Call(step) => {
                let endpoint = step.compensate_endpoint.as_deref().unwrap_or(UNNAMED);
                let undo = step.compensate.as_ref().map(|name| {
                    if *name == step.call {
                        return endpoint.to_owned();
                    }
                    let label =
                        scenario.nodes.get(name).and_then(|node| node.common.label.as_ref());
                    format!("{endpoint} at {}", label.unwrap_or(name))
                });
                (step.endpoint.as_deref().unwrap_or_default(), undo)
            }
        };
        StepRole { node: self.participant().to_owned(), action: action.to_owned(), undo }
    }

    /// The callees and endpoints that the step names.
    pub(super) fn endpoint_calls(&self) -> impl Iterator<Item = (&String, &String)> {
        let calls = match self {
            Self::Call(step) => [
                Some(&step.call).zip(step.endpoint.as_ref()),
                step.compensate.as_ref().zip(step.compensate_endpoint.as_ref()),
            ],
            Self::Debit(_) | Self::Credit(_) | Self::Action(_) | Self::Transaction(_) => [None; 2],
        };
        calls.into_iter().flatten()
    }

    pub(super) fn check(
        &self,
        site: NodeContext<'_>,
        node: &Orchestrator,
        path: &Path,
        issues: &mut Issues,
    ) {
        let protocol = node.protocol.word();
        match self {
            Self::Debit(name) | Self::Credit(name) | Self::Action(name) => {
                check_kind(site.scenario, name, "participant", path, issues);
            }
            Self::Call(step) => {
                step.check(site, path, issues);
                if node.protocol != Protocol::Saga {
                    let name = shorten(&step.call);
                    let problem = format!(
                        "`call` needs protocol saga; found {protocol}; the service {name} cannot hold a prepared transaction"
                    );
                    issues.add(path, problem);
                }
            }
            Self::Transaction(step) => {
                let database = site.database_behind(&step.at);
                let kind = site.scenario.nodes.get(database).map(|node| &node.kind);
                if !matches!(kind, Some(Kind::Database(_))) {
                    return check_kind(
                        site.scenario,
                        database,
                        "database",
                        &path.child("at"),
                        issues,
                    );
                }
                let field = ("transaction", step.transaction.as_str());
                site.check_transaction(database, field, path, issues);
                if let Some(name) = &step.compensate {
                    site.check_transaction(database, ("compensate", name), path, issues);
                }
                if node.protocol.has_peers() {
                    let problem =
                        format!("`transaction` needs protocol saga or two-phase; found {protocol}");
                    issues.add(path, problem);
                }
                let saga_only_fields =
                    [("compensate", step.compensate.is_some()), ("idempotent", !step.idempotent)];
                for (name, is_set) in saga_only_fields {
                    if is_set && node.protocol != Protocol::Saga {
                        let problem = format!("`{name}` needs protocol saga; found {protocol}");
                        issues.add(&path.child(name), problem);
                    }
                }
            }
        }
    }

    /// The index of the step's transaction at its database, if it has one.
    pub(in crate::node_kinds) fn transaction_index(&self, site: NodeContext<'_>) -> Option<u32> {
        match self {
            Self::Transaction(step) => transaction_index(site, &step.at, &step.transaction),
            Self::Debit(_) | Self::Credit(_) | Self::Action(_) | Self::Call(_) => None,
        }
    }

    /// The calls of a saga step; `None` for a command to a participant.
    pub(super) fn resolve_calls(&self, resolver: &Resolver<'_>) -> Option<CallStep> {
        match self {
            Self::Debit(_) | Self::Credit(_) | Self::Action(_) => None,
            Self::Call(step) => Some(CallStep {
                action: call_target(resolver, &step.call, step.endpoint.as_deref())?,
                compensation: step.compensate.as_ref().and_then(|name| {
                    call_target(resolver, name, step.compensate_endpoint.as_deref())
                }),
                idempotent: step.idempotent,
            }),
            Self::Transaction(step) => {
                let database = call_target(resolver, &step.at, None)?;
                let transaction_target = |name: &String| CallTarget {
                    transaction: transaction_index(resolver.site, &step.at, name),
                    ..database
                };
                Some(CallStep {
                    action: transaction_target(&step.transaction),
                    compensation: step.compensate.as_ref().map(transaction_target),
                    idempotent: step.idempotent,
                })
            }
        }
    }
}

impl Orchestrator {
    /// Warns if two 2PC steps lock the same value. The steps are separate transactions, so one waits for a lock that the other holds until the commit
    /// decision.
    pub(super) fn self_deadlock_notice(
        &self,
        site: NodeContext<'_>,
        path: &Path,
    ) -> Option<Notice> {
        let mut locked_columns = SortedSet::new();
        let mut steps = self.steps.iter().enumerate();
        let (index, (database, column)) = steps.find_map(|(index, step)| {
            let mut columns = written_columns(site, step)?.into_iter();
            Some((index, columns.find(|column| !locked_columns.insert(*column))?))
        })?;
        let database = shorten(database);
        let column = shorten(column);
        let problem = format!(
            "an earlier step locks the column {column} of the same row of {database} until the decision, so every transaction deadlocks with itself"
        );
        let path = path.child("steps").child(&index.to_string());
        let fix = "merge the two steps into one transaction";
        (self.protocol == Protocol::TwoPhase).then(|| Notice::new(&path, problem, fix))
    }
}

/// The database and name of each column that a step writes; `None` unless the step is a transaction at a database.
fn written_columns<'a>(
    site: NodeContext<'a>,
    step: &'a SagaStep,
) -> Option<SortedSet<(&'a str, &'a str)>> {
    let SagaStep::Transaction(step) = step else {
        return None;
    };
    let Kind::Database(database) = &site.scenario.nodes.get(&step.at)?.kind else {
        return None;
    };
    let columns = database.written_columns(&step.transaction);
    Some(columns.map(|column| (step.at.as_str(), column)).collect())
}

impl ServiceStep {
    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let action = (Some(&self.call), "call", &self.endpoint, "endpoint");
        let compensation = (
            self.compensate.as_ref(),
            "compensate",
            &self.compensate_endpoint,
            "compensate_endpoint",
        );
        for (callee, callee_field, endpoint, endpoint_field) in [action, compensation] {
            if let Some(callee) = callee {
                check_service(site, callee, &path.child(callee_field), issues);
            }
            let path = path.child(endpoint_field);
            match (callee, endpoint) {
                (Some(callee), Some(endpoint)) => check_endpoint(site, callee, endpoint, &path, issues),
                (None, Some(_)) => issues.add(&path, "expected `compensate` to name the service that handles `compensate_endpoint`, found none; add `compensate`"),
                (_, None) => {}
            }
        }
    }
}

/// Reports a callee that is neither a service nor a load balancer in front of services.
fn check_service(site: NodeContext<'_>, callee: &str, path: &Path, issues: &mut Issues) {
    let mut to_visit = vec![callee.to_owned()];
    let mut visited = SortedSet::new();
    while let Some(name) = to_visit.pop() {
        if !visited.insert(name.clone()) {
            continue;
        }
        match site.kind_of(&name).filter(|kind| kind.traits().forwards) {
            Some(balancer) => {
                to_visit.extend(balancer.callees(NodeContext::new(
                    site.scenario,
                    &name,
                    node_kinds::of,
                )));
            }
            None => check_kind(site.scenario, &name, "service", path, issues),
        }
    }
}

fn transaction_index(site: NodeContext<'_>, database: &str, name: &str) -> Option<u32> {
    let names = site.transactions_of(site.database_behind(database))?;
    let index = names.iter().position(|candidate| *candidate == name)?;
    Some(index as u32)
}

fn call_target(
    resolver: &Resolver<'_>,
    callee: &str,
    endpoint: Option<&str>,
) -> Option<CallTarget> {
    let name = format!("{}->{callee}", resolver.name);
    Some(CallTarget {
        route: resolver.shape.route(resolver.node, callee)?,
        endpoint: endpoint.and_then(|name| resolver.shape.endpoint(name)).unwrap_or(0),
        transaction: None,
        limit: resolver.scenario.calls.get(&name).and_then(max_call_duration),
    })
}

/// An upper estimate of a call's duration with all its retries, if its policies limit it.
fn max_call_duration(call: &Call) -> Option<Span> {
    let attempts = u64::from(call.retry.attempts);
    let backoff = match call.retry.backoff {
        Growth::None => Span::ZERO,
        Growth::Exponential => call.retry.cap * (attempts - 1),
    };
    let total_with_retries = call.timeout.map(|timeout| timeout * attempts + backoff);
    call.deadline.or(total_with_retries)
}
