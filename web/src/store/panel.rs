//! The chart or other view below the figure, and the open verdict.

use netsplit_analysis::views::{Explanation, Operations, RequestQuery, SpaceTime};
use netsplit_base::panel::{LogFilter, LogLine};
use netsplit_base::params::shorten;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_labs::view::View;
use netsplit_replay::figures::cursor::Focus;
use netsplit_session::session::OpenedLink;
use netsplit_session::session::checks::checks;
use netsplit_session::session::metric_groups::chart_of;

use super::message::{
    Effects, ErrorsMessage, InspectorMessage, LayoutMessage, Message, PlaybackMessage, effects,
};
use super::runs::Runs;
use super::{
    EvidenceAction, EvidenceView, OpenVerdict, Playback, SLO_KEY_PREFIX, Section, Selection, Window,
};
use crate::ui::shared::Shared;
use netsplit_scenario::scenario::Tab;

/// The chart id that stands for the state timelines.
pub(crate) const STATE_TIMELINES: &str = "states";
const MIN_RANGE_SECONDS: f64 = 1e-5;

/// Margin kept beside the cursor during playback, as a fraction of the time range.
const CURSOR_MARGIN: f64 = 0.1;

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Panel {
    /// The open view. With [`Tab::Charts`], that is the open chart, if any.
    tab: Tab,
    /// Id of the open chart.
    linked_chart: Option<String>,
    /// Id of the metric that the reader has clicked.
    chosen_metric: Option<String>,
    /// The event log lines around the playback cursor.
    log: Shared<Vec<LogLine>>,
    log_filter: LogFilter,
    evidence: EvidenceView,
    /// The verdict to open when the run completes.
    pending_verdict: Option<String>,
    /// The latency breakdown, with its run number.
    breakdown: Option<(u32, Shared<Explanation>)>,
    /// Selects the requests that are shown as waterfalls.
    traced_requests: RequestQuery,
}

/// The run and the cursor that the tabs show.
pub(super) struct PanelContext<'a> {
    pub runs: &'a Runs,
    pub playback: &'a Playback,
    pub duration: f64,
}

pub(super) enum PanelMessage {
    /// Opens a tab, and moves its time range to include the cursor.
    OpenTab(Tab),
    /// Returns to the charts, and closes the verdict.
    Close,
    OpenChart(Option<String>),
    ToggleMetric(String),
    FilterLog(LogFilter),
    TraceRequests(RequestQuery),
    Evidence(EvidenceAction),
    /// Activates the tab that shows the open verdict's evidence.
    ShowEvidence,
    /// Clears the first of these that is set: the tab's selection, the open verdict, the inspector's selection.
    Deselect,
    /// Pans the time range to keep the cursor visible.
    FollowCursor,
    /// Opens a verdict as soon as the run of the current settings is shown. `None` cancels the pending request.
    AwaitVerdict(Option<String>),
    /// Looks up the awaited verdict in the results.
    OpenPending,
    RunArrived {
        previous: Option<Shared<Summary>>,
    },
    Log(Vec<LogLine>),
    Operations(Shared<Operations>),
    SpaceTime(Shared<SpaceTime>),
    Breakdown(u32, Shared<Explanation>),
}

impl Panel {
    pub(super) fn for_link(link: &OpenedLink) -> Self {
        let window = link.stretch.map(|(from, to)| Window::Between(from, to));
        let view = View::read(&link.view);
        Self {
            tab: view.tab.unwrap_or(Tab::Charts),
            chosen_metric: None,
            linked_chart: view.chart,
            log: Shared::default(),
            log_filter: LogFilter::default(),
            evidence: EvidenceView {
                window: window.unwrap_or_default(),
                ..EvidenceView::default()
            },
            pending_verdict: view.proof,
            breakdown: None,
            traced_requests: RequestQuery::default(),
        }
    }

