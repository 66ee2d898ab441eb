//! Writes a view as the text that an author pastes: a link, a Markdown block, an element or an iframe.

use netsplit_formats::run_export::markdown_text;
use netsplit_labs::view::{EmbedPart, View};
use netsplit_picture::diagram::{Diagram, Marks};
use netsplit_picture::embed_height::EmbedLayout;
use netsplit_picture::figure::draw_figure;
use netsplit_picture::layout::Sheet;
use netsplit_picture::weak_points::{WeakPoints, diagram_of};
use netsplit_session::screen::scorecard::Scorecard;
use netsplit_session::session::simple_view::blueprint;

use super::poster::{Poster, lab_with_poster};
use crate::browser::address;
use crate::store::{FaultList, State};
use crate::workers::block_text;

/// The height of an open chart or list of events, in pixels.
const DETAIL_HEIGHT: usize = 200;

/// A lab's sliders are wider than an own design's.
const SLIDERS_PER_ROW: usize = 3;
const SLIDER_ROW_HEIGHT: usize = 70;

/// On a phone, the heights that `web/element/layout.js` reserves for a comparison, and adds for a step's question.
const PHONE_RACE_HEIGHT: usize = 950;
const QUESTION_HEIGHT: usize = 70;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CodeFormat {
    Link,
    MarkdownLink,
    /// The table of the weak points.
    MarkdownTable,
    Block,
    Element,
    Iframe,
}

impl CodeFormat {
    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Link => "Link",
            Self::MarkdownLink => "Markdown link",
            Self::MarkdownTable => "Markdown table",
            Self::Block => "Markdown block",
            Self::Element => "Web component",
            Self::Iframe => "iframe",
        }
    }

    /// The HTML formats are also valid MDX: every tag is closed, and none has a style.
    pub(super) fn write(self, view: &View, state: &State, poster: &Poster) -> String {
        let title = view.title.clone().unwrap_or_else(|| state.heading());
        let url = address::absolute(&view.address());
        match self {
            Self::Link => url,
            Self::MarkdownLink => format!("[{}]({url})", markdown_text(&title)),
            Self::MarkdownTable => {
                let text = state.weak_points.shown().map(|table| table.markdown(&address::base()));
                text.transpose().map_or_else(|issues| issues.to_string(), Option::unwrap_or_default)
            }
            Self::Block => {
                let mut text = block_text(&state.link_request(), view);
                let poster = poster.packed(&text).map(|packed| format!("poster: {packed}\n"));
                let heights = own_heights(view, state)
                    .map(|[wide, phone]| format!("height: {wide}\nphone_height: {phone}\n"));
                text.extend(heights.into_iter().chain(poster));
                fenced(&text)
            }
            Self::Element => element(view, state, &escape_mdx(&title), poster),
            Self::Iframe => format!(
                "<iframe src=\"{}\" title=\"{}\" width=\"100%\" height=\"{}\" loading=\"lazy\" frameBorder=\"0\"{}></iframe>",
                escape_mdx(&url),
                escape_mdx(&title),
                frame_height(view, state),
                attribute(
                    "name",
                    poster.packed(&view.address()).map(|it| format!("netsplit-poster:{it}"))
                ),
            ),
        }
    }
}

/// The fence is longer than any run of backticks in the text.
fn fenced(text: &str) -> String {
    let mut fence = "```".to_owned();
    while text.contains(&fence) {
        fence.push('`');
    }
    format!("{fence}netsplit\n{text}{fence}\n")
}

/// The heights of an embed in a text column and on a phone.
pub(super) fn preview_heights(format: CodeFormat, view: &View, state: &State) -> [usize; 2] {
    let frame = frame_height(view, state);
    match format {
        CodeFormat::Iframe => [frame; 2],
        _ if view.baseline.is_some() => [frame, PHONE_RACE_HEIGHT + question_height(view)],
        _ => own_heights(view, state).unwrap_or([frame; 2]),
    }
}

fn question_height(view: &View) -> usize {
    usize::from(view.step.is_some()) * QUESTION_HEIGHT
}

