//! A group of extension keys: a declared struct, and the objects of a scenario that have its keys.

use std::sync::OnceLock;

use netsplit_base::internal::collect_map;
use netsplit_base::params::{self, ErasedField, Field, Issues, Path};
use serde_json::{Map, Value};

use super::owners;
use super::storage::Settings;
use crate::scenario::defaults;
use crate::scenario::pattern::Pattern;

/// A declared struct whose keys appear in other objects, called its *owners*. Each key's default must leave behaviour unchanged.
pub struct Group {
    /// The pattern of the owners' paths.
    pub(super) owner_pattern: Pattern,
    /// True if the keys duplicate optional count fields of the owner, and this group stores a value only when it is a percentage.
    pub(super) is_percentages: bool,
    pub(super) schema: fn() -> Value,
    /// Validates the keys of one owner.
    pub(super) parse_keys: fn(&Value, &Path, &mut Issues) -> Option<Box<dyn ErasedField>>,
    /// The default values, cached because every read and write of a scenario needs them.
    defaults: &'static OnceLock<Map<String, Value>>,
}

impl Group {
    /// The group of the keys that `T` declares.
    pub const fn new<T: Field + 'static>(
        owner: Pattern,
        is_percentages: bool,
        defaults: &'static OnceLock<Map<String, Value>>,
    ) -> Self {
        Self {
            owner_pattern: owner,
            is_percentages,
            schema: T::schema,
            parse_keys: |keys, path, issues| Some(Box::new(T::read(keys, path, issues)?)),
            defaults,
        }
    }

    /// The keys with their defaults.
    pub(super) fn defaults(&self) -> &'static Map<String, Value> {
        self.defaults.get_or_init(|| {
            let mut params = Vec::new();
            self.values_at(&Settings::new(), "").listed("", &mut params);
            let top_level = params.into_iter().filter(|(path, param)| path == param.name);
            collect_map(top_level.map(|(key, param)| (key, param.default)))
        })
    }

    /// Returns this group's values for the object at the path `owner`.
    pub(super) fn values_at(&self, settings: &Settings, owner: &str) -> Box<dyn ErasedField> {
        let read = |keys| (self.parse_keys)(&keys, &Path::root(), &mut Issues::default());
        let values = read(self.stored_values(settings, owner)).or_else(|| read(Map::new().into()));
        values.expect("every key has a default")
    }

    fn stored_values(&self, settings: &Settings, owner: &str) -> Value {
        if settings.is_empty() {
            return Map::new().into();
        }
        let stored_entry = |key: &String| {
            Some((key.clone(), settings.get(&owners::join_path(owner, key))?.clone()))
        };
        Value::Object(collect_map(self.defaults().keys().filter_map(stored_entry)))
    }

    /// Decodes this group's values for the call, node, fault or step called `name`.
    pub fn decode<T: Field>(&self, settings: &Settings, name: &str) -> T {
        // The stored entries are invalid only if a program has edited them directly, which `check` rejects.
        params::read(
            &self.stored_values(settings, &owners::fill_wildcard(self.owner_pattern, name)),
        )
        .unwrap_or_else(|_| defaults())
    }

    /// Adds the non-default `values` to `settings`, under the path `owner`.
    pub(super) fn encode(&self, values: &dyn ErasedField, owner: &str, settings: &mut Settings) {
        let values = values.written();
        for (key, default) in self.defaults() {
            if values[key] != *default {
                settings.insert(owners::join_path(owner, key), values[key].clone());
            }
        }
    }
}

/// Declares a struct with one field per extension group of a call, node, fault or step. The struct's pattern matches the call, node, fault or step,
/// and each field's pattern is relative to it.
macro_rules! groups {
    ($(#[doc = $about:literal])+ pub struct $name:ident in [$($root:expr),+] $fields:tt) => {
        groups! { @expand $(#[doc = $about])+ $name [$($root),+] $fields }
    };
    (
        @expand $(#[doc = $about:literal])+ $name:ident $root:tt {
            $( $(#[doc = $help:literal])+ $field:ident: $type:ty = $owner:tt $(, @$mark:ident)?; )+
        }
    ) => {
        $(#[doc = $about])+
        #[derive(Clone, PartialEq, Debug)]
        pub struct $name {
            $( $(#[doc = $help])+ pub $field: $type, )+
        }

        impl $name {
            pub(super) const GROUPS: &[&super::Group] = &[$({
                static DEFAULTS: std::sync::OnceLock<serde_json::Map<String, serde_json::Value>> = std::sync::OnceLock::new();
                static GROUP: super::Group = super::Group::new::<$type>(groups!(@join $root $owner), groups!(@marked $($mark)?), &DEFAULTS);
                &GROUP
            }),+];

            /// Reads the extension keys of the object called `name` in `scenario`.
            pub fn of(scenario: &crate::scenario::Scenario, name: &str) -> Self {
                let owner = super::owners::fill_wildcard(&$root, name);
                Self::decode(&super::storage::settings_with_prefix(scenario, &owner), name)
            }

            fn decode(settings: &super::storage::Settings, name: &str) -> Self {
                static DEFAULT: std::sync::OnceLock<$name> = std::sync::OnceLock::new();
                let decode = || {
                    let mut groups = Self::GROUPS.iter();
                    Self { $( $field: groups.next().expect("each field has a group").decode(settings, name), )+ }
                };
                if settings.is_empty() { DEFAULT.get_or_init(decode).clone() } else { decode() }
            }

            /// Returns the non-default values, keyed by their paths under the object called `name`.
            pub fn encode(&self, name: &str) -> super::storage::Settings {
                let mut settings = super::storage::Settings::new();
                let fields: &[&dyn netsplit_base::params::ErasedField] = &[$( &self.$field ),+];
                for (group, values) in Self::GROUPS.iter().zip(fields) {
                    group.encode(*values, &super::owners::fill_wildcard(group.owner_pattern, name), &mut settings);
                }
                settings
            }
        }

        impl Default for $name {
            fn default() -> Self {
                Self::decode(&super::storage::Settings::new(), "")
            }
        }
    };
    (@join [$($root:expr),*] [$($rest:expr),*]) => { &[$($root,)* $($rest),*] };
    (@marked) => { false };
    (@marked percentages) => { true };
}

pub(super) use groups;
