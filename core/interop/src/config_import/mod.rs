//! Imports product configuration as call policies, so that a real system's settings can be simulated.
//!
//! The input is a whole file or a fragment, such as a single `retry_policy`. Each unsupported setting is reported with its path.

mod backoff;
mod envoy;
mod fields;
mod grpc;
mod istio;
mod polly;
mod resilience4j;
mod statuses;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use netsplit_base::params::{Field, Issues, Path, listed, shorten};
use netsplit_model::scenario::Call;
use serde_json::{Map, Value};

use crate::config_export::Format;
use crate::input::{Refusal, yaml};
use fields::{Fields, Found, Notes};

/// Policies of a configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Import {
    /// Policies by the names that the configuration has for them, as `calls` of a scenario has them.
    pub policies: BTreeMap<String, Value>,
    /// Parts that were not understood: path and reason.
    pub notes: Vec<String>,
}

/// The longest text that is read, in bytes.
const LONGEST: usize = 1_000_000;

/// How the configuration of a product is read, place by place.
struct Reader {
    /// Name of the call that a place is about, by the keys on the way there and by what it holds.
    owner: fn(&[&str], &Map<String, Value>) -> Option<String>,
    /// Takes what it understands.
    read: fn(&[&str], &mut Fields<'_>, &mut Found),
    /// Keys of values that are no policies.
    others: &'static [&'static str],
}

/// The choices that settle an ambiguous configuration.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
#[non_exhaustive]
pub struct ImportOptions {
    /// The product. Without it, the format is detected.
    pub format: Option<Format>,
    /// The Envoy or Istio route, resilience4j instance or Polly pipeline.
    pub route: Option<String>,
    /// The gRPC method.
    pub method: Option<String>,
    /// The active Spring profiles, separated by commas.
    pub profile: Option<String>,
}

/// Reads the configuration of a product.
///
/// # Errors
/// A sentence, if the text cannot be read or has no policies.
pub fn import(text: &str, format: Format) -> Result<Import, String> {
    let options = ImportOptions {
        format: Some(format),
        ..ImportOptions::default()
    };
    import_with(text, &options).map_err(|refusal| refusal.to_string())
}

/// Reads a configuration with the given choices.
///
/// # Errors
/// If the text cannot be read, has no policies, or is ambiguous.
pub fn import_with(text: &str, options: &ImportOptions) -> Result<Import, Refusal> {
    if text.len() > LONGEST {
        let found = text.len();
        return Err(format!("expected at most {LONGEST} bytes, found {found}").into());
    }
    let format = match options.format {
        Some(format) => format,
        None if resilience4j::is_match(text) => Format::Resilience4j,
        None if polly::is_match(text) => Format::Polly,
        None => Format::Envoy,
    };
    let notes = Notes::default();
    let found = match format {
        Format::Envoy => scan(text, &envoy::READER, &notes)?,
        Format::Istio => scan(text, &istio::READER, &notes)?,
        Format::Grpc => scan(text, &grpc::READER, &notes)?,
        Format::Resilience4j => resilience4j::read(text, options, &notes)?,
        Format::Polly => polly::read(text, options, &notes)?,
    };
    let fitted = found.into_iter().map(|(name, Found(value))| {
        let fitted = fitted(value, &notes);
        (name, fitted)
    });
    let is_full =
        |(_, value): &(String, Value)| value.as_object().is_some_and(|map| !map.is_empty());
    let policies: BTreeMap<_, _> = fitted.filter(is_full).collect();
    if policies.is_empty() {
        let start = shorten(text.trim().lines().next().unwrap_or_default());
        return Err(format!(
            "expected {} configuration, found no policies in the text starting with \"{start}\"",
            format.name()
        )
        .into());
    }
    Ok(Import {
        policies,
        notes: notes.said(),
    })
}

fn scan(text: &str, reader: &Reader, notes: &Notes) -> Result<BTreeMap<String, Found>, Refusal> {
    let mut found = BTreeMap::new();
    for document in &yaml::read(text)? {
        walk(document, &mut Vec::new(), "", reader, &mut found, notes);
    }
    Ok(found)
}

/// Reads a place and all below it. Nesting is limited where the text is read.
fn walk<'a>(
    value: &'a Value,
    keys: &mut Vec<&'a str>,
    owner: &str,
    reader: &Reader,
    found: &mut BTreeMap<String, Found>,
    notes: &'a Notes,
) {
    match value {
        Value::Object(map) => {
            let own = (reader.owner)(keys, map);
            let owner = own.as_deref().unwrap_or(owner);
            let mut fields = Fields::new(map, keys.join("."), notes);
            let call = found.entry(owner.to_owned()).or_default();
            (reader.read)(keys, &mut fields, call);
            for (key, value) in fields.left() {
                keys.push(key);
                walk(value, keys, owner, reader, found, notes);
                keys.pop();
            }
        }
        Value::Array(items) => {
            for item in items {
                walk(item, keys, owner, reader, found, notes);
            }
        }
        _ if keys.last().is_none_or(|key| reader.others.contains(key)) => {}
        _ => notes.add(&keys.join("."), "not understood"),
    }
}

/// The policies without those that a call cannot have, which are told.
fn fitted(mut value: Value, notes: &Notes) -> Value {
    loop {
        let mut issues = Issues::default();
        // Only the issues matter.
        let _ = Call::read(&value, &Path::root(), &mut issues);
        let Some(issue) = issues.0.first() else {
            return value;
        };
        notes.add(&issue.path, &issue.problem);
        if !remove(&mut value, &issue.path) {
            return Value::Null;
        }
    }
}

/// Removes the value at a path, or the innermost part on the way there that is.
fn remove(value: &mut Value, path: &str) -> bool {
    let (first, rest) = path.split_once('.').unwrap_or((path, ""));
    let Value::Object(map) = value else {
        return false;
    };
    let inner = map.get_mut(first);
    let is_inside = !rest.is_empty() && inner.is_some_and(|inner| remove(inner, rest));
    is_inside || map.remove(first).is_some()
}

impl Import {
    /// The policies for a call of a scenario, as settings for [`netsplit_model::scenario::change`]: those that were exported from it, those of
    /// its callee, or the only ones.
    ///
    /// # Errors
    /// A sentence, if there are several and none is for this call.
    pub fn settings(&self, call: &str) -> Result<Vec<(String, String)>, String> {
        let (_, callee) = call.split_once("->").unwrap_or(("", call));
        let plain = |name: &str| name.replace("->", "-to-").replace('_', "-");
        let mut names = [
            call.to_owned(),
            plain(call),
            callee.to_owned(),
            plain(callee),
        ]
        .into_iter();
        let named = names.find_map(|name| self.policies.get(&name));
        let only = || {
            self.policies
                .values()
                .next()
                .filter(|_| self.policies.len() == 1)
        };
        let Some(Value::Object(policies)) = named.or_else(only) else {
            let names = self.policies.keys().map(String::as_str);
            return Err(format!(
                "expected policies for a single call or for {callee}, found policies for {}",
                listed(names)
            ));
        };
        let setting = |(part, value): (&String, &Value)| {
            let text = value.as_str().map(str::to_owned);
            let text = text.unwrap_or_else(|| value.to_string());
            (format!("calls.{call}.{part}"), text)
        };
        Ok(policies.iter().map(setting).collect())
    }
}
