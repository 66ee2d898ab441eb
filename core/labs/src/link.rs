//! Shareable links: a lab id with readable overrides, or a whole compressed scenario.
//!
//! `?lab=start&rate=200/s&seed=7` names a lab and its overrides. `#s1=...` holds a scenario as JSON, deflated
//! and in base64url. Opening a broken link reports its problems and loads its valid parts. Nothing is loaded of a link that was cut off.

pub mod baseline;
pub mod changes;
pub mod completeness;
pub mod focus;
pub mod introduction;
mod merge_patch;
mod origin;
mod packed;
pub(crate) mod prefix;
pub mod step;
pub mod tracking;
pub(crate) mod view;

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Issue, Issues, shorten};
use netsplit_base::time::Span;
use netsplit_scenario::editing::{apply, change};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::{as_lab, inherit_lab};
use netsplit_scenario::scenario::part_slider::PartSlider;
use serde_json::Value;

use crate::presets;
pub use packed::{pack, unpack};
pub use prefix::{LinkPrefix, take_baseline};
use tracking::as_sent;
pub use view::{LONGEST_NAME, LONGEST_STATEMENT, UNRESERVED_VIEW_NAMES, is_view_name};

/// A parsed shareable link: a scenario, a seed and view settings, plus any problems found.
#[derive(Clone, PartialEq, Debug)]
pub struct Link {
    /// The id of the lab (built-in example scenario) that the link is based on, if any.
    pub lab: Option<String>,
    /// The base scenario, without the link's overrides. The playground's reset action restores it.
    pub original: Document,
    /// The scenario to run, with the settings of the link's `step` or `intro` and then its overrides applied.
    pub document: Document,
    /// The random seed of the run.
    pub seed: u32,
    /// The playback position, in seconds.
    pub at: Option<f64>,
    /// The URL parameters that control presentation, such as `embed` and `theme`, as unparsed `(name, value)` pairs.
    pub view: Vec<(String, String)>,
    /// The errors in the link. Its valid parts are still loaded.
    pub problems: Vec<Issue>,
}

/// The seed to use if a link does not specify one.
pub const DEFAULT_SEED: u32 = 1;

/// The id of the introductory lab (built-in example scenario), which opens by default.
pub const DEFAULT_LAB: &str = "start";

/// The maximum number of parameters and listed controls. It leaves room for every slider that a scenario may have.
const MAX_PARAMETERS: usize = 5000;

impl Link {
    /// Parses the query and fragment of a URL. The leading `?` and `#` are optional.
    pub fn open(query: &str, fragment: &str) -> Self {
        let revisions = Self::built_in_revisions(query, fragment);
        Self::open_with(query, fragment, preset_document, &revisions)
    }

    /// Opens a link on the one version of its lab that `find` returns.
    fn open_version(
        query: &str,
        fragment: &str,
        find: impl FnOnce(&str) -> Result<Document, String>,
    ) -> Self {
        if let Err(issue) = completeness::check_complete(query, fragment) {
            return Self { problems: vec![issue], ..Self::open_unchecked("", "", find) };
        }
        let mut link = Self::open_unchecked(query, fragment, |id| find(id).map(as_lab));
        link.check_view();
        link
    }

    /// Like [`Self::open_version`], but leaves the view settings unchecked.
    fn open_unchecked(
        query: &str,
        fragment: &str,
        find: impl FnOnce(&str) -> Result<Document, String>,
    ) -> Self {
        let mut problems = Vec::from_iter(size_issue(query));
        let query = if problems.is_empty() { query } else { "" };
        let (lab, original) = load_base_scenario(
            query_parameter(query, "lab").as_deref(),
            as_sent(fragment, &[]).trim_start_matches('#'),
            find,
            &mut problems,
        );
        let controls = original.get("controls").and_then(Value::as_array).into_iter().flatten();
        let controls: Vec<_> = controls.filter_map(|control| control["name"].as_str()).collect();
        let pairs = query_pairs(query, &controls);
        let base_link = Self {
            document: original.clone(),
            original,
            lab,
            seed: DEFAULT_SEED,
            at: None,
            view: Vec::new(),
            problems,
        };
        let mut link = base_link.apply_step_and_parameters(&pairs);

        if link.document != link.original
            && let Err(issues) = link.original.check_solution(&link.document)
        {
            link.problems.extend(issues.0);
            link.document = link.original.clone();
        }
        inherit_lab(&link.original, &mut link.document);
        link
    }

