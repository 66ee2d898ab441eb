//! The sides of a screen.

use netsplit_base::params::Issues;
use netsplit_labs::link::Link;
use netsplit_labs::link::baseline::reference_run;
use netsplit_labs::view::View;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_session::race::differences::Differences;
use netsplit_session::screen::results::RaceKind;
use netsplit_session::session::step_rival;

/// A side with its run.
pub(crate) struct Panel {
    /// Empty outside a race.
    pub name: String,
    pub document: Document,
    pub seed: u32,
    pub run: Run,
    pub highlight: Highlight,
}

/// Runs the design of a link.
///
/// # Errors
/// If the design is invalid.
pub fn run_link(link: &Link) -> Result<Run, Issues> {
    runner::run(&link.document, link.seed)
}

/// The name, the scenario and the seed of a side.
pub(crate) type Entrant = (String, Document, u32);

/// The sides of the link's race or of its step's, or else the one design.
pub(crate) fn sides(link: &Link) -> Result<(RaceKind, Vec<Entrant>), Issues> {
    let (design, view) = (&link.document, View::read(&link.view));
    let of_link = reference_run(link).filter(|_| view.baseline.is_some());
    let of_link = of_link
        .map(|rival| (RaceKind::Authors, rival, view.names.iter().flatten().cloned().collect()));
    let of_step = || {
        let index = view.step?.index;
        Some((
            RaceKind::Step,
            (step_rival(design, index)?, link.seed),
            Lesson::of(design, index as usize).sides,
        ))
    };
    let Some((kind, rival, mut names)) = of_link.or_else(of_step) else {
        return Ok((RaceKind::Authors, vec![(String::new(), design.clone(), link.seed)]));
    };
    if names.len() < 2 {
        names = Differences::of(&[&rival.0, design])?.with_seeds(&[rival.1, link.seed]).names(2);
    }
    let sides = names.into_iter().zip([rival, (design.clone(), link.seed)]);
    Ok((kind, sides.map(|(name, (document, seed))| (name, document, seed)).collect()))
}
