//! The timeline figure: a lane for each retrying client or for each replica, below a histogram of the requests.

mod replicas;
mod retries;

use netsplit_engine::plan::Plan;

use super::{FigureFamily, Subject};
use crate::replay::retries::RepeatKind;

pub(super) const FAMILY: FigureFamily = FigureFamily {
    id_prefix: "timeline",
    subjects,
    build_source: |plan, recording, subject| match subject.index {
        0 => Box::new(replicas::ReplicaTimeline::new(plan, recording)),
        _ => Box::new(retries::RetryTimeline::new(plan, recording)),
    },
};

/// The maximum number of lanes, and of histogram bars.
const MAX_LANES: usize = 12;
const HISTOGRAM_BINS: usize = 120;

fn subjects(plan: &Plan) -> Vec<Subject> {
    let has_retries =
        (0..plan.shape.routes.len()).any(|route| RepeatKind::for_route(plan, route).is_some());
    let variants = [("replicas", "Replicas over time"), ("retries", "Retries over time")];
    let variant_count = usize::from(super::has_clients(plan)) * (1 + usize::from(has_retries));
    let subjects = variants.into_iter().zip(0..).take(variant_count);
    subjects
        .map(|((name, title), index)| Subject {
            name: name.to_owned(),
            title: title.to_owned(),
            index,
        })
        .collect()
}

/// Adds an event to the histogram bin at `x`, a fraction of the time axis.
fn add_to_histogram(histogram: &mut [(u32, u32)], x: f64, has_succeeded: bool) {
    let index = (x * histogram.len() as f64) as usize;
    if let Some(bin) = histogram.get_mut(index) {
        bin.0 += u32::from(has_succeeded);
        bin.1 += u32::from(!has_succeeded);
    }
}

fn peak_count(histogram: &[(u32, u32)]) -> u32 {
    histogram.iter().map(|bin| bin.0 + bin.1).max().unwrap_or(0)
}
