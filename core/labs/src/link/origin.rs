//! Chooses the lab revision to open for a link that another engine version created.
//!
//! | `e` in the link | opens | reports |
//! |---|---|---|
//! | this engine | the current lab | |
//! | an older engine | the lab's oldest revision of that engine or a later one, else the current lab | a notice |
//! | none | the current lab; if the link does not apply to it, the newest revision that it applies to | a notice for a revision |
//! | a newer engine | the current lab | a problem, so [`Link::follow`] refuses it |

use std::cmp::Reverse;

use netsplit_base::params::{Issue, Issues, shorten};
use netsplit_base::sort;
use netsplit_engine::ENGINE;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::Origin;

use super::{Link, query_pairs, query_parameter};
use crate::presets::{self, Revision};

const CURRENT_ENGINE: u32 = match u32::from_str_radix(ENGINE, 10) {
    Ok(number) => number,
    Err(_) => panic!("ENGINE must be a whole number"),
};

impl Link {
    /// The engine version that created the link, if it is older than the current version.
    pub fn older_engine(&self) -> Option<u32> {
        Origin::of(&self.original).older_engine
    }

    /// The engine version of the archived lab (example scenario) that this link opened; `None` if no archived version was used.
    pub fn revision(&self) -> Option<u32> {
        Origin::of(&self.original).revision
    }

    /// Warnings to display for a link created by an older engine version. Unlike `problems`, they do not prevent a run.
    pub fn notices(&self) -> Vec<String> {
        let engine_notice = self.older_engine().map(|engine| {
            format!(
                "This link was made with simulation engine version {engine} but now runs on version {ENGINE}, so its results may have changed."
            )
        });
        let revision_notice = self.revision().map(|engine| {
            format!(
                "The lab has changed since this link was made. This link opens the lab as it was in engine version {engine}."
            )
        });
        engine_notice.into_iter().chain(revision_notice).collect()
    }

    /// The archived lab revisions that may be needed to open a link. A caller that loads labs itself should also load these,
    /// and pass them to [`Self::open_with`].
    pub fn revisions_of(query: &str, fragment: &str) -> Vec<Revision> {
        let lab = Self::lab_of(query, fragment);
        let archived = presets::revisions().iter().copied();
        let lab_revisions = archived.filter(|revision| lab.as_deref() == Some(revision.lab));
        candidate_revisions(query, lab_revisions, |revision| revision.engine)
    }

    /// Like [`Self::open`], for a caller that loads labs itself. `find` maps a lab id to its scenario or to an error message, and `revisions`
    /// are the archived versions of the lab, for links created by older releases.
    ///
    /// Each revision is a pair of the last engine version that shipped it and its scenario. Revisions may be in any order.
    pub fn open_with(
        query: &str,
        fragment: &str,
        find: impl FnOnce(&str) -> Result<Document, String>,
        revisions: &[(u32, Document)],
    ) -> Self {
        let current = Self::open_version(query, fragment, find);
        if Self::lab_of(query, fragment).is_none() {
            return current;
        }
        let candidates = candidate_revisions(query, revisions.iter(), |(engine, _)| *engine);
        let mut revision_links = candidates.into_iter().map(|(engine, document)| {
            let mut link = Self::open_version(query, fragment, |_| Ok(document.clone()));
            Origin::of_mut(&mut link.original).revision = Some(*engine);
            link
        });
        let chosen = if current.older_engine().is_some() {
            revision_links.next()
        } else if current.problems.is_empty() {
            None
        } else {
            revision_links.find(|link| link.problems.is_empty())
        };
        chosen.unwrap_or(current)
    }

    /// Like [`Self::follow`], with labs as for [`Self::open_with`].
    ///
    /// # Errors
    /// Returns an error for each invalid part of the link.
    pub fn follow_with(
        text: &str,
        find: impl FnOnce(&str) -> Result<Document, String>,
        revisions: &[(u32, Document)],
    ) -> Result<Self, Issues> {
        Self::open_strictly(text, |query, fragment| {
            Self::open_with(query, fragment, find, revisions)
        })
    }

    /// The compiled-in lab revisions that may be needed to open a link.
    pub(super) fn built_in_revisions(query: &str, fragment: &str) -> Vec<(u32, Document)> {
        let parse_revision = |revision: Revision| {
            let document = Document::parse(revision.text?).expect("a test reads every revision");
            Some((revision.engine, document))
        };
        let needed = Self::revisions_of(query, fragment);
        needed.into_iter().filter_map(parse_revision).collect()
    }

    /// Reads the parameter `e`, the engine version that created the link.
    pub(super) fn read_engine(&mut self, value: &str) {
        let problem = match value.parse::<u32>() {
            Ok(engine) if engine <= CURRENT_ENGINE => {
                Origin::of_mut(&mut self.original).older_engine =
                    (engine < CURRENT_ENGINE).then_some(engine);
                return;
            }
            Ok(engine) => format!(
                "expected engine {ENGINE} or older, found engine {engine}: this link was made by a newer Netsplit; upgrade Netsplit, or remove the `e` parameter from the link to run it with possibly different results"
            ),
            Err(_) => {
                format!("expected an engine version such as {ENGINE}, found \"{}\"", shorten(value))
            }
        };
        self.problems.push(Issue::new("e", problem));
    }
}

/// The revisions of one lab that a query may open, in the order in which they are tried.
fn candidate_revisions<T>(
    query: &str,
    revisions: impl Iterator<Item = T>,
    engine_of: impl Fn(&T) -> u32,
) -> Vec<T> {
    let mut newest_first: Vec<T> = revisions.collect();
    sort::by_key(&mut newest_first, |revision| Reverse(engine_of(revision)));
    match query_parameter(query, "e").map(|engine| engine.parse::<u32>()) {
        Some(Ok(engine)) => {
            newest_first.retain(|revision| engine_of(revision) >= engine);
            newest_first.pop().into_iter().collect()
        }
        None if has_lab_settings(query) => newest_first,
        None | Some(Err(_)) => Vec::new(),
    }
}

/// True if a query has a parameter that may apply to one revision of a lab and not to another.
fn has_lab_settings(query: &str) -> bool {
    const LAB_INDEPENDENT_NAMES: [&str; 7] =
        ["lab", "seed", "t", "embed", "view", "theme", "autoplay"];
    query_pairs(query, &[]).iter().any(|(name, _)| !LAB_INDEPENDENT_NAMES.contains(&name.as_str()))
}
