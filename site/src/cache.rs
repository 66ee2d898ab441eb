//! Caches the labs' simulation results in a file next to the site generator. The labs and the engine are compiled into the generator, so the cache is
//! valid until it is rebuilt.

use std::path::Path;
use std::{env, fs};

use netsplit_labs::presets::{self, Preset};

use crate::lab::{Lab, Snapshot};
use crate::progress::run_step;

/// Returns every lab, then every challenge. Simulates them only if this build has no cached results.
pub(crate) fn load_labs() -> Result<Vec<Lab>, String> {
    let program = env::current_exe().map_err(|cause| cause.to_string())?;
    let build_time = fs::metadata(&program).and_then(|file| file.modified());
    let build_id = format!("{:?}", build_time.map_err(|cause| cause.to_string())?);
    let scenarios = &[presets::all(), presets::challenges()].concat();
    let snapshots = load_or_simulate(&program.with_extension("labs"), &build_id, scenarios)?;
    let labs = scenarios.iter().zip(snapshots);
    labs.map(|(preset, snapshot)| Lab::new(preset, snapshot)).collect()
}

fn load_or_simulate(
    file: &Path,
    build_id: &str,
    presets: &[Preset],
) -> Result<Vec<Snapshot>, String> {
    let bytes = fs::read(file).unwrap_or_default();
    if let Some(rest) = bytes.strip_prefix(build_id.as_bytes())
        && let Ok(snapshots) = postcard::from_bytes(rest)
    {
        return Ok(snapshots);
    }
    let snapshots = run_step("Simulating the labs", presets, |_, lab| Snapshot::simulate(lab))?;
    let bytes = postcard::to_vec(&snapshots).map_err(|cause| cause.to_string())?;
    crate::write_file(file, [build_id.as_bytes(), &bytes].concat())?;
    Ok(snapshots)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::WIDE_SIZE;

    #[test]
    fn only_the_same_build_reuses_its_labs() {
        let file = env::temp_dir().join(format!("netsplit-{}.labs", std::process::id()));
        let lab = presets::first();
        let pictures = |build, presets: &[Preset]| -> Vec<String> {
            let snapshots = load_or_simulate(&file, build, presets).unwrap().into_iter();
            snapshots
                .map(|snapshot| Lab::new(&lab, snapshot).unwrap().themed_svg(WIDE_SIZE))
                .collect()
        };
        let fresh_pictures = pictures("one", &[lab]);
        assert_eq!(fresh_pictures.len(), 1);
        assert_eq!(pictures("one", &[]), fresh_pictures);
        assert_eq!(pictures("two", &[]).len(), 0);
        fs::remove_file(file).unwrap();
    }
}
