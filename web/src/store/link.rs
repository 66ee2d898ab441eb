//! Writes the state as a link.

use netsplit_base::time::Span;
use netsplit_model::figures::DIAGRAM;
use netsplit_model::internal::{ACTED, CHANGED_FROM, FOLLOW, IN_STEP, write_acted, write_follow};
use netsplit_session::session::{LinkRequest, ScenarioRequest};

use super::{Baseline, Selection, State, Tab, Window};
use crate::browser::address;
use crate::ui::shared::Shared;

type Param = (String, String);

fn param(name: &str, value: &str) -> Param {
    (name.to_owned(), value.to_owned())
}

/// A read-only view of the state that builds its links.
#[derive(Clone, Copy)]
pub(crate) struct Links<'a> {
    state: &'a State,
}

impl<'a> Links<'a> {
    pub(super) fn of(state: &'a State) -> Self {
        Self { state }
    }

    /// False until the worker has encoded the latest change. Until then, a link opens an older design.
    pub(crate) fn are_current(self) -> bool {
        let state = self.state;
        state.address.is_current(&state.runs, &state.comparison) && !state.edits.is_busy()
    }

    /// The relative URL for the address bar, which restores the page after a reload.
    pub(crate) fn address_bar_url(self) -> String {
        let mut params = self.view_params();
        params.extend(self.step_param());
        params.extend(self.comparison_params(true));
        self.relative_url(true, &params)
    }

    /// The absolute URL for another reader. If `has_view` is true, it includes the view and the cursor.
    pub(crate) fn share_url(self, has_view: bool) -> String {
        address::absolute(&self.relative_share_url(has_view))
    }

    /// The relative URL for another reader. It opens in the simple view, unless the sender has chosen Explore or is using a feature that needs
    /// Explore.
    pub(crate) fn relative_share_url(self, has_view: bool) -> String {
        let State { view, panel, comparison, workspace, .. } = self.state;
        let keeps_pin = comparison.is_pinned() && !view.is_simple();
        let needs_explore = keeps_pin || panel.is_in_use();
        let mut params = Vec::new();
        if has_view {
            params =
                self.view_params_with(self.state.inspector.selection().filter(|_| needs_explore));
            if workspace.is_open() {
                // The workspace always shows the diagram, so the link selects the diagram only if the user has positioned its nodes.
                let is_arranged = !self.state.design().positions().is_empty();
                params.retain(|(name, _)| is_arranged || name != "figure");
            } else if view.is_explore_chosen() && !needs_explore {
                params.push(param("tab", Tab::Charts.word()));
            }
        }
        params.extend(self.step_param());
        params.extend(self.comparison_params(keeps_pin));
        self.relative_url(has_view, &params)
    }

    /// The absolute URL of an embed with these options. As in an embedded block, a comparison is included only if its run is pinned.
    pub(crate) fn embed_url(self, has_view: bool, options: &[(&str, String)]) -> String {
        let mut params = self.embed_params(has_view, options);
        params.extend(self.step_param().filter(|_| options.is_empty()));
        if self.state.comparison.is_pinned() {
            params.extend(self.comparison_params(true));
        }
        address::absolute(&self.relative_url(has_view, &params))
    }

    /// The absolute URL inside a downloaded file: an embed with the step and the comparison.
    pub(crate) fn standalone_url(self, has_view: bool, options: &[(&str, String)]) -> String {
        let mut params = self.embed_params(has_view, options);
        params.extend(self.step_param());
        params.extend(self.comparison_params(true));
        address::absolute(&self.relative_url(has_view, &params))
    }

    fn embed_params(self, has_view: bool, options: &[(&str, String)]) -> Vec<Param> {
        // A figure in the link would take the place of the diagram.
        let is_diagram = options.contains(&("view", "diagram".to_owned()));
        let mut view = self.view_params();
        view.retain(|(name, _)| has_view && !(is_diagram && name == "figure"));
        options.iter().map(|(name, value)| param(name, value)).chain(view).collect()
    }