    /// Creates a link to a standalone scenario, with no lab and no overrides.
    pub fn to(document: Document) -> Self {
        Self {
            lab: None,
            original: document.clone(),
            document,
            seed: DEFAULT_SEED,
            at: None,
            view: Vec::new(),
            problems: Vec::new(),
        }
    }

    /// True if the text looks like a link rather than a lab name or a file path.
    pub fn is_meant(text: &str) -> bool {
        text.starts_with(['?', '#'])
            || text.contains("://")
            || text.contains("?lab=")
            || text.contains("#s1=")
    }

    /// Parses a full URL, or just its query and fragment. Unlike [`Self::open`], this fails if any part is invalid.
    ///
    /// A link created by an older engine version opens with [warnings](Self::notices). A link from a newer version is rejected:
    /// links store only their changes to a lab (example scenario), and the newer version's lab may differ.
    ///
    /// # Errors
    /// Returns an error for each invalid part of the link.
    pub fn follow(text: &str) -> Result<Self, Issues> {
        Self::open_strictly(text, Self::open)
    }

    /// Parses a full URL with `open`, and fails if any part of the link is invalid.
    fn open_strictly(text: &str, open: impl FnOnce(&str, &str) -> Self) -> Result<Self, Issues> {
        let (query, fragment) = Self::parts(text);
        let has_lab = query.split('&').any(|pair| pair.starts_with("lab="));
        if !has_lab && !fragment.starts_with("s1=") {
            completeness::check_complete(query, fragment)?;
            let problem =
                "expected a link with ?lab=... or #s1=..., found no scenario in this link";
            return Err(Issue::new(shorten(text), problem).into());
        }
        let link = open(query, fragment);
        if link.problems.is_empty() { Ok(link) } else { Err(Issues(link.problems)) }
    }

    /// Splits a URL into its query and fragment, without `?` and `#`.
    pub fn parts(text: &str) -> (&str, &str) {
        let (address, fragment) = text.split_once('#').unwrap_or((text, ""));
        let query = address.split_once('?').map_or("", |(_, query)| query);
        (query, fragment)
    }

    /// The id of the lab (built-in example scenario) that a URL's query and fragment refer to, if any.
    pub fn lab_of(query: &str, fragment: &str) -> Option<String> {
        if fragment.trim_start_matches('#').starts_with("s1=") {
            return None;
        }
        query_parameter(query, "lab")
    }

    /// Reads the parameters of a query in order.
    fn apply_parameters(mut self, pairs: &[(String, String)]) -> Self {
        let mut seen = SortedSet::new();
        let mut sliders = Vec::new();
        for (name, value) in pairs {
            let slider = PartSlider::parse(name);
            if !seen.insert(slider.as_ref().map_or_else(|| name.clone(), PartSlider::name)) {
                self.problems.push(duplicate_parameter_issue(name));
            } else if slider.is_some() {
                sliders.push((name.clone(), value.clone()));
            } else {
                self.apply_sliders(&std::mem::take(&mut sliders));
                self.apply_parameter(name, value);
            }
        }
        self.apply_sliders(&sliders);
        self
    }

    /// Sets consecutive sliders of parts in one edit, and records those that are refused.
    fn apply_sliders(&mut self, sliders: &[(String, String)]) {
        if !sliders.is_empty()
            && let Err(issues) = change(&mut self.document, sliders)
        {
            self.problems.extend(issues.0.into_iter().map(with_short_path));
        }
    }

    /// Applies one `name=value` query parameter, or records why it is invalid.
    fn apply_parameter(&mut self, name: &str, value: &str) {
        let expected_format = match name {
            "lab" => None,
            "seed" => value
                .parse()
                .map(|seed| self.seed = seed)
                .err()
                .map(|_| "a whole number up to 4294967295"),
            "t" => value
                .parse::<Span>()
                .map(|at| self.at = Some(at.as_secs()))
                .err()
                .map(|_| "a time such as 12.43s"),
            "e" => return self.read_engine(value),
            changes::WITHOUT_FAULTS => {
                return self
                    .problems
                    .extend(changes::remove_faults(&mut self.document, value).err());
            }
            "x" => return self.add_injected_faults(value),
            _ if view::is_view_name(name) => {
                self.read_view_setting(name, value);
                None
            }
            _ => return self.apply_setting(name, value),
        };
        let issue = expected_format.map(|allowed| {
            Issue::new(name, format!("expected {allowed}, found \"{}\"", shorten(value)))
        });
        self.problems.extend(issue);
    }

