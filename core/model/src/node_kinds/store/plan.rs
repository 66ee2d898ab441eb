//! A store in a plan.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Issues, Path};
use netsplit_engine::plan::{Handlers, NodeSettings, Notice, Op, Program, Traits};
use netsplit_engine::vocabulary::MessageKind;

use super::params::Store;
use crate::node_kinds::contract::{Hosting, NodeKind, Resolver, Site, Weakness, pool, slots};
use crate::scenario::Accepts;
use crate::stores;

impl NodeKind for Store {
    fn traits(&self) -> Traits {
        let mode = stores::of(&self.replication);
        Traits {
            is_store: true,
            keeps_writes: true,
            remembers_requests: mode.remembers_requests(),
            spreads_reads: mode.spreads_reads(),
            cannot_compare: mode.cannot_compare(),
            ..Traits::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        let mode = stores::of(&self.replication);
        Hosting {
            replicas: mode.replicas(),
            auxiliaries: mode.auxiliaries(),
            zones: &self.zones,
            price: self.price,
        }
    }

    fn has_failover_monitor(&self) -> bool {
        stores::of(&self.replication).has_failover_monitor()
    }

    fn concurrency(&self) -> Option<u32> {
        Some(self.concurrency)
    }

    fn accepts(&self) -> Option<&Accepts> {
        self.connections.as_ref()
    }

    fn detail(&self, processes: &str) -> String {
        // Where replicas are counted there is room for their mode, but not for more words.
        let store = if processes.is_empty() { " store" } else { "" };
        let (mode, slots) = (self.replication.word(), slots(self.concurrency));
        format!("{processes}{mode}{store}, {slots}")
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        stores::of(&self.replication).messages()
    }

    fn check(&self, _: Site<'_>, path: &Path, issues: &mut Issues) {
        let (mode, path) = (stores::of(&self.replication), path.child("replication"));
        mode.check(&path, issues);
        mode.check_zones(&self.zones, &path, issues);
    }

    /// Writes that wait for longer than the run never get to the other replicas.
    fn notices(&self, site: Site<'_>, path: &Path) -> Vec<Notice> {
        let duration = site.scenario.duration;
        let lag = stores::of(&self.replication).lag();
        let notice = |lag| {
            let problem = format!(
                "no write reaches another replica, because the replication lag is {lag} and the run ends after {duration}"
            );
            let path = path.child("replication").child("lag");
            Notice::new(&path, problem, "reduce `lag` or increase `duration`")
        };
        lag.filter(|lag| *lag >= duration)
            .map(notice)
            .into_iter()
            .collect()
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        stores::of(&self.replication).weaknesses()
    }

    fn settings(&self, _: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = |work: &Distribution| Program::of(vec![Op::Work(work.sampler()), Op::Act]);
        Ok(NodeSettings {
            pool: pool(self.concurrency, self.queue, &self.queueing),
            handlers: Handlers::each(|verb| {
                program(if verb.mutates() {
                    &self.write
                } else {
                    &self.read
                })
            }),
            machine: Some(stores::of(&self.replication).machine_in(&self.zones)),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}
