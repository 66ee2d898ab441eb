//! A design has one arrangement: it follows the topology and the keys, or else the author's positions, and one router draws its wires.

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;
use netsplit_picture::diagram::{Diagram, Drawn, Marks};
use netsplit_picture::geometry::{Point, Rect};
use netsplit_picture::layout::Sheet;
use netsplit_replay::figures::architecture::blueprint::Blueprint;
use netsplit_scenario::runner;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::geometry::seeded_design;
use super::shapes;

struct Arranged {
    topology: Topology,
    diagram: Diagram,
}

impl Arranged {
    fn of(design: &Value) -> Self {
        let document = labs::document(design.clone());
        let plan = runner::plan(&document).expect("a valid design");
        let topology = plan.shape.topology.clone();
        let diagram =
            Diagram::of_design(topology.clone(), Blueprint::of(&document, Some(&plan)), Vec::new());
        Self { topology, diagram }
    }

    fn draw(&self, positions: &[(String, [f64; 2])]) -> Drawn {
        let marks = Marks { interactive: true, ..Marks::default() };
        self.diagram.draw(&canvas(positions), &Frame::default(), &marks)
    }

    /// The pairs of nodes of which the first stands above the second in one column.
    fn order(&self) -> Vec<[String; 2]> {
        let cards: Vec<_> = self.topology.nodes.iter().zip(self.draw(&[]).nodes).collect();
        let pairs = cards.iter().flat_map(|first| cards.iter().map(move |second| [first, second]));
        let stacked =
            pairs.filter(|[(_, first), (_, second)]| first.x == second.x && first.y < second.y);
        stacked.map(|pair| pair.map(|(node, _)| node.name.clone())).collect()
    }
}

fn canvas(positions: &[(String, [f64; 2])]) -> Sheet {
    Sheet { is_canvas: true, ..Sheet::fixed((2400.0, 1400.0), positions) }
}

#[test]
fn a_label_reorders_no_card_and_a_new_leaf_rarely_does() {
    let (mut edits, mut reordered) = (0, 0);
    for seed in 0..20 {
        let mut design = seeded_design(seed * 3, 8 + seed % 9);
        let before = Arranged::of(&design).order();
        let nodes = design["nodes"].as_object_mut().expect("nodes");
        for (node, number) in nodes.values_mut().rev().zip(10..) {
            node["label"] = json!(format!("N{number}"));
        }
        let services = nodes.iter().filter(|(_, node)| node["kind"] == "service");
        let callers: Vec<_> = services.map(|(name, _)| name.clone()).take(3).collect();
        assert_eq!(Arranged::of(&design).order(), before, "seed {seed}");
        for caller in callers {
            let mut edited = design.clone();
            edited["nodes"]["leaf"] = json!({ "kind": "service" });
            let steps = edited["nodes"][&caller]["handlers"]["any"].as_array_mut();
            steps.expect("a handler").push(json!({ "call": "leaf" }));
            let after = Arranged::of(&edited).order();
            edits += 1;
            reordered +=
                u32::from(before.iter().any(|[a, b]| after.contains(&[b.clone(), a.clone()])));
        }
    }
    assert!(edits >= 50 && reordered * 10 <= edits, "{reordered} of {edits}");
}

#[test]
fn wires_are_level_or_upright_and_those_of_two_callers_share_no_line() {
    for seed in 0..12 {
        let lines =
            shapes::lines(&Arranged::of(&seeded_design(seed * 3, 9 + seed)).draw(&[]).scene);
        let straight = |line: &shapes::Line| -> Vec<Rect> {
            let boxes = line.points.windows(2).map(|pair| {
                Rect::around(pair[0], 1.0, 1.0).united(Rect::around(pair[1], 1.0, 1.0))
            });
            // What is left out is a rounded corner.
            let long: Vec<_> = boxes.filter(|part| part.width.max(part.height) > 3.0).collect();
            assert!(
                long.iter().all(|part| part.width.min(part.height) < 1.6),
                "seed {seed}: {:?}",
                line.ends
            );
            long
        };
        let parts: Vec<_> = lines.iter().map(straight).collect();
        for (index, (line, boxes)) in lines.iter().zip(&parts).enumerate() {
            for (other, others) in
                lines[..index].iter().zip(&parts).filter(|(other, _)| other.ends[0] != line.ends[0])
            {
                let is_along = |a: &Rect, b: &Rect| {
                    a.overlaps(b) && (a.width > a.height) == (b.width > b.height)
                };
                let shares =
                    boxes.iter().any(|part| others.iter().any(|other| is_along(part, other)));
                assert!(!shares, "seed {seed}: {:?} and {:?}", line.ends, other.ends);
            }
        }
    }
}

#[test]
fn a_dropped_card_takes_a_seat_and_every_band_stays() {
    for seed in 0..18 {
        let arranged = Arranged::of(&seeded_design(seed, 5 + seed % 6));
        let mut dice = Dice::new(seed.into());
        let mut positions = Vec::new();
        let bands = shapes::boxes(&arranged.draw(&[]).scene, "f-zone").len();
        for _ in 0..4 {
            let Drawn { nodes, scene, .. } = arranged.draw(&positions);
            let seats = arranged.diagram.seats(&canvas(&positions));
            let node = dice.between(0, nodes.len() as u32 - 1) as usize;
            assert_eq!(seats.dropped(node, nodes[node].center().shifted(20.0, 0.0), &nodes), seats);
            let target = Point::new(scene.width * dice.uniform(), scene.height * dice.uniform());
            let moved = seats.dropped(node, target, &nodes);
            positions = moved.positions(&arranged.topology);
            let scene = arranged.draw(&positions).scene;
            assert_eq!(shapes::problems(&scene), [""; 0], "seed {seed}: {positions:?}");
            assert_eq!(shapes::boxes(&scene, "f-zone").len(), bands, "seed {seed}: {positions:?}");
            if bands == 0 {
                assert_eq!(arranged.diagram.seats(&canvas(&positions)), moved, "seed {seed}");
            }
        }
    }
}
