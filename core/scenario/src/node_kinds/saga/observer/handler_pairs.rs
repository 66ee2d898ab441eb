//! Finds the handlers of services that have an effect, and the handlers that undo them.
//!
//! A service declares such pairs under `effects`. Otherwise a handler that only a step calls pairs with one that only its compensation calls. A
//! correct saga with a shared lookup has the same structure as one with a lost refund, so nothing else is inferred.

use netsplit_engine::plan::Plan;
use netsplit_engine::plan::service_handlers::ServiceHandlers;
use netsplit_engine::protocols::saga::footprint::Footprint;
use netsplit_engine::protocols::saga::{CallStep, CallTarget};
use netsplit_engine::vocabulary::{RequestKind, Verb};

use super::untracked::leads_to_data;

/// A handler of a service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Handler<'a> {
    pub(super) node: u16,
    pub(super) name: &'a str,
}

impl<'a> Handler<'a> {
    /// The handler that a write of type `kind` runs at an endpoint of a node; `None` if the node is no service.
    pub(super) fn at(
        plan: &'a Plan,
        (node, endpoint): (u16, u16),
        kind: RequestKind,
    ) -> Option<Self> {
        let defaults = &service(plan, node)?.defaults;
        let name = match usize::from(endpoint).checked_sub(1) {
            Some(index) => &plan.shape.endpoints[index],
            None => defaults.get(usize::from(kind.0)).unwrap_or(&defaults[0]),
        };
        Some(Self { node, name })
    }

    /// False for a call that matches no handler of its service.
    pub(super) fn exists(self, plan: &Plan) -> bool {
        self.name != "any"
            || service(plan, self.node).is_some_and(|service| service.has_any_handler)
    }

    fn is_declared_effect(self, plan: &Plan) -> bool {
        let mut effects = declared_effects(plan, self.node).into_iter().flatten();
        effects.any(|(effect, _)| effect == self.name)
    }
}

fn service(plan: &Plan, node: u16) -> Option<&ServiceHandlers> {
    plan.services.iter().find(|service| service.node == node)
}

pub(super) fn declared_effects(plan: &Plan, node: u16) -> Option<&Vec<(String, String)>> {
    service(plan, node)?.effects.as_ref()
}

/// A handler of a service that no call of the scenario can run, which may be a forgotten undo.
pub(super) fn uncalled_handler(plan: &Plan, node: u16) -> Option<&str> {
    service(plan, node)?.uncalled.as_deref()
}

/// Handlers of one service that have an effect, and the handlers that undo it.
#[derive(Clone)]
pub(super) struct Pair<'a> {
    pub(super) node: u16,
    pub(super) effects: Vec<&'a str>,
    pub(super) undos: Vec<&'a str>,
}

/// The handlers that one step can run.
#[derive(Default)]
pub(super) struct StepHandlers<'a> {
    /// The handlers that the orchestrator calls for the action, directly or through load balancers.
    pub(super) entries: Vec<Handler<'a>>,
    pub(super) action: Vec<Handler<'a>>,
    pub(super) compensation: Vec<Handler<'a>>,
    /// The handlers of the action that may have an effect, although they change no data: named endpoints, and those of third parties.
    pub(super) possible_effects: Vec<Handler<'a>>,
    /// The other handlers of the action that call further nodes. They only look something up, or have their effect at those nodes.
    pub(super) delegating: Vec<Handler<'a>>,
    /// The services at which several handlers could form the pair.
    pub(super) ambiguous: Vec<Pair<'a>>,
}

/// The pairs of the sagas of one orchestrator and request type.
pub(super) struct HandlerPairs<'a> {
    pub(super) pairs: Vec<Pair<'a>>,
    pub(super) steps: Vec<StepHandlers<'a>>,
}

impl<'a> HandlerPairs<'a> {
    pub(super) fn of(plan: &'a Plan, calls: &[Option<CallStep>], kind: RequestKind) -> Self {
        let mut all = Self { pairs: Vec::new(), steps: Vec::new() };
        for service in &plan.services {
            for (effect, undo) in service.effects.iter().flatten() {
                all.add(Pair { node: service.node, effects: vec![effect], undos: vec![undo] });
            }
        }
        for call in calls {
            let step = call.map(|call| all.add_step(plan, call, kind));
            all.steps.push(step.unwrap_or_default());
        }
        all
    }

