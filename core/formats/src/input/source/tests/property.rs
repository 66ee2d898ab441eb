//! Random edits of random texts. The generator records where it writes each entry, so the oracle needs no parser.

use std::ops::Range;

use fastrand::Rng;
use netsplit_labs::presets;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::{document, print_source, update_source};
use crate::sample::{Sample, property_test};

const SEEDS: u64 = 1000;

struct Generator {
    rng: Rng,
    is_json: bool,
    text: String,
    /// The JSON pointer and the byte range of each entry.
    entries: Vec<(String, Range<usize>)>,
}

impl Generator {
    fn generate(seed: u64) -> Self {
        let is_json = seed.is_multiple_of(3);
        let text = if is_json { "{\"v\": 1, \"a\": " } else { "v: 1\na:" }.to_owned();
        let mut generator = Self { rng: Rng::with_seed(seed), is_json, text, entries: Vec::new() };
        generator.write_collection("/a", 1 + (seed % 4) as usize, is_json);
        generator.write_line_break(0);
        generator.text += if is_json { "}" } else { "z: 0" };
        generator
    }

    /// Appends a unique word to the text and returns it.
    fn write_unique_word(&mut self) -> String {
        let word = format!("w{}é", self.text.len());
        let quote = if self.is_json { "\"" } else { ["", "", "'", "\""][self.rng.usize(..4)] };
        self.text.extend([quote, &word, quote]);
        word
    }

    fn write_line_break(&mut self, indent: usize) {
        let marker = if self.is_json { "//" } else { "#" };
        for _ in 0..self.rng.usize(1..3) {
            let comment = format!(" {marker} note{}, [\n", self.text.len());
            self.text += if self.rng.bool() { &comment } else { "\n" };
        }
        self.text += &" ".repeat(indent);
    }

    fn write_collection(&mut self, pointer: &str, indent: usize, in_flow: bool) {
        let is_map = self.rng.bool();
        let is_flow = in_flow || self.rng.usize(..3) == 0;
        let is_expanded = !is_flow || self.rng.bool();
        if is_flow {
            self.text += if is_map { " {" } else { " [" };
        }
        for index in 0..self.rng.usize(1..5) {
            if is_flow && index > 0 {
                self.text += ", ";
            }
            if self.text.ends_with('-') && self.rng.bool() {
                self.text += " ";
            } else if is_expanded {
                self.write_line_break(indent);
            }
            let start = self.text.len();
            let key = if is_map { self.write_unique_word() } else { index.to_string() };
            self.text += if is_map {
                ":"
            } else if is_flow {
                ""
            } else {
                "-"
            };
            let pointer = format!("{pointer}/{key}");
            if indent < 7 && self.rng.bool() {
                self.write_collection(&pointer, indent + 2, is_flow);
            } else {
                self.text += " ";
                self.write_unique_word();
            }
            self.entries.push((pointer, start..self.text.len()));
        }
        if is_flow && is_expanded {
            self.text += if self.rng.bool() { "," } else { "" };
            self.write_line_break(indent);
        }
        if is_flow {
            self.text += if is_map { "}" } else { "]" };
        }
    }
}

fn random_value(rng: &mut Rng) -> Value {
    let pieces = [
        "a",
        "1",
        " ",
        ": ",
        " #",
        "'",
        "\"",
        "\\",
        "\n",
        ",",
        "}",
        "-",
        "*",
        "no",
        "\u{1f600}",
        "\u{85}",
    ];
    match rng.usize(..7) {
        0 => json!(f64::from(rng.u8(..)) / 4.0),
        1 => (0..rng.usize(..3)).map(|_| random_value(rng)).collect(),
        2 => (0..rng.usize(..4)).map(|key| (format!("k{key}"), random_value(rng))).collect(),
        3 => json!(rng.bool()),
        _ => json!((0..rng.usize(..4)).filter_map(|_| rng.choice(pieces)).collect::<String>()),
    }
}

#[derive(Clone, Copy, Debug)]
enum Edit {
    Set,
    Insert,
    Remove,
    Rename,
}

fn random_edit(rng: &mut Rng, root: &mut Value, pointer: &str) -> Edit {
    let (parent, key) = pointer.rsplit_once('/').unwrap();
    let value = random_value(rng);
    let name = format!("new{}", rng.u32(..));
    let edit = rng.choice([Edit::Set, Edit::Insert, Edit::Remove, Edit::Rename]).unwrap();
    match (edit, root.pointer_mut(parent).unwrap()) {
        (Edit::Insert, Value::Object(map)) => drop(map.insert(name, value)),
        (Edit::Insert, Value::Array(items)) => items.insert(rng.usize(..=items.len()), value),
        (Edit::Remove, Value::Object(map)) => drop(map.remove(key)),
        (Edit::Remove, Value::Array(items)) => drop(items.remove(key.parse().unwrap())),
        (Edit::Rename, Value::Object(map)) => {
            let value = map.remove(key).unwrap();
            map.insert(name, value);
        }
        _ => {
            *root.pointer_mut(pointer).unwrap() = value;
            return Edit::Set;
        }
    }
    edit
}

