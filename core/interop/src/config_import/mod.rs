//! Imports product configuration as call policies, so that a real system's settings can be simulated.
//!
//! The input is a whole file or a fragment, such as a single `retry_policy`. Each unsupported setting is reported with its path.

mod backoff;
mod directive;
mod envoy;
mod fields;
mod format;
mod grpc;
mod haproxy;
mod istio;
mod merge;
mod message;
mod names;
mod nginx;
mod notes;
mod polly;
mod proxy;
mod resilience4j;
mod servers;
mod statuses;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use netsplit_base::params::{Field, Issues, Path, join_names, shorten};
use netsplit_formats::input::ambiguous;
use netsplit_scenario::scenario::Call;
use serde_json::Value;

use crate::config_export::Format;
use fields::{CallJson, Notes};
pub use format::ImportFormat;
pub use merge::Merge;
use netsplit_formats::input::InputError;

/// The call policies imported from a configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Import {
    /// The policies, keyed by their names in the configuration. Each value has the format of an entry in a scenario's `calls`.
    pub policies: BTreeMap<String, Value>,
    /// Notes for the user: first each setting that was not imported, with its path and the reason; then the proxy's or library's
    /// defaults that were applied.
    pub notes: Vec<String>,
}

/// Maximum size of the input, in bytes.
const MAX_BYTES: usize = 2_000_000;

/// Options that select what to import from an ambiguous configuration file.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
#[non_exhaustive]
pub struct ImportOptions {
    /// The configuration format; `None` to detect it.
    pub format: Option<ImportFormat>,
    /// The name of the section to import: an Envoy or Istio route, nginx upstream or location, HAProxy backend, resilience4j instance
    /// or Polly pipeline.
    pub route: Option<String>,
    /// The gRPC method whose policies to import.
    pub method: Option<String>,
    /// The active Spring profiles, separated by commas.
    pub profile: Option<String>,
}

/// Imports call policies (timeouts, retries and so on) from configuration text in `format`.
///
/// # Errors
/// If the text cannot be read or has no policies.
pub fn import(text: &str, format: Format) -> Result<Import, String> {
    let options = ImportOptions { format: Some(format.into()), ..ImportOptions::default() };
    import_with(text, &options).map_err(|refusal| refusal.to_string())
}

/// Like [`import`], with options that select the format and the part of the configuration to import.
///
/// # Errors
/// If the text cannot be read, has no policies, or is ambiguous.
pub fn import_with(text: &str, options: &ImportOptions) -> Result<Import, InputError> {
    check_size(text)?;
    let format = options.format.map_or_else(|| detect(text), Ok)?;
    check_options(options, format)?;
    let import = read_policies(text, format, options)?;
    if import.policies.is_empty() {
        let cause = import.notes.first().map(|note| format!("; {note}"));
        let name = format.name();
        let text_start = excerpt(text);
        let cause = cause.unwrap_or_default();
        let problem = format!("found no policies for {name} in {text_start}{cause}");
        return Err(problem.into());
    }
    Ok(import)
}

/// Reads Istio resources, which may have no policies.
pub(crate) fn import_mesh(text: &str) -> Result<Import, InputError> {
    check_size(text)?;
    read_policies(text, Format::Istio.into(), &ImportOptions::default())
}

