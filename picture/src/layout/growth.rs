//! Tests of how layout cost grows with system size. They count steps instead of measuring time.

use netsplit_base::topology::{
    Auxiliaries, NodeShape, ProcessShape, RouteShape, Subtitle, Topology,
};

use super::{Direction, Layout};
use crate::steps;

/// A system of `nodes` nodes, each with `replicas` processes, and these calls.
fn build_topology(
    nodes: u32,
    replicas: u32,
    calls: impl IntoIterator<Item = (u32, u32)>,
) -> Topology {
    let node = |index: u32| NodeShape {
        name: format!("s{index}"),
        label: format!("s{index}"),
        kind: if index == 0 { "client" } else { "service" }.to_owned(),
        detail: Subtitle::new(None, &["1000 slots"]),
        first: index * replicas,
        replicas,
        auxiliaries: Auxiliaries::default(),
        concurrency: None,
        place: None,
    };
    let process = |index: u32| ProcessShape {
        name: index.to_string(),
        label: index.to_string(),
        node: index / replicas,
        zone: format!("eu/{}", index % 3),
    };
    let route = |(from, to): (u32, u32)| RouteShape {
        name: format!("s{from}->s{to}"),
        label: String::new(),
        from,
        to,
    };
    Topology {
        nodes: (0..nodes).map(node).collect(),
        processes: (0..nodes * replicas).map(process).collect(),
        routes: calls.into_iter().map(route).collect(),
        links: Vec::new(),
    }
}

fn count_layout_steps(topology: &Topology, direction: Direction) -> usize {
    steps::measure(|| {
        let layout = Layout::of(topology, direction);
        assert_eq!(layout.boxes.len(), topology.nodes.len());
    })
}

/// The number of elements to lay out: nodes, processes and calls.
fn element_count(topology: &Topology) -> usize {
    topology.nodes.len() + topology.processes.len() + topology.routes.len()
}

/// Calls to pseudorandom nodes, including long edges and back edges.
fn random_calls(nodes: u32, calls_per_node: u32) -> impl Iterator<Item = (u32, u32)> {
    let hash = move |number: u32| (number.wrapping_mul(0x9e37_79b9) >> 8) % nodes;
    (0..nodes * calls_per_node).map(move |number| (number / calls_per_node, hash(number)))
}

type TopologyGenerator = (&'static str, fn(u32) -> Topology);

const TOPOLOGY_GENERATORS: [TopologyGenerator; 7] = [
    ("tree", |n| build_topology(n, 1, (1..n).map(|node| ((node - 1) / 2, node)))),
    ("chain", |n| build_topology(n, 1, (1..n).map(|node| (node - 1, node)))),
    ("one caller", |n| build_topology(n, 1, (1..n).map(|node| (0, node)))),
    ("one callee", |n| build_topology(n, 1, (1..n).map(|node| (node, 0)))),
    ("chain with a common end", |n| {
        let chain_calls = (1..n - 1).map(|node| (node - 1, node));
        build_topology(n, 1, chain_calls.chain((0..n - 1).map(move |node| (node, n - 1))))
    }),
    ("scattered", |n| build_topology(n, 1, random_calls(n, 2))),
    ("many processes", |n| build_topology(n, 10, (1..n).map(|node| ((node - 1) / 2, node)))),
];

// Quadratic cost would double the steps per element. The extra cost of longer layers is bounded by the number of passages
// that a call may have.
#[test]
#[ignore = "slow: cargo xtask test"]
fn twice_the_nodes_take_about_twice_the_steps() {
    for (name, shape) in TOPOLOGY_GENERATORS {
        for direction in [Direction::Across, Direction::Down] {
            let small = shape(200);
            let large = shape(400);
            let steps_per_element = |topology: &Topology| {
                count_layout_steps(topology, direction) as f64 / element_count(topology) as f64
            };
            let growth = steps_per_element(&large) / steps_per_element(&small);
            assert!(growth < 1.6, "{name}, {direction:?}: {growth:.2} for each");
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn layout_cost_scales_on_a_complete_graph() {
    let calls = |n: u32| (0..n).flat_map(move |from| (0..n).map(move |to| (from, to)));
    let small = build_topology(20, 1, calls(20));
    let large = build_topology(40, 1, calls(40));
    let steps_per_element = |topology: &Topology| {
        count_layout_steps(topology, Direction::Across) as f64 / element_count(topology) as f64
    };
    let growth = steps_per_element(&large) / steps_per_element(&small);
    assert!(growth < 1.5, "{growth:.2} for each call");
}
