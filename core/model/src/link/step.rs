//! The step of a link. `step` supplies settings, which the link's other settings override; `in-step` supplies only the text.

use netsplit_scenario::internal::Origin;

use super::Link;
use crate::scenario::{Document, Try, changed};

/// The link parameter that opens a step without applying its settings.
pub const IN_STEP: &str = "in-step";

/// The step that a link opens, with its index.
pub fn linked_step(link: &Link) -> Option<(u32, Try)> {
    let number = link.shown("step").or(link.shown(IN_STEP))?;
    let index = number.parse::<u32>().ok()?.checked_sub(1)?;
    let scenario = link.original.scenario().ok()?;
    Some((index, scenario.story.tries.0.get(index as usize)?.clone()))
}

impl Link {
    /// Reads the parameters of a query, on top of the settings of its `step`.
    pub(super) fn resolve(mut self, pairs: &[(String, String)]) -> Self {
        if pairs.iter().all(|(name, _)| name != "step") {
            return self.read_all(pairs);
        }
        // A control may also be named `step`, which is known only after the link is parsed.
        let mut link = self.clone().read_all(pairs);
        let Some((_, step)) = link.shown("step").and(linked_step(&link)) else {
            return link;
        };
        match changed(&self.original, &step.set) {
            Ok(_) if step.set.is_empty() => return link,
            // The page's links spell out the step's settings. Applied twice, they would add or remove a fault twice.
            Ok(stepped) if link.problems.is_empty() && link.runs(&stepped) => {}
            Ok(stepped) => {
                self.document = stepped;
                link = self.read_all(pairs);
            }
            Err(issues) => link.problems.extend(issues.0),
        }
        Origin::of_mut(&mut link.original).applies_step = true;
        link
    }

    fn runs(&self, document: &Document) -> bool {
        self.document.scenario() == document.scenario()
            && self.document.positions() == document.positions()
    }

    /// The form in which a link with an applied `step` is written: only `step`, or else every setting plus `in-step`.
    pub(super) fn unresolved(&self) -> Option<Self> {
        self.shown("step")
            .filter(|_| Origin::of(&self.original).applies_step)?;
        let stepped = changed(&self.original, &linked_step(self)?.1.set).ok()?;
        let mut link = self.clone();
        Origin::of_mut(&mut link.original).applies_step = false;
        if self.runs(&stepped) {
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

    fn follow(text: &str) -> Link {
        Link::follow(text).unwrap_or_else(|issues| panic!("{text}: {issues}"))
    }

    #[test]
    fn explicit_settings_override_the_step_and_survive_the_address() {
        let whole = Link::to(presets::first().document()).address();
        for (query, meaning) in [
            ("step=1", "attempts=2"),
            ("step=1&rate=600/s", "attempts=2&rate=600/s"),
            ("attempts=3&step=1", "attempts=3"),
            ("step=1&attempts=1", "attempts=1"),
            ("in-step=1&rate=600/s", "rate=600/s"),
        ] {
            let expected = follow(&format!("?lab=start&{meaning}")).document;
            for base in ["?lab=start", &whole] {
                let link = follow(&base.replacen('?', &format!("?{query}&"), 1));
                let again = follow(&link.address());
                assert!(link.runs(&expected) && again.runs(&expected), "{query}");
                assert_eq!(linked_step(&again).unwrap().0, 0, "{query}");
            }
        }
    }

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn every_step_is_applied_once_whether_or_not_the_link_spells_it_out() {
        for preset in presets::all() {
            let lab = follow(&format!("?lab={}", preset.id));
            for (number, step) in (1..).zip(&lab.document.scenario().unwrap().story.tries.0) {
                let document = changed(&lab.original, &step.set).unwrap();
                let spelled = Link {
                    document,
                    ..lab.clone()
                };
                for address in [lab.address(), spelled.address()] {
                    let link = follow(&address.replacen('?', &format!("?step={number}&"), 1));
                    assert!(link.runs(&spelled.document), "{} {number}", preset.id);
                }
            }
        }
    }
}