    /// Applies a setting, unless it is refused or makes the scenario invalid.
    fn apply_setting(&mut self, name: &str, value: &str) {
        let mut candidate = self.document.clone();
        let result =
            apply(&mut candidate, name, value).map_err(|issue| with_short_path(issue).into());
        match result.and_then(|()| candidate.scenario()) {
            Ok(_) => self.document = candidate,
            Err(issues) => self.problems.extend(issues.0),
        }
    }

    fn add_injected_faults(&mut self, packed: &str) {
        let backup = self.document.clone();
        if let Err(problems) = self.try_inject_faults(packed) {
            self.document = backup;
            let path = || "x".to_owned();
            let issues = problems.into_iter().map(|problem| Issue::new(path(), problem));
            self.problems.extend(issues);
        }
    }

    fn try_inject_faults(&mut self, packed: &str) -> Result<(), Vec<String>> {
        let messages = |issues: Issues| issues.0.iter().map(ToString::to_string).collect();
        let Value::Array(faults) = unpack(packed).map_err(messages)? else {
            return Err(vec![
                "expected a JSON list of faults, found another JSON type; copy the whole link again".to_owned(),
            ]);
        };
        for fault in faults {
            self.document.intervene(fault);
        }
        self.document.scenario().map(drop).map_err(messages)
    }

    /// Formats the link as `?...` or `?...#s1=...`, including the playback position and view settings.
    pub fn address(&self) -> String {
        self.stem().address(self.seed, self.at, &[])
    }
}

/// The error for a query that is too long to apply. Each parameter and each listed control costs a check of the scenario.
fn size_issue(query: &str) -> Option<Issue> {
    let listed = query.split('&').filter_map(|pair| pair.strip_prefix("controls="));
    let commas = |names: &str| [",", "%2C", "%2c"].map(|comma| names.matches(comma).count());
    let count = query.split('&').count() + listed.flat_map(commas).sum::<usize>();
    (count > MAX_PARAMETERS).then(|| {
        Issue::whole(format!(
            "expected a link with at most {MAX_PARAMETERS} parameters, found {count}; save the scenario as a file instead"
        ))
    })
}

/// The parameters of a query, without the tracking and boundary parameters that are not among `controls`.
fn query_pairs(query: &str, controls: &[&str]) -> Vec<(String, String)> {
    let query = as_sent(query, controls);
    let pairs = form_urlencoded::parse(query.trim_start_matches('?').as_bytes()).into_owned();
    let is_kept = |(name, value): &(String, String)| {
        !completeness::is_boundary(name, value) || controls.contains(&name.as_str())
    };
    pairs.filter(is_kept).collect()
}

/// The first value of a query parameter.
fn query_parameter(query: &str, name: &str) -> Option<String> {
    query_pairs(query, &[]).into_iter().find(|(key, _)| key == name).map(|(_, value)| value)
}

/// Gives document-level issues the path `s1`, the link's fragment.
fn with_fragment_path(mut issues: Issues) -> Issues {
    for issue in issues.0.iter_mut().filter(|issue| issue.path.is_empty()) {
        "s1".clone_into(&mut issue.path);
    }
    issues
}

/// The error for a link that has both a lab name and a whole scenario.
fn unused_lab_issue(lab: &str) -> Issue {
    let lab_name = shorten(lab);
    Issue::new(
        "lab",
        format!(
            "expected the link to contain either a lab name or a scenario, found both; the lab \"{lab_name}\" was ignored"
        ),
    )
}

/// The error for a duplicate link parameter. Its first value is used.
fn duplicate_parameter_issue(name: &str) -> Issue {
    let is_link = PartSlider::parse(name).is_some_and(|slider| slider.ends().count() > 1);
    let scope = if is_link { ", which acts in both directions," } else { "" };
    let problem = format!(
        "expected this parameter{scope} once in the link, found it twice; the first value is used"
    );
    Issue::new(shorten(name), problem)
}

fn with_short_path(mut issue: Issue) -> Issue {
    issue.path = shorten(&issue.path);
    issue
}

