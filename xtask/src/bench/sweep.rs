//! The speed-up of a sweep on two cores.

use crate::TaskResult;
use crate::run::run;
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread::available_parallelism;

const SWEEP: &str = "sweep start --over nodes.app.replicas=2,3,4,5 --seeds 100";

/// The number of measurement pairs. Runs with one job and two jobs alternate, so that changes in machine speed affect both equally.
const MEASUREMENT_PAIRS: usize = 5;

/// Prints the median and the range of the speed-up.
pub(super) fn print_speed_up(cli: &Path) -> TaskResult {
    if available_parallelism().is_ok_and(|cores| cores.get() < 2) {
        println!("\nskipped: the speed-up of a sweep, because this machine has one core");
        return Ok(());
    }
    println!("\n== netsplit {SWEEP}\n\n| one job | two jobs | speed-up |\n|---|---|---|");
    let mut ratios = [0.0; MEASUREMENT_PAIRS];
    for ratio in &mut ratios {
        let time_with_jobs = |jobs| time_command(cli, &format!("{SWEEP} --jobs {jobs}"), jobs);
        let serial = time_with_jobs("1")?;
        let parallel = time_with_jobs("2")?;
        *ratio = serial / parallel;
        println!("| {serial:.2} s | {parallel:.2} s | {ratio:.2} |");
    }
    ratios.sort_by(f64::total_cmp);
    let [min, .., max] = ratios;
    let median = ratios[MEASUREMENT_PAIRS / 2];
    println!("\nSpeed-up on two cores: {median:.2} (median; from {min:.2} to {max:.2})");
    Ok(())
}

#[expect(clippy::disallowed_types, reason = "a benchmark measures real time")]
pub(super) fn time_command(cli: &Path, arguments: &str, jobs: &str) -> TaskResult<f64> {
    let mut command = Command::new(cli);
    command
        .args(arguments.split(' '))
        .env("RAYON_NUM_THREADS", jobs)
        .current_dir(crate::paths::root());
    let start = std::time::Instant::now();
    run(command.stdout(Stdio::null()), "See the message above.")?;
    Ok(start.elapsed().as_secs_f64())
}
