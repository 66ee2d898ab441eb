//! Validates and plans event stores and projections.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path, unknown};
use netsplit_base::random::{Distribution, Sampler};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{Capabilities, Handlers, NodeSettings, Op, Program};
use netsplit_engine::vocabulary::MessageKind;

use super::driver::EventStoreDriver;
use super::follower::ProjectionDriver;
use super::params::{EventStore, Projection, ProjectionStorage, TrustedSnapshots};
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::scenario::Kind;

/// The resolved settings of an event store.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Settings {
    /// The number of events between snapshots, or `None` if snapshots are disabled.
    pub(super) events_per_snapshot: Option<u32>,
    /// Time to write or to read one entity of a snapshot.
    pub(super) snapshot_entity_time: Span,
    /// Time to replay one event.
    pub(super) replay_event_time: Span,
    /// The fraction of events that the injected bug applies twice.
    pub(super) double_apply_ratio: f64,
    /// True if recovery may load a snapshot from any code version.
    pub(super) trusts_any: bool,
}

/// The resolved settings of a projection.
#[derive(Clone, Debug)]
pub(super) struct ProjectionSettings {
    /// The index of the projection's node.
    pub(super) node: u16,
    /// The route to the event store.
    pub(super) route: u16,
    pub(super) poll_interval: Span,
    pub(super) batch_size: u32,
    pub(super) timeout: Span,
    pub(super) apply_time: Sampler,
    /// True if the projection keeps its state only in memory.
    pub(super) is_volatile: bool,
    /// The time at which the projection saves its checkpoint.
    pub(super) checkpoint_at: Option<Instant>,
}

fn program(work: &Distribution) -> Program {
    Program::of(vec![Op::Work(work.sampler()), Op::Act])
}

impl NodeKind for EventStore {
    fn traits(&self) -> Capabilities {
        Capabilities {
            is_store: true,
            keeps_writes: true,
            // Events are deduplicated by id.
            remembers_requests: true,
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(1, self.zones(), self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn detail(&self, _: Option<String>) -> Subtitle {
        match self.snapshots {
            Some(1) => Subtitle::new(None, &["snapshot after each event"]),
            Some(events) => Subtitle::new(None, &[&format!("snapshot every {events} events")]),
            None => Subtitle::new(None, &["event log", "no snapshots"]),
        }
    }

    fn messages(&self) -> &'static [MessageKind] {
        &[
            MessageKind::Read,
            MessageKind::Write,
            MessageKind::CompareAndSet,
            MessageKind::Success,
            MessageKind::Failure,
            MessageKind::Digest,
            MessageKind::Entries,
        ]
    }

    fn settings(&self, _: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: Handlers::each(|verb| {
                program(if verb.mutates() { &self.write } else { &self.read })
            }),
            machine: Some(Arc::new(Settings {
                events_per_snapshot: self.snapshots,
                snapshot_entity_time: self.save,
                replay_event_time: self.replay,
                double_apply_ratio: self.bug.0,
                trusts_any: self.trusts == TrustedSnapshots::Any,
            })),
            fsync: Some(self.fsync.sampler()),
            ..NodeSettings::default()
        })
    }
}

impl MachineSettings for Settings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(EventStoreDriver::new(*self))
    }

    /// At most one fsync per event.
    fn expected_events(&self) -> f64 {
        1.0
    }
}

impl NodeKind for Projection {
    fn traits(&self) -> Capabilities {
        Capabilities {
            is_cache: true,
            cannot_compare: Some("a projection is read-only"),
            calls_later: true,
            has_protocol: true,
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(self.replicas, &self.zones, self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        Subtitle::new(processes, &["projection"])
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let nodes = site.scenario.nodes.iter();
        let stores = nodes.filter(|(_, node)| matches!(node.kind, Kind::EventStore(_)));
        let stores = stores.map(|(name, _)| name.as_str());
        if !stores.clone().any(|name| name == self.follows) {
            let problem = unknown("event store", &self.follows, stores);
            issues.add(&path.child("follows"), problem);
        }
        let reason = "a projection polls with its own `timeout`";
        site.check_no_policies(&self.follows, reason, issues);
    }

    fn writes_to(&self, _: NodeContext<'_>, _: &str) -> bool {
        false
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let route = resolver.shape.route(resolver.node, &self.follows);
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: NodeSettings::handled_by(&program(&self.read)),
            machine: Some(Arc::new(ProjectionSettings {
                node: resolver.node,
                route: route.unwrap_or_default(),
                poll_interval: self.poll,
                batch_size: self.batch,
                timeout: self.timeout,
                apply_time: self.apply.sampler(),
                is_volatile: self.keeps == ProjectionStorage::Memory,
                checkpoint_at: self.checkpoint.map(|offset| Instant(offset.0)),
            })),
            ..NodeSettings::default()
        })
    }
}

impl MachineSettings for ProjectionSettings {
    fn driver(&self, number: u32, _: u32) -> Box<dyn Driver> {
        Box::new(ProjectionDriver::new(self.clone(), number))
    }

    /// Zero, because the driver responds immediately.
    fn expected_events(&self) -> f64 {
        0.0
    }
}
