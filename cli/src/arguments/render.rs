//! Arguments of `render`.

use std::path::PathBuf;

use clap::Args;
use netsplit_base::time::Span;

use super::Selection;

/// Draws a run.
#[derive(Args)]
#[command(after_help = "\
It writes an SVG that needs no script, font or other file, or a PNG if --output ends in .png.
A link's figure, chart, step, times and theme apply unless a flag overrides them.

For Markdown files, it writes a poster of each block into the runtime folder that --output names. A page shows the poster while the
engine loads, and in print.

Examples:
  netsplit render mine.json > design.svg
  netsplit render mine.json --stage --embed-source -o result.svg
  netsplit render start --figure diagram --at 15s -o crash.png
  netsplit render start --set attempts=2 --chart latency -o latency.svg
  netsplit render raft-election --animate --from 4s --to 6s -o election.svg
  netsplit render docs/*.md -o docs/netsplit

Exit codes: 0 if the picture was written, 2 if the input is invalid, 3 if the run was truncated.")]
pub(crate) struct Render {
    /// The scenario.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Further Markdown files, if the first argument is one.
    #[arg(value_name = "MARKDOWN")]
    pub(crate) documents: Vec<String>,
    /// Draws a figure, such as "queue:app", or "diagram" for the architecture. Defaults to the figure that the page opens with.
    #[arg(long, value_name = "ID")]
    pub(crate) figure: Option<String>,
    /// Draws a chart, such as "latency".
    #[arg(long, value_name = "ID", conflicts_with = "figure")]
    pub(crate) chart: Option<String>,
    /// Draws the whole screen: the title, the numbers, the outcome, the figure and the sliders' values, and both sides of a link's comparison.
    #[arg(long)]
    pub(crate) stage: bool,
    /// Puts the run's link, and so the whole design, in the picture. The page and every command can then open that file.
    #[arg(long)]
    pub(crate) embed_source: bool,
    /// The simulated time to draw, such as 12s; for an animation, its still frame. Defaults to the time that the page opens at.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    pub(crate) at: Option<Span>,
    /// Writes a looping animation that plays in an HTML image or a README.
    #[arg(long)]
    pub(crate) animate: bool,
    /// The start of the animation. Defaults to the start of the run.
    #[arg(long, value_name = "TIME", requires = "animate", allow_hyphen_values = true)]
    pub(crate) from: Option<Span>,
    /// The end of the animation. Defaults to the end of the run.
    #[arg(long, value_name = "TIME", requires = "animate", allow_hyphen_values = true)]
    pub(crate) to: Option<Span>,
    /// The colours; "auto" follows the reader's colour scheme. Defaults to light.
    #[arg(long, value_parser = ["light", "dark", "auto"])]
    pub(crate) theme: Option<String>,
    /// The width in pixels. Defaults to 840, or to the width that a design with `positions` needs.
    #[arg(long, value_name = "N", value_parser = pixels::<320>, allow_negative_numbers = true)]
    pub(crate) width: Option<f64>,
    /// The height in pixels. Defaults to 380, or to what a larger architecture needs.
    #[arg(long, value_name = "N", value_parser = pixels::<250>, allow_negative_numbers = true)]
    pub(crate) height: Option<f64>,
    /// Writes to an .svg or .png file instead of standard output. For Markdown files: the runtime folder.
    #[arg(long, short, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}

impl Render {
    /// Returns the first flag in use that applies only when rendering a single picture.
    pub(crate) fn single_picture_flag(&self) -> Option<&'static str> {
        let flags = [
            ("--set", !self.selection.set.is_empty()),
            ("--seed", self.selection.seed.is_some()),
            ("--figure", self.figure.is_some()),
            ("--chart", self.chart.is_some()),
            ("--stage", self.stage),
            ("--embed-source", self.embed_source),
            ("--at", self.at.is_some()),
            ("--from", self.from.is_some()),
            ("--to", self.to.is_some()),
            ("--theme", self.theme.is_some()),
            ("--width", self.width.is_some()),
            ("--height", self.height.is_some()),
        ];
        flags.into_iter().find_map(|(flag, is_given)| is_given.then_some(flag))
    }
}

fn pixels<const MIN_PIXELS: u32>(text: &str) -> Result<f64, String> {
    const MAX_PIXELS: u32 = 4000;
    let number = text.parse::<u32>().ok().filter(|size| (MIN_PIXELS..=MAX_PIXELS).contains(size));
    number
        .map(f64::from)
        .ok_or_else(|| format!("expected a whole number from {MIN_PIXELS} to {MAX_PIXELS}"))
}
