//! Validates and plans a cluster.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::Span;
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{Capabilities, NodeSettings, Op, Program};
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::detection::{
    FixedTimeout, Heartbeats, PhiAccrual, PhiSettings, ProbeSettings, Probes, Swim, SwimSettings,
    Timing,
};

use super::driver::{ClusterDriver, ConfigurableDetector};
use super::params::{Cluster, Detector};
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};

/// The resolved settings of a cluster.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Settings {
    /// The index of the cluster's first process.
    first_process: u32,
    pub(super) timing: Timing,
    pub(super) detector: DetectorSettings,
}

/// The detector, with its settings.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum DetectorSettings {
    Timeout(Span),
    Phi(PhiSettings),
    Probe(ProbeSettings),
    Swim(SwimSettings),
}

impl NodeKind for Cluster {
    fn traits(&self) -> Capabilities {
        Capabilities::default()
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(self.replicas, &self.zones, self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        let detector_label = match &self.detector {
            Detector::Timeout(detector) => format!("timeout {}", detector.timeout),
            Detector::Phi(detector) => format!("phi {}", detector.phi),
            Detector::Probe(detector) => {
                return Subtitle::new(
                    processes,
                    &["probes", &format!("threshold {}", detector.failures)],
                );
            }
            Detector::Swim(_) => "SWIM".to_owned(),
        };
        Subtitle::new(processes, &[&detector_label])
    }

    fn gossips(&self) -> bool {
        true
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        match self.detector {
            Detector::Timeout(_) | Detector::Phi(_) => &[MessageKind::Heartbeat],
            Detector::Probe(_) => &[MessageKind::Ping, MessageKind::Pong],
            Detector::Swim(_) => &[MessageKind::Ping, MessageKind::Pong, MessageKind::PingRequest],
        }
    }

    fn check(&self, _: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        let timeout = match &self.detector {
            Detector::Timeout(_) | Detector::Phi(_) => return,
            Detector::Probe(detector) => detector.timeout,
            Detector::Swim(detector) => detector.timeout,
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
        let first_process = nodes[resolver.node as usize].first;
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: NodeSettings::handled_by(&program),
            machine: Some(Arc::new(self.detector_settings(first_process))),
            ..NodeSettings::default()
        })
    }
}

impl Cluster {
    fn detector_settings(&self, first_process: u32) -> Settings {
        Settings {
            first_process,
            timing: Timing { interval: self.interval, grace: self.grace, together: self.together },
            detector: match &self.detector {
                Detector::Timeout(detector) => DetectorSettings::Timeout(detector.timeout),
                Detector::Phi(detector) => DetectorSettings::Phi(PhiSettings {
                    threshold: (detector.phi * 1000.0) as u32,
                    window: detector.window,
                    least_deviation: detector.least_deviation,
                    expected: self.interval,
                }),
                Detector::Probe(detector) => DetectorSettings::Probe(ProbeSettings {
                    timeout: detector.timeout,
                    failures: detector.failures,
                    successes: detector.successes,
                }),
                Detector::Swim(detector) => DetectorSettings::Swim(SwimSettings {
                    timeout: detector.timeout,
                    helpers: detector.helpers,
                    in_turn: detector.in_turn,
                }),
            },
        }
    }
}

impl ConfigurableDetector for Heartbeats<FixedTimeout> {
    fn configure(&mut self, settings: &Settings) {
        if let DetectorSettings::Timeout(timeout) = settings.detector {
            self.configure(settings.timing, timeout);
        }
    }
}

impl ConfigurableDetector for Heartbeats<PhiAccrual> {
    fn configure(&mut self, settings: &Settings) {
        if let DetectorSettings::Phi(phi) = settings.detector {
            self.configure(settings.timing, phi);
        }
    }
}

impl ConfigurableDetector for Probes {
    fn configure(&mut self, settings: &Settings) {
        if let DetectorSettings::Probe(probe) = settings.detector {
            self.configure(settings.timing, probe);
        }
    }
}

impl ConfigurableDetector for Swim {
    fn configure(&mut self, settings: &Settings) {
        if let DetectorSettings::Swim(swim) = settings.detector {
            self.configure(settings.timing, swim);
        }
    }
}

impl MachineSettings for Settings {
    fn driver(&self, number: u32, size: u32) -> Box<dyn Driver> {
        let Self { first_process: first, timing: pace, detector: by } = *self;
        match by {
            DetectorSettings::Timeout(settings) => {
                let detector = Heartbeats::<FixedTimeout>::new(pace, settings, number, size);
                Box::new(ClusterDriver::new(detector, first, number, size))
            }
            DetectorSettings::Phi(settings) => {
                let detector = Heartbeats::<PhiAccrual>::new(pace, settings, number, size);
                Box::new(ClusterDriver::new(detector, first, number, size))
            }
            DetectorSettings::Probe(settings) => {
                let detector = Probes::new(pace, settings, number, size);
                Box::new(ClusterDriver::new(detector, first, number, size))
            }
            DetectorSettings::Swim(settings) => {
                let detector = Swim::new(pace, settings, number, size);
                Box::new(ClusterDriver::new(detector, first, number, size))
            }
        }
    }

    /// Zero: the driver responds immediately, and detector traffic is independent of requests.
    fn expected_events(&self) -> f64 {
        0.0
    }
}
