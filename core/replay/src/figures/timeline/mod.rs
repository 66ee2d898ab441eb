//! The timeline figure: a lane for each retrying client or for each replica, below a histogram of the requests.

mod replicas;
mod retries;

use netsplit_engine::plan::Plan;

use super::{Family, Subject};
use crate::replay::retries::Repeat;

pub(super) const FAMILY: Family = Family {
    word: "timeline",
    subjects,
    prepare: |plan, recording, subject| match subject.index {
        0 => Box::new(replicas::Replicas::new(plan, recording)),
        _ => Box::new(retries::Retries::new(plan, recording)),
    },
};

/// The maximum number of lanes, and of histogram bars.
const MAX_LANES: usize = 12;
const HISTOGRAM_BINS: usize = 120;

fn subjects(plan: &Plan) -> Vec<Subject> {
    let has_retries = (0..plan.shape.routes.len()).any(|route| Repeat::on(plan, route).is_some());
    let variants = [
        ("replicas", "Replicas over time"),
        ("retries", "Retries over time"),
    ];
    let count = usize::from(super::has_clients(plan)) * (1 + usize::from(has_retries));
    let subjects = variants.into_iter().zip(0..).take(count);
    subjects
        .map(|((name, title), index)| Subject {
            name: name.to_owned(),
            title: title.to_owned(),
            index,
        })
        .collect()
}

/// Adds an event to the histogram bin at `x`, a fraction of the time axis.
fn count(histogram: &mut [(u32, u32)], x: f64, has_succeeded: bool) {
    let index = (x * histogram.len() as f64) as usize;
    if let Some(bin) = histogram.get_mut(index) {
        bin.0 += u32::from(has_succeeded);
        bin.1 += u32::from(!has_succeeded);
    }
}

fn peak(histogram: &[(u32, u32)]) -> u32 {
    histogram.iter().map(|bin| bin.0 + bin.1).max().unwrap_or(0)
}
