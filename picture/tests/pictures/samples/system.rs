//! A builder and a random number generator for synthetic systems.

use netsplit_base::frame::{Frame, Impairment, InFlightMessage, Kind, ProcessFrame, RouteFrame};
use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::topology::{
    Auxiliaries, LinkShape, NodeShape, ProcessShape, RouteShape, Subtitle, Topology,
};
use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::layout::{Direction, Layout};
use netsplit_picture::scene::Scene;

/// A small pseudorandom number generator (`SplitMix64`).
pub(crate) struct Rng(pub(crate) u64);

impl Rng {
    /// The next number.
    pub(crate) fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// A number below a bound.
    pub(crate) fn next_below(&mut self, bound: u64) -> u64 {
        self.next() % bound.max(1)
    }

    /// A number from 0 to 1.
    pub(crate) fn next_fraction(&mut self) -> f64 {
        (self.next() >> 11) as f64 / (1u64 << 53) as f64
    }
}

/// Builds a system node by node.
#[derive(Default)]
pub(crate) struct SystemBuilder {
    pub(crate) topology: Topology,
    pub(crate) frame: Frame,
}

impl SystemBuilder {
    /// Adds a node whose processes are up.
    pub(crate) fn with_node(mut self, name: &str, kind: &str, detail: &str, replicas: u32) -> Self {
        let index = self.topology.nodes.len() as u32;
        let first_process = self.topology.processes.len() as u32;
        let mut facts: Vec<_> = detail.split(", ").filter(|fact| !fact.is_empty()).collect();
        let processes = (facts.len() > 1).then(|| facts.remove(0).to_owned());
        self.topology.nodes.push(NodeShape {
            name: name.to_owned(),
            label: name.to_owned(),
            kind: kind.to_owned(),
            detail: Subtitle::new(processes, &facts),
            first: first_process,
            replicas,
            auxiliaries: Auxiliaries::default(),
            concurrency: (kind != "client").then_some(8),
            place: None,
        });
        for replica in 1..=replicas {
            self.topology.processes.push(ProcessShape {
                name: format!("{name}/{replica}"),
                label: format!("{name}/{replica}"),
                node: index,
                zone: "eu/a".to_owned(),
            });
            let busy = (first_process + replica * 3) % 9;
            let has_thread_limit = kind != "client" && kind != "balancer";
            self.frame.processes.push(ProcessFrame {
                status: Status::Up,
                busy: if has_thread_limit { busy } else { 0 },
                queued: if has_thread_limit && busy == 8 { 3 } else { 0 },
                utilisation: if has_thread_limit { f64::from(busy) / 8.0 } else { 0.0 },
                rows: Vec::new(),
                mark: None,
                impairments: Vec::new(),
            });
        }
        self
    }

    /// Adds a call and its links.
    pub(crate) fn with_call(mut self, from: u32, to: u32, rate: f64) -> Self {
        let route = self.topology.routes.len() as u32;
        let name = |index: u32| self.topology.nodes[index as usize].name.clone();
        self.topology.routes.push(RouteShape {
            name: format!("{}->{}", name(from), name(to)),
            label: format!("{}->{}", name(from), name(to)),
            from,
            to,
        });
        self.frame.routes.push(RouteFrame {
            rate,
            failed: 0.0,
            cut: 0.0,
            mark: None,
            impairments: Vec::new(),
        });
        let members = |index: u32| {
            let node = &self.topology.nodes[index as usize];
            node.first..node.first + node.replicas
        };
        for (caller, callee) in members(from).flat_map(|a| members(to).map(move |b| (a, b))) {
            for (from, to) in [(caller, callee), (callee, caller)] {
                self.topology.links.push(LinkShape { from, to, route });
            }
        }
        self
    }

    /// Sets the status of a process.
    pub(crate) fn with_status(mut self, process: usize, status: Status) -> Self {
        self.frame.processes[process].status = status;
        self
    }

    /// Adds an impairment to a process.
    pub(crate) fn with_impairment(mut self, process: usize, kind: Kind, says: &str) -> Self {
        self.frame.processes[process].impairments.push(Impairment { kind, says: says.to_owned() });
        self
    }

    /// Sets a node's column and row.
    pub(crate) fn with_position(mut self, node: usize, column: f64, row: f64) -> Self {
        self.topology.nodes[node].place = Some((column, row));
        self
    }

    /// Assigns the processes to three zones, round robin.
    pub(crate) fn with_three_zones(mut self) -> Self {
        for (index, process) in self.topology.processes.iter_mut().enumerate() {
            ["eu/a", "eu/b", "us/a"][index % 3].clone_into(&mut process.zone);
        }
        self
    }

    /// Puts messages in flight.
    pub(crate) fn with_messages(mut self, count: u32) -> Self {
        let mut rng = Rng(7);
        for request in 0..count {
            let link = rng.next_below(self.topology.links.len() as u64) as u32;
            let tone = if link.is_multiple_of(2) {
                Tone::Plain
            } else {
                [Tone::Good, Tone::Good, Tone::Good, Tone::Bad][rng.next_below(4) as usize]
            };
            self.frame.messages.push(InFlightMessage {
                link,
                progress: rng.next_fraction(),
                tone,
                request,
                attempt: 1,
            });
        }
        self.frame.at = 12.43;
        self
    }

    /// Draws the system's architecture diagram.
    pub(crate) fn draw_diagram(&self, direction: Direction, marks: &Marks) -> Scene {
        let layout = Layout::of(&self.topology, direction);
        diagram::draw(&self.topology, &layout, &self.frame, marks)
    }
}
