//! The standard handlers of `Microsoft.Extensions.Http.Resilience`, and their options in `appsettings.json`.

use netsplit_base::params::shorten;
use serde_json::{Map, Value as Json};

use super::builders::{Kind, Strategy};
use super::interpreter::Interpreter;
use super::value::Value;

/// The properties of a handler's options, each with the strategy that it configures. The outermost strategy comes first.
type Layout = &'static [(&'static str, Kind)];

const STANDARD_LAYOUT: Layout = &[
    ("RateLimiter", Kind::RateLimiter),
    ("TotalRequestTimeout", Kind::Timeout),
    ("Retry", Kind::Retry),
    ("CircuitBreaker", Kind::CircuitBreaker),
    ("AttemptTimeout", Kind::Timeout),
];
const HEDGING_LAYOUT: Layout = &[
    ("TotalRequestTimeout", Kind::Timeout),
    ("Hedging", Kind::Hedging),
    ("Endpoint", Kind::StandardHandler),
];
const ENDPOINT_LAYOUT: Layout = &[
    ("RateLimiter", Kind::RateLimiter),
    ("CircuitBreaker", Kind::CircuitBreaker),
    ("Timeout", Kind::Timeout),
];

/// The class of all options that have the HTTP defaults.
const HTTP_OPTIONS_CLASS: &str = "HttpStrategyOptions";

fn layout(kind: Kind, property: &str) -> Layout {
    match kind {
        Kind::StandardHandler if property == "Endpoint" => ENDPOINT_LAYOUT,
        Kind::StandardHandler => STANDARD_LAYOUT,
        Kind::StandardHedgingHandler => HEDGING_LAYOUT,
        _ => &[],
    }
}

impl<'a> Interpreter<'a> {
    /// The default options of a handler.
    pub(super) fn standard_options(&mut self, kind: Kind) -> usize {
        self.defaults(kind, "")
    }

    fn defaults(&mut self, kind: Kind, property: &str) -> usize {
        let properties = layout(kind, property).iter();
        let mut fields: Vec<_> = properties
            .map(|(name, kind)| (*name, Value::Object(self.defaults(*kind, name))))
            .collect();
        match property {
            "AttemptTimeout" | "Timeout" => fields.push(("Timeout", Value::Time(10.0))),
            "RateLimiter" => fields.push((
                "DefaultRateLimiterOptions",
                Value::Object(self.object("", [])),
            )),
            _ => {}
        }
        self.object(HTTP_OPTIONS_CLASS, fields)
    }

    /// Expands a handler into its strategies, each with its property name. Options that configure no strategy are added to `unknown_options`.
    pub(super) fn expand(
        &self,
        strategy: Strategy,
        property: &str,
        strategies: &mut Vec<(String, Strategy)>,
        unknown_options: &mut Vec<&'a str>,
    ) {
        let layout = layout(strategy.kind, property);
        if layout.is_empty() {
            let name = if property.is_empty() {
                format!("{:?}", strategy.kind)
            } else {
                property.to_owned()
            };
            return strategies.push((name, strategy));
        }
        let object = &self.objects[strategy.options];
        for &(name, kind) in layout {
            match object.get(name) {
                Some(&Value::Object(options)) => {
                    self.expand(
                        Strategy { kind, options },
                        name,
                        strategies,
                        unknown_options,
                    );
                }
                _ => unknown_options.push(name),
            }
        }
        let names = object.fields.values().map(|(name, _)| *name);
        unknown_options.extend(names.filter(|name| {
            !layout
                .iter()
                .any(|(known_name, _)| known_name.eq_ignore_ascii_case(name))
        }));
    }

    /// Adds a pipeline for a section of `appsettings.json`.
    pub(super) fn bind_section(&mut self, section: &'a Section<'a>) {
        let options = self.standard_options(section.kind);
        self.bind_options(options, section.options);
        let pipeline = self.pipeline(&section.name, true);
        self.add(
            pipeline,
            "",
            Strategy {
                kind: section.kind,
                options,
            },
        );
    }

    fn bind_options(&mut self, object: usize, options: &'a Map<String, Json>) {
        for (name, value) in options {
            let value = match value {
                Json::Object(inner) => {
                    let target = match self.objects[object].get(name) {
                        Some(&Value::Object(existing)) => existing,
                        _ => self.object("", []),
                    };
                    self.bind_options(target, inner);
                    Value::Object(target)
                }
                Json::String(text) => Value::Text(text),
                Json::Bool(flag) => Value::Bool(*flag),
                Json::Number(number) => number
                    .as_f64()
                    .map_or(Value::Unknown, |number| Value::Number(number, false)),
                Json::Null => continue,
                Json::Array(_) => Value::Unknown,
            };
            self.objects[object].set(name, value);
        }
    }
}

/// A section of `appsettings.json` that holds options.
pub(super) struct Section<'a> {
    /// The configuration path, such as `Clients:Billing`.
    name: String,
    kind: Kind,
    options: &'a Map<String, Json>,
}

/// Finds the sections whose property names match the options of a handler or a retry strategy.
pub(super) fn sections<'a>(path: &str, json: &'a Json, output: &mut Vec<Section<'a>>) {
    let Json::Object(options) = json else { return };
    let has_property = |parent: &str, names: &[&str]| {
        let section = if parent.is_empty() {
            Some(json)
        } else {
            property(json, parent)
        };
        section.is_some_and(|section| names.iter().any(|name| property(section, name).is_some()))
    };
    let is_standard = has_property(
        "Retry",
        &["MaxRetryAttempts", "BackoffType", "Delay", "UseJitter"],
    ) || has_property("AttemptTimeout", &["Timeout"])
        || has_property("TotalRequestTimeout", &["Timeout"])
        || has_property(
            "CircuitBreaker",
            &[
                "FailureRatio",
                "MinimumThroughput",
                "SamplingDuration",
                "BreakDuration",
            ],
        )
        || has_property("RateLimiter", &["DefaultRateLimiterOptions"]);
    let kind = if has_property("Hedging", &["MaxHedgedAttempts", "Delay"]) {
        Kind::StandardHedgingHandler
    } else if is_standard {
        Kind::StandardHandler
    } else if has_property("", &["MaxRetryAttempts"])
        && has_property("", &["BackoffType", "Delay", "UseJitter"])
    {
        Kind::Retry
    } else {
        let separator = if path.is_empty() { "" } else { ":" };
        for (name, child) in options {
            let path = if path.len() > 200 {
                shorten(path)
            } else {
                path.to_owned()
            };
            sections(&format!("{path}{separator}{name}"), child, output);
        }
        return;
    };
    output.push(Section {
        name: path.to_owned(),
        kind,
        options,
    });
}

fn property<'a>(json: &'a Json, name: &str) -> Option<&'a Json> {
    let mut properties = json.as_object()?.iter();
    properties
        .find(|(key, _)| key.eq_ignore_ascii_case(name))
        .map(|(_, value)| value)
}
