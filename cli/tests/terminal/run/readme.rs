//! The scenarios and command lines of the README and the manual run as written.
//!
//! Each page's examples run in order, in a separate folder. The page's latest scenario is saved there as `system.yaml`. A command must exit with 0,
//! unless it is the last of its block, and the paragraph before the block says "exits with 1".

use std::fs;
use std::path::{Path, PathBuf};

use crate::doc_pages::{FORMAT_REFERENCE, Page, is_scenario, pages};
use crate::harness::{netsplit, netsplit_command};

/// The only page whose post and CI workflow also run.
const TUTORIAL: &str = "docs/tutorial.md";

/// Options that speed up slow commands, as (command, option, value).
type Speedups = [(&'static str, &'static str, &'static str)];

/// Each is appended, unless the example sets it or shows its output.
const SPEEDUP_OPTIONS: &Speedups = &[
    ("claims", "--seeds", "1"),
    ("compare", "--seeds", "2"),
    ("inevitable", "--lucks", "2"),
    ("inevitable", "--moments", "2"),
    ("lint", "--seeds", "2"),
    ("report", "--fixes", "0"),
    ("search", "--runs", "2"),
    ("sweep", "--seeds", "1"),
    ("validate", "--only", "Commit by 2 participants"),
];

/// Creates a fresh folder for a page, with sample files in place of the reader's own data.
fn create_page_folder(page: &Page) -> PathBuf {
    let name = format!("examples-{}", page.path.replace('/', "-"));
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    if folder.exists() {
        fs::remove_dir_all(&folder).expect("the folder of the tests is writable");
    }
    fs::create_dir_all(&folder).expect("the folder of the tests is writable");
    let history = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n\
        {:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 1}\n";
    for (file, text) in [
        ("history.edn", history),
        ("parcels.yaml", include_str!("../../../../static/examples/parcels.yaml")),
        ("measured.csv", "12\n15\n9\n31\n14\n11\n18\n52\n13\n10\n"),
    ] {
        fs::write(folder.join(file), text).expect("the folder is writable");
    }
    folder
}

/// Runs `netsplit` with the arguments in `line`, which may end in `> file`. Returns the exit code and the output.
///
/// Panics if standard output is empty, as it is when the input is rejected.
fn run(folder: &Path, line: &str, speedups: &Speedups) -> (i32, String) {
    assert_eq!(super::pasting::fault(line), None, "{line}");
    let words = shlex::split(line).expect("the quotes match");
    let words: Vec<_> = words.iter().map(String::as_str).collect();
    let (arguments, file) = match words.as_slice() {
        [arguments @ .., ">", file] => (arguments, Some(file)),
        arguments => (arguments, None),
    };
    let mut process = netsplit_command(arguments);
    for (name, option, value) in speedups.iter().copied() {
        if name == arguments[0] && !arguments.contains(&option) {
            process.args([option, value]);
        }
    }
    let output = process.current_dir(folder).output();
    let output = output.expect("the binary starts");
    let stderr = String::from_utf8_lossy(&output.stderr);
    let location = folder.display();
    let written = arguments.iter().skip_while(|word| **word != "-o").nth(1);
    let has_output = written.is_some_and(|name| folder.join(name).exists());
    assert!(has_output || !output.stdout.is_empty(), "{location}: {line}: {stderr}");
    if let Some(file) = file {
        fs::write(folder.join(file), &output.stdout).expect("the folder is writable");
    }
    let code = output.status.code().expect("no signal ended it");
    (code, String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Runs a line of a shell block, checks its exit code and returns its output.
fn run_line(folder: &Path, line: &str, expected_code: i32, speedups: &Speedups) -> String {
    // Skip `cargo` commands: they build the site, install this binary or run these tests.
    let program = line.split_whitespace().find(|word| !word.contains('='));
    if matches!(program, None | Some("cargo")) {
        return String::new();
    }
    let Some(arguments) = line.strip_prefix("netsplit ") else {
        panic!("no test runs `{line}`");
    };
    let (code, output) = run(folder, arguments, speedups);
    assert_eq!(code, expected_code, "{}: {line}\n{output}", folder.display());
    output
}

/// Collapses whitespace, because column widths depend on rows that an excerpt may omit.
fn collapse_spaces(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn assert_excerpt(page: &str, excerpt: &str, output: &str) {
    let output = collapse_spaces(output);
    for line in excerpt.lines() {
        assert!(output.contains(&collapse_spaces(line)), "{page}: {line}\n{output}");
    }
}

/// True if a `text` block shows what a command before it prints.
fn is_output(page: &Page, index: usize) -> bool {
    let is_command =
        |(language, text): &(String, String)| language == "sh" && text.contains("netsplit ");
    let has_own_command = page.blocks[index].1.starts_with("$ ");
    page.path == TUTORIAL
        || !has_own_command && index.checked_sub(1).is_some_and(|it| is_command(&page.blocks[it]))
}

#[test]
fn the_outputs_of_commands_without_a_shell_block_are_current() {
    let block = |path: &str, part: &str| {
        let page = pages().into_iter().find(|page| page.path == path).expect(path);
        page.blocks.into_iter().find(|block| block.1.contains(part)).expect(part).1
    };
    let session = block("docs/import-export.md", "| netsplit latency -");
    let input = session.split('\'').nth(1).expect("it echoes its input");
    let file = crate::harness::write_temp_file("documented-latency.txt", input.as_bytes());
    let (_, printed) = session.split_once('\n').expect("the output follows");
    assert_excerpt("latency", printed, &netsplit(&["latency", &file]).stdout);

    let traces = concat!(env!("CARGO_MANIFEST_DIR"), "/../static/examples/chain.otlp.jsonl.gz");
    let printed = block("docs/trace-accuracy.md", "Latency of storefront");
    assert_excerpt("model", &printed, &netsplit(&["model", traces]).stderr);
}

/// Runs the blocks of a page in order, and returns the number of commands that printed a result.
fn run_page(page: &Page) -> usize {
    let folder = create_page_folder(page);
    let path = page.path.as_str();
    let mut outputs: Vec<String> = Vec::new();
    for (index, (language, text)) in page.blocks.iter().enumerate() {
        let introduction = &page.introductions[index];
        let is_shown = page.blocks.get(index + 1).is_some_and(|next| next.0 == "text");
        let speedups = if is_shown { &[] } else { SPEEDUP_OPTIONS };
        match language.as_str() {
            // `warnings.rs` runs the full-size design of this page.
            "yaml" if path == "docs/limits.md" => {}
            _ if is_scenario(language, text) => {
                fs::write(folder.join("system.yaml"), text).expect("the folder is writable");
                // The pages also show designs that miss their SLOs.
                let (code, output) = run(&folder, "run system.yaml", &[]);
                assert!(code <= 1, "{path}: {text}\n{output}");
            }
            "sh" => {
                let mut lines = text.trim().lines();
                let last_line = lines.next_back().expect("a block has a command");
                let last_code = i32::from(introduction.contains("exits with 1"));
                outputs.extend(lines.map(|line| run_line(&folder, line.trim(), 0, speedups)));
                outputs.push(run_line(&folder, last_line.trim(), last_code, speedups));
            }
            "yaml" if path == TUTORIAL => {
                let steps = text.lines().filter_map(|line| line.split_once("- run: "));
                outputs.extend(steps.map(|(_, step)| run_line(&folder, step, 0, speedups)));
            }
            "markdown" if path == TUTORIAL => {
                fs::write(folder.join("post.md"), text).expect("the folder is writable");
            }
            "text" if is_output(page, index) => {
                assert_excerpt(path, text, outputs.last().expect("a command precedes its output"));
            }
            _ => {}
        }
    }
    outputs.iter().filter(|output| !output.is_empty()).count()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_examples_of_every_page_run() {
    let pages = pages();
    let with_commands: Vec<_> = pages.iter().filter(|page| run_page(page) > 0).collect();
    for path in ["README.md", TUTORIAL, "docs/cli.md"] {
        assert!(with_commands.iter().any(|page| page.path == path), "{path}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_commands_and_options_in_the_text_exist() {
    let mut checked_count = 0;
    for page in pages() {
        for span in &page.code_spans {
            let words: Vec<_> = span.split_whitespace().collect();
            let ["netsplit", name, rest @ ..] = words.as_slice() else {
                continue;
            };
            let help = netsplit(&[*name, "--help"]);
            assert_eq!(help.exit_code, 0, "{}: {span}: {}", page.path, help.stderr);
            for option in rest.iter().filter(|word| word.starts_with("--")) {
                assert!(help.stdout.contains(*option), "{}: {span}", page.path);
            }
            checked_count += 1;
        }
    }
    assert!(checked_count > 0);
}

/// Unless `NETSPLIT_FULL` is set, tests only the seed that the published block uses.
#[test]
#[ignore = "slow: cargo xtask test"]
fn the_claims_of_every_live_block_hold() {
    let seeds = std::env::var_os("NETSPLIT_FULL").map_or("1", |_| "5");
    let mut live_pages = pages();
    live_pages.retain(|page| page.blocks.iter().any(|(kind, _)| kind == "netsplit"));
    // This is the manual's `netsplit claims README.md docs/*.md`.
    let root = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
    let files = fs::read_dir(format!("{root}/docs")).expect("a folder").flatten();
    let files = files.map(|file| file.path()).filter(|it| it.extension() == Some("md".as_ref()));
    let mut claims = netsplit_command(&["claims", "--seeds", seeds, "README.md"]);
    let output = claims.args(files).current_dir(root).output().expect("the binary starts");
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert!(output.status.success(), "{stdout}{stderr}");
    for page in pages() {
        let needs_block =
            page.is_listed_under(&FORMAT_REFERENCE) || page.is_listed_under(&["Outages, replayed"]);
        let is_live = live_pages.iter().any(|other| other.path == page.path);
        assert!(is_live || !needs_block, "{} has no `netsplit` block", page.path);
    }
}

#[test]
fn each_node_family_opens_with_a_scenario_and_its_commands() {
    let is_family =
        |page: &Page| page.is_listed_under(&["Reference: nodes"]) && page.path != "docs/nodes.md";
    for Page { path, blocks, .. } in pages().into_iter().filter(is_family) {
        let (language, text) = &blocks[0];
        let (next_language, _) = &blocks[1];
        assert!(is_scenario(language, text) && next_language == "sh", "{path}");
    }
}

/// Each example must pass, unless the next code block documents its failure output. The tutorial's post needs its scenario file, so
/// [`run_page`] checks it.
#[test]
#[ignore = "slow: cargo xtask test"]
fn quoted_markdown_gives_the_documented_result() {
    let mut checked_count = 0;
    for page in pages().into_iter().filter(|page| page.path != TUTORIAL) {
        let blocks = page.blocks.iter().enumerate();
        for (index, (_, text)) in blocks.filter(|(_, block)| block.0 == "markdown") {
            let path = crate::harness::write_temp_file("quoted-post.md", text.as_bytes());
            let output = netsplit(&["claims", &path]);
            let next_block = page.blocks.get(index + 1);
            match next_block.filter(|block| block.1.starts_with("post.md:")) {
                Some((_, shown)) => assert_eq!(&output.stdout.replace(&path, "post.md"), shown),
                None => assert_eq!(output.exit_code, 0, "{}{}", output.stdout, output.stderr),
            }
            checked_count += 1;
        }
    }
    assert!(checked_count > 0);
}
