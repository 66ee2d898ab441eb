//! `render`: draws the diagram, a figure, a chart or the whole screen as SVG or PNG.

mod posters;

use std::path::Path;

use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Span;
use netsplit_formats::picture_link::{png_with_link, svg_with_link};
use netsplit_labs::link::step::linked_step;
use netsplit_labs::link::{DEFAULT_SEED, Link};
use netsplit_labs::view::{Pictures, View};
use netsplit_picture::export::{FOOTER_HEIGHT, Renderer, scale_to_fit, with_timestamp};
use netsplit_picture::linked::{LinkedScreen, Side};
use netsplit_picture::stage::Stage;
use netsplit_picture::stage::picture::Framing;
use netsplit_picture::theme::Theme;
use netsplit_picture::{png, svg};
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_replay::replay::narration;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::{DIAGRAM, Scenario};
use netsplit_session::screen::Screen;
use netsplit_session::screen::lesson::Venue;
use netsplit_session::screen::results::RaceKind;
use netsplit_session::session::SpeedProfile;

use crate::arguments::Render;
use crate::progress::Progress;
use crate::{files, output};

/// Frames per animation.
const FRAME_COUNT: usize = 100;

enum PictureChoice<'a> {
    Figure(&'a str),
    Chart(&'a str),
}

/// The simulated times to draw, in seconds.
struct RenderTimes {
    /// The time given by `--at` or by the link.
    cursor: Option<f64>,
    range: (f64, f64),
}

/// Renders and writes the picture. If the run is truncated, nothing is drawn and the result is inconclusive.
///
/// # Errors
/// If the scenario or a flag is invalid, or the file cannot be written.
pub(super) fn render(args: &Render) -> Result<CheckOutcome, Issues> {
    if !args.documents.is_empty() || posters::is_document(&args.selection.source) {
        return posters::write_posters(args);
    }
    let file = args.output.as_deref().filter(|path| path.as_os_str() != "-");
    files::check_outputs(&args.selection.source, &[("--output", file)])?;
    let png_file = file.map(|file| png_output(args, file)).transpose()?.flatten();
    let link = args.selection.load()?;
    let times = resolve_times(args, &link)?;
    let shown = shown_link(args, &link, &times);
    let address = args.embed_source.then(|| shown.address());
    address.as_deref().map(super::link::check_link_opens).transpose()?;
    // The weak points belong to no single run, so only the stage has them.
    let text = if args.stage || View::read(&shown.view).weak_points.is_some() {
        draw_stage(args, &shown, &times)?
    } else {
        draw_figure(args, &link, &times)?
    };
    let Some(text) = text else {
        output::print_note(&format!(
            "Nothing was drawn, because the run reached a resource limit. {}",
            output::RAISE_LIMITS_ADVICE
        ));
        return Ok(CheckOutcome::Undecided);
    };
    if let Some(file) = png_file {
        let image = png::from_svg(&text).map_err(Issue::whole)?;
        files::write(
            file,
            &address.map(|address| png_with_link(&image, &address)).unwrap_or(image),
        )?;
        return Ok(CheckOutcome::Yes);
    }
    let text = address.map(|address| svg_with_link(&text, &address)).unwrap_or(text);
    match file {
        Some(file) => files::write(file, &text)?,
        None => _ = output::print(&text)?,
    }
    Ok(CheckOutcome::Yes)
}

/// The output file if its extension asks for a PNG, or `None` for an SVG.
fn png_output<'a>(args: &Render, file: &'a Path) -> Result<Option<&'a Path>, Issue> {
    let extension = file.extension().map(|text| text.to_string_lossy().to_ascii_lowercase());
    let problem = match extension.as_deref() {
        None | Some("svg") => return Ok(None),
        Some("png") if args.animate => "--animate: expected an .svg file",
        Some("png") if args.theme.as_deref() == Some("auto") => {
            "--theme auto: expected an .svg file"
        }
        Some("png") => return Ok(Some(file)),
        Some(_) => "--output: expected an .svg or .png file",
    };
    Err(Issue::whole(format!("{problem}, found {}", file.display())))
}

