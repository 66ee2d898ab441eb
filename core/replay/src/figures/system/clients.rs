//! The card of a client: its load, and how its latest requests fared.

use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Course, Moment};

use super::cards::CardBuilder;
use super::requests::DominantHarm;
use crate::figures::drawing::{Content, Style};
use crate::figures::queue::source::recent_rate;
use crate::replay::retries::RepeatKind;

/// The percentage of retries and hedges in the attempt rate on a client's card.
pub(super) fn retry_percent(moment: &Moment<'_>, client: usize) -> u32 {
    let (recording, course) = (moment.recording, Course::of(moment.recording));
    let route = moment.plan.shape.client_routes[client].map(usize::from);
    let Some(route) = route.filter(|route| RepeatKind::for_route(moment.plan, *route).is_some())
    else {
        return 0;
    };
    let (from, to) = course.range_before(course.before(moment.at));
    let attempts = recent_rate(moment, &recording.routes[route].attempts) * (to - from).as_secs();
    if attempts < 10.0 || recording.sampled > 0 {
        return 0;
    }
    let [first, last] = [from, to].map(|at| {
        recording
            .operations
            .partition_point(|request| request.arrived < at)
    });
    let requests = recording.operations[first..last]
        .iter()
        .filter(|request| usize::from(request.client) == client);
    (100.0 - 100.0 * requests.count() as f64 / attempts).round() as u32
}

impl CardBuilder<'_> {
    pub(super) fn show_client(&mut self) {
        let (moment, requests, node) = (self.moment, &self.system.requests, self.vertex.node);
        let tally = requests.recent_tally(node, self.system.recent_time_range(moment));
        if let Some(DominantHarm { percent, label, .. }) = tally.dominant_harm() {
            self.add_note(label.style, format!("{percent} % {}", label.text));
        }
        if let retries @ 25.. = retry_percent(moment, node) {
            self.add_note(Style::Repeat, format!("{retries} % are retries"));
        }
        if let Some(count) = tally.notable_overdue_count() {
            self.add_note(Style::Waiting, format!("{count} overdue"));
        }
        if let Some(route) = moment.plan.shape.client_routes[node] {
            let attempts = recent_rate(
                moment,
                &moment.recording.routes[usize::from(route)].attempts,
            );
            if attempts >= 1.0 {
                self.card.tag = Style::Plain.label(format!("{attempts:.0}/s"));
            }
        }
        if let Some(latency) = tally.mean_latency().filter(|_| self.card.notes.is_empty()) {
            let text = format!("avg {}", Unit::Seconds.print(latency));
            match requests
                .initial_mean_latency(node)
                .filter(|first| latency > 3.0 * first)
            {
                Some(first) => self.add_note(
                    Style::Waiting,
                    format!("{text}, was {}", Unit::Seconds.print(first)),
                ),
                None => self.add_note(Style::Plain, text),
            }
        }
        (self.row.content, self.row.chips) = (Content::Outcomes, tally.representative_outcomes());
    }
}
