//! Turns a cache between a client and its service into a CDN: an edge service that answers reads from the cache, and passes the rest on.

use netsplit_base::params::Issues;
use serde_json::json;

use super::DraftDesign;

/// An edge network has more threads than a design's load can use.
const EDGE_THREADS: u32 = 500;

impl DraftDesign {
    /// True if a cache in this call stands in front of the whole system.
    pub(super) fn is_edge_call(&self, from: &str, to: &str) -> bool {
        self.node_kind(from) == Ok("client")
            && matches!(self.node_kind(to), Ok("service" | "balancer"))
    }

    /// Puts the new node `cache` in front of `origin`, for the requests of `client`.
    pub(super) fn insert_cdn(
        mut self,
        client: &str,
        cache: &str,
        origin: &str,
    ) -> Result<Self, Issues> {
        let edge = self.unused_name("cdn");
        let label = edge.to_uppercase();
        let forward = json!([{ "call": origin }]);
        self.value["nodes"][cache]["label"] = format!("{label} cache").into();
        self.value["nodes"][&edge] = json!({
            "kind": "service", "label": label, "concurrency": EDGE_THREADS,
            "handlers": { "read": [{ "cached": cache, "load": forward }], "any": forward },
        });
        self.redirect_call(client, origin, &edge);
        self.validate_and_prune()
    }
}
