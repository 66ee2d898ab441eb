//! The page of a lab's introduction that a link opens. The link's settings and its baseline then apply to that page's design.

use std::borrow::Cow;

use netsplit_scenario::editing::changed;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::introduction::ResolvedPage;

use super::Link;
use super::step::IN_STEP;

/// The link parameter with the number of a page, counted from 1. With 0, the link skips the introduction.
pub const INTRO: &str = "intro";

/// The design of the page that a value of [`INTRO`] names.
pub fn numbered_page(lab: &Document, number: &str) -> Option<Document> {
    let index = number.parse::<usize>().ok()?.checked_sub(1)?;
    changed(lab, &ResolvedPage::all(lab).get(index)?.set).ok()
}

/// The design to which a link's settings apply.
pub fn starting_design(link: &Link) -> Cow<'_, Document> {
    link.page_design(&link.view).map_or(Cow::Borrowed(&link.original), Cow::Owned)
}

fn names_step(parameters: &[(String, String)]) -> bool {
    parameters.iter().any(|(name, _)| name == "step" || name == IN_STEP)
}

impl Link {
    pub(super) fn page_design(&self, parameters: &[(String, String)]) -> Option<Document> {
        self.lab.as_ref().filter(|_| !names_step(parameters))?;
        let (_, number) = parameters.iter().find(|(name, _)| name == INTRO)?;
        numbered_page(&self.original, number)
    }

    /// Describes the allowed values if `number` names no page.
    pub(super) fn validate_page(&self, number: &str) -> Option<String> {
        let count = self.lab.as_ref().map_or(0, |_| ResolvedPage::all(&self.original).len());
        Some(match number.parse::<usize>() {
            Ok(0) => return None,
            _ if count == 0 => "0, because the link names no lab with an introduction".to_owned(),
            _ if names_step(&self.view) => "0, because the link names a step".to_owned(),
            Ok(number) if number <= count => return None,
            _ => format!("a page of the introduction from 1 to {count}, or 0 to skip it"),
        })
    }
}
