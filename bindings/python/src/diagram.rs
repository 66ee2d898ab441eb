//! Draws one instant of a run.

use netsplit_base::params::{Issue, Issues};
use netsplit_picture::export::Renderer;
use netsplit_picture::svg;
use netsplit_picture::theme::Theme;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{DIAGRAM, Document};
use netsplit_session::finding::{Finding, FindingOptions};

/// The architecture diagram, or a named figure, `at` seconds into the run. The default is the instant at which the page opens.
pub(crate) fn svg(
    scenario: &str,
    seed: u32,
    sample: Option<u32>,
    at: Option<f64>,
    name: Option<&str>,
) -> Result<String, Issues> {
    let document = Document::parse(scenario)?;
    let scenario = document.scenario()?;
    let duration = scenario.duration.as_secs();
    if let Some(at) = at.filter(|at| !(0.0..=duration).contains(at)) {
        let problem = format!("at: expected 0 to {duration} seconds, found {at}");
        return Err(Issue::whole(problem).into());
    }
    let run = runner::run_sampled(&document, seed, sample)?;
    let id = name.unwrap_or(DIAGRAM);
    let brief = FindingOptions { figure: Some(id.to_owned()), ..FindingOptions::default() };
    let finding = Finding::of(&document, &run, &brief)?;
    let clip = &finding.clip;
    let at = at.unwrap_or(clip.still);
    let mut renderer = Renderer::new(&document, &run, None, None)?;
    renderer.show_diagnosis(&finding);
    let scene = renderer.figure_for(&clip.query(id, at, false), at)?;
    Ok(svg::standalone(&scene, Theme::Light))
}
