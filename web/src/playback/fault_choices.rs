//! The fault menu's choices that depend on the run: losing a message, crashing its receiver, partitioning a pair of replicas, and ending a fault.

use netsplit_base::status::Status;
use netsplit_base::time::Span;
use netsplit_replay::figures::drawing::{self, Drawing};
use netsplit_replay::figures::message::{Delivery, Message};
use netsplit_session::message_fault::{MessageTiming, seen_with_faults};
use netsplit_session::session::EditCommand;
use serde_json::{Value, json};

use super::fault_menu::DisplayedRun;
use crate::store::{FaultList, Intervention};

/// The maximum number of buttons in a row.
const MAX_BUTTONS: usize = 6;

/// A row of the menu: a leading label, buttons and a trailing note.
#[derive(Default)]
pub(super) struct MenuRow {
    pub lead: &'static str,
    pub buttons: Vec<(String, Intervention)>,
    pub note: String,
}

impl MenuRow {
    fn with_one_button(label: &str, intervention: Intervention, note: &str) -> Self {
        Self { lead: "", buttons: vec![(label.to_owned(), intervention)], note: note.to_owned() }
    }
}

/// An intervention that aims `fault` at `message`, and moves the cursor to an instant at which the message is in flight.
fn message_intervention(
    run: &DisplayedRun,
    (message, drawing): (&Message, &Drawing),
    fault: &Value,
    timing: MessageTiming,
) -> Intervention {
    Intervention {
        edit: timing.aim(seen_with_faults(fault.clone(), &run.design.fault_list), message, drawing),
        cursor: message.stop().as_secs(),
        request_to_trace: message.request,
    }
}

fn partition_fault(from: &[&str], to: &[&str], duration: Option<&str>) -> Value {
    json!({ "fault": "cut", "lasts": duration, "from": from, "to": to })
}

/// The menu rows for a message. `crash` is the fault that crashes the receiver; it is `None` if the receiver is a client.
pub(super) fn message_rows(
    run: &DisplayedRun,
    message: &Message,
    crash: Option<&Value>,
    duration: Option<&str>,
) -> Vec<MenuRow> {
    let Some(drawing) = run.figure.as_deref().map(drawing::of) else {
        return Vec::new();
    };
    let [from, to] = message.ends.map(|process| run.process_name(process));
    let (_, length) = message.loss();
    let mut loss = partition_fault(&[from], &[to], Some(&length.to_string()));
    loss["one_way"] = true.into();
    let loss_row = |note| {
        MenuRow::with_one_button(
            "Lose this message",
            message_intervention(run, (message, drawing), &loss, MessageTiming::Loss),
            note,
        )
    };
    let mut rows = vec![match message.delivery {
        Delivery::Datagram => loss_row("It never arrives."),
        Delivery::Stream => loss_row("TCP resends it, so it is only delayed."),
        Delivery::Replication => loss_row("The connection breaks and reopens."),
        Delivery::Lost => MenuRow { lead: "This message does not arrive.", ..MenuRow::default() },
        Delivery::Untraced => MenuRow::default(),
    }];
    let label = format!("Crash {}", message.labels[1]);
    let before_arrival = |fault: &Value| {
        message_intervention(run, (message, drawing), fault, MessageTiming::BeforeArrival)
    };
    rows.extend(
        crash.map(|crash| {
            MenuRow::with_one_button(&label, before_arrival(crash), "before it arrives")
        }),
    );
    if from != to {
        let fault = partition_fault(&[from], &[to], duration);
        rows.push(MenuRow::with_one_button(
            "Partition",
            before_arrival(&fault),
            "cuts this link both ways",
        ));
    }
    rows
}

/// Buttons that crash a process just before it receives a message or sends a reaction: one button for the first message of each kind in the sequence diagram.
pub(super) fn timed_crash_row(run: &DisplayedRun, part: &str, crash: &Value) -> Option<MenuRow> {
    let mut row = MenuRow { lead: "Crash just before it", ..MenuRow::default() };
    let drawing = drawing::of(run.figure.as_ref()?);
    for message in drawing.arrows.iter().filter_map(|arrow| arrow.message.as_ref()) {
        let [from, to] = message.ends.map(|process| run.process_name(process));
        let (verb, timing) = if to == part && message.delivery != Delivery::Lost {
            ("receives", MessageTiming::BeforeArrival)
        } else if from == part && !row.buttons.is_empty() {
            ("sends", MessageTiming::BeforeSending)
        } else {
            continue;
        };
        let label = format!("{verb} \u{201c}{}\u{201d}", message.name);
        if row.buttons.len() < MAX_BUTTONS && row.buttons.iter().all(|(other, _)| *other != label) {
            row.buttons.push((label, message_intervention(run, (message, drawing), crash, timing)));
        }
    }
    (!row.buttons.is_empty()).then_some(row)
}

/// Buttons that each partition a replica and one of its peers from the other replicas. Clients still reach both sides.
pub(super) fn pair_partition_row(
    run: &DisplayedRun,
    part: &str,
    duration: Option<&str>,
) -> Option<MenuRow> {
    let topology = &run.summary.topology;
    let mut peers = Vec::new();
    let mut labels = Vec::new();
    for link in &topology.links {
        let peer = run.process_name(link.to);
        let is_peer = topology.routes[link.route as usize].is_between_peers()
            && run.process_name(link.from) == part
            && peer != part;
        if is_peer && !peers.contains(&peer) {
            peers.push(peer);
            labels.push(topology.processes[link.to as usize].label.clone());
        }
    }
    let button = |(index, label): (usize, String)| {
        let mut other_peers = peers.clone();
        let pair = [part, other_peers.remove(index)];
        let fault = partition_fault(&pair, &other_peers, duration).to_string();
        (label, Intervention::start_fault(fault, run.cursor))
    };
    let buttons = labels.into_iter().enumerate().take(MAX_BUTTONS).map(button).collect();
    (peers.len() > 2).then_some(MenuRow {
        lead: "Cut off from the other replicas, together with",
        buttons,
        note: String::new(),
    })
}

/// Rows that end each active fault of `part`, and one row that ends all network partitions. They shorten the existing faults, because a new fault
/// cannot undo another fault.
pub(super) fn recovery_rows(run: &DisplayedRun, part: &str) -> Vec<MenuRow> {
    let faults = FaultList::of(&run.design);
    let is_up = run.process_status(part) == Some(Status::Up) || part.contains("->");
    let end_faults = |settings| Intervention {
        edit: EditCommand::Change(settings),
        cursor: run.cursor,
        request_to_trace: None,
    };
    let mut rows = Vec::new();
    let mut partitions = Vec::new();
    let now = Span::from_secs(run.cursor).as_secs();
    for span in run.summary.faults.iter().filter(|span| (span.from..span.to).contains(&now)) {
        let index = span.origin as usize;
        let setting =
            (format!("{}.lasts", faults.path(index)), Span::from_secs(now - span.from).to_string());
        let verb = match faults.kind_if_targeting(index, part) {
            _ if faults.is_partition(index) => {
                partitions.push(setting);
                continue;
            }
            Some("crash") if !is_up => "Restart",
            Some("pause") if !is_up => "Resume",
            Some("latency" | "loss") => "Repair",
            _ => continue,
        };
        rows.push(MenuRow::with_one_button(
            verb,
            end_faults(vec![setting]),
            &format!("ends \u{201c}{}\u{201d}", span.label),
        ));
    }
    if !partitions.is_empty() {
        rows.push(MenuRow::with_one_button(
            "Heal",
            end_faults(partitions),
            "ends every network partition",
        ));
    }
    rows
}
