//! Properties of every diagram, whatever the system and its names are.

use std::sync::LazyLock;

use crate::samples;

use crate::markup::{EDGE_CASE_NAMES, assert_well_formed, visit_elements};
use crate::samples::system::{Rng, SystemBuilder};
use crate::samples::systems;
use netsplit_base::frame::Frame;
use netsplit_base::status::Status;
use netsplit_base::topology::{RouteShape, Topology};
use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::geometry::{Point, Rect};
use netsplit_picture::layout::{Direction, Layout, Wire};
use netsplit_picture::scene::Shape;
use netsplit_picture::svg;

const KINDS: [&str; 5] = ["client", "balancer", "service", "store", "whatever"];

/// A random system, which may have cycles, self-calls, zones and any number of replicas.
fn random_system(seed: u64) -> SystemBuilder {
    let mut rng = Rng(seed);
    let mut system = SystemBuilder::default();
    let count = 1 + rng.next_below(if seed.is_multiple_of(5) { 50 } else { 12 });
    for _ in 0..count {
        let name = EDGE_CASE_NAMES[rng.next_below(8) as usize];
        let kind = KINDS[rng.next_below(5) as usize];
        let replicas = [0, 1, 1, 2, 3, 5, 12, 13, 64, 200][rng.next_below(10) as usize];
        system =
            system.with_node(name, kind, EDGE_CASE_NAMES[rng.next_below(8) as usize], replicas);
    }
    for _ in 0..rng.next_below(2 * count) {
        let (from, to) = (rng.next_below(count) as u32, rng.next_below(count) as u32);
        system = system.with_call(from, to, rng.next_fraction() * 1e6);
    }
    if rng.next_below(3) == 0 {
        system = system.with_three_zones();
    }
    if rng.next_below(4) == 0 {
        for node in 0..count as usize {
            let column = rng.next_below(5) as f64;
            let row = rng.next_below(9) as f64 / 2.0;
            system = system.with_position(node, column, row);
        }
    }
    for process in 0..system.topology.processes.len() {
        let status = [
            Status::Up,
            Status::Up,
            Status::Paused,
            Status::Crashed,
            Status::HostDown,
            Status::Terminating,
        ][rng.next_below(6) as usize];
        system = system.with_status(process, status);
        system.frame.processes[process].queued = rng.next_below(100_000) as u32;
    }
    for route in &mut system.frame.routes {
        route.failed = rng.next_fraction();
        route.cut = rng.next_fraction();
    }
    if system.topology.links.is_empty() {
        return system;
    }
    system.with_messages(rng.next_below(400) as u32)
}

/// Name of a case, its system, and its layout.
type Case = (String, SystemBuilder, Layout);

/// Random systems, each laid out in both directions.
static CASES: LazyLock<Vec<Case>> = LazyLock::new(|| {
    let directions = [Direction::Across, Direction::Down];
    let case = |seed: u64, direction: Direction| {
        let system = random_system(seed);
        let layout = Layout::of(&system.topology, direction);
        (format!("seed {seed}, {direction:?}"), system, layout)
    };
    (0..60).flat_map(|seed| directions.map(|direction| case(seed, direction))).collect()
});

fn cases() -> impl Iterator<Item = &'static Case> {
    CASES.iter()
}

/// The calls of a system, each with its wire. Asserts that only peer calls within a node lack a wire.
fn wired_routes<'a>(
    case: &str,
    system: &'a SystemBuilder,
    layout: &'a Layout,
) -> Vec<(&'a RouteShape, &'a Wire)> {
    let mut wired_routes = Vec::new();
    for (route, wire) in system.topology.routes.iter().zip(&layout.wires) {
        match wire {
            Some(wire) => wired_routes.push((route, wire)),
            None => assert!(route.is_between_peers(), "{case}: {} has no way", route.name),
        }
    }
    wired_routes
}

fn sample_marks() -> Marks {
    Marks { interactive: true, evidence_processes: vec![0, 3], ..Marks::default() }
}

