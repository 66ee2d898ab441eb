//! `new`: prints a starter scenario.

use netsplit_analysis::guidance::guide::Answers;
use netsplit_analysis::guidance::{design, guide};
use netsplit_base::params::{Issue, Issues};
use netsplit_formats::input::print_source;

use crate::arguments::New;
use crate::output;
use crate::table::Table;

/// Prints a starter scenario as JSON or YAML, or lists the templates.
///
/// # Errors
/// If a template, question or answer is unknown.
pub(super) fn new(new: &New) -> Result<bool, Issues> {
    let guide = guide::guide();
    if new.wanted.is_empty() {
        let mut table = Table::new(0..0);
        for template in &guide.paths {
            table.add_row(&[&template.id, &template.about]);
        }
        output::print(&table.text())?;
        return Ok(true);
    }
    let mut title = "My design".to_owned();
    let mut answers = Answers::new();
    for (index, argument) in new.wanted.iter().enumerate() {
        match argument.split_once('=') {
            Some((question, answer)) => {
                answers.insert(question.to_owned(), answer.to_owned());
            }
            None if index == 0 => {
                let template = guide.path(argument)?;
                title.clone_from(&template.title);
                answers.clone_from(&template.answers);
            }
            None => {
                let problem = "only one template name is allowed; write any further arguments as answers, such as place=several";
                return Err(Issue::new(argument.clone(), problem).into());
            }
        }
    }
    let design = design(&guide, &title, &answers)?;
    if new.yaml {
        output::print(&print_source(&design))?;
        return Ok(true);
    }
    if new.json {
        return output::print_json(design.value());
    }
    output::print_json(&netsplit_scenario::scenario::standardized(design.value()))
}
