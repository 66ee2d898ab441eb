//! Identifies an operation, an election or a moment across the runs of a design.
//!
//! A request keeps its arrival and its random numbers when a setting changes, so the same operation can be drawn for every position of a slider.

use std::fmt;

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::stable_ids::verb_id;
use serde::{Deserialize, Serialize};

use super::Source;
use super::cursor::{Cursor, Focus};
use super::drawing::Drawing;
use super::episode::Episode;

/// The number of requests before and after a missing one among which its substitute is sought.
const MAX_NEIGHBOURS: usize = 256;

/// What a screen shows of a run, in terms that stay valid when a setting changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Example {
    /// The request or event, in the run where it was chosen.
    pub focus: Focus,
    /// The instant of the still frame; `None` if that follows the operation's outcome.
    pub moment: Option<Instant>,
    /// A checksum of the request's client, verb and type.
    kind: u32,
    partner: Option<Partner>,
}

/// The second part of an example.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Partner {
    /// The request whose write a read should see.
    Write(u32),
    /// The other request of a race or a conflict.
    Rival(u32),
    /// The index of the fault that starts an election, and the start of that election.
    Fault(u32, Instant),
    /// The first and the last arrival of the requests that a timeline shows.
    Arrivals(Instant, Instant),
}

/// An example in one run.
#[derive(Clone, PartialEq, Debug)]
pub struct Occurrence {
    /// How the figure plays it.
    pub episode: Episode,
    /// The instant of its still frame.
    pub still: Instant,
    /// True if the run lacks the operation, so that the nearest of its kind is shown.
    pub is_substitute: bool,
    pub(super) partner: Option<Partner>,
}

/// A checksum of names, for a reference in which they would not fit. Released links contain it.
pub fn name_checksum(names: &[&str]) -> u32 {
    let bytes = names.iter().flat_map(|name| name.bytes());
    bytes.fold(0, |sum: u32, byte| sum.wrapping_mul(31).wrapping_add(byte.into())) & 0xff_ffff
}

fn request_kind((plan, recording): (&Plan, &Recording), id: u32) -> u32 {
    let request = &recording.operations[id as usize];
    let request_type = recording.kinds.get(id as usize).map_or(0, |kind| u32::from(kind.0));
    let client = &plan.shape.topology.nodes[usize::from(request.client)].name;
    name_checksum(&[client, verb_id(request.kind)]) + request_type
}

impl Partner {
    pub(super) fn rival(self) -> Option<u32> {
        match self {
            Self::Rival(request) => Some(request),
            Self::Write(_) | Self::Fault(..) | Self::Arrivals(..) => None,
        }
    }
}

impl Example {
    /// A moment of the whole system.
    pub fn at(moment: Instant) -> Self {
        Self { focus: Focus::instant(moment), moment: Some(moment), kind: 0, partner: None }
    }

    /// A request of a run; `None` if the run lacks it.
    pub fn of_request(run: (&Plan, &Recording), id: u32) -> Option<Self> {
        let focus = Focus::request(run.1, id)?;
        Some(Self { focus, moment: None, kind: request_kind(run, id), partner: None })
    }

    /// The example's request in another run, or else the nearest of its kind.
    pub fn request_in(self, run: (&Plan, &Recording)) -> Option<Focus> {
        self.requests_of_its_kind(run).first().copied()
    }

    /// The example that a drawing shows.
    pub(super) fn of(source: &dyn Source, cursor: &Cursor<'_>, drawing: &Drawing) -> Self {
        let operation = drawing.focus.filter(|_| drawing.time_map.is_some());
        let focus = operation.or(cursor.focus).unwrap_or(Focus::instant(cursor.at));
        Self {
            focus,
            moment: operation.is_none().then_some(cursor.at),
            kind: focus.request.map_or(0, |id| request_kind((cursor.plan, cursor.recording), id)),
            partner: drawing.partner.or_else(|| election_fault(source, cursor)),
        }
    }

    /// Finds the example in a run.
    pub(super) fn find(self, source: &dyn Source, run: (&Plan, &Recording)) -> Occurrence {
        let example = self.at_its_election(source, run.0).unwrap_or(self);
        let partner_of = |focus| {
            example.partner.filter(|partner| {
                focus == example.focus || matches!(partner, Partner::Arrivals(..))
            })
        };
        let instant = Focus::instant(example.focus.at.min(run.1.end));
        // Where no request waits for a lock, the transaction that held it is still there.
        let rival =
            example.partner.and_then(Partner::rival).and_then(|id| Focus::request(run.1, id));
        let mut candidates =
            example.requests_of_its_kind(run).into_iter().chain(rival).chain([instant]);
        let episode = candidates
            .find_map(|focus| source.example_episode(run, focus, partner_of(focus)))
            .unwrap_or_else(|| Episode::at(instant, instant.at));
        let moment = example.moment.filter(|at| !episode.is_excerpt || episode.includes(*at));
        Occurrence {
            still: moment.map_or(episode.still, |at| at.min(run.1.end)),
            is_substitute: episode.focus.at != example.focus.at
                || episode.focus.request.is_some() != example.focus.request.is_some(),
            partner: partner_of(episode.focus),
            episode,
        }
    }