/// The cases in which each node has one card. The box of any other node surrounds its cards in all zones.
fn undivided_cases() -> impl Iterator<Item = &'static Case> {
    cases().filter(|(.., layout)| layout.boxes.iter().all(|node| node.crowd.zones.is_empty()))
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn boxes_never_overlap_and_stay_in_bounds() {
    for (case, _, layout) in undivided_cases() {
        let canvas = Rect::new(0.0, 0.0, layout.width, layout.height).grown(0.01);
        for (index, node) in layout.boxes.iter().enumerate() {
            let corner = Point::new(node.rect.right(), node.rect.bottom());
            assert!(canvas.holds(corner), "{case}: box {index} leaves the sheet");
            assert!(canvas.holds(Point::new(node.rect.x, node.rect.y)), "{case}: box {index}");
            for other in &layout.boxes[index + 1..] {
                assert!(
                    !node.rect.overlaps(&other.rect),
                    "{case}: {:?} {:?}",
                    node.rect,
                    other.rect
                );
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn box_contents_stay_inside_and_do_not_overlap() {
    for (case, _, layout) in cases() {
        for node in &layout.boxes {
            assert!(node.label.chars().count() <= 40, "{case}");
            let crowd = &node.crowd;
            for (index, position) in crowd.seats.iter().enumerate() {
                assert!(
                    node.rect.grown(-3.0).holds(position.center),
                    "{case}: a process leaves its box"
                );
                for other in &crowd.seats[index + 1..] {
                    let distance = position.center.distance(other.center);
                    assert!(distance >= 6.0, "{case}: processes overlap");
                }
            }
            for (index, zone) in crowd.zones.iter().enumerate() {
                assert!(
                    node.rect.holds(Point::new(zone.rect.right(), zone.rect.bottom())),
                    "{case}"
                );
                let others = crowd.zones[index + 1..].iter();
                assert!(others.clone().all(|other| !other.rect.overlaps(&zone.rect)), "{case}");
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn call_curves_avoid_boxes() {
    for (case, system, layout) in undivided_cases() {
        for (route, wire) in wired_routes(case, system, layout) {
            for step in 0..=100 {
                let point = wire.at(f64::from(step) / 100.0);
                assert!(point.x.is_finite() && point.y.is_finite(), "{case}");
                let contains_point = |rect: &Rect| rect.grown(-1.0).holds(point);
                let crosses_box = layout.boxes.iter().any(|node| contains_point(&node.rect));
                assert!(!crosses_box, "{case}: {}", route.name);
            }
        }
    }
}

#[test]
fn phones_get_narrow_pictures() {
    for system in
        [systems::chain(), systems::chain_with_faults(), systems::fan_out(), systems::three_zones()]
    {
        let layout = Layout::of(&system.topology, Direction::Down);
        assert!(layout.width <= 400.0, "{}", layout.width);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_diagram_is_well_formed_markup() {
    for (case, system, layout) in cases() {
        let scene = diagram::draw(&system.topology, layout, &system.frame, &sample_marks());
        assert_well_formed(case, &scene);
        let redrawn_scene = diagram::draw(&system.topology, layout, &system.frame, &sample_marks());
        assert_eq!(svg::to_text(&scene), svg::to_text(&redrawn_scene), "{case}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_frame_of_another_topology_is_tolerated() {
    for (case, system, layout) in cases().take(40) {
        let other = random_system(999);
        for topology in [&system.topology, &Topology::default(), &other.topology] {
            assert_well_formed(
                case,
                &diagram::draw(topology, layout, &other.frame, &sample_marks()),
            );
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn buttons_have_accessible_names_and_are_never_nested() {
    for (case, system, layout) in cases().take(60) {
        let scene = diagram::draw(&system.topology, layout, &system.frame, &sample_marks());
        visit_elements(&scene.elements, &mut |element| {
            let Shape::Group(group) = &element.shape else {
                return;
            };
            if group.role == Some("button") {
                assert!(group.label.as_ref().is_some_and(|label| !label.is_empty()), "{case}");
                visit_elements(&group.children, &mut |child| {
                    let is_nested_button =
                        matches!(&child.shape, Shape::Group(group) if group.role.is_some());
                    assert!(!is_nested_button, "{case}: a button in a button");
                });
            }
        });
    }
}

#[test]
fn drawn_messages_are_capped() {
    let system = systems::many_replicas(60);
    let layout = Layout::of(&system.topology, Direction::Across);
    let scene = diagram::draw(&system.topology, &layout, &system.frame, &sample_marks());
    let tokens = scene.elements.iter().find(|layer| layer.class == "f-tokens").unwrap().children();
    assert_eq!(tokens.iter().filter(|shape| shape.class == "p-ground").count(), 60);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_diagram_has_the_geometry_of_its_layout() {
    for (case, system, layout) in undivided_cases().take(40) {
        let scene = diagram::draw(&system.topology, layout, &Frame::default(), &Marks::default());
        assert_eq!((scene.width, scene.height), (layout.width, layout.height), "{case}");
        let mut card_count = 0;
        visit_elements(&scene.elements, &mut |element| {
            if let (Shape::Rect { rect, .. }, "f-card is-design") =
                (&element.shape, &*element.class)
            {
                assert!(
                    layout
                        .boxes
                        .iter()
                        .any(|node| node.rect.center().distance(rect.center()) < 1.0),
                    "{case}"
                );
                card_count += 1;
            }
        });
        assert_eq!(card_count, layout.boxes.len(), "{case}");
    }
}

#[test]
fn sibling_elements_have_unique_keys() {
    for (name, scene) in samples::diagrams() {
        let mut groups = vec![scene.elements];
        while let Some(siblings) = groups.pop() {
            let mut keys: Vec<&String> = siblings.iter().filter_map(|e| e.key.as_ref()).collect();
            let count = keys.len();
            keys.sort();
            keys.dedup();
            assert!(keys.len() == count || name == "hostile", "{name}: {keys:?}");
            groups.extend(siblings.iter().map(|element| element.children().to_vec()));
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn wires_approach_their_callee_from_outside_its_box() {
    for (case, system, layout) in undivided_cases() {
        for (route, wire) in wired_routes(case, system, layout) {
            let target = &layout.boxes[route.to as usize].rect;
            let end = wire.at(1.0);
            let near_end = wire.at(0.97);
            assert!(target.distance(end) < 0.5, "{case}: {} ends elsewhere", route.name);
            assert!(target.distance(near_end) > 0.0, "{case}: {} comes from inside", route.name);
            let source = &layout.boxes[route.from as usize].rect;
            assert!(source.distance(wire.at(0.0)) < 0.5, "{case}: {} starts elsewhere", route.name);
        }
    }
}
