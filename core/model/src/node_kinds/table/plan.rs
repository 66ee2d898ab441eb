//! A table in a plan.

use std::any::Any;
use std::sync::Arc;

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Issues, Path};
use netsplit_base::time::Span;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{Handlers, NodeSettings, Op, Program, Traits};

use super::driver::TableDriver;
use super::params::Table;
use crate::node_kinds::contract::{Hosting, NodeKind, Resolver, Site, pool};

/// The live values of a table.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Settings {
    /// Pause of the relay of its outbox; `None` if it has no outbox.
    pub(super) poll: Option<Span>,
    /// Events between two notes of its place, if the relay follows the log.
    pub(super) checkpoint: Option<u32>,
}

impl NodeKind for Table {
    fn traits(&self) -> Traits {
        Traits {
            keeps_writes: true,
            returns_values: true,
            calls_later: true,
            ..Traits::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::one(&self.zone, self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        Some(self.concurrency)
    }

    fn detail(&self, _: &str) -> String {
        let how = if self.checkpoint().is_some() {
            "with CDC"
        } else if self.outbox.is_some() {
            "with an outbox"
        } else {
            "without an outbox"
        };
        format!("table, {how}")
    }

    fn callees(&self, _: Site<'_>) -> Vec<String> {
        self.outbox.iter().map(|outbox| outbox.to.clone()).collect()
    }

    fn publishes(&self) -> Vec<&str> {
        let outbox = self.outbox.iter();
        outbox.map(|outbox| outbox.publish.as_str()).collect()
    }

    fn check(&self, site: Site<'_>, path: &Path, issues: &mut Issues) {
        if let Some(outbox) = &self.outbox {
            site.check_event(&outbox.publish, &outbox.to, &path.child("outbox"), issues);
        }
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = |work: &Distribution| Program::of(vec![Op::Work(work.sampler()), Op::Act]);
        let mut handlers = Handlers::each(|verb| {
            program(if verb.mutates() {
                &self.write
            } else {
                &self.read
            })
        });
        let publish = self.outbox.iter().filter_map(|outbox| {
            let publish = Op::Publish {
                route: resolver.shape.route(resolver.node, &outbox.to)?,
                topic: resolver.shape.topic(&outbox.publish),
                waits: true,
            };
            Some(Program::of(vec![publish]))
        });
        handlers.background = publish.collect();
        Ok(NodeSettings {
            pool: pool(self.concurrency, self.queue, &self.queueing),
            handlers,
            machine: Some(Arc::new(Settings {
                poll: self.outbox.as_ref().map(|outbox| outbox.poll),
                checkpoint: self.checkpoint(),
            })),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

impl Table {
    fn checkpoint(&self) -> Option<u32> {
        Some(self.outbox.as_ref()?.capture.as_ref()?.checkpoint)
    }
}

impl MachineSettings for Settings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(TableDriver::new(*self))
    }

    /// Two syncs and a look, less where transactions share them.
    fn expected_events(&self) -> f64 {
        3.0
    }

    fn repeats(&self) -> bool {
        self.poll.is_some()
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}
