//! `report`: prints what each failure of each part does to a design, how much load it takes, and the few changes that matter.

mod baseline;
mod gate;
mod json;
mod text;

use netsplit_analysis::executor::block_on;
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
    let mut findings = Findings::of(options, &survey, &incidents);
    let decision = gate.decide(&findings);
    if options.json {
        findings.search(&|_| {});
        output::print_json(&json::report_json(&findings, &decision.reasons))?;
    } else if options.markdown {
        findings.search(&|_| {});
        output::print(&text::markdown(&findings, &decision.reasons))?;
    } else {
        text::print_plain(&mut findings, &decision.reasons)?;
    }
    Ok(decision.outcome)
}

impl<'a> Findings<'a> {
    fn of(options: &'a Report, survey: &'a Survey, incidents: &[&Incident]) -> Self {
        let progress = Progress::bar("testing", incidents.len() + 1, "experiments");
        let (cells, load) = block_on(survey.cells_and_load(incidents, None, &AllCores(&progress)));
        Self { options, survey, cells, load, changes: Vec::new() }
    }

    /// Finds the changes, and passes each to `print` as soon as it is final.
    fn search(&mut self, print: &dyn Fn(&Change)) {
        let progress = Progress::counter("testing changes", "experiments");
        let Self { options, survey, cells, load, .. } = &*self;
        let (usual, cores) = (&cells[..survey.incidents().len()], AllCores(&progress));
        let print = |change: &Change| progress.suspend(|| print(change));
        self.changes =
            block_on(weak_points::changes(survey, usual, load, options.fixes, &cores, &print));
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
