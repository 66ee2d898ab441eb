//! Reads the cards, wires and texts back from a scene, and finds what is wrong with their geometry.

use netsplit_picture::geometry::{Point, Rect};
use netsplit_picture::scene::{Element, Scene, Shape};

use super::text_boxes;

/// The number of points on each curved segment.
const SAMPLES: u32 = 12;

/// A wire between two named nodes.
pub(super) struct Line {
    pub ends: [String; 2],
    pub points: Vec<Point>,
}

pub(super) fn all_elements(elements: &[Element]) -> Vec<&Element> {
    elements
        .iter()
        .flat_map(|element| [vec![element], all_elements(element.children())].concat())
        .collect()
}

/// The boxes of the elements whose first class is `class`.
pub(super) fn boxes(scene: &Scene, class: &str) -> Vec<Rect> {
    let rect_of = |element: &Element| match element.shape {
        Shape::Rect { rect, .. } if element.class.split(' ').next() == Some(class) => Some(rect),
        _ => None,
    };
    all_elements(&scene.elements).into_iter().filter_map(rect_of).collect()
}

/// Points along a Bézier spline, given its start and three points for each segment.
fn spline(controls: &[Point]) -> Vec<Point> {
    let point = |segment: &[Point], share: f64| {
        let mut points = segment.to_vec();
        while points.len() > 1 {
            points = points.windows(2).map(|pair| pair[0].towards(pair[1], share)).collect();
        }
        points[0]
    };
    let segments = controls.windows(4).step_by(3);
    let points = segments.flat_map(|segment| {
        (1..=SAMPLES).map(move |step| point(segment, f64::from(step) / f64::from(SAMPLES)))
    });
    controls[..1].iter().copied().chain(points).collect()
}

fn path_points(data: &str) -> Vec<Point> {
    let mut controls: Vec<Point> = Vec::new();
    for (command, numbers) in
        data.matches(char::is_alphabetic).zip(data.split(char::is_alphabetic).skip(1))
    {
        let numbers: Vec<f64> =
            numbers.split(' ').map(|number| number.parse().expect("a coordinate")).collect();
        let points: Vec<_> = numbers.chunks(2).map(|pair| Point::new(pair[0], pair[1])).collect();
        if command == "L" {
            controls.extend([controls[controls.len() - 1], points[0]]);
        }
        controls.extend(points);
    }
    spline(&controls)
}

/// The wires of an interactive scene.
pub(super) fn lines(scene: &Scene) -> Vec<Line> {
    let mut lines = Vec::new();
    for element in all_elements(&scene.elements) {
        if let Shape::Group(group) = &element.shape
            && let Some((from, to)) =
                group.data.as_ref().and_then(|(_, name)| name.split_once("->"))
        {
            let ends = [from, to].map(|end| end.split('/').next().expect("a name").to_owned());
            for shape in all_elements(&group.children) {
                if let Shape::Path { data, .. } = &shape.shape {
                    lines.push(Line { ends: ends.clone(), points: path_points(data) });
                }
            }
        }
    }
    lines
}

/// The number of pairs of calls that cross. Those that share a stretch, as at a junction or a port, only meet.
pub(super) fn crossings(lines: &[Line]) -> usize {
    let turn = |line: &[Point], point: Point| {
        (line[1].x - line[0].x) * (point.y - line[0].y)
            > (line[1].y - line[0].y) * (point.x - line[0].x)
    };
    let separates = |line: &[Point], other: &[Point]| turn(line, other[0]) != turn(line, other[1]);
    let calls = || lines.iter().filter(|line| line.ends[0] != line.ends[1]);
    let mut pairs = Vec::new();
    for (line, other) in calls().flat_map(|line| calls().map(move |other| (line, other))) {
        let meets = |part: &[Point]| {
            other.points.windows(2).any(|other| separates(part, other) && separates(other, part))
        };
        let inner_points = &line.points[1..line.points.len() - 1];
        let shares_stretch = inner_points.iter().any(|point| other.points.contains(point))
            && line.ends.iter().any(|end| other.ends.contains(end));
        if line.ends < other.ends && !shares_stretch && inner_points.windows(2).any(meets) {
            pairs.push((&line.ends, &other.ends));
        }
    }
    pairs.sort();
    pairs.dedup();
    pairs.len()
}

/// True if the cards state a design, rather than the inside of a lab's mechanism.
pub(super) fn is_design(scene: &Scene) -> bool {
    let classes =
        ["design", "compact", "on-path", "incident"].map(|kind| format!("f-card is-{kind}"));
    let is_card = |element: &&Element| classes.iter().any(|class| element.class.starts_with(class));
    all_elements(&scene.elements).iter().any(is_card)
}

