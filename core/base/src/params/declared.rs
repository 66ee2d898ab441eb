//! Non-generic helpers for the types that `declare!` generates. They are compiled once instead of once per type.

use serde_json::{Map, Value, json};

use super::{ExcludedKeys, Field, Issues, Kind, Param, Path, expected};

/// Static metadata of a scenario field: its name, type, help text, range and default.
pub struct Declaration {
    /// The field's Rust identifier, including any `r#` prefix.
    pub identifier: &'static str,
    /// The field's value type, such as a duration or a rate.
    pub kind: Kind,
    /// One or two sentences of help.
    pub help: &'static str,
    /// Inclusive `(min, max)` of the field's numeric value, in the base unit of its [`Kind`].
    pub range: (f64, f64),
    /// Returns the default value as JSON; `None` for a required field.
    pub default: Option<fn() -> Value>,
    /// Returns the minimal JSON for a nested object with all defaults. See [`Field::bare`].
    pub bare: fn() -> Value,
    /// True if the field may be left out to mean "none".
    pub optional: bool,
    /// True if this count may also be written as a percentage.
    pub takes_percentage: bool,
    /// True if the value may not change in the middle of a run.
    pub is_fixed: bool,
    /// The keys of the field's type that do not apply here.
    pub excluded: ExcludedKeys,
}

/// A range without bounds.
pub const ANY: (f64, f64) = (f64::NEG_INFINITY, f64::INFINITY);

/// A type-erased [`Field`].
pub trait ErasedField {
    /// Serialises the value to JSON. See [`Field::write`].
    fn written(&self) -> Value;
    /// Looks up the declaration of a nested field by path. See [`Field::find`].
    fn found(&self, path: &[&str]) -> Option<Param>;
    /// Appends every nested parameter, with its path, to `into`. See [`Field::list`].
    fn listed(&self, prefix: &str, into: &mut Vec<(String, Param)>);
}

impl<T: Field> ErasedField for T {
    fn written(&self) -> Value {
        self.write()
    }

    fn found(&self, path: &[&str]) -> Option<Param> {
        self.find(path)
    }

    fn listed(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        self.list(prefix, into);
    }
}

impl Declaration {
    /// The field's key in a scenario file: its identifier without any `r#` prefix.
    pub fn name(&self) -> &'static str {
        self.identifier.strip_prefix("r#").unwrap_or(self.identifier)
    }

    /// True if `magnitude`, the numeric form of `value`, is within the field's range. Otherwise adds a validation error to `issues`.
    pub fn allows(&self, magnitude: f64, value: &Value, path: &Path, issues: &mut Issues) -> bool {
        let (low, high) = self.range;
        let is_in_range = (low..=high).contains(&magnitude);
        if !is_in_range {
            let (low, high) = (self.kind.print(low), self.kind.print(high));
            expected(value, &format!("{low} to {high}"), path, issues);
        }
        is_in_range
    }

    /// Public description of the field.
    fn param(&self) -> Param {
        Param {
            name: self.name(),
            kind: self.kind,
            help: self.help.trim().to_owned(),
            min: self.range.0,
            max: self.range.1,
            default: self.default.map_or(Value::Null, |default| self.excluded.strip(default())),
            bare: (self.bare)(),
            optional: self.optional,
            takes_percentage: self.takes_percentage,
            required: self.default.is_none(),
            live: !self.is_fixed,
            tag: false,
        }
    }
}

/// Looks up the metadata of the field called `name` in `declared`; `None` if there is no such field.
pub fn param(declared: &[Declaration], name: &str) -> Option<Param> {
    let declaration = declared.iter().find(|field| field.name() == name);
    declaration.map(Declaration::param)
}

/// Returns `{}` if every declared field has a default, and `null` otherwise.
pub fn empty_value(declared: &[Declaration]) -> Value {
    if declared.iter().all(|field| field.default.is_some()) {
        Value::Object(Map::new())
    } else {
        Value::Null
    }
}

/// Serialises the field values in `held` as a JSON object, including those that equal their defaults.
pub fn write(declared: &[Declaration], held: &[&dyn ErasedField]) -> Value {
    let mut map = Map::new();
    for (field, held) in declared.iter().zip(held) {
        let value = field.excluded.strip(held.written());
        // Omit a null value only if the missing field would be parsed as null again.
        if !value.is_null()
            || !field.optional
            || field.default.is_some_and(|default| !default().is_null())
        {
            map.insert(field.name().to_owned(), value);
        }
    }
    Value::Object(map)
}

/// Builds the JSON Schema of an object with the `declared` fields. `types` gives each field's type schema, in the same order.
pub fn schema(declared: &[Declaration], types: &[fn() -> Value]) -> Value {
    let mut properties = Map::new();
    let mut required = Vec::new();
    for (field, type_schema) in declared.iter().zip(types) {
        let param = field.param();
        let mut schema = with_help(type_schema(), &help_with_range(&param));
        field.excluded.strip_schema(&mut schema);
        if !param.default.is_null() {
            schema["default"] = param.default;
        }
        if param.required {
            required.push(param.name);
        }
        properties.insert(param.name.to_owned(), schema);
    }
    json!({
        "type": "object",
        "properties": properties,
        "required": required,
        "additionalProperties": false,
    })
}

/// Returns `schema` with its `description` set to `help`, unless `help` is empty.
pub fn with_help(schema: Value, help: &str) -> Value {
    // `true` accepts any value, like an empty object.
    let mut schema = if schema == true { json!({}) } else { schema };
    if !help.is_empty() {
        schema["description"] = help.trim().into();
    }
    schema
}

/// A field's help text, followed by its allowed range.
fn help_with_range(param: &Param) -> String {
    let (low, high) = (param.kind.print(param.min), param.kind.print(param.max));
    match (param.min.is_finite(), param.max.is_finite()) {
        (true, true) => format!("{} Range: {low} to {high}.", param.help),
        _ => param.help.clone(),
    }
}

/// Looks up the declaration of a possibly nested field by `path`. `held` has the values of the `declared` fields.
pub fn find(declared: &[Declaration], held: &[&dyn ErasedField], path: &[&str]) -> Option<Param> {
    let (field_name, subpath) = path.split_first()?;
    if subpath.is_empty() {
        return param(declared, field_name);
    }
    let index = declared.iter().position(|field| field.name() == *field_name)?;
    held.get(index)?.found(subpath).filter(|_| !declared[index].excluded.contains(subpath[0]))
}

/// Appends each declared field and its nested parameters, with their paths, to `into`. An object precedes its fields.
pub fn list(
    declared: &[Declaration],
    held: &[&dyn ErasedField],
    prefix: &str,
    into: &mut Vec<(String, Param)>,
) {
    for (field, held) in declared.iter().zip(held) {
        let name = field.name();
        let path = if prefix.is_empty() { name.to_owned() } else { format!("{prefix}.{name}") };
        into.push((path.clone(), field.param()));
        if field.kind == Kind::Group {
            let start = into.len();
            held.listed(&path, into);
            into.extract_if(start.., |(_, param)| field.excluded.contains(param.name))
                .for_each(drop);
        }
    }
}
