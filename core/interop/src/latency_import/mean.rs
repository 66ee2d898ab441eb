//! Compares a fitted distribution's mean with the mean in the report. The mean matters because it determines a simulated service's utilisation.

use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;

use super::fit::Point;

/// The largest relative difference between the two means that gets no note.
const TOLERANCE: f64 = 0.1;

/// Returns a note if the means differ. Where possible, the note suggests a distribution that has the same percentiles and the stated mean.
pub(super) fn mismatch_note(fit: &Distribution, stated_mean: Span) -> Option<String> {
    let (Distribution::Quantiles(points), fitted_mean, stated_mean) =
        (fit, fit.mean()?, stated_mean.as_secs())
    else {
        return None;
    };
    if (fitted_mean - stated_mean).abs() <= TOLERANCE * stated_mean {
        return None;
    }
    let advice = match with_mean(points, stated_mean) {
        Some(adjusted) => format!("To keep both the mean and the percentiles, use {adjusted}"),
        None => "Import the raw samples for a closer fit.".to_owned(),
    };
    let [stated_mean, fitted_mean] =
        [stated_mean, fitted_mean].map(|mean| Unit::Seconds.print(mean));
    Some(format!(
        "The input states a mean of {stated_mean}, but linear interpolation between its percentiles gives {fitted_mean}. {advice}"
    ))
}

/// Adjusts the distribution to have `mean` by inserting one point into each linear segment. A point at `1 - rise` of the segment's width and `rise` of
/// its height moves the segment's mean to `rise` of its height.
fn with_mean(points: &[Point], mean: f64) -> Option<Distribution> {
    let mean_bound = |segment_end: usize| {
        points
            .windows(2)
            .map(|pair| (pair[1].0 - pair[0].0) * pair[segment_end].1.as_secs())
            .sum::<f64>()
    };
    let rise = ((mean - mean_bound(0)) / (mean_bound(1) - mean_bound(0)) * 1000.0).round() / 1000.0;
    if !(0.001..1.0).contains(&rise) {
        return None;
    }
    let mut adjusted_points = vec![points[0]];
    for pair in points.windows(2) {
        let [(from, low), (to, high)] = [pair[0], pair[1]];
        adjusted_points
            .extend([(to - rise * (to - from), low + (high - low).scaled(rise)), pair[1]]);
    }
    Some(Distribution::Quantiles(adjusted_points)).filter(|adjusted| adjusted.check().is_ok())
}
