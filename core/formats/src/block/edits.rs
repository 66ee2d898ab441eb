//! The keys that change a block's scenario: `without_faults`, `set` and `faults`.

use netsplit_base::params::{Issue, Issues, Path};
use netsplit_base::sort;
use netsplit_labs::link::changes::{Changes, with_sorted_sliders, without_faults};
use netsplit_scenario::editing::parts::slider_settings;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::part_slider::fault_values;
use netsplit_scenario::scenario::{Document, differences};

use super::keys::{Keys, check_length};
use super::race::as_settings;
use super::resolve::with_settings;

pub(super) fn of_keys(keys: &Keys) -> Changes {
    Changes {
        removed: keys.without_faults.clone(),
        settings: as_settings(&keys.set),
        added: keys.faults.clone(),
    }
}

/// Applies the changes to a copy of `original`. Each issue has the path of the block's key.
pub(super) fn apply(original: &Document, changes: &Changes) -> Result<Document, Issues> {
    let root = Path::root();
    let base = without_faults(original, &changes.removed)
        .map_err(|problem| Issue::new("without_faults", problem))?;
    let mut document = with_settings(&base, &changes.settings, &root.child("set"))?;
    check_length(changes.added.len(), &root.child("faults"))?;
    for (index, fault) in changes.added.iter().enumerate() {
        let own_path = format!("faults.{}", fault_values(&document).len());
        document.intervene(fault.clone());
        runner::plan(&document).map_err(|mut issues| {
            for issue in &mut issues.0 {
                let key = issue.path.strip_prefix(&own_path).map(str::to_owned);
                if key.is_none() {
                    issue.problem = issue.to_string();
                }
                issue.path = format!("faults.{index}{}", key.unwrap_or_default());
            }
            issues
        })?;
    }
    Ok(document)
}

/// The changes that a block needs to turn `original` into `document`; `None` if its keys cannot express them.
pub(super) fn between(original: &Document, document: &Document) -> Option<Changes> {
    let Changes { removed, settings, added: faults } = Changes::between(original, document)?;
    let mut sliders = Vec::new();
    let mut added = Vec::new();
    for (fault, setting) in faults.iter().zip(slider_settings(&faults, document)) {
        // `set` precedes `faults`, and the digest of a run depends on the index of each timed fault.
        match setting.filter(|_| added.is_empty()) {
            Some(setting) => sliders.push(setting),
            None => added.push(fault.clone()),
        }
    }
    let target = with_sorted_sliders(document).scenario().ok()?;
    let confirmed = |mut settings: Vec<(String, String)>| {
        settings.extend_from_slice(&sliders);
        sort::by_key(&mut settings, |(name, _)| name.clone());
        let changes = Changes { removed: removed.clone(), settings, added: added.clone() };
        let rebuilt = with_sorted_sliders(&apply(original, &changes).ok()?);
        (rebuilt.scenario().ok()? == target && rebuilt.positions() == document.positions())
            .then_some(changes)
    };
    // `set` applies in alphabetical order, in which a choice may overwrite a slider. Paths do not overlap.
    confirmed(settings).or_else(|| {
        let with_faults = Changes { removed: removed.clone(), settings: Vec::new(), added: faults };
        confirmed(differences(&apply(original, &with_faults).ok()?, document)?)
    })
}
