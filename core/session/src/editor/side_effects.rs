//! Says what an edit did beyond what was asked, in the diagram's names.
//!
//! Changes of the nodes and calls are found by comparing the two designs. A step that changes any other setting unasked calls [`DraftDesign::report`].

use netsplit_base::params::{Issues, join_names};

use super::{DraftDesign, Edit, distinct};

type Route = (String, String);

impl DraftDesign {
    /// Tells the user of a change that they have not asked for. `sentence` names nodes by [`Self::node_label`].
    pub(super) fn report(&mut self, sentence: String) {
        if !self.reports.contains(&sentence) {
            self.reports.push(sentence);
        }
    }

    /// All sentences about this draft. `asked` is the edit, and `new` is the node that it was to add.
    pub(super) fn side_effects(
        &self,
        asked: &Edit,
        new: Option<&str>,
    ) -> Result<Vec<String>, Issues> {
        let before = Self::of(&self.original)?;
        let mut sentences = self.rewirings(&before, asked, new)?;
        let is_extra = |name: &&String| !before.has_node(name) && Some(name.as_str()) != new;
        let extras = self.node_names().filter(is_extra).filter(|_| new.is_some());
        sentences.extend(self.listed(extras).map(|labels| format!("Also added: {labels}.")));
        let [old_routes, routes] = [before.routes()?, self.routes()?];
        let is_called = |routes: &[Route], name: &str| routes.iter().any(|(_, to)| to == name);
        let is_orphan = |name: &&String| is_called(&old_routes, name) && !is_called(&routes, name);
        let orphans = self.listed(self.node_names().filter(is_orphan));
        sentences.extend(orphans.map(|labels| format!("No node calls {labels} now.")));
        sentences.extend_from_slice(&self.reports);
        if !self.dropped_items.is_empty() {
            let items = distinct(self.dropped_items.iter().cloned()).join("; ");
            sentences.push(format!("Also removed: {items}."));
        }
        Ok(sentences)
    }

    /// The calls that were redirected, added or removed unasked.
    fn rewirings(
        &self,
        before: &Self,
        asked: &Edit,
        new: Option<&str>,
    ) -> Result<Vec<String>, Issues> {
        let [old_routes, routes] = [before.routes()?, self.routes()?];
        let calls = |from: &str, to: &str| routes.iter().any(|(a, b)| a == from && b == to);
        let name = |(from, to): &Route| format!("{from}->{to}");
        let mut added: Vec<_> = routes.iter().filter(|route| !old_routes.contains(route)).collect();
        added.dedup();
        let mut removed: Vec<_> = old_routes.iter().filter(|old| !routes.contains(old)).collect();
        removed.dedup();
        // A node that is inserted into a call replaces that call.
        removed.retain(|(from, to)| !new.is_some_and(|new| calls(from, new) && calls(new, to)));
        let is_duplicate = matches!(asked, Edit::Duplicate(_));
        added.retain(|(from, to)| before.has_node(from) && (is_duplicate || before.has_node(to)));
        let mut sentences = Vec::new();
        for old in removed.into_iter().filter(|(from, _)| self.has_node(from)) {
            let call = before.node_label(&name(old));
            if let Some(index) = added.iter().position(|(from, _)| *from == old.0) {
                let callee = &added.remove(index).1;
                sentences.push(format!("The call {call} now goes to {}.", self.node_label(callee)));
                let bypassed = format!("{}->{callee}", old.1);
                let policies = before.value["calls"][&bypassed].as_object();
                if !self.has_node(&old.1) && policies.is_some_and(|policies| !policies.is_empty()) {
                    let bypassed = self.node_label(&bypassed);
                    sentences.push(format!("It does not take over the policies of {bypassed}."));
                }
            } else if self.has_node(&old.1) && *asked != Edit::Remove(name(old)) {
                sentences.push(format!("Also removed: the call {call}."));
            }
        }
        for route in added {
            if !matches!(asked, Edit::Connect { from, to } if (from, to) == (&route.0, &route.1)) {
                sentences.push(format!("Also added: the call {}.", self.node_label(&name(route))));
            }
        }
        Ok(sentences)
    }

    fn has_node(&self, name: &str) -> bool {
        self.value["nodes"].get(name).is_some()
    }

    fn node_names(&self) -> impl Iterator<Item = &String> {
        self.value["nodes"].as_object().into_iter().flat_map(serde_json::Map::keys)
    }

    /// The labels of these nodes, if there are any.
    fn listed<'a>(&self, names: impl Iterator<Item = &'a String>) -> Option<String> {
        let labels: Vec<_> = names.map(|name| self.node_label(name)).collect();
        (!labels.is_empty()).then(|| join_names(labels.iter().map(String::as_str)))
    }
}
