//! Parameter spaces: the values of `--over NAME=VALUES`, and their Cartesian product.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::part_slider::PartSlider;
use serde::{Deserialize, Serialize};

/// Maximum number of values in a range.
const MAX_VALUES: u32 = 10_000;

/// Maximum number of designs in a space.
const MAX_DESIGNS: u32 = 100_000;

/// Maximum number of designs for the optimizer. Each needs at least one run.
pub(super) const MAX_OPTIMIZED_DESIGNS: u32 = 10_000;

/// An integer range narrower than this yields every integer instead of a sample.
const MIN_SAMPLED_WIDTH: f64 = 20.0;

/// Number of values in a sampled range.
const SAMPLE_COUNT: f64 = 10.0;

/// A parameter and the values to try.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Axis {
    /// The parameter to vary: the name of a control (a lab's slider or switch), or a dotted path in the scenario.
    pub name: String,
    /// The values to try, in order, as text such as `100ms`.
    pub values: Vec<String>,
}

impl Axis {
    /// An axis with the given values.
    pub fn new(name: impl Into<String>, values: Vec<String>) -> Self {
        let name = name.into();
        Self { name, values }
    }

    /// Parses a list (`a=1,2,5`), a range (`a=1..40`) or a range with a step (`a=100ms..900ms:200ms`).
    ///
    /// If any list value contains a comma, write every value as a JSON string. Without a step, a range of plain integers yields every
    /// integer. So does a short range with a unit, such as `1ms..20ms` (up to 20 values). Any other range yields ten evenly spaced points.
    ///
    /// # Errors
    /// If `text` is malformed, or a range has more than 10,000 values.
    pub fn parse(text: &str) -> Result<Self, String> {
        Self::parse_with(text, false)
    }

    /// Like [`Self::parse`], but a unitless integer range with no step and more than 20 values, such as `a=1..40`, is also sampled at ten
    /// points.
    ///
    /// # Errors
    /// The same as for [`Self::parse`].
    pub fn parse_sampled(text: &str) -> Result<Self, String> {
        Self::parse_with(text, true)
    }

    fn parse_with(text: &str, sample_integers: bool) -> Result<Self, String> {
        let setting = text.split_once('=');
        let Some((name, values)) = setting.filter(|(name, _)| !name.trim().is_empty()) else {
            return Err("expected NAME=VALUE, such as rate=400/s".to_owned());
        };
        let quoted_values = serde_json::from_str::<Vec<String>>(&format!("[{values}]"));
        let mut values = match (quoted_values, values.split_once("..")) {
            (Ok(quoted), _) if !quoted.is_empty() => quoted,
            (_, Some((from, to))) if from.trim().starts_with('$') => {
                let amounts = expand_range(&from.replace('$', ""), &to.replace('$', ""), true)?;
                amounts.iter().map(|amount| format!("${amount}")).collect()
            }
            (_, Some((from, to))) => expand_range(from, to, sample_integers)?,
            (_, None) if values.split(',').any(has_open_parenthesis) => {
                let problem = r#"expected a list of values, found an unclosed parenthesis; if values contain commas, quote every value, as in "exp(5ms)","uniform(1ms, 9ms)""#;
                return Err(problem.to_owned());
            }
            (_, None) => values.split(',').map(str::to_owned).collect(),
        };
        // A repeated value would count each of its seeds twice.
        let mut seen = SortedSet::new();
        values.retain(|value| seen.insert(value.clone()));
        Ok(Self::new(name.trim(), values))
    }
}

fn has_open_parenthesis(text: &str) -> bool {
    text.matches('(').count() > text.matches(')').count()
}

