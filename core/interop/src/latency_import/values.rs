//! Numbers, times and percentiles as tools and spreadsheets write them.

use netsplit_base::params::shorten;
use netsplit_base::time::Span;

use super::names::TokenizedName;

pub(super) const NANOSECOND: Span = Span::from_nanos(1);
const MICROSECOND: Span = Span::from_nanos(1000);
pub(super) const MILLISECOND: Span = Span::from_millis(1);
pub(super) const SECOND: Span = Span::from_millis(1000);
const MINUTE: Span = Span::from_millis(60_000);
pub(super) const HOUR: Span = Span::from_millis(3_600_000);

/// Characters that can be thousands separators but never decimal separators.
const GROUP_SEPARATORS: [char; 6] = [' ', '\u{a0}', '\u{202f}', '\u{2009}', '\'', '’'];

/// A latency as written in the input, with or without a unit.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum RawLatency {
    /// A number without a unit.
    Plain(f64),
    /// A number with a unit.
    Time(Span),
}

impl RawLatency {
    pub(super) fn span_with_default_unit(self, unit: Span) -> Span {
        match self {
            Self::Plain(number) => unit.scaled(number),
            Self::Time(span) => span,
        }
    }

    /// Applies `unit_text`, the content of a row's unit column or field, to a value that has no unit of its own.
    pub(super) fn with_unit(self, line: u64, unit_text: Option<&str>) -> Result<Self, String> {
        match unit_text.filter(|_| self.is_unitless()) {
            Some(text) => {
                let unit =
                    parse_unit_cell(text).map_err(|problem| format!("line {line}: {problem}"))?;
                Ok(Self::Time(self.span_with_default_unit(unit)))
            }
            None => Ok(self),
        }
    }

    pub(super) fn is_unitless(self) -> bool {
        matches!(self, Self::Plain(_))
    }

    /// Wraps a unitless number. Returns `None` if it is negative or not finite.
    pub(super) fn unitless(number: f64) -> Option<Self> {
        (number.is_finite() && number >= 0.0).then_some(Self::Plain(number))
    }
}

/// Parses any common lower-case name of a time unit.
pub(super) fn parse_unit(word: &str) -> Option<Span> {
    match word {
        "ns" | "nsec" | "nanos" | "nanosecond" | "nanoseconds" => Some(NANOSECOND),
        "us" | "µs" | "μs" | "usec" | "usecs" | "µsec" | "micros" | "microsecond"
        | "microseconds" => Some(MICROSECOND),
        "ms" | "msec" | "msecs" | "millis" | "millisec" | "millisecond" | "milliseconds" => {
            Some(MILLISECOND)
        }
        "s" | "sec" | "secs" | "second" | "seconds" => Some(SECOND),
        "mins" | "minutes" => Some(MINUTE),
        "h" | "hours" => Some(HOUR),
        _ => translated_unit(word),
    }
}

/// A unit of time in another European language. Singulars such as `segundo` are left out, because they are also ordinals.
fn translated_unit(word: &str) -> Option<Span> {
    const WORDS_FOR_SECONDS: [&str; 17] = [
        "sek",
        "seg",
        "sekunden",
        "secondes",
        "segundos",
        "secondi",
        "seconden",
        "sekunder",
        "sekund",
        "sekundy",
        "sekuntia",
        "secunde",
        "segons",
        "с",
        "сек",
        "секунд",
        "секунды",
    ];
    const PREFIXES: [(&str, Span); 13] = [
        ("", SECOND),
        ("milli", MILLISECOND),
        ("mili", MILLISECOND),
        ("милли", MILLISECOND),
        ("м", MILLISECOND),
        ("micro", MICROSECOND),
        ("micros", MICROSECOND),
        ("mikro", MICROSECOND),
        ("микро", MICROSECOND),
        ("мк", MICROSECOND),
        ("nano", NANOSECOND),
        ("нано", NANOSECOND),
        ("н", NANOSECOND),
    ];
    match word {
        // Portuguese doubles the "s" of "segundos" after a prefix.
        "milissegundos" => Some(MILLISECOND),
        "nanossegundos" => Some(NANOSECOND),
        "minuten" | "minutos" | "minuti" | "minuter" | "minutter" | "minuty" | "мин" => {
            Some(MINUTE)
        }
        "stunden" | "heures" | "horas" => Some(HOUR),
        _ => PREFIXES.into_iter().find_map(|(prefix, unit)| {
            WORDS_FOR_SECONDS.contains(&word.strip_prefix(prefix)?).then_some(unit)
        }),
    }
}