fn checked_update(text: &str, after: &Value) -> String {
    let edited = update_source(text, &Document::from_value(after.clone()).unwrap());
    let edited = edited.unwrap_or_else(|refusal| panic!("{refusal}\n{text}\n{after}"));
    assert!(super::approx_equal(document(&edited).value(), after), "{edited}");
    edited
}

fn is_subsequence(part: &str, whole: &str) -> bool {
    let mut whole = whole.chars();
    part.chars().all(|wanted| whole.any(|c| c == wanted))
}

fn any_edit_changes_only_its_own_part_of_the_text(sample: Sample) {
    for seed in sample.campaign(0..SEEDS) {
        let Generator { mut rng, text, entries, .. } = Generator::generate(seed);
        let (pointer, range) = rng.choice(entries).unwrap();
        let mut after = document(&text).value().clone();
        let edit = random_edit(&mut rng, &mut after, &pointer);
        let edited = checked_update(&text, &after);
        let mut head = &text[..range.start];
        // So do the comments above it, which go if it is removed, or is a list item that another replaces.
        while let Some((rest, last)) =
            head.trim_end_matches([' ', '-']).trim_end().rsplit_once('\n')
            && last.trim_start().starts_with(['#', '/'])
        {
            head = rest;
        }
        let tail = &text[range.end..];
        // A trailing comment belongs to the entry.
        let (rest_of_line, later_lines) = tail.split_once('\n').unwrap();
        let is_last_on_line = rest_of_line.trim_start_matches([',', ' ']).starts_with(['#', '/']);
        let untouched_suffix = if is_last_on_line { later_lines } else { tail };
        let is_local_change = match edit {
            Edit::Set => edited.starts_with(head) && edited.ends_with(untouched_suffix),
            Edit::Insert => is_subsequence(&text, &edited),
            Edit::Rename => {
                let name =
                    edited.split(['\'', '"', ':', ' ', '{']).find(|word| word.starts_with("new"));
                edited == text.replace(pointer.rsplit('/').next().unwrap(), name.unwrap())
            }
            Edit::Remove => {
                let preserved_text =
                    format!("{head}{untouched_suffix}").replace([',', ' ', '\n'], "");
                let remaining_text = [" {}", " []", "{}", "[]"]
                    .iter()
                    .fold(edited.clone(), |text, empty| text.replace(empty, ""));
                is_subsequence(&preserved_text, &edited) && is_subsequence(&remaining_text, &text)
            }
        };
        assert!(is_local_change, "seed {seed}: {edit:?} {pointer}\n{text}\n{edited}");
        let edited_crlf = checked_update(&text.replace('\n', "\r\n"), &after);
        assert_eq!(edited_crlf, edited.replace('\n', "\r\n"), "seed {seed}");
    }
}
property_test!(any_edit_changes_only_its_own_part_of_the_text);

fn random_pointer(rng: &mut Rng, value: &Value) -> Option<String> {
    let (key, child) = match value {
        Value::Object(map) => rng.choice(map).map(|(key, child)| (key.clone(), child))?,
        _ => rng
            .choice(value.as_array()?.iter().enumerate())
            .map(|(index, child)| (index.to_string(), child))?,
    };
    let rest = random_pointer(rng, child).filter(|_| rng.usize(..4) > 0);
    Some(format!("/{key}{}", rest.unwrap_or_default()))
}

fn series_of_edits_give_the_right_value_with_and_without_anchors(sample: Sample) {
    const TEXT: &str = "---\nv: 1\na: &a\n  p: &p 1\n  q: &q [1, *p]\nb: &b {<<: *a, r: 2}\nc:\n  <<: [*b, *a]\n  p: 3\n\
        d:\n- *a\n- <<: *b\n- &e\n  s: *q\n- |\n  text\n- ~\ne: *e\nf:\ng: [h: 1, !!str 2]\n# end\n";
    for seed in sample.campaign(0..SEEDS / 5) {
        let mut rng = Rng::with_seed(seed);
        let mut text = if rng.bool() { TEXT.to_owned() } else { Generator::generate(seed).text };
        let mut value = document(&text).value().clone();
        for _ in 0..8 {
            let pointer = random_pointer(&mut rng, &value).unwrap();
            if pointer != "/v" {
                random_edit(&mut rng, &mut value, &pointer);
            }
            if rng.bool() {
                text = checked_update(&text, &value);
            }
        }
    }
}
property_test!(series_of_edits_give_the_right_value_with_and_without_anchors);

#[test]
fn one_lab_can_be_edited_into_another() {
    for pair in presets::all().windows(2).step_by(50) {
        for text in [pair[0].text, &print_source(&pair[0].document())] {
            checked_update(text, pair[1].document().value());
        }
    }
}
