//! Writes what is known of the site before anybody visits it, into the folder of the site that Trunk has built.
//!
//! ```text
//! index.html            the first lab, told and drawn before the program is there
//! labs/index.json       the list of labs, for the gallery of the page
//! labs/index.html       the same, to be read without the program
//! reference/            all that a scenario may say: a page, and the schema for editors of JSON
//! glossary/             words of the field: a page, and the file that the page of the labs takes them from
//! labs/<id>.json        the scenario of a lab, which the page fetches
//! labs/<id>.e<n>.json   an earlier revision of it, for links from engine n or older
//! labs/<id>.svg         its diagram, for posts
//! labs/<id>/index.html  the page of a lab
//! labs.json             every lab and revision, which netsplit.js loads at import
//! ```

mod gallery;
mod glossary;
mod lab;
mod markup;
mod page;
mod reference;

use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use lab::Lab;
use netsplit_core::{presets, scenario};

fn main() -> ExitCode {
    let arguments: Vec<_> = env::args().skip(1).collect();
    let [folder] = arguments.as_slice() else {
        eprintln!("error: name the folder of the site");
        return ExitCode::FAILURE;
    };
    match write(Path::new(folder)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            eprintln!("error: {problem}");
            ExitCode::FAILURE
        }
    }
}

fn write(folder: &Path) -> Result<(), String> {
    let labs: Vec<Lab> = presets::all()
        .iter()
        .map(Lab::of)
        .collect::<Result<_, _>>()?;
    let index = folder.join("index.html");
    let template =
        fs::read_to_string(&index).map_err(|cause| format!("{}: {cause}", index.display()))?;
    let listed: Vec<_> = labs.iter().map(|lab| &lab.listed).collect();
    let list = serde_json::to_string(&listed).map_err(|cause| cause.to_string())?;
    save(&index, &page::first(&template, &labs[0])?)?;
    let words = folder.join("glossary");
    save(&words.join("index.html"), &glossary::page()?)?;
    save(&words.join("terms.json"), glossary::TEXT)?;
    let reference = folder.join("reference");
    save(&reference.join("index.html"), &reference::page())?;
    save(
        &reference.join("scenario.schema.json"),
        &scenario::schema().to_string(),
    )?;
    let bundle = folder.join("labs.json");
    let folder = folder.join("labs");
    save(&folder.join("index.json"), &list)?;
    save(&folder.join("index.html"), &gallery::page(&labs))?;
    for lab in &labs {
        let id = &lab.listed.id;
        save(&folder.join(format!("{id}.json")), lab.text)?;
        save(&folder.join(format!("{id}.svg")), &lab.figure())?;
        save(
            &folder.join(id).join("index.html"),
            &page::of(&template, lab)?,
        )?;
    }
    let mut revisions = Vec::new();
    for revision in presets::revisions() {
        let file = revision.file_name();
        let text = revision.text.ok_or(format!("{file} is not built in"))?;
        save(&folder.join(&file), text)?;
        revisions.push((file, text));
    }
    let texts: Vec<_> = labs.iter().map(|lab| (&lab.listed.id, lab.text)).collect();
    let all = serde_json::json!({ "labs": texts, "revisions": revisions });
    save(&bundle, &all.to_string())
}

fn save(file: &Path, text: &str) -> Result<(), String> {
    let said = |cause| format!("{}: {cause}", file.display());
    let folder = file.parent().unwrap_or(file);
    fs::create_dir_all(folder).map_err(said)?;
    fs::write(file, text).map_err(said)
}