    pub(super) fn update(&mut self, message: PanelMessage, context: &PanelContext<'_>) -> Effects {
        let cursor = context.playback.cursor();
        match message {
            PanelMessage::OpenTab(tab) => {
                self.open_tab(tab);
                match &mut self.evidence.window {
                    Window::Around(at) => *at = cursor,
                    Window::Of(_) | Window::Between(..) => self.follow_cursor(context),
                }
            }
            PanelMessage::Close => {
                self.tab = Tab::Charts;
                return self.open_verdict(None);
            }
            PanelMessage::OpenChart(id) => self.open_chart(id),
            PanelMessage::ToggleMetric(id) => return self.toggle_metric(id, context.runs),
            PanelMessage::FilterLog(filter) => self.log_filter = filter,
            PanelMessage::TraceRequests(requests) => {
                self.traced_requests = requests;
                self.open_tab(Tab::Latencies);
            }
            PanelMessage::Evidence(action) => {
                if let EvidenceAction::Verdict(Some(verdict)) = &action {
                    self.open_chart(chart_of_check(verdict.id(), context.runs));
                }
                return self.apply_evidence_action(action, cursor, context.duration);
            }
            PanelMessage::ShowEvidence => return self.show_evidence(context.runs),
            PanelMessage::Deselect if self.evidence.is_chosen() => {
                (self.evidence.request, self.evidence.event) = (None, None);
            }
            PanelMessage::Deselect if self.evidence.proof.is_some() => {
                return self.open_verdict(None);
            }
            PanelMessage::Deselect => return effects![InspectorMessage::Select(None)],
            PanelMessage::FollowCursor => self.follow_cursor(context),
            PanelMessage::AwaitVerdict(id) => {
                self.pending_verdict = id;
                return self.open_pending_verdict(context);
            }
            PanelMessage::OpenPending => return self.open_pending_verdict(context),
            PanelMessage::RunArrived { previous } => {
                if let Some(summary) = context.runs.summary() {
                    self.evidence = std::mem::take(&mut self.evidence).for_new_run(
                        previous.as_deref(),
                        summary,
                        cursor,
                    );
                }
                // A later change may remove a chart, which is no error of the link.
                return Effects::from_iter(
                    self.check_linked_chart(context.runs).filter(|_| previous.is_none()),
                );
            }
            PanelMessage::Log(lines) => self.log = Shared::new(lines),
            PanelMessage::Operations(operations) => self.evidence.operations = Some(operations),
            PanelMessage::SpaceTime(diagram) => self.evidence.space_time = Some(diagram),
            PanelMessage::Breakdown(run, breakdown) => self.breakdown = Some((run, breakdown)),
        }
        Effects::new()
    }

    fn open_tab(&mut self, tab: Tab) {
        if tab != Tab::Charts {
            self.open_chart(None);
        }
        self.tab = tab;
    }

    fn open_chart(&mut self, id: Option<String>) {
        self.tab = Tab::Charts;
        self.linked_chart = id;
        self.chosen_metric = None;
    }

    /// A metric without a chart opens the Metrics tab, which has its definition.
    fn toggle_metric(&mut self, id: String, runs: &Runs) -> Effects {
        let chosen = Some(id).filter(|id| self.chosen_metric.as_ref() != Some(id));
        let chart = chosen.as_ref().and_then(|id| chart_of(runs.summary()?, id));
        let lacks_chart = chosen.is_some() && chart.is_none();
        self.open_chart(chart.map(|chart| chart.id.clone()));
        self.chosen_metric = chosen;
        Effects::from_iter(
            lacks_chart.then(|| LayoutMessage::Explore(Some(Section::Metrics)).into()),
        )
    }