/// The link of the screen that the flags select.
fn shown_link(args: &Render, link: &Link, times: &RenderTimes) -> Link {
    let mut view = View { is_embed: false, ..View::read(&link.view) };
    if args.figure.is_some() {
        let figure = args.figure.clone();
        view = View { figure, weak_points: None, pictures: Pictures::Figure, ..view };
    } else if args.chart.is_some() {
        let chart = args.chart.clone();
        view = View { chart, weak_points: None, pictures: Pictures::Charts, ..view };
    }
    // The page would otherwise open a lab at its introduction, which is another run.
    if link.lab.is_some() && view.step.is_none() {
        view.intro.get_or_insert(0);
    }
    Link { at: times.cursor, view: view.parameters(), ..link.clone() }
}

/// `None` if a run is truncated.
fn draw_stage(args: &Render, link: &Link, times: &RenderTimes) -> Result<Option<String>, Issues> {
    let stage = Stage::of(link, Venue::Lesson, &super::run::run_with_progress)?;
    if stage.is_truncated() {
        return Ok(None);
    }
    args.figure.as_deref().map(|id| stage.check_figure(id)).transpose()?;
    let times = if args.animate { stage.playback(times.range, FRAME_COUNT) } else { stage.still() };
    let widens = args.width.is_none() && !link.document.positions().is_empty();
    let framing = Framing {
        controls: &stage.controls(),
        is_figure_alone: !args.stage,
        width: args.width,
        widens,
    };
    let picture = Progress::spinner("drawing").finish_after(|| stage.picture(framing, &times))?;
    Ok(Some(
        picture.to_svg(theme(args, link), scale_to_fit(picture.size(), args.width, args.height)),
    ))
}

/// `None` if the run is truncated.
fn draw_figure(args: &Render, link: &Link, times: &RenderTimes) -> Result<Option<String>, Issues> {
    let run = super::run::run_with_progress(link)?;
    let draw = || Progress::spinner("drawing").finish_after(|| draw(args, link, &run, times));
    run.summary.truncated.is_none().then(draw).transpose()
}

fn theme(args: &Render, link: &Link) -> Option<Theme> {
    match args.theme.as_deref().or(link.shown("theme")) {
        Some("auto") => None,
        Some("dark") => Some(Theme::Dark),
        _ => Some(Theme::Light),
    }
}

fn resolve_times(args: &Render, link: &Link) -> Result<RenderTimes, Issues> {
    let scenario = link.document.scenario()?;
    let end = scenario.duration.as_secs();
    let checked_time =
        |flag: &str, time: Option<Span>, (min, max): (f64, f64)| match time.map(Span::as_secs) {
            Some(time) if !(min..=max).contains(&time) => Err(Issue::whole(format!(
                "{flag}: expected a time from {min}s to {max}s, found {time}s"
            ))),
            time => Ok(time),
        };
    let window = link.window().filter(|_| args.animate).unwrap_or((0.0, end));
    let from = checked_time("--from", args.from, (0.0, end))?.unwrap_or(window.0);
    let to = checked_time("--to", args.to, (0.0, end))?.unwrap_or(window.1.min(end));
    if from >= to {
        return Err(
            Issue::whole(format!("--from: expected a time before {to}s, found {from}s")).into()
        );
    }
    let cursor = checked_time("--at", args.at, (from, to))?.or(link.at.map(|at| at.min(end)));
    Ok(RenderTimes { cursor, range: (from, to) })
}

