//! Validates and plans a lock service.

use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_base::time::Span;
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::replicated_log;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::packet::Request;
use netsplit_engine::payload::Payload;
use netsplit_engine::plan::{Capabilities, NodeSettings, Op, Program};
use netsplit_engine::vocabulary::MessageKind;

use super::driver::LocksDriver;
use super::params::Locks;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::scenario::phrase::{Phrase, Role};

/// The resolved settings of a lock service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Settings {
    /// The time after which a lock expires unless its holder releases it.
    pub(super) lease_duration: Span,
}

impl NodeKind for Locks {
    fn traits(&self) -> Capabilities {
        Capabilities {
            grants_locks: true,
            keeps_writes: true,
            is_led: self.replicas > 1,
            refuses_calls: Some(
                "a lock service only grants locks; use the handler step {\"locked\": locks, \"do\": [steps]}",
            ),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(self.replicas, self.zones(), self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn role(&self, _: NodeContext<'_>) -> Role {
        Role::of(vec![Phrase::duration("lease ", self.lease, "").of_setting("lease")])
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        Subtitle::new(processes, &["locks", &format!("lease {}", self.lease)])
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        replicated_log::MESSAGES
    }

    fn settings(&self, _: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = Program::of(vec![Op::Work(self.work.sampler()), Op::Act]);
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: NodeSettings::handled_by(&program),
            machine: Some(Arc::new(Settings { lease_duration: self.lease })),
            fsync: (self.replicas > 1).then(|| self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

impl MachineSettings for Settings {
    fn driver(&self, number: u32, replicas: u32) -> Box<dyn Driver> {
        Box::new(LocksDriver::new(*self, number, replicas))
    }

    /// One event for the lease timer.
    fn expected_events(&self) -> f64 {
        1.0
    }

    /// A token of 0 acquires the lock.
    fn decode_write(&self, value: u32) -> Payload {
        Payload::Unlock(value)
    }

    fn changes_data(&self, _: &Request) -> bool {
        false
    }
}
