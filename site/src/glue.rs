//! Short names for the functions of JavaScript that the program imports. Each has a hash in its name, in the program and in the script
//! around it, and hashes do not compress.

use walrus::{Import, Module};

/// The short name of an import, if it has one.
fn short(import: &Import) -> Option<String> {
    let is_hashed = import.name.starts_with("__wbg_");
    is_hashed.then(|| format!("_{}", import.id().index()))
}

/// The script without its lines of comment: `netsplit.d.ts` has them for those who call it.
fn without_comments(script: &str) -> String {
    let is_comment = |line: &str| {
        ["/**", "* ", "*\n", "*/", "// "]
            .iter()
            .any(|start| line.trim_start().starts_with(start))
    };
    script
        .split_inclusive('\n')
        .filter(|line| !is_comment(line))
        .collect()
}

/// Gives a program's imports their short names, and returns its script with the same names and without comments.
///
/// # Errors
/// A sentence, if the script does not offer an import in the usual way.
pub(crate) fn shorten(module: &mut Module, script: &str) -> Result<String, String> {
    let mut script = without_comments(script);
    for import in module.imports.iter_mut() {
        let Some(short) = short(import) else { continue };
        let key = format!(" {}:", import.name);
        if script.matches(&key).count() != 1 {
            return Err(format!("the script does not offer `{}` once", import.name));
        }
        script = script.replace(&key, &format!(" {short}:"));
        import.name = short;
    }
    Ok(script)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn program_and_script_agree_or_are_refused() {
        let mut module = Module::default();
        let ty = module.types.add(&[], &[]);
        let (_, import) = module.add_import_func("glue", "__wbg_now_f75317b2", ty);
        assert!(shorten(&mut module, "{ other: f }").is_err());
        let script = shorten(&mut module, "/**\n * Now.\n */\n{ __wbg_now_f75317b2: f }");
        assert_eq!(script.as_deref(), Ok("{ _0: f }"));
        assert_eq!(module.imports.get(import).name, "_0");
    }
}