fn draw(args: &Render, link: &Link, run: &Run, times: &RenderTimes) -> Result<String, Issues> {
    let scenario = link.document.scenario()?;
    let footer_height = if args.animate { FOOTER_HEIGHT } else { 0.0 };
    let height = args.height.map(|height| height - footer_height);
    let mut renderer = Renderer::new(&link.document, run, args.width, height)?;
    let LinkedScreen { screen, finding, .. } = linked_screen(args, link, run)?;
    renderer.show_diagnosis(&finding);
    let subject = choose_picture(args, link, run, &screen);
    let clip = &finding.clip;
    let still_time = times.cursor.unwrap_or(clip.still).clamp(times.range.0, times.range.1);
    let scene_at = |at: Option<f64>| match subject {
        PictureChoice::Figure(id) => {
            let at = at.unwrap_or(still_time);
            renderer.figure_for(&clip.query(id, at, args.animate), at)
        }
        PictureChoice::Chart(id) => renderer.chart(id, at),
    };
    let (frames, still_index) = if args.animate {
        let speed = clip.slow_down(speed_profile(link, &scenario, run), run.summary.duration);
        let mut frame_times = speed.instants(times.range, FRAME_COUNT);
        let still_index = frame_times.partition_point(|at| *at < still_time).min(FRAME_COUNT - 1);
        frame_times[still_index] = still_time;
        let frame_at = |at| Ok(with_timestamp(scene_at(Some(at))?, at));
        (frame_times.into_iter().map(frame_at).collect::<Result<_, Issue>>()?, still_index)
    } else {
        // A chart has a cursor only if a time is stated.
        let step_time = linked_step(link).and_then(|(_, step)| step.at);
        (vec![scene_at(times.cursor.or(step_time.and(Some(still_time))))?], 0)
    };
    let size = (frames[still_index].width, frames[still_index].height);
    Ok(svg::file(
        &frames,
        still_index,
        theme(args, link),
        scale_to_fit(size, args.width, args.height),
    ))
}

/// The screen that an embed would show for this link's run.
fn linked_screen(args: &Render, link: &Link, run: &Run) -> Result<LinkedScreen, Issues> {
    let mut link = link.clone();
    link.view.retain(|(name, id)| name != "figure" || WeakPointFigure::named(id).is_none());
    link.view.insert(0, ("embed".to_owned(), "1".to_owned()));
    if let Some(figure) = &args.figure {
        link.view.insert(0, ("figure".to_owned(), figure.clone()));
    }
    let side = Side { name: "", document: &link.document, seed: link.seed, run };
    LinkedScreen::of(&link, &[side], RaceKind::Authors, Venue::Lesson)
}

/// Chooses the picture to draw. Flags override the link, which overrides the lesson.
fn choose_picture<'a>(
    args: &'a Render,
    link: &'a Link,
    run: &'a Run,
    screen: &'a Screen,
) -> PictureChoice<'a> {
    let view = link.shown("view");
    let first_chart = run.summary.charts.first().filter(|_| view == Some("charts"));
    let choices = [
        args.chart.as_deref().map(PictureChoice::Chart),
        args.figure.as_deref().map(PictureChoice::Figure),
        link.shown("chart").map(PictureChoice::Chart),
        first_chart.map(|chart| PictureChoice::Chart(&chart.id)),
        link.shown("figure").map(PictureChoice::Figure),
        (view != Some("diagram")).then_some(PictureChoice::Figure(&screen.figure)),
    ];
    choices.into_iter().flatten().next().unwrap_or(PictureChoice::Figure(DIAGRAM))
}

/// Computes the animation's playback speed. Playback slows down at the story's cues if the scenario and seed are unchanged, and otherwise at the run's
/// own events.
fn speed_profile(link: &Link, scenario: &Scenario, run: &Run) -> SpeedProfile {
    let is_unchanged = link.seed == DEFAULT_SEED && link.document.value() == link.original.value();
    let cues = scenario.story.cues.iter().filter(|_| is_unchanged);
    let mut cue_timings: Vec<_> =
        cues.map(|cue| (cue.at.as_secs(), cue.lasts.map_or(0.0, Span::as_secs))).collect();
    if cue_timings.is_empty() {
        let mut summary = run.summary.clone();
        narration::add(&mut summary, &run.plan, &run.recording);
        cue_timings
            .extend(narration::cues(&summary).iter().map(|cue| (cue.from, cue.to - cue.from)));
    }
    let cues: Vec<_> = cue_timings.iter().map(|event| (event.0, String::new())).collect();
    SpeedProfile::new(run.summary.duration, &cues, &cue_timings)
}