    /// The nearest comes first. Another client's load changes the number of a request, but not its arrival.
    fn requests_of_its_kind(self, run: (&Plan, &Recording)) -> Vec<Focus> {
        let Some(original) = self.focus.request else {
            return Vec::new();
        };
        let requests = &run.1.operations;
        // A burst may have more simultaneous requests than are searched.
        let middle = self.focus.within(run.1).request.map_or(requests.len(), |id| id as usize);
        let end = requests.len().min(middle + MAX_NEIGHBOURS);
        let mut ids: Vec<_> = (middle.saturating_sub(MAX_NEIGHBOURS) as u32..end as u32).collect();
        ids.retain(|id| request_kind(run, *id) == self.kind);
        sort::by_key(&mut ids, |id| {
            let distance = requests[*id as usize].arrived.0.abs_diff(self.focus.at.0);
            distance.saturating_add(u64::from(*id != original))
        });
        ids.into_iter().filter_map(|id| Focus::request(run.1, id)).collect()
    }

    /// The example, shifted to the election that its fault starts in this run; `None` if that has not moved or does not take place.
    fn at_its_election(self, source: &dyn Source, plan: &Plan) -> Option<Self> {
        let Partner::Fault(index, original) = self.partner? else {
            return None;
        };
        let faults = plan.faults.iter().filter(|fault| fault.origin == index);
        let from = faults.map(|fault| fault.from).min_by_key(|at| at.0.abs_diff(original.0))?;
        let start = source.next_election(from).filter(|start| *start != original)?;
        let shift = |at: Instant| Instant(at.0.saturating_add(start.0).saturating_sub(original.0));
        (last_fault(plan, start)?.0 == from).then(|| Self {
            focus: Focus::instant(shift(self.focus.at)),
            moment: self.moment.map(shift),
            ..self
        })
    }

    /// Parses the text that `Display` writes.
    pub fn parse(text: &str) -> Option<Self> {
        let mut fields = text.split('-');
        let at = Instant(fields.next()?.parse().ok()?);
        let mut example = Self { moment: None, ..Self::at(at) };
        for field in fields {
            let (tag, value) = field.split_at_checked(1)?;
            match tag {
                "n" => example.focus.request = Some(value.parse().ok()?),
                "k" => example.kind = u32::from_str_radix(value, 16).ok()?,
                "t" => example.moment = Some(Instant(value.parse().ok()?)),
                "w" => example.partner = Some(Partner::Write(value.parse().ok()?)),
                "r" => example.partner = Some(Partner::Rival(value.parse().ok()?)),
                "f" => {
                    let (index, start) = value.split_once('.')?;
                    let start = Instant(start.parse().ok()?);
                    example.partner = Some(Partner::Fault(index.parse().ok()?, start));
                }
                "a" => {
                    let (first, last) = value.split_once('.')?;
                    let [first, last] = [first, last].map(|time| time.parse().ok().map(Instant));
                    example.partner = Some(Partner::Arrivals(first?, last?));
                }
                _ => return None,
            }
        }
        Some(example)
    }
}

/// The start and the index of the last fault that has begun during the run, up to `at`.
fn last_fault(plan: &Plan, at: Instant) -> Option<(Instant, u32)> {
    let faults = plan.faults.iter().filter(|fault| fault.does_something());
    let starts = faults.map(|fault| (fault.from, fault.origin));
    starts.filter(|(from, _)| Instant::ZERO < *from && *from <= at).max()
}

/// The fault behind the election at the cursor.
fn election_fault(source: &dyn Source, cursor: &Cursor<'_>) -> Option<Partner> {
    let (from, index) =
        source.is_electing(cursor.at).then(|| last_fault(cursor.plan, cursor.at))??;
    let start = source.next_election(from).filter(|start| *start <= cursor.at)?;
    Some(Partner::Fault(index, start))
}

/// Such as `5396412345-n1071-k5e1f0a-w1049`: the time in nanoseconds, and then tagged fields.
impl fmt::Display for Example {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.focus.at.0)?;
        if let Some(request) = self.focus.request {
            write!(out, "-n{request}-k{:x}", self.kind)?;
        }
        if let Some(moment) = self.moment {
            write!(out, "-t{}", moment.0)?;
        }
        match self.partner {
            Some(Partner::Write(request)) => write!(out, "-w{request}"),
            Some(Partner::Rival(request)) => write!(out, "-r{request}"),
            Some(Partner::Fault(index, start)) => write!(out, "-f{index}.{}", start.0),
            Some(Partner::Arrivals(first, last)) => write!(out, "-a{}.{}", first.0, last.0),
            None => Ok(()),
        }
    }
}

impl From<Example> for String {
    fn from(example: Example) -> Self {
        example.to_string()
    }
}

impl TryFrom<String> for Example {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        Self::parse(&text).ok_or("expected an example, such as 5396412345-n1071-k5e1f0a")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_round_trips_and_malformed_text_is_rejected() {
        for text in ["5", "5-t7", "5-n3-k5e1f0a-w2", "5-n3-k1-t9-r4", "5-t7-f1.6", "5-a4.6"] {
            assert_eq!(Example::parse(text).unwrap().to_string(), text);
        }
        for text in ["", "5-", "5s", "5-x1", "5-f1", "5-\u{e9}", "5-n4294967296"] {
            assert_eq!(Example::parse(text), None, "{text}");
        }
    }
}
