//! Validation of an in-process cache, which takes its instances from the service that uses it.

use netsplit_base::params::{Issues, Path, join_names, shorten};

use super::params::Cache;
use crate::node_kinds::{self, contract::NodeContext};
use crate::scenario::{Kind, defaults};

impl Cache {
    /// Checks that the cache's only caller is one service, and that it has no settings that apply only to a cache server.
    pub(super) fn check_in_process(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let default: Self = defaults();
        for (field, is_set) in [
            ("replicas", self.replicas != default.replicas),
            ("store", self.store.is_some()),
            ("zone", self.zone != default.zone),
            ("zones", !self.zones.is_empty()),
            ("price", self.price != default.price),
            ("connections", self.connections.is_some()),
        ] {
            if is_set {
                let problem = format!(
                    "expected no `{field}`, because an in-process cache is part of its service; remove `{field}` or `in_process`"
                );
                issues.add(&path.child(field), problem);
            }
        }
        let callers: Vec<_> = site.callers_of(site.name).collect();
        match callers[..] {
            [] => {}
            [owner] if matches!(site.scenario.nodes[owner].kind, Kind::Service(_)) => {
                let reason = "an in-process cache is used without a network call";
                NodeContext::new(site.scenario, owner, node_kinds::of)
                    .check_no_policies(site.name, reason, issues);
                let route = format!("{owner}->{}", site.name);
                if site.scenario.network.links.contains_key(&route) {
                    let path = Path::root().child("network").child("links").child(&route);
                    issues.add(
                        &path,
                        format!(
                            "expected no link settings, found some for {}; {reason}",
                            shorten(&route)
                        ),
                    );
                }
            }
            _ => {
                let caller_names = join_names(callers);
                let problem = format!(
                    "expected one service as the caller of an in-process cache, found {caller_names}; give each service its own cache"
                );
                issues.add(&path.child("in_process"), problem);
            }
        }
    }
}
