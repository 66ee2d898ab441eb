//! Faults that are aimed at one message, such as its loss.
//!
//! Such a fault is an ordinary fault with an exact time, so a link, a file and the CLI all give the page's run. Its name is a `MessageRef`, from
//! which every edit finds the message again and corrects the time. This works because the run before a fault is identical with and without it.

pub mod opening;
mod reference;
#[cfg(test)]
mod released_links;
#[cfg(test)]
mod tests;

use netsplit_analysis::experiment::store::RunStore;
use netsplit_base::params::Issues;
use netsplit_base::time::{Instant, Span};
use netsplit_replay::figures::drawing::Drawing;
use netsplit_replay::figures::message::Message;
use netsplit_scenario::scenario::{Document, read_json};
use serde_json::{Value, json};

use crate::session::EditCommand;
pub(crate) use reference::MessageRef;
use reference::TracedRun;

/// The key under which a new fault carries its message, until [`update`] has replaced it by a name.
const MESSAGE_KEY: &str = "message";

/// The key under which a new fault carries the faults of the run in which its message was seen.
const SEEN_KEY: &str = "seen_with";

/// The resolution of the time of a fault in a link, in nanoseconds.
const LINK_RESOLUTION: u64 = 1000;

/// When a fault starts, relative to its message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MessageTiming {
    /// As the message arrives, for a fault that loses only this message.
    Loss,
    /// While the message is in flight.
    BeforeArrival,
    /// Just before the message is sent.
    BeforeSending,
}

impl MessageTiming {
    const ALL: [Self; 3] = [Self::Loss, Self::BeforeArrival, Self::BeforeSending];

    /// The command that aims a fault, given as a JSON object without `at`, at a message of a drawing of the current run.
    pub fn aim(self, mut fault: Value, message: &Message, drawing: &Drawing) -> EditCommand {
        let [from, to] = message.ends;
        let diagram_focus = drawing.focus.filter(|_| !drawing.arrows.is_empty());
        let request = message.request.or(diagram_focus).and_then(|focus| focus.request);
        fault[MESSAGE_KEY] = json!([self as u32, from, to, message.arrives.0, request]);
        EditCommand::Intervene(fault.to_string(), self.start(message).as_secs())
    }

    fn start(self, message: &Message) -> Instant {
        match self {
            Self::Loss => message.loss().0,
            Self::BeforeArrival => message.stop(),
            Self::BeforeSending => Instant(message.sent.0.saturating_sub(LINK_RESOLUTION)),
        }
    }
}

/// Notes on a fault that is about to be aimed that its message is from the run with these faults, given as JSON. A part's slider may have changed
/// them since.
pub fn seen_with_faults(mut fault: Value, faults: &str) -> Value {
    fault[SEEN_KEY] = read_json(faults.as_bytes()).unwrap_or_default();
    fault
}

/// True for a fault that is aimed at a message.
pub fn is_message_fault(fault: &Value) -> bool {
    MessageRef::of(fault).is_some()
}

pub(crate) fn faults_of(document: &Document) -> &[Value] {
    document.get("faults").and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// Brings the message faults of an edited document up to date with its run. Returns false if there are none.
pub(crate) fn update(
    before: &Document,
    edited: &mut Document,
    seed: u32,
    store: &RunStore,
) -> Result<bool, Issues> {
    let is_aimed = |fault: &Value| is_message_fault(fault) || fault.get(MESSAGE_KEY).is_some();
    if !faults_of(edited).iter().any(is_aimed) {
        return Ok(false);
    }
    let mut faults = faults_of(edited).to_vec();
    for fault in &mut faults {
        if let Some(message) = take(fault, MESSAGE_KEY) {
            let mut seen = before.clone();
            if let Some(faults) =
                take(fault, SEEN_KEY).filter(|seen| *seen != before.value()["faults"])
            {
                seen.set("faults", faults)?;
            }
            if let Some(reference) = refer_to(&message, &seen, seed, store) {
                reference.write_to(fault);
            }
        } else if has_new_time(fault, before) {
            take(fault, "name");
        }
    }
    edited.set("faults", faults.clone().into())?;
    // The caller reports an invalid document.
    if let Some(retimed) = with_current_times(edited.clone(), Some(before), faults, seed, store) {
        *edited = retimed;
    }
    Ok(true)
}

fn take(fault: &mut Value, key: &str) -> Option<Value> {
    fault.as_object_mut()?.remove(key)
}

/// True if the edit has set the time of a message fault, which then no longer follows its message.
fn has_new_time(fault: &Value, before: &Document) -> bool {
    let is_moved = |old: &Value| old["name"] == fault["name"] && old["at"] != fault["at"];
    is_message_fault(fault) && faults_of(before).iter().any(is_moved)
}

/// The reference to the message that [`MessageTiming::aim`] has described; `None` if that message does not arrive.
fn refer_to(
    message: &Value,
    document: &Document,
    seed: u32,
    store: &RunStore,
) -> Option<MessageRef> {
    let number = |index: usize| message[index].as_u64();
    let timing = *MessageTiming::ALL.get(number(0)? as usize)?;
    let ends = [number(1)? as u32, number(2)? as u32];
    let request = number(4).map(|request| request as u32);
    let serials = faults_of(document).iter().filter_map(MessageRef::of).map(|other| other.serial);
    let serial = serials.max().map_or(0, |last| last.saturating_add(1));
    let (plan, recording) = store.recording(document, seed)?;
    let reference = TracedRun { plan, recording }.reference(ends, Instant(number(3)?), request)?;
    Some(MessageRef { timing, serial, ..reference })
}

/// Switches the message faults off, and then on again in the order of their messages, because each changes the run after it. A fault whose message is
/// not found stays off. `before` is the design before an edit.
fn with_current_times(
    mut document: Document,
    mut before: Option<&Document>,
    mut faults: Vec<Value>,
    seed: u32,
    store: &RunStore,
) -> Option<Document> {
    let mut pending = Vec::new();
    for (index, fault) in faults.iter_mut().enumerate() {
        let is_wanted = |reference: &MessageRef| reference.is_missing || fault["enabled"] != false;
        if let Some(reference) = MessageRef::of(fault).filter(is_wanted) {
            MessageRef { is_missing: true, ..reference }.write_to(fault);
            pending.push((index, reference));
        }
    }
    loop {
        document.set("faults", faults.clone().into()).ok()?;
        if pending.is_empty() {
            return Some(document);
        }
        let (plan, recording) = store.recording(&document, seed)?;
        let run = TracedRun { plan, recording };
        if let Some(before) = before.take().filter(|_| run.has_several_clients())
            && let Some((plan, recording)) = store.recording(before, seed)
        {
            let earlier = TracedRun { plan, recording };
            for (index, reference) in &mut pending {
                let was_there =
                    faults_of(before).iter().any(|old| MessageRef::of(old) == Some(*reference));
                if let Some(id) = reference.request.filter(|_| was_there) {
                    reference.request = run.renumbered(&earlier, id).or(Some(id));
                    MessageRef { is_missing: true, ..*reference }.write_to(&mut faults[*index]);
                }
            }
            document.set("faults", faults.clone().into()).ok()?;
        }
        let starts = pending.iter().enumerate().filter_map(|(position, (_, reference))| {
            Some((reference.timing.start(&run.message(reference)?), position))
        });
        let Some((start, position)) = starts.min() else {
            return Some(document);
        };
        let (index, reference) = pending.remove(position);
        MessageRef { is_missing: false, ..reference }.write_to(&mut faults[index]);
        faults[index]["at"] = Span(start.0).to_string().into();
    }
}
