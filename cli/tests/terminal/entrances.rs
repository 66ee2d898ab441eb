//! Each text of `tests/entrances.jsonl` gives one result as a file, as standard input and in the library. The browser suite `carry` adds the page's entrances.

use netsplit_formats::input;
use serde_json::Value;

use crate::harness::{netsplit, run_with_stdin, small_scenario, write_temp_file};

#[test]
fn every_entrance_gives_one_result() {
    for line in include_str!("../../../tests/entrances.jsonl").lines() {
        let case: Value = serde_json::from_str(line).expect("the table is JSON Lines");
        let [name, text, title, note, problem] = ["name", "text", "title", "note", "problem"]
            .map(|key| case[key].as_str().unwrap_or_default());
        let opened = input::open(text.as_bytes());
        let (address, said) = match &opened {
            Ok(opened) => {
                assert_eq!(opened.link.document.value()["title"], title, "{name}");
                (opened.link.address() + "\n", opened.left_out.concat())
            }
            Err(issues) => (String::new(), issues.to_string()),
        };
        let expected = [note, problem].concat();
        assert!(
            said.contains(&expected) && said.is_empty() == expected.is_empty(),
            "{name}: {said}"
        );
        assert_eq!(opened.is_ok(), problem.is_empty(), "{name}");
        let utf16: Vec<_> = format!("\u{feff}{text}")
            .replace('\n', "\r\n")
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect();
        let file = write_temp_file("entrance.txt", &utf16);
        for (source, output) in [
            (file.as_str(), netsplit(&["link", &file])),
            ("standard input", run_with_stdin(&["link", "-"], text.as_bytes())),
        ] {
            let stderr =
                if said.is_empty() { String::new() } else { format!("{source}: {said}\n") };
            assert_eq!((&output.stdout, &output.stderr), (&address, &stderr), "{name}");
        }
    }
}

#[test]
fn a_printed_link_runs() {
    let design = small_scenario().to_string();
    let link = run_with_stdin(&["link", "-", "--seed", "7"], design.as_bytes()).stdout;
    let run = |flags: &[&str], input: &str| {
        run_with_stdin(&[&["run", "-", "--json"], flags].concat(), input.as_bytes()).json()
    };
    assert_eq!(run(&[], &link)["digest"], run(&["--seed", "7"], &design)["digest"]);
    assert_ne!(run(&[], &link)["digest"], run(&[], &design)["digest"]);
}

#[test]
fn a_block_reads_its_file_and_keeps_the_designs_that_it_compares() {
    write_temp_file("entrance-design.json", small_scenario().to_string().as_bytes());
    let block = "```netsplit\nsrc: entrance-design.json\nexpect: availability >= 99%\ncompare: { Few: { replicas: 5 }, Many: { replicas: 7 } }\n```\n";
    let output = netsplit(&["link", &write_temp_file("entrance-post.md", block.as_bytes())]);
    assert!(output.stderr.contains("`netsplit claims` checks it"), "{}", output.stderr);
    let link = input::open(output.stdout.as_bytes()).expect("it is a link").link;
    let (baseline, _) = link.baseline().expect("it compares");
    let replicas =
        [&baseline, &link.document].map(|side| side.value()["nodes"]["app"]["replicas"].clone());
    assert_eq!(replicas, [5, 7]);
}
