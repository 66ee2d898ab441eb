//! What a step asks: its question, which is the heading, and its instruction, which is the statement until the reader has followed it.

use netsplit_scenario::scenario::{ControlState, Widget};

use super::{Lesson, Statement, Target, Words};
use crate::session::Design;
use crate::session::design::is_lab_design;

/// The text of a lab's step, in its two parts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StepText {
    /// The sentences before the question. In a step with a target, the last one is the instruction.
    pub setup: String,
    /// The last sentence, or its part after a colon.
    pub question: String,
}

impl StepText {
    /// `None` unless the text is a setup followed by a question.
    fn split(text: &str) -> Option<Self> {
        let end = text.rfind(". ").max(text.rfind(": ")).filter(|_| text.ends_with('?'))?;
        let question = with_initial(&text[end + 2..], str::make_ascii_uppercase);
        Some(Self { setup: format!("{}.", &text[..end]), question })
    }

    /// The sentences that prepare the instruction, and the instruction as a clause.
    fn background_and_instruction(&self) -> (&str, String) {
        let (background, last) = self.setup.split_at(self.setup.rfind(". ").map_or(0, |at| at + 2));
        (background, with_initial(last.trim_end_matches('.'), str::make_ascii_lowercase))
    }
}

fn with_initial(text: &str, convert: fn(&mut str)) -> String {
    let mut text = text.to_owned();
    text.get_mut(..1).map(convert).unwrap_or_default();
    text
}

impl Lesson<'_> {
    /// The text of the current step. That of another author may contain markup, and so stays whole.
    pub(super) fn step_text(&self) -> Option<StepText> {
        let steps = &self.lab.filter(|lab| is_lab_design(lab))?.outline.tries;
        StepText::split(&steps.get(self.step.step_index()? as usize)?.says)
    }

    /// The statement that asks for `target`, in the words of the step if it has any.
    pub(super) fn task(&self, target: &Target) -> Statement {
        let text = self.step_text();
        let (background, written) = text.as_ref().map(StepText::background_and_instruction).unzip();
        let mut words = vec![
            plain(background.unwrap_or_default()),
            Words::Name("Your turn:".to_owned()),
            plain(" "),
        ];
        words.extend(match (target, written) {
            (Target::Part(part), _) => click_instruction(part, self.design),
            (Target::Control(control), Some(written)) => with_choice(&written, control),
            (Target::Control(control), None) => control_instruction(control),
        });
        Statement::Task(words)
    }
}

fn plain(text: &str) -> Words {
    Words::Plain(text.to_owned())
}

fn click_instruction(part: &str, design: &Design) -> Vec<Words> {
    let (node, instance) = part.split_once('/').unwrap_or((part, ""));
    let label = design.nodes.iter().find(|(name, _)| name == node).map_or(node, |(_, label)| label);
    let name = format!("{label} {instance}").trim_end().to_owned();
    vec![Words::Click, plain(" "), Words::Name(name), plain(" to make it fail.")]
}

/// A slider or a switch marks its goal. A menu cannot, so the instruction names the option.
fn with_choice(instruction: &str, control: &ControlState) -> Vec<Words> {
    if matches!(control.editor, Widget::Flag | Widget::Slider { .. }) {
        return vec![plain(&format!("{instruction}."))];
    }
    vec![
        plain(&format!("{instruction} (")),
        Words::Name(control.label.clone()),
        plain(&format!(": {}).", control.label_of(&control.text))),
    ]
}

fn control_instruction(control: &ControlState) -> Vec<Words> {
    let value = control.label_of(&control.text);
    let (verb, rest) = match control.editor {
        Widget::Flag => ("switch", if control.text == "true" { "on" } else { "off" }.to_owned()),
        Widget::Slider { .. } if control.text != "none" => ("drag", format!("to {value}")),
        _ => ("set", format!("to \u{201c}{value}\u{201d}")),
    };
    let name = Words::Name(control.label.clone());
    vec![plain(&format!("{verb} ")), name, plain(&format!(" {rest}."))]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_question_follows_the_last_full_stop_or_colon() {
        let text = StepText::split("B is slow. Wait 0.5 s: a timeout: why does it fail?").unwrap();
        assert_eq!(text.question, "Why does it fail?");
        assert_eq!(
            text.background_and_instruction(),
            ("B is slow. ", "wait 0.5 s: a timeout".to_owned())
        );
        assert_eq!(["Why?", "Edit it. Then share it."].map(StepText::split), [None, None]);
    }
}
