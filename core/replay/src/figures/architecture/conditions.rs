//! Writes each fault and slider of a design at its own part: in a replica's row, on a card, or at a wire.

use super::annotate::{Annotator, ReplicaState};
use crate::figures::design::{NodeDesign, Presence};
use crate::figures::drawing::{Card, Drawing, Label, Style, Tag};

fn append(list: &mut String, text: &str) {
    if !list.is_empty() {
        list.push_str(", ");
    }
    list.push_str(text);
}

impl Annotator<'_> {
    /// The fault of a process. Its text is empty if a slider states it.
    fn fault(&self, process: u32, state: &ReplicaState) -> Label {
        let name = &self.topology.processes[process as usize].name;
        if state.health.is_cut_off && !state.health.is_down {
            Style::Bad.label("cut off")
        } else if state.is_flaky
            && self.tags.iter().any(|tag| tag.has_errors && tag.touches(&[name]))
        {
            Style::Waiting.label("")
        } else {
            state.fault.clone()
        }
    }

    /// Gives each row the state of its process. The card states the faults of the processes without a row.
    pub(super) fn add_faults(&self, card: &mut Card, processes: &[u32]) {
        let node = &self.topology.nodes[card.node as usize];
        let design = &mut card.design;
        for (replica, &process) in design.replicas.iter_mut().zip(processes) {
            let Some(state) = (self.state_of)(process) else {
                replica.presence = Presence::Absent;
                continue;
            };
            replica.state = self.fault(process, &state);
            if state.health.is_down {
                replica.presence = Presence::Down;
            } else if node.member_processes().contains(&process) {
                replica.leads = Some(state.health.leads);
            }
        }
        if design.is_crowded {
            summarise_faults(design);
        }
        let known = node
            .processes()
            .take_while(|process| (*process as usize) < self.topology.processes.len());
        for process in known.skip(processes.len()) {
            let fault = (self.state_of)(process).map(|state| self.fault(process, &state));
            if let Some(mut fault) = fault.filter(|fault| !fault.text.is_empty()) {
                if !node.member_processes().contains(&process) {
                    fault.text = format!("{} {}", node.auxiliaries.role, fault.text);
                }
                design.conditions.push(fault);
            }
        }
        let mut members = node.member_processes().filter_map(self.state_of).peekable();
        card.is_down = members.peek().is_some() && members.all(|state| state.health.is_down);
        if card.is_down {
            let has_failed = node
                .member_processes()
                .filter_map(self.state_of)
                .any(|state| state.health.has_failed());
            card.status.style = if has_failed { Style::Bad } else { Style::Idle };
        }
    }

    /// Writes the values of the sliders.
    pub(super) fn add_sliders(&self, drawing: &mut Drawing) {
        for tag in self.tags {
            let mut is_on_wire = false;
            for wire in &mut drawing.wires {
                let ids = wire.ends.map(|card| drawing.cards[card as usize].id.as_str());
                if tag.touches(&ids) {
                    let mut values = tag.values.clone();
                    if let Some(first) = values.first_mut().filter(|_| !tag.covers(&ids)) {
                        *first = format!("{}: {first}", tag.part);
                    }
                    wire.design.conditions.extend(values);
                    is_on_wire = true;
                }
            }
            let card = drawing.cards.iter_mut().find(|card| tag.has_end(&card.id));
            if let Some(card) = card.filter(|_| !is_on_wire) {
                add_to_card(card, tag);
            }
        }
    }
}

fn add_to_card(card: &mut Card, tag: &Tag) {
    let NodeDesign { replicas, links, conditions, is_crowded, .. } = &mut card.design;
    if tag.covers(&[&card.id]) || replicas.is_empty() && tag.touches(&[&card.id]) {
        return conditions.push(Style::Waiting.label(tag.text()));
    }
    if let Some(replica) = replicas.iter_mut().find(|replica| tag.covers(&[&replica.id])) {
        replica.state.style = replica.state.style.or(Style::Waiting);
        if !*is_crowded {
            return append(&mut replica.state.text, &tag.text());
        }
    }
    // A link stands for all replicas of its two regions.
    let is_alone = |end: &u32| {
        replicas.iter().filter(|other| other.band == replicas[*end as usize].band).count() == 1
    };
    let mut covered = links.iter_mut().filter(|link| {
        link.ends.iter().all(is_alone)
            && tag.covers(&link.ends.map(|end| replicas[end as usize].id.as_str()))
    });
    match (covered.next(), covered.next()) {
        (Some(link), None) => append(&mut link.condition, &tag.text()),
        _ => conditions.push(Style::Waiting.label(tag.full_text())),
    }
}

/// Gives each kind of fault among many replicas one row.
pub(in crate::figures) fn summarise_faults(design: &mut NodeDesign) {
    let replicas = &mut design.replicas;
    let total = replicas.iter().filter(|replica| replica.presence != Presence::Absent).count();
    while let Some(first) = replicas.iter().find(|replica| !replica.state.text.is_empty()).cloned()
    {
        let mut count = 0;
        for replica in replicas.iter_mut().filter(|replica| replica.state == first.state) {
            replica.state.text.clear();
            count += 1;
        }
        let subject = if count == 1 { first.name } else { format!("{count} of {total}") };
        design.conditions.push(first.state.style.label(format!("{subject}: {}", first.state.text)));
    }
}
