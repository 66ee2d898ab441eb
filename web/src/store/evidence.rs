//! Views of a stretch of the run: the window, what is chosen in it, and the proof of a verdict.

use netsplit_core::summary::{Evidence, Summary};
use netsplit_core::views::{Operations, SpaceTime, Stretch, WantedOperations, WantedSpaceTime};

use super::{State, Tab};
use crate::ui::shared::Shared;

/// Operations that the first look at a run shows.
const FEW_OPERATIONS: u32 = 40;

/// Messages that the first look at a run shows.
const FEW_MESSAGES: u32 = 70;

/// Most bars, and most rows of them.
const BARS: (u32, u32) = (400, 18);

/// Most messages, and most events.
const ARROWS: u32 = 400;

/// The shortest stretch, in seconds.
const SHORTEST: f64 = 1e-5;

/// Share of the stretch that lies before the cursor when it follows a run that plays.
const BEFORE: f64 = 0.1;

/// Prefix of the badges of objectives; those of verdicts are just the id of the verdict.
pub const WANTED: &str = "want ";

/// View of a stretch of the run.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Look {
    /// The stretch that is shown.
    pub window: Window,
    /// Index of the store whose calls are shown; the requests of clients if none.
    pub store: Option<u32>,
    /// Only operations on this key are shown.
    pub key: Option<u32>,
    /// Only operations on the key of this request are shown: evidence is about one key.
    pub key_of: Option<u32>,
    /// The request that is chosen.
    pub request: Option<u32>,
    /// The event or message that is chosen.
    pub event: Option<u32>,
    /// Proof of the verdict that was opened.
    pub proof: Option<Shared<Proof>>,
    /// Operations of the stretch, as the worker has answered.
    pub operations: Option<Shared<Operations>>,
    /// Messages and events of the stretch, as the worker has answered.
    pub space_time: Option<Shared<SpaceTime>>,
}

/// A verdict that was opened.
#[derive(Clone, PartialEq, Debug)]
pub struct Proof {
    /// Its badge.
    pub badge: String,
    /// Evidence that it does not hold.
    pub evidence: Option<Evidence>,
}

/// The stretch that is shown.
#[derive(Clone, PartialEq, Debug)]
pub enum Window {
    /// Around a moment, as long as seems right for what is shown.
    Around(f64),
    /// The time of these requests.
    Of(Vec<u32>),
    /// From one moment to another, in seconds.
    Between(f64, f64),
}

/// Actions in a view of a stretch.
#[derive(Clone, PartialEq, Debug)]
pub enum Looking {
    /// Another stretch, in seconds.
    Between(f64, f64),
    /// Closer to a moment, or further away where the factor is above 1; to the cursor if it says none.
    Zoom(f64, Option<f64>),
    /// Earlier or later by a share of the stretch.
    Pan(f64),
    /// The whole run.
    Whole,
    /// Back to the cursor, and to a stretch that seems right.
    Here,
    /// The calls to a store, or the requests of clients.
    Store(Option<u32>),
    /// Only operations on a key, or all.
    Key(Option<u32>),
    /// A request is chosen, or none.
    Request(Option<u32>),
    /// An event or a message is chosen, or none.
    Event(Option<u32>),
    /// A verdict is opened, or none.
    Proof(Option<Proof>),
}

impl Proof {
    /// Its verdict, or the objective that is none.
    pub fn id(&self) -> &str {
        self.badge.strip_prefix(WANTED).unwrap_or(&self.badge)
    }

    /// The same verdict of another run. An SLO is identified by its position, so that it stays open when it is edited.
    pub(crate) fn renewed(&self, before: Option<&Summary>, summary: &Summary) -> Self {
        let edited = || {
            let want = self.badge.strip_prefix(WANTED)?;
            let index = before?.objectives.iter().position(|one| one.want == want)?;
            Some(format!("{WANTED}{}", summary.objectives.get(index)?.want))
        };
        let mut proof = Self {
            badge: edited().unwrap_or_else(|| self.badge.clone()),
            evidence: None,
        };
        proof.evidence = summary
            .verdict(proof.id())
            .and_then(|verdict| verdict.evidence.clone());
        proof
    }

    pub(crate) fn requests(&self) -> Option<Vec<u32>> {
        let requests = self.evidence.as_ref()?.requests.clone();
        (!requests.is_empty()).then_some(requests)
    }
}

impl Default for Window {
    fn default() -> Self {
        Self::Around(0.0)
    }
}

impl Window {
    fn stretch(&self, about: u32) -> Stretch {
        match self {
            Self::Around(at) => Stretch::Around { at: *at, about },
            Self::Of(requests) => Stretch::Of {
                requests: requests.clone(),
            },
            Self::Between(from, to) => Stretch::Between {
                from: *from,
                to: *to,
            },
        }
    }
}

impl Look {
    /// Proof of the verdict that was opened.
    pub fn evidence(&self) -> Option<&Evidence> {
        self.proof.as_ref()?.evidence.as_ref()
    }

    fn marked(&self) -> Vec<u32> {
        let evidence = self.evidence();
        evidence.map_or_else(Vec::new, |evidence| evidence.requests.clone())
    }

    /// The operations that are wanted from the worker.
    pub fn wanted_operations(&self) -> WantedOperations {
        let (bars, rows) = BARS;
        WantedOperations {
            stretch: self.window.stretch(FEW_OPERATIONS),
            store: self.store,
            key: self.key,
            key_of: self.key_of,
            marked: self.marked(),
            bars,
            rows,
        }
    }

    /// The part of the space-time diagram that is wanted from the worker.
    pub fn wanted_space_time(&self) -> WantedSpaceTime {
        WantedSpaceTime {
            stretch: self.window.stretch(FEW_MESSAGES),
            chosen: self.event,
            messages: ARROWS,
            events: ARROWS,
        }
    }

    /// True if anything is chosen.
    pub fn is_chosen(&self) -> bool {
        self.request.is_some() || self.event.is_some()
    }
}

impl State {
    /// The stretch that the view in front shows, in seconds, once that is known.
    pub fn stretch(&self) -> Option<(f64, f64)> {
        let look = &self.look;
        match (&look.window, self.tab) {
            (Window::Between(from, to), _) => Some((*from, *to)),
            (_, Tab::Operations) => look.operations.as_ref().map(|seen| (seen.from, seen.to)),
            (_, Tab::SpaceTime) => look.space_time.as_ref().map(|seen| (seen.from, seen.to)),
            (_, Tab::Charts | Tab::Latencies | Tab::Log) => None,
        }
    }

    /// The stretch, within the run and not too short; its length stays where it runs into an end.
    pub(crate) fn show_stretch(&mut self, from: f64, to: f64) {
        let duration = self.duration();
        let length = (to - from).clamp(SHORTEST.min(duration), duration);
        let from = from.clamp(0.0, duration - length);
        self.look.window = Window::Between(from, from + length);
    }

    /// The stretch goes with the cursor where it would leave it.
    pub(crate) fn follow(&mut self) {
        let Some((from, to)) = self.stretch() else {
            return;
        };
        let (length, cursor) = (to - from, self.cursor);
        if self.playing && cursor > to - BEFORE * length && to < self.duration() {
            self.show_stretch(cursor - BEFORE * length, cursor + (1.0 - BEFORE) * length);
        } else if !(from..=to).contains(&cursor) {
            self.show_stretch(cursor - length / 2.0, cursor + length / 2.0);
        }
    }
}
