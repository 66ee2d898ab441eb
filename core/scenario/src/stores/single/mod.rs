//! Mode `single`: one process, no replication.

mod driver;
pub(crate) mod keys;
pub mod params;

use std::sync::Arc;

use netsplit_engine::driver::{Driver, MachineSettings};
use serde_json::json;

use crate::node_kinds::contract::{Guarantee, Weakness};
use crate::scenario::phrase::{Phrase, Role};
use crate::stores::StoreMode;
use driver::SingleDriver;
use params::{Durability, Idempotency, Single};

/// The resolved settings of an unreplicated store.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct SingleSettings {
    /// True if a write is acknowledged only after it is on disk.
    pub durable: bool,
    /// The idempotency key settings, if enabled.
    pub idempotency: Option<Idempotency>,
}

impl Durability {
    /// The guarantee that a store gives up with this setting, if any.
    pub(crate) fn weakness(self) -> Option<Weakness> {
        let reason = "writes are acknowledged before they reach the disk, so a crash can lose them";
        let fix = [("replication.durability", json!("fsync"))];
        (self == Self::Memory).then(|| Weakness::new(Guarantee::Kept, reason, &fix))
    }
}

impl StoreMode for Single {
    fn role(&self) -> Role {
        Role::of(self.idempotency.iter().map(|_| Phrase::new("idempotency keys")).collect())
    }

    fn replicas(&self) -> u32 {
        1
    }

    fn remembers_requests(&self) -> bool {
        self.idempotency.is_some()
    }

    fn machine(&self, _: &[String]) -> Arc<dyn MachineSettings> {
        Arc::new(SingleSettings {
            durable: self.durability == Durability::Fsync,
            idempotency: self.idempotency.clone(),
        })
    }
}

impl MachineSettings for SingleSettings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(SingleDriver::new(self))
    }

    /// One sync at the end of the work.
    fn expected_events(&self) -> f64 {
        1.0
    }
}
