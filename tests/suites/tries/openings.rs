//! Every lab opens on a short written statement that its run bears out.

use netsplit_analysis::diagnosis::fits_statement;
use netsplit_base::summary::Summary;
use netsplit_labs::presets::{self, Preset};
use netsplit_labs::subject::Subject;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_scenario::scenario::question::{opening_text, question};
use netsplit_session::finding::{Finding, FindingOptions};
use netsplit_tests::labs;
use rayon::prelude::*;

use super::answers::{settings_text, stray_figures, tile_text};

/// Fails with the problems of all labs, or of the lab that `NETSPLIT_LAB` names.
pub(super) fn assert_no_problems(problems_of: fn(&Preset) -> Vec<String>) {
    let only = std::env::var("NETSPLIT_LAB").ok();
    let labs = presets::all().par_iter().filter(|lab| only.as_ref().is_none_or(|id| id == lab.id));
    let problems: Vec<_> = labs
        .flat_map_iter(|lab| {
            problems_of(lab).into_iter().map(|problem| format!("{}: {problem}", lab.id))
        })
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

pub(super) fn numbers_text(summary: &Summary, ids: &[String]) -> String {
    ids.iter().filter_map(|id| tile_text(summary.metric(id)?)).collect::<Vec<_>>().join("; ")
}

#[test]
fn every_lab_has_a_short_statement() {
    assert_no_problems(|lab| match opening_text(&lab.document()) {
        "" => vec!["no opening statement".to_owned()],
        text => Vec::from_iter((!fits_statement(text)).then(|| format!("too long: {text}"))),
    });
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_statement_has_the_numbers_and_the_cause_of_its_screen() {
    assert_no_problems(|lab| {
        let document = lab.document();
        let settings = format!("{} {}", question(&document), settings_text(&document));
        let text = opening_text(&document);
        // Only a cause or a measured number needs the run.
        if Lesson::of_opening(&document).cause.is_none()
            && stray_figures(text, ["", ""], &settings).is_empty()
        {
            return Vec::new();
        }
        let run = labs::run(&document, 1);
        let brief = FindingOptions::about(Subject::Written(None));
        let finding = Finding::of(&document, &run, &brief).expect("a lab");
        let numbers = numbers_text(&run.summary, &finding.metrics);
        let strays = stray_figures(text, [&numbers, &numbers], &settings);
        let unseen = Lesson::of_opening(&document)
            .cause
            .filter(|cause| finding.cause.as_ref() != Some(cause));
        let problems = [
            (!strays.is_empty()).then(|| format!("{strays:?} in {text:?}, beside {numbers}")),
            unseen.map(|cause| format!("the figure shows {:?}, not {cause}", finding.cause)),
        ];
        problems.into_iter().flatten().collect()
    });
}
