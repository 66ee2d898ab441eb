//! Items that only other Netsplit crates need. They are not part of the public API, and any release may change them.

pub use crate::editor::adjustment::Adjustment;
pub use crate::editor::controls::apply_fix;
pub use crate::editor::form::{FormButton, FormField, PartForm};
pub use crate::editor::operations::{OperationChoice, operation_choices};
pub use crate::editor::slo_choices::{SloChoice, SloRow, SloTable, slo_choices, topic_metrics};
pub use crate::editor::steps::StepCall;
pub use crate::editor::zones::fault_domains;
pub use crate::finding::action::readers_fault;
pub use crate::finding::clip::Clip;
pub use crate::finding::opening::ShownDiagnosis;
pub use crate::finding::outcome::OperationResult;
pub use crate::finding::statement::StatementTopic;
pub use crate::finding::subjects::{opening_metrics, worst_run};
pub use crate::finding::{Finder, Finding, FindingOptions, ScorecardFocus, step_comparison};
pub use crate::message_fault::opening::{block_address, retimed_block, retimed_link};
pub use crate::message_fault::{MessageTiming, is_message_fault, seen_with_faults};
pub use crate::race::differences::{Difference, Differences};
pub use crate::race::fix::PendingFix;
pub use crate::race::lineup::{Entrant, Fork, Lineup, LineupRequest, SideDefinition, design_of};
pub use crate::race::numbers::{DOES_NOT_APPLY, is_noticeable, race_metrics};
pub use crate::race::split::{Choice, Pair, Split, SplitRequest};
pub use crate::race::trade_off::{Contest, TradeOff, TradeOffRequest, limited_metric};
pub use crate::screen::check_line::Topics;
pub use crate::screen::cue::story_cue;
pub use crate::screen::heading::Heading;
pub use crate::screen::lesson::{Lesson, Step, Venue};
pub use crate::screen::plot::{Bound, Plot};
pub use crate::screen::results::{EarlierRun, Progress, Race, RaceKind, Results, has_same_results};
pub use crate::screen::scorecard::{Scorecard, Tile, TileSlo, bound_parts, split_bound};
pub use crate::screen::statement::{Statement, Words};
pub use crate::screen::target::{
    Target, clicked_part, find_control, preparation_edit, scripted_faults, step_settings,
    target_setting,
};
pub use crate::screen::{Callout, NO_RESULT, Screen, misses_own_slo};
pub use crate::session::checks::{Check, checks, outcome_word};
pub use crate::session::curves::{
    Curve, DefaultCurves, HOME_CURVES, INTRODUCTION_SUFFIX, Point, coarse_scale, home_edit,
    is_clear_change,
};
pub use crate::session::design::{
    control_name, has_part_slider, is_lab_design, side_effects, source_link,
};
pub use crate::session::edit_command::{EditRequest, step_document};
pub use crate::session::explainer::{FindingKey, FindingRequest};
pub use crate::session::fault_title::fault_title;
pub use crate::session::introduction::{
    Page, has_introduction, implied_page, introduction, page_document,
};
pub use crate::session::message::{LinkedDesigns, Message, Reading, RunQuery, RunRequest};
pub use crate::session::metric_groups::{chart_of, has_values, metric_group};
pub use crate::session::moves::Move;
pub use crate::session::prefetch::{CurveQuery, Prefetch};
pub use crate::session::scale::Scale;
pub use crate::session::simple_view::{
    SUBJECTS, all_controls, blueprint, default_controls, default_metrics, heading, home_controls,
    is_immune, is_slider, named_controls, opening_controls, opening_statement, question,
    raised_part_sliders, simple_figure, slider_paths,
};
pub use crate::session::slow_motion::Rest;
pub use crate::session::steps::{StepScene, step_rival};
pub use netsplit_analysis::internal::View as PictureView;
pub use netsplit_scenario::internal::ScenarioText;