/// An iframe cannot grow, so it reserves room for an open chart, for every slider, and for the rows of a phone.
fn frame_height(view: &View, state: &State) -> usize {
    let more_rows = slider_count(view, state).saturating_sub(1) / SLIDERS_PER_ROW;
    let has_detail = view.chart.is_some() || view.tab.is_some();
    let least = EmbedLayout::PHONE.usual_height;
    let of_design = own_height(view, state, &EmbedLayout::COLUMN).map(|height| height.max(least));
    of_design.unwrap_or(least + more_rows * SLIDER_ROW_HEIGHT + question_height(view))
        + usize::from(has_detail) * DETAIL_HEIGHT
}

fn slider_count(view: &View, state: &State) -> usize {
    view.controls.as_ref().map_or_else(|| state.sliders().shown().len(), Vec::len)
}

/// The heights of an own design's embed in a text column and on a phone.
fn own_heights(view: &View, state: &State) -> Option<[usize; 2]> {
    let height = |layout| own_height(view, state, layout);
    Some([height(&EmbedLayout::COLUMN)?, height(&EmbedLayout::PHONE)?])
}

fn own_height(view: &View, state: &State, layout: &EmbedLayout) -> Option<usize> {
    state.screen.scorecard.as_ref()?;
    let tiles = Scorecard::of(view, state.design(), state.runs.summary()?).tiles.len();
    let (topology, frame) = state.stage().drawn_frame()?;
    let mut figure_height = layout.figure_size.1;
    if let Some(figure) = view.weak_points {
        let (design, map) = (state.weak_points.shown()?.design()?, &state.weak_point_map()?);
        let (diagram, changes) = (&diagram_of(design), &design.changes);
        let sheet = Sheet::fixed(layout.figure_size, state.design().positions());
        let drawn = WeakPoints { figure, map, diagram, changes }.draw(&sheet, false);
        figure_height = figure_height.max(drawn.scene.height);
    } else if !state.stage().shows_figure() || !view.allows_figure() {
        let design = state.design();
        let tags = FaultList::of(design).tags(&topology);
        let diagram = Diagram::of_design(topology, blueprint(design).clone(), tags);
        let sheet = Sheet::fixed(layout.figure_size, design.positions());
        let highlight = state.findings.highlight_of(state.runs.shown_id());
        let drawn =
            diagram.draw_highlighted(&sheet, &frame, &Marks::default(), &highlight, &|_| {});
        figure_height = figure_height.max(drawn.scene.height);
    } else if let Some(figure) = state.stage().drawn_figure() {
        let sheet = Sheet::fixed(layout.figure_size, state.design().positions());
        figure_height = figure_height.max(draw_figure(&figure, &sheet, false).scene.height);
    }
    Some(layout.usual_height + layout.extra_height(tiles, slider_count(view, state), figure_height))
}

/// The inner link is the fallback where scripts do not run. An unchanged lab has its poster there.
fn element(view: &View, state: &State, title: &str, poster: &Poster) -> String {
    let home = address::base();
    let link = View { is_embed: false, hidden: Vec::new(), ..view.clone() }.address();
    let heights = own_heights(view, state);
    let attributes = [
        attribute("height", heights.map(|[wide, _]| wide.to_string())),
        attribute("phone-height", heights.map(|[_, phone]| phone.to_string())),
        attribute("hide", (!view.hidden.is_empty()).then(|| EmbedPart::join(&view.hidden, ","))),
        attribute("data-poster", poster.packed(&link)),
    ];
    let fallback = match lab_with_poster(view, state) {
        Some(lab) => {
            format!("<img src=\"{home}posters/{lab}.svg\" alt=\"{title}\" width=\"100%\" />")
        }
        None => title.to_owned(),
    };
    format!(
        "<script async src=\"{home}embed.js\"></script>\n\
         <netsplit-lab link=\"{}\" title=\"{title}\"{}><a href=\"{}\">{fallback}</a></netsplit-lab>",
        escape_mdx(&link),
        attributes.concat(),
        escape_mdx(&address::absolute(&link)),
    )
}

/// An optional attribute whose value needs no escaping, with its leading space.
fn attribute(name: &str, value: Option<String>) -> String {
    value.map_or_default(|value| format!(" {name}=\"{value}\""))
}

/// Braces start an expression in MDX.
fn escape_mdx(text: &str) -> String {
    netsplit_picture::svg::escape_html(text).replace('{', "&#123;")
}
