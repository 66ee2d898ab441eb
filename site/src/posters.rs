//! The animated posters of the labs.

use std::env;
use std::path::Path;

use netsplit_core::block::Block;
use netsplit_core::presets::{self, Preset};
use netsplit_picture::internal::Poster;

use crate::lab::{Lab, NARROW_SIZE, WIDE_SIZE};

/// Writes `ID.svg` and `ID.narrow.svg` for each lab, and `ID.home.svg` for the home page. Drawing the frames takes minutes without optimisation, so
/// non-release builds animate only the first lab's posters.
pub(crate) fn write(folder: &Path, labs: &[Lab]) -> Result<(), String> {
    let is_release = env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    let save_poster = |name: &str, files: [(&str, String); 2]| {
        let save_file =
            |(suffix, text)| crate::write_file(&folder.join(format!("{name}{suffix}")), text);
        files.into_iter().try_for_each(save_file)
    };
    for (index, (preset, lab)) in presets::all().iter().zip(labs).enumerate() {
        let files = if is_release || index == 0 {
            animated_poster(preset, false)?
        } else {
            [(".svg", lab.themed_svg(WIDE_SIZE)), (".narrow.svg", lab.themed_svg(NARROW_SIZE))]
        };
        save_poster(preset.id, files)?;
    }
    let first_lab = presets::first();
    save_poster(&format!("{}.home", first_lab.id), animated_poster(&first_lab, true)?)
}

/// Renders a lab's animated poster files. With `is_home`, omits the lab's first fault, as the home page does.
fn animated_poster(preset: &Preset, is_home: bool) -> Result<[(&'static str, String); 2], String> {
    let describe_error =
        |problem: &dyn std::fmt::Display| format!("the poster of {}: {problem}", preset.id);
    let block =
        Block::parse(&format!("lab: {}", preset.id)).and_then(|block| block.resolve(preset.text));
    let mut block = block.map_err(|errors| describe_error(&errors[0]))?;
    if is_home {
        let document = &mut block.link.document;
        let faults = document.get("faults").and_then(|faults| faults.as_array());
        let later_faults = faults.into_iter().flatten().skip(1).cloned().collect();
        document.set("faults", later_faults).map_err(|issue| describe_error(&issue))?;
    }
    let poster = Poster::of(&block).map_err(|issues| describe_error(&issues))?;
    poster.without_captions().files().map_err(|issue| describe_error(&issue))
}
