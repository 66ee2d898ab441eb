//! What a reader reports besides the policies: unsupported settings, applied defaults, and alternative names.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::listed;

/// Maximum number of notes on unsupported settings.
const MAX_NOTES: usize = 30;

/// Maximum number of notes with the same key and problem, so that a repeated setting does not hide the others.
const MAX_REPEATS: usize = 3;

/// Maximum length of a path in a note, in characters.
const MAX_PATH: usize = 120;

/// The report of a reader.
#[derive(Default)]
pub(super) struct Notes(RefCell<Report>);

#[derive(Default)]
struct Report {
    shown: Vec<String>,
    seen: BTreeSet<String>,
    repeats: BTreeMap<(String, String), usize>,
    /// Policy names by the product default that they use.
    defaults: BTreeMap<&'static str, BTreeSet<String>>,
    /// Policy names by an alternative name that `--route` accepts.
    aliases: BTreeMap<String, BTreeSet<String>>,
}

impl Notes {
    /// Reports a problem with the setting at a path.
    pub(super) fn add(&self, path: &str, problem: &str) {
        let path = tail(path);
        let note = format!("{path}: {problem}");
        let report = &mut *self.0.borrow_mut();
        if !report.seen.insert(note.clone()) {
            return;
        }
        let key = path.rsplit('.').next().unwrap_or_default();
        let kind = (key.to_owned(), problem.to_owned());
        let repeats = report.repeats.entry(kind).or_default();
        *repeats += 1;
        if *repeats <= MAX_REPEATS && report.shown.len() < MAX_NOTES {
            report.shown.push(note);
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

    /// Drops the defaults of the policies that were not selected.
    pub(super) fn retain(&self, is_selected: impl Fn(&str) -> bool) {
        self.0.borrow_mut().defaults.retain(|_, names| {
            names.retain(|name| is_selected(name));
            !names.is_empty()
        });
    }

    /// The unsupported settings in reading order, then the defaults.
    pub(super) fn said(self) -> Vec<String> {
        let report = self.0.into_inner();
        let mut notes = report.shown;
        let more = report.seen.len() - notes.len();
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
