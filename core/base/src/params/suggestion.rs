//! Errors for unknown words: what was found, then the nearest match.

use super::{Issue, STANDARD_TERMS, listed, shorten};

/// The largest number of alternatives that an error lists in full.
const MAX_LISTED: usize = 8;

/// The number of examples that stand for a longer list.
const EXAMPLES: usize = 4;

/// A word as it is compared. Shortening bounds the cost of the edit distance.
#[inline(never)]
fn comparable(word: &str) -> String {
    super::terms::letters(&shorten(word)).collect()
}

/// The closest match for `found` in `known`, for a "did you mean" hint; `None` if no word is similar by edit distance, prefix or suffix.
#[inline(never)]
pub fn nearest<'a>(found: &str, known: &[&'a str]) -> Option<&'a str> {
    let found = comparable(found);
    let is_affix = |part: &str, whole: &str| {
        part.len() >= 3 && (whole.starts_with(part) || whole.ends_with(part))
    };
    let (mut best, mut min) = (None, usize::MAX);
    for word in known {
        let own = comparable(word);
        let distance = strsim::osa_distance(&found, &own);
        let is_close = distance <= found.len().max(own.len()) / 3
            || is_affix(&found, &own)
            || is_affix(&own, &found);
        if is_close && distance < min {
            (best, min) = (Some(*word), distance);
        }
    }
    best
}

/// A short list in full, or a few examples of a long one.
#[inline(never)]
pub(super) fn alternatives(known: &[&str]) -> String {
    let first = |count: usize| listed(known[..count].iter().copied());
    match known.len() {
        0 => "none is defined".to_owned(),
        1 => format!("expected {}", first(1)),
        count @ 2..=MAX_LISTED => format!("expected one of {}", first(count)),
        count => format!(
            "expected {} or one of {} others",
            first(EXAMPLES),
            count - EXAMPLES
        ),
    }
}

#[inline(never)]
pub(super) fn message(noun: &str, found: &str, meant: Option<&str>, known: &[&str]) -> String {
    let fix = match meant {
        Some(word) => format!("did you mean `{}`?", shorten(word)),
        None => alternatives(known),
    };
    format!("found the unknown {noun} \"{}\"; {fix}", shorten(found))
}

/// Builds the error message for a name that is not in `known`. `noun` is the kind of name expected, such as `node`.
pub fn unknown<'a>(noun: &str, found: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    let known: Vec<_> = known.into_iter().collect();
    message(noun, found, nearest(found, &known), &known)
}

/// Builds the error message for an object key that is not in `known`. If `found` is a synonym of a known key, suggests that key.
pub fn unknown_key(found: &str, known: &[&str]) -> String {
    let mut terms = STANDARD_TERMS.iter();
    let by_term = terms.find(|(key, term)| known.contains(key) && super::is_same_term(term, found));
    let meant = by_term
        .map(|(key, _)| *key)
        .or_else(|| nearest(found, known));
    message("key", found, meant, known)
}

/// The keys that an unknown-key error offers instead.
#[derive(PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum KeyHint<'a> {
    /// The key that was probably meant.
    Nearest(&'a str),
    /// All keys of the object.
    All(Vec<&'a str>),
    /// One key, or a few examples.
    Examples,
}

impl Issue {
    /// The inverse of [`unknown_key`]; `None` for any other error. Callers that know more keys use it to improve the message.
    ///
    /// `Issue` is a released exhaustive type, so it cannot have a field for the hint.
    #[doc(hidden)]
    pub fn key_hint(&self) -> Option<KeyHint<'_>> {
        let rest = self.problem.strip_prefix("found the unknown key \"")?;
        let (_, fix) = rest.rsplit_once("; ")?;
        Some(if let Some(key) = fix.split('`').nth(1) {
            KeyHint::Nearest(key)
        } else if let Some(all) = fix.strip_prefix("expected one of ") {
            KeyHint::All(all.split(", ").collect())
        } else {
            KeyHint::Examples
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hint_is_read_back_from_every_form_of_the_message() {
        for (found, known, hint) in [
            ("too", &["to", "from"][..], KeyHint::Nearest("to")),
            ("a; `b`", &["to", "from"], KeyHint::All(vec!["to", "from"])),
            ("colour", &["to"], KeyHint::Examples),
            ("colour", &["to"; MAX_LISTED + 1], KeyHint::Examples),
        ] {
            let issue = Issue::whole(unknown_key(found, known));
            assert_eq!(issue.key_hint(), Some(hint), "{issue}");
        }
        assert_eq!(Issue::whole(unknown("node", "a", ["b"])).key_hint(), None);
    }

    #[test]
    fn typos_and_affixes_match_and_other_words_do_not() {
        let known = ["replicas", "balancer", "max_surge", "to"];
        for (found, meant) in [
            ("replcias", Some("replicas")),
            ("maxSurge", Some("max_surge")),
            ("load-balancer", Some("balancer")),
            ("colour", None),
            ("", None),
        ] {
            assert_eq!(nearest(found, &known), meant, "{found}");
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
            "found the unknown node \"x\"; expected a, b, c, d or one of 5 others"
        );
    }
}
