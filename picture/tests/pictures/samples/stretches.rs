//! Synthetic time ranges of a run: operations, messages between processes, and states over time.

use netsplit_analysis::views::{
    Bar, CausalRelation, CausalSelection, DeliveryStatus, Lane, MessageArrow, Operations,
    ProcessEvent, SpaceTime, StatusSpan,
};
use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::status::Status;
use netsplit_base::summary::Evidence;
use netsplit_picture::operations::{self, Highlight};
use netsplit_picture::scene::Scene;
use netsplit_picture::time_range::TimeRangeOptions;
use netsplit_picture::{space_time, state_timelines};

use super::series::faults;
use super::system::Rng;
use super::systems::chain;

/// Verdict evidence that cites one process.
pub(crate) fn process_evidence() -> Evidence {
    Evidence { at: 12.5, requests: Vec::new(), processes: vec![3], says: String::new() }
}

/// Every picture of a time range, by name.
pub(crate) fn time_range_scenes() -> Vec<(&'static str, Scene)> {
    let faults = faults();
    let wide_options = TimeRangeOptions {
        width: 860.0,
        from: 12.4,
        to: 12.6,
        cursor: Some(12.43),
        faults: &faults,
        interactive: false,
    };
    let phone_options = TimeRangeOptions { width: 390.0, interactive: true, ..wide_options };
    let history = operations();
    let evidence_ids = [7, 9];
    let no_highlight = Highlight::default();
    let highlight = Highlight { evidence: &evidence_ids, chosen: Some(3) };
    let topology = chain().topology;
    let unselected = space_time(false);
    let with_selection = space_time(true);
    let with_histogram = SpaceTime {
        traffic: (0..120).map(|part| (part * 37 % 23) * u32::from(part / 40 != 1)).collect(),
        ..space_time(false)
    };
    let evidence = process_evidence();
    let draw_space_time =
        |diagram, options| space_time::draw(&topology, diagram, Some(&evidence), options);
    let states = state_timeline();
    let draw_states = |width| state_timelines::draw(&states, width, 30.0, &faults, Some(12.43));
    vec![
        ("operations", operations::draw(&history, no_highlight, &wide_options)),
        ("operations-proof", operations::draw(&history, highlight, &wide_options)),
        ("operations-phone", operations::draw(&history, highlight, &phone_options)),
        ("space-time", draw_space_time(&unselected, &wide_options)),
        ("space-time-chosen", draw_space_time(&with_selection, &wide_options)),
        ("space-time-counted", draw_space_time(&with_histogram, &wide_options)),
        ("space-time-phone", draw_space_time(&unselected, &phone_options)),
        ("state_timelines", draw_states(860.0)),
        ("state_timelines-phone", draw_states(390.0)),
    ]
}

/// Three users and two lanes of anonymous clients, with every outcome.
pub(crate) fn operations() -> Operations {
    let mut rng = Rng(17);
    let mut request = 0;
    let mut lane = |node: &str, user: Option<u32>| {
        let mut at = 12.38 + 0.02 * rng.next_fraction();
        let mut bars = Vec::new();
        while at < 12.62 {
            request += 1;
            let duration = 0.004 + 0.04 * rng.next_fraction();
            let bar = bar(request, at, duration);
            // No operation can follow an incomplete one in its lane.
            at = bar.to.unwrap_or(f64::INFINITY) + 0.01 * rng.next_fraction();
            bars.push(bar);
        }
        let node = node.to_owned();
        Lane { node, user, bars }
    };
    let lanes = vec![
        lane("users", Some(1)),
        lane("users", Some(2)),
        lane("users", Some(3)),
        lane("a name of a client that is long", None),
        lane("a name of a client that is long", None),
    ];
    Operations { from: 12.4, to: 12.6, lanes, total: 40, ..Operations::default() }
}

