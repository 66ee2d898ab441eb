//! The callout: the diagnosis or the measured cause while requests are harmed, and otherwise the most notable state in the picture.

use std::cmp::Reverse;

use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::words::{Extent, Site};
use netsplit_scenario::cause::{Cause, Delay, Harm, Mechanism, Place};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{IS, Sentence, verb};

use super::SystemSource;
use super::clients::retry_percent;
use super::requests::{ClientOutcome, DominantHarm, OutcomeTally};
use crate::figures::causes::CauseKey;
use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Drawing, Label, Style};

/// A notable state, the least notable first. It is never given as the reason for a harm.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::figures) enum Symptom {
    /// A link has this latency, in milliseconds.
    LongHop(u32),
    PacketLoss,
    Slow,
    Errors,
    NotReady,
    Paused,
    LongQueue,
    /// Most threads wait for one callee, and requests queue behind them.
    Stuck,
    Down,
    WastedWork,
    Killed,
    Rejecting,
    /// A server is at its connection limit, although most connections may be idle.
    NoConnections,
    PoolExhausted,
    Partition,
}

/// A symptom, its place, and the card that shows it.
pub(super) type LocatedSymptom = (Symptom, Place, u32);

impl Symptom {
    /// The colour of a process that has the symptom. One that returns some errors is degraded, not down.
    pub(super) fn part_style(self) -> Style {
        if self == Self::Errors { Style::Waiting } else { self.callout_style() }
    }

    /// The mechanism that a statement would name for this symptom.
    fn mechanism(self) -> Option<Mechanism> {
        Some(match self {
            Self::PacketLoss => Mechanism::Spent(Delay::Retransmission),
            Self::Errors => Mechanism::Failed(Outcome::Error),
            Self::Paused => Mechanism::Spent(Delay::Pause),
            Self::LongQueue => Mechanism::Spent(Delay::Queue),
            Self::Down => Mechanism::Down,
            Self::Killed => Mechanism::Killed,
            Self::PoolExhausted => Mechanism::Failed(Outcome::NoConnection),
            Self::Partition => Mechanism::Spent(Delay::Partition),
            _ => return None,
        })
    }

    fn callout_style(self) -> Style {
        match self {
            Self::LongHop(_) => Style::Network,
            Self::Errors | Self::Down | Self::Killed | Self::Rejecting | Self::Partition => {
                Style::Bad
            }
            _ => Style::Waiting,
        }
    }

    fn clause(self, at: Site<'_>) -> Sentence {
        match self {
            Self::LongHop(millis) => format!("one network hop takes {millis} ms").into(),
            Self::PacketLoss => "the network loses packets".into(),
            Self::Slow => sentence![at.replicas(), IS, "slow"],
            Self::Errors => sentence![at.process(), verb("returns", "returned"), "errors"],
            Self::NotReady => sentence![at.replicas(), IS, "not ready"],
            Self::Paused => sentence![at.replicas(), IS, "paused"],
            Self::LongQueue => sentence!["requests queue up at", at.process()],
            Self::Stuck => sentence!["threads are stuck waiting for", at.node()],
            Self::Down => sentence![at.replicas(), IS, "down"],
            Self::WastedWork => {
                sentence![at.process(), verb("works", "worked"), "on requests that have timed out"]
            }
            Self::Killed => {
                sentence![at.process(), verb("was", "was"), "killed by its liveness probe"]
            }
            Self::Rejecting => sentence!["calls to", at.node(), "are rejected"],
            Self::NoConnections => {
                sentence![at.node(), verb("accepts", "accepted"), "no more connections"]
            }
            Self::PoolExhausted => sentence!["no connection to", at.node(), "is free"],
            Self::Partition => "the network is partitioned".into(),
        }
    }
}

