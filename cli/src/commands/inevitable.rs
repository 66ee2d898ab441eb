//! `inevitable`: finds the time after which a run fails under every seed.

use netsplit_analysis::experiment::causality::{BranchPoint, CausalityAnalysis, CausalityOptions};
use netsplit_base::panel::LogLine;
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use serde_json::{Value, json};

use crate::arguments;
use crate::output::{self, sanitize, sanitize_line};
use crate::progress::Progress;
use crate::table::Table;
use crate::trials::run_experiment;

/// Finds when the failure became inevitable, and prints the events around that time. One inconclusive run makes the result inconclusive.
///
/// # Errors
/// If the scenario is invalid, or its run does not fail.
pub(super) fn analyze_inevitability(args: &arguments::Inevitable) -> Result<CheckOutcome, Issues> {
    let link = args.selection.load()?;
    super::study::print_caveats(&link.document);
    let replay_options =
        CausalityOptions { moments: args.moments, lucks: args.lucks, want: args.want.clone() };
    let progress = Progress::bar("replaying", args.moments as usize, "branch points");
    let analysis = CausalityAnalysis::new(&link.document, link.seed, replay_options)?;
    let inquest = run_experiment(analysis, args.jobs, |inquest| {
        progress.set_position(inquest.turns().len());
    });
    drop(progress);
    if args.json {
        output::print_json(&to_json(&inquest))?;
    } else {
        let title = sanitize_line(&link.document.scenario()?.title);
        output::print(&sanitize(&format!("{title}\n\n{}", format_report(&inquest, link.seed))))?;
    }
    Ok(match inquest.inconclusive().runs {
        0 => CheckOutcome::Yes,
        _ => CheckOutcome::Undecided,
    })
}

fn to_json(inquest: &CausalityAnalysis) -> Value {
    let branch_point_json = |turn: &BranchPoint| {
        let failure_rate = turn.chance();
        let (lower_bound, upper_bound) = failure_rate.interval();
        json!({
            "at": turn.at.as_secs(),
            "fails": failure_rate.times,
            "runs": failure_rate.runs,
            "from": lower_bound,
            "to": upper_bound,
            "inconclusive": turn.inconclusive(),
        })
    };
    let branch_points = inquest.turns().iter().map(branch_point_json);
    let jump = inquest.jump();
    json!({
        "violated": inquest.want(),
        "moments": branch_points.collect::<Vec<_>>(),
        "jump": jump.map(|(before, after)| [before.at.as_secs(), after.at.as_secs()]),
        "says": inquest.says(),
        "events": inquest.events(),
        "inconclusive": inquest.inconclusive(),
    })
}

fn format_report(inquest: &CausalityAnalysis, seed: u32) -> String {
    let mut table = Table::new(0..3);
    table.add_row(&["branch point", "fails again", "95 % confidence interval", ""]);
    for branch_point in inquest.turns() {
        let failure_rate = branch_point.chance();
        let (lower, upper) = failure_rate.interval();
        table.add_row(&[
            &format_time(branch_point.at.as_secs()),
            &format!("{} of {}", failure_rate.times, failure_rate.runs),
            &format!("{:.0} to {:.0} %", lower * 100.0, upper * 100.0),
            &ratio_bar(failure_rate.share()),
            &match branch_point.inconclusive() {
                0 => String::new(),
                runs => format!("{runs} inconclusive"),
            },
        ]);
    }
    let reasons = inquest.inconclusive().lines().into_iter();
    let reasons: Vec<_> = reasons.map(|line| format!("  {}\n", sanitize_line(&line))).collect();
    format!(
        "Failed on seed {seed}: {}\n\n{}\n{}\n{}{}",
        inquest.want(),
        table.text(),
        inquest.says(),
        reasons.concat(),
        events_text(&inquest.events())
    )
}

/// Formats the first events of the time range in which the failure probability jumped.
fn events_text(events: &[LogLine]) -> String {
    const MAX_EVENTS: usize = 15;
    if events.is_empty() {
        return String::new();
    }
    let mut table = Table::new(0..1);
    for event in events.iter().take(MAX_EVENTS) {
        table.add_row(&[&format_time(event.at), &event.place, &event.says]);
    }
    let omitted_note = match events.len().saturating_sub(MAX_EVENTS) {
        0 => String::new(),
        more => format!("  and {more} more\n"),
    };
    format!("\nEvents in that time range\n{}{omitted_note}", table.text())
}

/// Formats a time with millisecond precision.
fn format_time(seconds: f64) -> String {
    format!("{seconds:.3} s")
}

/// Draws a ratio as a bar of twenty characters.
fn ratio_bar(ratio: f64) -> String {
    "#".repeat((ratio * 20.0).round() as usize)
}
