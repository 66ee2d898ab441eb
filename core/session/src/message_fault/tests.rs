//! A fault stays with its message: in the figure, after a change of the settings, and in a link.

use std::sync::Arc;

use netsplit_base::unit::Unit;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_replay::figures::drawing::{self, Stop};
use netsplit_replay::figures::message::Delivery;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;

use super::*;
use crate::finding::clip::Clip;
use crate::finding::{Finder, Finding, FindingOptions};

const PROTOCOL_FIGURES: [&str; 3] = ["consensus", "transaction", "replicas"];

/// The number of instants of a loop at which its messages are collected.
const INSTANTS: usize = 16;

/// Without `NETSPLIT_FULL`, one kind of message in this many is lost.
const SAMPLE_STEP: usize = 5;

/// A message, and the drawing in which the reader clicks it.
type Drawn = (Message, Drawing);

/// A run with the finding that the page shows for it.
struct Screen {
    document: Document,
    run: runner::Run,
    replay: Replay,
    brief: FindingOptions,
    finding: Finding,
}

impl Screen {
    fn of(document: Document, brief: FindingOptions) -> Self {
        let run = runner::run(&document, 1).unwrap();
        let finding = Finding::of(&document, &run, &brief).unwrap();
        let replay = Replay::new(Arc::clone(&run.plan), Arc::clone(&run.recording));
        Self { document, run, replay, brief, finding }
    }

    fn lab(id: &str) -> Self {
        Self::of(presets::find(id).unwrap().document(), FindingOptions::default())
    }

    fn drawing(&self, clip: &Clip, at: f64) -> Drawing {
        let query = clip.query(&self.finding.figure, at, false);
        drawing::of(&self.replay.figure_for(&query, Instant::from_secs(at)).unwrap()).clone()
    }

    fn still(&self) -> Drawing {
        self.drawing(&self.finding.clip, self.finding.clip.still)
    }

    /// The first message of each name that the loop or the introduction draws, and that can be lost.
    fn messages(&self) -> Vec<Drawn> {
        let outline = crate::session::Outline::of(&self.document.scenario().unwrap());
        let pages = Clip::introduction(&self.document).into_iter().map(|(_, clip)| clip);
        let mut messages: Vec<Drawn> = Vec::new();
        for clip in [self.finding.clip.clone()].into_iter().chain(pages) {
            for at in clip.speed(&outline).instants(clip.range, INSTANTS) {
                let drawing = self.drawing(&clip, at);
                let arrows = drawing.arrows.iter().map(|arrow| &arrow.message);
                let tokens = drawing.tokens.iter().map(|token| &token.message);
                for message in arrows.chain(tokens).flatten() {
                    let can_be_lost =
                        !matches!(message.delivery, Delivery::Lost | Delivery::Untraced);
                    if can_be_lost && messages.iter().all(|(other, _)| other.name != message.name) {
                        messages.push((message.clone(), drawing.clone()));
                    }
                }
            }
        }
        messages
    }

    fn message(&self, name: &str) -> Drawn {
        self.messages().into_iter().find(|(message, _)| message.name == name).unwrap()
    }

    fn process_name(&self, process: u32) -> &str {
        &self.run.summary.topology.processes[process as usize].name
    }

    fn act(&self, timing: MessageTiming, fault: Value, (message, drawing): &Drawn) -> Self {
        let at = message.stop().as_secs();
        let drawn = message.request.or(drawing.focus);
        let document = timing
            .aim(fault, message, drawing)
            .apply_for_seed(&self.document, 1, &RunStore::default())
            .unwrap();
        Self::of(
            document,
            FindingOptions {
                subject: netsplit_labs::subject::Subject::Action((at, drawn), None),
                ..FindingOptions::default()
            },
        )
    }

    fn lose(&self, drawn @ (message, _): &Drawn) -> Self {
        let [from, to] = message.ends.map(|end| self.process_name(end));
        let lasts = message.loss().1.to_string();
        let fault =
            json!({ "fault": "cut", "lasts": lasts, "from": [from], "to": [to], "one_way": true });
        self.act(MessageTiming::Loss, fault, drawn)
    }

