//! Displays the fault status of processes and the state that their drivers report.

use netsplit_base::frame::Row;
use netsplit_base::panel::{Badge, Mark, Tone};
use netsplit_base::status::Status;
use netsplit_engine::observer::{Observer, RunSnapshot};
use netsplit_engine::vocabulary::ReportName;

/// Conditions and reports of processes.
pub(super) const PROCESSES: Observer =
    Observer { rows: &[condition_rows, report_rows], marks: &[auxiliary_badge], ..Observer::NONE };

/// The badge of a process that stores no data.
fn auxiliary_badge(moment: &RunSnapshot<'_>, process: u32) -> Option<Mark> {
    let instance = &moment.plan.shape.processes[process as usize];
    let node = &moment.plan.shape.topology.nodes[instance.node as usize];
    let is_auxiliary = instance.replica >= node.members();
    let monitors = &moment.plan.shape.multi_zone_monitors;
    let description = if monitors.binary_search(&process).is_ok() {
        "spans the replicas' zones and fails only if a majority of those zones fail"
    } else {
        "stores no data"
    };
    (is_auxiliary && moment.status(process) == Status::Up).then(|| Mark {
        badges: vec![Badge::Auxiliary],
        says: format!("{}: {description}", node.auxiliaries.role),
        tone: Tone::Plain,
    })
}

fn row(label: &str, value: String) -> Row {
    Row { label: label.to_owned(), value }
}

fn condition_rows(moment: &RunSnapshot<'_>, process: u32) -> Vec<Row> {
    let condition = moment.condition(process);
    let mut rows = Vec::new();
    if condition.slowness != 1.0 {
        let text = format!("{}x processing time", condition.slowness);
        rows.push(row("slowdown", text));
    }
    if condition.errors > 0.0 {
        let text = format!("{} % of requests", condition.errors * 100.0);
        rows.push(row("error rate", text));
    }
    if condition.clock_offset != 0 || condition.clock_rate != 1.0 {
        let offset = condition.clock_offset as f64 / 1e9;
        let text = format!("offset {offset:+} s, rate {}x", condition.clock_rate);
        rows.push(row("clock skew", text));
    }
    rows
}

fn report_rows(moment: &RunSnapshot<'_>, process: u32) -> Vec<Row> {
    let names = ReportName::ALL.into_iter();
    let reported = names.filter_map(|name| Some((name, moment.report(process, name)?)));
    let first_process = process - moment.plan.shape.processes[process as usize].replica;
    let format_report = |name: ReportName, value: u64| match name {
        ReportName::Vote | ReportName::Leader if value > 0 => {
            moment.name(first_process + value as u32 - 1).to_owned()
        }
        _ => name.print(value),
    };
    reported.map(|(name, value)| row(name.word(), format_report(name, value))).collect()
}
