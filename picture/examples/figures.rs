//! Prints an HTML sheet of one figure at several instants and in the sizes that the page and embeds use.
//!
//! `cargo run -p netsplit-picture --example figures -- SCENARIO.json FIGURE SECONDS,... [NAME=VALUE]...`

use std::error::Error;
use std::{env, fs};

use netsplit_base::time::Instant;
use netsplit_labs::link::DEFAULT_SEED;
use netsplit_picture::{STYLE, figure, svg};
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::{editing, runner};

/// The figure sizes on the page, in a wide embed and on a phone.
const SIZES: [(f64, f64); 3] = [(840.0, 380.0), (680.0, 220.0), (340.0, 260.0)];

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<_> = env::args().skip(1).collect();
    let [file, id, instants, settings @ ..] = arguments.as_slice() else {
        return Err("expected SCENARIO.json FIGURE SECONDS,... [NAME=VALUE]...".into());
    };
    let text = fs::read_to_string(file)?;
    let mut document = Document::parse(&text).map_err(|issues| issues.to_string())?;
    for setting in settings {
        let (name, value) = setting.split_once('=').ok_or("expected NAME=VALUE")?;
        editing::apply(&mut document, name, value).map_err(|issue| issue.to_string())?;
    }
    let run = runner::run(&document, DEFAULT_SEED).map_err(|issues| issues.to_string())?;
    let replay = Replay::new(run.plan, run.recording);
    println!("<!doctype html><meta charset=\"utf-8\"><style>{STYLE}");
    println!("body {{ background: var(--panel); color: var(--ink); font: 12px system-ui }}");
    println!("svg.p-scene {{ display: inline-block; margin: 4px; outline: 1px dotted }}</style>");
    for at in instants.split(',') {
        let snapshot = replay.figure(id, Instant::from_secs(at.parse()?));
        let snapshot = snapshot.ok_or_else(|| format!("expected one of {:?}", replay.figures()))?;
        eprintln!("{at} s: {}", snapshot.description);
        println!("<p>{at} s</p>");
        for (width, height) in SIZES {
            println!("{}", svg::to_text(&figure::draw(&snapshot, width, height)));
        }
    }
    Ok(())
}
