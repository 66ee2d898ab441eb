//! A lock service in a plan.

use std::any::Any;
use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_base::time::Span;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{NodeSettings, Op, Program, Traits};

use super::driver::LocksDriver;
use super::params::Locks;
use crate::node_kinds::contract::{Hosting, NodeKind, Resolver, pool};

/// The live values of a lock service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Settings {
    /// Time after which a lock expires if its owner does not give it back.
    pub(super) lease: Span,
}

impl NodeKind for Locks {
    fn traits(&self) -> Traits {
        Traits {
            grants_locks: true,
            keeps_writes: true,
            refuses_calls: Some(
                "a lock service only grants locks; use the handler step {\"locked\": locks, \"do\": [steps]}",
            ),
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
        format!("locks, lease {}", self.lease)
    }

    fn settings(&self, _: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = Program::of(vec![Op::Work(self.work.sampler()), Op::Act]);
        Ok(NodeSettings {
            pool: pool(self.concurrency, self.queue, &self.queueing),
            handlers: NodeSettings::handled_by(&program),
            machine: Some(Arc::new(Settings { lease: self.lease })),
            ..NodeSettings::default()
        })
    }
}

impl MachineSettings for Settings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(LocksDriver::new(*self))
    }

    /// A lease ends once.
    fn expected_events(&self) -> f64 {
        1.0
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}