/// Text that is clipped, too small or on other text, cards that overlap or are clipped, wires through cards or text, and misplaced requests.
pub(super) fn problems(scene: &Scene) -> Vec<String> {
    let sheet = Rect::new(0.0, 0.0, scene.width, scene.height);
    let is_design = is_design(scene);
    let min_size = match scene.width {
        _ if is_design => 12.0,
        ..480.0 => 11.0,
        _ => 13.0,
    };
    let texts = text_boxes(&scene.elements);
    let cards = boxes(scene, "f-card");
    let mut problems = Vec::new();
    for (index, (text, rect)) in texts.iter().enumerate() {
        if sheet.united(*rect) != sheet || rect.height < min_size {
            problems.push(format!("{text:?} is clipped or small: {rect:?}"));
        }
        let padded = Rect::around(rect.center(), rect.width + 3.0, rect.height - 2.0);
        let covered = texts[..index].iter().find(|(_, other)| other.overlaps(&padded));
        problems.extend(covered.map(|(other, _)| format!("{text:?} overlaps {other:?}")));
    }
    for (index, card) in cards.iter().enumerate() {
        if sheet.united(*card) != sheet || cards[..index].iter().any(|other| other.overlaps(card)) {
            problems.push(format!("a card is clipped or overlaps another: {card:?}"));
        }
    }
    // The links between the replicas of a design stay inside their card.
    for line in lines(scene).iter().filter(|line| !is_design || line.ends[0] != line.ends[1]) {
        if cards.iter().any(|card| line.points.iter().any(|point| card.grown(-1.5).holds(*point))) {
            problems.push(format!("{:?} runs through a card", line.ends));
        }
    }
    [problems, crossed_texts(scene), request_problems(scene)].concat()
}

fn layer<'a>(scene: &'a Scene, class: &str) -> &'a [Element] {
    let elements = all_elements(&scene.elements);
    elements.iter().find(|element| element.class == class).expect("a layer").children()
}

/// All text except the letters on markers.
fn labels(scene: &Scene) -> Vec<(&str, Rect)> {
    ["f-words", "f-labels", "f-callout"].map(|class| text_boxes(layer(scene, class))).concat()
}

/// The texts that a wire runs through. It may pass behind the background of a label that has no other place.
fn crossed_texts(scene: &Scene) -> Vec<String> {
    let backgrounds = boxes(scene, "p-ground");
    let lines = lines(scene);
    let crosses = |line: &Line, rect: Rect| {
        line.points.windows(2).any(|pair| {
            let steps = (pair[0].distance(pair[1]) / 3.0).ceil().max(1.0);
            (0..=steps as u32).map(|step| pair[0].towards(pair[1], f64::from(step) / steps)).any(
                |point| rect.holds(point) && !backgrounds.iter().any(|patch| patch.holds(point)),
            )
        })
    };
    let problem = |(text, rect): (&str, Rect)| {
        let line = lines.iter().find(|line| crosses(line, rect.grown(-1.0)))?;
        Some(format!("{:?} runs through {text:?}", line.ends))
    };
    labels(scene).into_iter().filter_map(problem).collect()
}

/// The centre and radius of each dot of a queue or thread pool.
fn dots(scene: &Scene) -> Vec<(Point, f64)> {
    let mut dots = Vec::new();
    for element in layer(scene, "f-shapes") {
        if let Shape::Path { data, stroke: Some(width) } = &element.shape
            && data.ends_with("h0")
        {
            dots.extend(data.split_terminator("h0").map(|dot| (path_points(dot)[0], width / 2.0)));
        }
    }
    dots
}

/// The centre and radius of each request or message.
fn markers(scene: &Scene) -> Vec<(Point, f64)> {
    let disc = |element: &Element| match element.shape {
        Shape::Circle { center, radius } if element.class != "p-ground" => Some((center, radius)),
        _ => None,
    };
    layer(scene, "f-tokens").iter().filter_map(disc).collect()
}

/// Text on dots or under markers, a reason that is written twice, and markers that pile up within a card.
fn request_problems(scene: &Scene) -> Vec<String> {
    let mut problems = Vec::new();
    let mut markers = markers(scene);
    let discs = [dots(scene), markers.clone()].concat();
    for (text, rect) in labels(scene) {
        if discs.iter().any(|(center, radius)| rect.distance(*center) < radius - 1.5) {
            problems.push(format!("{text:?} touches a dot or a marker"));
        }
    }
    let mut reasons = Vec::new();
    for (text, _) in text_boxes(layer(scene, "f-labels")) {
        let reason = text.trim_start_matches(|letter: char| !letter.is_alphabetic());
        if reason.len() > 5 && reasons.contains(&reason) {
            problems.push(format!("{reason:?} is written twice"));
        }
        reasons.push(reason);
    }
    let cards = boxes(scene, "f-card");
    markers.retain(|(center, radius)| cards.iter().any(|card| card.grown(-radius).holds(*center)));
    for (index, (center, radius)) in markers.iter().enumerate() {
        if markers[..index]
            .iter()
            .any(|(other, reach)| other.distance(*center) < radius + reach - 1.5)
        {
            problems.push(format!("markers overlap at {center:?}"));
        }
    }
    problems
}
