//! Policies that products have of their own accord, as `products.json` lists them: each with the version that it is from, and what of it
//! is not modelled.

use netsplit_base::params::{Field, Issues, Path, declare};
use netsplit_model::scenario::{Call, read_json};
use serde_json::{Map, Value};

declare! {
    /// A policy of a product.
    pub struct Policy {
        /// The product.
        product: String;
        /// Its version.
        version: String;
        /// The part of a call that it is for: `retry`, `retry.budget`, `timeout`.
        part: String;
        /// The policy, as a call has it.
        value: Value;
        /// Its name there, or the condition under which it holds.
        about: String;
        /// Differences from the product.
        not_modelled: Vec<String>;
    }
}

/// Every policy of every product.
pub fn policies() -> Vec<Policy> {
    read().unwrap_or_default()
}

fn read() -> Result<Vec<Policy>, Issues> {
    let value = read_json(include_bytes!("../products.json"))?;
    let mut issues = Issues::default();
    let read = Vec::read(&value, &Path::root(), &mut issues);
    issues.or(read.unwrap_or_default())
}

impl Policy {
    /// The policy as it is set, with all that it leaves to defaults.
    pub fn text(&self) -> String {
        let groups = self.part.rsplit('.');
        let call = groups.fold(self.value.clone(), |value, name| {
            Value::Object(Map::from_iter([(name.to_owned(), value)]))
        });
        let call = Call::read(&call, &Path::root(), &mut Issues::default());
        let full = call.map_or(Value::Null, |call| call.write());
        let mut names = self.part.split('.');
        let own = names.try_fold(&full, |here, name| here.get(name));
        let own = own.unwrap_or(&self.value);
        own.as_str().map_or_else(|| own.to_string(), str::to_owned)
    }
}

#[cfg(test)]
mod tests {
    use netsplit_analysis::experiment;
    use netsplit_model::presets;
    use netsplit_model::scenario::apply;
    use netsplit_model::scenario::parameters;

    use super::*;

    #[test]
    fn each_is_a_policy_that_runs() {
        let all = read().unwrap();
        assert!(all.len() > 20);
        for policy in all {
            let mut document = presets::first().document();
            document.set("duration", "3s".into()).unwrap();
            document.set("faults", Value::Null).unwrap();
            let path = format!("calls.lb->app.{}", policy.part);
            let name = format!("{} {}", policy.product, policy.part);
            apply(&mut document, &path, &policy.text())
                .unwrap_or_else(|issue| panic!("{name}: {issue}"));
            experiment::run(&document, 1).unwrap_or_else(|issues| panic!("{name}: {issues}"));
            let shown = parameters(&document, &document, "calls.lb->app");
            let shown = shown.into_iter().find(|state| state.name == path);
            assert_eq!(
                shown.map(|state| state.text),
                Some(policy.text()),
                "{name}: it is known again"
            );
        }
    }
}
