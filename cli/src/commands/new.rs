//! `new`: prints a starter scenario.

use netsplit_core::guidance::design;
use netsplit_core::guidance::guide::{self, Answers};
use netsplit_core::params::{Issue, Issues};

use crate::arguments::New;
use crate::output;
use crate::table::Table;

/// Prints a starter scenario as JSON, or lists the templates.
///
/// # Errors
/// If a template, question or answer is unknown.
pub(super) fn new(new: &New) -> Result<bool, Issues> {
    let guide = guide::guide();
    if new.wanted.is_empty() {
        let mut table = Table::new(0..0);
        for path in &guide.paths {
            table.row(&[&path.id, &path.about]);
        }
        output::print(&table.text())?;
        return Ok(true);
    }
    let (mut title, mut answers) = ("My design".to_owned(), Answers::new());
    for (place, wanted) in new.wanted.iter().enumerate() {
        match wanted.split_once('=') {
            Some((question, answer)) => {
                answers.insert(question.to_owned(), answer.to_owned());
            }
            None if place == 0 => {
                let path = guide.path(wanted)?;
                title.clone_from(&path.title);
                answers.clone_from(&path.answers);
            }
            None => {
                let problem = "only one template name is allowed; write any further arguments as answers, such as place=several";
                return Err(Issue {
                    path: wanted.clone(),
                    problem: problem.to_owned(),
                }
                .into());
            }
        }
    }
    let design = design(&guide, &title, &answers)?;
    if new.json {
        return output::print_json(design.value());
    }
    output::print_json(&netsplit_core::internal::standardized(design.value()))
}
