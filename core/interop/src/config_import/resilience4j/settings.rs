//! The typed settings of one instance, including those that it inherits.

use std::collections::BTreeMap;

use netsplit_base::params::{Ratio, shorten};
use netsplit_base::time::Span;

use super::spring::{self, Environment, normalize_name};
use crate::config_import::fields::Notes;

/// The properties of one instance or shared config. Maps each key in relaxed-binding form to its original name and value.
pub(super) type Section<'a> = BTreeMap<String, (&'a str, &'a str)>;

/// An instance's own section, followed by the configs that it inherits from.
pub(super) struct InstanceSettings<'a> {
    pub(super) path: String,
    pub(super) sections: Vec<&'a Section<'a>>,
    pub(super) environment: &'a Environment<'a>,
    pub(super) notes: &'a Notes,
}

impl InstanceSettings<'_> {
    fn property(&self, key: &str) -> Option<(&str, &str)> {
        let key = normalize_name(key);
        let property = self.sections.iter().find_map(|section| section.get(&key));
        property.copied().filter(|(_, value)| !value.is_empty())
    }

    /// Reports a problem at the property that sets the key.
    pub(super) fn add_note(&self, key: &str, problem: &str) {
        match self.property(key) {
            Some((name, _)) => self.notes.add(name, problem),
            None => self.notes.add(&format!("{}.{key}", self.path), problem),
        }
    }

    /// Reports `problem` for each of `keys` that is set.
    pub(super) fn report_if_set(&self, keys: &[&str], problem: &str) {
        for key in keys.iter().filter(|key| self.property(key).is_some()) {
            self.add_note(key, problem);
        }
    }

    pub(super) fn parse<T>(
        &self,
        key: &str,
        expected: &str,
        parse: impl Fn(&str) -> Option<T>,
    ) -> Option<T> {
        let (_, raw_value) = self.property(key)?;
        let value =
            self.environment.resolve_placeholders(raw_value).and_then(|text| parse(text.trim()));
        if value.is_none() {
            let found = shorten(raw_value);
            self.add_note(
                key,
                &format!("expected {expected}, found \"{found}\"; the default is used"),
            );
        }
        value
    }

    pub(super) fn read_count(&self, key: &str) -> Option<u32> {
        self.parse(key, "a whole number", |text| text.parse().ok())
    }

    pub(super) fn read_number(&self, key: &str) -> Option<f64> {
        let is_valid = |number: &f64| (0.0..1e9).contains(number);
        self.parse(key, "a number", |text| text.parse().ok().filter(is_valid))
    }

    pub(super) fn read_percent(&self, key: &str) -> Option<Ratio> {
        self.read_number(key).map(|percent| Ratio(percent / 100.0))
    }

    pub(super) fn read_duration(&self, key: &str) -> Option<Span> {
        self.parse(key, "a duration such as 500ms or PT2S", spring::parse_duration)
    }

    pub(super) fn read_bool(&self, key: &str) -> Option<bool> {
        self.parse(key, "true or false", |text| match normalize_name(text).as_str() {
            "true" | "on" | "yes" | "1" => Some(true),
            "false" | "off" | "no" | "0" => Some(false),
            _ => None,
        })
    }
}
