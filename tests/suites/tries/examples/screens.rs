//! Moves each latency or failure slider of a lab's opening screen by a third and back, and compares what a reader sees.

use netsplit_analysis::diagnosis::MAX_STATEMENT_WORDS;
use netsplit_picture::figure::draw_interactive;
use netsplit_picture::geometry::Rect;
use netsplit_picture::scene::{Element, Shape};
use netsplit_replay::figures::Figure;
use netsplit_replay::figures::continuity::{Continuity, Gesture};
use netsplit_session::finding::{Finder, Finding};
use netsplit_session::session::curves::coarse_scale;
use netsplit_session::session::simple_view::{default_controls, opening_controls};
use netsplit_tests::labs;
use rayon::prelude::*;

use super::{Opening, Still};

/// The size of the figure in a window of 1440 by 900 pixels.
pub(super) const STAGE: (f64, f64) = (1384.0, 510.0);

const MAX_SHIFT_PIXELS: f64 = 4.0;
const MAX_SHIFT_SECONDS: f64 = 0.3;

/// The sorted texts of a picture, and the name and box of each of its nodes.
#[derive(Default)]
pub(super) struct Screen {
    pub labels: Vec<String>,
    pub boxes: Vec<(String, Rect)>,
}

impl Screen {
    pub(super) fn of(figure: &Figure) -> Self {
        let scene = draw_interactive(figure, STAGE.0, STAGE.1);
        let mut screen = Self::default();
        screen.collect(&scene.elements, None);
        screen.labels.sort();
        screen
    }

    fn collect(&mut self, elements: &[Element], part: Option<&String>) {
        for element in elements {
            match &element.shape {
                Shape::Text { content, .. } => self.labels.push(content.clone()),
                Shape::Rect { rect, .. } => self.boxes.extend(part.map(|id| (id.clone(), *rect))),
                Shape::Group(group) => {
                    let data = group.data.as_ref().filter(|(name, _)| *name == "data-part");
                    self.collect(&group.children, data.map(|(_, id)| id));
                }
                _ => {}
            }
        }
    }

    /// The nodes of both screens whose boxes differ.
    pub(super) fn moved_nodes(&self, after: &Self) -> Vec<&str> {
        let has_moved = |(id, old): &&(String, Rect)| {
            let mut places = after.boxes.iter().filter(|(other, _)| other == id).peekable();
            places.peek().is_some()
                && places.all(|(_, new)| {
                    let shifts = [
                        new.x - old.x,
                        new.y - old.y,
                        new.width - old.width,
                        new.height - old.height,
                    ];
                    shifts.iter().any(|shift| shift.abs() > MAX_SHIFT_PIXELS)
                })
        };
        self.boxes.iter().filter(has_moved).map(|(id, _)| id.as_str()).collect()
    }

    /// The time at which an operation's axis starts.
    fn axis_start(&self) -> Option<f64> {
        self.labels.iter().find(|label| {
            label.strip_prefix('+').is_some_and(|rest| rest.starts_with(char::is_numeric))
        })?;
        let mut times = self.labels.iter().filter(|label| label.starts_with(char::is_numeric));
        times.find_map(|label| label.strip_suffix(" s")?.parse().ok())
    }

    fn has_operation_of(&self, before: &Self) -> bool {
        let write = before.labels.iter().find(|label| label.starts_with("write v"));
        let starts = self.axis_start().zip(before.axis_start());
        write.is_none_or(|write| self.labels.contains(write))
            && starts.is_none_or(|(new, old)| (new - old).abs() <= MAX_SHIFT_SECONDS)
    }
}

/// The name and the new value of each slider to move.
fn drags(Opening { design, .. }: &Opening) -> Vec<(String, String)> {
    let words = ["latency", "delay", "loss", "error", "fail", "slow"];
    let controls = default_controls(design, opening_controls(design, 1)).into_iter();
    let drags = controls.filter_map(|control| {
        words.iter().find(|word| control.label.to_lowercase().contains(**word))?;
        let (kind, scale) = coarse_scale(design, control)?;
        let start = scale.position(kind.parse(&control.text).unwrap_or_default());
        let third = scale.last().div_ceil(3);
        let position = if 2 * start < scale.last() { start + third } else { start - third };
        Some((control.name.clone(), kind.print(scale.value(position))))
    });
    drags.collect()
}

fn is_valid_statement(finding: &Finding) -> bool {
    let paths = ["nodes.", "calls.", "network.", "faults.", "workload.", "global."];
    let says = finding.says.to_string();
    let mut words = says.split_whitespace();
    let button_words = if finding.harm_example.is_some() { 2 } else { 0 };
    (1..=MAX_STATEMENT_WORDS - button_words).contains(&words.clone().count())
        && !words.any(|word| paths.iter().any(|path| word.trim_end_matches('.').contains(path)))
}

/// Also prints the drags after which the operation does not exist.
fn unsteady_drags(lab: &str) -> Vec<String> {
    let opening = Opening::of(lab);
    let Opening { document, still, .. } = &opening;
    let before = Screen::of(&still.figure);
    let mut finder = Finder::default();
    let restored = finder.find(document, &still.run, None, &opening.keeping()).expect("valid");
    let restored = Still::of(still.run.clone(), &restored);
    let mut continuity = Continuity::default();
    let mut gesture = Gesture::default();
    continuity.steady(&still.figure, gesture);
    let mut problems = Vec::new();
    for (control, value) in drags(&opening) {
        let changed = opening.with(&control, &value);
        let run = labs::run(&changed, 1);
        let finding =
            finder.find(&changed, &run, Some(document), &opening.keeping()).expect("valid");
        let moved = Still::of(run, &finding);
        let [there, back] = [&moved, &restored].map(|still| {
            gesture.count += 1;
            Screen::of(&continuity.steady(&still.figure, gesture).expect("a gesture"))
        });
        let mut check = |holds: bool, problem: &str| {
            problems.extend((!holds).then(|| format!("{lab}, {control}={value}: {problem}")));
        };
        check(
            back.labels == before.labels,
            &format!("{:?} return as {:?}", before.labels, back.labels),
        );
        check(is_valid_statement(&finding), &finding.says.to_string());
        let is_operation = still.drawing().time_map.is_some();
        if is_operation && moved.found.is_substitute {
            println!("{lab}, {control}={value}: the operation does not exist");
            continue;
        }
        let has_request = !is_operation || moved.drawing().focus == still.drawing().focus;
        check(
            has_request && there.has_operation_of(&before),
            &format!("another operation: {:?} for {:?}", there.labels, before.labels),
        );
        let nodes = before.moved_nodes(&there);
        check(nodes.is_empty(), &format!("{nodes:?} move"));
    }
    problems
}

/// Takes a lab for each kind of layout, the lab that `NETSPLIT_LAB` names, or all labs under `--full`.
#[test]
#[ignore = "slow: cargo xtask test"]
fn a_drag_keeps_the_example_and_the_places_of_the_nodes() {
    let sample = [
        "start",
        "own-architecture",
        "saga-orchestration",
        "raft-election",
        "retry-rules",
        "hedged-requests",
    ];
    let labs = crate::claims::selected_labs();
    let problems: Vec<_> = labs
        .par_iter()
        .filter(|lab| netsplit_tests::is_full() || labs.len() == 1 || sample.contains(&lab.id))
        .flat_map(|lab| unsteady_drags(lab.id))
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
