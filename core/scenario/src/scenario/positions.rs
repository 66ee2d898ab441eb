//! Node positions in the diagram.
//!
//! Positions are validated with the scenario but kept only in the [`Document`]. A [`Scenario`](super::Scenario) does not hold them, so they cannot
//! affect a result.

use std::collections::BTreeMap;

use netsplit_base::params::{
    self, Field, Issue, Issues, Kind, Object, Path, declare, expected, shorten,
};
use serde_json::{Map, Value, json};

use super::{Document, parameter, read_json};

/// The scenario's top-level key for the positions of nodes in the diagram. URL parameters and `--set` use the same name.
pub const POSITIONS: &str = "positions";

/// The largest magnitude of a coordinate, in pixels.
const MAX_COORDINATE: i32 = 100_000;

declare! {
    /// The top-level keys that only the diagram reads.
    pub(super) struct Diagram {
        /// The centre of each node in the diagram as `[x, y]` in whole pixels, keyed by node name; y grows downwards. They give the
        /// columns and their order. A node without a position follows its neighbours. Positions take precedence over `place` and never change a result.
        positions: BTreeMap<String, Position> = BTreeMap::new(), @fixed;
    }
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Position([i32; 2]);

impl Field for Position {
    const KIND: Kind = Kind::Any;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let Some([x, y]) = value.as_array().map(Vec::as_slice) else {
            expected(value, "two coordinates such as [120, -40]", path, issues);
            return None;
        };
        let [x, y] = [("0", x), ("1", y)].map(|(index, value)| {
            let is_valid = |n: &f64| n.fract() == 0.0 && n.abs() <= f64::from(MAX_COORDINATE);
            let coordinate = value.as_f64().filter(is_valid);
            if coordinate.is_none() {
                let expected_text =
                    format!("a whole number from -{MAX_COORDINATE} to {MAX_COORDINATE}");
                expected(value, &expected_text, &path.child(index), issues);
            }
            coordinate
        });
        Some(Self([x? as i32, y? as i32]))
    }

    fn write(&self) -> Value {
        json!(self.0)
    }

    fn schema() -> Value {
        let coordinate =
            json!({ "type": "integer", "minimum": -MAX_COORDINATE, "maximum": MAX_COORDINATE });
        json!({ "type": "array", "items": coordinate, "minItems": 2, "maxItems": 2 })
    }
}

/// Validates `positions` while the scenario's top-level object is being parsed.
pub(super) fn check(object: &mut Object<'_>, nodes: &Value, root: &Path, issues: &mut Issues) {
    let (Some(diagram), Some(nodes)) = (Diagram::read_fields(object, issues), nodes.as_object())
    else {
        return;
    };
    for name in diagram.positions.keys().filter(|name| !nodes.contains_key(*name)) {
        let problem = format!(
            "expected the name of a node, found \"{}\"; rename or remove this position",
            shorten(name)
        );
        issues.add(&root.child(POSITIONS).child(name), problem);
    }
}

/// Adds the `positions` key to the scenario schema.
pub(super) fn describe(schema: &mut Value) {
    schema["properties"][POSITIONS] = Diagram::schema()["properties"][POSITIONS].take();
}

/// Merges a JSON object into the positions. `null` removes an entry.
pub(super) fn merge_positions(document: &mut Document, text: &str) -> Result<(), Issue> {
    let Ok(Value::Object(entries)) = read_json(text.as_bytes()) else {
        return Err(Issue::new(
            POSITIONS,
            format!(
                "expected a JSON object such as {{\"app\": [120, -40]}}, found \"{}\"",
                shorten(text)
            ),
        ));
    };
    let mut positions = document.position_entries();
    for (name, value) in entries {
        // `12.0` is stored as `12`. An invalid entry is reported below, with its path.
        let parsed = params::read::<Position>(&value);
        positions.insert(name, parsed.map_or(value, |position| position.write()));
    }
    positions.retain(|_, position| !position.is_null());
    let mut draft = document.clone();
    draft.set(POSITIONS, (!positions.is_empty()).then_some(positions).into())?;
    parameter::validated_scenario(&draft)?;
    *document = draft;
    Ok(())
}

impl Document {
    /// The `(name, [x, y])` centre of each manually positioned node, in diagram pixels, sorted by name. [`Self::scenario`] reports
    /// invalid entries.
    pub fn positions(&self) -> Vec<(String, [f64; 2])> {
        let entries = self.position_entries().into_iter();
        entries
            .filter_map(|(name, point)| Some((name, [point[0].as_f64()?, point[1].as_f64()?])))
            .collect()
    }

    fn position_entries(&self) -> Map<String, Value> {
        let entries = self.get(POSITIONS).and_then(Value::as_object);
        entries.cloned().unwrap_or_default()
    }
}

/// Returns the `positions` setting that turns the positions of `original` into those of `document`, or `None` if they are equal.
pub fn moves_since(document: &Document, original: &Document) -> Option<String> {
    let mut moves = document.position_entries();
    for (name, old_position) in original.position_entries() {
        if *moves.entry(&name).or_insert(Value::Null) == old_position {
            moves.remove(&name);
        }
    }
    (!moves.is_empty()).then(|| Value::from(moves).to_string())
}
