//! Canvas layouts: positions, fitting and small cards.

use crate::samples::system::SystemBuilder;
use crate::samples::systems;
use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::layout::{Direction, Layout};
use netsplit_picture::svg;

const CANVAS_SIZE: (f64, f64) = (960.0, 470.0);

/// A tree in which every node calls up to `fan_out` others.
fn tree_system(count: u32, fan_out: u32) -> SystemBuilder {
    let node = |system: SystemBuilder, index| {
        system.with_node(&format!("shop-part{index}-service"), "service", "8 threads", 2)
    };
    let nodes = (0..count).fold(SystemBuilder::default(), node);
    (1..count).fold(nodes, |system, to| system.with_call((to - 1) / fan_out, to, 10.0))
}

fn layout(system: &SystemBuilder, direction: Direction, positions: &[(usize, [f64; 2])]) -> Layout {
    let with_node_name =
        |(node, at): &(usize, [f64; 2])| (system.topology.nodes[*node].name.clone(), *at);
    let positions: Vec<_> = positions.iter().map(with_node_name).collect();
    Layout::for_canvas(&system.topology, direction, CANVAS_SIZE, &positions)
}

fn assert_valid_layout(system: &SystemBuilder, layout: &Layout) {
    for (index, node) in layout.boxes.iter().enumerate() {
        let rect = node.rect;
        assert!(rect.x >= 0.0 && rect.right() <= layout.width);
        assert!(rect.y >= 0.0 && rect.bottom() <= layout.height);
        assert!(!layout.boxes[..index].iter().any(|other| other.rect.overlaps(&rect)));
    }
    for (route, wire) in system.topology.routes.iter().zip(&layout.wires) {
        for (node, fraction) in [(route.from, 0.0), (route.to, 1.0)] {
            let rect = layout.boxes[node as usize].rect;
            let end = wire.as_ref().expect("the call has a wire").at(fraction);
            assert!(rect.grown(0.1).holds(end) && !rect.grown(-0.1).holds(end));
        }
    }
}

#[test]
fn positions_give_the_order_and_other_nodes_find_free_spots() {
    let unconnected = tree_system(3, 1).with_node("alone", "store", "", 1);
    for system in [unconnected, tree_system(14, 3), tree_system(40, 2), systems::fifty_nodes()] {
        for direction in [Direction::Across, Direction::Down] {
            for [dx, dy] in [[300.0, 0.0], [-310.0, 45.0], [0.0, 200.0], [9.0, -9000.0]] {
                let layout =
                    layout(&system, direction, &[(0, [-7.0, 3.0]), (2, [dx - 7.0, dy + 3.0])]);
                let [first, second] = [0, 2].map(|node| layout.boxes[node].rect.center());
                let (along, across) = (second.x - first.x, second.y - first.y);
                assert!(if dx.abs() < 80.0 {
                    along.abs() < 1.0 && across * dy > 0.0
                } else {
                    along * dx > 0.0
                });
                assert_valid_layout(&system, &layout);
            }
        }
    }
}

#[test]
fn a_wire_avoids_a_box_between_its_ends_and_has_a_tag() {
    let row = [(0, [0.0, 0.0]), (1, [340.0, 0.0]), (2, [680.0, 0.0])];
    let layout = layout(&tree_system(3, 2), Direction::Across, &row);
    let wire = layout.wires[1].as_ref().unwrap();
    assert!((0..100).all(|step| !layout.boxes[1].rect.holds(wire.at(f64::from(step) / 100.0))));
    assert!(layout.wires.iter().flatten().all(|wire| wire.tag.is_some()));
}

#[test]
fn large_systems_grow_downwards_only() {
    for system in [
        tree_system(15, 1),
        tree_system(30, 1),
        tree_system(30, 3),
        tree_system(30, 29),
        tree_system(60, 2),
    ] {
        let layout = layout(&system, Direction::Down, &[]);
        assert!(layout.width <= CANVAS_SIZE.0, "{} by {}", layout.width, layout.height);
        assert_valid_layout(&system, &layout);
    }
}

#[test]
fn small_cards_keep_their_names_and_only_failing_calls_have_labels() {
    let mut system = tree_system(15, 2);
    system.frame.routes[3].failed = 0.5;
    let layout = layout(&system, Direction::Across, &[]);
    let scene = diagram::draw(&system.topology, &layout, &system.frame, &Marks::default());
    let text = svg::to_text(&scene);
    assert_eq!(text.matches("service</text>").count(), 15);
    assert_eq!((text.matches("failed</text>").count(), text.matches("/s</text>").count()), (1, 0));
}
