//! The attempts on a route: their rate, their outcomes, and how many were retried.

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Course, Moment};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use super::attempts::Attempts;
use super::latest::Latest;
use super::{Queue, source, text};
use crate::replay::retries::{Repeat, Window};

#[derive(Debug)]
pub(super) struct Traffic {
    route: usize,
    repeat: Option<Repeat>,
    /// By bin: the retries and hedges that were sent. Empty if the trace is sampled.
    repeats: Vec<u32>,
    /// The attempts that failed and were retried: the bin of the failure, and the time of the retry.
    retried: Vec<(usize, Instant)>,
}

impl Traffic {
    pub(super) fn new(plan: &Plan, recording: &Recording, attempts: &Attempts, route: u16) -> Self {
        let mut traffic = Self {
            route: route.into(),
            repeat: Repeat::on(plan, route.into()),
            repeats: Vec::new(),
            retried: Vec::new(),
        };
        if traffic.repeat.is_none() || plan.tracing.share < 1.0 {
            return traffic;
        }
        let course = Course::of(recording);
        traffic.repeats = vec![0; course.bins()];
        let indexed = attempts.all.iter().enumerate();
        let on_route =
            indexed.filter(|(_, attempt)| attempt.route == route && !attempt.is_handshake());
        let mut latest = Latest::with_capacity(on_route.clone().count());
        for (index, attempt) in on_route {
            let before = latest.insert(
                (attempt.parent.unwrap_or(0) as u32, attempt.request, 0),
                index,
            );
            if attempt.number > 1 {
                traffic.repeats[course.bin_of(attempt.sent)] += 1;
                let ended = before.map(|before| attempts.all[before].ended);
                if let Some(failed) = ended.filter(|ended| *ended <= attempt.sent) {
                    traffic.retried.push((course.bin_of(failed), attempt.sent));
                }
            }
        }
        traffic
    }

    /// Adds the traffic up to an instant to the figure.
    pub(super) fn fill(&self, moment: &Moment<'_>, queue: &mut Queue) {
        let series = &moment.recording.routes[self.route];
        let bins = (moment.at.0 / moment.recording.bin.0.max(1)) as usize;
        let counts = series.ended.iter().zip(&series.failures).take(bins);
        queue.history = counts
            .map(|(ended, failed)| (ended.saturating_sub(*failed), *failed))
            .collect();
        queue.retried = vec![0; queue.history.len()];
        for (bin, _) in self
            .retried
            .iter()
            .take_while(|&&(_, retried_at)| retried_at <= moment.at)
        {
            if let Some(count) = queue.retried.get_mut(*bin) {
                *count = (*count + 1).min(series.failures[*bin]);
            }
        }
        queue.retry_label = self.repeat.map_or("", |repeat| repeat.nouns().0).into();
        self.describe(moment, queue);
    }

    fn describe(&self, moment: &Moment<'_>, queue: &mut Queue) {
        let series = &moment.recording.routes[self.route];
        let course = Course::of(moment.recording);
        let (from, to) = course.range_before(course.before(moment.at));
        if to <= from {
            return;
        }
        let rate = |counts: &[u32]| source::rate(moment, counts);
        let (repeats, failed) = (rate(&self.repeats), rate(&series.failures));
        let including = match self.repeat.filter(|_| repeats > 0.0) {
            Some(repeat) => format!(", including {}", text::rate(repeats, repeat.nouns().1)),
            None => String::new(),
        };
        let sent = text::rate(rate(&series.attempts), "attempts");
        let (from, to) = (from.as_secs(), to.as_secs());
        queue.traffic = format!("{sent}{including} ({from}\u{2013}{to} s)");
        if failed > 0.0 {
            let percent = (failed / rate(&series.ended) * 100.0).max(1.0);
            let (requests, tone) = if Window::before(moment).all_succeeded {
                (", but no request did", Tone::Busy)
            } else {
                ("", Tone::Bad)
            };
            let text = format!("{percent:.0} % of attempts failed{requests}");
            queue.failures = Some((text, tone));
        }
    }
}