/// Parses a unit that follows a number. In this position, `m` and `min` always mean minutes.
pub(super) fn parse_unit_suffix(word: &str) -> Option<Span> {
    match word {
        "m" | "min" | "minute" => Some(MINUTE),
        "hr" | "hrs" | "hour" => Some(HOUR),
        _ => parse_unit(&word.to_lowercase()),
    }
}

/// Parses a cell or field that contains only a unit.
pub(super) fn parse_unit_cell(text: &str) -> Result<Span, String> {
    let word = text.trim_matches(|letter: char| !letter.is_alphanumeric()).to_lowercase();
    parse_unit_suffix(&word).or_else(|| TokenizedName::new(text).unit()).ok_or_else(|| {
        format!("expected a unit of time such as ms, s or min, found \"{}\"", shorten(text))
    })
}

/// Whether a word names the arithmetic mean.
pub(super) fn is_mean(word: &str) -> bool {
    ["avg", "avg.", "mean", "average"].iter().any(|name| word.eq_ignore_ascii_case(name))
}

/// The meaning of a separator before exactly three digits, as in `1,234` and `1.234`. Other numbers are unambiguous.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Notation {
    /// The point is the decimal separator, so `1,234` means 1234.
    DecimalPoint,
    /// The comma is the decimal separator, so `1.234` means 1234.
    DecimalComma,
    /// `1.234` is read as a decimal, and `1,234` is rejected as ambiguous.
    Unknown,
}

impl Notation {
    /// Infers the notation from the cells of a column.
    ///
    /// # Errors
    /// The first cell that could be read either way.
    pub(super) fn infer<'a>(cells: impl Iterator<Item = &'a str>) -> Result<Self, &'a str> {
        // `integer_digits` is the length of the longest number that has no separator.
        let mut has_decimal_point = false;
        let mut has_decimal_comma = false;
        let mut integer_digits = 0;
        let mut ambiguous_point = None;
        let mut ambiguous_comma = None;
        for cell in cells.filter(|cell| Self::DecimalPoint.parse_latency(cell).is_some()) {
            let digits = cell.trim_end_matches(|c: char| !c.is_ascii_digit());

            match infer_decimal_separator(digits) {
                Separator::None => integer_digits = integer_digits.max(digits.len()),
                Separator::Decimal('.') => has_decimal_point = true,
                Separator::Decimal(_) => has_decimal_comma = true,
                Separator::Either('.') => ambiguous_point = ambiguous_point.or(Some(cell)),
                Separator::Either(_) => ambiguous_comma = ambiguous_comma.or(Some(cell)),
            }
        }
        match (has_decimal_point, has_decimal_comma, ambiguous_point, ambiguous_comma) {
            (true, false, ..) => Ok(Self::DecimalPoint),
            (false, true, ..) => Ok(Self::DecimalComma),
            (false, false, None, Some(_)) if integer_digits > 0 => Ok(Self::DecimalPoint),
            (.., Some(cell)) => Err(cell),
            (false, false, Some(cell), None) if (2..=3).contains(&integer_digits) => Err(cell),
            _ => Ok(Self::DecimalPoint),
        }
    }

    /// Reads a number that is not negative.
    pub(super) fn parse_number(self, text: &str) -> Option<f64> {
        let text = text.strip_prefix('+').unwrap_or(text);
        if !text.starts_with(|c: char| c.is_ascii_digit() || c == '.') {
            return None;
        }
        let can_parse_directly = self != Self::DecimalComma || !text.contains('.');
        if can_parse_directly && let Ok(number) = text.parse::<f64>() {
            return number.is_finite().then_some(number);
        }
        let decimal_mark = match (infer_decimal_separator(text), self) {
            (Separator::Either(','), Self::Unknown) => return None,
            (Separator::Decimal(mark), _) => mark,
            (_, Self::DecimalComma) => ',',
            _ => '.',
        };
        let (integer_part, fraction) = text.split_once(decimal_mark).unwrap_or((text, "0"));
        let mut groups =
            integer_part.split(|c| c == ',' || c == '.' || GROUP_SEPARATORS.contains(&c));
        let mut digits = groups.next()?.to_owned();
        for group in groups {
            (group.len() == 3).then(|| digits.push_str(group))?;
        }
        let number: f64 = format!("{digits}.{fraction}").parse().ok()?;
        number.is_finite().then_some(number)
    }

    /// Reads `12`, `12.5 ms`, Go's `1m5s`, or .NET's `00:00:01.250`.
    pub(super) fn parse_latency(self, text: &str) -> Option<RawLatency> {
        if let Some(number) = self.parse_number(text) {
            return Some(RawLatency::Plain(number));
        }
        let mut rest = text;
        let mut total = None;
        let mut previous_unit = None::<Span>;
        while !rest.is_empty() {
            let Some(unit_start) = rest.find(char::is_alphabetic) else {
                return parse_clock_duration(text).map(RawLatency::Time);
            };
            let (number, tail) = rest.split_at(unit_start);
            let unit_end = tail.find(|c: char| !c.is_alphabetic());
            let (name, tail) = tail.split_at(unit_end.unwrap_or(tail.len()));
            let unit = parse_unit_suffix(name)?;
            // Only hours and minutes are followed by a smaller unit: `1s 20ms` is two values.
            if previous_unit.is_some_and(|previous| previous < MINUTE || previous <= unit) {
                return None;
            }
            previous_unit = Some(unit);
            let span = unit.scaled(self.parse_number(number.trim())?);
            total = Some(total.unwrap_or(Span::ZERO) + span);
            rest = tail;
        }
        total.map(RawLatency::Time)
    }
}

