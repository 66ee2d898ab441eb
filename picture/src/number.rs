//! Number formatting for SVG attributes and labels.

/// A coordinate as text: at most two decimals, never `NaN`, never `-0`.
pub(crate) fn print(value: f64) -> String {
    let mut text = String::new();
    append_coordinate(&mut text, value);
    text
}

/// Appends a coordinate to `text`, in the format of [`print()`]. It writes the digits itself, because standard float formatting took an eighth of the
/// page's drawing time.
pub(crate) fn append_coordinate(text: &mut String, value: f64) {
    let finite_value = if value.is_finite() { value } else { 0.0 };
    let hundredths = (finite_value.clamp(-1e7, 1e7) * 100.0).round() as i32;
    if hundredths < 0 {
        text.push('-');
    }
    let mut remainder = hundredths.unsigned_abs();
    let mut place_value = 10_u32.pow(remainder.max(100).ilog10());
    while place_value >= 100 || remainder > 0 {
        if place_value == 10 {
            text.push('.');
        }
        text.push(char::from(b'0' + (remainder / place_value) as u8));
        (remainder, place_value) = (remainder % place_value, place_value / 10);
    }
}

/// Formats a ratio as a percentage: `41 %`, `0.3 %`. Only exactly 0 and 1 give 0 % and 100 %.
pub(crate) fn percent(share: f64) -> String {
    let percentage = if share.is_finite() { share * 100.0 } else { 0.0 };
    match percentage {
        h if h <= 0.0 => "0 %".to_owned(),
        h if h < 0.1 => "<0.1 %".to_owned(),
        h if h < 9.95 => format!("{} %", trimmed(&format!("{h:.1}"))),
        h if !(99.5..100.0).contains(&h) => format!("{h:.0} %"),
        h => format!("{:.1} %", (h * 10.0).floor() / 10.0),
    }
}

/// Removes trailing zeros from a decimal number: `2.50` becomes `2.5`, and `3.0` becomes `3`.
pub fn trimmed(text: &str) -> &str {
    if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn coordinates_are_short_and_finite() {
        assert_eq!(print(1.0 / 3.0), "0.33");
        assert_eq!(print(-0.001), "0");
        assert_eq!(print(f64::NAN), "0");
        assert_eq!(print(f64::INFINITY), "0");
        assert_eq!(print(12.5), "12.5");
        assert_eq!(print(1e300), "10000000");
    }

    #[test]
    fn coordinates_match_float_formatting() {
        for hundredths in -20_000..200_000 {
            let value = f64::from(hundredths) / 100.0;
            assert_eq!(print(value), value.to_string());
        }
    }

    #[test]
    fn only_exact_ratios_print_as_0_or_100_percent() {
        assert_eq!(percent(0.0), "0 %");
        assert_eq!(percent(0.000_01), "<0.1 %");
        assert_eq!(percent(0.031), "3.1 %");
        assert_eq!(percent(0.05), "5 %");
        assert_eq!(percent(0.41), "41 %");
        assert_eq!(percent(0.9969), "99.6 %");
        assert_eq!(percent(0.999_99), "99.9 %");
        assert_eq!(percent(1.0), "100 %");
    }

    #[test]
    fn trailing_zeros_are_trimmed() {
        assert_eq!(trimmed("2.50"), "2.5");
        assert_eq!(trimmed("100"), "100");
        assert_eq!(trimmed("1.00"), "1");
    }
}
