//! Validates and plans a service registry.

use std::ops::Range;
use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_base::time::Span;
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{Capabilities, NodeSettings, Op, Program};

use super::driver::RegistryDriver;
use super::params::Registry;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::scenario::phrase::{Phrase, Role};

/// The resolved settings of a registry.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Settings {
    /// Time for which a process is listed after its last heartbeat.
    pub(super) ttl: Span,
    /// The node index and processes of each service that registers here.
    pub(super) services: Vec<(u32, Range<u32>)>,
    /// The processes in `services` that do not exist at the start of the run.
    pub(super) initially_absent: Vec<u32>,
}

impl NodeKind for Registry {
    fn traits(&self) -> Capabilities {
        Capabilities {
            is_registry: true,
            refuses_calls: Some(
                "a registry only serves discovery lookups; add {\"discovery\": {\"registry\": name}} to the call to the registered service",
            ),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(1, self.zones(), self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn role(&self, _: NodeContext<'_>) -> Role {
        Role::of(vec![Phrase::duration("TTL ", self.ttl, "").of_setting("ttl")])
    }

    fn detail(&self, _: Option<String>) -> Subtitle {
        Subtitle::new(None, &["registry", &format!("TTL {}", self.ttl)])
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = Program::of(vec![Op::Work(self.work.sampler()), Op::Act]);
        let nodes = (0..).zip(&resolver.shape.topology.nodes);
        let site = &resolver.site;
        let services = nodes.filter(|(_, node)| site.registers(&node.name, site.name));
        let absent_processes = services.clone().flat_map(|(index, node)| {
            let initial_count = resolver.initial_replicas(index as u16);
            node.processes().skip(initial_count as usize)
        });
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: NodeSettings::handled_by(&program),
            machine: Some(Arc::new(Settings {
                ttl: self.ttl,
                initially_absent: absent_processes.collect(),
                services: services.map(|(index, node)| (index, node.processes())).collect(),
            })),
            ..NodeSettings::default()
        })
    }
}

impl MachineSettings for Settings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(RegistryDriver::new(self))
    }

    /// Zero, because the driver responds immediately.
    fn expected_events(&self) -> f64 {
        0.0
    }
}
