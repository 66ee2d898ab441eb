//! The pages of a lab's introduction. Their designs are built when the lab opens, so that turning a page needs no edit.

use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_labs::link::DEFAULT_SEED;
use netsplit_labs::link::focus::FOLLOW;
use netsplit_labs::view::View;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::is_lab;
use netsplit_scenario::scenario::introduction::ResolvedPage;
use netsplit_scenario::scenario::settings::Setting;
use netsplit_scenario::scenario::typed::input_text;
use serde::{Deserialize, Serialize};

use super::{Design, EditCommand, OpenedLink};
use crate::finding::clip::Clip;

/// A page of an introduction.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Page {
    /// The heading, unless it is the lab's title.
    pub heading: Option<String>,
    /// The name of the process that the caption asks the reader to crash.
    pub crash: Option<String>,
    /// The caption.
    pub text: String,
    /// The loop, until the page's finding is known.
    pub clip: Clip,
    /// The design that the caption describes. Its controls count as unchanged.
    pub design: Arc<Design>,
    /// The figure, unless it is the story's.
    pub figure: Option<String>,
    /// The names of the controls; empty for the lab's.
    pub controls: Vec<String>,
    /// The ids of the metrics beside the caption.
    pub tiles: Vec<String>,
}

/// The lab with the settings of a page.
///
/// # Errors
/// If a setting is refused.
pub fn page_document(lab: &Document, page: &ResolvedPage) -> Result<Document, Issues> {
    let settings = page.set.iter().map(|(name, value)| (name.clone(), input_text(value)));
    EditCommand::Change(settings.collect()).apply_to(lab)
}

/// The pages of a lab whose design is `original`.
pub(super) fn pages_of(lab: &Document, original: &Arc<Design>) -> Result<Vec<Page>, Issues> {
    let written = ResolvedPage::all(lab);
    let mut pages: Vec<Page> = Vec::new();
    for (page, (text, clip)) in written.iter().zip(Clip::introduction(lab)) {
        let design = match written.iter().zip(&pages).find(|(other, _)| other.set == page.set) {
            Some((_, earlier)) => Arc::clone(&earlier.design),
            None if page.set.is_empty() => Arc::clone(original),
            None => {
                let document = page_document(lab, page)?;
                Design::of(&document, &document)?
            }
        };
        let ResolvedPage { heading, crash, figure, controls, tiles, .. } = page.clone();
        pages.push(Page { heading, crash, text, clip, design, figure, controls, tiles });
    }
    Ok(pages)
}

/// The pages of the introduction. Only [`OpenedLink::original`] has them.
pub fn introduction(original: &Design) -> &[Page] {
    &original.introduction
}

/// True if the lab has an introduction, even in an embed that does not show it.
pub fn has_introduction(design: &Design) -> bool {
    design.page_count > 0
}

/// The index of the page that a link opens without naming one. A link to a plain lab opens the first page. With a time, it opens the page that
/// shows the lab's own run at that time.
pub fn implied_page(link: &OpenedLink) -> Option<usize> {
    let is_plain = link.first.0 == link.original
        && link.first.1 == DEFAULT_SEED
        && link.view.iter().all(|(name, _)| name == FOLLOW || name == "theme");
    link.original.introduction.iter().position(|page| {
        let (from, to) = page.clip.range;
        is_plain
            && link.at.is_none_or(|at| page.design == link.original && (from..to).contains(&at))
    })
}

/// False in an embed, unless it names a page.
pub(super) fn can_show_pages(view: &View) -> bool {
    !view.is_embed || view.page_index().is_some()
}

/// True if a document only spells the settings of a lab or page differently. The page compares designs by text, so it needs the original then.
pub(super) fn is_respelling(document: &Document, original: &Document) -> bool {
    let [new, old] = [document.value(), original.value()];
    let mut entries = [new, old].into_iter().filter_map(|value| value.as_object()).flatten();
    is_lab(original)
        && document.scenario() == original.scenario()
        && entries.all(|(key, _)| Setting::affects_run(key) || new[key] == old[key])
}
