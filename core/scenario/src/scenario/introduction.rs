//! A lab's introduction, which demonstrates a pattern. It is kept only in the [`Document`], because it does not affect a run.

use std::collections::BTreeMap;

use netsplit_base::params::{self, Field, Issues, Kind, Object, Path, declare};
use netsplit_base::time::Span;
use serde_json::Value;

use super::Document;

const INTRODUCTION_KEY: &str = "introduction";

/// The value of `follow` for a page without a request. It is read as [`NEVER`].
const NO_REQUEST: &str = "none";

/// The end of the longest run, after which no request arrives.
const NEVER: Span = Span::from_millis(86_400_000);

const DEFAULT_LOOP: Span = Span::from_millis(4000);

declare! {
    @without_field_impl
    /// The pages that demonstrate a built-in lab's pattern, before the lab asks its question.
    pub struct Introduction {
        /// The figure follows the first request that arrives at or after this time. With `none`, it follows no request.
        follow: Span, in 0.0..=86400.0;
        /// The start of the first page.
        from: Span, in 0.0..=86400.0;
        /// The pages. Each plays in a loop.
        pages: Vec<IntroductionPage>;
    }
}

declare! {
    @without_field_impl
    /// One time range with its caption.
    pub struct IntroductionPage {
        /// The end of this page.
        until: Span, in 0.0..=86400.0;
        /// What happens in this time range.
        text: String;
    }
}

declare! {
    /// The keys that a page inherits from its introduction.
    struct InheritedKeys {
        /// The settings of the run, keyed by control name or parameter path. A page's settings are added to the introduction's.
        set: BTreeMap<String, Value> = BTreeMap::new();
        /// The figure. By default, it is the introduction's, or else `story.figure`.
        figure: Option<String> = None;
        /// Names of up to three controls. By default, they are the introduction's, or else those that the lab opens with.
        controls: Vec<String> = Vec::new();
        /// Ids of up to two metrics. By default, they are the introduction's, or else `story.tiles`.
        tiles: Vec<String> = Vec::new();
        /// The playback time of one loop. By default, it is the introduction's, or else 4 s.
        plays: Option<Span> = None, in 1.0..=20.0;
        /// Whether the figure shows its callout beside the caption. By default, it is as in the introduction, or else true.
        callout: Option<bool> = None;
    }
}

declare! {
    /// The optional keys of a page.
    struct PageKeys {
        /// The heading. By default, it is the scenario's title.
        heading: Option<String> = None;
        /// The process that the text asks the reader to crash, such as `db/2`. A click on it crashes it at once.
        crash: Option<String> = None;
        /// The start of this page. By default, it is the end of the previous page.
        from: Option<Span> = None, in 0.0..=86400.0;
        /// Replaces the introduction's `follow` on this page.
        follow: Option<Span> = None, in 0.0..=86400.0;
        /// The time at which playback rests, and that a paused figure shows. By default, it is the middle of the page.
        still: Option<Span> = None, in 0.0..=86400.0;
    }
}

declare! {
    /// The top-level key.
    pub(super) struct IntroductionSection {
        /// The pages that demonstrate a built-in lab's pattern, before the lab asks its question.
        introduction: Option<Introduction> = None, @fixed;
    }
}

impl Field for Introduction {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let value = with_follow_as_time(value);
        let mut object = Object::open(&value, path, issues)?;
        let introduction = Self::read_fields(&mut object, issues);
        InheritedKeys::read_fields(&mut object, issues);
        object.close(issues);
        introduction
    }

    fn write(&self) -> Value {
        params::declared::write(Self::DECLARED, &self.held())
    }

    fn schema() -> Value {
        extended_schema(Self::declared_schema(), &[InheritedKeys::schema()])
    }
}

impl Field for IntroductionPage {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let value = with_follow_as_time(value);
        let mut object = Object::open(&value, path, issues)?;
        let page = Self::read_fields(&mut object, issues);
        InheritedKeys::read_fields(&mut object, issues);
        PageKeys::read_fields(&mut object, issues);
        object.close(issues);
        page
    }

    fn write(&self) -> Value {
        params::declared::write(Self::DECLARED, &self.held())
    }

    fn schema() -> Value {
        extended_schema(Self::declared_schema(), &[InheritedKeys::schema(), PageKeys::schema()])
    }
}