    fn relative_url(self, has_time: bool, params: &[Param]) -> String {
        // Round up, so that the link includes the event at the cursor.
        let at = (self.state.playback.cursor() * 1e6 - 1e-4).ceil() / 1e6;
        let at = (has_time && self.include_time()).then_some(at);
        let playback = &self.state.playback;
        let mut params = params.to_vec();
        let fault = playback.linked_fault().filter(|_| has_time && self.state.view.is_simple());
        params.extend(fault.map(|fault| param(ACTED, &write_acted(fault))));
        params.extend(
            at.and(playback.followed_request())
                .map(|request| param(FOLLOW, &write_follow(request))),
        );
        self.state.address.link_prefix().address(self.state.seed(), at, &params)
    }

    /// The link parameters for the run to compare with. A pinned run stays pinned only if `may_pin` is true.
    fn comparison_params(self, may_pin: bool) -> Vec<Param> {
        let state = self.state;
        let Some((run, encoded)) =
            state.comparison.reference_run().zip(state.address.encoded_reference())
        else {
            return Vec::new();
        };
        if may_pin && state.comparison.is_pinned() {
            return state.comparison.link_params().chain([param("baseline", encoded)]).collect();
        }
        let is_same = *run.design == **state.design() && run.seed == state.seed();
        // Omit an earlier draft of the user's design if it needs a whole encoded scenario, which would double the length of the link.
        let is_draft = state.is_user_design() && encoded.starts_with("s1=");
        Vec::from_iter((!is_same && !is_draft).then(|| param(CHANGED_FROM, encoded)))
    }

    /// True if links should include the playback time: the user has paused, or evidence has moved the cursor in Explore.
    pub(crate) fn include_time(self) -> bool {
        let State { playback, view, .. } = self.state;
        let shows_evidence =
            !view.is_simple() && playback.seek_count() > 0 && self.state.needs_panel();
        !playback.is_playing() && (playback.is_held() || shows_evidence)
    }

    /// The worker request that encodes the current settings.
    pub(crate) fn encode_request(self) -> ScenarioRequest {
        ScenarioRequest::Link {
            run: self.state.runs.newest_id(),
            wanted: self.link_request(self.state.comparison.reference_run()),
        }
    }

    /// A link request for the current design and its pinned baseline.
    pub(crate) fn baseline_link_request(self) -> LinkRequest {
        self.link_request(self.state.comparison.baseline())
    }

    fn link_request(self, baseline: Option<&Shared<Baseline>>) -> LinkRequest {
        LinkRequest {
            baseline: baseline.map(|run| (run.design.text().to_owned(), run.seed)),
            ..self.state.settings.link_request()
        }
    }

    /// The link parameter that reopens the current lesson step: `step` if the lab has exactly the step's settings, and otherwise `in-step`.
    fn step_param(self) -> Option<Param> {
        let settings = &self.state.settings;
        let is_applied = settings.lab().is_some() && settings.has_step_settings();
        let number = (settings.step_index()? + 1).to_string();
        Some(param(if is_applied { "step" } else { IN_STEP }, &number))
    }

    /// The current view as link parameters, omitting defaults.
    pub(crate) fn view_params(self) -> Vec<Param> {
        self.view_params_with(self.state.inspector.selection())
    }

    fn view_params_with(self, selection: Option<&Selection>) -> Vec<Param> {
        let panel = &self.state.panel;
        let stage = self.state.stage();
        // A link may be written with or without its step, so it must override the step's figure as well as the default.
        let step_figure =
            self.state.settings.current_step().and_then(|step| step.figure.as_deref());
        let figure = match selection {
            Some(_) => stage.linked_figure(Some(DIAGRAM)),
            None => stage.linked_figure(None).or(stage.linked_figure(step_figure)),
        };
        let shows_charts = panel.tab() == Tab::Charts;
        let verdict = panel.evidence().proof.as_ref();
        // Omit the time range if a verdict is open, because its evidence determines the range.
        let range = match panel.evidence().window {
            Window::Between(from, to) if verdict.is_none() => {
                Some(format!("{}-{}", Span::from_secs(from), Span::from_secs(to)))
            }
            _ => None,
        };
        let params = [
            ("tab", (!shows_charts).then(|| panel.tab().word())),
            ("select", selection.map(Selection::name)),
            ("proof", verdict.map(|verdict| verdict.id())),
            ("stretch", range.as_deref()),
            ("chart", panel.linked_chart().filter(|_| shows_charts)),
            ("figure", figure),
        ];
        params.into_iter().filter_map(|(name, value)| Some(param(name, value?))).collect()
    }
}
