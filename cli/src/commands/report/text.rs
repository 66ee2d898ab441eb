//! The table for a terminal, and as Markdown.

use std::cell::RefCell;

use netsplit_analysis::distinct::distinct;
use netsplit_analysis::weak_points::{
    Cell, Change, FailureMode, Part, Row, State, Table, Untested,
};
use netsplit_base::params::Issues;
use netsplit_formats::run_export::markdown_text;
use netsplit_scenario::sentence::Sentence;

use super::Findings;
use crate::output::{print, sanitize, sanitize_line};
use crate::report::set_flags;
use crate::terminal::{MAX_WIDTH, Terminal, Tone};

const INDENT: &str = "  ";

/// The most lines without `--verbose`, besides one for each node.
const MAX_LINES: usize = 30;

/// The lines that a change usually takes, with its cost and its flags.
const CHANGE_LINES: usize = 4;

/// The most reasons of a gate that are printed without `--verbose`.
const MAX_GATE_LINES: usize = 5;

/// The width of the three cells and all gaps is at most this, so a label of the rest always fits.
const MAX_CELLS_WIDTH: usize = 96;

const NO_CHANGE: &str = "No change was found that clears a weak point without doing more harm.";

/// The worst finding with its cause.
fn headline(findings: &Findings<'_>, table: &Table<'_>) -> Sentence {
    let traced: Vec<_> = table.worst().into_iter().chain(table.similar()).collect();
    let mut causes = findings.explain(&traced).into_iter();
    let cause = causes.next().flatten();
    table.headline(cause.as_ref(), &causes.flatten().collect::<Vec<_>>())
}

fn lacks_changes(findings: &Findings<'_>, table: &Table<'_>) -> bool {
    findings.options.fixes > 0 && findings.changes.is_empty() && table.worst().is_some()
}

/// A report's level of detail.
#[derive(Clone, Copy)]
struct Layout {
    is_dense: bool,
    /// The most zones and regions that get a row. The others are only named.
    max_areas: usize,
}

impl Layout {
    fn terminal(self) -> Terminal {
        Terminal::for_stdout().wrapped().dense(self.is_dense)
    }
}

/// Prints the table, then each change as the search finds it, and then the notices.
///
/// It has the most detail that fits `MAX_LINES` plus one line for each node.
pub(super) fn print_plain(
    findings: &mut Findings<'_>,
    gate_reasons: &[String],
) -> Result<bool, Issues> {
    let table = findings.table();
    let headline = headline(findings, &table);
    let options = findings.options;
    let change_lines = table.worst().map_or(0, |_| CHANGE_LINES * options.fixes);
    let fits = |layout: &Layout| {
        let parts =
            [opening(findings, &headline, *layout), closing(findings, gate_reasons, *layout)];
        parts.concat().lines().count() + change_lines
            <= MAX_LINES + findings.survey.calm().topology.nodes.len()
    };
    let layouts = [(false, usize::MAX), (true, usize::MAX), (true, 6), (true, 3), (true, 1)]
        .map(|(is_dense, max_areas)| Layout { is_dense, max_areas });
    let layout = layouts.into_iter().find(|it| options.verbose || fits(it)).unwrap_or(layouts[4]);
    print(&opening(findings, &headline, layout))?;
    let printed = RefCell::new(Vec::new());
    findings.search(&|change| {
        let number = printed.borrow().len() + 1;
        printed.borrow_mut().push(print(&change_text(number, change, layout)));
    });
    printed.into_inner().into_iter().collect::<Result<Vec<_>, _>>()?;
    let mut out = layout.terminal();
    if lacks_changes(findings, &findings.table()) {
        out.paragraph(INDENT, Tone::Plain, "", NO_CHANGE);
    }
    let none = out.finish();
    let is_spaced = !(layout.is_dense || findings.changes.is_empty() && none.is_empty());
    let gap = if is_spaced { "\n" } else { "" };
    print(&format!("{none}{gap}{}", closing(findings, gate_reasons, layout)))
}

/// Everything before the changes.
fn opening(findings: &Findings<'_>, headline: &Sentence, layout: Layout) -> String {
    let (table, mut out) = (&findings.table(), layout.terminal());
    if let Some(title) = findings.survey.design().value()["title"].as_str() {
        out.paragraph("", Tone::Strong, title, "");
        out.blank_line();
    }
    out.paragraph(INDENT, Tone::Plain, "", &headline.unbreakable());
    out.blank_line();
    write_rows(&mut out, table, layout.max_areas);
    out.blank_line();
    out.paragraph(INDENT, Tone::Plain, "", &table.legend());
    for reason in untested_reasons(table) {
        out.paragraph(INDENT, Tone::Warning, "Not tested: ", reason);
    }
    out.blank_line();
    out.paragraph(INDENT, Tone::Strong, "Load: ", &findings.load.text.unbreakable());
    out.finish() + if layout.is_dense { "" } else { "\n" }
}

/// Everything after the changes.
fn closing(findings: &Findings<'_>, gate_reasons: &[String], layout: Layout) -> String {
    let (table, mut out) = (&findings.table(), layout.terminal());
    let is_verbose = findings.options.verbose;
    if is_verbose {
        write_causes(&mut out, findings, table);
    }
    for caveat in findings.survey.caveats() {
        out.paragraph(INDENT, Tone::Warning, "notice: ", &caveat.to_string());
    }
    out.blank_line();
    let hint = if is_verbose { "" } else { " --verbose prints each cause, and a link to its run." };
    out.paragraph("", Tone::Plain, "", &format!("{}{hint}", table.tally()));
    let shown = if is_verbose { usize::MAX } else { MAX_GATE_LINES };
    for reason in gate_reasons.iter().take(shown) {
        out.paragraph("", Tone::Plain, "", reason);
    }
    if gate_reasons.len() > shown {
        out.unwrapped_line(&format!("--verbose prints {} more.", gate_reasons.len() - shown));
    }
    out.finish()
}