    fn apply_evidence_action(
        &mut self,
        action: EvidenceAction,
        cursor: f64,
        duration: f64,
    ) -> Effects {
        match action {
            EvidenceAction::Between(from, to) => self.set_time_range(from, to, duration),
            EvidenceAction::Zoom(factor, at) => {
                if let Some((from, to)) = self.time_range() {
                    let at = at.or(Some(cursor)).filter(|at| (from..=to).contains(at));
                    let at = at.unwrap_or(f64::midpoint(from, to));
                    self.set_time_range(
                        at - (at - from) * factor,
                        at + (to - at) * factor,
                        duration,
                    );
                }
            }
            EvidenceAction::Pan(fraction) => {
                if let Some((from, to)) = self.time_range() {
                    let offset = (to - from) * fraction;
                    self.set_time_range(from + offset, to + offset, duration);
                }
            }
            EvidenceAction::FullRun => self.evidence.window = Window::Between(0.0, duration),
            EvidenceAction::AtCursor => self.evidence.window = Window::Around(cursor),
            EvidenceAction::Store(store) => self.evidence.store = store,
            EvidenceAction::Key(key) => (self.evidence.key, self.evidence.key_of) = (key, None),
            EvidenceAction::Request(request) => self.evidence.request = request,
            EvidenceAction::Event(event) => self.evidence.event = event,
            EvidenceAction::Verdict(verdict) => return self.open_verdict(verdict),
        }
        Effects::new()
    }

    /// Sets the time range, clamping its length and shifting it to lie within the run.
    fn set_time_range(&mut self, from: f64, to: f64, duration: f64) {
        let length = (to - from).clamp(MIN_RANGE_SECONDS.min(duration), duration);
        let from = from.clamp(0.0, duration - length);
        self.evidence.window = Window::Between(from, from + length);
    }

    fn follow_cursor(&mut self, context: &PanelContext<'_>) {
        let Some((from, to)) = self.time_range() else {
            return;
        };
        let length = to - from;
        let cursor = context.playback.cursor();
        let duration = context.duration;
        let margin = CURSOR_MARGIN * length;
        if context.playback.is_playing() && cursor > to - margin && to < duration {
            self.set_time_range(cursor - margin, cursor - margin + length, duration);
        } else if !(from..=to).contains(&cursor) {
            self.set_time_range(cursor - length / 2.0, cursor + length / 2.0, duration);
        }
    }

    /// Opens a verdict and seeks to its evidence. `None` closes it.
    fn open_verdict(&mut self, verdict: Option<OpenVerdict>) -> Effects {
        let view = &mut self.evidence;
        (view.key, view.key_of, view.request, view.event) = (None, None, None, None);
        view.proof = verdict.map(Shared::new);
        match view.evidence() {
            // Seek first, because a seek pans the time range and would override the range that the evidence sets.
            Some(evidence) => {
                let request = evidence.requests.last().copied();
                let focus = request.map(|_| Focus { at: Instant::from_secs(evidence.at), request });
                effects![
                    PlaybackMessage::Seek(evidence.at),
                    PlaybackMessage::Follow(focus),
                    PanelMessage::ShowEvidence
                ]
            }
            None => Effects::new(),
        }
    }

    fn show_evidence(&mut self, runs: &Runs) -> Effects {
        let Some(evidence) = self.evidence.evidence().cloned() else {
            return Effects::new();
        };
        let index = evidence.processes.first();
        let process =
            index.and_then(|index| runs.summary()?.topology.processes.get(*index as usize));
        if !evidence.requests.is_empty() {
            self.open_tab(Tab::Operations);
            self.evidence.store = process.map(|process| process.node);
            self.evidence.key_of = evidence.requests.first().copied();
            self.evidence.window = Window::Of(evidence.requests);
        } else if let Some(process) = process {
            self.open_tab(Tab::SpaceTime);
            self.evidence.window = Window::Around(evidence.at);
            let selection = Selection::Process(process.name.clone());
            return effects![InspectorMessage::Select(Some(selection))];
        }
        Effects::new()
    }