/// Parses a duration written as `00:MM:SS.fff`. Rejects text with non-zero hours or no fraction, which is more likely a time of day.
fn parse_clock_duration(text: &str) -> Option<Span> {
    let rest = text.strip_prefix("00:").or(text.strip_prefix("0:"))?;
    let (minutes, seconds) = rest.split_once(':').filter(|_| rest.contains('.'))?;
    let seconds = SECOND.scaled(Notation::DecimalPoint.parse_number(seconds)?);
    Some(MINUTE * minutes.parse().ok()? + seconds)
}

/// The decimal separator that can be inferred from a single number.
enum Separator {
    None,
    Decimal(char),
    /// A decimal or a thousands separator.
    Either(char),
}

fn infer_decimal_separator(number: &str) -> Separator {
    let Some(index) = number.rfind(['.', ',']) else {
        return Separator::None;
    };
    let (before, after) = (&number[..index], &number[index + 1..]);
    let (mark, other_mark) = if number[index..].starts_with('.') { ('.', ',') } else { (',', '.') };
    let may_be_thousands = after.len() == 3 && (1..=3).contains(&before.len());
    if before.contains(mark) {
        Separator::Decimal(other_mark)
    } else if may_be_thousands && !before.starts_with('0') && !before.contains(other_mark) {
        Separator::Either(mark)
    } else {
        Separator::Decimal(mark)
    }
}

/// A percentage as a probability, without the rounding error of a plain division.
pub(super) fn percent_to_probability(percent: f64) -> Option<f64> {
    let is_valid = (0.0..=100.0).contains(&percent);
    is_valid.then(|| (percent * 1e6).round() / 1e8)
}

/// The probability that `p50`, `P99.9`, `p999`, `p(95)`, `99.9%`, `50th`, `min`, `median` or `max` stands for.
pub(super) fn parse_percentile(word: &str) -> Option<f64> {
    let word = word.to_ascii_lowercase();
    let digits = match word.as_str() {
        "min" | "minimum" | "fastest" => return Some(0.0),
        "med" | "median" => return Some(0.5),
        "max" | "maximum" | "slowest" => return Some(1.0),
        word => (word.strip_prefix('p').or(word.strip_prefix("tp")))
            .map(|rest| rest.trim_matches(['(', ')']))
            .or(word.strip_suffix("th"))
            .or(word.strip_suffix("%ile"))
            .or(word.strip_suffix('%').map(|rest| rest.trim_end_matches(['%', ' '])))?,
    };
    let percent = match digits.strip_prefix("99") {
        Some(rest) if !rest.is_empty() && rest.bytes().all(|byte| byte.is_ascii_digit()) => {
            format!("99.{rest}").parse().ok().filter(|_| word.starts_with(['p', 't']))
        }
        _ => Notation::DecimalPoint.parse_number(&digits.replace([',', '_'], ".")),
    };
    percent_to_probability(percent?)
}

/// Whether a probability is neither the minimum nor the maximum.
pub(super) fn is_interior_quantile(probability: f64) -> bool {
    probability > 0.0 && probability < 1.0
}
