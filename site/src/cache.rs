//! Keeps the simulated labs in a file beside the generator. The labs and the engine are compiled in, so it is valid until a rebuild.

use std::path::Path;
use std::{env, fs};

use netsplit_core::presets::{self, Preset};

use crate::lab::{Lab, Snapshot};

/// Every lab, then every challenge, simulated only if this build has not done so before.
pub(crate) fn labs() -> Result<Vec<Lab>, String> {
    let program = env::current_exe().map_err(|cause| cause.to_string())?;
    let built = fs::metadata(&program).and_then(|file| file.modified());
    let build = format!("{:?}", built.map_err(|cause| cause.to_string())?);
    let scenarios = &[presets::all(), presets::challenges()].concat();
    let snapshots = cached(&program.with_extension("labs"), &build, scenarios)?;
    let labs = scenarios.iter().zip(snapshots);
    labs.map(|(preset, snapshot)| Lab::new(preset, snapshot))
        .collect()
}

fn cached(file: &Path, build: &str, presets: &[Preset]) -> Result<Vec<Snapshot>, String> {
    let bytes = fs::read(file).unwrap_or_default();
    if let Some(rest) = bytes.strip_prefix(build.as_bytes())
        && let Ok(snapshots) = postcard::from_bytes(rest)
    {
        return Ok(snapshots);
    }
    let snapshots: Vec<_> = presets.iter().map(Snapshot::of).collect::<Result<_, _>>()?;
    let bytes = postcard::to_extend(&snapshots, build.as_bytes().to_vec());
    crate::save(file, bytes.map_err(|cause| cause.to_string())?)?;
    Ok(snapshots)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::WIDE;

    #[test]
    fn only_the_same_build_reuses_its_labs() {
        let file = env::temp_dir().join(format!("netsplit-{}.labs", std::process::id()));
        let lab = presets::first();
        let pictures = |build, presets: &[Preset]| -> Vec<String> {
            let snapshots = cached(&file, build, presets).unwrap().into_iter();
            snapshots
                .map(|snapshot| Lab::new(&lab, snapshot).unwrap().picture(WIDE))
                .collect()
        };
        let simulated = pictures("one", &[lab]);
        assert_eq!(simulated.len(), 1);
        assert_eq!(pictures("one", &[]), simulated);
        assert!(pictures("two", &[]).is_empty());
        fs::remove_file(file).unwrap();
    }
}
