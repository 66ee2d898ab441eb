//! `why`: where the time of slow requests went, or that of one request.

use netsplit_core::experiment;
use netsplit_core::params::{Issue, Issues};
use netsplit_core::unit::Unit;
use netsplit_core::views::{Waterfall, Why};

use crate::arguments;
use crate::output::{self, harmless, one_line};
use crate::table::Table;

/// Prints where time went.
///
/// # Errors
/// The problems of the scenario, or if there is no such request.
pub(super) fn why(asked: &arguments::Why) -> Result<bool, Issues> {
    let link = asked.selection.load()?;
    let run = experiment::run(&link.document, link.seed)?;
    if let Some(number) = asked.request {
        let found = experiment::waterfall(&run, link.seed, number);
        let found = found.ok_or_else(|| missing(number, run.recording.operations.len()))?;
        return if asked.json {
            output::print_json(&found)
        } else {
            output::print(&harmless(&waterfall(&found)))
        }
        .map(|_| true);
    }
    let why = experiment::why(&run, link.seed);
    if why.slow.requests == 0 {
        return Err(Issue::whole("no request was sent in the measured window").into());
    }
    if asked.json {
        output::print_json(&why)?;
    } else {
        output::print(&harmless(&text(&why)))?;
    }
    Ok(true)
}

fn missing(number: u32, count: usize) -> Issue {
    Issue {
        path: "--request".to_owned(),
        problem: match count.checked_sub(1) {
            Some(last) => format!("there is no request {number}; allowed is 0 to {last}"),
            None => "this run has no requests".to_owned(),
        },
    }
}

fn text(why: &Why) -> String {
    let mut table = Table::new(0..3);
    let row = |table: &mut Table, slow: f64, usual: f64, says: &str| {
        let [slow, usual, longer] =
            [slow, usual, slow - usual].map(|seconds| Unit::Seconds.print(seconds));
        table.row(&[&slow, &usual, &longer, says]);
    };
    table.row(&["slow", "usual", "longer", ""]);
    for part in &why.parts {
        row(&mut table, part.slow, part.usual, &part.says);
    }
    row(&mut table, why.slow.mean, why.usual.mean, "latency");
    let slowest = why.shown.first().map(waterfall).unwrap_or_default();
    let others = why.shown.iter().skip(1).map(|one| one.request.to_string());
    let others: Vec<_> = others.collect();
    let [p99, slow, usual] = [
        Unit::Seconds.print(why.slow.from),
        Unit::Count.print(f64::from(why.slow.requests)),
        Unit::Count.print(f64::from(why.usual.requests)),
    ];
    format!(
        "{}\n\nMean of {slow} requests from p99 = {p99} on, and of {usual} around the median\n{}\nThe slowest\n{slowest}\n\
         The next ones, for --request: {}\n",
        why.says,
        table.text(),
        others.join(", ")
    )
}

/// Blanks before a nested row.
const DEEPER: &str = "  ";

fn waterfall(request: &Waterfall) -> String {
    let mut table = Table::new(0..2);
    for row in &request.rows {
        let since = Unit::Seconds.print(request.since(row.from));
        let lasts = row.lasts().map(|lasts| Unit::Seconds.print(lasts));
        let says = DEEPER.repeat(row.depth as usize) + &row.says;
        table.row(&[&since, &lasts.unwrap_or_default(), &says, &row.outcome]);
    }
    let more = match request.more {
        0 => String::new(),
        more => format!("  {more} more rows\n"),
    };
    format!("  {}\n{}{more}", one_line(&request.says), table.text())
}
