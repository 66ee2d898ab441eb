//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub use crate::censoring::{bound_prefix, has_lower_bound, value_text};
pub use crate::challenge::Locks;
pub use crate::editing::parts::{SliderParts, part_controls, slider_settings};
pub use crate::evaluation::accounting::is_accounting;
pub use crate::evaluation::confidence::binomial_test_rejects;
pub use crate::evaluation::defaults::{default_notices, symptom_ids};
pub use crate::evaluation::fault_free::skip_fault_free_run;
pub use crate::evaluation::incident::{Incident, is_incident_metric, may_cost_more};
pub use crate::evaluation::warnings::{Caveats, RunCaveats, pooled_warnings};
pub use crate::node_kinds::broker::transactional::is_transactional_consumer;
pub use crate::node_kinds::call_purpose::{CallPurpose, call_purposes};
pub use crate::node_kinds::saga::observer::torn::{StepDefect, TornStep, torn_steps};
pub use crate::planner::fault_label::NOT_STARTED;
pub use crate::planner::slos::check_scope;
pub use crate::results::{Damage, Declaration, DurationKind, Precondition, ResultKind};
pub use crate::runner::caveats::{notice_text, plan_caveats};
pub use crate::runner::evaluate::{evaluate, is_unconfirmed_pass};
pub use crate::scenario::aliases::shorthands::with_units;
pub use crate::scenario::aliases::standard::{standard_entry, standard_path, standardized};
pub use crate::scenario::beat::WrittenBeat;
pub use crate::scenario::built_in::{as_lab, inherit_lab, is_lab};
pub use crate::scenario::call::policy_phrases;
pub use crate::scenario::fault_clause::{FaultClause, period};
pub use crate::scenario::fault_sentence::MESSAGE_LOSS;
pub use crate::scenario::introduction::{Introduction, IntroductionPage, ResolvedPage};
pub use crate::scenario::lab::{DIAGRAM, fault_starts};
pub use crate::scenario::lesson::Lesson;
pub use crate::scenario::needs::{inactive_parameters, inactive_parameters_in};
pub use crate::scenario::only_instance::{Instance, stops_only_instance};
pub use crate::scenario::part_slider::{
    PartSetting, PartSlider, differing_sliders, fault_values, remove_sliders,
};
pub use crate::scenario::phrase::{Phrase, Role, StepRole, Wording, region_title, scope_title};
pub use crate::scenario::question::{IMMUNE_TO, SLIDERS, opening_text, question, slider_names};
pub use crate::scenario::reserved::{RESERVED_NAMES, is_reserved};
pub use crate::scenario::scenario_text::ScenarioText;
pub use crate::scenario::typed::input_text;

/// The measured causes of harms.
pub mod cause {
    pub use crate::cause::{
        Cause, Delay, Factor, Family, Harm, Mechanism, Part, Place, Vacancy, Witness, is_latency,
        words,
    };
    pub use crate::evaluation::stores::stale_causes::stale_reads;
    pub use crate::stores::leadership::vacancies::{VacantPeriod, vacancies};
}

/// The harms that users care about, by request type and topic.
pub mod impact {
    pub use crate::evaluation::harm_list::{Flow, HarmList, Occurrence, Suffering, Victim, Work};
    pub use crate::node_kinds::topics::{Subscription, subscriptions};
}

/// Prose as data.
pub mod sentence {
    pub use crate::internal_sentence as sentence;
    pub use crate::sentence::{
        ARE, DOES, Fragment, HAS, IS, Mention, Names, NodeName, Piece, Quantity, Sentence,
        TextSpan, Verb, verb,
    };
}

/// The role of each key, and the usual values of each policy.
pub mod settings {
    pub use crate::scenario::settings::{Role, Setting, Tuning};
}

/// Detects growing backlogs.
pub mod backlog {
    pub use crate::evaluation::backlog::{Backlog, CHARTS, async_routes, growing, overflowing};
}

/// The index behind the log figure.
pub mod log_history {
    pub use crate::node_kinds::log_history::*;
}
pub use crate::node_kinds::broker::observer::figure::index_log as index_broker;
pub use crate::node_kinds::cache::plan::cache_of;
pub use crate::node_kinds::database::observer::races::{Access, Race, RaceKind, accesses, races};
pub use crate::node_kinds::event_store::observer::figure::index_log as index_event_store;
pub use crate::node_kinds::ledger::plan::Settings as LedgerSettings;
pub use crate::node_kinds::limiter::plan::limit_of;
pub use crate::node_kinds::router::settings::RouterSettings;
pub use crate::node_kinds::table::observer::torn_writes;
pub use crate::node_kinds::two_phase::settings::CoordinatorSettings;
pub use crate::planner::deployments::hosting;
pub use crate::policies::resolved::{ResolvedBulkhead, ResolvedLimit, ResolvedPool};
pub use crate::scenario::control_target::dangling_controls;
pub use crate::scenario::document::{Origin, value_at};
pub use crate::scenario::positions::moves_since;
pub use crate::scenario::standard::control_names;
pub use crate::stores::leadership::logs::{Group as ReplicaGroup, VisibleLog, VisibleLogs};
pub use crate::stores::paxos::observer::decrees::Decrees;
pub use crate::stores::quorum::observer::under_replicated::stored_version;

pub mod tested;
pub use crate::evaluation::metric_series::is_metric_series;
pub use crate::planner::faults::has_service_time;

/// The sliders of single parts that are above zero in a plan, with their values.
pub fn raised_sliders(plan: &netsplit_engine::plan::Plan) -> Vec<(PartSlider, f64)> {
    crate::assumptions::raised_sliders(plan)
}

/// True if the plan was built from a user's scenario, not from a lab or in code.
pub fn is_custom_design(plan: &netsplit_engine::plan::Plan) -> bool {
    crate::assumptions::document_of(plan).is_some()
}

/// The user's scenario that a plan was built from; `None` unless [`is_custom_design`].
pub fn custom_document(plan: &netsplit_engine::plan::Plan) -> Option<&crate::scenario::Document> {
    crate::assumptions::document_of(plan)
}
