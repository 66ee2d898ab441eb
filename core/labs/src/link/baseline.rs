//! The baseline run that a link compares with, encoded as a nested link with its own overrides.

use std::borrow::Cow;

use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::Origin;
use netsplit_scenario::scenario::part_slider::fault_values;

use super::changes::{Changes, with_sorted_sliders};
use super::introduction::starting_design;
use super::merge_patch::{apply_patch, patch_between};
use super::packed::{pack, pack_scenario, unpack};
use super::prefix::readable;
use super::{DEFAULT_SEED, Link, preset_document, query_parameter};

/// The link parameter for the run before the last change. It is encoded like `baseline`, but does not pin that run as the baseline.
pub const CHANGED_FROM: &str = "changed-from";

/// The leading parameter of a nested link that keeps only the scenario's first N faults. Without this parameter, the run before an injected fault
/// would have to be encoded as a whole scenario.
const FIRST_FAULTS_PARAMETER: &str = "first.faults";

/// The scenario and seed of the run that a link compares with, pinned or not.
pub fn reference_run(link: &Link) -> Option<(Document, u32)> {
    link.decode_baseline(link.shown("baseline").or(link.shown(CHANGED_FROM))?).ok()
}

/// Starts a nested link whose overrides apply to the link's own run, and not to its lab.
const RELATIVE_MARK: char = '.';

/// The leading parameter of a relative run whose scenario no settings can express: a packed JSON Merge Patch.
const PATCH_PARAMETER: &str = "json.patch";

/// Encodes a run as its difference from `base`, for `baseline` or [`CHANGED_FROM`].
pub fn relative_run(base: &Document, document: &Document, seed: u32) -> String {
    let (base, document) = (with_sorted_sliders(base), with_sorted_sliders(document));
    let mut parameters = Changes::between(&base, &document).map_or_else(
        || vec![(PATCH_PARAMETER.to_owned(), pack(&patch_between(base.value(), document.value())))],
        |changes| changes.into_parameters(&document),
    );
    // Chat apps drop a full stop at the end of a link.
    if seed != DEFAULT_SEED || parameters.is_empty() {
        parameters.push(("seed".to_owned(), seed.to_string()));
    }
    let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(parameters).finish();
    format!("{RELATIVE_MARK}{}", readable(query))
}

/// The scenario to which the settings of a relative run apply, and those settings.
fn relative_base<'a>(base: &Document, settings: &'a str) -> Result<(Document, &'a str), Issues> {
    let base = with_sorted_sliders(base);
    let (first_pair, rest) = settings.split_once('&').unwrap_or((settings, ""));
    let Some(packed) = query_parameter(first_pair, PATCH_PARAMETER) else {
        return Ok((base, settings));
    };
    let mut value = base.value().clone();
    apply_patch(&mut value, unpack(&packed)?);
    let document = Document::from_value(value)?;
    document.scenario()?;
    Ok((document, rest))
}

/// Like [`Link::compared_with`], without repeating the changes that both runs have. The link's scenario must not change afterwards.
pub fn with_short_baseline(link: Link, document: &Document, seed: u32) -> Link {
    /// No encoding of this length is worth a second comparison of the scenarios.
    const SHORT: usize = 24;
    let mut link = link.compared_with(document, seed);
    if let Some((_, encoded)) = link.view.last_mut()
        && encoded.len() > SHORT
    {
        let relative = relative_run(&link.document, document, seed);
        if relative.len() < encoded.len() {
            *encoded = relative;
        }
    }
    link
}

/// A copy of the document with only its first `count` faults; `None` if that would remove no fault.
fn with_first_faults(document: &Document, count: usize) -> Option<Document> {
    let kept_faults = fault_values(document).split_last()?.1.get(..count)?;
    let mut truncated = document.clone();
    truncated.set("faults", kept_faults.into()).ok()?;
    Some(truncated)
}

impl Link {
    /// Adds a baseline run, given by its scenario and seed, for the playground to compare this link's run with.
    #[must_use]
    pub fn compared_with(mut self, document: &Document, seed: u32) -> Self {
        let fault_count = fault_values(document).len();
        let truncated_base = with_first_faults(&self.base_document(), fault_count);
        let prefix =
            truncated_base.is_some().then(|| (FIRST_FAULTS_PARAMETER, fault_count.to_string()));
        let baseline = Self {
            original: truncated_base.unwrap_or_else(|| self.base_document().into_owned()),
            seed,
            ..Self::to(document.clone())
        };
        let mut query = form_urlencoded::Serializer::new(String::new());
        match baseline.override_pairs() {
            Some(settings) => query.extend_pairs(prefix).extend_pairs(settings),
            None => query.append_pair("s1", &pack_scenario(document)),
        };
        if seed != DEFAULT_SEED {
            query.append_pair("seed", &seed.to_string());
        }
        self.view.push(("baseline".to_owned(), query.finish()));
        self
    }

    /// The scenario and seed of the baseline run for comparison, if the link has one.
    pub fn baseline(&self) -> Option<(Document, u32)> {
        self.decode_baseline(self.shown("baseline")?).ok()
    }

