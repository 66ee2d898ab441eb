//! Estimates the request rate at each handler from the workload and the call graph.

use netsplit_base::collections::SortedMap;
use netsplit_engine::driver::FanOut;
use netsplit_engine::plan::{Load, MixSettings, Op};
use netsplit_engine::vocabulary::{RequestKind, Verb};

use super::{Flow, MAX_CALL_DEPTH, System};

impl System<'_> {
    /// Estimates the request rate of every flow, by following client traffic through the call graph.
    pub(super) fn estimate_flows(&self) -> SortedMap<Flow, f64> {
        let mut flow_rates = SortedMap::new();
        let mut frontier = self.client_flows();
        for _ in 0..MAX_CALL_DEPTH {
            let mut next_frontier = SortedMap::new();
            for (flow, rate) in &frontier {
                *flow_rates.entry(*flow).or_insert(0.0) += rate;
                for (to, fan_out) in self.downstream_flows(*flow) {
                    *next_frontier.entry(to).or_insert(0.0) += rate * fan_out;
                }
            }
            frontier = next_frontier;
        }
        flow_rates
    }

    /// The downstream flows of one request, each with its mean number of requests.
    fn downstream_flows(&self, flow: Flow) -> Vec<(Flow, f64)> {
        let (node, kind, endpoint, verb) = flow;
        let inherited_endpoint = if self.traits(node).takes_events { 0 } else { endpoint };
        // A subscriber handles an event as a write.
        let (kind, verb) =
            if verb == Verb::Event { (RequestKind::default(), Verb::Write) } else { (kind, verb) };
        let mut next_flows: Vec<_> = self.saga_flows(flow).map(|step| (step, 1.0)).collect();
        for (op, usage) in self.happy_path_ops(self.handler_program(flow)) {
            let routes = op.routes();
            let route_weight = 1.0 / routes.len().max(1) as f64;
            let (kind, verb, times) = match op {
                Op::Read(_) => (kind, Verb::Read, 1.0),
                Op::CompareAndSet(_) => (kind, Verb::CompareAndSet, 1.0),
                Op::Transaction { verb, .. } => (kind, *verb, 1.0),
                Op::Lock(_) | Op::Put { .. } => (kind, Verb::Write, 1.0),
                Op::Publish { topic, .. } | Op::Enclose(topic) => {
                    next_flows.extend(self.subscriber_flows(*topic).map(|flow| (flow, usage.mean)));
                    (*topic, Verb::Event, 1.0)
                }
                Op::Pass { reach, .. } if *reach == FanOut::One => (kind, verb, route_weight),
                // A cross-shard write reads both keys before writing them, which makes four requests.
                Op::Pass { reach, .. } if *reach == FanOut::Two => {
                    (kind, verb, route_weight * if verb.mutates() { 4.0 } else { 2.0 })
                }
                Op::Calls(_)
                | Op::Endpoint { .. }
                | Op::Async(_)
                | Op::Gather { .. }
                | Op::Pass { .. } => (kind, verb, 1.0),
                Op::Unlock(_)
                | Op::HandOn(_)
                | Op::Work(_)
                | Op::Fail(_)
                | Op::Raise
                | Op::Act
                | Op::Consult(_)
                | Op::Timed { .. }
                | Op::Branch(_)
                | Op::EndArm(_)
                | Op::Fork(_)
                | Op::EndSubtask
                | Op::Poison(_)
                | Op::Jump(_) => continue,
            };
            let endpoint = op.endpoint().unwrap_or(inherited_endpoint);
            let times = times * usage.mean;
            let to_flow = |route: &u16| ((self.call(*route).to, kind, endpoint, verb), times);
            next_flows.extend(routes.iter().map(to_flow));
        }
        next_flows
    }

    /// The deliveries of an event: one flow for each subscriber to its topic.
    fn subscriber_flows(&self, topic: RequestKind) -> impl Iterator<Item = Flow> {
        let shape = &self.plan.shape;
        let name = shape.topic_name(topic);
        let names = self.nodes().flat_map(move |(.., kind)| kind.subscribers(name));
        names.filter_map(move |name| Some((shape.node(name)?, topic, 0, Verb::Event)))
    }

    /// The traffic that clients send.
    fn client_flows(&self) -> SortedMap<Flow, f64> {
        let mut flow_rates = SortedMap::new();
        let clients = self.plan.shape.client_routes.iter();
        for (settings, route) in self.plan.settings[0].nodes.iter().zip(clients) {
            let (Some(workload), Some(route)) = (&settings.workload, route) else {
                continue;
            };
            let rate = match &workload.load {
                Load::Open { curve, .. } => {
                    let end = netsplit_base::time::Instant::ZERO + self.plan.duration;
                    curve.expected(end) / self.plan.duration.as_secs()
                }
                // Estimate a closed loop's rate from a lower bound on the response time.
                Load::Closed { users, think_mean, .. } => f64::from(*users) / (think_mean + 0.01),
            };
            let to = self.call(*route).to;
            for (kind, verb, share) in request_mix(&workload.mix) {
                *flow_rates.entry((to, kind, 0, verb)).or_insert(0.0) += rate * share;
            }
        }
        flow_rates
    }
}

/// A client's request types and operations, each with its fraction of the traffic.
fn request_mix(mix: &MixSettings) -> Vec<(RequestKind, Verb, f64)> {
    let fractions = match mix {
        MixSettings::Plain { reads, .. } => vec![
            (RequestKind::default(), Verb::Read, *reads),
            (RequestKind::default(), Verb::Write, 1.0 - reads),
        ],
        MixSettings::Types(types) => {
            let lower_bounds = [0.0].into_iter().chain(types.iter().map(|entry| entry.up_to));
            let types = types.iter().zip(lower_bounds);
            types
                .map(|(entry, lower_bound)| (entry.kind, entry.verb, entry.up_to - lower_bound))
                .collect()
        }
    };
    fractions.into_iter().filter(|(.., share)| *share > 0.0).collect()
}
