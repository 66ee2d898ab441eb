//! Imports resilience4j settings from Spring Boot configuration. Module instances with the same name are combined into one call's policies.

mod exceptions;
mod modules;
mod profiles;
mod settings;
mod spring;
#[cfg(test)]
mod tests;
mod unread;

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::shorten;
use netsplit_formats::input::InputError;

use super::ImportOptions;
use super::fields::{CallJson, Notes};
use modules::{MODULES, Module};
use settings::{InstanceSettings, Section};
use spring::{Document, Environment, normalize_name};

/// Maximum number of instances in a file.
const MAX_INSTANCES: usize = 1000;
/// The longest chain of `baseConfig` references.
const MAX_INHERITANCE_DEPTH: usize = 16;

/// Keys for monitoring and housekeeping, which do not change the outcome of a call.
const HOUSEKEEPING_KEYS: &[&str] = &[
    "registerHealthIndicator",
    "allowHealthIndicatorToFail",
    "eventConsumerBufferSize",
    "subscribeForEvents",
    "writableStackTraceEnabled",
    "automaticTransitionFromOpenToHalfOpenEnabled",
    "failAfterMaxAttempts",
    "keepAliveDuration",
];

/// The normalised names and the defaults of the circuit breaker's and the retry's aspect orders.
const ASPECT_ORDERS: [(&str, i32); 2] = [
    ("circuitbreakercircuitbreakeraspectorder", i32::MAX - 4),
    ("retryretryaspectorder", i32::MAX - 5),
];

/// The sections of one module, by name.
#[derive(Default)]
struct ModuleSections<'a> {
    instances: BTreeMap<&'a str, Section<'a>>,
    configs: BTreeMap<&'a str, Section<'a>>,
}

/// Whether the text has a `resilience4j` key.
pub(super) fn is_resilience4j_config(text: &str) -> bool {
    text.lines().any(|line| {
        let key = line.trim_start_matches([' ', '\t', '{', '"', '\'']).to_lowercase();
        key.strip_prefix("resilience4j")
            .is_some_and(|rest| rest.starts_with(['.', ':', '_', '"', ' ']))
    })
}