/// The values between two bounds with the same unit. The upper bound may be followed by `:STEP`.
fn expand_range(from: &str, to: &str, sample_integers: bool) -> Result<Vec<String>, String> {
    let range_error =
        "expected an ascending range with the same unit at both ends, such as 100/s..500/s";
    let (to, step) = to.split_once(':').map_or((to, None), |(to, step)| (to, Some(step)));
    let (from, unit) = parse_quantity(from);
    let (to, to_unit) = parse_quantity(to);
    let (Some(from), Some(to), true) = (from, to, unit == to_unit) else {
        return Err(range_error.to_owned());
    };
    let length = to - from;
    if !length.is_finite() || length < 0.0 {
        return Err(range_error.to_owned());
    }
    if length == 0.0 {
        return Ok(vec![format!("{from}{unit}")]);
    }
    let has_integer_bounds = from.fract() == 0.0 && to.fract() == 0.0;
    let is_exhaustive = length < MIN_SAMPLED_WIDTH || (unit.is_empty() && !sample_integers);
    let (step, scale) = match step.map(parse_quantity) {
        Some((Some(step), step_unit))
            if step > 0.0 && (step_unit == unit || step_unit.is_empty()) =>
        {
            (step, 1e9)
        }
        Some(_) => {
            let step_error =
                "expected a positive step in the unit of the range, such as 100ms..900ms:200ms";
            return Err(step_error.to_owned());
        }
        None if has_integer_bounds && is_exhaustive => (1.0, 1.0),
        None => (length / (SAMPLE_COUNT - 1.0), if has_integer_bounds { 1.0 } else { 1e4 }),
    };
    // Rounding may leave the quotient just short of a whole number.
    let steps = (length / step + 1e-9).floor();
    if steps >= f64::from(MAX_VALUES) {
        return Err(format!(
            "expected at most {MAX_VALUES} values, found {}; add a larger step, such as 1000..50000:1000",
            steps + 1.0
        ));
    }
    let value = |index: u32| ((from + step * f64::from(index)) * scale).round() / scale;
    let mut values: Vec<_> =
        (0..=steps as u32).map(|index| format!("{}{unit}", value(index))).collect();
    values.dedup();
    Ok(values)
}

/// Splits `text` into a number and its unit.
fn parse_quantity(text: &str) -> (Option<f64>, &str) {
    let text = text.trim();
    let end = text.find(|letter: char| !letter.is_ascii_digit() && !"+-.".contains(letter));
    let (number, unit) = text.split_at(end.unwrap_or(text.len()));
    (number.parse().ok(), unit)
}

/// The settings of one design in one line: `replicas=4, attempts=2`.
pub fn label(settings: &[(String, String)]) -> String {
    let settings = settings.iter();
    let settings = settings.map(|(name, value)| format!("{name}={value}"));
    settings.collect::<Vec<_>>().join(", ")
}

/// A parameter grid: the Cartesian product of some axes. Each combination (design) has a zero-based index, and the last axis varies fastest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Space {
    axes: Vec<Axis>,
    size: u32,
}

impl Space {
    /// The Cartesian product of the axes.
    ///
    /// # Errors
    /// If there is no axis, an axis is empty or repeated, or the product is too large.
    pub fn new(axes: Vec<Axis>) -> Result<Self, Issues> {
        Self::with_max_size(axes, MAX_DESIGNS)
    }

