//! The lesson step that a link opens. `step` applies the step's settings, which the link's other settings override; `in-step` shows only the step's
//! text.

use netsplit_scenario::editing::changed;
use netsplit_scenario::scenario::Origin;
use netsplit_scenario::scenario::{Document, Try};

use super::Link;

/// The link parameter that opens a step without applying its settings.
pub(crate) const IN_STEP: &str = "in-step";

/// The link parameter that, set to 0, hides the step's written answer.
pub(crate) const ANSWER: &str = "answer";

/// The step that a link opens, with its index.
pub fn linked_step(link: &Link) -> Option<(u32, Try)> {
    let number = link.shown("step").or(link.shown(IN_STEP))?;
    let index = number.parse::<u32>().ok()?.checked_sub(1)?;
    let scenario = link.original.scenario().ok()?;
    Some((index, scenario.story.tries.0.get(index as usize)?.clone()))
}

impl Link {
    /// Reads the parameters of a query, on top of the settings of its `step` or `intro`.
    pub(super) fn apply_step_and_parameters(mut self, pairs: &[(String, String)]) -> Self {
        if let Some(page) = self.page_design(pairs) {
            self.document = page;
        }
        if pairs.iter().all(|(name, _)| name != "step") {
            return self.apply_parameters(pairs);
        }
        // A control may also be named `step`, which is known only after the link is parsed.
        let mut link = self.clone().apply_parameters(pairs);
        let Some((_, step)) = link.shown("step").and(linked_step(&link)) else {
            return link;
        };
        match changed(&self.original, &step.set) {
            Ok(_) if step.set.is_empty() => return link,
            // Links that the playground creates already list the step's settings. Applying them again would add or remove a fault twice.
            Ok(step_document)
                if link.problems.is_empty() && link.has_same_scenario(&step_document) => {}
            Ok(step_document) => {
                self.document = step_document;
                link = self.apply_parameters(pairs);
            }
            Err(issues) => link.problems.extend(issues.0),
        }
        Origin::of_mut(&mut link.original).applies_step = true;
        link
    }

    fn has_same_scenario(&self, document: &Document) -> bool {
        self.document.scenario() == document.scenario()
            && self.document.positions() == document.positions()
    }

    /// Prepares a link whose `step` was applied for encoding. The result has only `step` if the scenario still matches the step, and otherwise every
    /// setting plus `in-step`.
    pub(super) fn prepared_for_encoding(&self) -> Option<Self> {
        self.shown("step").filter(|_| Origin::of(&self.original).applies_step)?;
        let step_document = changed(&self.original, &linked_step(self)?.1.set).ok()?;
        let mut link = self.clone();
        Origin::of_mut(&mut link.original).applies_step = false;
        if self.has_same_scenario(&step_document) {
            link.document = self.original.clone();
        } else {
            link.view.retain(|(name, _)| name != IN_STEP);
            let (name, _) = link.view.iter_mut().find(|(name, _)| name == "step")?;
            IN_STEP.clone_into(name);
        }
        Some(link)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::presets;

    fn open_link(text: &str) -> Link {
        Link::follow(text).unwrap_or_else(|issues| panic!("{text}: {issues}"))
    }

    #[test]
    fn explicit_settings_override_the_step_and_survive_the_address() {
        let packed_address = Link::to(presets::first().document()).address();
        for (query, equivalent_query) in [
            ("step=1", "attempts=2"),
            ("step=1&rate=600/s", "attempts=2&rate=600/s"),
            ("attempts=3&step=1", "attempts=3"),
            ("step=1&attempts=1", "attempts=1"),
            ("in-step=1&rate=600/s", "rate=600/s"),
        ] {
            let expected = open_link(&format!("?lab=start&{equivalent_query}")).document;
            for base in ["?lab=start", &packed_address] {
                let link = open_link(&base.replacen('?', &format!("?{query}&"), 1));
                let reopened_link = open_link(&link.address());
                assert!(
                    link.has_same_scenario(&expected) && reopened_link.has_same_scenario(&expected),
                    "{query}"
                );
                assert_eq!(linked_step(&reopened_link).unwrap().0, 0, "{query}");
            }
        }
    }

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn every_step_is_applied_once_whether_or_not_the_link_spells_it_out() {
        for preset in presets::all() {
            let lab = open_link(&format!("?lab={}", preset.id));
            for (number, step) in (1..).zip(&lab.document.scenario().unwrap().story.tries.0) {
                let document = changed(&lab.original, &step.set).unwrap();
                let explicit_link = Link { document, ..lab.clone() };
                for address in [lab.address(), explicit_link.address()] {
                    let link = open_link(&address.replacen('?', &format!("?step={number}&"), 1));
                    assert!(
                        link.has_same_scenario(&explicit_link.document),
                        "{} {number}",
                        preset.id
                    );
                }
            }
        }
    }
}
