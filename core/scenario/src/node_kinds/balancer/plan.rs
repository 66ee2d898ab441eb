//! Plans a load balancer as a service with one call and no concurrency limit.

use netsplit_base::params::{Issues, Path};
use netsplit_base::topology::Subtitle;
use netsplit_engine::plan::{Capabilities, NodeSettings};

use super::params::{Balancer, Weight};
use crate::node_kinds::compile::compile;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::scenario::phrase::Role;
use crate::scenario::{Arm, Step, Steps};

impl NodeKind for Balancer {
    fn traits(&self) -> Capabilities {
        Capabilities { forwards: true, ..Capabilities::default() }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(self.replicas, &self.zones, self.price)
    }

    fn role(&self, _: NodeContext<'_>) -> Role {
        Role::default()
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        Subtitle::new(processes, &["load balancer"])
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        if !self.to.is_empty() {
            return self.check_pools(site, &path.child("to"), issues);
        }
        let path = Path::root().child("calls");
        let callees = site.scenario.callees(site.name);
        if callees.len() != 1 {
            let callee_count = callees.len();
            let name = site.name;
            let mut problem = format!(
                "expected exactly one call from load balancer {name}, such as \"{name}->app\", found {callee_count}"
            );
            if callee_count > 1 {
                problem += "; to split traffic, give each backend a weight in the balancer's `to`";
            }
            issues.add(&path, problem);
        }
        site.check_calls(&callees, &path, issues);
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = compile(resolver, self.forwarding_step(resolver.site).as_slice(), false);
        Ok(NodeSettings { handlers: NodeSettings::handled_by(&program), ..NodeSettings::default() })
    }
}

impl Balancer {
    fn check_pools(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        for (pool, Weight(weight)) in &self.to {
            site.check_calls(&[pool], &path.child(pool), issues);
            if !(0.0..=Weight::MAX).contains(weight) {
                let problem =
                    format!("expected a weight from 0 to {}, found {weight}", Weight::MAX);
                issues.add(&path.child(pool), problem);
            }
        }
        if self.to.values().all(|weight| weight.0 == 0.0) {
            issues.add(
                path,
                "expected at least one weight above 0, found that every weight is 0; give one backend a positive weight",
            );
        }
    }

    /// The step that forwards a request. A pool with weight 0 keeps its branch arm, so that changing the weights does not invalidate in-flight
    /// requests.
    fn forwarding_step(&self, site: NodeContext<'_>) -> Option<Step> {
        if self.to.is_empty() {
            return site
                .scenario
                .callees(site.name)
                .pop()
                .map(|backend| Step::Call(backend.to_owned()));
        }
        let arm = |(pool, weight): (&String, &Weight)| Arm {
            weight: weight.0,
            r#do: Steps(vec![Step::Call(pool.clone())]),
        };
        Some(Step::Branch(self.to.iter().map(arm).collect()))
    }
}
