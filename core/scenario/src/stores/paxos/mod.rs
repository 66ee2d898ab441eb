//! Mode `paxos`: leaderless consensus on each log entry, see [`netsplit_machines::consensus::paxos`].

pub mod observer;
pub mod params;

use std::sync::Arc;

use netsplit_base::topology::Auxiliaries;
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::consensus::paxos::Parameters;

use crate::node_kinds::contract::Weakness;
use crate::scenario::phrase::{Phrase, Role};
use crate::stores::{StoreMode, even_replica_weakness};
use params::Paxos;

impl StoreMode for Paxos {
    fn role(&self) -> Role {
        Role::of(vec![Phrase::new("Paxos")])
    }

    fn replicas(&self) -> u32 {
        self.replicas
    }

    fn auxiliaries(&self) -> Auxiliaries {
        Auxiliaries { role: "proposer".to_owned(), count: self.proposers, take_calls: true }
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[
            MessageKind::Prepare,
            MessageKind::Promise,
            MessageKind::Accept,
            MessageKind::Accepted,
            MessageKind::Overtaken,
            MessageKind::Decided,
            MessageKind::Inquiry,
        ]
    }

    /// Each call is a client session in the log, so its retries are deduplicated.
    fn remembers_requests(&self) -> bool {
        true
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        even_replica_weakness(self.replicas).into_iter().collect()
    }

    fn machine(&self, _: &[String]) -> Arc<dyn MachineSettings> {
        Arc::new(Parameters {
            acceptors: self.replicas,
            processes: self.replicas + self.proposers,
            backoff: self.backoff,
            timeout: self.timeout,
            batch: self.batch,
        })
    }
}
