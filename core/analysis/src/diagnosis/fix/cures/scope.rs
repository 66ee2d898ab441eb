//! Finds the parts of a design that a cure changes, from the place of its mechanism.

use netsplit_scenario::cause::Place;
use netsplit_scenario::sentence;

use super::isolation::has_noisy_neighbour;
use super::part::{Alternatives, Context, Node, Part, Route, together, upstream_routes};
use crate::diagnosis::fix::candidate::Change;
use crate::distinct::distinct;
use crate::guidance::advisor::system::System;
use crate::guidance::advisor::{Advice, apply_rules};

/// The nodes and calls at which a mechanism acts.
#[derive(Clone)]
pub(in crate::diagnosis::fix) struct Site {
    nodes: Vec<u16>,
    routes: Vec<u16>,
}

impl Site {
    pub(crate) fn of(system: &System<'_>, place: Place) -> Self {
        let mut site = Self::at(system, &[place.node(&system.plan.shape)]);
        if let Place::Call(route) = place
            && site.routes.contains(&route)
        {
            site.routes = vec![route];
        }
        site
    }

    /// These nodes, and the calls to them.
    pub(crate) fn at(system: &System<'_>, nodes: &[u16]) -> Self {
        let calls = system.calls().filter(|call| nodes.contains(&call.to));
        Self { nodes: nodes.to_vec(), routes: calls.map(|call| call.route).collect() }
    }

    pub(crate) fn has_noisy_neighbour(&self, context: &Context<'_>) -> bool {
        self.nodes.iter().any(|node| has_noisy_neighbour(&context.node(*node)))
    }

    pub(crate) fn everywhere(system: &System<'_>) -> Self {
        Self {
            nodes: system.nodes().map(|(index, ..)| index).collect(),
            routes: system.calls().map(|call| call.route).collect(),
        }
    }
}

/// The parts that a cure changes, and the function that changes one. They change together, and the search drops the needless changes.
#[derive(Clone, Copy)]
pub(in crate::diagnosis::fix) enum Scope {
    /// The site's nodes.
    Node(fn(&Node<'_>) -> Alternatives),
    /// The site's nodes, one at a time.
    EachNode(fn(&Node<'_>) -> Alternatives),
    /// The site's nodes and all that they call.
    Downstream(fn(&Node<'_>) -> Alternatives),
    /// Every node, because the harm shows at another node than the one that lacks the cure.
    AnyNode(fn(&Node<'_>) -> Alternatives),
    /// The site's calls.
    Call(fn(&Route<'_>) -> Alternatives),
    /// The calls to the site's callers.
    Caller(fn(&Route<'_>) -> Alternatives),
    /// The site's calls and all that wait for them.
    Upstream(fn(&Route<'_>) -> Alternatives),
    /// The site's nodes and calls, since either can have a rate limit.
    Limit(fn(&Part<'_>) -> Alternatives),
    /// Every node and call.
    AnyLimit(fn(&Part<'_>) -> Alternatives),
    /// The findings of the lint rule with this name, and the words that precede the node or call of each.
    Rule(&'static str, &'static str),
}

impl Scope {
    pub(crate) fn alternatives(self, context: &Context<'_>, site: &Site) -> Alternatives {
        let system = context.system;
        let at_nodes = |nodes: &[u16], build: &dyn Fn(&Node<'_>) -> Alternatives| {
            together(nodes.iter().map(|node| build(&context.node(*node))))
        };
        let on_routes = |routes: &[u16], build: &dyn Fn(&Route<'_>) -> Alternatives| {
            together(routes.iter().map(|route| build(&context.route(*route))))
        };
        match self {
            Self::Node(build) => at_nodes(&site.nodes, &build),
            Self::EachNode(build) => {
                site.nodes.iter().flat_map(|node| build(&context.node(*node))).collect()
            }
            Self::Downstream(build) => {
                let mut nodes = site.nodes.clone();
                for route in &site.routes {
                    nodes.extend(system.call_tree(&system.call(*route)).map(|call| call.to));
                }
                at_nodes(&distinct(nodes), &build)
            }
            Self::AnyNode(build) => at_nodes(&Site::everywhere(system).nodes, &build),
            Self::Call(build) => on_routes(&site.routes, &build),
            Self::Caller(build) => {
                let calls =
                    site.routes.iter().flat_map(|route| system.calls_to(system.call(*route).from));
                on_routes(&distinct(calls.map(|call| call.route)), &build)
            }
            Self::Upstream(build) => on_routes(&upstream_routes(system, &site.routes), &build),
            Self::Limit(build) => together([
                at_nodes(&site.nodes, &|node| build(node)),
                on_routes(&site.routes, &|route| build(route)),
            ]),
            Self::AnyLimit(build) => {
                Self::Limit(build).alternatives(context, &Site::everywhere(system))
            }
            Self::Rule(rule, words) => {
                let advice = context.advice.get_or_init(|| apply_rules(system)).iter();
                together(
                    advice
                        .filter(|advice| advice.rule == rule)
                        .map(|advice| from_advice(context, advice, words)),
                )
            }
        }
    }
}

fn from_advice(context: &Context<'_>, advice: &Advice, words: &'static str) -> Alternatives {
    let mut keys = advice.path.split('.');
    let owner = context.part(keys.next().unwrap_or_default(), keys.next().unwrap_or_default());
    // A rule may add a timeout so that no other rule objects. The cure does not need it.
    let settings = advice.fix.iter().filter(|(path, _)| path.rsplit('.').next() != Some("timeout"));
    vec![vec![Change::new(sentence![words, owner], settings.cloned().collect())]]
}
