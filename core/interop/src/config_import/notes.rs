//! An importer's output besides the policies: unsupported settings, applied defaults, and alternative names.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::join_names;

/// Maximum number of notes on unsupported settings.
const MAX_NOTES: usize = 30;

/// Maximum number of notes with the same key and problem, so that a repeated setting does not hide the others.
const MAX_REPEATS: usize = 3;

/// Maximum length of a path in a note, in characters.
const MAX_PATH_LENGTH: usize = 120;

/// Collects an importer's notes.
#[derive(Default)]
pub(super) struct Notes(RefCell<CollectedNotes>);

#[derive(Default)]
struct CollectedNotes {
    /// Paths and problems, in reading order.
    problems: Vec<(String, String)>,
    /// The sections of the file that apply to only some policies, keyed by path.
    sections: BTreeMap<String, SectionPolicies>,
    /// Maps each applied product default to the names of the policies that use it.
    policies_by_default: BTreeMap<&'static str, BTreeSet<String>>,
    /// Maps each alias that `--route` accepts to the names of the policies that it selects.
    policies_by_alias: BTreeMap<String, BTreeSet<String>>,
}

/// The policies that a section of the file applies to.
#[derive(Default)]
struct SectionPolicies {
    names: BTreeSet<String>,
    aliases: BTreeSet<String>,
    /// The path of the section that this one was merged into. Notes on this section then concern that section's policies.
    merged_into: Option<String>,
}

impl Notes {
    /// Reports a problem with the setting at a path.
    pub(super) fn add(&self, path: &str, problem: &str) {
        let problems = &mut self.0.borrow_mut().problems;
        problems.push((path.to_owned(), problem.to_owned()));
    }

    /// Declares that the notes below a path concern only the policies that use it. Returns the path.
    pub(super) fn register_section(&self, path: &str) -> String {
        let sections = &mut self.0.borrow_mut().sections;
        if !path.is_empty() {
            sections.entry(path.to_owned()).or_default();
        }
        path.to_owned()
    }

    /// Attaches the notes of `section` to the policies that use the section `target`.
    pub(super) fn merge_section(&self, section: &str, target: &str) {
        if let Some(policies) = self.0.borrow_mut().sections.get_mut(section) {
            policies.merged_into = Some(target.to_owned());
        }
    }

    /// Records that the policy `name` uses `section`. `aliases` are the policy's alternative names.
    pub(super) fn record_section_use(&self, section: &str, name: &str, aliases: &[&String]) {
        if let Some(policies) = self.0.borrow_mut().sections.get_mut(section) {
            policies.names.insert(name.to_owned());
            policies.aliases.extend(aliases.iter().copied().cloned());
        }
    }

    /// Reports that the policy `name` uses a product default.
    pub(super) fn add_default(&self, name: &str, default: &'static str) {
        let defaults = &mut self.0.borrow_mut().policies_by_default;
        defaults.entry(default).or_default().insert(name.to_owned());
    }

    /// Lets `alias`, such as the path of a route, select the policy `name`.
    pub(super) fn add_alias(&self, name: &str, alias: &str) {
        let aliases = &mut self.0.borrow_mut().policies_by_alias;
        let names = aliases.entry(alias.to_owned()).or_default();
        names.insert(name.to_owned());
    }

    /// The policies that an alias selects.
    pub(super) fn policies_for_alias(&self, alias: &str) -> BTreeSet<String> {
        let aliases = &self.0.borrow().policies_by_alias;
        aliases.get(alias).cloned().unwrap_or_default()
    }

    /// Drops the notes of the policies that were not selected. An `alias` narrows the selection to the routes that have it.
    pub(super) fn retain(&self, is_selected: impl Fn(&str) -> bool, alias: Option<&str>) {
        let report = &mut *self.0.borrow_mut();
        let is_used = |policies: &SectionPolicies| {
            let merge_target = policies.merged_into.as_ref();
            let policies =
                merge_target.and_then(|path| report.sections.get(path)).unwrap_or(policies);
            policies.names.iter().any(|name| is_selected(name))
                && alias.is_none_or(|alias| policies.aliases.contains(alias))
        };
        let sections = report.sections.iter();
        let is_used_by_path: BTreeMap<_, _> =
            sections.map(|(path, policies)| (path.as_str(), is_used(policies))).collect();
        report.problems.retain(|(path, _)| {
            // Keep a note if its innermost section is used. A note outside all sections concerns the whole file and is always kept.
            let parents = path.rmatch_indices('.').map(|(end, _)| &path[..end]);
            let mut enclosing_paths = [path.as_str()].into_iter().chain(parents);
            enclosing_paths.find_map(|path| is_used_by_path.get(path)) != Some(&false)
        });
        report.policies_by_default.retain(|_, names| {
            names.retain(|name| is_selected(name));
            !names.is_empty()
        });
    }

    /// The unsupported settings in reading order, then the defaults.
    pub(super) fn into_messages(self) -> Vec<String> {
        let report = self.0.into_inner();
        let mut notes = Vec::new();
        let mut seen = BTreeSet::new();
        let mut repeat_counts = BTreeMap::<_, usize>::new();
        for (path, problem) in &report.problems {
            let note = format!("{}: {problem}", display_path(path));
            if seen.insert(note.clone()) {
                let count = repeat_counts.entry((path.rsplit('.').next(), problem)).or_default();
                *count += 1;
                if *count <= MAX_REPEATS && notes.len() < MAX_NOTES {
                    notes.push(note);
                }
            }
        }
        let omitted_count = seen.len() - notes.len();
        notes.extend((omitted_count > 0).then(|| format!("and {omitted_count} more")));
        for (default, names) in report.policies_by_default {
            notes.push(match join_names(names.iter().map(String::as_str)).as_str() {
                "" => format!("default: {default}"),
                names => format!("default: {default} ({names})"),
            });
        }
        notes
    }
}

/// Truncates a path from the left, so that the key stays visible, and replaces control characters.
fn display_path(path: &str) -> String {
    let last_omitted = path.char_indices().rev().nth(MAX_PATH_LENGTH);
    let truncated_path = match last_omitted {
        Some((index, letter)) => format!("...{}", &path[index + letter.len_utf8()..]),
        None => path.to_owned(),
    };
    truncated_path.replace(char::is_control, "\u{fffd}")
}