    fn changed(&self, name: &str, text: &str) -> Document {
        EditCommand::Set(name.to_owned(), text.to_owned())
            .apply_for_seed(&self.document, 1, &RunStore::default())
            .unwrap()
    }

    fn set(&self, name: &str, text: &str) -> Self {
        Self::of(self.changed(name, text), self.brief.clone())
    }

    fn last_fault(&self) -> &Value {
        faults_of(&self.document).last().unwrap()
    }

    fn is_missing(&self) -> bool {
        MessageRef::of(self.last_fault()).unwrap().is_missing
    }

    /// The lost message that the loop draws at the time of the action, with the request that the figure attributes it to.
    fn drawn_loss(&self) -> Option<(Message, Option<u32>)> {
        let at = self.finding.clip.message_time?;
        let drawing = self.drawing(&self.finding.clip, at);
        let copies = drawing.all_messages().filter(|message| {
            message.delivery == Delivery::Lost && message.stop() == Instant::from_secs(at)
        });
        let message = copies.max_by_key(|message| message.request.is_some())?;
        let request = request_of(message, &drawing);
        let is_message =
            |other: &Option<Message>| other.as_ref().map(Message::key) == Some(message.key());
        let has_arrow =
            drawing.arrows.iter().any(|arrow| arrow.is_lost && is_message(&arrow.message));
        // The token of a request stops in the middle of its wire.
        let has_token = drawing.tokens.iter().any(|token| {
            let stops = token.is_on_wire && token.way[1] == Stop::Middle;
            is_message(&token.message) && token.label.text.ends_with(" lost")
                || stops && Some(token.serial) == request
        });
        (has_arrow || has_token).then(|| (message.clone(), request))
    }
}

fn request_of(message: &Message, drawing: &Drawing) -> Option<u32> {
    message.request.or(drawing.focus.filter(|_| !drawing.arrows.is_empty()))?.request
}