fn with_follow_as_time(value: &Value) -> Value {
    let mut value = value.clone();
    if value["follow"] == NO_REQUEST {
        value["follow"] = NEVER.write();
    }
    value
}

fn extended_schema(mut schema: Value, extensions: &[Value]) -> Value {
    for (key, property) in
        extensions.iter().filter_map(|keys| keys["properties"].as_object()).flatten()
    {
        schema["properties"][key] = property.clone();
    }
    schema
}

/// A page of an introduction, with the keys that it inherits.
#[derive(Clone, PartialEq, Debug)]
pub struct ResolvedPage {
    /// The heading, unless it is the scenario's title.
    pub heading: Option<String>,
    /// The name of the process that the reader is asked to crash.
    pub crash: Option<String>,
    /// The caption.
    pub text: String,
    /// The start of the loop.
    pub from: Span,
    /// The end of the loop.
    pub until: Span,
    /// The time that a paused figure shows, if the author has chosen it.
    pub still: Option<Span>,
    /// The playback time of the loop.
    pub plays: Span,
    /// The figure follows the first request that arrives at or after this time.
    pub follow: Option<Span>,
    /// The settings, keyed by control name or parameter path.
    pub set: BTreeMap<String, Value>,
    /// The figure, unless it is the story's.
    pub figure: Option<String>,
    /// The names of the controls; empty for the lab's.
    pub controls: Vec<String>,
    /// The ids of the metrics; empty for the lab's.
    pub tiles: Vec<String>,
    /// False if the caption takes the place of the figure's callout.
    pub callout: bool,
}

impl ResolvedPage {
    /// The pages of the scenario's `introduction`.
    pub fn all(document: &Document) -> Vec<Self> {
        resolve_pages(&document.value()[INTRODUCTION_KEY])
    }
}

fn resolve_pages(introduction: &Value) -> Vec<ResolvedPage> {
    let time =
        |value: &Value| params::read::<Span>(Some(value).filter(|time| !time.is_null())?).ok();
    let mut previous_end = &introduction["from"];
    let mut pages = Vec::new();
    for page in introduction["pages"].as_array().into_iter().flatten() {
        let inherited =
            |key: &str| if page[key].is_null() { &introduction[key] } else { &page[key] };
        let names = |key: &str| {
            let items = inherited(key).as_array().into_iter().flatten();
            items.filter_map(Value::as_str).map(str::to_owned).collect()
        };
        let mut set = BTreeMap::new();
        for keys in [introduction, page] {
            for (name, value) in keys["set"].as_object().into_iter().flatten() {
                set.insert(name.clone(), value.clone());
            }
        }
        pages.push(ResolvedPage {
            heading: page["heading"].as_str().map(str::to_owned),
            crash: page["crash"].as_str().map(str::to_owned),
            text: page["text"].as_str().unwrap_or_default().to_owned(),
            from: time(&page["from"]).or(time(previous_end)).unwrap_or(Span::ZERO),
            until: time(&page["until"]).unwrap_or(NEVER),
            still: time(&page["still"]),
            plays: time(inherited("plays")).unwrap_or(DEFAULT_LOOP),
            follow: Some(inherited("follow")).filter(|at| **at != NO_REQUEST).and_then(time),
            set,
            figure: inherited("figure").as_str().map(str::to_owned),
            controls: names("controls"),
            tiles: names("tiles"),
            callout: params::read(inherited("callout")).unwrap_or(true),
        });
        previous_end = &page["until"];
    }
    pages
}

/// Validates the `introduction` key while the top-level object of `scenario` is being parsed.
pub(super) fn check(object: &mut Object<'_>, scenario: &Value, path: &Path, issues: &mut Issues) {
    if IntroductionSection::read_fields(object, issues).is_none() {
        return;
    }
    for (index, page) in resolve_pages(&scenario[INTRODUCTION_KEY]).into_iter().enumerate() {
        let ResolvedPage { from, until, still, .. } = page;
        let (key, problem) = match still {
            _ if until <= from => ("until", format!("expected a time after {from}, found {until}")),
            Some(still) if !(from..=until).contains(&still) => {
                ("still", format!("expected a time from {from} to {until}, found {still}"))
            }
            _ => continue,
        };
        let path = path.child(INTRODUCTION_KEY).child("pages").child(&index.to_string());
        issues.add(&path.child(key), problem);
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
}