/// Loads the lab id and base scenario of a link. On an error, records it in `problems` and falls back to the default lab.
fn load_base_scenario(
    lab: Option<&str>,
    fragment: &str,
    find: impl FnOnce(&str) -> Result<Document, String>,
    problems: &mut Vec<Issue>,
) -> (Option<String>, Document) {
    let fallback = || (Some(DEFAULT_LAB.to_owned()), presets::first().document());
    if let Some(packed) = fragment.strip_prefix("s1=") {
        match open_packed(packed) {
            Ok(document) => {
                problems.extend(lab.map(unused_lab_issue));
                return (None, document);
            }
            Err(issues) => problems.extend(issues.0),
        }
        return fallback();
    }
    if !fragment.is_empty() {
        let problem = "expected the link's fragment to start with #s1=, found an unknown format; the link may come from a newer Netsplit";
        problems.push(Issue::new("#", problem));
    }
    let Some(id) = lab else { return fallback() };
    match find(id) {
        Ok(document) => (Some(id.to_owned()), document),
        Err(problem) => {
            let path = "lab".to_owned();
            problems.push(Issue::new(path, problem));
            fallback()
        }
    }
}

/// The scenario of a preset.
fn preset_document(id: &str) -> Result<Document, String> {
    let known_ids = presets::all().iter().map(|preset| preset.id);
    let document = presets::find(id).map(|preset| preset.document());
    document.ok_or_else(|| presets::unknown(id, known_ids))
}

fn open_packed(packed: &str) -> Result<Document, Issues> {
    let document = packed::unpack_scenario(packed).map_err(with_fragment_path)?;
    document.scenario()?;
    Ok(document)
}

#[cfg(test)]
mod tests {
    use netsplit_engine::ENGINE;

    use super::*;

    fn round_trip(link: &Link) -> Link {
        let address = link.address();
        let (query, fragment) = address.split_once('#').unwrap_or((&address, ""));
        Link::open(query, fragment)
    }

    #[test]
    fn every_preset_parses_and_has_a_short_link() {
        for preset in presets::all() {
            let document = preset.document();
            let scenario =
                document.scenario().unwrap_or_else(|issues| panic!("{}: {issues}", preset.id));
            assert_eq!(scenario.id.as_deref(), Some(preset.id));
            assert_eq!(scenario.family, preset.family);
            let link = Link::open(&format!("lab={}", preset.id), "");
            assert_eq!(link.problems, []);
            assert_eq!(link.address(), format!("?lab={}&e={ENGINE}", preset.id));
        }
    }

    #[test]
    fn labs_can_be_loaded_from_a_custom_source() {
        assert_eq!(Link::lab_of("?rate=5/s&lab=a%20b", ""), Some("a b".to_owned()));
        assert_eq!(Link::lab_of("lab=start", "#s1=AAAA"), None);
        assert_eq!(Link::lab_of("rate=5/s", ""), None);
        let find_custom_lab = |id: &str| {
            assert_eq!(id, "elsewhere");
            Ok(presets::first().document())
        };
        let text = "https://example.org/?lab=elsewhere&rate=300/s";
        let link = Link::follow_with(text, find_custom_lab, &[]).unwrap();
        assert_eq!(link.lab.as_deref(), Some("elsewhere"));
        assert!(link.address().starts_with("?lab=elsewhere&v=2&rate=300/s"));
        let (query, fragment) = Link::parts(text);
        let fallback_link = Link::open_with(query, fragment, |_| Err("found none".to_owned()), &[]);
        assert_eq!(fallback_link.lab.as_deref(), Some(DEFAULT_LAB));
        assert_eq!(fallback_link.problems[0].to_string(), "lab: found none");
    }

    #[test]
    fn a_link_encodes_only_overrides() {
        let mut link = Link::open("lab=start", "");
        apply(&mut link.document, "rate", "300/s").unwrap();
        apply(&mut link.document, "latency", "5ms").unwrap();
        link.seed = 7;
        link.at = Some(12.43);
        let address = link.address();
        assert_eq!(
            address,
            format!("?lab=start&v=2&rate=300/s&latency=5ms&seed=7&t=12.43s&e={ENGINE}&end")
        );
        let decoded_link = round_trip(&link);
        assert_eq!(decoded_link.document.scenario(), link.document.scenario());
        assert_eq!(
            (decoded_link.seed, decoded_link.at, decoded_link.problems.len()),
            (7, Some(12.43), 0)
        );
    }

    #[test]
    fn injected_faults_are_encoded_beside_the_lab_id() {
        let mut link = Link::open("lab=start", "");
        link.document
            .intervene(serde_json::json!({ "fault": "crash", "at": "3s", "target": "db" }));
        let address = link.address();
        assert!(address.contains("lab=start") && address.contains("x="), "{address}");
        assert_eq!(round_trip(&link).document.scenario(), link.document.scenario());
    }

