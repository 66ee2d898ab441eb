//! State of the evidence tabs: time range, filters, selection and open verdict.

use netsplit_analysis::views::{Operations, OperationsQuery, SpaceTime, SpaceTimeQuery, TimeRange};
use netsplit_base::summary::{Evidence, Summary};

use crate::ui::shared::Shared;

/// Approximate number of operations in an automatic time range.
const INITIAL_OPERATIONS: u32 = 40;

/// Approximate number of messages in an automatic time range.
const INITIAL_MESSAGES: u32 = 70;

const MAX_BARS_AND_ROWS: (u32, u32) = (400, 18);

/// The maximum number of messages in the space-time diagram, and also the maximum number of events.
const MAX_ARROWS: u32 = 400;

/// Prefix of an SLO's key. A verdict's key is its id.
pub const SLO_KEY_PREFIX: &str = "want ";

/// View state of the Operations and Space-time tabs.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct EvidenceView {
    /// The time range that is shown.
    pub window: Window,
    /// The index of the store whose calls are shown; `None` shows the clients' requests.
    pub store: Option<u32>,
    /// Only operations on this key are shown.
    pub key: Option<u32>,
    /// If set, only operations on the same key as this request are shown, because a violation's evidence concerns one key.
    pub key_of: Option<u32>,
    /// The selected request.
    pub request: Option<u32>,
    /// The selected event or message.
    pub event: Option<u32>,
    /// The open verdict.
    pub proof: Option<Shared<OpenVerdict>>,
    /// The operations last received from the worker.
    pub operations: Option<Shared<Operations>>,
    /// The messages and events last received from the worker.
    pub space_time: Option<Shared<SpaceTime>>,
}

/// A verdict or SLO whose details are open.
#[derive(Clone, PartialEq, Debug)]
pub struct OpenVerdict {
    /// The key that identifies the verdict or SLO.
    pub key: String,
    /// Evidence of the violation.
    pub evidence: Option<Evidence>,
}

/// The time range that is shown.
#[derive(Clone, PartialEq, Debug)]
pub enum Window {
    /// An automatically sized range around a time.
    Around(f64),
    /// The range that covers these requests.
    Of(Vec<u32>),
    /// An explicit range in seconds.
    Between(f64, f64),
}

/// A change to the evidence view.
#[derive(Clone, PartialEq, Debug)]
pub enum EvidenceAction {
    /// Sets the time range, in seconds.
    Between(f64, f64),
    /// Scales the range by a factor around a time, by default the cursor. A factor above 1 zooms out.
    Zoom(f64, Option<f64>),
    /// Pans by a fraction of the range.
    Pan(f64),
    /// Shows the whole run.
    FullRun,
    /// Restores the automatic range around the cursor.
    AtCursor,
    /// Shows the calls to the store with this index, or the clients' requests for `None`.
    Store(Option<u32>),
    /// Sets or clears the key filter.
    Key(Option<u32>),
    /// Selects or deselects a request.
    Request(Option<u32>),
    /// Selects or deselects an event or message.
    Event(Option<u32>),
    /// Opens or closes a verdict.
    Verdict(Option<OpenVerdict>),
}

impl OpenVerdict {
    /// The verdict id or SLO expression.
    pub fn id(&self) -> &str {
        self.key.strip_prefix(SLO_KEY_PREFIX).unwrap_or(&self.key)
    }

    /// Looks up this verdict in the summary of a new run. An SLO is matched by its index, so that it stays open when its text is edited.
    pub(crate) fn for_new_run(&self, previous: Option<&Summary>, summary: &Summary) -> Self {
        let new_slo_key = || {
            let slo_text = self.key.strip_prefix(SLO_KEY_PREFIX)?;
            let index = previous?.objectives.iter().position(|slo| slo.want == slo_text)?;
            Some(format!("{SLO_KEY_PREFIX}{}", summary.objectives.get(index)?.want))
        };
        let mut open_verdict =
            Self { key: new_slo_key().unwrap_or_else(|| self.key.clone()), evidence: None };
        open_verdict.evidence =
            summary.verdict(open_verdict.id()).and_then(|verdict| verdict.evidence.clone());
        open_verdict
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
    fn time_range_query(&self, approximate_count: u32) -> TimeRange {
        match self {
            Self::Around(at) => TimeRange::Around { at: *at, about: approximate_count },
            Self::Of(requests) => TimeRange::Of { requests: requests.clone() },
            Self::Between(from, to) => TimeRange::Between { from: *from, to: *to },
        }
    }
}

impl EvidenceView {
    /// The evidence of the open verdict.
    pub fn evidence(&self) -> Option<&Evidence> {
        self.proof.as_ref()?.evidence.as_ref()
    }

    fn evidence_requests(&self) -> Vec<u32> {
        let evidence = self.evidence();
        evidence.map_or_else(Vec::new, |evidence| evidence.requests.clone())
    }

    /// The worker query for the Operations tab.
    pub fn wanted_operations(&self) -> OperationsQuery {
        let (bars, rows) = MAX_BARS_AND_ROWS;
        OperationsQuery {
            stretch: self.window.time_range_query(INITIAL_OPERATIONS),
            store: self.store,
            key: self.key,
            key_of: self.key_of,
            marked: self.evidence_requests(),
            bars,
            rows,
        }
    }

    /// The worker query for the Space-time tab.
    pub fn wanted_space_time(&self) -> SpaceTimeQuery {
        SpaceTimeQuery {
            stretch: self.window.time_range_query(INITIAL_MESSAGES),
            chosen: self.event,
            messages: MAX_ARROWS,
            events: MAX_ARROWS,
        }
    }

    /// True if a request or event is selected.
    pub fn is_chosen(&self) -> bool {
        self.request.is_some() || self.event.is_some()
    }

    /// The view for a new run: without a selection, and with the open verdict looked up in the new results.
    pub(super) fn for_new_run(
        self,
        previous: Option<&Summary>,
        summary: &Summary,
        cursor: f64,
    ) -> Self {
        // Also keep the view if there is no previous run, because a link may have set it.
        let keeps_view = previous.is_none_or(|old| old.topology == summary.topology);
        let open_verdict = self.proof.map(|proof| proof.for_new_run(previous, summary));
        let requests = open_verdict.as_ref().and_then(OpenVerdict::requests);
        let key_of = requests.as_ref().and_then(|requests| requests.first().copied());
        let window = match (self.window, requests) {
            (Window::Between(from, to), _) if keeps_view => Window::Between(from, to),
            (Window::Of(_), Some(requests)) => Window::Of(requests),
            _ => Window::Around(cursor),
        };
        Self {
            window,
            key_of: self.key_of.and(key_of),
            proof: open_verdict.map(Shared::new),
            store: self.store.filter(|_| keeps_view),
            operations: self.operations.filter(|_| keeps_view),
            space_time: self.space_time.filter(|_| keeps_view),
            ..Self::default()
        }
    }
}
