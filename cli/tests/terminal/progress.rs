//! Progress bars appear on a terminal and nowhere else.

use crate::harness::{netsplit_command, scenario_with_value, small_scenario, write_temp_file};

/// Returns a quick invocation of each long-running command, with text that its progress bar shows. `name` is the prefix of the input file names.
fn long_running_commands(name: &str) -> Vec<(Vec<String>, &'static str)> {
    let write =
        |suffix: &str, text: &str| write_temp_file(&format!("{name}-{suffix}"), text.as_bytes());
    let passing_path = write("passing.json", &small_scenario().to_string());
    let failing_scenario = scenario_with_value("/objectives/0/want", "p99 <= 1ms".into());
    let failing = write("failing.json", &failing_scenario);
    let history = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n";
    let history = write("history.edn", history);
    let latencies_path = write("latencies.txt", &"10ms\n20ms\n".repeat(50));
    let compose_path = write("compose.yaml", "services:\n  app:\n    image: shop\n");
    let expand_argument = |word: &str| match word {
        "PASSING" => passing_path.clone(),
        "FAILING" => failing.clone(),
        "HISTORY" => history.clone(),
        "LATENCIES" => latencies_path.clone(),
        "COMPOSE" => compose_path.clone(),
        _ => word.replace('_', " "),
    };
    let command_cases = [
        ("run PASSING --json", "simulating"),
        ("why PASSING", "tracing requests"),
        ("record PASSING --as mermaid", "exporting"),
        ("compare PASSING --with replicas=3 --seeds 2", "/4 runs"),
        ("sweep PASSING --over replicas=2,3 --seeds 3", "/6 runs"),
        ("optimize PASSING --over replicas=2,3 --seeds 2 --confirm 2", "optimizing"),
        ("search PASSING --runs 2", "searching"),
        ("inevitable FAILING --moments 2 --lucks 2", "/2 branch points"),
        ("claims PASSING", "/3 runs"),
        ("lint PASSING --seeds 2", "measuring advice"),
        ("digest PASSING --seeds 2 --json", "/2 runs"),
        ("check HISTORY", "reading the history"),
        ("latency LATENCIES", "reading latencies"),
        ("model COMPOSE", "fitting the model"),
        ("validate --only Commit_by_2_participants", "validating"),
    ];
    let to_case =
        |(line, bar_text): (&str, _)| (line.split(' ').map(expand_argument).collect(), bar_text);
    command_cases.into_iter().map(to_case).collect()
}

#[test]
fn pipes_receive_no_control_characters() {
    for (args, _) in long_running_commands("piped") {
        let mut netsplit = netsplit_command(&[]);
        let output = netsplit.args(&args).env("TERM", "xterm").output().unwrap();
        assert!(!output.stdout.is_empty(), "{args:?}: {output:?}");
        for stream in [output.stdout, output.stderr] {
            let text = String::from_utf8(stream).unwrap();
            let has_control = text.contains(|letter: char| letter.is_control() && letter != '\n');
            assert!(!has_control, "{args:?}: {text:?}");
        }
    }
}

/// This test gets its pseudo-terminal from the util-linux `script` command.
#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow: cargo xtask test"]
fn a_terminal_shows_a_bar_that_is_erased_before_the_result() {
    const ERASE_LINE: &str = "\x1b[2K";
    for (args, bar_text) in long_running_commands("terminal") {
        let args: Vec<_> = args.iter().map(String::as_str).collect();
        let line = [&[env!("CARGO_BIN_EXE_netsplit")], args.as_slice()].concat();
        let line = format!("stty cols 300 rows 24; {}", shlex::try_join(line).unwrap());
        let output = std::process::Command::new("script")
            .args(["--quiet", "--command", &line, "/dev/null"])
            .envs([("TERM", "xterm"), ("SHELL", "/bin/sh")])
            .env_remove("NO_COLOR")
            .output()
            .expect("`script` of util-linux is installed");
        let screen = String::from_utf8_lossy(&output.stdout).replace("\r\n", "\n");
        let (bars, final_text) = screen.rsplit_once(ERASE_LINE).unwrap_or_default();
        assert!(bars.contains(bar_text), "{args:?}: {screen:?}");
        // Some commands print results between redraws. Only the unfinished line is erased.
        let parts = bars.split(ERASE_LINE);
        let complete_lines = parts.filter_map(|part| Some(&part[..=part.rfind('\n')?]));
        let result: String = complete_lines.chain([final_text]).collect();
        let piped_output = crate::harness::netsplit(&args).stdout;
        assert!(result.contains(&piped_output), "{args:?}: {screen:?}");
    }
}
