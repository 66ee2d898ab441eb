//! Validates and plans a cache.

use std::sync::Arc;

use netsplit_base::params::{Issues, Money, Path, shorten};
use netsplit_base::time::Span;
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::{CacheOperation, Driver, MachineSettings};
use netsplit_engine::packet::Request;
use netsplit_engine::plan::{Capabilities, Handlers, NodeSettings, Op, Program};
use netsplit_engine::vocabulary::{MessageKind, Verb};
use netsplit_machines::traffic::CacheSettings;

use super::driver::CacheDriver;
use super::params::{Cache, WriteMode};
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::scenario::defaults;
use crate::scenario::phrase::{Phrase, Role};

/// The maximum number of keys that workloads can access: the upper limit of `first` plus the upper limit of `keys`.
const MAX_KEYS: u32 = 2_000_000;

/// The resolved settings of a cache.
#[derive(Clone, PartialEq, Debug)]
pub struct Settings {
    /// The settings of the cache's state machine.
    pub cache: CacheSettings,
    /// The flush delay of a write-behind cache.
    pub delay: Option<Span>,
    /// The keys that the instances start with, see `Cache::warm_keys`.
    pub warm: Arc<[Vec<u32>]>,
    /// The hit probability, if the scenario fixes it. With a fixed ratio, entries never expire and serve only to supply values.
    pub hit_ratio: Option<f64>,
}

/// The settings of a node's cache, if the node is a cache.
pub fn cache_of(node: &NodeSettings) -> Option<CacheSettings> {
    node.machine_as::<Settings>().map(|settings| settings.cache)
}

impl Cache {
    fn writes_behind(&self) -> bool {
        self.store.is_some() && self.write == WriteMode::Behind
    }

    fn machine_settings(&self, resolver: &mut Resolver<'_>) -> Settings {
        let warm_entry = resolver.tables.warm_keys.entry(resolver.node);
        let unlimited_cache =
            self.hit_ratio.map(|_| Self { capacity: MAX_KEYS, ttl: None, ..defaults() });
        let params = unlimited_cache.as_ref().unwrap_or(self);
        let warm_keys = warm_entry.or_insert_with(|| params.warm_keys(resolver.site).into());
        Settings {
            cache: CacheSettings {
                capacity: params.capacity,
                ttl: params.ttl,
                jitter: params.jitter.0,
                coalesce: params.coalesce,
                lease: params.lease,
                eagerness: params.eagerness,
            },
            hit_ratio: self.hit_ratio.map(|ratio| ratio.0),
            delay: self.writes_behind().then_some(self.delay),
            warm: Arc::clone(warm_keys),
        }
    }

    /// Builds the read and write programs. `store` is the route to the backing store, if any.
    fn programs(&self, store: Option<u16>) -> (Program, Program) {
        let work = || Op::Work(self.work.sampler());
        let Some(store) = store else {
            let program = Program::of(vec![work(), Op::Act]);
            return (program.clone(), program);
        };
        let call_store = || Op::Calls(vec![store]);
        let lookup = Op::Consult(CacheOperation::Recall);
        let fill = Op::Consult(CacheOperation::Keep);
        // A miss skips the jump and continues at the load.
        let read = Program::of(vec![work(), lookup, Op::Jump(5), call_store(), fill.clone()]);
        let write = match self.write {
            WriteMode::Through => vec![work(), call_store(), fill],
            WriteMode::Around => vec![work(), call_store(), Op::Consult(CacheOperation::Drop)],
            WriteMode::Behind => vec![work(), Op::Act],
        };
        (read.with_alternative(1, 3), Program::of(write))
    }
}

impl NodeKind for Cache {
    fn traits(&self) -> Capabilities {
        Capabilities {
            is_cache: true,
            is_aside: self.store.is_none(),
            is_in_process: self.in_process,
            keeps_writes: self.store.is_some(),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        let price = if self.in_process { Money(0.0) } else { self.price };
        Hosting::of(self.replicas, self.zones(), price)
    }

    fn shards_by_key(&self) -> bool {
        self.sharded && self.replicas > 1
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn role(&self, _: NodeContext<'_>) -> Role {
        let ttl = self.ttl.map(|ttl| Phrase::duration("TTL ", ttl, ""));
        let mut facts = vec![ttl.unwrap_or_else(|| Phrase::new("no TTL")).of_setting("ttl")];
        if self.store.is_none() || self.write != WriteMode::Through {
            facts.extend(Phrase::each(self.detail(None).parts()));
        }
        facts.extend(self.coalesce.then(|| Phrase::new("coalescing")));
        Role::of(facts)
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        match (&self.store, self.write) {
            (None, _) if self.in_process => Subtitle::new(None, &["in-process cache"]),
            (None, _) => Subtitle::new(processes, &["cache-aside"]),
            (Some(_), write) => {
                Subtitle::new(processes, &[&format!("write-{} cache", write.word())])
            }
        }
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[
            MessageKind::Read,
            MessageKind::Write,
            MessageKind::Drop,
            MessageKind::Success,
            MessageKind::Failure,
        ]
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        if self.in_process {
            return self.check_in_process(site, path, issues);
        }
        let Some(store) = &self.store else {
            return;
        };
        let path = path.child("store");
        site.check_calls(&[store], &path, issues);
        if let Some(node) = site.scenario.nodes.get(store)
            && !site.traits_of(store).is_some_and(|traits| traits.is_store)
        {
            let found = shorten(store);
            let kind = node.kind.word();
            let problem = format!("expected a store, found {found} (kind {kind})");
            issues.add(&path, problem);
        }
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let store = self.store.as_deref();
        let store = store.and_then(|store| resolver.shape.route(resolver.node, store));
        let (read, write) = self.programs(store);
        let program_for = |verb: Verb| if verb.mutates() { &write } else { &read };
        let mut handlers = Handlers::each(|verb| program_for(verb).clone());
        if self.writes_behind() {
            handlers.background = vec![Program::of(vec![Op::Calls(store.into_iter().collect())])];
        }
        Ok(NodeSettings {
            pool: self.pool(),
            handlers,
            machine: Some(Arc::new(self.machine_settings(resolver))),
            ..NodeSettings::default()
        })
    }
}

impl MachineSettings for Settings {
    fn driver(&self, number: u32, _: u32) -> Box<dyn Driver> {
        Box::new(CacheDriver::new(self.clone(), number))
    }

    /// Zero, because the driver responds immediately.
    fn expected_events(&self) -> f64 {
        0.0
    }

    fn changes_data(&self, _: &Request) -> bool {
        false
    }
}
