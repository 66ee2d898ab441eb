//! Scenario names for the names in users' files.

use std::collections::BTreeSet;

/// A name has at most 40 characters; the rest is left for a number.
const MAX_LENGTH: usize = 35;

/// The slugs that are taken.
#[derive(Clone, Default, Debug)]
pub(super) struct Slugs(BTreeSet<String>);

impl Slugs {
    pub(super) fn reserving(taken: &[&str]) -> Self {
        Self(taken.iter().map(|slug| (*slug).to_owned()).collect())
    }

    /// The slug of a name, with a number if it is taken.
    pub(super) fn unique(&mut self, name: &str) -> String {
        let plain = slug(name);
        let (mut slug, mut number) = (plain.clone(), 1);
        while !self.0.insert(slug.clone()) {
            number += 1;
            slug = format!("{plain}-{number}");
        }
        slug
    }
}

/// Lowercase words joined by hyphens. A long name keeps its last words, which are the specific ones in a path.
pub(super) fn slug(name: &str) -> String {
    let name = name.to_ascii_lowercase();
    let words = name.split(|letter: char| !letter.is_ascii_alphanumeric());
    let mut words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.dedup();
    while words.len() > 1 && words.join("-").len() > MAX_LENGTH {
        words.remove(0);
    }
    let mut slug = words.join("-");
    slug.truncate(MAX_LENGTH);
    if slug.is_empty() {
        slug += "unnamed";
    }
    slug
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slugs_are_short_and_unique() {
        let mut slugs = Slugs::default();
        assert_eq!(slugs.unique("yelp_main/API proxy"), "yelp-main-api-proxy");
        assert_eq!(slugs.unique("yelp.main.api.proxy"), "yelp-main-api-proxy-2");
        assert_eq!(slugs.unique("/*"), "unnamed");
        let path = "productpage.default.svc.cluster.local:9080/productpage";
        assert_eq!(slugs.unique(path), "svc-cluster-local-9080-productpage");
    }
}
