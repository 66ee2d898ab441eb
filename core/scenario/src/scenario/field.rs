//! Implements `Field` for `Scenario`. A document also has sections that do not affect a run, which are validated but not stored.

use std::borrow::Cow;

use netsplit_base::params::{Field, Issues, Kind, Object, Param, Path, declared};
use serde_json::Value;

use super::products::Inheritance;
use super::{
    Scenario, challenge, dependent_defaults, fault, introduction, positions, question, recorded,
    unknown_keys,
};

impl Field for Scenario {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let mut inheritance = Inheritance::of_nodes(value);
        let mut completed_value = Cow::Borrowed(inheritance.json());
        fault::set_default_restart_order(&mut completed_value);
        let mut object = Object::open(&completed_value, path, issues)?;
        let mut scenario = Self::read_fields(&mut object, issues);
        if let Some(scenario) = &mut scenario {
            dependent_defaults::apply(scenario, inheritance.json());
        }
        introduction::check(&mut object, value, path, issues);
        positions::check(&mut object, &value["nodes"], path, issues);
        challenge::check_section(&mut object, value, scenario.as_ref(), path, issues);
        recorded::check(&mut object, issues);
        question::check_keys(&mut object, issues);
        object.close(issues);
        if let Some(scenario) = &mut scenario {
            inheritance.complete_calls(scenario, issues);
        }
        unknown_keys::improve_messages(value, issues);
        scenario
    }

    fn write(&self) -> Value {
        declared::write(Self::DECLARED, &self.held())
    }

    fn schema() -> Value {
        let mut schema = Self::declared_schema();
        introduction::describe(&mut schema);
        positions::describe(&mut schema);
        recorded::describe(&mut schema);
        question::describe(&mut schema);
        challenge::add_to_schema(&mut schema);
        schema
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        declared::find(Self::DECLARED, &self.held(), path)
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        declared::list(Self::DECLARED, &self.held(), prefix, into);
    }
}
