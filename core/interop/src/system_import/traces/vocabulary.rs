//! The allow-list of words in the handler names of a scenario, and in the entry points of a fit report.
//!
//! No rule can tell whether `ann` in `GET /shelf/ann` is a user name or part of the route, however often it occurs. A word is therefore kept only if
//! it is a common API word or also appears in a trusted name, such as a route template or service name.

use std::collections::BTreeSet;

/// Common words of routes, methods and database commands, in lowercase and singular.
const COMMON_WORDS: &str = include_str!("api_words.txt");

/// The minimum length of each part of a compound such as `orderservice`. Shorter parts would let too many personal names through.
const MIN_PART_LENGTH: usize = 4;

/// The words that are known not to be user data.
pub(crate) struct Vocabulary(BTreeSet<String>);

impl Vocabulary {
    pub(crate) const HIDDEN: &str = "hidden";

    /// Builds a vocabulary from the common API words and the words in `identities`.
    pub(crate) fn new<'a>(identities: impl Iterator<Item = &'a str>) -> Self {
        Self(identities.chain([COMMON_WORDS]).flat_map(split_words).collect())
    }

    /// Replaces each word or path segment that has an unknown part with [`Self::HIDDEN`]. Only a leading host keeps its port.
    pub(crate) fn redact(&self, name: &str) -> String {
        let is_known = |segment: &str| split_words(segment).all(|word| self.is_known_word(&word));
        let mut redacted = String::with_capacity(name.len());
        for part in name.split_inclusive(['/', ' ']) {
            let segment = part.trim_end_matches(['/', ' ']);
            let replacement = match without_port(segment) {
                host if !is_known(host) => Self::HIDDEN,
                host if redacted.contains('/') => host,
                _ => segment,
            };
            redacted.extend([replacement, &part[segment.len()..]]);
        }
        redacted
    }

    /// The redacted name without ports, from which the name of a handler is made.
    pub(crate) fn handler_name(&self, name: &str) -> String {
        let redacted = self.redact(name);
        let segments = redacted.split(['/', ' ']).map(without_port);
        segments.collect::<Vec<_>>().join(" ")
    }

    fn is_known_word(&self, word: &str) -> bool {
        let is_listed = |word: &str| {
            let singular = word.strip_suffix('s').filter(|stem| stem.len() > 1);
            self.0.contains(word) || singular.is_some_and(|stem| self.0.contains(stem))
        };
        let is_version = word.len() <= 2 && word.bytes().all(|byte| byte.is_ascii_digit());
        let split_points = MIN_PART_LENGTH..=word.len().saturating_sub(MIN_PART_LENGTH);
        let mut parts = split_points.filter_map(|index| word.split_at_checked(index));
        is_version
            || is_listed(word)
            || parts.any(|(first, second)| is_listed(first) && is_listed(second))
    }
}

fn without_port(segment: &str) -> &str {
    let host = segment.rsplit_once(':');
    let host = host.filter(|(_, port)| port.parse::<u16>().is_ok());
    host.map_or(segment, |(host, _)| host)
}

/// The words and numbers of a text in lowercase: `getUser_v2` has `get`, `user`, `v` and `2`.
fn split_words(text: &str) -> impl Iterator<Item = String> {
    let is_same_word = |previous: &u8, next: &u8| {
        previous.is_ascii_digit() == next.is_ascii_digit()
            && !(previous.is_ascii_lowercase() && next.is_ascii_uppercase())
    };
    text.split(|letter: char| letter.is_ascii() && !letter.is_ascii_alphanumeric())
        .flat_map(move |part| part.as_bytes().chunk_by(is_same_word))
        .map(|word| String::from_utf8_lossy(word).to_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_known_words_stay() {
        let vocabulary = Vocabulary::new(["ts-zither-service", "/lutes/{id}"].into_iter());
        for (name, expected) in [
            ("api/v2/zitherservice/lutes", "api v2 zitherservice lutes"),
            ("OrderService.getItems", "OrderService.getItems"),
            ("ann/orders", "hidden orders"),
            ("get/john.price/lutes", "get hidden lutes"),
            ("send email to Zoë", "send email to hidden"),
            ("get/张伟", "get hidden"),
            ("get/user12x", "get hidden"),
            ("zither.svc:9080/cart", "zither.svc cart"),
        ] {
            assert_eq!(vocabulary.handler_name(name), expected);
        }
        let name = "GET zither.svc:9080/ann/cart:4711";
        assert_eq!(vocabulary.redact(name), "GET zither.svc:9080/hidden/cart");
    }
}
