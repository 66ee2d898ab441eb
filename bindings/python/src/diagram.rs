//! Draws one instant of a run.

use netsplit_core::experiment;
use netsplit_core::figures::DIAGRAM;
use netsplit_core::params::{Issue, Issues};
use netsplit_core::replay::Replay;
use netsplit_core::scenario::Document;
use netsplit_core::time::Instant;
use netsplit_picture::diagram::{self, Marks};
use netsplit_picture::layout::{Direction, Layout};
use netsplit_picture::theme::Theme;
use netsplit_picture::{figure, svg};

/// The size of a figure, in pixels.
const WIDTH: f64 = 840.0;
const HEIGHT: f64 = 380.0;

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
    let at = at.unwrap_or_else(|| scenario.first_moment());
    if !(0.0..=duration).contains(&at) {
        let problem = format!("at: expected 0 to {duration} seconds, found {at}");
        return Err(Issue::whole(problem).into());
    }
    let at = Instant::from_secs(at);
    let run = experiment::run_sampled(&document, seed, sample)?;
    if let Some(reason) = &run.summary.truncated {
        return Err(Issue::whole(format!("cannot draw a truncated run. {reason}")).into());
    }
    let scene = if let Some(name) = name.filter(|name| *name != DIAGRAM) {
        let replay = Replay::new(run.plan, run.recording);
        let shown = replay
            .figure(name, at)
            .ok_or_else(|| unknown(name, &replay))?;
        figure::draw(&shown, WIDTH, HEIGHT)
    } else {
        let topology = &run.summary.topology;
        let frame = Replay::first_frame(&run.plan, &run.recording, at);
        let layout = Layout::with_positions(topology, Direction::Across, &document.positions());
        diagram::draw(topology, &layout, &frame, &Marks::default())
    };
    Ok(svg::standalone(&scene, Theme::Light))
}

fn unknown(name: &str, replay: &Replay) -> Issue {
    let mut ids = vec![DIAGRAM.to_owned()];
    ids.extend(replay.figures().into_iter().map(|figure| figure.id));
    Issue::whole(format!(
        "figure: expected one of {}, found {name:?}",
        ids.join(", ")
    ))
}
