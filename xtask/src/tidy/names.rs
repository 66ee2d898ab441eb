//! Rejects vague names of files and modules.

use super::tokens::strip_prefix;
use super::{Finding, SourceFile};

const VAGUE_NAMES: [&str; 7] =
    ["util", "utils", "helper", "helpers", "common", "manager", "managers"];

const VAGUE_NAME_MESSAGE: &str = "is too vague: name the module after its concept";

/// Checks the file and folder names in a path.
pub(super) fn check_path(path: &str) -> Vec<Finding> {
    let mut parts = path.split('/').map(|part| part.split('.').next().unwrap_or(part));
    let vague_part = parts.find(|part| is_vague(part));
    let finding = |part| Finding {
        file: path.into(),
        line: 1,
        message: format!("`{part}` {VAGUE_NAME_MESSAGE}"),
    };
    vague_part.map(finding).into_iter().collect()
}

/// Checks the names of the modules that a file declares.
pub(super) fn check_modules(source: &SourceFile) -> Vec<Finding> {
    source.scan(&source.tokens, |tokens| {
        let module = &strip_prefix(tokens, &["mod"])?.first()?.text;
        is_vague(module).then(|| format!("`{module}` {VAGUE_NAME_MESSAGE}"))
    })
}

fn is_vague(name: &str) -> bool {
    name.split(['_', '-']).any(|word| VAGUE_NAMES.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_and_folders_are_named_after_concepts() {
        assert_eq!(check_path("core/src/luck/laws.rs"), []);
        assert_eq!(check_path("core/src/commonly.rs"), []);
        assert_eq!(check_path("core/src/utils/laws.rs").len(), 1);
        assert_eq!(check_path("web/src/state_manager.rs").len(), 1);
    }

    #[test]
    fn modules_are_named_after_concepts() {
        let findings = check_modules(&SourceFile::new(
            "a.rs",
            "mod laws;\npub(crate) mod test_helpers;\n// mod utils;\n",
        ));
        assert_eq!((findings.len(), findings[0].line), (1, 2));
    }
}