    /// Like [`Self::new`], but allows at most 10,000 combinations (the optimizer's limit) instead of 100,000.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn for_optimizer(axes: Vec<Axis>) -> Result<Self, Issues> {
        Self::with_max_size(axes, MAX_OPTIMIZED_DESIGNS)
    }

    fn with_max_size(axes: Vec<Axis>, max: u32) -> Result<Self, Issues> {
        if axes.is_empty() {
            return Err(Issue::whole(
                "no parameter to vary was given; name at least one parameter and its values",
            )
            .into());
        }
        for (index, axis) in axes.iter().enumerate() {
            let problem = if axis.values.is_empty() {
                "this parameter has no values; give at least one"
            } else if axes[..index].iter().any(|other| other.name == axis.name) {
                "this parameter is given twice; put all its values in one list"
            } else {
                continue;
            };
            let path = axis.name.clone();
            let problem = problem.to_owned();
            return Err(Issue::new(path, problem).into());
        }
        let lengths = axes.iter().map(|axis| axis.values.len() as u64);
        let size = u32::try_from(lengths.fold(1, u64::saturating_mul)).unwrap_or(u32::MAX);
        let space = Self { axes, size };
        space.check_size(max)?;
        Ok(space)
    }

    /// Refuses a space of more than `max` designs.
    pub(super) fn check_size(&self, max: u32) -> Result<(), Issue> {
        if self.size <= max {
            return Ok(());
        }
        let lengths = self.axes.iter().map(|axis| axis.values.len().to_string());
        Err(Issue::whole(format!(
            "expected at most {max} combinations of values, found {}; narrow a range or add a step, such as 10..200:10",
            lengths.collect::<Vec<_>>().join(" x ")
        )))
    }

    /// Checks that no two axes set the same parameter, for example once by its UI control's name and once by its dotted path.
    ///
    /// # Errors
    /// If two axes set the same parameter, or the scenario cannot be parsed.
    pub fn check_distinct(&self, document: &Document) -> Result<(), Issues> {
        let scenario = document.scenario()?;
        let mut axis_by_path = SortedMap::new();
        for Axis { name, .. } in &self.axes {
            let control = scenario.controls.iter().find(|control| control.name == *name);
            let path = control.and_then(|control| control.path.as_ref()).unwrap_or(name);
            let path = PartSlider::parse(name).map_or_else(|| path.clone(), |slider| slider.name());
            if let Some(other) = axis_by_path.insert(path.clone(), name) {
                let problem =
                    format!("{other} and {name} both set {path}; put all its values in one list");
                let path = name.clone();
                return Err(Issue::new(path, problem).into());
            }
        }
        Ok(())
    }

    /// The varied parameters, each with its values.
    pub fn axes(&self) -> &[Axis] {
        &self.axes
    }

    /// Number of designs (combinations of parameter values).
    pub fn size(&self) -> u32 {
        self.size
    }

    /// The `(name, value)` of each parameter in the combination with index `design`.
    pub fn settings(&self, design: u32) -> Vec<(String, String)> {
        let mut stride = self.size as usize;
        let setting = |axis: &Axis| {
            stride /= axis.values.len();
            let value = &axis.values[design as usize / stride % axis.values.len()];
            (axis.name.clone(), value.clone())
        };
        self.axes.iter().map(setting).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_and_ranges_give_their_values() {
        let values_of = |text| Axis::parse_sampled(text).map(|axis| axis.values.join(" "));
        assert_eq!(values_of("a=1..5").unwrap(), "1 2 3 4 5");
        assert_eq!(values_of(r#"a="1,6","x..y""#).unwrap(), "1,6 x..y");
        assert_eq!(values_of("a=5ms,1s").unwrap(), "5ms 1s");
        assert_eq!(
            values_of("rate=100/s..1000/s").unwrap(),
            "100/s 200/s 300/s 400/s 500/s 600/s 700/s 800/s 900/s 1000/s"
        );
        assert_eq!(values_of("a=0.5..1.4").unwrap().split(' ').count(), 10);
        assert_eq!(values_of("a=0.1s..0.7s:0.2s").unwrap(), "0.1s 0.3s 0.5s 0.7s");
        assert_eq!(values_of("a=1..10:4").unwrap(), "1 5 9");
        assert_eq!(values_of("a=$10..$50:$20").unwrap(), "$10 $30 $50");
        assert!(
            values_of("a=exp(5ms),uniform(1ms, 9ms)").unwrap_err().contains("quote every value")
        );
        let invalid_steps = ["a=1..5:0", "a=1s..5s:1ms", "a=1..99999:1"];
        let invalid_ranges = ["a=5..1", "a=5ms..1s", "a=x..y", "a=1..", "a=1..inf", "a"];
        for invalid_axis in invalid_ranges.into_iter().chain(invalid_steps) {
            assert!(
                values_of(invalid_axis).unwrap_err().starts_with("expected "),
                "{invalid_axis}"
            );
        }
    }

    #[test]
    fn only_a_sweep_samples_a_range_of_counts() {
        assert_eq!(Axis::parse("a=1..40").unwrap().values.len(), 40);
        assert_eq!(Axis::parse_sampled("a=1..40").unwrap().values.len(), 10);
        assert_eq!(Axis::parse("a=1ms..40ms").unwrap().values.len(), 10);
    }

    #[test]
    fn a_space_is_the_product_of_its_axes() {
        let space = |texts: &[&str]| {
            Space::new(texts.iter().map(|text| Axis::parse(text).unwrap()).collect())
        };
        let small_space = space(&["a=1,2", "b=x,y,z"]).unwrap();
        let values = |design| small_space.settings(design).into_iter().map(|(_, value)| value);
        let combinations: Vec<String> =
            (0..small_space.size()).map(|design| values(design).collect()).collect();
        assert_eq!(combinations, ["1x", "1y", "1z", "2x", "2y", "2z"]);
        let error_message = |texts: &[&str]| space(texts).unwrap_err().to_string();
        assert!(error_message(&["a=1", "a=2"]).contains("twice"));
        assert!(
            error_message(&["a=1..9000", "b=1..9000", "c=1..9000"]).contains("9000 x 9000 x 9000")
        );
    }
}
