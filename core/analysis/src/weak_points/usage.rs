//! The parts that each request type and topic uses in the calm run. A harm to any other victim has spread.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, TraceEvent};
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::node_kinds;
use netsplit_scenario::scenario::Scenario;

/// The nodes of each victim, by index.
pub(super) struct Usage {
    /// The nodes that its work reaches, also through events. For requests, they include the clients.
    nodes: SortedMap<Victim, SortedSet<u16>>,
}

impl Usage {
    /// `recording` must have a trace.
    pub(super) fn of(scenario: &Scenario, plan: &Plan, recording: &Recording) -> Self {
        let shape = &plan.shape;
        let type_of =
            |request: usize| recording.kinds.get(request).map_or(0, |it| usize::from(it.0));
        let mut by_type = vec![SortedSet::new(); plan.request_types.len() + 1];
        for (id, request) in recording.operations.iter().enumerate() {
            by_type[type_of(id)].insert(request.client);
        }
        for entry in &recording.entries {
            if let TraceEvent::Sent { link, request, .. } = entry.what
                && (request as usize) < recording.operations.len()
            {
                let receiver = shape.topology.links[link as usize].to;
                by_type[type_of(request as usize)].insert(shape.processes[receiver as usize].node);
            }
        }
        let mut nodes = SortedMap::new();
        for topic in &shape.topics {
            let kinds = scenario.nodes.values().map(node_kinds::of);
            let subscribers = kinds.flat_map(|kind| kind.subscribers(topic));
            let subscribers: Vec<_> = subscribers.filter_map(|name| shape.node(name)).collect();
            let sources =
                by_type.iter().filter(|used| subscribers.iter().any(|node| used.contains(node)));
            let used: SortedSet<_> = sources.flat_map(|used| used.iter().copied()).collect();
            nodes.insert(Victim::Topic(topic.clone()), used);
        }
        let names = [None].into_iter().chain(plan.request_types.iter().cloned().map(Some));
        nodes.extend(names.map(Victim::Requests).zip(by_type));
        nodes.retain(|_, used| !used.is_empty());
        Self { nodes }
    }

    /// True if the victim is known never to use any of these nodes. A node that serves no single request, such as a registry, serves all.
    pub(super) fn avoids(&self, victim: &Victim, nodes: &[u16]) -> bool {
        let avoids = |used: &SortedSet<u16>| nodes.iter().all(|node| !used.contains(node));
        self.nodes.get(victim).is_some_and(avoids) && !self.nodes.values().all(avoids)
    }

    /// The request types that use any of these nodes.
    pub(super) fn users<'a>(&'a self, nodes: &'a [u16]) -> impl Iterator<Item = &'a Victim> {
        let victims = self.nodes.keys().filter(|victim| matches!(victim, Victim::Requests(_)));
        victims.filter(|victim| !self.avoids(victim, nodes))
    }

    /// The clients that send a victim's requests, or the requests behind its events.
    pub(super) fn clients<'a>(
        &'a self,
        victim: &Victim,
        plan: &'a Plan,
    ) -> impl Iterator<Item = u16> + use<'a> {
        let used = self.nodes.get(victim).into_iter().flat_map(SortedSet::iter);
        used.copied().filter(|node| plan.shape.is_client(*node))
    }
}
