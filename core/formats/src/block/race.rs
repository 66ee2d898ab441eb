//! The `compare` key: designs that run side by side.

use std::collections::BTreeMap;

use netsplit_base::params::{Issues, Path, shorten};
use netsplit_base::sort;
use netsplit_labs::link::LONGEST_NAME;
use netsplit_labs::merge::merge;
use netsplit_scenario::scenario::{Document, controls, global_controls};
use serde_json::{Value, json};

use super::Block;
use super::resolve::with_settings;

/// One of the designs that a block compares.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Variant {
    /// The design's key in `compare`.
    pub name: String,
    /// The settings that apply last, after those of the block, of a step and of the reader. Each is a control name or parameter path,
    /// and a value as `--set` takes it.
    pub settings: Vec<(String, String)>,
    /// The names of the settings and controls that this design overrides.
    pub fixed: Vec<String>,
    /// The design's own seed, if it does not use the block's.
    pub seed: Option<u32>,
    /// The block's scenario and the design's own `scenario`, as JSON, if it has one.
    fork: Option<[String; 2]>,
}

/// The scenario of a compared design, given that of its block or step.
///
/// # Errors
/// If the design is invalid with these settings.
pub fn variant_document(variant: &Variant, document: &Document) -> Result<Document, Issues> {
    variant.apply(document)
}

/// A compared design as an entry of the `designs` of `web/element/protocol.d.ts`.
pub fn variant_json(variant: &Variant) -> Value {
    json!([variant.name, variant.settings, variant.fixed, variant.seed, variant.fork])
}

impl Variant {
    /// Reads one entry of `compare`. A control named `scenario` takes no object, so it keeps its meaning.
    fn read(name: &str, keys: &BTreeMap<String, Value>, shared: &Document) -> Result<Self, Issues> {
        let path = Path::root().child("compare").child(name);
        let mut issues = Issues::default();
        let mut set = keys.clone();
        let mut seed = None;
        if let Some(value) = set.remove("seed") {
            seed = value.as_u64().and_then(|seed| u32::try_from(seed).ok());
            if seed.is_none() {
                let found = shorten(&value.to_string());
                let problem = format!("expected an integer from 0 to {}, found {found}", u32::MAX);
                issues.add(&path.child("seed"), problem);
            }
        }
        let mut fork = None;
        if let Some(scenario) = keys.get("scenario").filter(|value| value.is_object()) {
            set.remove("scenario");
            match Document::from_value(scenario.clone()) {
                Ok(forked) => fork = Some([shared.text(), forked.text()]),
                Err(errors) => issues.add(&path.child("scenario"), errors.to_string()),
            }
        }
        let settings = as_settings(&set);
        let fixed = set.keys().cloned().collect();
        let mut variant = issues.or(Self { name: name.to_owned(), settings, fixed, seed, fork })?;
        variant.fixed.extend(changed_controls(&variant.apply(shared)?, shared));
        Ok(variant)
    }

    /// Applies this design's settings. Issues are reported at the design's path in the block.
    pub(super) fn apply(&self, document: &Document) -> Result<Document, Issues> {
        let path = Path::root().child("compare").child(&self.name);
        let Some([base, forked]) = &self.fork else {
            return with_settings(document, &self.settings, &path);
        };
        let merged = merge(&Document::parse(base)?, &Document::parse(forked)?, document, &|_| true);
        with_settings(&merged.document, &self.settings, &path)
    }
}

/// Converts a `set` map to pairs of name and value text.
pub(super) fn as_settings(set: &BTreeMap<String, Value>) -> Vec<(String, String)> {
    let to_text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    set.iter().map(|(name, value)| (name.clone(), to_text(value))).collect()
}

/// Returns the block's compared designs in source order. `document` is the scenario with the block's settings applied.
pub(super) fn variants(block: &Block, document: &Document) -> Result<Vec<Variant>, Issues> {
    let Some(compare) = &block.keys.compare else {
        return Ok(Vec::new());
    };
    let path = Path::root().child("compare");
    let mut issues = Issues::default();
    if !(2..=4).contains(&compare.len()) {
        issues.add(&path, format!("expected 2 to 4 designs, found {}", compare.len()));
        return Err(issues);
    }
    let mut variants = Vec::new();
    for (name, set) in compare {
        if name.trim().is_empty() || name.chars().count() > LONGEST_NAME {
            let problem = format!(
                "expected a name of 1 to {LONGEST_NAME} characters, found \"{}\"",
                shorten(name)
            );
            issues.add(&path, problem);
        }
        match Variant::read(name, set, document) {
            Ok(variant) => variants.push(variant),
            Err(errors) => issues.0.extend(errors.0),
        }
    }
    sort::by_key(&mut variants, |variant| block.source_map.key_position("compare", &variant.name));
    issues.or(variants)
}

pub(super) fn changed_controls(document: &Document, original: &Document) -> Vec<String> {
    let mut states = controls(document, original);
    states.extend(global_controls(document, original));
    states.retain(netsplit_scenario::scenario::ControlState::is_changed);
    states.into_iter().map(|control| control.name).collect()
}

/// Reports an issue if a compared design would override the slider or step setting `name`.
pub(super) fn check_not_overridden(
    variants: &[Variant],
    name: &String,
    path: &Path,
    issues: &mut Issues,
) {
    let slider = netsplit_scenario::scenario::part_slider::PartSlider::parse;
    let is_same =
        |other: &String| other == name || slider(name).is_some_and(|it| slider(other) == Some(it));
    if let Some(variant) = variants.iter().find(|variant| variant.fixed.iter().any(is_same)) {
        let design = &variant.name;
        let problem = format!(
            "expected a setting that all compared designs share, found `{name}`, which \"{design}\" sets"
        );
        issues.add(path, problem);
    }
}