fn bar(request: u32, from: f64, duration: f64) -> Bar {
    let key = request % 3;
    let (label, tone, open) = match request % 5 {
        0 => (format!("w k{key}={}", request * 37), Tone::Good, false),
        1 => (format!("r k{key}: none"), Tone::Plain, false),
        2 => (format!("w k{key}={request}"), Tone::Bad, true),
        3 => (format!("r k{key}: {}", request * 1000), Tone::Plain, false),
        _ => (format!("r k{key}"), Tone::Bad, false),
    };
    let is_complete = !request.is_multiple_of(11);
    Bar {
        request,
        key,
        from,
        to: is_complete.then_some(from + duration),
        open: open || !is_complete,
        says: format!("Request {request}: {label}"),
        label,
        tone: if is_complete { tone } else { Tone::Busy },
    }
}

/// Messages along a chain of processes, with every delivery outcome.
pub(crate) fn space_time(has_selection: bool) -> SpaceTime {
    let mut rng = Rng(23);
    let kinds = {
        use netsplit_engine::vocabulary::MessageKind as Kind;
        [
            Kind::Read,
            Kind::Success,
            Kind::Write,
            Kind::Failure,
            Kind::Granted,
            Kind::Heartbeat,
            Kind::Entries,
        ]
    };
    let tie = |number: u32| match number {
        _ if !has_selection => CausalRelation::Apart,
        12 => CausalRelation::Chosen,
        0..12 => CausalRelation::Past,
        20..30 => CausalRelation::Future,
        _ => CausalRelation::Apart,
    };
    let messages = (0..40).map(|number| {
        let sent = 12.39 + 0.21 * f64::from(number) / 40.0;
        let at = sent + 0.002 + 0.02 * rng.next_fraction();
        let from = rng.next_below(6) as u32;
        MessageArrow {
            number,
            from,
            to: (from + 1 + rng.next_below(4) as u32) % 6,
            sent,
            fate: match number % 8 {
                3 => DeliveryStatus::Lost { at },
                5 => DeliveryStatus::Lost { at: sent },
                7 => DeliveryStatus::Flying { until: at + 1.0 },
                _ => DeliveryStatus::Received { at },
            },
            kind: kinds[number as usize % kinds.len()],
            request: Some(number),
            says: format!("message {number}"),
            tie: tie(number),
        }
    });
    let tones = [Tone::Plain, Tone::Good, Tone::Busy, Tone::Bad];
    let events = (50..70).map(|number| ProcessEvent {
        number,
        at: 12.4 + 0.2 * f64::from(number - 50) / 20.0,
        process: number % 6,
        says: format!("leads term {number}"),
        tone: tones[number as usize % 4],
        tie: tie(number),
    });
    SpaceTime {
        from: 12.4,
        to: 12.6,
        messages: messages.collect(),
        traffic: Vec::new(),
        events: events.collect(),
        statuses: status_spans(),
        chosen: has_selection.then(|| CausalSelection {
            number: 12,
            at: 12.45,
            says: "message 12".to_owned(),
            ties: String::new(),
        }),
        notes: Vec::new(),
    }
}

/// Three status spans: one that began before the time range, one within it, and one that has ended.
fn status_spans() -> Vec<StatusSpan> {
    let status = |process, from, to, status| StatusSpan { process, from, to, status };
    vec![
        status(2, 8.0, 12.5, Status::Crashed),
        status(3, 12.55, 12.57, Status::Paused),
        status(4, 1.0, 2.0, Status::Crashed),
    ]
}

/// A state timeline with three rows, which uses every tone.
pub(crate) fn state_timeline() -> StateTimeline {
    let tones = [Tone::Plain, Tone::Good, Tone::Busy, Tone::Bad];
    let row = |index: u32| StateTimelineRow {
        label: format!("app/{} to a store with a long name", index + 1),
        spans: (0..4)
            .map(|span| StateTimelineSpan {
                from: f64::from(span * 7 + index),
                to: f64::from(span * 7 + index + 3 + span),
                says: format!("leader of term {span}"),
                tone: tones[(span + index) as usize % 4],
            })
            .collect(),
    };
    StateTimeline {
        id: "states".to_owned(),
        title: "States".to_owned(),
        definition: "Made up.".to_owned(),
        rows: (0..3).map(row).collect(),
    }
}
