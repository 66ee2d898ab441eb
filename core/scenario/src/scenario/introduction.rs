//! A lab's introduction, which demonstrates a protocol. It is kept only in the [`Document`], because it does not affect a run.

use netsplit_base::params::{self, Field, Issues, Object, Path, declare};
use netsplit_base::time::Span;
use serde_json::Value;

use super::Document;

const INTRODUCTION_KEY: &str = "introduction";

declare! {
    /// Follows one request of a built-in lab's default run, before the lab asks its question.
    pub struct Introduction {
        /// The figure follows the first request that arrives at or after this time.
        follow: Span, in 0.0..=86400.0;
        /// The start of the first page.
        from: Span, in 0.0..=86400.0;
        /// The pages, in order of time. Each plays in a loop.
        pages: Vec<IntroductionPage>;
    }
}

declare! {
    /// One message, or one round of messages.
    pub struct IntroductionPage {
        /// The end of this page, and the start of the next.
        until: Span, in 0.0..=86400.0;
        /// What happens in this time range.
        text: String;
    }
}

declare! {
    /// The top-level key.
    pub(super) struct IntroductionSection {
        /// Follows one request of a built-in lab's default run, before the lab asks its question.
        introduction: Option<Introduction> = None, @fixed;
    }
}

/// Validates the `introduction` key while the scenario's top-level object is being parsed.
pub(super) fn check(object: &mut Object<'_>, path: &Path, issues: &mut Issues) {
    let introduction =
        IntroductionSection::read_fields(object, issues).and_then(|keys| keys.introduction);
    for (index, (start_time, page)) in
        introduction.iter().flat_map(Introduction::timed_pages).enumerate()
    {
        if page.until <= start_time {
            let path = path.child(INTRODUCTION_KEY).child("pages").child(&index.to_string());
            issues.add(
                &path.child("until"),
                format!("expected a time after {start_time}, found {}", page.until),
            );
        }
    }
}

/// Adds the `introduction` key to the scenario's schema.
pub(super) fn describe(schema: &mut Value) {
    schema["properties"][INTRODUCTION_KEY] =
        IntroductionSection::schema()["properties"][INTRODUCTION_KEY].take();
}

impl Introduction {
    /// The scenario's `introduction`, if it has a valid one.
    pub fn of(document: &Document) -> Option<Self> {
        params::read(document.value().get(INTRODUCTION_KEY)?).ok()
    }

    /// Iterates over the pages, each with its start time.
    pub fn timed_pages(&self) -> impl Iterator<Item = (Span, &IntroductionPage)> {
        let end_times = self.pages.iter().map(|page| page.until);
        [self.from].into_iter().chain(end_times).zip(&self.pages)
    }
}