fn read_policies(
    text: &str,
    format: ImportFormat,
    options: &ImportOptions,
) -> Result<Import, InputError> {
    let notes = Notes::default();
    let mut by_name = match format {
        ImportFormat::Exported(Format::Envoy) => envoy::read(text, options, &notes)?,
        ImportFormat::Exported(Format::Istio) => istio::read(text, options, &notes)?,
        ImportFormat::Exported(Format::Grpc) => grpc::read(text, options, &notes)?,
        ImportFormat::Exported(Format::Resilience4j) => resilience4j::read(text, options, &notes)?,
        ImportFormat::Exported(Format::Polly) => polly::read(text, options, &notes)?,
        ImportFormat::Nginx => nginx::read(text, &notes)?,
        ImportFormat::Haproxy => haproxy::read(text, &notes)?,
    };
    by_name.retain(|_, call| *call != CallJson::default());
    if let Some(route) = options.route.as_ref().filter(|_| !by_name.is_empty()) {
        names::retain_route(&mut by_name, route, &notes)?;
    }
    let valid_policies = by_name.into_iter().map(|(name, CallJson(value))| {
        let valid_policy = without_invalid(&name, value, &notes);
        (name, valid_policy)
    });
    let is_non_empty =
        |(_, value): &(String, Value)| value.as_object().is_some_and(|map| !map.is_empty());
    let policies: BTreeMap<_, _> = valid_policies.filter(is_non_empty).collect();
    let notes = notes.into_messages();
    Ok(Import { policies, notes })
}

/// Detects the format of a configuration file, such as Envoy or nginx.
///
/// # Errors
/// If the text matches no product, or several; the refusal then offers them as values for the option `as`.
pub fn detect(text: &str) -> Result<ImportFormat, InputError> {
    check_size(text)?;
    let mut candidate_formats = ImportFormat::all();
    candidate_formats.retain(|(_, format)| match format {
        ImportFormat::Exported(Format::Envoy) => envoy::is_envoy_config(text),
        ImportFormat::Exported(Format::Istio) => istio::is_istio_config(text),
        ImportFormat::Exported(Format::Grpc) => grpc::is_grpc_config(text),
        ImportFormat::Exported(Format::Resilience4j) => resilience4j::is_resilience4j_config(text),
        ImportFormat::Exported(Format::Polly) => polly::is_polly_config(text),
        ImportFormat::Nginx => nginx::is_nginx_config(text),
        ImportFormat::Haproxy => haproxy::is_haproxy_config(text),
    });
    // Prefer the exportable formats, because service mesh manifests often embed a web server's configuration files.
    let is_exportable =
        |(_, format): &(&str, ImportFormat)| matches!(format, ImportFormat::Exported(_));
    if candidate_formats.iter().any(is_exportable) {
        candidate_formats.retain(is_exportable);
    }
    let found = match candidate_formats[..] {
        [(_, format)] => return Ok(format),
        [] => {
            candidate_formats = ImportFormat::all();
            match message::parse_documents(text) {
                Ok(_) => format!("no recognisable product in {}", excerpt(text)),
                Err(refusal) => format!("text that cannot be read ({refusal})"),
            }
        }
        _ => "settings of several products".to_owned(),
    };
    let problem = format!("cannot tell which product this configuration is for: found {found}");
    let format_names = candidate_formats.iter().map(|(name, _)| (*name).to_owned());
    Err(ambiguous(problem, "as", format_names.collect()))
}

fn check_size(text: &str) -> Result<(), InputError> {
    match text.len() {
        0..=MAX_BYTES => Ok(()),
        size => Err(format!("expected at most {MAX_BYTES} bytes, found {size}").into()),
    }
}

/// Returns an error if an option does not apply to the given format.
fn check_options(options: &ImportOptions, format: ImportFormat) -> Result<(), InputError> {
    for (flag, value, product) in [
        ("method", &options.method, Format::Grpc),
        ("profile", &options.profile, Format::Resilience4j),
    ] {
        if value.is_some() && format != product.into() {
            let expected = product.name();
            let found = format.name();
            return Err(format!("--{flag} needs {expected} configuration, found {found}").into());
        }
    }
    Ok(())
}

fn excerpt(text: &str) -> String {
    let line = shorten(text.trim().lines().next().unwrap_or_default());
    format!("the text starting with \"{line}\"")
}

