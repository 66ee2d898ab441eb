//! Validates and plans a cluster.

use std::any::Any;
use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::Span;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{NodeSettings, Op, Program, Traits};
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::detection::{
    FixedTimeout, Heartbeats, Pace, PhiAccrual, PhiSettings, ProbeSettings, Probes, Swim,
    SwimSettings,
};

use super::driver::{ClusterDriver, Watch};
use super::params::{Cluster, Detector};
use crate::node_kinds::contract::{Hosting, NodeKind, Resolver, Site};

/// The resolved settings of a cluster.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Settings {
    /// Index of its first process.
    first: u32,
    pub(super) pace: Pace,
    pub(super) by: By,
}

/// The detector, with its settings.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum By {
    Timeout(Span),
    Phi(PhiSettings),
    Probe(ProbeSettings),
    Swim(SwimSettings),
}

impl NodeKind for Cluster {
    fn traits(&self) -> Traits {
        Traits::default()
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(self.replicas, &self.zones, self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        Some(self.concurrency)
    }

    fn detail(&self, processes: &str) -> String {
        let by = match &self.detector {
            Detector::Timeout(own) => format!("timeout {}", own.timeout),
            Detector::Phi(own) => format!("phi {}", own.phi),
            Detector::Probe(own) => format!("probes, threshold {}", own.failures),
            Detector::Swim(_) => "SWIM".to_owned(),
        };
        format!("{processes}{by}")
    }

    fn gossips(&self) -> bool {
        true
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        match self.detector {
            Detector::Timeout(_) | Detector::Phi(_) => &[MessageKind::Heartbeat],
            Detector::Probe(_) => &[MessageKind::Ping, MessageKind::Pong],
            Detector::Swim(_) => &[
                MessageKind::Ping,
                MessageKind::Pong,
                MessageKind::PingRequest,
            ],
        }
    }

    fn check(&self, _: Site<'_>, path: &Path, issues: &mut Issues) {
        let timeout = match &self.detector {
            Detector::Timeout(_) | Detector::Phi(_) => return,
            Detector::Probe(own) => own.timeout,
            Detector::Swim(own) => own.timeout,
        };
        if timeout > self.interval {
            let interval = self.interval;
            let problem = format!(
                "expected a failure detector timeout no longer than `interval` ({interval}), found {timeout}"
            );
            issues.add(&path.child("detector").child("timeout"), problem);
        }
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = Program::of(vec![Op::Work(self.work.sampler()), Op::Act]);
        let nodes = &resolver.shape.topology.nodes;
        let first = nodes[resolver.node as usize].first;
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: NodeSettings::handled_by(&program),
            machine: Some(Arc::new(self.live(first))),
            ..NodeSettings::default()
        })
    }
}

impl Cluster {
    fn live(&self, first: u32) -> Settings {
        Settings {
            first,
            pace: Pace {
                interval: self.interval,
                grace: self.grace,
                together: self.together,
            },
            by: match &self.detector {
                Detector::Timeout(own) => By::Timeout(own.timeout),
                Detector::Phi(own) => By::Phi(PhiSettings {
                    threshold: (own.phi * 1000.0) as u32,
                    window: own.window,
                    least_deviation: own.least_deviation,
                    expected: self.interval,
                }),
                Detector::Probe(own) => By::Probe(ProbeSettings {
                    timeout: own.timeout,
                    failures: own.failures,
                    successes: own.successes,
                }),
                Detector::Swim(own) => By::Swim(SwimSettings {
                    timeout: own.timeout,
                    helpers: own.helpers,
                    in_turn: own.in_turn,
                }),
            },
        }
    }
}

impl Watch for Heartbeats<FixedTimeout> {
    fn configure(&mut self, settings: &Settings) {
        if let By::Timeout(own) = settings.by {
            self.configure(settings.pace, own);
        }
    }
}

impl Watch for Heartbeats<PhiAccrual> {
    fn configure(&mut self, settings: &Settings) {
        if let By::Phi(own) = settings.by {
            self.configure(settings.pace, own);
        }
    }
}

impl Watch for Probes {
    fn configure(&mut self, settings: &Settings) {
        if let By::Probe(own) = settings.by {
            self.configure(settings.pace, own);
        }
    }
}

impl Watch for Swim {
    fn configure(&mut self, settings: &Settings) {
        if let By::Swim(own) = settings.by {
            self.configure(settings.pace, own);
        }
    }
}

impl MachineSettings for Settings {
    fn driver(&self, own: u32, size: u32) -> Box<dyn Driver> {
        let Self { first, pace, by } = *self;
        match by {
            By::Timeout(settings) => {
                let detector = Heartbeats::<FixedTimeout>::new(pace, settings, own, size);
                Box::new(ClusterDriver::new(detector, first, own, size))
            }
            By::Phi(settings) => {
                let detector = Heartbeats::<PhiAccrual>::new(pace, settings, own, size);
                Box::new(ClusterDriver::new(detector, first, own, size))
            }
            By::Probe(settings) => {
                let detector = Probes::new(pace, settings, own, size);
                Box::new(ClusterDriver::new(detector, first, own, size))
            }
            By::Swim(settings) => {
                let detector = Swim::new(pace, settings, own, size);
                Box::new(ClusterDriver::new(detector, first, own, size))
            }
        }
    }

    /// Zero: the driver responds immediately, and detector traffic is independent of requests.
    fn expected_events(&self) -> f64 {
        0.0
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}
