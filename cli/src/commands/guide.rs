//! `guide`: questions, and the decisions that their answers lead to.

use netsplit_core::guidance::guide::{self, Answers, Decision, NEEDS, Need, Pattern, Topic};
use netsplit_core::params::Issues;
use serde_json::{Value, json};

use crate::arguments::Guide;
use crate::output;

/// Prints the design decisions for the given answers. Without answers, also prints the questions.
///
/// # Errors
/// If there is no such question, or no such answer to it.
pub(super) fn guide(args: &Guide) -> Result<bool, Issues> {
    if let Some(need) = &args.need {
        if args.json {
            output::print_json(need)?;
        } else {
            output::print(&patterns(need))?;
        }
        return Ok(true);
    }
    let guide = guide::guide();
    let given: Answers = args.answers.iter().cloned().collect();
    let answers = guide.complete(&given)?;
    let decisions = guide.decide(&answers);
    if args.json {
        let decisions: Vec<_> = decisions.iter().map(decision_json).collect();
        output::print_json(&json!({ "answers": answers, "decisions": decisions }))?;
        return Ok(true);
    }
    let mut text = String::new();
    if given.is_empty() {
        text += &needs();
        text += &questions(&guide);
    }
    text += "Recommendations:\n";
    text.extend(decisions.iter().map(decision_text));
    let words: Vec<_> = given
        .iter()
        .map(|(question, answer)| format!(" {question}={answer}"))
        .collect();
    let words = if words.is_empty() {
        " web-app".to_owned()
    } else {
        words.concat()
    };
    let next =
        format!("\nTo create a scenario with these decisions: netsplit new{words} > mine.json\n");
    output::print(&(text + &next))?;
    Ok(true)
}

fn needs() -> String {
    let line = |need: &Need| format!("  --need {:<16} {}\n", need.id, need.title);
    let lines: String = NEEDS.iter().map(line).collect();
    format!("Choose a design goal with --need, or answer the questions below.\n{lines}\n")
}

fn patterns(need: &Need) -> String {
    let entry = |pattern: &Pattern| {
        let Pattern {
            says, because, lab, ..
        } = pattern;
        format!("\n{says}\n  {because}\n  netsplit run {lab}\n")
    };
    let entries: String = need.patterns.iter().map(entry).collect();
    format!("{}:\n{entries}", need.title)
}

fn questions(guide: &guide::Guide) -> String {
    let question = |question: &guide::Question| {
        let options = question.options.iter();
        let options =
            options.map(|option| format!("  {}={:<10} {}\n", question.id, option.id, option.says));
        format!(
            "{} {}\n{}\n",
            question.asks,
            question.help,
            options.collect::<String>()
        )
    };
    guide.questions.iter().map(question).collect()
}

fn decision_text((topic, decision): &(&Topic, &Decision)) -> String {
    let Decision {
        says, because, lab, ..
    } = decision;
    format!(
        "\n{}: {says}\n  {because}\n  netsplit run {lab}\n",
        topic.title
    )
}

fn decision_json((topic, decision): &(&Topic, &Decision)) -> Value {
    json!({ "topic": topic.id, "decision": decision.id, "says": decision.says, "because": decision.because, "lab": decision.lab })
}