/// Removes and reports the values that fail validation as call policies.
fn without_invalid(name: &str, mut value: Value, notes: &Notes) -> Value {
    let consequence = match name {
        "" => "left out".to_owned(),
        _ => format!("left out of {}", shorten(name)),
    };
    loop {
        let mut issues = Issues::default();
        // Parsed only to collect the validation issues.
        let _ = Call::read(&value, &Path::root(), &mut issues);
        let Some(issue) = issues.0.first() else {
            return value;
        };
        notes.add(&issue.path, &format!("{}; {consequence}", issue.problem));
        if !remove_at_path(&mut value, &issue.path) {
            return Value::Null;
        }
    }
}

/// Removes the value at a path, or else its deepest existing ancestor. Returns true if anything was removed.
fn remove_at_path(value: &mut Value, path: &str) -> bool {
    let (first_key, rest) = path.split_once('.').unwrap_or((path, ""));
    let Value::Object(map) = value else {
        return false;
    };
    let child = map.get_mut(first_key);
    let removed_descendant =
        !rest.is_empty() && child.is_some_and(|child| remove_at_path(child, rest));
    removed_descendant || map.remove(first_key).is_some()
}

impl Import {
    /// Returns the assignments that apply the imported policies to `call`. Pass them to [`netsplit_scenario::editing::change`].
    ///
    /// The entry of `policies` is looked up by the call's name, then by the callee's name. If neither matches and there is only one
    /// entry, that entry is used. Each assignment replaces a whole policy, such as `retry`; to keep existing values, use
    /// [`Self::merge`].
    ///
    /// # Errors
    /// If there are several policies and none matches this call.
    pub fn settings(&self, call: &str) -> Result<Vec<(String, String)>, String> {
        let policies = names::policy_for_call(&self.policies, call).map_err(|refusal| {
            let names = refusal.choice.iter().flat_map(|choice| &choice.values);
            let names = join_names(names.map(String::as_str));
            format!("cannot tell which policy applies to {call}; the configuration has policies for {names}")
        })?;
        let parts = policies.as_object().into_iter().flatten();
        let to_setting = |(policy, value)| (format!("calls.{call}.{policy}"), setting_text(value));
        Ok(parts.map(to_setting).collect())
    }

    /// Like [`Self::settings`], but with one setting per value, so that the call keeps the values that the configuration does not set.
    ///
    /// # Errors
    /// If several different policies could apply. The error lists their names as values for `route` or `method`.
    pub fn settings_for(&self, call: &str) -> Result<Vec<(String, String)>, InputError> {
        let policies = names::policy_for_call(&self.policies, call)?.clone();
        Ok(value_settings(call, policies))
    }
}

/// One setting for each value of a call's policies.
fn value_settings(call: &str, mut policies: Value) -> Vec<(String, String)> {
    if let Some(Value::Object(breaker)) = policies.get_mut("breaker") {
        // Reset these keys, or the scenario's existing `enabled` and `rate` would override the imported breaker.
        breaker.entry("enabled").or_insert(Value::Bool(true));
        if breaker.contains_key("failures") {
            breaker.entry("rate").or_insert(Value::Null);
        }
    }
    let mut settings = Vec::new();
    collect_leaf_settings(&format!("calls.{call}"), &policies, &mut settings);
    settings
}

/// Lists the leaf values below `path`. A `limit` or `rate` object counts as one value, because its fields depend on each other.
fn collect_leaf_settings(path: &str, value: &Value, settings: &mut Vec<(String, String)>) {
    let is_indivisible = matches!(path.rsplit('.').next(), Some("limit" | "rate"));
    match value {
        Value::Object(map) if !is_indivisible && !map.is_empty() => {
            for (key, value) in map {
                collect_leaf_settings(&format!("{path}.{key}"), value, settings);
            }
        }
        _ => settings.push((path.to_owned(), setting_text(value))),
    }
}

/// Formats a value in the syntax that `--set` accepts.
fn setting_text(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => "none".to_owned(),
        _ => value.to_string(),
    }
}
