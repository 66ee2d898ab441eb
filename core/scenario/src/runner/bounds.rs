//! Finds the SLO thresholds that probably do not mean what they say: a number without its unit, or a percentage beyond 100 %.
//!
//! Such an SLO is refused when it is typed. A stored scenario still opens, so the planner accepts it.

use netsplit_base::params::{Ratio, shorten};
use netsplit_base::result_names::COMPARISON_SIGNS;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Slo, max_ratio};

use super::catalogue;

/// Says why the threshold of the SLO `want` is ambiguous, and what to write instead. `goal` is the parsed SLO.
///
/// Returns `None` if it has only one plausible reading, as zero, a count and `availability >= 0.999` do.
pub fn ambiguous_bound(want: &str, goal: &Slo) -> Option<String> {
    let Slo::Metric { id, .. } = goal else {
        return None;
    };
    let want = want.trim();
    // The parsed bound of `error_rate` is that of the availability, so the text decides.
    let threshold = want.rsplit(COMPARISON_SIGNS).next()?.trim_start();
    let condition = &want[..want.len() - threshold.len()];
    let number = threshold.parse::<f64>().ok();
    let is_in_range = |ratio: &Ratio| ratio.0 <= max_ratio(id);
    let (problem, mut thresholds) = match (catalogue().unit_of(id)?, number) {
        (_, Some(number)) if number <= 0.0 => return None,
        (Unit::Seconds, Some(number)) => {
            ("has no unit", vec![format!("{number}ms"), format!("{number}s")])
        }
        (Unit::Share, Some(number)) if number > 1.0 || condition.contains(['<', '≤']) => {
            let readings = [Ratio(number / 100.0), Ratio(number)].into_iter().filter(is_in_range);
            ("has no unit", readings.map(|ratio| ratio.to_string()).collect())
        }
        (Unit::Share, None) if !is_in_range(&threshold.parse().ok()?) => {
            ("is above 100%", Vec::new())
        }
        _ => return None,
    };
    let mut advice = "write";
    if thresholds.is_empty() {
        advice = "write a percentage from 0% to 100%, such as";
        thresholds.push(if condition.contains(['<', '≤']) { "1%" } else { "99.9%" }.to_owned());
    }
    let lines: Vec<_> = thresholds.iter().map(|text| format!("`{condition}{text}`")).collect();
    Some(format!(
        "The threshold of \"{}\" {problem}; {advice} {}.",
        shorten(want),
        lines.join(" or ")
    ))
}