    #[test]
    fn parameters_that_were_changed_or_added_are_named_by_their_paths() {
        let mut link = Link::open("lab=start", "");
        apply(&mut link.document, "nodes.db.concurrency", "2").unwrap();
        apply(&mut link.document, "calls.app->db.breaker.open", "2s").unwrap();
        let settings = "nodes.db.concurrency=2&calls.app-%3Edb.breaker=default&calls.app-%3Edb.breaker.open=2s";
        assert_eq!(link.address(), format!("?lab=start&v=2&{settings}&e={ENGINE}&end"));
        assert_eq!(round_trip(&link).document.scenario(), link.document.scenario());
    }

    #[test]
    fn other_changes_are_encoded_as_a_whole_scenario() {
        let mut link = Link::open("lab=start", "");
        link.document.set("story.cues", Value::Null).unwrap();
        link.document.set("story.try", Value::Null).unwrap();
        assert!(link.address().contains("#s1="));
        let decoded_link = round_trip(&link);
        assert_eq!((decoded_link.lab, decoded_link.document), (None, link.document));
    }

    #[test]
    fn a_broken_link_reports_errors_and_loads_its_valid_parts() {
        for (query, fragment, expected_text) in [
            ("lab=nowhere", "", "unknown lab \"nowhere\"; expected start"),
            ("lab=start&rate=fast", "", "expected a rate"),
            ("lab=start&rate=9999999/s", "", "expected 0.001/s to 1000000/s"),
            ("lab=start&colour=red", "", "\"colour\"; expected rate"),
            ("lab=start&seed=-1", "", "whole number"),
            ("lab=start&t=soon", "", "a time such as"),
            ("lab=start&e=999", "", "a newer Netsplit"),
            ("lab=start&x=AAAA", "", "damaged"),
            ("lab=start&x=.AAAA", "", "damaged"),
            ("lab=start&without.faults=1", "", "a fault index below 1, found 1"),
            ("lab=start&without.faults=all", "", "indexes such as 0,2"),
            ("lab=start&seed=1&seed=2", "", "found it twice"),
            ("lab=start&lab=quorum", "", "found it twice"),
            ("", "s1=%%%", "damaged"),
            ("", "s1=q1YqU7Iy1FFKSizKzcxTsqoGAA", "s1"),
        ] {
            let link = Link::open(query, fragment);
            let messages: Vec<_> = link.problems.iter().map(ToString::to_string).collect();
            assert_eq!(messages.len(), 1, "{query}#{fragment}: {messages:?}");
            assert!(
                messages[0].contains(expected_text) || expected_text == "s1",
                "{query}#{fragment}: {messages:?}"
            );
            assert!(link.document.scenario().is_ok());
        }
    }

    #[test]
    fn a_link_with_too_many_parameters_gets_one_error() {
        for item in ["&a=1", "&controls=rate", ",rate"] {
            let text = format!("?lab=quorum&controls=rate{}", item.repeat(100_000));
            let issues = Link::follow(&text).unwrap_err();
            assert_eq!(issues.0.len(), 1);
            assert!(issues.to_string().contains("at most 5000 parameters, found 100002"));
        }
    }

    #[test]
    fn a_link_opens_without_the_slider_of_a_removed_part() {
        let packed = Link::to(presets::first().document()).address();
        for link in [
            "?lab=start&controls=rate,latency@lb->db".to_owned(),
            packed.replacen('?', "?controls=rate,loss@users->db,errors@gone&", 1),
        ] {
            assert_eq!(Link::follow(&link).unwrap().shown("controls"), Some("rate"));
        }
    }

    #[test]
    fn links_are_distinguished_from_file_paths() {
        for link in
            ["?lab=start", "#s1=abc", "https://example.org/", "page.html?lab=start", "?e=1#s1=abc"]
        {
            assert!(Link::is_meant(link), "{link}");
        }
        for file in ["mine.json", "./start", "a?b.json", "C:\\x.json"] {
            assert!(!Link::is_meant(file), "{file}");
        }
    }

    #[test]
    fn follow_rejects_a_link_with_any_invalid_part() {
        let link = Link::follow("https://example.org/netsplit/?lab=start&seed=7").unwrap();
        assert_eq!((link.lab.as_deref(), link.seed), (Some("start"), 7));
        for (text, expected_text) in [
            ("https://example.org/", "found no scenario in this link"),
            ("?lab=start&rate=fast", "expected a rate"),
            ("?lab=start&e=999", "a newer Netsplit"),
        ] {
            let issues = Link::follow(text).unwrap_err().to_string();
            assert!(issues.contains(expected_text), "{text}: {issues}");
        }
    }
}
