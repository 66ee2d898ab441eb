//! `inevitable`: the moment from which on no luck would have saved a run.

use netsplit_core::experiment::inevitable::{Extent, Inquest, Turn};
use netsplit_core::panel::LogLine;
use netsplit_core::params::Issues;
use netsplit_core::summary::Holds;
use serde_json::{Value, json};

use crate::arguments;
use crate::output::{self, harmless, one_line};
use crate::progress::Progress;
use crate::table::Table;
use crate::trials::conduct;

/// Finds the moment, and says what happened around it. The outcome is undecided if any run was inconclusive.
///
/// # Errors
/// The problems of the scenario, or if its run does not fail.
pub(super) fn inevitable(asked: &arguments::Inevitable) -> Result<Holds, Issues> {
    let link = asked.selection.load()?;
    super::study::note_caveats(&link.document);
    let extent = Extent {
        moments: asked.moments,
        lucks: asked.lucks,
        want: asked.want.clone(),
    };
    let progress = Progress::bar("replaying", asked.moments as usize, "branch points");
    let inquest = Inquest::new(&link.document, link.seed, extent)?;
    let inquest = conduct(inquest, asked.jobs, |inquest| {
        progress.set_position(inquest.turns().len());
    });
    drop(progress);
    if asked.json {
        output::print_json(&listed(&inquest))?;
    } else {
        let title = one_line(&link.document.scenario()?.title);
        output::print(&harmless(&format!(
            "{title}\n\n{}",
            text(&inquest, link.seed)
        )))?;
    }
    Ok(match inquest.inconclusive().runs {
        0 => Holds::Yes,
        _ => Holds::Undecided,
    })
}

fn listed(inquest: &Inquest) -> Value {
    let turn = |turn: &Turn| {
        let chance = turn.chance();
        let (from, to) = chance.interval();
        json!({
            "at": turn.at.as_secs(),
            "fails": chance.times,
            "runs": chance.runs,
            "from": from,
            "to": to,
            "inconclusive": turn.inconclusive(),
        })
    };
    let turns = inquest.turns().iter().map(turn);
    let jump = inquest.jump();
    json!({
        "violated": inquest.want(),
        "moments": turns.collect::<Vec<_>>(),
        "jump": jump.map(|(one, other)| [one.at.as_secs(), other.at.as_secs()]),
        "says": inquest.says(),
        "events": inquest.events(),
        "inconclusive": inquest.inconclusive(),
    })
}

fn text(inquest: &Inquest, seed: u32) -> String {
    let mut table = Table::new(0..3);
    table.row(&[
        "branch point",
        "fails again",
        "95 % confidence interval",
        "",
    ]);
    for turn in inquest.turns() {
        let chance = turn.chance();
        let (from, to) = chance.interval();
        table.row(&[
            &moment(turn.at.as_secs()),
            &format!("{} of {}", chance.times, chance.runs),
            &format!("{:.0} to {:.0} %", from * 100.0, to * 100.0),
            &bar(chance.share()),
            &match turn.inconclusive() {
                0 => String::new(),
                runs => format!("{runs} inconclusive"),
            },
        ]);
    }
    let reasons = inquest.inconclusive().lines().into_iter();
    let reasons: Vec<_> = reasons
        .map(|line| format!("  {}\n", one_line(&line)))
        .collect();
    format!(
        "Failed on seed {seed}: {}\n\n{}\n{}\n{}{}",
        inquest.want(),
        table.text(),
        inquest.says(),
        reasons.concat(),
        happened(&inquest.events())
    )
}

/// Events of the jump, as many as one reads.
fn happened(events: &[LogLine]) -> String {
    const MOST: usize = 15;
    if events.is_empty() {
        return String::new();
    }
    let mut table = Table::new(0..1);
    for event in events.iter().take(MOST) {
        table.row(&[&moment(event.at), &event.place, &event.says]);
    }
    let more = match events.len().saturating_sub(MOST) {
        0 => String::new(),
        more => format!("  and {more} more\n"),
    };
    format!("\nEvents in that time range\n{}{more}", table.text())
}

/// A moment to the millisecond.
fn moment(seconds: f64) -> String {
    format!("{seconds:.3} s")
}

/// A share as a bar of twenty signs.
fn bar(share: f64) -> String {
    "#".repeat((share * 20.0).round() as usize)
}