fn untested_reasons(table: &Table<'_>) -> Vec<&'static str> {
    let reasons = table.cells().iter().filter_map(|cell| cell.untested);
    distinct(reasons.filter(|reason| *reason != Untested::Impossible).map(Untested::advice))
}

/// Writes the rows with a harm or a doubt, and then only the names of the others.
fn write_rows(out: &mut Terminal, table: &Table<'_>, max_areas: usize) {
    let is_sound = |row: &Row<'_>| row.cells.iter().flatten().all(|it| it.state == State::NoHarm);
    let (sound, mut rows): (Vec<_>, Vec<_>) = table.rows().into_iter().partition(is_sound);
    let mut area_count = 0;
    let is_surplus = |row: &mut Row<'_>| {
        let mut parts = row.cells.iter().flatten().map(|cell| &cell.incident.key.part);
        let is_area = parts.any(|part| !matches!(part, Part::Node(_)));
        area_count += usize::from(is_area);
        is_area && area_count > max_areas
    };
    let surplus: Vec<_> = rows.extract_if(.., is_surplus).collect();
    let words = |cell: Option<&Cell>| match cell {
        None => String::new(),
        Some(cell) if cell.state == State::NoHarm => "no harm".to_owned(),
        Some(cell) => format!("{}{}", if cell.is_alarming() { "! " } else { "" }, cell.short_words),
    };
    let mut grid = crate::table::Table::new(0..0);
    grid.add_row(&[&[""][..], &FailureMode::COLUMNS.map(FailureMode::heading)].concat());
    let column =
        |index: usize| rows.iter().map(|row| words(row.cells[index]).chars().count()).max();
    let used: usize = (0..3).map(|index| column(index).unwrap_or(0).max(10) + INDENT.len()).sum();
    let room = MAX_WIDTH - INDENT.len() - used.min(MAX_CELLS_WIDTH);
    for row in &rows {
        let label = sanitize_line(row.label);
        let [crash, hang, slow] = row.cells.map(words);
        grid.add_row(&[&console::truncate_str(&label, room, "..."), &crash, &hang, &slow]);
    }
    if !rows.is_empty() {
        out.verbatim(&grid.text());
    }
    let named = [(surplus, Tone::Warning, "Rows in --verbose: "), (sound, Tone::Good, "No harm: ")];
    for (rows, tone, heading) in named.into_iter().filter(|(rows, ..)| !rows.is_empty()) {
        let labels: Vec<_> = rows.iter().map(|row| row.label).collect();
        out.paragraph(INDENT, tone, heading, &labels.join(", "));
    }
}

fn change_text(number: usize, change: &Change, layout: Layout) -> String {
    let mut out = layout.terminal();
    let text = format!("{} {}", change.text.unbreakable(), change.gain.unbreakable());
    out.paragraph(INDENT, Tone::Strong, &format!("Fix {number}: "), &text);
    if let Some(cost) = &change.cost {
        out.paragraph(INDENT, Tone::Strong, "Cost:  ", &cost.unbreakable());
    }
    out.unwrapped_line(&format!("{INDENT}{:7}{}", "", set_flags(&change.set)));
    out.finish()
}

fn write_causes(out: &mut Terminal, findings: &Findings<'_>, table: &Table<'_>) {
    let harmful: Vec<_> = table.cells().iter().copied().filter(|it| it.is_harmful()).collect();
    for (cell, cause) in harmful.iter().zip(findings.explain(&harmful)) {
        out.paragraph(INDENT, Tone::Plain, "", &cell.statement.unbreakable());
        if let Some(cause) = cause {
            out.paragraph("    ", Tone::Strong, "Cause: ", &cause.text.stop().unbreakable());
        }
        if let Some(link) = findings.link(cell) {
            out.unwrapped_line(&format!("    Run:   {link}"));
        }
        out.blank_line();
    }
}

pub(super) fn markdown(findings: &Findings<'_>, gate_reasons: &[String]) -> String {
    let table = findings.table();
    let escape = |text: &dyn ToString| markdown_text(&text.to_string());
    let rows = table.markdown(Some(&findings.load), &markdown_text, &|cell| findings.link(cell));
    let mut blocks = vec![escape(&headline(findings, &table)), rows.trim_end().to_owned()];
    blocks.extend(
        untested_reasons(&table).iter().map(|it| format!("**Not tested:** {}", escape(it))),
    );
    for (number, change) in (1..).zip(&findings.changes) {
        let cost = change.cost.as_ref().map(|cost| format!(" **Cost:** {}", escape(cost)));
        let (text, gain) = (escape(&change.text), escape(&change.gain));
        blocks.push(format!("{number}. {text} {gain}{}", cost.unwrap_or_default()));
    }
    blocks.extend(lacks_changes(findings, &table).then(|| NO_CHANGE.to_owned()));
    blocks.extend(findings.survey.caveats().iter().map(|caveat| escape(caveat)));
    blocks.extend(gate_reasons.iter().map(|reason| escape(reason)));
    sanitize(&(blocks.join("\n\n") + "\n"))
}
