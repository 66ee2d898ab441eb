//! Converts names from imported files into slugs, which are valid as names in a scenario.

use std::collections::BTreeSet;

/// The maximum length of a slug. A scenario name may have 40 characters, and five are reserved for a numeric suffix.
const MAX_LENGTH: usize = 35;

/// The slugs that are already in use.
#[derive(Clone, Default, Debug)]
pub(super) struct SlugAllocator(BTreeSet<String>);

impl SlugAllocator {
    pub(super) fn with_reserved(reserved_slugs: &[&str]) -> Self {
        Self(reserved_slugs.iter().map(|slug| (*slug).to_owned()).collect())
    }

    /// Returns a unique slug for `name`, appending a number if needed.
    pub(super) fn allocate(&mut self, name: &str) -> String {
        let base_slug = slug(name);
        let mut slug = base_slug.clone();
        let mut number = 1;
        while !self.0.insert(slug.clone()) {
            number += 1;
            slug = format!("{base_slug}-{number}");
        }
        slug
    }
}

/// Converts a name to lowercase words joined by hyphens. A long name keeps its last words, which are the most specific part of a path.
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
        let mut slugs = SlugAllocator::default();
        assert_eq!(slugs.allocate("yelp_main/API proxy"), "yelp-main-api-proxy");
        assert_eq!(slugs.allocate("yelp.main.api.proxy"), "yelp-main-api-proxy-2");
        assert_eq!(slugs.allocate("/*"), "unnamed");
        let path = "productpage.default.svc.cluster.local:9080/productpage";
        assert_eq!(slugs.allocate(path), "svc-cluster-local-9080-productpage");
    }
}
