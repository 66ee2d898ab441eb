//! Finds the rows and events that belong together: those of one handler, through any chain of calls.

use std::rc::Rc;

use netsplit_base::collections::SortedMap;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Op, Plan, Program};
use netsplit_engine::simulation::call::accesses::transaction_writes;
use netsplit_engine::vocabulary::{RequestKind, Verb};

use crate::node_kinds::broker::subscriber_routes;
use crate::node_kinds::database::is_database;
use crate::node_kinds::two_phase::CoordinatorSettings;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Output {
    /// A write to the database with this node index.
    Row(u16),
    Event(RequestKind),
}

/// The outputs of a handler and its callees.
#[derive(Default)]
pub(super) struct Flow {
    /// Each possible output, and whether it is due: whether every execution without a failure produces it.
    outputs: SortedMap<Output, bool>,
    /// True if some row is due, even if its database varies, as it does behind a router.
    pub(super) always_writes: bool,
    /// The steps of the sagas that the handler starts. Each step is a flow of its own.
    saga_steps: Vec<Call>,
}

impl Flow {
    pub(super) fn can_produce(&self, output: Output) -> bool {
        self.outputs.contains_key(&output)
    }

    /// The possible rows, each with whether it is due.
    pub(super) fn rows(&self) -> impl Iterator<Item = (u16, bool)> {
        self.outputs.iter().filter_map(|(output, is_due)| match *output {
            Output::Row(node) => Some((node, *is_due)),
            Output::Event(_) => None,
        })
    }

    /// The possible topics, each with whether it is due.
    pub(super) fn topics(&self) -> impl Iterator<Item = (RequestKind, bool)> {
        self.outputs.iter().filter_map(|(output, is_due)| match *output {
            Output::Row(_) => None,
            Output::Event(topic) => Some((topic, *is_due)),
        })
    }

    fn add(&mut self, output: Output, is_due: bool) {
        *self.outputs.entry(output).or_default() |= is_due;
        self.always_writes |= is_due && matches!(output, Output::Row(_));
    }

    /// Adds a call to one of `callees`, whose common outputs are due if the call is.
    fn add_one_of(&mut self, callees: &[Rc<Self>], is_due: bool) {
        self.always_writes |= is_due && callees.iter().all(|callee| callee.always_writes);
        for callee in callees {
            for output in callee.outputs.keys() {
                let is_common =
                    callees.iter().all(|other| other.outputs.get(output) == Some(&true));
                self.add(*output, is_due && is_common);
            }
            for step in &callee.saga_steps {
                if !self.saga_steps.contains(step) {
                    self.saga_steps.push(*step);
                }
            }
        }
    }
}

/// The part of a call that selects its handler.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Call {
    node: u16,
    endpoint: u16,
    verb: Verb,
    kind: RequestKind,
    /// The topic of a delivered event.
    topic: Option<RequestKind>,
}

/// The flows of a plan, each found on first use.
pub(super) struct Flows<'a> {
    plan: &'a Plan,
    known: SortedMap<Call, Rc<Flow>>,
    subscribers: SortedMap<RequestKind, Vec<u16>>,
}

impl<'a> Flows<'a> {
    pub(super) fn new(plan: &'a Plan) -> Self {
        Self { plan, known: SortedMap::new(), subscribers: SortedMap::new() }
    }

    /// The flows of a request that has events in `topics`: those of its client, their subscribers and its saga steps.
    pub(super) fn of_request(
        &mut self,
        facts: &EvaluationContext<'_>,
        request: u32,
        topics: &[RequestKind],
    ) -> Vec<Rc<Flow>> {
        let plan = self.plan;
        let operation = &facts.recording.operations[request as usize];
        let kind = facts.recording.kinds.get(request as usize).copied().unwrap_or_default();
        let first =
            Call { node: operation.client, endpoint: 0, verb: operation.kind, kind, topic: None };
        let mut calls = vec![first];
        for topic in topics {
            let subscribers = self.subscribers.entry(*topic).or_insert_with(|| {
                let nodes = plan.settings[0].nodes.iter();
                let routes = nodes.flat_map(|node| subscriber_routes(node, *topic));
                routes.map(|route| callee(plan, route)).collect()
            });
            let delivery = Call { verb: Verb::Event, topic: Some(*topic), ..first };
            calls.extend(subscribers.iter().map(|&node| Call { node, ..delivery }));
        }
        let mut flows = Vec::new();
        while let Some(&call) = calls.get(flows.len()) {
            let flow = self.of(call);
            for step in &flow.saga_steps {
                if !calls.contains(step) {
                    calls.push(*step);
                }
            }
            flows.push(flow);
        }
        flows
    }

