//! The standard handlers of `Microsoft.Extensions.Http.Resilience`, and their options in `appsettings.json`.

use netsplit_base::params::shorten;
use serde_json::{Map, Value as Json};

use super::builders::{Strategy, StrategyKind};
use super::interpreter::Interpreter;
use super::value::Value;

/// The properties of a handler's options, each with the strategy that it configures. The outermost strategy comes first.
type HandlerLayout = &'static [(&'static str, StrategyKind)];

const STANDARD_LAYOUT: HandlerLayout = &[
    ("RateLimiter", StrategyKind::RateLimiter),
    ("TotalRequestTimeout", StrategyKind::Timeout),
    ("Retry", StrategyKind::Retry),
    ("CircuitBreaker", StrategyKind::CircuitBreaker),
    ("AttemptTimeout", StrategyKind::Timeout),
];
const HEDGING_LAYOUT: HandlerLayout = &[
    ("TotalRequestTimeout", StrategyKind::Timeout),
    ("Hedging", StrategyKind::Hedging),
    ("Endpoint", StrategyKind::StandardHandler),
];
const ENDPOINT_LAYOUT: HandlerLayout = &[
    ("RateLimiter", StrategyKind::RateLimiter),
    ("CircuitBreaker", StrategyKind::CircuitBreaker),
    ("Timeout", StrategyKind::Timeout),
];

/// The class of all options that have the HTTP defaults.
const HTTP_OPTIONS_CLASS: &str = "HttpStrategyOptions";

fn handler_layout(kind: StrategyKind, property: &str) -> HandlerLayout {
    match kind {
        StrategyKind::StandardHandler if property == "Endpoint" => ENDPOINT_LAYOUT,
        StrategyKind::StandardHandler => STANDARD_LAYOUT,
        StrategyKind::StandardHedgingHandler => HEDGING_LAYOUT,
        _ => &[],
    }
}

impl<'a> Interpreter<'a> {
    /// The default options of a handler.
    pub(super) fn create_standard_options(&mut self, kind: StrategyKind) -> usize {
        self.create_default_options(kind, "")
    }

    fn create_default_options(&mut self, kind: StrategyKind, property: &str) -> usize {
        let properties = handler_layout(kind, property).iter();
        let mut fields: Vec<_> = properties
            .map(|(name, kind)| (*name, Value::Object(self.create_default_options(*kind, name))))
            .collect();
        match property {
            "AttemptTimeout" | "Timeout" => fields.push(("Timeout", Value::Time(10.0))),
            "RateLimiter" => fields
                .push(("DefaultRateLimiterOptions", Value::Object(self.create_object("", [])))),
            _ => {}
        }
        self.create_object(HTTP_OPTIONS_CLASS, fields)
    }

    /// Expands a handler into its strategies, each with its property name. Options that configure no strategy are added to `unknown_options`.
    pub(super) fn expand_handler(
        &self,
        strategy: Strategy,
        property: &str,
        strategies: &mut Vec<(String, Strategy)>,
        unknown_options: &mut Vec<&'a str>,
    ) {
        let layout = handler_layout(strategy.kind, property);
        if layout.is_empty() {
            let name = if property.is_empty() {
                format!("{:?}", strategy.kind)
            } else {
                property.to_owned()
            };
            return strategies.push((name, strategy));
        }
        let object = &self.objects[strategy.options_index];
        for &(name, kind) in layout {
            match object.get(name) {
                Some(&Value::Object(options)) => {
                    self.expand_handler(
                        Strategy { kind, options_index: options },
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
            !layout.iter().any(|(known_name, _)| known_name.eq_ignore_ascii_case(name))
        }));
    }

    /// Adds a pipeline for a section of `appsettings.json`.
    pub(super) fn bind_section(&mut self, section: &'a Section<'a>) {
        let options = self.create_standard_options(section.kind);
        self.bind_options(options, section.options);
        let pipeline = self.create_pipeline(&section.name, true);
        self.add_strategy(pipeline, "", Strategy { kind: section.kind, options_index: options });
    }

    fn bind_options(&mut self, object: usize, options: &'a Map<String, Json>) {
        for (name, value) in options {
            let value = match value {
                Json::Object(inner) => {
                    let target = match self.objects[object].get(name) {
                        Some(&Value::Object(existing)) => existing,
                        _ => self.create_object("", []),
                    };
                    self.bind_options(target, inner);
                    Value::Object(target)
                }
                Json::String(text) => Value::Text(text),
                Json::Bool(flag) => Value::Bool(*flag),
                Json::Number(number) => {
                    number.as_f64().map_or(Value::Unknown, |number| Value::Number(number, false))
                }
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
    kind: StrategyKind,
    options: &'a Map<String, Json>,
}

/// Finds the sections whose property names match the options of a handler or a retry strategy.
pub(super) fn collect_sections<'a>(path: &str, json: &'a Json, output: &mut Vec<Section<'a>>) {
    let Json::Object(options) = json else { return };
    let has_property = |parent: &str, names: &[&str]| {
        let section = if parent.is_empty() { Some(json) } else { property(json, parent) };
        section.is_some_and(|section| names.iter().any(|name| property(section, name).is_some()))
    };
    let is_standard =
        has_property("Retry", &["MaxRetryAttempts", "BackoffType", "Delay", "UseJitter"])
            || has_property("AttemptTimeout", &["Timeout"])
            || has_property("TotalRequestTimeout", &["Timeout"])
            || has_property(
                "CircuitBreaker",
                &["FailureRatio", "MinimumThroughput", "SamplingDuration", "BreakDuration"],
            )
            || has_property("RateLimiter", &["DefaultRateLimiterOptions"]);
    let kind = if has_property("Hedging", &["MaxHedgedAttempts", "Delay"]) {
        StrategyKind::StandardHedgingHandler
    } else if is_standard {
        StrategyKind::StandardHandler
    } else if has_property("", &["MaxRetryAttempts"])
        && has_property("", &["BackoffType", "Delay", "UseJitter"])
    {
        StrategyKind::Retry
    } else {
        let separator = if path.is_empty() { "" } else { ":" };
        for (name, child) in options {
            let path = if path.len() > 200 { shorten(path) } else { path.to_owned() };
            collect_sections(&format!("{path}{separator}{name}"), child, output);
        }
        return;
    };
    output.push(Section { name: path.to_owned(), kind, options });
}

fn property<'a>(json: &'a Json, name: &str) -> Option<&'a Json> {
    let mut properties = json.as_object()?.iter();
    properties.find(|(key, _)| key.eq_ignore_ascii_case(name)).map(|(_, value)| value)
}
