//! Gives the nodes of a sketch the products that their images and commands name.

use netsplit_base::params::shorten;
use netsplit_scenario::scenario::Provenance::Declared;
use netsplit_scenario::scenario::products::Product;
use serde_json::json;

use super::duties::Duty;
use super::images::{Role, contains_keyword};
use super::system::{DeclaredSystem, WorkloadId};
use crate::system_import::draft::ScenarioDraft;

impl DeclaredSystem {
    /// A node keeps its own name as its label.
    pub(super) fn add_products(&self, draft: &mut ScenarioDraft) {
        for (id, workload) in self.workloads.iter().enumerate() {
            let Some(name) = &workload.node_name else { continue };
            let node = &draft.scenario["nodes"][name];
            let kind = node["kind"]
                .as_str()
                .filter(|_| node["product"].is_null() && !self.has_open_kind(id));
            if let Some(product) = kind.and_then(|kind| self.product_of(id, kind)) {
                let label = node.get("label").cloned().unwrap_or_else(|| json!(shorten(name)));
                draft.scenario["nodes"][name]["label"] = label;
                draft.set(&format!("nodes.{name}.product"), json!(product.id), Declared);
            }
        }
    }

    /// The defaults of a cache or a broker would decide a result that rests on a guess of its role.
    fn has_open_kind(&self, id: WorkloadId) -> bool {
        self.possible_roles.contains_key(&id)
    }

    fn product_of(&self, id: WorkloadId, kind: &str) -> Option<&'static Product> {
        let workload = &self.workloads[id];
        let mut task_queues = self.consumers_of(id).filter_map(|it| self.workloads[it].task_queue);
        if let Some(task_queue) = task_queues.next().filter(|_| kind == "broker") {
            return Product::find(task_queue);
        }
        // An application's image may mention what it runs on or talks to.
        let is_application = workload.role == Role::Service
            && workload.duty != Duty::Proxy
            && !contains_keyword(&workload.image_name, &["pgbouncer"]);
        let product =
            Product::mentioned_in(&workload.image_name, kind).filter(|_| !is_application)?;
        // The image of a managed service is an emulator.
        (!product.is_managed && (kind != "service" || product.can_be("balancer")))
            .then_some(product)
    }
}
