//! The top-level modules of `netsplit-scenario` follow the data flow: a module imports only from the layers below it.

use super::imports::{imports, module};
use super::{Finding, SourceFile};

/// The layers, from the bottom up.
const LAYERS: [&[&str]; 7] = [
    &["scenario", "censoring", "violations", "badge", "cause", "results", "sentence"],
    &["node_kinds", "stores", "policies"],
    &["planner"],
    &["assumptions"],
    &["evaluation"],
    &["runner"],
    &["editing", "challenge"],
];

/// Returns the layer index of an absolute module path. A pattern's `params` module is part of the scenario format, so it is in the bottom layer.
fn layer_index(path: &[String]) -> Option<usize> {
    let is_declaration = path.get(3).is_some_and(|word| word == "params");
    let module_layer = LAYERS
        .iter()
        .position(|layer| path.get(1).is_some_and(|word| layer.contains(&word.as_str())))?;
    Some(if is_declaration { 0 } else { module_layer })
}

pub(super) fn check_import_layers(source: &SourceFile) -> Vec<Finding> {
    let Some(importer) = module(&source.path) else {
        return Vec::new();
    };
    let Some(importer_layer) = layer_index(&importer[..2]) else {
        return vec![
            source.finding(1, "add this module to the layers in xtask/src/tidy/layers.rs"),
        ];
    };
    let paths = imports(&source.tokens, &importer).into_iter();
    let upward_imports = paths.filter(|path| layer_index(path) > Some(importer_layer));
    let message = |path: Vec<String>| {
        format!(
            "`{}` must not import `{}`: see core/scenario/src/lib.rs",
            importer[1],
            path[1..].join("::")
        )
    };
    upward_imports.map(|path| source.finding(1, message(path))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_import_from_a_higher_layer_is_reported() {
        for (file, text, count) in [
            ("scenario/node.rs", "use crate::{planner, runner};", 2),
            ("scenario/node.rs", "use crate::node_kinds::cache::params::Cache;", 0),
            ("scenario/node.rs", "fn f() { crate::node_kinds::of(node) }", 1),
            ("stores/mod.rs", "use crate::node_kinds::contract::Site;", 0),
            ("planner/mod.rs", "use super::runner;", 1),
            ("runner/mod.rs", "use crate::planner;", 0),
            ("unlisted.rs", "", 1),
        ] {
            let source = SourceFile::new(&format!("core/scenario/src/{file}"), text);
            assert_eq!(check_import_layers(&source).len(), count, "{file}: {text}");
        }
    }
}