/// Loses a message, adds latency and opens the link. Returns whether the message still exists.
fn check_loss(lab: &Screen, id: &str, drawn @ (message, drawing): &Drawn) -> Result<bool, String> {
    let acted = lab.lose(drawn);
    let says = &acted.finding.says.to_string();
    let (lost, request) = acted.drawn_loss().ok_or(format!("no loss is drawn: {says}"))?;
    let referred_request = MessageRef::of(acted.last_fault()).unwrap().request;
    let drawn_request = request_of(message, drawing).filter(|_| referred_request.is_some());
    if (lost.ends, lost.arrives) != (message.ends, message.arrives)
        || drawn_request.is_some_and(|id| Some(id) != referred_request || Some(id) != request)
        || !says.contains(" was lost")
    {
        return Err(format!(
            "request {request:?} ({referred_request:?}, {drawn_request:?}) loses {lost:?}: {says}"
        ));
    }
    let document = acted.changed("global.latency", "1ms");
    let link = Link { document, ..Link::open(&format!("lab={id}"), "") };
    let shared = Link::follow(&link.address()).unwrap();
    assert_eq!(shared.document.scenario(), link.document.scenario());
    let dragged = Screen::of(shared.document, acted.brief.clone());
    if dragged.is_missing() {
        assert!(
            dragged.finding.says.to_string().contains("is not in this run"),
            "{}",
            dragged.finding.says
        );
        return Ok(false);
    }
    let (moved, moved_request) = dragged.drawn_loss().ok_or("no loss is drawn after the drag")?;
    if moved.ends != message.ends || drawn_request.is_some() && moved_request != request {
        return Err(format!("after the drag, request {moved_request:?} loses {moved:?}"));
    }
    Ok(true)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_kind_of_drawn_message_stays_lost_after_a_drag_and_in_a_link() {
    let step = if std::env::var_os("NETSPLIT_FULL").is_some() { 1 } else { SAMPLE_STEP };
    let mut problems = Vec::new();
    let mut outcomes = Vec::new();
    let mut checked_kinds = Vec::new();
    for preset in presets::all() {
        let document = preset.document();
        let figure = netsplit_replay::figures::opening::opening_figure(&document);
        if !PROTOCOL_FIGURES.iter().any(|family| figure.starts_with(family)) {
            continue;
        }
        let lab = Screen::lab(preset.id);
        let title = lab.replay.figure(figure, Instant::ZERO).unwrap().name.title;
        for drawn @ (message, _) in &lab.messages() {
            let kind = (title.clone(), message.name.clone(), message.delivery);
            if checked_kinds.contains(&kind) {
                continue;
            }
            checked_kinds.push(kind);
            if checked_kinds.len() % step != 0 {
                continue;
            }
            match check_loss(&lab, preset.id, drawn) {
                Ok(still_exists) => outcomes.push(still_exists),
                Err(problem) => {
                    problems.push(format!("{} {}: {problem}", preset.id, message.title()));
                }
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    let kept = outcomes.iter().filter(|still_exists| **still_exists).count();
    assert!(
        checked_kinds.len() >= 40 && kept * 3 >= outcomes.len() * 2,
        "{kept} of {}",
        outcomes.len()
    );
}

#[test]
fn the_statement_compares_the_operation_with_the_run_without_the_fault() {
    let lab = Screen::lab("saga-orchestration");
    let drawn = lab.message("compensate");
    let duration = |drawing: &Drawing| drawing.ticks[1].1.trim_start_matches('+').to_owned();
    let acted = lab.lose(&drawn);
    let with = duration(&acted.still());
    let without = duration(&drawn.1);
    assert_ne!(with, without);
    assert_eq!(
        acted.finding.says.to_string(),
        format!(
            "{} was lost and sent again. This saga rolled back after {with} instead of {without}.",
            drawn.0.title()
        )
    );
}

#[test]
fn a_later_drag_reports_the_same_operation() {
    for (id, message, noun) in
        [("saga-orchestration", "compensate", "saga"), ("raft-election", "vote", "election")]
    {
        let lab = Screen::lab(id);
        let mut messages = lab.messages().into_iter();
        let drawn = messages.find(|(drawn, _)| drawn.name.to_lowercase().contains(message));
        let acted = lab.lose(&drawn.unwrap());
        let document = acted.changed("global.latency", "0.1ms");
        let run = runner::run(&document, 1).unwrap();
        let dragged =
            Finder::default().find(&document, &run, Some(&acted.document), &acted.brief).unwrap();
        let before =
            acted.finding.topic.operation.unwrap_or_else(|| panic!("{}", acted.finding.says));
        let after = dragged.topic.operation.unwrap_or_else(|| panic!("{}", dragged.says));
        assert_eq!((&*after.noun, after.durations.0), (noun, before.durations.1));
        assert_ne!(after.durations.0, after.durations.1);
        let duration = Unit::Seconds.print(after.durations.1.unwrap());
        assert!(
            dragged.says.to_string().contains(&format!("after {duration}")),
            "{}",
            dragged.says
        );
    }
}

#[test]
fn the_statement_is_the_same_with_the_stored_run_before_the_fault() {
    for (id, message) in [("saga-orchestration", "compensate"), ("two-phase-commit", "commit")] {
        let lab = Screen::lab(id);
        let acted = lab.lose(&lab.message(message));
        let mut finder = Finder::default();
        finder.find(&lab.document, &lab.run, None, &lab.brief).unwrap();
        let finding = finder.find(&acted.document, &acted.run, None, &acted.brief).unwrap();
        assert_eq!(finding, acted.finding);
    }
}

#[test]
fn a_crash_before_a_message_moves_with_it() {
    let lab = Screen::lab("two-phase-commit");
    let drawn = lab.message("commit");
    let crash = json!({ "fault": "crash", "target": lab.process_name(drawn.0.ends[0]) });
    let acted = lab.act(MessageTiming::BeforeSending, crash, &drawn);
    let dragged = acted.set("global.latency", "20ms");
    assert_ne!(dragged.last_fault()["at"], acted.last_fault()["at"]);
    for screen in [acted, dragged] {
        let drawing = screen.still();
        let names: Vec<_> = drawing.all_messages().map(|message| message.name.as_str()).collect();
        assert!(names.contains(&"yes") && !names.contains(&"commit"), "{names:?}");
        assert!(
            screen.finding.says.to_string().starts_with("This transaction did not finish. Without"),
            "{}",
            screen.finding.says
        );
    }
}

#[test]
fn a_fault_is_off_while_its_message_is_missing() {
    let lab = Screen::lab("two-phase-commit");
    let acted = lab.lose(&lab.message("commit"));
    let missing = acted.set("global.loss", "100%");
    assert!(missing.is_missing() && missing.last_fault()["enabled"] == false);
    assert!(
        missing
            .finding
            .says
            .to_string()
            .starts_with("The message that you chose is not in this run")
    );
    assert_eq!(missing.set("global.loss", "0%").last_fault(), acted.last_fault());
}

#[test]
fn a_chosen_time_or_switch_is_honoured() {
    let lab = Screen::lab("two-phase-commit");
    let acted = lab.lose(&lab.message("commit"));
    let path = format!("faults.{}", faults_of(&acted.document).len() - 1);
    let moved = acted.set(&format!("{path}.at"), "1s").set("global.latency", "5ms");
    assert_eq!(moved.last_fault()["at"], "1s");
    let cleared = acted.set(&format!("{path}.enabled"), "false").set("global.latency", "5ms");
    assert!(cleared.last_fault()["enabled"] == false && !cleared.is_missing());
}

#[test]
fn a_message_and_its_repetition_are_both_lost_after_a_drag() {
    let lab = Screen::lab("saga-orchestration");
    let once = lab.lose(&lab.message("compensate"));
    let twice = once.lose(&once.message("compensate")).set("global.latency", "3ms");
    let drawing = twice.still();
    assert_eq!(drawing.arrows.iter().filter(|arrow| arrow.is_lost).count(), 2);
}

#[test]
fn the_load_of_another_client_leaves_a_fault_with_its_request() {
    let lab = Screen::lab("multi-leader");
    let acted = lab.lose(&lab.messages()[0]);
    let hit_request = |screen: &Screen| {
        let id = MessageRef::of(screen.last_fault()).unwrap().request.unwrap();
        (id, screen.run.recording.operations[id as usize])
    };
    let (id, request) = hit_request(&acted);
    let client = &acted.run.summary.topology.nodes[usize::from(request.client)].name;
    let other = if client == "europe" { "america" } else { "europe" };
    let (new_id, same) = hit_request(&acted.set(&format!("workload.{other}.rate"), "7/s"));
    assert_ne!(new_id, id);
    assert_eq!((same.client, same.arrived), (request.client, request.arrived));
}

#[test]
fn a_message_can_be_lost_after_the_slider_of_its_link_has_moved_it() {
    let screen = Screen::lab("saga-orchestration");
    let drawn = screen.messages().remove(1);
    let [from, to] = drawn.0.ends.map(|end| screen.process_name(end));
    let slider = format!("latency@{from}->{to}");
    let lasts = drawn.0.loss().1.to_string();
    let fault =
        json!({ "fault": "cut", "lasts": lasts, "from": [from], "to": [to], "one_way": true });
    let fault = seen_with_faults(fault, &screen.document.value()["faults"].to_string());
    let moved_first = screen.set(&slider, "7ms").act(MessageTiming::Loss, fault, &drawn);
    let lost_first = screen.lose(&drawn).changed(&slider, "7ms");
    assert!(!moved_first.is_missing() && faults_of(&lost_first).contains(moved_first.last_fault()));
}
