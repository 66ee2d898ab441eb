//! Splits a lab's story into lesson steps: the pages of its introduction, and the settings of its suggested experiments (tries).

use netsplit_scenario::editing::changed;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_scenario::scenario::typed::input_text;
use netsplit_scenario::scenario::{ControlState, Document, Scenario, Try, Widget, parameters};
use serde::{Deserialize, Serialize};

use super::Design;

/// The welcome sentence that the UI shows above the introductory scenario.
pub const WELCOME: &str = "Netsplit simulates distributed systems in your browser.";

const SENTENCES_PER_PAGE: usize = 2;

/// A step's slider ends at this multiple of the largest value in the lesson.
const SLIDER_HEADROOM: f64 = 2.0;

/// Splits an introduction into pages of two sentences. An empty text has one page.
pub fn introduction_pages(text: &str) -> Vec<&str> {
    let mut pages = Vec::new();
    let mut start = 0;
    let mut sentences = 0;
    for (index, window) in text.as_bytes().windows(3).enumerate() {
        if matches!(window, [b'.' | b'?' | b'!', b' ' | b'\n', b'A'..=b'Z']) {
            sentences += 1;
            if sentences % SENTENCES_PER_PAGE == 0 {
                pages.push(&text[start..=index]);
                start = index + 2;
            }
        }
    }
    pages.push(&text[start..]);
    pages
}

/// One parameter assignment made by a tutorial step (a try).
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TrySetting {
    /// Index of the tutorial step that makes the assignment.
    pub index: u32,
    /// Name of the control, or path of the parameter.
    pub name: String,
    /// The assigned value, as written in the scenario.
    pub value: String,
    /// True if the previous tutorial step assigns the same value.
    pub is_kept: bool,
    /// True if the user makes this assignment with a control, instead of the step applying it.
    #[serde(default)]
    pub is_control: bool,
    /// The value at which the user's control starts, if it differs from the scenario's value.
    #[serde(default)]
    pub from: Option<String>,
    /// A UI control for the parameter. Present only if `name` is a path and the current value differs from the original.
    pub parameter: Option<ControlState>,
}

/// The moment and the race that a step shows.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StepScene {
    /// The time that the answer describes, in seconds.
    pub(crate) moment: Option<f64>,
    /// The overrides that turn the step's design into its rival; empty if the step shows one design.
    pub versus: Vec<(String, String)>,
    /// The names of the rival and of the step's design; empty if they are named by what differs.
    pub sides: Vec<String>,
}

impl StepScene {
    /// The scene of the step with this index, if it is a race.
    pub fn of_race(design: &Design, index: Option<u32>) -> Option<&Self> {
        design.step_scenes.get(index? as usize).filter(|scene| !scene.versus.is_empty())
    }
}

pub(super) fn step_scenes(scenario: &Scenario, document: &Document) -> Vec<StepScene> {
    let scene = |index| {
        let Lesson { moment, versus, sides, .. } = Lesson::of(document, index);
        StepScene {
            moment: moment.map(|at| at.min(scenario.duration).as_secs()),
            versus: versus.iter().map(|(name, value)| (name.clone(), input_text(value))).collect(),
            sides,
        }
    };
    (0..scenario.story.tries.0.len()).map(scene).collect()
}

/// The design that races against `step_design`, if the step with this index has a valid `versus`.
pub fn step_rival(step_design: &Document, index: u32) -> Option<Document> {
    let versus = Lesson::of(step_design, index as usize).versus;
    (!versus.is_empty()).then(|| changed(step_design, &versus).ok())?
}

pub(super) fn step_settings(
    tries: &[Try],
    document: &Document,
    original: &Document,
) -> Vec<TrySetting> {
    let mut assignments: Vec<TrySetting> = Vec::new();
    for (index, step) in tries.iter().enumerate() {
        let previous = tries[..index].last();
        let lesson = Lesson::of(document, index);
        for (name, value) in &step.set {
            let parameter = match assignments.iter().find(|earlier| earlier.name == *name) {
                Some(earlier) => earlier.parameter.clone(),
                None => changed_parameter(name, document, original)
                    .map(|control| with_lesson_range(control, tries)),
            };
            let is_control = lesson.control.as_ref() == Some(name);
            assignments.push(TrySetting {
                index: index as u32,
                name: name.clone(),
                value: input_text(value),
                is_control,
                from: lesson.from.as_ref().filter(|_| is_control).map(input_text),
                is_kept: previous.is_some_and(|previous| previous.set.get(name) == Some(value)),
                parameter,
            });
        }
    }
    assignments
}

/// The control for the parameter at `path`, if its value differs from the original. Building controls for unchanged parameters would slow down every
/// slider move.
fn changed_parameter(path: &str, document: &Document, original: &Document) -> Option<ControlState> {
    let (parent, _) = path.rsplit_once('.')?;
    if parent == "global" || document.get(path) == original.get(path) {
        return None;
    }
    let mut siblings = parameters(document, original, parent).into_iter();
    siblings.find(|parameter| parameter.name == path)
}

/// Shortens a slider to the values that the steps use, because a parameter's limit may be thousands of times larger.
fn with_lesson_range(mut control: ControlState, tries: &[Try]) -> ControlState {
    if let Widget::Slider { kind, min, max, .. } = &mut control.editor {
        // In a group that a step adds, the original value follows the current value.
        let original =
            kind.parse(&control.original).ok().filter(|_| control.original != control.text);
        let largest = tries
            .iter()
            .filter_map(|step| kind.parse(&input_text(step.set.get(&control.name)?)).ok())
            .fold(original.unwrap_or(0.0), f64::max);
        if largest > *min {
            *max = max.min(largest * SLIDER_HEADROOM);
        }
    }
    control
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_end_after_two_sentences() {
        assert_eq!(introduction_pages(""), [""]);
        assert_eq!(
            introduction_pages("It takes 1.5 µs, e.g. here. Why? It waits."),
            ["It takes 1.5 µs, e.g. here. Why?", "It waits."]
        );
    }
}
