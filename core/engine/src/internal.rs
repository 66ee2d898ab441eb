//! Items that only other Netsplit crates need. They are not public API, and any release may change them.

pub use crate::driver::operation_keys::{RoundTrip, request_key, with_random_key};
pub use crate::driver::relay::group::RelayGroup;
pub use crate::plan::assumptions::Assumptions;
pub use crate::plan::message_names::message_name;
pub use crate::plan::program::is_in_degrading_try;
pub use crate::plan::service_handlers::ServiceHandlers;
pub use crate::plan::sliders::injected_faults;
pub use crate::plan::timetable::{Timetable, settings_at};
pub use crate::protocols::saga::footprint::{Footprint, repeats};
pub use crate::recording::accesses::{Access, AccessOrigin, BranchAccess, StepWrite, accesses};
pub use crate::recording::accesses::{AppliedWrite, applied_writes};
pub use crate::recording::disk_stalls::longest_disk_stall;
pub use crate::recording::exhaustion::exhausted_periods;
pub use crate::recording::failures::{FailureSource, TracedFailure, traced_failures};
pub use crate::recording::latency_set::LatencySet;
pub use crate::recording::saga_writes::HandlerRun;
pub use crate::recording::totals::{BeforeFaults, RequestTotals, Second, TypeTotals, second_of};
pub use crate::simulation::call::accesses::transaction_writes;
pub use crate::simulation::lineage::{Activity, ActivityChain, Lineage, Trigger};
pub use crate::simulation::outages::measured_downtime;
pub use crate::vocabulary::stable_ids::{message_kind_id, verb_id};
pub use crate::write_values::{first_value, has_idempotency_keys, ordinal_of, writer_of};
