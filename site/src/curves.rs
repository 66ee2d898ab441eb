//! Precomputes the curves that each lab shows when it opens.

use std::env;
use std::path::Path;

use netsplit_base::params::Issues;
use netsplit_labs::presets::{self, Preset};
use netsplit_scenario::scenario::introduction::ResolvedPage;
use netsplit_session::session::curves::{DefaultCurves, HOME_CURVES, INTRODUCTION_SUFFIX};

/// Writes `ID.curves.json` for each lab, the first page of its introduction and the home page. This takes 5,000 runs, so non-release builds write empty curves for every lab but the
/// first.
pub(crate) fn write_all(folder: &Path) -> Result<(), String> {
    let is_release = env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    let write_lab = |index: usize, lab: &Preset| {
        let curves = if is_release || index == 0 {
            DefaultCurves::of(&lab.document())
        } else {
            Ok(DefaultCurves::default())
        };
        if let Some(page) = ResolvedPage::all(&lab.document()).first() {
            let curves = if is_release {
                DefaultCurves::of_page(&lab.document(), page)
            } else {
                Ok(DefaultCurves::default())
            };
            save_curves(folder, &format!("{}{INTRODUCTION_SUFFIX}", lab.id), curves)?;
        }
        save_curves(folder, lab.id, curves)
    };
    let home_curves = DefaultCurves::of_home(&presets::first().document());
    save_curves(folder, HOME_CURVES, home_curves)?;
    crate::progress::run_step("Computing the curves", presets::all(), write_lab).map(drop)
}

fn save_curves(
    folder: &Path,
    name: &str,
    curves: Result<DefaultCurves, Issues>,
) -> Result<(), String> {
    let curves = curves.map_err(|issues| format!("{name}: {issues}"))?;
    crate::write_file(&folder.join(format!("{name}.curves.json")), crate::serialize_json(&curves)?)
}