    fn open_pending_verdict(&mut self, context: &PanelContext<'_>) -> Effects {
        let is_shown = context.runs.is_current();
        let id = self.pending_verdict.take_if(|_| is_shown);
        let Some((id, summary)) = id.zip(context.runs.summary()) else {
            return Effects::new();
        };
        let verdict = summary.verdict(&id);
        let is_slo = summary.objectives.iter().any(|slo| slo.want == id);
        if verdict.is_none() && !is_slo {
            let problem = format!(
                "The link refers to the verdict \"{id}\", but this run has no such verdict or SLO."
            );
            return effects![ErrorsMessage::Report(problem)];
        }
        let key = if is_slo { format!("{SLO_KEY_PREFIX}{id}") } else { id };
        let evidence = verdict.and_then(|verdict| verdict.evidence.clone());
        self.open_verdict(Some(OpenVerdict { key, evidence }))
    }

    /// Reports a chart that the link names and the run lacks.
    fn check_linked_chart(&mut self, runs: &Runs) -> Option<Message> {
        let summary = runs.summary()?;
        let id = self.linked_chart.take_if(|id| {
            id != STATE_TIMELINES
                && summary.charts.iter().all(|chart| chart.id != *id)
                && summary.curves.iter().all(|curve| curve.id != *id)
        })?;
        let id = shorten(&id);
        let problem =
            format!("The link refers to the chart \"{id}\", but this run has no such chart.");
        Some(ErrorsMessage::Report(problem).into())
    }

    pub(crate) fn tab(&self) -> Tab {
        self.tab
    }

    pub(crate) fn linked_chart(&self) -> Option<&str> {
        self.linked_chart.as_deref()
    }

    pub(crate) fn chosen_metric(&self) -> Option<&str> {
        self.chosen_metric.as_deref()
    }

    pub(crate) fn log(&self) -> &Shared<Vec<LogLine>> {
        &self.log
    }

    pub(crate) fn log_filter(&self) -> &LogFilter {
        &self.log_filter
    }

    pub(crate) fn evidence(&self) -> &EvidenceView {
        &self.evidence
    }

    pub(crate) fn traced_requests(&self) -> RequestQuery {
        self.traced_requests
    }

    /// The latency breakdown of a run, once it has arrived.
    pub(crate) fn breakdown(&self, run: u32) -> Option<&Shared<Explanation>> {
        let (breakdown_run, breakdown) = self.breakdown.as_ref()?;
        (*breakdown_run == run).then_some(breakdown)
    }

    /// True if a verdict, or a view other than a chart, is open.
    pub(super) fn is_in_use(&self) -> bool {
        self.tab != Tab::Charts || self.pending_verdict.is_some() || self.evidence.proof.is_some()
    }

    /// The active tab's time range in seconds, if known.
    pub(crate) fn time_range(&self) -> Option<(f64, f64)> {
        let evidence_view = &self.evidence;
        match (&evidence_view.window, self.tab) {
            (Window::Between(from, to), _) => Some((*from, *to)),
            (_, Tab::Operations) => {
                evidence_view.operations.as_ref().map(|operations| (operations.from, operations.to))
            }
            (_, Tab::SpaceTime) => {
                evidence_view.space_time.as_ref().map(|diagram| (diagram.from, diagram.to))
            }
            (_, Tab::Charts | Tab::Latencies | Tab::Log) => None,
        }
    }

    /// The id of an SLO or verdict that the run violates. The open verdict is preferred; otherwise this is the first violation.
    pub(crate) fn failed_check_id(&self, runs: &Runs) -> Option<String> {
        let violated_ids: Vec<_> = runs.summary()?.violated().collect();
        let open_id = self.evidence.proof.as_ref().map(|proof| proof.id());
        let violated_open_id = open_id.filter(|id| violated_ids.contains(id));
        violated_open_id.or(violated_ids.first().copied()).map(str::to_owned)
    }
}

/// The id of the chart on which an SLO or a verdict can be seen.
fn chart_of_check(id: &str, runs: &Runs) -> Option<String> {
    let summary = runs.summary()?;
    let check = checks(summary).into_iter().find(|check| check.id == id)?;
    Some(chart_of(summary, check.subject())?.id.clone())
}
