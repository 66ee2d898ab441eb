//! Fuzzes product configurations: each is imported as valid call policies, or rejected with a reason.

use std::sync::LazyLock;

use netsplit_base::params::{Field, Issues, Path};
use netsplit_formats::input::InputError;
use netsplit_interop::config_import::{Import, ImportFormat, ImportOptions, import_with};
use netsplit_scenario::scenario::Call;

use crate::choices::Choices;
use crate::{check_refusal, fuzz, read_corpus, replay_regressions, text_mutation};

static SEEDS: LazyLock<Vec<String>> = LazyLock::new(|| read_corpus("seeds/configurations"));

fn generate(choices: &mut Choices<'_>) -> String {
    let seed = choices.pick(SEEDS.as_slice());
    text_mutation::mutate_text(seed, choices)
}

/// Imports a text. Whenever the importer asks for an option, retries with the first value offered.
fn import_with_first_options(
    text: &str,
    format: Option<ImportFormat>,
) -> Result<Import, InputError> {
    let mut options = ImportOptions::default();
    options.format = format;
    loop {
        let refusal = match import_with(text, &options) {
            Ok(import) => return Ok(import),
            Err(refusal) => refusal,
        };
        let Some(choice) = &refusal.choice else {
            return Err(refusal);
        };
        let option = match choice.option {
            "route" => &mut options.route,
            "method" => &mut options.method,
            "profile" => &mut options.profile,
            // No need to choose a format here, because `check_input` tries them all.
            "as" => return Err(refusal),
            other => panic!("`netsplit import` has no option {other}"),
        };
        if option.is_some() || choice.values.is_empty() {
            return Err(refusal);
        }
        *option = choice.values.first().cloned();
    }
}

fn check_input(text: &str) {
    let formats = ImportFormat::all().into_iter().map(|(_, format)| Some(format));
    for format in formats.chain([None]) {
        match import_with_first_options(text, format) {
            Ok(import) => check_import(&import),
            Err(refusal) => check_refusal(&refusal),
        }
    }
}

fn check_import(import: &Import) {
    for policies in import.policies.values() {
        let mut issues = Issues::default();
        let _ = Call::read(policies, &Path::root(), &mut issues);
        assert!(issues.is_empty(), "a scenario refuses {policies}: {issues}");
    }
    if let Err(refusal) = import.settings_for("shop->cart") {
        check_refusal(&refusal);
    }
}

#[test]
fn configurations_are_refused_or_read() {
    fuzz(generate, check_input);
}

#[test]
fn every_seed_is_detected_and_read() {
    for seed in SEEDS.iter() {
        assert_eq!(import_with_first_options(seed, None).err(), None, "{seed}");
    }
}

#[test]
fn configuration_regressions_pass() {
    replay_regressions("configurations", check_input);
}
