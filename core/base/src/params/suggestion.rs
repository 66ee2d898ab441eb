//! Error messages for unknown names, with "did you mean" suggestions.

use super::{STANDARD_TERMS, join_names, shorten};

/// The largest number of alternatives that an error lists in full.
pub const MAX_LISTED_NAMES: usize = 20;

/// The number of names that an error shows from a longer list.
const EXAMPLE_COUNT: usize = 4;

/// Where the user can look up the valid names, if there are too many for an error message.
#[derive(Clone, Copy, Debug)]
pub enum NameSource {
    /// The user's scenario.
    Scenario,
    /// The output of `netsplit schema`.
    Schema,
    /// The output of `netsplit labs`.
    Labs,
    /// The metrics reference.
    Metrics,
}

impl NameSource {
    /// Builds the error message for a name that is not in `known`. `noun` is the kind of name expected, such as `metric`.
    pub fn unknown<'a>(
        self,
        noun: &str,
        input: &str,
        known: impl IntoIterator<Item = &'a str>,
    ) -> String {
        let known: Vec<_> = known.into_iter().collect();
        unknown_name_message(self, noun, input, nearest(input, &known), &known)
    }
}

/// Lowercases a word and removes its separators. A long word is truncated to bound the cost of computing edit distances.
#[inline(never)]
fn normalise(word: &str) -> String {
    super::terms::normalised_chars(&shorten(word)).collect()
}

/// The closest match for `input` in `known`, for a "did you mean" hint; `None` if no word is similar by edit distance, prefix or suffix.
#[inline(never)]
pub fn nearest<'a>(input: &str, known: &[&'a str]) -> Option<&'a str> {
    let input = normalise(input);
    let is_affix = |part: &str, whole: &str| {
        part.len() >= 3 && (whole.starts_with(part) || whole.ends_with(part))
    };
    let mut best_match = None;
    let mut min_distance = usize::MAX;
    for word in known {
        let candidate = normalise(word);
        let distance = strsim::osa_distance(&input, &candidate);
        let is_close = distance <= input.len().max(candidate.len()) / 3
            || is_affix(&input, &candidate)
            || is_affix(&candidate, &input);
        if is_close && distance < min_distance {
            (best_match, min_distance) = (Some(*word), distance);
        }
    }
    best_match
}

/// A stricter [`nearest`] for object keys, where a similar name is often a different setting. For example, `max_backoff` matches neither `backoff` nor
/// `min_backoff`.
#[inline(never)]
pub fn nearest_key<'a>(input: &str, known: &[&'a str]) -> Option<&'a str> {
    let unit_suffixes = ["_ms", "_secs", "_seconds", "_percent"];
    let stem = unit_suffixes.iter().find_map(|unit| input.strip_suffix(unit));
    let input = normalise(stem.unwrap_or(input));
    let mut best_match = None;
    let mut min_distance = usize::MAX;
    let mut completions = Vec::new();
    for word in known {
        let candidate = normalise(word);
        let distance = strsim::osa_distance(&input, &candidate);
        let min_max_differs = ["min", "max"]
            .iter()
            .any(|bound| input.starts_with(bound) != candidate.starts_with(bound));
        let is_typo =
            distance <= input.len().max(candidate.len()) / 3 && !(min_max_differs && distance > 1);
        if is_typo && distance < min_distance {
            (best_match, min_distance) = (Some(*word), distance);
        } else if input.len() > 3
            && (candidate.starts_with(&input) || candidate.ends_with(&input))
            && !completions.contains(word)
        {
            completions.push(*word);
        }
    }
    best_match.or(completions.first().copied().filter(|_| completions.len() == 1))
}

/// Lists the valid names. For a long list, gives a few examples and says where to find the rest.
#[inline(never)]
pub(super) fn describe_valid_names(source: NameSource, noun: &str, known: &[&str]) -> String {
    let list_first = |count: usize| join_names(known[..count].iter().copied());
    let source = match source {
        NameSource::Schema => "`netsplit schema` lists",
        NameSource::Labs => "`netsplit labs` lists",
        NameSource::Metrics => "the metrics reference lists",
        NameSource::Scenario => "the scenario defines",
    };
    match known.len() {
        0 => "none is defined".to_owned(),
        1 => format!("expected {}", list_first(1)),
        count @ 2..=8 => format!("expected one of {}", list_first(count)),
        count @ 9..=MAX_LISTED_NAMES => {
            format!("expected {} or {}", list_first(count - 1), shorten(known[count - 1]))
        }
        _ => format!("expected {} or another {noun} that {source}", list_first(EXAMPLE_COUNT)),
    }
}

#[inline(never)]
pub(super) fn unknown_name_message(
    source: NameSource,
    noun: &str,
    input: &str,
    suggestion: Option<&str>,
    known: &[&str],
) -> String {
    let hint = match suggestion {
        Some(word) => format!("did you mean `{}`?", shorten(word)),
        None => describe_valid_names(source, noun, known),
    };
    format!("found the unknown {noun} \"{}\"; {hint}", shorten(input))
}

/// Builds the error message for a name that is not among the `known` names of a scenario. `noun` is the kind of name, such as `node`.
pub fn unknown<'a>(noun: &str, input: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    NameSource::Scenario.unknown(noun, input, known)
}

/// Builds the error message for an object key that is not in `known`. If `input` is a synonym of a known key, suggests that key.
pub fn unknown_key(input: &str, known: &[&str]) -> String {
    let mut terms = STANDARD_TERMS.iter();
    let synonym_entry =
        terms.find(|(key, term)| known.contains(key) && super::is_same_term(term, input));
    let suggestion = synonym_entry.map(|(key, _)| *key).or_else(|| nearest_key(input, known));
    unknown_name_message(NameSource::Schema, "key", input, suggestion, known)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typos_and_affixes_match_and_other_words_do_not() {
        let known = ["replicas", "balancer", "max_surge", "to"];
        for (input, expected) in [
            ("replcias", Some("replicas")),
            ("maxSurge", Some("max_surge")),
            ("load-balancer", Some("balancer")),
            ("colour", None),
            ("", None),
        ] {
            assert_eq!(nearest(input, &known), expected, "{input}");
        }
    }

    #[test]
    fn only_a_short_list_is_given_in_full() {
        assert_eq!(
            unknown("node", "x", ["a", "b"]),
            "found the unknown node \"x\"; expected one of a, b"
        );
        assert_eq!(
            unknown("node", "x", "a b c d e f g h i".split(' ')),
            "found the unknown node \"x\"; expected a, b, c, d, e, f, g, h or i"
        );
        assert_eq!(
            unknown_key("x", &["a"; MAX_LISTED_NAMES + 1]),
            "found the unknown key \"x\"; expected a, a, a, a or another key that `netsplit schema` lists"
        );
    }

    #[test]
    fn a_different_setting_is_not_suggested_as_a_typo_fix() {
        let known = ["backoff", "min_replicas", "timeout", "read", "max_surge", "max_unavailable"];
        for (input, expected) in [
            ("max_backoff", None),
            ("max_replicas", None),
            ("idle_timeout", None),
            ("read_only", None),
            ("max", None),
            ("timeout_ms", Some("timeout")),
            ("surge", Some("max_surge")),
            ("mx_surge", Some("max_surge")),
            ("backof", Some("backoff")),
        ] {
            assert_eq!(nearest_key(input, &known), expected, "{input}");
        }
    }
}
