//! Playback slows down at the moment that a written text describes, and rests there on the paused picture.

use netsplit_replay::figures::drawing::{Drawing, Style};
use netsplit_session::finding::Finder;
use netsplit_session::finding::clip::Clip;
use netsplit_session::session::{Outline, Rest, SpeedProfile};
use serde_json::json;

use super::findings::{Screen, custom_design};

const FRAMES_PER_SECOND: usize = 24;

/// How the playback of a loop misses the instants at which it should rest. `draw` takes an instant and whether the figure plays.
pub(super) fn problems(
    clip: &Clip,
    outline: &Outline,
    mut draw: impl FnMut(f64, bool) -> Drawing,
) -> Vec<String> {
    let rests = clip.rests();
    let Some(first) = rests.first() else {
        return vec!["playback does not rest".to_owned()];
    };
    let speed = clip.speed(outline);
    let frame_distance = SpeedProfile::default_speed(outline.duration) / FRAMES_PER_SECOND as f64;
    let moving_count = (speed.distance(clip.range.0, clip.range.1) / frame_distance) as usize;
    let resting_seconds: f64 = rests.iter().map(|rest| rest.seconds).sum();
    let resting_count = (resting_seconds * FRAMES_PER_SECOND as f64).ceil() as usize;
    let times = speed.instants(clip.range, moving_count + resting_count + 2);
    let opening_time = clip.opening_time(outline);
    let lead_in_frames = speed.distance(opening_time, first.at) / frame_distance;
    let is_drawn_whole = !draw(first.at, true).lanes.is_empty() && opening_time == clip.range.0;
    let mut checks = vec![(
        is_drawn_whole || (0.0..2.0 * FRAMES_PER_SECOND as f64).contains(&lead_in_frames),
        "an opening would not reach the rest within two seconds",
    )];
    for Rest { at, .. } in rests {
        let resting = draw(at, true);
        let paused = draw(if clip.beats().is_empty() { clip.still } else { at }, false);
        let frame_count = times.iter().filter(|time| time.total_cmp(&at).is_eq()).count();
        checks.extend([
            (frame_count >= 2 * FRAMES_PER_SECOND, "the rest is shorter than two seconds"),
            (
                speed.advance(at - 1e-9, frame_distance) - at < frame_distance / 3.0,
                "playback does not slow down",
            ),
            (resting == paused, "the rest does not show the paused picture"),
            (
                clip.is_off_topic(&resting, at, true) == clip.hides_callouts(at),
                "the rest hides its own callout",
            ),
        ]);
    }
    checks.iter().filter(|(holds, _)| !holds).map(|(_, problem)| (*problem).to_owned()).collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_snapshot_is_labelled_while_its_step_plays() {
    let screen = Screen::of_answer("raft-replication", 6);
    let is_labelled =
        |frame: &&Drawing| frame.tokens.iter().any(|token| token.label.text == "InstallSnapshot");
    assert!(screen.frames.iter().filter(is_labelled).count() >= screen.frames.len() / 6);
}

#[test]
fn a_step_shows_only_the_callout_of_its_moment() {
    let mut document = custom_design(json!({ "front": { "kind": "service" } }), "20/s", &[]);
    document.intervene(json!({ "fault": "crash", "target": "front", "at": "4s" }));
    for has_callout in [true, false] {
        let step =
            json!({ "says": "It is down.", "at": "3s", "moment": "4.5s", "callout": has_callout });
        document.set("story.tries", json!([step])).unwrap();
        let screen = Screen::of_step(&mut Finder::default(), &document, 0);
        let clip = &screen.finding.clip;
        assert_eq!((clip.range.0, clip.rests()), (3.0, vec![Rest { at: 4.5, seconds: 2.0 }]));
        assert_eq!(screen.rest_problems, [""; 0]);
        let healthy = &screen.frames[0];
        assert_eq!(healthy.callout.style, Style::Good);
        assert!(clip.is_off_topic(healthy, 3.0, true));
        assert_eq!(clip.is_off_topic(healthy, 3.0, false), !has_callout);
        assert_eq!(clip.is_off_topic(&screen.still_frame, 4.5, true), !has_callout);
    }
}
