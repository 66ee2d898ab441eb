//! Shell completion scripts.

use crate::harness::netsplit;

#[test]
fn every_shell_gets_commands_and_options() {
    for shell in ["bash", "zsh", "fish", "powershell", "elvish"] {
        let output = netsplit(&["completions", shell]);
        assert_eq!((output.exit_code, output.stderr.as_str()), (0, ""), "{shell}");
        for word in ["inevitable", "junit", "max-memory"] {
            assert!(output.stdout.contains(word), "{shell} lacks {word}");
        }
    }
}

#[test]
fn an_unknown_shell_is_refused_with_the_known_shells() {
    let output = netsplit(&["completions", "csh"]);
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""));
    assert!(output.stderr.contains("zsh"), "{}", output.stderr);
}

#[cfg(target_os = "linux")]
#[test]
fn bash_completes_commands_options_and_lab_ids() {
    let script = netsplit(&["completions", "bash"]).stdout;
    let script = crate::harness::write_temp_file("netsplit.bash", script.as_bytes());
    let driver_script = r#"source "$1"; shift; COMP_WORDS=(netsplit "$@"); COMP_CWORD=$#
        _netsplit netsplit "${COMP_WORDS[-1]}" "${COMP_WORDS[-2]}"; printf '%s\n' "${COMPREPLY[@]}""#;
    for (input, expected) in [
        ("swe", "sweep"),
        ("run start --max-m", "--max-memory"),
        ("run load-bal", "load-balancing"),
        ("lint load-bal", "load-balancing"),
    ] {
        let output = std::process::Command::new("bash")
            .args(["-c", driver_script, "bash", &script])
            .args(input.split(' '))
            .output()
            .expect("bash starts");
        let suggestions = String::from_utf8_lossy(&output.stdout);
        let is_offered = suggestions.lines().any(|word| word == expected);
        assert!(is_offered, "{input}: {suggestions}");
    }
}
