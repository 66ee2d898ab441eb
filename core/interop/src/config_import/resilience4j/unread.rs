//! Names the call policies that a Spring Boot file sets outside resilience4j, such as those of Spring Cloud Gateway and Feign.

use std::collections::BTreeSet;

use netsplit_base::params::join_names;

use super::spring::{Document, normalize_name};
use super::{Notes, aspect_index};
use crate::policy_names::is_policy_name;

const CONSEQUENCE: &str = "not read, because only resilience4j's settings are imported; if the call uses this, set it by hand";

pub(super) fn report(documents: &[&Document], notes: &Notes) {
    let is_imported = |name: &str| {
        let name = normalize_name(name);
        name.contains("resilience4j") && !name.starts_with("spring.cloud")
            || super::MODULES.iter().any(|module| name.starts_with(&format!("{}.", module.name)))
    };
    let properties = documents.iter().copied().flatten();
    let (imported, others): (Vec<_>, Vec<_>) = properties.partition(|(name, _)| is_imported(name));
    let placeholders = imported.iter().flat_map(|(_, value)| value.split("${").skip(1));
    let referenced: BTreeSet<_> =
        placeholders.filter_map(|rest| rest.split([':', '}']).next()).map(normalize_name).collect();
    for (name, value) in others {
        if referenced.contains(&normalize_name(name)) || aspect_index(name).is_some() {
            continue;
        }
        if is_policy_name(name) {
            notes.add(name, CONSEQUENCE);
        } else if name.contains("routes") || name.contains("filters") {
            // A list is one value, and a filter has its name there.
            let words = value
                .split(|letter: char| !letter.is_ascii_alphanumeric() && !"-_./:".contains(letter));
            let words = words.filter(|word| !word.contains(['/', ':']) && is_policy_name(word));
            let words: BTreeSet<_> = words.collect();
            if !words.is_empty() {
                notes.add(name, &format!("{}: {CONSEQUENCE}", join_names(words)));
            }
        }
    }
}
