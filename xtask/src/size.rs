//! Size of the site, uncompressed and compressed.

use crate::TaskResult;
use std::fs;
use std::path::Path;

/// Bytes that gzip adds to the compressed data.
const GZIP_OVERHEAD: usize = 18;

struct FileSize {
    name: String,
    raw_bytes: usize,
    gzip_bytes: usize,
    is_initial_load: bool,
}

/// The budget of the first paint in compressed bytes: a lab's page, its style sheets and `boot.js`.
const FIRST_PAINT_BUDGET: usize = 45_000;

/// Summarises the site's total size, the size of the files that the home page loads, and the largest first-paint download.
pub(crate) fn summary(site: &Path) -> TaskResult<String> {
    Ok(format_summary(&measure_site(site)?))
}

/// Fails if the first paint of any lab exceeds its budget. `tests/e2e/suites/visit.mjs` checks the download of a whole visit.
pub(crate) fn check_first_paint_budget(site: &Path) -> TaskResult {
    let files = measure_site(site)?;
    for page in files.iter().filter(|file| file.is_lab_page()) {
        let first_paint_bytes = first_paint_bytes(&files, page);
        check_budget(
            &format!("what {} paints first", page.name),
            first_paint_bytes,
            FIRST_PAINT_BUDGET,
        )?;
    }
    Ok(())
}

fn check_budget(subject: &str, bytes: usize, budget: usize) -> TaskResult {
    if bytes <= budget {
        return Ok(());
    }
    Err(format!(
        "{subject} weighs {bytes} bytes, allowed are {budget}: make it lighter, or raise \
         the budget in xtask/src/size.rs"
    ))
}

/// The compressed size of a page and the files that block its first paint.
fn first_paint_bytes(files: &[FileSize], page: &FileSize) -> usize {
    let blocking_files =
        files.iter().filter(|file| file.is_initial_load && file.blocks_first_paint());
    page.gzip_bytes + blocking_files.map(|file| file.gzip_bytes).sum::<usize>()
}

impl FileSize {
    /// True for a pre-rendered lab page.
    fn is_lab_page(&self) -> bool {
        let lab_path = self.name.strip_prefix("labs/");
        self.name == "index.html" || lab_path.is_some_and(|path| path.ends_with("/index.html"))
    }

    /// True for a file that blocks the first paint.
    fn blocks_first_paint(&self) -> bool {
        Path::new(&self.name).extension().is_some_and(|extension| extension == "css")
            || self.name == "boot.js"
    }
}

fn measure_site(site: &Path) -> TaskResult<Vec<FileSize>> {
    let mut files = Vec::new();
    let page = read(&site.join("index.html"))?;
    collect_sizes(site, site, &String::from_utf8_lossy(&page), &mut files)?;
    Ok(files)
}

fn collect_sizes(site: &Path, folder: &Path, page: &str, files: &mut Vec<FileSize>) -> TaskResult {
    let entries = fs::read_dir(folder)
        .map_err(|cause| format!("{} cannot be read: {cause}", folder.display()))?;
    for entry in entries.flatten() {
        let path = entry.path();
        if path.is_dir() {
            collect_sizes(site, &path, page, files)?;
        } else {
            files.push(measure_file(site, &path, page)?);
        }
    }
    Ok(())
}

fn measure_file(site: &Path, path: &Path, page: &str) -> TaskResult<FileSize> {
    let bytes = read(path)?;
    let name = path.strip_prefix(site).unwrap_or(path).to_string_lossy().replace('\\', "/");
    let gzip = miniz_oxide::deflate::compress_to_vec(&bytes, 9).len() + GZIP_OVERHEAD;
    let is_initial_load = is_loaded_by_page(&name, page);
    Ok(FileSize { name, raw_bytes: bytes.len(), gzip_bytes: gzip, is_initial_load })
}

/// True if opening the page loads a file: the page itself, files that it names, and the worker script.
fn is_loaded_by_page(name: &str, page: &str) -> bool {
    name == "index.html" || name == "worker-boot.js" || page.contains(&format!("\"./{name}\""))
}

fn read(path: &Path) -> TaskResult<Vec<u8>> {
    fs::read(path).map_err(|cause| format!("{} cannot be read: {cause}", path.display()))
}

fn format_summary(files: &[FileSize]) -> String {
    let total: usize = files.iter().map(|file| file.raw_bytes).sum();
    let home_bytes: usize =
        files.iter().filter(|file| file.is_initial_load).map(|file| file.gzip_bytes).sum();
    let pages = files.iter().filter(|file| file.is_lab_page());
    let max_first_paint = pages.map(|page| first_paint_bytes(files, page)).max();
    format!(
        "{} files, {:.1} MB. With gzip, the page and its engine are {:.2} MB, and a first paint needs at most {} kB.",
        files.len(),
        total as f64 / 1e6,
        home_bytes as f64 / 1e6,
        max_first_paint.unwrap_or_default().div_ceil(1000)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_initial_load_is_the_page_its_assets_and_the_worker() {
        let page = r#"<script src="./boot.js"></script><a href="./embed.html">"#;
        let loaded_files = ["index.html", "boot.js", "worker-boot.js"];
        assert!(loaded_files.into_iter().all(|name| is_loaded_by_page(name, page)));
        assert!(!is_loaded_by_page("labs/raft.html", page));
    }

    #[test]
    fn a_file_past_its_budget_is_refused() {
        assert_eq!(check_budget("it", 5, 5), Ok(()));
        let error = check_budget("it", 6, 5).unwrap_err();
        assert!(error.starts_with("it weighs 6 bytes, allowed are 5: "), "{error}");
    }

    #[test]
    fn the_home_page_size_counts_only_the_initial_load() {
        let file = |name: &str, is_initial_load| FileSize {
            name: name.into(),
            raw_bytes: 100_000,
            gzip_bytes: 40_000,
            is_initial_load,
        };
        let text = format_summary(&[
            file("index.html", true),
            file("boot.js", true),
            file("engine.wasm", true),
            file("labs/one/one.js", false),
        ]);
        assert_eq!(
            text,
            "4 files, 0.4 MB. With gzip, the page and its engine are 0.12 MB, and a first paint needs at most 80 kB."
        );
    }
}