    /// Decodes the scenario and seed of a baseline run. It cannot have a baseline of its own, which bounds the recursion.
    pub(super) fn decode_baseline(&self, settings: &str) -> Result<(Document, u32), Issues> {
        let mut baseline = if let Some(packed_and_seed) = settings.strip_prefix("s1=") {
            let (packed, seed_query) =
                packed_and_seed.split_once('&').unwrap_or((packed_and_seed, ""));
            Self::open_unchecked(seed_query, &format!("s1={packed}"), preset_document)
        } else if let Some(settings) = settings.strip_prefix(RELATIVE_MARK) {
            let (base, settings) = relative_base(&self.document, settings)?;
            Self::open_unchecked(&format!("lab=&{settings}"), "", |_| Ok(base))
        } else {
            let (first_pair, rest) = settings.split_once('&').unwrap_or((settings, ""));
            let count = query_parameter(first_pair, FIRST_FAULTS_PARAMETER)
                .and_then(|count| count.parse().ok());
            let (base, settings) =
                match count.and_then(|count| with_first_faults(&self.base_document(), count)) {
                    Some(truncated_base) => (truncated_base, rest),
                    None => (self.base_document().into_owned(), settings),
                };
            Self::open_unchecked(&format!("lab=&{settings}"), "", |_| Ok(base))
        };
        if baseline.shown("baseline").or(baseline.shown(CHANGED_FROM)).is_some() {
            let problem = "expected the settings of one run, found a nested comparison";
            return Err(Issue::whole(problem).into());
        }
        baseline.check_view();
        if baseline.problems.is_empty() {
            Ok((baseline.document, baseline.seed))
        } else {
            Err(Issues(baseline.problems))
        }
    }

    /// The base scenario that opening this link loads.
    fn base_document(&self) -> Cow<'_, Document> {
        let uses_lab_id = self.lab.is_some() && self.override_pairs().is_some();
        if uses_lab_id || Origin::of(&self.original).applies_step {
            starting_design(self)
        } else {
            Cow::Borrowed(&self.document)
        }
    }

    /// The differences from the starting design as query pairs; `None` if anything but controls, parameters and injected faults differs.
    pub(super) fn override_pairs(&self) -> Option<Vec<(String, String)>> {
        Some(
            Changes::between(&starting_design(self), &self.document)?
                .into_parameters(&self.document),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn round_trip(link: &Link) -> Link {
        Link::follow(&link.address()).expect("it opens")
    }

    #[test]
    fn a_baseline_round_trips_through_a_link() {
        let link = Link::open("lab=start&rate=200/s&seed=3", "");
        let mut baseline = link.original.clone();
        baseline.set("workload.users.rate", json!("50/s")).unwrap();
        baseline.intervene(json!({ "at": "5s", "fault": "crash", "target": "db" }));
        let opened = round_trip(&link.clone().compared_with(&baseline, 9));
        assert_eq!(opened.document, link.document);
        assert_eq!(opened.baseline(), Some((baseline, 9)));
    }

    #[test]
    fn a_custom_scenario_can_have_its_earlier_version_as_baseline() {
        let mut document = Link::open("lab=start", "").document;
        let before = document.clone();
        document.set("nodes.extra", json!({ "kind": "store" })).unwrap();
        let opened = round_trip(&Link::to(document).compared_with(&before, 1));
        assert_eq!(opened.baseline(), Some((before, 1)));
    }

    #[test]
    fn any_earlier_version_is_encoded_as_its_difference() {
        let mut before = Link::open("lab=start", "").document;
        before.set("provenance", json!({ "calls": "assumed", "workload": "assumed" })).unwrap();
        let edits: [fn(&mut Document); 4] = [
            |after| netsplit_scenario::editing::apply(after, "attempts", "3").unwrap(),
            |after| netsplit_scenario::editing::apply(after, "rate", "20/s").unwrap(),
            |after| after.set("calls.lb->app.timeout", json!("77ms")).unwrap(),
            |after| after.set("nodes.extra", json!({ "kind": "store" })).unwrap(),
        ];
        for edit in edits {
            let mut after = before.clone();
            edit(&mut after);
            let opened = round_trip(&with_short_baseline(Link::to(after), &before, 4));
            let encoded = opened.shown("baseline").unwrap();
            assert!(encoded.len() < 250, "{encoded}");
            let (document, seed) = opened.baseline().unwrap();
            assert!((document.scenario(), seed) == (before.scenario(), 4), "{encoded}");
        }
    }

    #[test]
    fn an_invalid_patch_is_reported_and_dropped() {
        for packed in ["AAAA".to_owned(), pack(&json!(7)), pack(&json!({ "nodes": 7 }))] {
            let link = Link::open(&format!("lab=start&baseline=.json.patch%3D{packed}"), "");
            assert_eq!((link.problems.len(), link.baseline()), (1, None), "{packed}");
        }
    }

    #[test]
    fn the_baseline_before_an_injected_fault_has_a_short_encoding() {
        for faults in [json!([{ "at": "1s", "fault": "crash", "target": "app/1" }]), Value::Null] {
            let mut before = Link::open("lab=start", "").document;
            before.set("faults", faults).unwrap();
            let mut after = before.clone();
            after.intervene(json!({ "at": "5s", "fault": "crash", "target": "db" }));
            let opened = round_trip(&Link::to(after).compared_with(&before, 1));
            assert!(opened.shown("baseline").unwrap().len() < 20);
            assert_eq!(opened.baseline().unwrap().0.scenario(), before.scenario());
        }
    }

    #[test]
    fn a_nested_comparison_is_reported_at_any_depth() {
        for level in ["changed-from=", "baseline=", "baseline=changed-from="] {
            for depth in [2, 50_000] {
                let link = Link::open(&format!("lab=start&seed=7&{}", level.repeat(depth)), "");
                assert_eq!((link.problems.len(), link.seed, reference_run(&link)), (1, 7, None));
                assert!(link.problems[0].problem.contains("found a nested comparison"));
            }
        }
    }

    #[test]
    fn an_invalid_baseline_is_reported_and_dropped() {
        let link = Link::open("lab=start&baseline=colour%3Dred", "");
        let [problem] = link.problems.as_slice() else {
            panic!("{:?}", link.problems);
        };
        assert!(problem.to_string().contains("colour"), "{problem}");
        assert_eq!(link.baseline(), None);
    }
}
