//! Draws the faults that a diagnosis has cleared quietly, in lanes and in a cluster.

use super::cursor::Cursor;
use super::drawing::{Drawing, Style};

pub(super) fn mute(cursor: &Cursor<'_>, drawing: &mut Drawing) {
    let highlight = cursor.highlight();
    if !highlight.faults.iter().any(|fault| fault.is_harmless) {
        return;
    }
    let now = cursor.at.as_secs();
    let is_muted = |id: &str, at: f64| {
        let mut processes = cursor.plan.shape.topology.processes.iter();
        let process = processes.position(|process| process.name == id);
        process.is_some_and(|process| highlight.mutes_process(process as u32, at))
    };
    for lane in &mut drawing.lanes {
        if is_muted(&lane.id, now) {
            lane.name.style = Style::Plain;
        }
        for bar in &mut lane.bars {
            if bar.outage.is_some_and(|start| is_muted(&lane.id, start.as_secs())) {
                bar.label.style = Style::Idle;
            }
        }
    }
    if !drawing.is_cluster {
        return;
    }
    for card in drawing.cards.iter_mut().filter(|card| is_muted(&card.id, now)) {
        card.name.style = Style::Plain;
        card.status.style = Style::Idle;
        if card.tag.style == Style::Bad {
            card.tag = card.status.clone();
        }
    }
    let mut links = (0..).zip(&cursor.conditions.links);
    if links.all(|(index, link)| !link.cut || highlight.mutes_links(&[index], now)) {
        mute_partition(drawing);
    }
}

/// Replaces the red line through a cluster by missing wires and a grey note.
fn mute_partition(drawing: &mut Drawing) {
    for wire in drawing.wires.iter_mut().filter(|wire| wire.label.style == Style::Bad) {
        wire.label.style = Style::Idle;
    }
    for card in &mut drawing.cards {
        card.side = 0;
        if std::mem::take(&mut card.is_cut_off)
            && let Some(note) = card.notes.get_mut(1)
        {
            *note = Style::Idle.label("cut off");
        }
    }
}
