//! What a step asks: its text, which is the heading, and the control to use, which the statement names until the reader has done so.

use netsplit_scenario::scenario::{ControlState, Widget};

use super::{Lesson, Statement, Target, Words};
use crate::session::Design;
use crate::session::design::is_lab_design;

/// The text of a lab's step, in its two parts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StepText {
    /// The sentences before the question.
    pub setup: String,
    /// The last sentence, or its part after a colon.
    pub question: String,
}

impl StepText {
    /// `None` unless the text is a setup followed by a question.
    fn split(text: &str) -> Option<Self> {
        let end = text.rfind(". ").max(text.rfind(": ")).filter(|_| text.ends_with('?'))?;
        let mut question = text[end + 2..].to_owned();
        question.get_mut(..1)?.make_ascii_uppercase();
        Some(Self { setup: format!("{}.", &text[..end]), question })
    }
}

impl Lesson<'_> {
    /// The text of the current step. That of another author may contain markup, and so stays whole.
    pub(super) fn step_text(&self) -> Option<StepText> {
        let steps = &self.lab.filter(|lab| is_lab_design(lab))?.outline.tries;
        StepText::split(&steps.get(self.step.step_index()? as usize)?.says)
    }

    /// The statement that asks for `target`. The text of a step already says what a click does.
    pub(super) fn task(&self, target: &Target) -> Statement {
        let mut words = vec![Words::Name("Your turn:".to_owned()), plain(" ")];
        match target {
            Target::Part(part) => {
                let end = if self.step_text().is_some() { "." } else { " to make it fail." };
                words.extend([Words::Click, plain(" "), name_of(part, self.design), plain(end)]);
            }
            Target::Control(control) => words.extend(control_instruction(control)),
        }
        Statement::Task(words)
    }
}

fn plain(text: &str) -> Words {
    Words::Plain(text.to_owned())
}

fn name_of(part: &str, design: &Design) -> Words {
    let (node, instance) = part.split_once('/').unwrap_or((part, ""));
    let label = design.nodes.iter().find(|(name, _)| name == node).map_or(node, |(_, label)| label);
    Words::Name(format!("{label} {instance}").trim_end().to_owned())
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
        assert_eq!(text.setup, "B is slow. Wait 0.5 s: a timeout.");
        assert_eq!(["Why?", "Edit it. Then share it."].map(StepText::split), [None, None]);
    }
}
