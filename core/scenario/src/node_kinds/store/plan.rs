//! Validates and plans a store.

use netsplit_base::params::{Issues, Path};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::Job;
use netsplit_engine::plan::{Capabilities, Handlers, NodeSettings, Notice, Op, Program};
use netsplit_engine::vocabulary::MessageKind;

use super::params::Store;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver, Weakness, slots};
use crate::scenario::Replication;
use crate::scenario::phrase::{Phrase, Role};
use crate::stores::leader_follower::params::Acknowledge;
use crate::stores::{self, ReplicaWork};

/// The program of a job. It is empty if the job takes no time.
pub(crate) fn job_program(time: &Distribution) -> Program {
    if *time == Distribution::Constant(Span::ZERO) {
        Program::default()
    } else {
        Program::of(vec![Op::Work(time.sampler())])
    }
}

impl Store {
    /// The programs for requests, and for the jobs that replicas do for each other.
    fn programs(&self) -> Handlers {
        let mode = stores::of(&self.replication);
        let work = mode.replica_work();
        let mut handlers = Handlers::each(|verb| match work {
            ReplicaWork::Serve => Program::of(vec![Op::Act]),
            ReplicaWork::None | ReplicaWork::Apply => {
                let time = if verb.mutates() { &self.write } else { &self.read };
                Program::of(vec![Op::Work(time.sampler()), Op::Act])
            }
        });
        let mut add = |job: Job, time| handlers.add_type(job.kind(), job_program(time));
        if mode.forwards_requests() {
            add(Job::Read, &self.read);
            add(Job::Write, &self.write);
        }
        match work {
            ReplicaWork::None => {}
            ReplicaWork::Apply => add(Job::Apply, self.apply.as_ref().unwrap_or(&self.write)),
            ReplicaWork::Serve => {
                add(Job::Read, &self.read);
                add(Job::Write, &self.write);
            }
        }
        handlers
    }

    fn missing_follower_notice(&self, path: &Path) -> Option<Notice> {
        let Replication::LeaderFollower(mode) = &self.replication else {
            return None;
        };
        (mode.replicas == 1 && mode.acknowledge != Acknowledge::Async).then(|| {
            let problem = format!(
                "{} replication has no effect without a follower, so only the leader stores each write",
                mode.acknowledge.word()
            );
            let path = path.child("replication").child("acknowledge");
            Notice::new(&path, problem, "set `replicas` to 2 or more")
        })
    }

    fn unused_apply_notice(&self, path: &Path) -> Option<Notice> {
        let work = stores::of(&self.replication).replica_work();
        (self.apply.is_some() && work != ReplicaWork::Apply).then(|| {
            let problem = "`apply` has no effect, because it needs leader-follower or multi-leader replication, or follower reads";
            Notice::new(&path.child("apply"), problem.to_owned(), "remove `apply`")
        })
    }
}

impl NodeKind for Store {
    fn traits(&self) -> Capabilities {
        let mode = stores::of(&self.replication);
        Capabilities {
            is_store: true,
            keeps_writes: true,
            remembers_requests: mode.remembers_requests(),
            spreads_reads: mode.spreads_reads(),
            cannot_compare: mode.cannot_compare(),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        let mode = stores::of(&self.replication);
        Hosting {
            replicas: mode.nodes(),
            auxiliaries: mode.auxiliaries(),
            zones: &self.zones,
            price: self.price,
        }
    }

    fn has_failover_monitor(&self) -> bool {
        stores::of(&self.replication).has_failover_monitor()
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn role(&self, _: NodeContext<'_>) -> Role {
        let mode = stores::of(&self.replication);
        let mut role = mode.role();
        if let Some(threads) = self.concurrency.filter(|_| mode.replicas() == 1) {
            role.facts.insert(0, Phrase::threads(threads, false));
        }
        role
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        // A subtitle with a replica count has no room for the word "store".
        let store = if processes.is_none() { " store" } else { "" };
        let mode = self.replication.word();
        let threads = slots(self.concurrency);
        Subtitle::new(processes, &[&format!("{mode}{store}"), &threads])
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        stores::of(&self.replication).messages()
    }

    fn check(&self, _: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let mode = stores::of(&self.replication);
        let path = path.child("replication");
        mode.check(&path, issues);
        mode.check_zones(&self.zones, &path, issues);
    }

    /// Warns if the replication lag is longer than the run.
    fn notices(&self, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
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
            .chain(self.unused_apply_notice(path))
            .chain(self.missing_follower_notice(path))
            .chain(stores::unused_read_routing(&self.replication, site, path))
            .collect()
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        let mut weaknesses = stores::of(&self.replication).weaknesses();
        weaknesses.extend(self.replication.durability().weakness());
        weaknesses
    }

    fn settings(&self, _: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: self.programs(),
            machine: Some(stores::of(&self.replication).machine(&self.zones)),
            fsync: Some(self.fsync.sampler()),
            flush_interval: (self.flush_interval)
                .filter(|_| self.replication.durability() == stores::Durability::Memory),
            ..NodeSettings::default()
        })
    }
}
