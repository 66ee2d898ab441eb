//! Draws the pictures of Share.

use js_sys::Function;
use netsplit_base::params::Issues;
use netsplit_picture::poster::Poster;
use netsplit_picture::stage::drag::Drag;
use netsplit_picture::stage::panel::run_link;
use netsplit_picture::stage::picture::Framing;
use netsplit_picture::stage::{Runner, Stage};
use netsplit_picture::theme::Theme;
use netsplit_session::screen::lesson::Venue;
use netsplit_session::session::source_link;
use netsplit_worker::picture::{Film, Motion, PictureRequest};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

const PLAYBACK_FRAMES: usize = 80;

/// Delays in hundredths of a second: of a frame of playback, of a drag over a whole range, and of a rest.
const FRAME_DELAY: u16 = 10;
const SWEEP_DELAY: u16 = 400;
const REST_DELAY: u16 = 150;

/// Answers a [`PictureRequest`] with a [`Film`], and calls `on_run` after each run.
///
/// # Errors
/// If the screen has no picture.
#[wasm_bindgen(js_name = drawPicture, skip_typescript)]
pub fn draw_picture(request: &str, on_run: &Function) -> Result<String, String> {
    let request = serde_json::from_str(request).map_err(|error| error.to_string())?;
    let film =
        draw(&request, &|link| run_link(link).inspect(|_| drop(on_run.call0(&JsValue::NULL))));
    serde_json::to_string(&film.map_err(|issues| issues.to_string())?)
        .map_err(|error| error.to_string())
}

fn draw(
    PictureRequest { source, options }: &PictureRequest,
    runner: Runner<'_>,
) -> Result<Film, Issues> {
    let link = source_link(source)?;
    // A link that does not open falls back to the first lab.
    Issues(link.problems.clone()).or(())?;
    let Some(options) = options else {
        return Ok(Film { frames: Poster::still(&link, runner)?.into(), ..Film::default() });
    };
    let stage = Stage::of(&link, Venue::Lesson, runner)?;
    let framing = Framing {
        controls: &options.controls,
        is_figure_alone: options.is_figure_alone,
        width: None,
        widens: true,
    };
    let theme = if options.is_dark { Theme::Dark } else { Theme::Light };
    let times = match &options.motion {
        Motion::Still => stage.still(),
        Motion::Playback(from, to) => stage.playback((*from, *to), PLAYBACK_FRAMES),
        Motion::Drag(control) => {
            let Drag { pictures, start, skipped } = stage.drag(control, framing, runner)?;
            let frames = pictures.iter().flat_map(|picture| picture.frames(theme)).collect();
            return Ok(Film {
                size: pictures[0].size(),
                frames,
                sequence: there_and_back(start, pictures.len() - 1),
                skipped,
            });
        }
    };
    let picture = stage.picture(framing, &times)?;
    let frames: Vec<_> = picture.frames(theme).collect();
    let delay = |index| if index + 1 == frames.len() { REST_DELAY } else { FRAME_DELAY };
    let sequence = (0..frames.len()).map(|index| (index, delay(index))).collect();
    Ok(Film { size: picture.size(), frames, sequence, skipped: Vec::new() })
}

/// A loop over both ends of a slider. It begins at `start`, because a viewer that plays no animation shows the first frame.
fn there_and_back(start: usize, last: usize) -> Vec<(usize, u16)> {
    let step = (SWEEP_DELAY / last as u16).clamp(FRAME_DELAY, REST_DELAY);
    let delay = |index| if index == 0 || index == last { REST_DELAY } else { step };
    let mut sequence: Vec<_> =
        (0..last).chain((1..=last).rev()).map(|index| (index, delay(index))).collect();
    sequence.rotate_left(start);
    sequence[0].1 = REST_DELAY;
    sequence
}

#[cfg(test)]
mod tests {
    use netsplit_labs::link::Link;
    use netsplit_session::session::Source;
    use netsplit_worker::picture::PictureOptions;

    use super::*;

    #[test]
    fn each_frame_of_a_drag_has_the_number_of_its_own_run() {
        let query =
            |attempts| format!("lab=start&rate=20/s&tiles=amplification&attempts={attempts}");
        let source = Source::link(&query(2), "");
        let slider = source.open().unwrap().first.0.control("attempts").unwrap().clone();
        let options = PictureOptions {
            controls: Vec::new(),
            is_figure_alone: false,
            is_dark: false,
            motion: Motion::Drag(Box::new(slider)),
        };
        let film = draw(&PictureRequest { source, options: Some(options) }, &run_link).unwrap();
        for (attempts, frame) in (1..).zip(&film.frames) {
            let run = run_link(&Link::open(&query(attempts), "")).unwrap();
            let metric = run.summary.metric("amplification").unwrap();
            for text in [metric.unit.parts(metric.value.unwrap()).0, attempts.to_string()] {
                assert!(frame.contains(&format!(">{text}</tspan>")), "{text}");
            }
            assert!(frame.contains(&format!("viewBox=\"0 0 {} {}\"", film.size.0, film.size.1)));
        }
        let order: Vec<_> = film.sequence.iter().map(|(index, _)| *index).collect();
        assert_eq!(
            (order[0], order[order.len() - 1], order.len()),
            (1, 0, 2 * film.frames.len() - 2)
        );
    }
}
