//! An importer's output besides the policies: unsupported settings, applied defaults, and alternative names.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::listed;

/// Maximum number of notes on unsupported settings.
const MAX_NOTES: usize = 30;

/// Maximum number of notes with the same key and problem, so that a repeated setting does not hide the others.
const MAX_REPEATS: usize = 3;

/// Maximum length of a path in a note, in characters.
const MAX_PATH: usize = 120;

/// Collects an importer's notes.
#[derive(Default)]
pub(super) struct Notes(RefCell<Report>);

#[derive(Default)]
struct Report {
    /// Paths and problems, in reading order.
    problems: Vec<(String, String)>,
    /// The parts of the file that apply to some policies only, by path.
    sections: BTreeMap<String, SectionPolicies>,
    /// Policy names by the product default that they use.
    defaults: BTreeMap<&'static str, BTreeSet<String>>,
    /// Policy names by an alternative name that `--route` accepts.
    aliases: BTreeMap<String, BTreeSet<String>>,
}

/// The policies that a section of the file applies to.
#[derive(Default)]
struct SectionPolicies {
    names: BTreeSet<String>,
    aliases: BTreeSet<String>,
    /// The section that this section was merged into, and whose policies its notes concern.
    merged_into: Option<String>,
}

impl Notes {
    /// Reports a problem with the setting at a path.
    pub(super) fn add(&self, path: &str, problem: &str) {
        let problems = &mut self.0.borrow_mut().problems;
        problems.push((path.to_owned(), problem.to_owned()));
    }

    /// Declares that the notes below a path concern only the policies that use it. Returns the path.
    pub(super) fn section(&self, path: &str) -> String {
        let sections = &mut self.0.borrow_mut().sections;
        if !path.is_empty() {
            sections.entry(path.to_owned()).or_default();
        }
        path.to_owned()
    }

    /// Attaches the notes of `section` to the policies that use the section `into`.
    pub(super) fn merge_section(&self, section: &str, into: &str) {
        if let Some(users) = self.0.borrow_mut().sections.get_mut(section) {
            users.merged_into = Some(into.to_owned());
        }
    }

    /// Records that the policy `name`, which `aliases` also select, uses a section.
    pub(super) fn add_user(&self, section: &str, name: &str, aliases: &[&String]) {
        if let Some(users) = self.0.borrow_mut().sections.get_mut(section) {
            users.names.insert(name.to_owned());
            users.aliases.extend(aliases.iter().copied().cloned());
        }
    }

    /// Reports that the policy `name` uses a product default.
    pub(super) fn add_default(&self, name: &str, default: &'static str) {
        let defaults = &mut self.0.borrow_mut().defaults;
        defaults.entry(default).or_default().insert(name.to_owned());
    }

    /// Lets `alias`, such as the path of a route, select the policy `name`.
    pub(super) fn add_alias(&self, name: &str, alias: &str) {
        let aliases = &mut self.0.borrow_mut().aliases;
        let names = aliases.entry(alias.to_owned()).or_default();
        names.insert(name.to_owned());
    }

    /// The policies that an alias selects.
    pub(super) fn aliased(&self, alias: &str) -> BTreeSet<String> {
        let aliases = &self.0.borrow().aliases;
        aliases.get(alias).cloned().unwrap_or_default()
    }

    /// Drops the notes of the policies that were not selected. An `alias` narrows the selection to the routes that have it.
    pub(super) fn retain(&self, is_selected: impl Fn(&str) -> bool, alias: Option<&str>) {
        let report = &mut *self.0.borrow_mut();
        let is_used = |users: &SectionPolicies| {
            let merged = users.merged_into.as_ref();
            let users = merged
                .and_then(|path| report.sections.get(path))
                .unwrap_or(users);
            users.names.iter().any(|name| is_selected(name))
                && alias.is_none_or(|alias| users.aliases.contains(alias))
        };
        let sections = report.sections.iter();
        let used: BTreeMap<_, _> = sections
            .map(|(path, users)| (path.as_str(), is_used(users)))
            .collect();
        report.problems.retain(|(path, _)| {
            // The innermost section decides. A note outside all sections concerns the whole file.
            let parents = path.rmatch_indices('.').map(|(end, _)| &path[..end]);
            let mut enclosing = [path.as_str()].into_iter().chain(parents);
            enclosing.find_map(|path| used.get(path)) != Some(&false)
        });
        report.defaults.retain(|_, names| {
            names.retain(|name| is_selected(name));
            !names.is_empty()
        });
    }

    /// The unsupported settings in reading order, then the defaults.
    pub(super) fn into_messages(self) -> Vec<String> {
        let report = self.0.into_inner();
        let (mut notes, mut seen) = (Vec::new(), BTreeSet::new());
        let mut repeats = BTreeMap::<_, usize>::new();
        for (path, problem) in &report.problems {
            let note = format!("{}: {problem}", tail(path));
            if seen.insert(note.clone()) {
                let count = repeats
                    .entry((path.rsplit('.').next(), problem))
                    .or_default();
                *count += 1;
                if *count <= MAX_REPEATS && notes.len() < MAX_NOTES {
                    notes.push(note);
                }
            }
        }
        let more = seen.len() - notes.len();
        notes.extend((more > 0).then(|| format!("and {more} more")));
        for (default, names) in report.defaults {
            notes.push(match listed(names.iter().map(String::as_str)).as_str() {
                "" => format!("default: {default}"),
                names => format!("default: {default} ({names})"),
            });
        }
        notes
    }
}

/// The end of a path, which names the key, without control characters.
fn tail(path: &str) -> String {
    let cut = path.char_indices().rev().nth(MAX_PATH);
    let shown = match cut {
        Some((at, letter)) => format!("...{}", &path[at + letter.len_utf8()..]),
        None => path.to_owned(),
    };
    shown.replace(char::is_control, "\u{fffd}")
}
