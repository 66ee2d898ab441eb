//! Generates the site's static pages and data, in the folder that Trunk has built.
//!
//! ```text
//! index.html            the first lab, pre-rendered for display before the WebAssembly loads
//! labs/index.json       the list of labs, for the gallery of the page
//! labs/index.html       the gallery as a static page
//! reference/            the scenario reference and its JSON Schema
//! glossary/             the glossary page, and its terms as JSON
//! labs/<id>.json        the scenario of a lab or a challenge, which the page fetches
//! labs/<id>.e<n>.json   an earlier revision of it, for links from engine n or older
//! labs/<id>.svg         its figure, for embeds and the gallery; also <id>.narrow.svg
//! labs/<id>.png         its link preview, in release builds
//! labs/<id>/index.html  the page of a lab
//! posters/<id>.svg      its moving poster; also <id>.narrow.svg
//! labs.json             every lab and revision, which netsplit.js loads at import
//! llms.txt              the scenario format on one page, for AI assistants
//! docs/                 the manual, rendered from docs/*.md
//! ```
//!
//! It also adds the navigation bar to the hand-written pages. `NETSPLIT_SITE_URL` is the public address for link previews.

mod cache;
mod curves;
mod gallery;
mod glossary;
mod lab;
mod manual;
mod markup;
mod page;
mod posters;
mod preview;
#[cfg(feature = "preview-images")]
mod preview_image;
mod progress;
mod reference;
mod search;

use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use lab::Lab;
use manual::Manual;
use netsplit_labs::presets;
use netsplit_scenario::scenario;
use preview::SiteUrl;

fn main() -> ExitCode {
    let arguments: Vec<_> = env::args().skip(1).collect();
    let outcome = match arguments.as_slice() {
        [command, folder] if command == "assets" => write_assets(Path::new(folder)),
        [command, folder, template] if command == "pages" => {
            write_pages(Path::new(folder), Path::new(template))
        }
        found => {
            Err(format!("expected `assets FOLDER` or `pages FOLDER TEMPLATE`, found {found:?}"))
        }
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            eprintln!("error: {problem}");
            ExitCode::FAILURE
        }
    }
}

/// Writes the files that take long and need no template, so that a build can make them while it compiles the page.
fn write_assets(folder: &Path) -> Result<(), String> {
    let labs_and_challenges = cache::load_labs()?;
    posters::write(&folder.join("posters"), &labs_and_challenges[..presets::all().len()])?;
    #[cfg(feature = "preview-images")]
    preview_image::write(&folder.join("labs"), &labs_and_challenges)?;
    curves::write_all(&folder.join("labs"))
}

fn write_pages(folder: &Path, template: &Path) -> Result<(), String> {
    let site = SiteUrl::from_environment()?;
    write_manual(&folder.join("docs"))?;
    let one_page = read_file(&manual::repository_root().join("docs/one-page.md"))?;
    write_file(&folder.join("llms.txt"), one_page)?;
    for name in ["api/", "check/", "validate/"] {
        let file = folder.join(name).join("index.html");
        write_file(&file, page::with_navigation(&read_file(&file)?, name)?)?;
    }
    write_file(&folder.join("glossary/index.html"), glossary::page()?)?;
    write_file(&folder.join("glossary/terms.json"), glossary::GLOSSARY_JSON)?;
    write_file(&folder.join("reference/index.html"), reference::page())?;
    write_file(&folder.join("reference/scenario.schema.json"), scenario::schema().to_string())?;
    write_labs(folder, template, &site)
}

fn write_manual(folder: &Path) -> Result<(), String> {
    let repository = manual::repository_root();
    let manual = Manual::read(&repository)?;
    for (path, html) in manual.rendered_pages().chain(manual::Manual::redirect_pages()) {
        write_file(&folder.join(path).join("index.html"), html)?;
    }
    for asset in manual.assets() {
        let bytes = fs::read(repository.join("docs").join(asset));
        write_file(&folder.join(asset), bytes.map_err(|cause| format!("docs/{asset}: {cause}"))?)?;
    }
    write_file(&folder.join("search.json"), serialize_json(&manual.search_index())?)
}

fn write_labs(folder: &Path, template: &Path, site: &SiteUrl) -> Result<(), String> {
    let labs_and_challenges = cache::load_labs()?;
    let (labs, challenges) = labs_and_challenges.split_at(presets::all().len());
    let index = folder.join("index.html");
    let template = page::mark_without_poster(&read_file(template)?, challenges);
    write_file(&index, page::render_home(&template, &labs[0], site)?)?;
    let bundle_path = folder.join("labs.json");
    let folder = folder.join("labs");
    let entry = |lab: &Lab| {
        let mut entry = serde_json::json!(lab.gallery_entry);
        entry["keywords"] = serde_json::json!(lab.scenario.story.keywords);
        if gallery::FEATURED_LABS.contains(&&*lab.gallery_entry.id) {
            entry["featured"] = true.into();
        }
        entry
    };
    let entries: Vec<_> = labs.iter().map(entry).collect();
    write_file(&folder.join("index.json"), serialize_json(&entries)?)?;
    write_file(&folder.join("index.html"), gallery::render_page(labs))?;
    write_file(&folder.join("search.json"), serialize_json(&gallery::search_index(labs))?)?;
    for lab in &labs_and_challenges {
        let file = |suffix: &str| folder.join(format!("{}{suffix}", lab.gallery_entry.id));
        write_file(&file(".json"), lab.scenario_json)?;
        write_file(&file(".svg"), lab.themed_svg(lab::WIDE_SIZE))?;
        write_file(&file(".narrow.svg"), lab.themed_svg(lab::NARROW_SIZE))?;
        write_file(&file("/index.html"), page::render_lab(&template, lab, site)?)?;
    }
    let mut revisions = Vec::new();
    for revision in presets::revisions() {
        let file = revision.file_name();
        let text = revision.text.ok_or(format!("{file} is not built in"))?;
        write_file(&folder.join(&file), text)?;
        revisions.push((file, text));
    }
    let texts: Vec<_> = labs.iter().map(|lab| (&lab.gallery_entry.id, lab.scenario_json)).collect();
    let catalog = serde_json::json!({ "labs": texts, "revisions": revisions });
    write_file(&bundle_path, catalog.to_string())
}

fn serialize_json(value: &impl serde::Serialize) -> Result<String, String> {
    serde_json::to_string(value).map_err(|cause| cause.to_string())
}

fn read_file(file: &Path) -> Result<String, String> {
    fs::read_to_string(file).map_err(|cause| format!("{}: {cause}", file.display()))
}

fn write_file(file: &Path, content: impl AsRef<[u8]>) -> Result<(), String> {
    let describe_error = |cause| format!("{}: {cause}", file.display());
    let folder = file.parent().unwrap_or(file);
    fs::create_dir_all(folder).map_err(describe_error)?;
    fs::write(file, content).map_err(describe_error)
}
