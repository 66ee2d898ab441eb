//! Writes a view as the text that an author pastes: a link, a Markdown block, an element or an iframe.

use netsplit_formats::run_export::markdown_text;
use netsplit_model::internal::View;
use netsplit_picture::diagram::Marks;
use netsplit_picture::internal::{Sheet, design_diagram, draw_adjusted};
use netsplit_session::internal::blueprint;

use crate::browser::address;
use crate::store::{FaultList, State};
use crate::workers::block_text;

/// The height of an iframe with a figure and one row of sliders, in pixels.
const FRAME_HEIGHT: usize = 560;
const RACE_HEIGHT: usize = 620;
const DETAIL_HEIGHT: usize = 200;
const SLIDER_ROW_HEIGHT: usize = 70;
const SLIDERS_PER_ROW: usize = 3;

/// The parts of an own design's embed in a text column, in pixels: all but its tiles and its figure, a row of tiles, and the room for the figure.
const SCORECARD_HEIGHT: usize = 280;
const TILE_ROW_HEIGHT: usize = 84;
const TILES_PER_ROW: usize = 3;
const SLOTS_PER_ROW: usize = 4;
const FIGURE_SIZE: (f64, f64) = (640.0, 260.0);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CodeFormat {
    Link,
    MarkdownLink,
    Block,
    Element,
    Iframe,
}

impl CodeFormat {
    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Link => "Link",
            Self::MarkdownLink => "Markdown link",
            Self::Block => "Markdown block",
            Self::Element => "Web component",
            Self::Iframe => "iframe",
        }
    }

    /// The HTML formats are also valid MDX: every tag is closed, and none has a style.
    pub(super) fn write(self, view: &View, state: &State) -> String {
        let title = view.title.clone().unwrap_or_else(|| state.heading());
        let url = address::absolute(&view.address());
        match self {
            Self::Link => url,
            Self::MarkdownLink => format!("[{}]({url})", markdown_text(&title)),
            Self::Block => {
                let height = own_height(view, state).map(|height| format!("height: {height}\n"));
                fenced(&(block_text(&state.link_request(), view) + &height.unwrap_or_default()))
            }
            Self::Element => element(view, state, &escape_html(&title)),
            Self::Iframe => format!(
                "<iframe src=\"{}\" title=\"{}\" width=\"100%\" height=\"{}\" loading=\"lazy\" frameBorder=\"0\"></iframe>",
                escape_html(&url),
                escape_html(&title),
                frame_height(view, state),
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

/// An iframe cannot grow, so it reserves room for an open chart and for every slider.
fn frame_height(view: &View, state: &State) -> usize {
    let more_rows = state.shown_controls().len().saturating_sub(1) / SLIDERS_PER_ROW;
    let has_detail = view.chart.is_some() || view.tab.is_some();
    let base = if view.baseline.is_some() { RACE_HEIGHT } else { FRAME_HEIGHT };
    own_height(view, state).unwrap_or(base + more_rows * SLIDER_ROW_HEIGHT)
        + usize::from(has_detail) * DETAIL_HEIGHT
}

/// The height that an own design's tiles and diagram need. Its host reserves that, so that the text below never moves.
fn own_height(view: &View, state: &State) -> Option<usize> {
    let tiles = state.screen.scorecard.as_ref()?.tiles.len();
    let (topology, frame) = state.stage().drawn_frame()?;
    let mut figure_height = FIGURE_SIZE.1;
    if !state.stage().shows_figure() || !view.allows_figure() {
        let design = state.design();
        let tags = FaultList::of(design).tags(&topology);
        let diagram = design_diagram(topology, blueprint(design).clone(), tags);
        let sheet = Sheet::fixed(FIGURE_SIZE, design.positions());
        let highlight = state.findings.highlight_of(state.runs.shown_id());
        let drawn =
            draw_adjusted(&diagram, &sheet, (&frame, &highlight), &Marks::default(), &|_| {});
        figure_height = figure_height.max(drawn.scene.height);
    }
    let more_rows = state.shown_controls().len().saturating_sub(1) / SLOTS_PER_ROW;
    let height = SCORECARD_HEIGHT
        + more_rows * SLIDER_ROW_HEIGHT
        + tiles.div_ceil(TILES_PER_ROW) * TILE_ROW_HEIGHT
        + figure_height as usize;
    Some(height.next_multiple_of(10))
}

/// The inner link is the fallback where scripts do not run. An unchanged lab has its poster there.
fn element(view: &View, state: &State, title: &str) -> String {
    let home = address::base();
    let link = View { is_embed: false, ..view.clone() }.address();
    let fallback =
        match state.settings.unchanged_lab(&state.runs).filter(|_| view.baseline.is_none()) {
            Some(lab) => {
                format!("<img src=\"{home}posters/{lab}.svg\" alt=\"{title}\" width=\"100%\" />")
            }
            None => title.to_owned(),
        };
    format!(
        "<script async src=\"{home}embed.js\"></script>\n\
         <netsplit-lab link=\"{}\" title=\"{title}\"{}><a href=\"{}\">{fallback}</a></netsplit-lab>",
        escape_html(&link),
        own_height(view, state).map(|height| format!(" height=\"{height}\"")).unwrap_or_default(),
        escape_html(&address::absolute(&link)),
    )
}

/// Braces start an expression in MDX.
fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;").replace('{', "&#123;")
}
