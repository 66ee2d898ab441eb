//! The animated posters of the labs.

use std::env;
use std::path::Path;

use netsplit_base::params::Issue;
use netsplit_formats::block::Block;
use netsplit_labs::presets::{self, Preset};
use netsplit_picture::poster::Poster;
use netsplit_session::session::curves::INTRODUCTION_SUFFIX;

use crate::lab::{Lab, NARROW_SIZE, WIDE_SIZE};
use crate::page::PANE_SIZES;

/// Writes `ID.svg` and `ID.narrow.svg` for each lab, `ID.intro.svg` for its introduction, and `ID.home.svg` for the home page. Drawing the frames takes minutes without optimisation, so
/// non-release builds animate only the first lab's posters.
pub(crate) fn write(folder: &Path, labs: &[Lab]) -> Result<(), String> {
    let is_release = env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    let save_poster = |name: &str, files: Files| {
        let save_file =
            |(suffix, text)| crate::write_file(&folder.join(format!("{name}{suffix}")), text);
        files.into_iter().try_for_each(save_file)
    };
    crate::progress::run_step("Drawing the posters", labs, |index, lab| {
        let preset = &presets::all()[index];
        let files = if is_release || index == 0 {
            animated_poster(preset, "", Poster::files)?
        } else {
            [(".svg", lab.themed_svg(WIDE_SIZE)), (".narrow.svg", lab.themed_svg(NARROW_SIZE))]
        };
        save_poster(preset.id, files)?;
        if lab.introduction_text().is_some() {
            let keys = format!("screen: {{ intro: 1 }}\nautoplay: {is_release}");
            save_poster(
                &format!("{}{INTRODUCTION_SUFFIX}", preset.id),
                animated_poster(preset, &keys, Poster::files)?,
            )?;
        }
        Ok(())
    })?;
    let first_lab = presets::first();
    save_poster(
        &format!("{}.home", first_lab.id),
        animated_poster(&first_lab, "without_faults: [0]", |poster| {
            poster.files_of_size(PANE_SIZES)
        })?,
    )
}

/// The suffix and the text of each file of a poster.
type Files = [(&'static str, String); 2];

/// Renders a lab's animated poster files. `keys` are further keys of its block.
fn animated_poster(
    preset: &Preset,
    keys: &str,
    draw: fn(&Poster) -> Result<Files, Issue>,
) -> Result<Files, String> {
    let describe_error =
        |problem: &dyn std::fmt::Display| format!("the poster of {}: {problem}", preset.id);
    let block = Block::parse(&format!("lab: {}\n{keys}", preset.id))
        .and_then(|block| block.resolve(preset.text, &[]));
    let block = block.map_err(|errors| describe_error(&errors[0]))?;
    let poster = Poster::of(&block).map_err(|issues| describe_error(&issues))?;
    draw(&poster.without_captions()).map_err(|issue| describe_error(&issue))
}
