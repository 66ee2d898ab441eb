//! Fuzzes trace files: each is imported as a valid scenario, or rejected with a reason.

use std::sync::LazyLock;

use netsplit_base::params::Issues;
use netsplit_interop::system_import::{Importer, Model};

use crate::choices::Choices;
use crate::{fuzz, read_corpus, text_mutation};

static SEEDS: LazyLock<Vec<String>> = LazyLock::new(|| read_corpus("seeds/traces"));

fn generate(choices: &mut Choices<'_>) -> String {
    let seed = choices.pick(SEEDS.as_slice());
    text_mutation::mutate_text(seed, choices)
}

fn import(text: &str) -> Result<Model, Issues> {
    let mut importer = Importer::default();
    importer.add("file", text.as_bytes())?;
    importer.finish()
}

fn check_input(text: &str) {
    match import(text) {
        Ok(model) => assert!(model.document.scenario().is_ok()),
        Err(issues) => {
            // An issue at any other path would mean that the importer generated an invalid scenario.
            for issue in &issues.0 {
                assert!(["", "file"].contains(&issue.path.as_str()), "{issue:?}");
                assert!((1..1000).contains(&issue.problem.len()), "{issue:?}");
            }
        }
    }
}

#[test]
fn traces_are_refused_or_fitted() {
    fuzz(generate, check_input);
}

#[test]
fn every_seed_is_fitted() {
    for seed in SEEDS.iter() {
        assert_eq!(import(seed).unwrap().report.services.len(), 2, "{seed}");
    }
}