/// Reads the call policies, keyed by instance name. If the file has no instances, reads its shared configs instead.
pub(super) fn read(
    text: &str,
    options: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, CallJson>, InputError> {
    let documents = spring::parse_documents(text)?;
    let documents = profiles::active_documents(&documents, options.profile.as_deref(), notes)?;
    let environment = Environment::of_documents(&documents);
    let by_module = sections_by_module(&documents, notes)?;
    let instances: BTreeSet<_> =
        by_module.iter().flat_map(|module| module.instances.keys().copied()).collect();
    let configs: BTreeSet<_> =
        by_module.iter().flat_map(|module| module.configs.keys().copied()).collect();
    let route = options.route.as_deref();
    let route = route.filter(|name| instances.contains(name) || configs.contains(name));
    let reads_configs = route.map_or(instances.is_empty(), |name| !instances.contains(name));
    let count = instances.len().max(configs.len());
    if count > MAX_INSTANCES {
        return Err(format!("expected at most {MAX_INSTANCES} instances, found {count}").into());
    }
    let mut by_name = BTreeMap::<String, CallJson>::new();
    let mut housekeeping_names = Vec::new();
    for (module, sections) in MODULES.iter().zip(&by_module) {
        let (group_key, root_sections) = if reads_configs {
            ("configs", &sections.configs)
        } else {
            ("instances", &sections.instances)
        };
        let mut used_configs = BTreeSet::new();
        for (name, section) in
            root_sections.iter().filter(|(name, _)| route.is_none_or(|route| route == **name))
        {
            let path = format!("resilience4j.{}.{group_key}.{name}", module.name);
            let base_configs = sections.base_configs(name, section, &environment)?;
            let inherited = base_configs.iter().map(|base| &sections.configs[base]);
            let chain = std::iter::once(section).chain(inherited).collect();
            let settings =
                InstanceSettings { path, sections: chain, environment: &environment, notes };
            housekeeping_names.extend(check_keys(module, section, notes));
            (module.read)(&settings, by_name.entry((*name).to_owned()).or_default());
            used_configs.extend(base_configs);
        }
        for (name, config) in &sections.configs {
            if used_configs.contains(name) {
                housekeeping_names.extend(check_keys(module, config, notes));
            } else if !reads_configs && route.is_none() {
                let path = format!("resilience4j.{}.configs.{name}", module.name);
                notes.add(
                    &path,
                    "no instance inherits this config, so it is not imported; to import it, pass its name to --route",
                );
            }
        }
    }
    if breaker_wraps_retry(&documents, &environment, notes) {
        let has_both =
            |call: &&mut CallJson| call.0["breaker"].is_object() && call.0["retry"].is_object();
        for call in by_name.values_mut().filter(has_both) {
            call.set("breaker.counts", Some("calls"));
        }
    }
    unread::report(&documents, notes);
    // Notes on housekeeping keys come last, so that the limit on notes drops them before any note about a policy.
    for name in housekeeping_names {
        notes.add(name, "not needed for the simulation");
    }
    Ok(by_name)
}

/// The index in [`ASPECT_ORDERS`] of a property's name.
fn aspect_index(name: &str) -> Option<usize> {
    let name = normalize_name(name).replace('.', "");
    let name = name.trim_start_matches("resilience4j");
    ASPECT_ORDERS.iter().position(|(key, _)| *key == name)
}

/// Whether the circuit breaker's aspect is outside the retry's. Spring puts the aspect with the lower order outside.
fn breaker_wraps_retry(
    documents: &[&Document],
    environment: &Environment<'_>,
    notes: &Notes,
) -> bool {
    let mut orders = ASPECT_ORDERS.map(|(_, default)| default);
    let mut last_name = "";
    for (name, value) in documents.iter().copied().flatten() {
        let Some(index) = aspect_index(name) else { continue };
        match environment.resolve_placeholders(value).and_then(|text| text.trim().parse().ok()) {
            Some(order) => orders[index] = order,
            None => notes.add(name, "expected a whole number, so the default order applies"),
        }
        last_name = name;
    }
    let [breaker, retry] = orders;
    if breaker == retry {
        notes.add(last_name, "equal aspect orders leave the nesting undefined; the simulated breaker counts each attempt");
    }
    breaker < retry
}

/// Groups the properties into sections, for each entry of [`MODULES`]. Later properties override earlier ones.
fn sections_by_module<'a>(
    documents: &[&'a Document],
    notes: &Notes,
) -> Result<[ModuleSections<'a>; 6], String> {
    let mut by_module: [ModuleSections<'a>; 6] = Default::default();
    let module_index =
        |name: &str| MODULES.iter().position(|module| module.name == normalize_name(name));
    let is_root = |name: &str| normalize_name(name) == "resilience4j";
    let is_group_key =
        |name: &str| matches!(normalize_name(name).as_str(), "instances" | "backends" | "configs");
    let mut misplaced_property = None;
    for (name, value) in documents.iter().copied().flatten() {
        let elements = spring::split_property_name(name);
        let has_root_prefix = elements.first().is_some_and(|first| is_root(first));
        // A fragment may omit the `resilience4j` prefix and start with the module name.
        let parsed = match elements[usize::from(has_root_prefix)..] {
            [module_name, group, instance, ref key @ ..] if is_group_key(group) => {
                module_index(module_name).map(|module| (module, group, instance, key))
            }
            _ => None,
        };
        if let Some((module, group, instance, key)) = parsed {
            let ModuleSections { instances, configs } = &mut by_module[module];
            let sections = if normalize_name(group) == "configs" { configs } else { instances };
            let section = sections.entry(instance).or_default();
            if !key.is_empty() || !value.is_empty() {
                section.insert(normalize_name(&key.join(".")), (name.as_str(), value.as_str()));
            }
        } else if has_root_prefix && !value.is_empty() && aspect_index(name).is_none() {
            notes.add(name, "not understood");
        } else if elements.windows(3).any(|part| is_root(part[0]) && is_group_key(part[2]))
            && !has_root_prefix
        {
            notes.add(name, "not imported; Spring Boot reads resilience4j only at the top level");
            misplaced_property = Some(name);
        }
    }
    let is_empty =
        by_module.iter().all(|module| module.instances.is_empty() && module.configs.is_empty());
    match misplaced_property.filter(|_| is_empty) {
        Some(name) => Err(format!(
            "the resilience4j key must be at the top level of the file, but is at {}",
            shorten(name)
        )),
        None => Ok(by_module),
    }
}

impl<'a> ModuleSections<'a> {
    /// The configs that a section inherits from, nearest first: its `baseConfig`, or else `default`.
    fn base_configs(
        &self,
        name: &str,
        section: &Section<'a>,
        environment: &Environment<'_>,
    ) -> Result<Vec<&'a str>, String> {
        let mut bases = Vec::new();
        let mut section = section;
        while bases.len() < MAX_INHERITANCE_DEPTH {
            let reference = section.get("baseconfig").filter(|(_, value)| !value.is_empty());
            let base_name = match reference {
                Some((_, value)) => environment.resolve_placeholders(value).unwrap_or_default(),
                None => "default".to_owned(),
            };
            match (self.configs.get_key_value(base_name.as_str()), reference) {
                (Some(_), None) if bases.contains(&"default") => return Ok(bases),
                (Some((base, config)), _) => {
                    bases.push(*base);
                    section = config;
                }
                (None, None) => return Ok(bases),
                (None, Some((key, value))) => {
                    let value = shorten(value);
                    return Err(format!(
                        "{key}: no config named \"{value}\" is defined under configs; add that config to the file"
                    ));
                }
            }
        }
        let name = shorten(name);
        Err(format!(
            "{name}: the baseConfig references form a cycle or a chain longer than {MAX_INHERITANCE_DEPTH}"
        ))
    }
}

/// Reports the unknown keys of a section, and returns the names of its [`HOUSEKEEPING_KEYS`] properties.
fn check_keys<'a>(module: &Module, section: &Section<'a>, notes: &Notes) -> Vec<&'a str> {
    let mut housekeeping_names = Vec::new();
    for (key, (name, _)) in section {
        let is_listed_in =
            |keys: &[&str]| keys.iter().any(|listed_key| listed_key.eq_ignore_ascii_case(key));
        if is_listed_in(HOUSEKEEPING_KEYS) {
            housekeeping_names.push(*name);
        } else if key != "baseconfig" && !is_listed_in(module.keys) {
            notes.add(name, "not understood");
        }
    }
    housekeeping_names
}