    fn of(&mut self, call: Call) -> Rc<Flow> {
        if let Some(flow) = self.known.get(&call) {
            return Rc::clone(flow);
        }
        // The placeholder ends a cycle of calls.
        self.known.insert(call, Rc::default());
        let flow = Rc::new(self.find(call));
        self.known.insert(call, Rc::clone(&flow));
        flow
    }

    fn find(&mut self, call: Call) -> Flow {
        let plan = self.plan;
        let index = usize::from(call.node);
        let traits = &plan.shape.traits[index];
        let mut callees: Vec<_> =
            plan.shape.routes_of[index].iter().map(|route| callee(plan, *route)).collect();
        callees.retain(|node| *node != call.node);
        let mut flow = Flow::default();
        if traits.sends || traits.forwards || traits.is_router {
            let flows: Vec<_> =
                callees.iter().map(|&node| self.of(Call { node, ..call })).collect();
            flow.add_one_of(&flows, true);
        } else if traits.is_cache || !traits.keeps_writes {
            let handlers = &plan.settings[0].nodes[index].handlers;
            let program = handlers.at(call.endpoint, call.verb, call.topic.unwrap_or(call.kind));
            self.add_program(&mut flow, program, call);
        } else if call.verb.mutates() {
            self.add_write(&mut flow, call, &callees);
        }
        flow
    }

    /// Adds a write to a database, an orchestrator or a coordinator.
    fn add_write(&self, flow: &mut Flow, call: Call, callees: &[u16]) {
        let plan = self.plan;
        let index = usize::from(call.node);
        if let Some(saga) = plan.orchestrator(plan.shape.topology.nodes[index].first) {
            flow.saga_steps.extend(saga.calls.iter().flatten().map(|step| Call {
                node: callee(plan, step.action.route),
                endpoint: step.action.endpoint,
                ..call
            }));
        } else if plan.settings[0].nodes[index].machine_as::<CoordinatorSettings>().is_some() {
            for node in callees.iter().filter(|node| is_database(plan, **node)) {
                flow.add(Output::Row(*node), false);
            }
        } else if is_database(plan, call.node) {
            flow.add(Output::Row(call.node), true);
        }
    }

    fn add_program(&mut self, flow: &mut Flow, program: &Program, call: Call) {
        // A jump skips the instructions that run only after a failure or a cache miss.
        let mut resumes_at = 0;
        for (index, (op, usage)) in (0..).zip(program.used_ops()) {
            let is_due = index >= resumes_at && usage.mean >= f64::from(usage.max.max(1));
            let verb = match *op {
                Op::Jump(target) => {
                    resumes_at = target.max(resumes_at);
                    continue;
                }
                Op::Publish { topic, .. } | Op::Enclose(topic) => {
                    flow.add(Output::Event(topic), is_due);
                    continue;
                }
                Op::Transaction { route, number, .. }
                    if transaction_writes(self.plan, callee(self.plan, route), number) =>
                {
                    Verb::Write
                }
                Op::Transaction { .. } | Op::Read(_) => Verb::Read,
                Op::CompareAndSet(_) => Verb::CompareAndSet,
                _ if call.verb == Verb::Event => Verb::Write,
                _ => call.verb,
            };
            for route in op.routes() {
                let node = callee(self.plan, *route);
                let endpoint = op.endpoint().unwrap_or(0);
                let next = self.of(Call { node, endpoint, verb, topic: None, ..call });
                flow.add_one_of(&[next], is_due && !matches!(op, Op::Gather { .. }));
            }
        }
    }
}

fn callee(plan: &Plan, route: u16) -> u16 {
    plan.shape.routes[usize::from(route)].to
}
