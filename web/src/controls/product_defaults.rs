//! The default call policies and node settings of real products. `static/products.js` loads them from the tools binary.

use js_sys::Array;
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::browser::scripts;

/// A policy that a product has by default.
#[derive(Clone, PartialEq, Debug, Deserialize)]
pub(crate) struct ProductDefault {
    pub product: String,
    /// Path of the policy.
    pub path: String,
    /// The value to set.
    pub text: String,
    /// The product's version, its name for the policy, and the behaviour that is not modelled.
    pub about: String,
    /// Whether `text` sets only some of a group's fields.
    #[serde(default)]
    pub partial: bool,
}

impl ProductDefault {
    /// Returns the parameter's value after applying this default. A partial default always keeps `replicas`, and keeps the other unspecified fields if
    /// the mode is unchanged.
    pub(crate) fn applied_to(&self, current: &str) -> String {
        let parse_fields = |text: &str| serde_json::from_str::<Map<String, Value>>(text).ok();
        match parse_fields(current).zip(parse_fields(&self.text)) {
            Some((before, overrides)) if self.partial => {
                let mut merged_fields = before.clone();
                merged_fields.retain(|key, _| {
                    key == "replicas" || before.get("mode") == overrides.get("mode")
                });
                merged_fields.extend(overrides);
                merged_fields.retain(|_, value| !value.is_null());
                if merged_fields == before {
                    current.to_owned()
                } else {
                    Value::Object(merged_fields).to_string()
                }
            }
            _ => self.text.clone(),
        }
    }
}

/// Loads the products' default policies for a call; `None` if the download fails.
pub(crate) async fn load_defaults(call: &str) -> Option<Vec<ProductDefault>> {
    let json = scripts::call_tools("loadDefaults", &call.into()).await.ok()?;
    serde_json::from_str(&json).ok()
}

/// Loads the products' defaults for a node of a scenario; `None` if the download fails.
pub(crate) async fn load_node_defaults(node: &str, scenario: &str) -> Option<Vec<ProductDefault>> {
    let selection = Array::of2(&node.into(), &scenario.into());
    let json = scripts::call_tools("loadNodeDefaults", &selection).await.ok()?;
    serde_json::from_str(&json).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partial_default_keeps_the_other_fields_of_its_mode() {
        let default = ProductDefault {
            product: String::new(),
            path: String::new(),
            text: r#"{"a":1,"mode":"x"}"#.to_owned(),
            about: String::new(),
            partial: true,
        };
        let apply_to = |current| default.applied_to(current);
        assert_eq!(apply_to(r#"{"a":2,"b":5,"mode":"x"}"#), r#"{"a":1,"b":5,"mode":"x"}"#);
        assert_eq!(apply_to(r#"{"b":5,"mode":"y"}"#), default.text);
        assert_eq!(apply_to(r#"{"mode":"y","replicas":5}"#), r#"{"a":1,"mode":"x","replicas":5}"#);
        assert_eq!(apply_to("none"), default.text);
    }
}
