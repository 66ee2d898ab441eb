//! Default call policies and node settings of products. `static/products.js` gets them from the tools binary.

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
    /// The text sets only some fields of a group.
    #[serde(default)]
    pub partial: bool,
}

impl ProductDefault {
    /// The value of a parameter after choosing this default. A partial default keeps `replicas`, and in the same mode all other fields.
    pub(crate) fn applied_to(&self, current: &str) -> String {
        let fields = |text: &str| serde_json::from_str::<Map<String, Value>>(text).ok();
        match fields(current).zip(fields(&self.text)) {
            Some((before, overrides)) if self.partial => {
                let mut after = before.clone();
                after.retain(|key, _| {
                    key == "replicas" || before.get("mode") == overrides.get("mode")
                });
                after.extend(overrides);
                after.retain(|_, value| !value.is_null());
                if after == before {
                    current.to_owned()
                } else {
                    Value::Object(after).to_string()
                }
            }
            _ => self.text.clone(),
        }
    }
}

/// Loads the products' default policies for a call; `None` if the download fails.
pub(crate) async fn load_defaults(call: &str) -> Option<Vec<ProductDefault>> {
    let json = scripts::call_tools("loadDefaults", &call.into())
        .await
        .ok()?;
    serde_json::from_str(&json).ok()
}

/// Loads the products' defaults for a node of a scenario; `None` if the download fails.
pub(crate) async fn load_node_defaults(node: &str, scenario: &str) -> Option<Vec<ProductDefault>> {
    let selection = Array::of2(&node.into(), &scenario.into());
    let json = scripts::call_tools("loadNodeDefaults", &selection)
        .await
        .ok()?;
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
        let applied = |current| default.applied_to(current);
        assert_eq!(
            applied(r#"{"a":2,"b":5,"mode":"x"}"#),
            r#"{"a":1,"b":5,"mode":"x"}"#
        );
        assert_eq!(applied(r#"{"b":5,"mode":"y"}"#), default.text);
        assert_eq!(
            applied(r#"{"mode":"y","replicas":5}"#),
            r#"{"a":1,"mode":"x","replicas":5}"#
        );
        assert_eq!(applied("none"), default.text);
    }
}
