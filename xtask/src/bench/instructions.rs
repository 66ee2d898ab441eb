//! Instruction counts of the CLI under Callgrind. Unlike times, they do not depend on the machine's load.

use crate::run::command;
use crate::{TaskResult, paths};
use std::collections::BTreeMap;
use std::path::Path;
use std::{env, fs, process};

/// The baseline file: a JSON object that maps each command line to its instruction count.
const BASELINE_FILE: &str = "core/benches/instructions.json";

/// The measured command lines.
const CASES: [&str; 6] = [
    "run start",
    "run quorum",
    "run circuit-breaker",
    "sweep start --over nodes.app.replicas=2,3,4,5 --seeds 3 --jobs 1",
    "run core/benches/busy.json --set duration=20s",
    "run core/benches/three-tiers.json --sample 1000 --set duration=300ms --set warm_up=0s --set cool_down=0s",
];

type Counts = BTreeMap<String, u64>;

/// Prints each count beside the baseline, and replaces the baseline if `save` is set.
pub(super) fn print_counts(cli: &Path, save: bool) -> TaskResult {
    let file = paths::root().join(BASELINE_FILE);
    let baseline =
        read_baseline(&file).map_err(|cause| format!("{BASELINE_FILE} cannot be read: {cause}"))?;
    println!("\n| command | instructions | baseline | ratio |\n|---|---|---|---|");
    let mut counts = Counts::new();
    for case in CASES {
        let count = measure(cli, case)?;
        println!("{}", format_row(case, count, baseline.get(case).copied()));
        counts.insert(case.to_owned(), count);
    }
    if save {
        fs::write(&file, format!("{:#}\n", serde_json::json!(counts)))
            .map_err(|cause| format!("{BASELINE_FILE} cannot be written: {cause}"))?;
        println!("\nSaved as {BASELINE_FILE}.");
    }
    Ok(())
}

fn read_baseline(file: &Path) -> std::io::Result<Counts> {
    Ok(serde_json::from_slice(&fs::read(file)?)?)
}

fn measure(cli: &Path, case: &str) -> TaskResult<u64> {
    let file = env::temp_dir().join(format!("netsplit-{}.callgrind", process::id()));
    let output = command("valgrind", ["--tool=callgrind", "--quiet"])
        .arg(format!("--callgrind-out-file={}", file.display()))
        .arg(cli)
        .args(case.split(' '))
        .output()
        .map_err(|cause| format!("`valgrind` does not start: {cause}"))?;
    let profile = fs::read_to_string(&file).unwrap_or_default();
    // The file is missing if Valgrind failed, which is reported below.
    let _ = fs::remove_file(&file);
    // Exit code 1 means that an SLO failed, as it does in many labs.
    let did_finish = matches!(output.status.code(), Some(0 | 1));
    total_instructions(&profile).filter(|_| did_finish).ok_or_else(|| {
        let errors = String::from_utf8_lossy(&output.stderr);
        format!("`netsplit {case}` failed under Callgrind ({}):\n{errors}", output.status)
    })
}

/// The instruction count in a Callgrind profile.
fn total_instructions(profile: &str) -> Option<u64> {
    let count = profile.lines().find_map(|line| line.strip_prefix("totals:"))?;
    count.trim().parse().ok()
}

fn format_row(case: &str, count: u64, baseline: Option<u64>) -> String {
    let millions = |count: u64| format!("{:.1} M", count as f64 / 1e6);
    let comparison = match baseline {
        Some(baseline_count) => {
            format!("{} | {:.3}", millions(baseline_count), count as f64 / baseline_count as f64)
        }
        None => "none | none".to_owned(),
    };
    format!("| `{case}` | {} | {comparison} |", millions(count))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_total_is_read_from_a_complete_profile_only() {
        let profile = "events: Ir\nsummary: 97\n\nfn=(1) main\n0 97\n";
        assert_eq!(total_instructions(profile), None);
        assert_eq!(total_instructions(&format!("{profile}\ntotals: 97\n")), Some(97));
    }

    #[test]
    fn a_row_has_the_ratio_if_there_is_a_baseline() {
        let with_baseline = format_row("run a", 80_000_000, Some(100_000_000));
        assert_eq!(with_baseline, "| `run a` | 80.0 M | 100.0 M | 0.800 |");
        assert_eq!(format_row("run a", 80_000_000, None), "| `run a` | 80.0 M | none | none |");
    }

    #[test]
    fn the_baseline_has_exactly_the_measured_commands() {
        let baseline = read_baseline(&paths::root().join(BASELINE_FILE)).unwrap();
        assert!(baseline.keys().all(|case| CASES.contains(&case.as_str())));
        assert_eq!(baseline.len(), CASES.len());
    }
}
