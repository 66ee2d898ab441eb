//! Chooses where to connect a new node if the user has selected no place.

use netsplit_base::params::Issues;

use super::DraftDesign;

impl DraftDesign {
    /// Adds a node at `previous` if it fits there, or else where requests enter the system. It stays unconnected only if it fits neither.
    pub(super) fn add_node_near(
        &self,
        kind: &str,
        previous: Option<&str>,
    ) -> Result<(Self, Option<String>), Issues> {
        // A new client copies the workload of an existing client, including its target.
        if kind == "client" {
            return self.add_node(kind, None);
        }
        // A service after a saga's step is the next step.
        let steps =
            previous.filter(|_| kind == "service").map(|node| self.steps_at(node)).transpose()?;
        let previous = steps.iter().flatten().map(|(saga, _)| saga.as_str()).next().or(previous);
        let previous = previous.filter(|node| self.can_follow(kind, node)).map(str::to_owned);
        let mut places = previous.into_iter().chain(self.default_place(kind)?);
        let added = places.find_map(|place| self.add_node(kind, Some(&place)).ok());
        added.map_or_else(|| self.add_node(kind, None), Ok)
    }

    /// True if a node of this kind is the usual next step after adding `previous`.
    fn can_follow(&self, kind: &str, previous: &str) -> bool {
        self.node_kind(previous).is_ok_and(|previous_kind| {
            matches!(
                (previous_kind, kind),
                ("service", _)
                    | ("store", "cache" | "router")
                    | ("cache" | "router", "store")
                    | ("broker", "service" | "ledger")
                    | ("table" | "database", "broker")
                    | ("orchestrator", "participant" | "service")
                    | ("event-store", "projection")
            )
        })
    }

    /// The service that is closest to the clients, or else a client. A load balancer skips the services that have one.
    fn default_place(&self, kind: &str) -> Result<Option<String>, Issues> {
        let routes = self.routes()?;
        let has_kind = |name: &str, kind: &str| self.value["nodes"][name]["kind"] == kind;
        let callers = routes.iter().map(|(caller, _)| caller);
        let mut reached: Vec<_> = callers.filter(|name| has_kind(name, "client")).collect();
        let mut index = 0;
        while let Some(&node) = reached.get(index) {
            let is_balanced =
                routes.iter().any(|(from, to)| to == node && has_kind(from, "balancer"));
            if has_kind(node, "service") && !(kind == "balancer" && is_balanced) {
                return Ok(Some(node.clone()));
            }
            for (from, to) in &routes {
                if from == node && !reached.contains(&to) {
                    reached.push(to);
                }
            }
            index += 1;
        }
        Ok(reached.first().copied().cloned())
    }
}
