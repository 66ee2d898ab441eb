//! `report`: prints what each failure of each part does to a design, how much load it takes, and the few changes that matter.

mod baseline;
mod gate;
mod json;
mod text;

use netsplit_analysis::weak_points::{
    self, Cell, Change, Explanation, Incident, LoadLimit, Survey, Table,
};
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_labs::link::Link;
use rayon::prelude::*;

use crate::arguments::Report;
use crate::cores::AllCores;
use crate::output;
use crate::progress::Progress;
use baseline::Baseline;
use gate::Gate;

/// The results of the command.
struct Findings<'a> {
    options: &'a Report,
    survey: &'a Survey,
    cells: Vec<Cell>,
    load: LoadLimit,
    changes: Vec<Change>,
}

/// Prints the table. Every real design has weak points, so they fail the command only with `--fail-on-harm` or `--baseline`.
///
/// # Errors
/// If the scenario or the baseline is invalid.
pub(super) fn report(options: &Report) -> Result<CheckOutcome, Issues> {
    let link = options.selection.load()?;
    let baseline = options.baseline.as_deref().map(Baseline::read).transpose()?;
    let gate = Gate { kinds: options.fail_on_harm.as_deref(), baseline };
    let survey = Progress::spinner("running without failures")
        .finish_after(|| Survey::new(&link.document, link.seed))?;
    let outages = survey.total_outages().iter().filter(|incident| gate.asks_for(incident));
    let incidents: Vec<_> = survey.incidents().iter().chain(outages).collect();
    let findings = Findings::of(options, &survey, &incidents);
    let decision = gate.decide(&findings);
    if options.json {
        output::print_json(&json::report_json(&findings, &decision.reasons))?;
    } else if options.markdown {
        output::print(&text::markdown(&findings, &decision.reasons))?;
    } else {
        output::print(&text::plain(&findings, &decision.reasons))?;
    }
    Ok(decision.outcome)
}

impl<'a> Findings<'a> {
    fn of(options: &'a Report, survey: &'a Survey, incidents: &[&Incident]) -> Self {
        let progress = Progress::bar("testing", incidents.len() + 1, "experiments");
        let cell = |incident: &&Incident| progress.run_step(|| survey.cell(incident));
        let (load, cells): (_, Vec<_>) = rayon::join(
            || progress.run_step(|| survey.load()),
            || incidents.par_iter().with_max_len(1).map(cell).collect(),
        );
        progress.clear();
        let progress = Progress::counter("testing changes", "experiments");
        let usual = &cells[..survey.incidents().len()];
        let changes =
            weak_points::changes(survey, usual, &load, options.fixes, &AllCores(&progress));
        Self { options, survey, cells, load, changes }
    }

    fn table(&self) -> Table<'_> {
        Table::new(&self.cells)
    }

    fn explain(&self, cells: &[&Cell]) -> Vec<Option<Explanation>> {
        let (survey, progress) = (self.survey, Progress::bar("tracing", cells.len(), "causes"));
        cells.par_iter().map(|cell| progress.run_step(|| survey.explain(cell))).collect()
    }

    /// The address of a cell's run; `None` if the scenario is too large for a link.
    fn link(&self, cell: &Cell) -> Option<String> {
        let link = Link::to(cell.incident.scenario(self.survey.design()));
        let address = Link { seed: cell.seed, ..link }.address();
        Link::follow(&address).is_ok().then(|| format!("{}{address}", self.options.base))
    }
}
