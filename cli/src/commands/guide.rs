//! `guide`: recommends design decisions from the answers to a few questions.

use netsplit_analysis::guidance::guide::{self, Answers, Decision, NEEDS, Need, Pattern, Topic};
use netsplit_base::params::Issues;
use serde_json::{Value, json};

use crate::arguments::Guide;
use crate::output;

/// Prints the design decisions for the given answers. Without answers, also prints the questions.
///
/// # Errors
/// If there is no such question, or no such answer to it.
pub(super) fn print_guide(args: &Guide) -> Result<bool, Issues> {
    if let Some(need) = &args.need {
        if args.json {
            output::print_json(need)?;
        } else {
            output::print(&format_patterns(need))?;
        }
        return Ok(true);
    }
    let guide = guide::guide();
    let given_answers: Answers = args.answers.iter().cloned().collect();
    let answers = guide.complete(&given_answers)?;
    let decisions = guide.decide(&answers);
    if args.json {
        let decisions: Vec<_> = decisions.iter().map(decision_json).collect();
        output::print_json(&json!({ "answers": answers, "decisions": decisions }))?;
        return Ok(true);
    }
    let mut text = String::new();
    if given_answers.is_empty() {
        text += &format_needs();
        text += &format_questions(&guide);
    }
    text += "Recommendations:\n";
    text.extend(decisions.iter().map(decision_text));
    let arguments: Vec<_> =
        given_answers.iter().map(|(question, answer)| format!(" {question}={answer}")).collect();
    let arguments = if arguments.is_empty() { " web-app".to_owned() } else { arguments.concat() };
    let next_step = format!(
        "\nTo create a scenario with these decisions: netsplit new{arguments} --yaml > mine.yaml\n"
    );
    output::print(&(text + &next_step))?;
    Ok(true)
}

fn format_needs() -> String {
    let format_need = |need: &Need| format!("  --need {:<16} {}\n", need.id, need.title);
    let lines: String = NEEDS.iter().map(format_need).collect();
    format!("Choose a design goal with --need, or answer the questions below.\n{lines}\n")
}

fn format_patterns(need: &Need) -> String {
    let format_pattern = |pattern: &Pattern| {
        let Pattern { says, because, lab, .. } = pattern;
        format!("\n{says}\n  {because}\n  netsplit run {lab}\n")
    };
    let entries: String = need.patterns.iter().map(format_pattern).collect();
    format!("{}:\n{entries}", need.title)
}

fn format_questions(guide: &guide::Guide) -> String {
    let format_question = |question: &guide::Question| {
        let options = question.options.iter();
        let option_lines =
            options.map(|option| format!("  {}={:<10} {}\n", question.id, option.id, option.says));
        format!("{} {}\n{}\n", question.asks, question.help, option_lines.collect::<String>())
    };
    guide.questions.iter().map(format_question).collect()
}

fn decision_text((topic, decision): &(&Topic, &Decision)) -> String {
    let Decision { says, because, lab, .. } = decision;
    format!("\n{}: {says}\n  {because}\n  netsplit run {lab}\n", topic.title)
}

fn decision_json((topic, decision): &(&Topic, &Decision)) -> Value {
    json!({ "topic": topic.id, "decision": decision.id, "says": decision.says, "because": decision.because, "lab": decision.lab })
}
