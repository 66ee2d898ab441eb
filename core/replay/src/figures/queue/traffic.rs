//! The attempts on a route: their rate, their outcomes, and how many were retried.

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{RunSnapshot, TimeAxis};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use super::attempts::Attempts;
use super::latest::Latest;
use super::{Queue, source, text};
use crate::replay::retries::{RepeatKind, RetryWindow};

#[derive(Debug)]
pub(super) struct RouteTraffic {
    route: usize,
    repeat_kind: Option<RepeatKind>,
    /// The number of retries and hedges sent in each time bin. Empty if the trace is sampled.
    repeats_per_bin: Vec<u32>,
    /// The attempts that failed and were retried: the bin of the failure, and the time of the retry.
    retried_failures: Vec<(usize, Instant)>,
}

impl RouteTraffic {
    pub(super) fn new(plan: &Plan, recording: &Recording, attempts: &Attempts, route: u16) -> Self {
        let mut traffic = Self {
            route: route.into(),
            repeat_kind: RepeatKind::for_route(plan, route.into()),
            repeats_per_bin: Vec::new(),
            retried_failures: Vec::new(),
        };
        if traffic.repeat_kind.is_none() || plan.tracing.share < 1.0 {
            return traffic;
        }
        let course = TimeAxis::of(recording);
        traffic.repeats_per_bin = vec![0; course.bins()];
        let indexed = attempts.all.iter().enumerate();
        let route_attempts =
            indexed.filter(|(_, attempt)| attempt.route == route && !attempt.is_handshake());
        let mut latest = Latest::with_capacity(route_attempts.clone().count());
        for (index, attempt) in route_attempts {
            let previous_attempt =
                latest.insert((attempt.parent.unwrap_or(0) as u32, attempt.request, 0), index);
            if attempt.number > 1 {
                traffic.repeats_per_bin[course.bin_of(attempt.sent)] += 1;
                let previous_end = previous_attempt.map(|previous| attempts.all[previous].ended);
                if let Some(failed_at) = previous_end.filter(|ended| *ended <= attempt.sent) {
                    traffic.retried_failures.push((course.bin_of(failed_at), attempt.sent));
                }
            }
        }
        traffic
    }

    /// Adds the traffic up to an instant to the figure.
    pub(super) fn add_to_figure(&self, moment: &RunSnapshot<'_>, queue: &mut Queue) {
        let series = &moment.recording.routes[self.route];
        let bins = (moment.at.0 / moment.recording.bin.0.max(1)) as usize;
        let counts = series.ended.iter().zip(&series.failures).take(bins);
        queue.history =
            counts.map(|(ended, failed)| (ended.saturating_sub(*failed), *failed)).collect();
        queue.retried = vec![0; queue.history.len()];
        for (bin, _) in
            self.retried_failures.iter().take_while(|&&(_, retried_at)| retried_at <= moment.at)
        {
            if let Some(count) = queue.retried.get_mut(*bin) {
                *count = (*count + 1).min(series.failures[*bin]);
            }
        }
        queue.retry_label = self.repeat_kind.map_or("", |repeat| repeat.nouns().0).into();
        self.add_traffic_labels(moment, queue);
    }

    fn add_traffic_labels(&self, moment: &RunSnapshot<'_>, queue: &mut Queue) {
        let series = &moment.recording.routes[self.route];
        let time_bins = TimeAxis::of(moment.recording);
        let (from, to) = time_bins.range_before(time_bins.before(moment.at));
        if to <= from {
            return;
        }
        let rate = |counts: &[u32]| source::recent_rate(moment, counts);
        let repeat_rate = rate(&self.repeats_per_bin);
        let failure_rate = rate(&series.failures);
        let repeat_clause = match self.repeat_kind.filter(|_| repeat_rate > 0.0) {
            Some(repeat) => {
                format!(", including {}", text::format_rate(repeat_rate, repeat.nouns().1))
            }
            None => String::new(),
        };
        let attempt_rate = text::format_rate(rate(&series.attempts), "attempts");
        let (from, to) = (from.as_secs(), to.as_secs());
        queue.traffic = format!("{attempt_rate}{repeat_clause} ({from}\u{2013}{to} s)");
        if failure_rate > 0.0 {
            let percent = (failure_rate / rate(&series.ended) * 100.0).max(1.0);
            let (request_clause, tone) = if RetryWindow::before(moment).all_succeeded {
                (", but no request did", Tone::Busy)
            } else {
                ("", Tone::Bad)
            };
            let text = format!("{percent:.0} % of attempts failed{request_clause}");
            queue.failures = Some((text, tone));
        }
    }
}
