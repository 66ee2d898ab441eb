//! `why`: explains tail latency, failed requests and delayed events, or traces one request.

use netsplit_analysis::diagnosis::answer::{Answer, Diagnosis};
use netsplit_analysis::experiment;
use netsplit_analysis::views::{EventDelays, Failures, LatencyBreakdown, Waterfall};
use netsplit_base::params::{Issue, Issues};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_scenario::cause::Harm;
use serde::Serialize;

use crate::output::{self, sanitize, sanitize_line};
use crate::progress::Progress;
use crate::table::Table;
use crate::{arguments, report};

/// Prints the latency breakdown.
///
/// # Errors
/// If the scenario is invalid, or the request does not exist.
pub(super) fn explain_latency(args: &arguments::Why) -> Result<bool, Issues> {
    let link = args.selection.load()?;
    super::study::print_caveats(&link.document);
    let (run, fault_free) = super::run::run_for_diagnosis(&link)?;
    let diagnosis = match args.request {
        Some(_) => Diagnosis::of(&run, link.seed),
        None => {
            super::run::diagnose(&link, (&run, &fault_free), super::run::Depth::Causes, &|| false)
        }
    };
    let caveats = [&run.summary.caveats[..], &diagnosis.caveats].concat();
    super::study::print_run_caveats(&run.plan, &caveats);
    let progress = Progress::spinner("tracing requests");
    if let Some(number) = args.request {
        let trace = progress.finish_after(|| experiment::waterfall(&run, link.seed, number));
        let trace =
            trace.ok_or_else(|| unknown_request_error(number, run.recording.operations.len()))?;
        return if args.json {
            output::print_json(&trace)
        } else {
            output::print(&sanitize(&format_waterfall(&trace)))
        }
        .map(|_| true);
    }
    let explanation = progress.finish_after(|| experiment::explain(&run, link.seed));
    let run_report = report::Report::new(&run, &*link.document.scenario()?, link.seed, diagnosis);
    let report = Report {
        diagnosis: &run_report.answers,
        why: &explanation.latency,
        failures: &explanation.failures,
        events: explanation.events.as_ref(),
        truncated: run.summary.truncated.as_deref(),
    };
    if report.why.slow.requests == 0 {
        return Err(Issue::whole("no request was sent in the measurement window").into());
    }
    if args.json {
        output::print_json(&report)?;
    } else {
        let counted_failures =
            Harm::Failures.parts(&EvaluationContext::new(&run.plan, &run.recording)).len();
        output::print(&report::failed_slos_text(&run_report))?;
        output::print(&sanitize(&report.text(counted_failures)))?;
    }
    Ok(true)
}

/// The output of the command, as it is printed in JSON.
#[derive(Serialize)]
struct Report<'a> {
    #[serde(flatten)]
    why: &'a LatencyBreakdown,
    diagnosis: &'a [Answer],
    failures: &'a Failures,
    events: Option<&'a EventDelays>,
    truncated: Option<&'a str>,
}

impl Report<'_> {
    fn text(&self, counted_failures: usize) -> String {
        let sections = [
            self.truncated.map(|reason| format!("{reason}\n")),
            (self.failures.failed > 0).then(|| format_failures(self.failures, counted_failures)),
            self.events.map(format_event_delays),
            Some(format_latency_breakdown(self.why)),
        ];
        sections.into_iter().flatten().collect::<Vec<_>>().join("\n")
    }
}

/// `counted_failures` is the number of failures that lower the availability.
fn format_failures(failures: &Failures, counted_failures: usize) -> String {
    let mut table = Table::new(0..2);
    table.add_row(&["share", "--request", "cause"]);
    for cause in &failures.causes {
        table.add_row(&[&Unit::Share.print(cause.share), &cause.example.to_string(), &cause.says]);
    }
    let in_flight = match (failures.failed as usize).saturating_sub(counted_failures) {
        0 => String::new(),
        count => format!(
            " Unlike `availability`, this counts requests that were still in flight at the end and no slower than usual (requests: {count})."
        ),
    };
    format!("{}{in_flight}\n{}", sanitize_line(&failures.says), table.text())
}

fn format_event_delays(events: &EventDelays) -> String {
    let mut table = Table::new(0..2);
    let parts = events.parts.iter().map(|part| (part.slow, part.usual, part.says.as_str()));
    if !events.parts.is_empty() {
        table.add_row(&["slow", "typical", ""]);
        for (slow, typical, label) in
            parts.chain([(events.slow, events.usual, "total, from publish to handled")])
        {
            table.add_row(&[&Unit::Seconds.print(slow), &Unit::Seconds.print(typical), label]);
        }
    }
    format!("{}\n{}", sanitize_line(&events.says), table.text())
}

fn unknown_request_error(number: u32, count: usize) -> Issue {
    Issue::new(
        "--request".to_owned(),
        match count.checked_sub(1) {
            Some(last) => format!("expected a request number from 0 to {last}, found {number}"),
            None => "this run has no requests".to_owned(),
        },
    )
}

fn format_latency_breakdown(why: &LatencyBreakdown) -> String {
    let mut table = Table::new(0..3);
    let add_row = |table: &mut Table, slow: f64, typical: f64, label: &str| {
        let [slow, typical, difference] =
            [slow, typical, slow - typical].map(|seconds| Unit::Seconds.print(seconds));
        table.add_row(&[&slow, &typical, &difference, label]);
    };
    table.add_row(&["slow", "typical", "difference", ""]);
    for part in &why.parts {
        add_row(&mut table, part.slow, part.usual, &part.says);
    }
    add_row(&mut table, why.slow.mean, why.usual.mean, "latency");
    let slowest_waterfall = why.shown.first().map_or_default(format_waterfall);
    let next_slowest = why.shown.iter().skip(1).map(|waterfall| waterfall.request.to_string());
    let next_slowest: Vec<_> = next_slowest.collect();
    let [p99, slow_count, typical_count] = [
        Unit::Seconds.print(why.slow.from),
        Unit::Count.print(f64::from(why.slow.requests)),
        Unit::Count.print(f64::from(why.usual.requests)),
    ];
    format!(
        "{}\n\nMean latency of slow requests ({slow_count} at or above p99 = {p99}) and typical requests ({typical_count} around the median)\n{}\nSlowest request\n{slowest_waterfall}\n\
         Next slowest (use --request): {}\n",
        why.says,
        table.text(),
        next_slowest.join(", ")
    )
}

/// The indentation of a nested row.
const INDENT: &str = "  ";

fn format_waterfall(request: &Waterfall) -> String {
    let mut table = Table::new(0..2);
    for row in &request.rows {
        let offset = Unit::Seconds.print(request.since(row.from));
        let duration = row.lasts().map(|duration| Unit::Seconds.print(duration));
        let label = INDENT.repeat(row.depth as usize) + &row.says;
        table.add_row(&[&offset, &duration.unwrap_or_default(), &label, &row.outcome]);
    }
    let omitted_note = match request.more {
        0 => String::new(),
        more => format!("  and {more} more\n"),
    };
    format!("  {}\n{}{omitted_note}", sanitize_line(&request.says), table.text())
}