    /// Adds a pair. Effects that share an undo are counted together, as are undos that share an effect.
    fn add(&mut self, mut new: Pair<'a>) {
        let overlaps = |a: &[&str], b: &[&str]| a.iter().any(|name| b.contains(name));
        while let Some(index) = self.pairs.iter().position(|pair| {
            pair.node == new.node
                && (overlaps(&pair.effects, &new.effects) || overlaps(&pair.undos, &new.undos))
        }) {
            let old = self.pairs.remove(index);
            new.effects.retain(|name| !old.effects.contains(name));
            new.undos.retain(|name| !old.undos.contains(name));
            new.effects.splice(..0, old.effects);
            new.undos.splice(..0, old.undos);
        }
        self.pairs.push(new);
    }

    /// Lists the handlers of a step, and adds the pairs that follow from them.
    fn add_step(&mut self, plan: &'a Plan, call: CallStep, kind: RequestKind) -> StepHandlers<'a> {
        let handler = |place: &(u16, u16)| Handler::at(plan, *place, kind);
        let places = |target| Footprint::of_call(plan, target, kind).handlers;
        let action_places = places(call.action);
        let undo_places = call.compensation.map_or_default(places);
        let mut step = StepHandlers {
            entries: entry_places(plan, call.action).iter().filter_map(handler).collect(),
            action: action_places.iter().filter_map(handler).collect(),
            compensation: undo_places.iter().filter_map(handler).collect(),
            ..StepHandlers::default()
        };
        // The data that such a handler changes is counted instead.
        let has_tracked_effect = |place: &(u16, u16)| {
            let footprint = Footprint::of_handler(plan, *place, kind);
            let mut handlers = footprint.handlers.iter().filter_map(handler);
            handlers.any(|handler| handler.is_declared_effect(plan))
                || leads_to_data(plan, footprint)
        };
        for place @ &(node, endpoint) in &action_places {
            let is_external = service(plan, node).is_some_and(|service| service.is_external);
            let handlers = &plan.settings[0].nodes[usize::from(node)].handlers;
            if (endpoint != 0 || is_external) && !has_tracked_effect(place) {
                step.possible_effects.extend(handler(place));
            } else if !handlers.at(endpoint, Verb::Write, kind).is_leaf() {
                step.delegating.extend(handler(place));
            }
        }
        for node in plan.services.iter().filter(|it| it.effects.is_none()).map(|it| it.node) {
            let only = |these: &[Handler<'a>], others: &[Handler<'a>]| -> Vec<&'a str> {
                let at_node = these.iter().filter(|it| it.node == node && !others.contains(it));
                at_node.filter(|it| !step.entries.contains(it)).map(|it| it.name).collect()
            };
            let effects = only(&step.action, &step.compensation);
            let undos = only(&step.compensation, &step.action);
            let mut own_places = action_places.iter().filter(|place| {
                handler(place).is_some_and(|it| it.node == node && effects.contains(&it.name))
            });
            match (effects.len(), undos.len()) {
                (0, _) | (_, 0) => {}
                _ if own_places.any(has_tracked_effect) => {}
                (1, 1) => self.add(Pair { node, effects, undos }),
                _ => step.ambiguous.push(Pair { node, effects, undos }),
            }
        }
        step
    }

    pub(super) fn is_effect(&self, handler: Handler<'_>) -> bool {
        (self.pairs.iter())
            .any(|pair| pair.node == handler.node && pair.effects.contains(&handler.name))
    }

    pub(super) fn is_undo(&self, handler: Handler<'_>) -> bool {
        (self.pairs.iter())
            .any(|pair| pair.node == handler.node && pair.undos.contains(&handler.name))
    }

    /// True if the calls of a step to a service are settled by counting its handlers, or are declared to have no effect.
    pub(super) fn covers(&self, plan: &Plan, step: u32, node: u16) -> bool {
        let step = &self.steps[step as usize];
        let mut handlers = step.action.iter().filter(|handler| handler.node == node);
        declared_effects(plan, node).is_some()
            || step.ambiguous.iter().any(|pair| pair.node == node)
            || handlers.any(|handler| self.is_effect(*handler))
    }
}

/// The nodes and endpoints at which a call of the orchestrator arrives, beyond any load balancers.
fn entry_places(plan: &Plan, target: CallTarget) -> Vec<(u16, u16)> {
    let callee = |route: &u16| plan.shape.routes[usize::from(*route)].to;
    let mut nodes = vec![callee(&target.route)];
    let mut next = 0;
    while let Some(node) = nodes.get(next).map(|node| usize::from(*node)) {
        let routes = plan.shape.routes_of[node].iter().filter(|_| plan.shape.traits[node].forwards);
        for callee in routes.map(callee) {
            nodes.extend((!nodes.contains(&callee)).then_some(callee));
        }
        next += 1;
    }
    nodes.into_iter().map(|node| (node, target.endpoint)).collect()
}
