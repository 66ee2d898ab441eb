//! A line icon for each node kind.

use crate::geometry::Point;
use crate::number::print;

/// A stroke's start, relative to the icon's centre, and its relative path data.
type Stroke = (f64, f64, &'static str);

const CLIENT: &[Stroke] = &[
    (-2.6, -2.7, "a2.6 2.6 0 1 1 5.2 0a2.6 2.6 0 1 1 -5.2 0"),
    (-5.0, 5.6, "c0 -4.6 10 -4.6 10 0"),
];
const BALANCER: &[Stroke] =
    &[(-5.5, 0.0, "h11"), (-1.5, 0.0, "l6.5 -4.6"), (-1.5, 0.0, "l6.5 4.6")];
const ROUTER: &[Stroke] = &[
    (-5.4, 0.0, "a5.4 5.4 0 1 1 10.8 0a5.4 5.4 0 1 1 -10.8 0"),
    (0.0, -5.4, "v5.4l4.7 2.7"),
    (0.0, 0.0, "l-4.7 2.7"),
];
const SERVICE: &[Stroke] = &[(0.0, -5.6, "l4.9 2.8v5.6l-4.9 2.8l-4.9 -2.8v-5.6z")];
const STORE: &[Stroke] = &[
    (-4.8, -3.4, "v6.8a4.8 2 0 0 0 9.6 0v-6.8"),
    (-4.8, -3.4, "a4.8 2 0 1 1 9.6 0a4.8 2 0 1 1 -9.6 0"),
];
const CACHE: &[Stroke] = &[(1.0, -5.8, "l-5 6.6h3.6l-0.8 5l5 -6.6h-3.6z")];
const BROKER: &[Stroke] =
    &[(-5.8, -3.2, "h11.6v6.4h-11.6z"), (-1.9, -3.2, "v6.4"), (1.9, -3.2, "v6.4")];
const ORCHESTRATOR: &[Stroke] = &[
    (-5.0, -3.2, "h7.4l-2 -2"),
    (2.4, -3.2, "l-2 2"),
    (5.0, 3.2, "h-7.4l2 -2"),
    (-2.4, 3.2, "l2 2"),
];
const PARTICIPANT: &[Stroke] = &[
    (-5.4, -2.2, "l5.4 -3.4l5.4 3.4z"),
    (-3.4, -0.6, "v4.4"),
    (0.0, -0.6, "v4.4"),
    (3.4, -0.6, "v4.4"),
    (-5.4, 5.4, "h10.8"),
];

const DATABASE: &[Stroke] = &[
    (-4.8, -3.4, "v6.8a4.8 2 0 0 0 9.6 0v-6.8"),
    (-4.8, -3.4, "a4.8 2 0 1 1 9.6 0a4.8 2 0 1 1 -9.6 0"),
    (-2.2, 1.4, "l1.8 1.7l3 -3.2"),
];
const TABLE: &[Stroke] =
    &[(-5.4, -4.8, "h10.8v9.6h-10.8z"), (-5.4, -1.6, "h10.8"), (-1.8, -1.6, "v6.4")];
const EVENT_STORE: &[Stroke] = &[
    (-5.2, -4.0, "h10.4"),
    (-5.2, 0.0, "h10.4"),
    (-5.2, 4.0, "h4.4"),
    (3.2, 2.0, "v4"),
    (1.2, 4.0, "h4"),
];
const PROJECTION: &[Stroke] = &[
    (-5.8, 0.0, "c2.6 -4.8 9 -4.8 11.6 0c-2.6 4.8 -9 4.8 -11.6 0z"),
    (-1.6, 0.0, "a1.6 1.6 0 1 1 3.2 0a1.6 1.6 0 1 1 -3.2 0"),
];
const LEDGER: &[Stroke] =
    &[(-4.6, -5.2, "h9.2v10.4h-9.2z"), (-2.0, -5.2, "v10.4"), (0.4, -2.2, "h2")];
const LIMITER: &[Stroke] = &[(-5.4, 3.4, "a5.4 5.4 0 1 1 10.8 0"), (0.0, 3.0, "l2.6 -4.4")];
const LOCKS: &[Stroke] = &[(-4.2, -0.8, "h8.4v6h-8.4z"), (-2.6, -0.8, "v-2a2.6 2.6 0 0 1 5.2 0v2")];
const CLUSTER: &[Stroke] = &[
    (-1.7, -3.8, "a1.7 1.7 0 1 1 3.4 0a1.7 1.7 0 1 1 -3.4 0"),
    (-5.7, 3.4, "a1.7 1.7 0 1 1 3.4 0a1.7 1.7 0 1 1 -3.4 0"),
    (2.3, 3.4, "a1.7 1.7 0 1 1 3.4 0a1.7 1.7 0 1 1 -3.4 0"),
    (-0.9, -2.3, "l-2.2 4.2"),
    (0.9, -2.3, "l2.2 4.2"),
    (-2.3, 3.4, "h4.6"),
];
const REGISTRY: &[Stroke] = &[
    (-5.2, -4.0, "h.4"),
    (-2.4, -4.0, "h7.6"),
    (-5.2, 0.0, "h.4"),
    (-2.4, 0.0, "h7.6"),
    (-5.2, 4.0, "h.4"),
    (-2.4, 4.0, "h7.6"),
];

const CLOUD: &[Stroke] =
    &[(-3.2, 4.0, "a2.8 2.8 0 0 1 -0.4 -5.6a3.7 3.7 0 0 1 7.1 -0.4a3 3 0 0 1 -0.4 6z")];

/// Stands for the kind of a node that someone else runs.
pub(crate) const EXTERNAL: &str = "external";

/// SVG path data of a node kind's icon, 12 by 12 pixels and centred on `middle`; `None` if the kind has no icon.
pub fn outline(kind: &str, middle: Point) -> Option<String> {
    scaled_outline(kind, middle, 1.0)
}

/// Scales relative path data. An arc's rotation and flags are not lengths, so they stay unchanged.
fn scale_path_data(data: &str, scale: f64) -> String {
    let commands = data.matches(char::is_alphabetic).zip(data.split(char::is_alphabetic).skip(1));
    let mut scaled = String::new();
    for (command, numbers) in commands {
        scaled += command;
        for (index, number) in
            numbers.split(' ').filter_map(|number| number.parse::<f64>().ok()).enumerate()
        {
            let is_length = command != "a" || !(2..5).contains(&index);
            scaled += if index > 0 { " " } else { "" };
            scaled += &print(if is_length { number * scale } else { number });
        }
    }
    scaled
}

pub(crate) fn scaled_outline(kind: &str, middle: Point, scale: f64) -> Option<String> {
    let strokes = match kind {
        "client" => CLIENT,
        "balancer" => BALANCER,
        "router" => ROUTER,
        "service" => SERVICE,
        "store" => STORE,
        "cache" => CACHE,
        "broker" | "queue" => BROKER,
        "orchestrator" => ORCHESTRATOR,
        "participant" => PARTICIPANT,
        "database" => DATABASE,
        "table" => TABLE,
        "event-store" => EVENT_STORE,
        "projection" => PROJECTION,
        "ledger" => LEDGER,
        "limiter" => LIMITER,
        "locks" => LOCKS,
        "cluster" => CLUSTER,
        "registry" => REGISTRY,
        EXTERNAL => CLOUD,
        _ => return None,
    };
    let subpaths = strokes.iter().map(|(dx, dy, commands)| {
        let (x, y) = (print(middle.x + dx * scale), print(middle.y + dy * scale));
        format!("M{x} {y}{}", scale_path_data(commands, scale))
    });
    Some(subpaths.collect())
}
