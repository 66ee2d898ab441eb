//! Parses the output of `nginx -T`, which lists the main file and then each included file. A comment with the path precedes each file.

use glob::Pattern;
use netsplit_base::params::shorten;
use netsplit_formats::input::InputError;

use super::syntax;
use crate::config_import::directive::Directive;
use crate::config_import::fields::Notes;

/// Maximum nesting of blocks and includes together.
const MAX_DEPTH: usize = 48;

/// Maximum size of the text that all includes expand to, in bytes.
const MAX_EXPANDED_BYTES: usize = 8_000_000;

/// Limits the work of matching `include` directives against file paths, measured in bytes compared.
const MAX_COMPARED_BYTES: usize = 200_000_000;

/// Maximum length of a path with wildcards.
const MAX_PATTERN_LENGTH: usize = 255;

struct DumpedFile<'a> {
    path: &'a str,
    byte_count: usize,
    directives: Vec<Directive>,
    is_included: bool,
}

#[derive(Default)]
struct Dump<'a> {
    files: Vec<DumpedFile<'a>>,
    /// The directory of the main file, against which relative paths are resolved.
    base_directory: &'a str,
    expanded_bytes: usize,
    compared_bytes: usize,
}

/// Parses the text into directives. In a dump, each `include` is replaced by the directives of the included files.
pub(super) fn parse(text: &str, notes: &Notes) -> Result<Vec<Directive>, InputError> {
    let mut dump = Dump { files: split_into_files(text)?, ..Dump::default() };
    let mut directives = Vec::new();
    for index in 0..dump.files.len() {
        let file = &dump.files[index];
        if file.is_included || file.directives.is_empty() {
            continue;
        }
        if directives.is_empty() {
            dump.base_directory = file.path.trim_end_matches(|c| c != '/');
        } else {
            notes.add(
                &shorten(file.path),
                "no include names this file, so it is read at the top level",
            );
        }
        directives.extend(dump.expand_includes(file.directives.clone(), 0)?);
    }
    Ok(directives)
}

/// Splits a dump into files. The first entry holds any text before the first file header.
fn split_into_files(text: &str) -> Result<Vec<DumpedFile<'_>>, InputError> {
    let mut parts = vec![("", 1, String::new())];
    for (line, line_number) in text.lines().zip(1..) {
        let header = line.trim().strip_prefix("# configuration file ");
        if let Some(path) = header.and_then(|rest| rest.strip_suffix(':')) {
            parts.push((path, line_number + 1, String::new()));
        } else if let Some((_, _, body)) = parts.last_mut() {
            // Output copied from a terminal also contains nginx's messages on standard error; skip those lines.
            body.extend([if line.starts_with("nginx: ") { "" } else { line }, "\n"]);
        }
    }
    let is_dump = parts.len() > 1;
    let files = parts.into_iter().map(|(path, line, body)| {
        let directives = match syntax::parse(&body, line) {
            // A prompt or log lines may precede the first file.
            Err(_) if is_dump && line == 1 && !body.contains('{') => Vec::new(),
            parsed => parsed?,
        };
        Ok(DumpedFile { path, byte_count: body.len(), directives, is_included: false })
    });
    files.collect()
}

impl Dump<'_> {
    fn expand_includes(
        &mut self,
        block: Vec<Directive>,
        depth: usize,
    ) -> Result<Vec<Directive>, InputError> {
        let mut expanded = Vec::new();
        for mut directive in block {
            let position = directive.position;
            if depth > MAX_DEPTH {
                let expected = format!("at most {MAX_DEPTH} nested blocks and includes");
                return Err(
                    position.syntax_error(&expected, "more; check whether a file includes itself")
                );
            }
            if self.expanded_bytes > MAX_EXPANDED_BYTES || self.compared_bytes > MAX_COMPARED_BYTES
            {
                return Err(position.syntax_error(
                    "a smaller configuration",
                    "too many includes; import a part of the file",
                ));
            }
            let Some(files) = self.included_file_indices(&directive) else {
                directive.block = self.expand_includes(directive.block, depth + 1)?;
                expanded.push(directive);
                continue;
            };
            for index in files {
                self.files[index].is_included = true;
                self.expanded_bytes += self.files[index].byte_count;
                expanded
                    .extend(self.expand_includes(self.files[index].directives.clone(), depth + 1)?);
            }
        }
        Ok(expanded)
    }

    /// The indices of the files that an `include` names, or `None` if the input lacks them. A wildcard may yield an empty list.
    fn included_file_indices(&mut self, directive: &Directive) -> Option<Vec<usize>> {
        if directive.name != "include" || self.files.len() == 1 {
            return None;
        }
        let name = directive.arg(0);
        let path = [if name.starts_with('/') { "" } else { self.base_directory }, name].concat();
        self.compared_bytes += self.files.len() + path.len();
        if !name.contains(['*', '?', '[']) {
            return Some(vec![self.files.iter().position(|file| file.path == path)?]);
        }
        self.compared_bytes += self.files.iter().map(|file| file.path.len()).sum::<usize>();
        let pattern = Pattern::new(&path).ok().filter(|_| path.len() <= MAX_PATTERN_LENGTH)?;
        // `require_literal_separator` would make backtracking exponential, so the separators are counted instead.
        let separator_count = path.matches('/').count();
        let is_match = |candidate: &str| {
            candidate.matches('/').count() == separator_count && pattern.matches(candidate)
        };
        Some((1..self.files.len()).filter(|index| is_match(self.files[*index].path)).collect())
    }
}
