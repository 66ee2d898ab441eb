//! Writes a poster (a placeholder image) for each `netsplit` block in Markdown files, into the runtime folder.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::CheckOutcome;
use netsplit_picture::poster::Poster;
use rayon::prelude::*;

use crate::arguments::{Render, run_limits};
use crate::markdown::{self, DocumentText, LoadedBlock, is_markdown};
use crate::progress::Progress;
use crate::report::counted;
use crate::{files, output, source};

pub(super) fn is_document(name: &str) -> bool {
    source::is_file(name) && is_markdown(name)
}

/// Writes two poster files for each block, and lists the poster's name in `index.json` so that the web page can find it. `heights.json` tells the page
/// the height that a design adds to its embed. The result is inconclusive if a poster cannot be drawn.
///
/// # Errors
/// The errors of the arguments and of all blocks, or if a file cannot be written.
pub(super) fn write_posters(args: &Render) -> Result<CheckOutcome, Issues> {
    let documents = [std::slice::from_ref(&args.selection.source), &args.documents].concat();
    let folder = runtime_folder(args, &documents).map_err(Issue::whole)?.join("posters");
    let texts: Result<Vec<_>, _> = documents.iter().map(|file| DocumentText::read(file)).collect();
    let blocks = markdown::load_blocks(&texts?)?.blocks;
    fs::create_dir_all(&folder).map_err(|cause| {
        Issue::whole(format!("--output: cannot create {}: {cause}", folder.display()))
    })?;
    let progress = Progress::bar("posters", blocks.len(), "blocks");
    let limits = run_limits();
    let draw_poster = |block: &LoadedBlock| {
        let mut block = block.resolved.clone();
        block.link.document = block.link.document.with_limits(limits);
        progress.run_step(|| Ok(Poster::of(&block)?.files_and_heights()?))
    };
    let posters: Vec<Result<_, Issues>> = blocks.par_iter().map(draw_poster).collect();
    drop(progress);
    let [index_path, heights_path] = ["index.json", "heights.json"].map(|name| folder.join(name));
    let mut names: BTreeSet<String> = read_list(&index_path);
    let mut heights: BTreeMap<String, [usize; 2]> = read_list(&heights_path);
    let mut written_count = 0;
    for (block, poster) in blocks.iter().zip(posters) {
        match poster {
            Ok((poster, extra_heights)) => {
                for (suffix, text) in poster {
                    files::write(&folder.join(format!("{}{suffix}", block.poster_name)), &text)?;
                }
                names.insert(block.poster_name.clone());
                heights.insert(block.poster_name.clone(), extra_heights);
                written_count += 1;
            }
            Err(issues) => {
                let line = block.resolved.cases.first().map_or(1, |case| case.line);
                output::print_note(&format!(
                    "{}:{line}: this block has no poster: {issues}",
                    block.file
                ));
            }
        }
    }
    files::write(&index_path, &serde_json::json!(names).to_string())?;
    files::write(&heights_path, &serde_json::json!(heights).to_string())?;
    output::print_note(&format!(
        "Wrote {} to {}.",
        counted(written_count, "poster"),
        folder.display()
    ));
    Ok(if written_count == blocks.len() { CheckOutcome::Yes } else { CheckOutcome::Undecided })
}

/// What an earlier command has listed, or nothing.
fn read_list<T: serde::de::DeserializeOwned + Default>(path: &Path) -> T {
    fs::read(path).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default()
}

fn runtime_folder<'a>(args: &'a Render, documents: &[String]) -> Result<&'a Path, String> {
    if let Some(name) = documents.iter().find(|name| !is_document(name)) {
        return Err(format!(
            "expected one scenario or only Markdown files, found {name} among several arguments"
        ));
    }
    if let Some(flag) = args.single_picture_flag() {
        return Err(format!(
            "{flag}: expected a scenario, found a Markdown file. A poster takes its settings from its block"
        ));
    }
    let folder = args.output.as_deref().filter(|path| path.as_os_str() != "-");
    folder.ok_or_else(|| "--output: expected the folder that has embed.js, found none".to_owned())
}