impl SystemSource {
    pub(super) fn set_callout(
        &self,
        cursor: &Cursor<'_>,
        drawing: &mut Drawing,
        symptoms: &[LocatedSymptom],
    ) {
        if let Some((text, cause)) = cursor.silent_harm_callout() {
            drawing.set_callout(Style::Bad.label(text), Some(cause), cursor.plan);
            return;
        }
        let shape = &cursor.plan.shape;
        let mut tally = OutcomeTally::default();
        let mut is_storm = false;
        for vertex in self.graph.vertices.iter().filter(|vertex| shape.traits[vertex.node].sends) {
            tally.add(&self.recent_tally(cursor, vertex.node));
            is_storm |= retry_percent(cursor, vertex.node) > 50;
        }
        if self.state_diagnosis(cursor, drawing, &tally) {
            return;
        }
        if let Some(trouble) = tally.dominant_harm() {
            return self.explain_harm(cursor, drawing, (&trouble, &tally), is_storm);
        }
        // Of several outages, requests meet the one nearest to the clients.
        let rank = |&&(symptom, _, card): &&LocatedSymptom| {
            let column = drawing.column_of(card);
            (symptom, (symptom == Symptom::Down).then_some(Reverse(column)))
        };
        drawing.callout = if let Some(&(symptom, place, card)) = symptoms.iter().max_by_key(rank) {
            let Label { style, text } =
                self.describe_symptom(cursor, (symptom, place, card), symptoms);
            let cut_off = drawing
                .cards
                .iter()
                .position(|card| card.is_cut_off && symptom == Symptom::Partition);
            drawing.subject = Some(cut_off.map_or(card, |index| index as u32));
            drawing.callout_cause = symptom
                .mechanism()
                .map(|mechanism| CauseKey::of(Cause { mechanism, place }, shape));
            // Overdue requests may yet exhaust their retries.
            let retries_succeed =
                tally.count(ClientOutcome::Retried) > 0 && tally.notable_overdue_count().is_none();
            // A queue fails no attempt by itself, so the retries may have another cause.
            let is_indirect = matches!(symptom, Symptom::LongQueue | Symptom::Stuck);
            if symptom > Symptom::PacketLoss && !is_indirect && retries_succeed {
                Style::Repeat.label(format!("{text}, but retries succeed"))
            } else {
                Label { style, text }
            }
        } else if tally.notable_overdue_count().is_some() {
            Style::Plain.label("Requests are overdue")
        } else if tally.ended_count() == 0 {
            Style::Plain.label("Waiting for responses")
        } else {
            // A successful request is worth naming only while the picture shows it.
            self.witness_callout(cursor, drawing)
                .filter(|label| drawing.focus.is_some() || label.style == Style::Bad)
                .unwrap_or_else(|| Style::Good.label("All requests succeed"))
        };
    }

    /// Gives the drawing the headline of its design's diagnosis. Returns false if that does not hold at the cursor.
    fn state_diagnosis(
        &self,
        cursor: &Cursor<'_>,
        drawing: &mut Drawing,
        tally: &OutcomeTally,
    ) -> bool {
        let Some((root, harm)) = cursor.diagnosed_root() else {
            return false;
        };
        let cards = self.graph.cards_of(root.place.node(&cursor.plan.shape).into());
        let is_seen = tally.dominant_harm().is_some_and(|seen| Some(seen.harm) == harm);
        if cards.is_empty() || matches!(harm, Some(Harm::Failures | Harm::Fallbacks)) && !is_seen {
            return false;
        }
        drawing.callout = cursor.highlight().headline.clone();
        drawing.callout_cause = Some(CauseKey::of(root, &cursor.plan.shape));
        if let ([card], Some(_)) = (cards, cursor.highlight().root_node) {
            drawing.subject = Some(*card);
        }
        true
    }

    /// Names the one replica that has a symptom, or the node if all have it. Several replicas in one state are counted.
    fn describe_symptom(
        &self,
        cursor: &Cursor<'_>,
        (symptom, place, card): LocatedSymptom,
        symptoms: &[LocatedSymptom],
    ) -> Label {
        let shape = &cursor.plan.shape;
        let node = &shape.topology.nodes[self.graph.vertices[card as usize].node];
        let replicas =
            || node.member_processes().filter(|process| self.history.ever_exists(*process));
        let is_affected = |process: &u32| {
            symptoms
                .iter()
                .any(|&(other, at, _)| (other, at) == (symptom, Place::Process(*process)))
        };
        let extent = Extent::of([replicas().filter(is_affected).count(), replicas().count()], true);
        let site = Site::new(shape, place, true).with_extent(extent);
        symptom.callout_style().label(symptom.clause(site).to_string())
    }

    /// States the measured cause of a harm, or else only its extent.
    fn explain_harm(
        &self,
        cursor: &Cursor<'_>,
        drawing: &mut Drawing,
        (trouble, tally): (&DominantHarm, &OutcomeTally),
        is_storm: bool,
    ) {
        let DominantHarm { harm, percent, label, range } = trouble;
        let is_drawn = |(cause, _): &(Cause, String)| {
            !self.graph.cards_of(cause.place.node(&cursor.plan.shape).into()).is_empty()
        };
        let Some((cause, text)) = cursor.cause_and_callout(*harm, *range).filter(is_drawn) else {
            // The chart already shows what becomes of the overdue requests.
            let overdue = tally.notable_overdue_count().map_or("", |_| ", and more are overdue");
            drawing.callout =
                label.style.label(format!("{percent} % of requests {}{overdue}", label.text));
            return;
        };
        drawing.callout_cause = Some(CauseKey::of(cause, &cursor.plan.shape));
        drawing.callout = if is_storm && cause.mechanism == Mechanism::TimedOut(Delay::Queue) {
            Style::Repeat.label(format!("{text}: a retry storm"))
        } else {
            label.style.label(text)
        };
        if let Place::Process(process) = cause.place
            && let Some(vertex) = self.graph.vertex_of(process)
        {
            let name = &mut drawing.cards[vertex as usize].name;
            // The blamed replica of a busy node changes from frame to frame, and the callout would jump with it.
            let node = self.graph.vertices[vertex as usize].node;
            if self.graph.cards_of(node).len() == 1 {
                drawing.subject = Some(vertex);
                if name.style == Style::Plain {
                    name.style = label.style;
                }
            }
        }
    }
}
