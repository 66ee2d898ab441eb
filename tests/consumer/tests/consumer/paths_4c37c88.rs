//! Every public path of the release 4c37c88, listed from its rustdoc JSON. Never remove a name.
#![expect(unused_imports, reason = "the test is that the paths resolve")]

#[rustfmt::skip]
const _: () = {
    { use netsplit_core::ENGINE; }
    { use netsplit_core::consensus::{Sessions, Stamp, StateMachine}; }
    { use netsplit_core::consensus::key_value::{Answer, Command, KeyValue}; }
    { use netsplit_core::consensus::quorum::{Vote, majority, reached, vote}; }
    { use netsplit_core::consensus::raft::{Answer, AppendEntries, Appended, ClientCommand, Durable, Effect, Effects, Entry, Index, Input,
        Log, Message, Parameters, Payload, Position, Raft, ReadMode, Record, Role, Suffix, Term, Timer}; }
    { use netsplit_core::experiment::{ClaimResult, Run, check_claim, judge, objective, run, validate_claims}; }
    { use netsplit_core::frame::{Flight, Frame, ProcessFrame, RouteFrame, Row}; }
    { use netsplit_core::history::{Call, Clock, History, LARGEST, Moment, Operation, Outcome, Value, read}; }
    { use netsplit_core::kernel::{Class, Clock, Conditions, Disk, Effect, LinkCondition, LinkProfile, MessageLuck, Network,
        ProcessCondition, Queue, Transit}; }
    { use netsplit_core::link::{DEFAULT_LAB, DEFAULT_SEED, Link, RESERVED_NAMES, VIEW_NAMES, pack, unpack}; }
    { use netsplit_core::luck::{Distribution, Draw, DrawKey, Entity, Fortune, Luck, Purpose, Sampler, Seed, Zipf}; }
    { use netsplit_core::machine::Output; }
    { use netsplit_core::metrics::{DEFINITIONS, Definition, Measured, histogram, measure, node_summaries, quantiles, route_summaries}; }
    { use netsplit_core::nodes::{Event, Progress, Simulation}; }
    { use netsplit_core::outcome::{Better, Chart, Curve, Evidence, FaultSpan, Histogram, Holds, Line, Metric, NodeSummary, ObjectiveResult,
        Outcome, RouteSummary, Unit, Verdict}; }
    { use netsplit_core::panel::{BandRow, BandSpan, Bands, Cell, Mark, Strip, StripRow, Tone}; }
    { use netsplit_core::params::{Bytes, Field, Issue, Issues, Kind, Money, Param, Path, Rate, Share, is_logarithmic}; }
    { use netsplit_core::plan::{Aim, Aimed, Change, Comparison, Demand, Expected, Goal, Handler, Kinds, LeaderTarget, NodeSettings,
        OrchestratorSettings, OrderPlan, Outages, Outcomes, ParticipantSettings, Plan, PlannedFault, ProcessPlan, ReplicationSettings, Role,
        RoutePlan, RouteSettings, Settings, Shape, StepPlan, Tracing, WorkloadSettings}; }
    { use netsplit_core::presets::{Preset, all, find, first, named}; }
    { use netsplit_core::recording::{Asked, BreakerState, Budget, Cause, Digest, Entry, Guarded, LogEntry, MessageKind, MessageNote,
        NO_REQUEST, NodeTotals, Observation, Observed, Operation, OperationKind, Outcome, ProcessBin, ProcessSeries, Recorder, Recording,
        Replay, ReplicaLog, ReportName, RouteSeries, Saga, SagaChange, SagaStep, Standing, Status, StoreCall, Told, What, sagas,
        written_by}; }
    { use netsplit_core::replication::{Answer, Input, Output, Record, Single}; }
    { use netsplit_core::replication::quorum::{Answer, Input, Message, Output, Quorum, Record, Round, Settings, Version, Versioned,
        miss_probability, within_versions}; }
    { use netsplit_core::resilience::{Backoff, BreakerSettings, BudgetSettings, CircuitBreaker, Counts, Deadline, Failure, Growth, Illegal,
        Jitter, Method, Operation, Over, Permit, Rejected, Retry, RetryBudget, RetryRules, Slow, State, Tally, Transition, Trial, Trip,
        Window, expected_attempts, first_illegal}; }
    { use netsplit_core::scenario::{Arrivals, Balance, Balancer, Breaker, Budget, Call, Choice, Claim, Client, Clock, Closed, Control,
        ControlState, Crash, Cue, Cut, Deed, Document, Durability, Editor, Errors, Failed, FailureRate, Fallback, Fault, Growth, Jitter,
        LONGEST, Latency, Link, Loss, Mix, Network, Node, Objective, Open, Orchestrator, Outages, Participant, Pause, Place, Quorum, Raft,
        Ramp, Reads, Replication, Restart, Retry, SagaStep, Scenario, Scope, Service, Set, Single, Slow, Spike, Step, Store, Story,
        Transport, VERSION, Workload, apply, change, controls, parameters}; }
    { use netsplit_core::session::{Answer, Ask, LogLine, Reply, Session}; }
    { use netsplit_core::sort::{ascending, by, by_key}; }
    { use netsplit_core::time::{Instant, SECOND, Span}; }
    { use netsplit_core::topology::{LinkShape, NodeShape, ProcessShape, RouteShape, Topology}; }
    { use netsplit_core::traffic::{Admission, Chooser, Gaps, Policy, Pool, RateCurve}; }
    { use netsplit_core::transactions; }
    { use netsplit_core::transactions::saga::{Answer, Command, Effect, Entry, Input, Key, Orchestrator, Order, Outcome, Output, Participant,
        ParticipantOutput, Phase, Record, Report, Settings, Standing, Step, transfer}; }
    { use netsplit_core::validation::{Figure, Magnitude, Measure, Reference, Row, Shown, Source, Statistic, Sweep, TOPICS, Tolerance,
        Topic}; }
    { use netsplit_core::verdicts::{IDS, verdicts}; }
    { use netsplit_core::verdicts::linearizability::{FailedCas, Finding, Model, Nil, Options, Violation, check, verdict}; }
    { use netsplit_core::views::{Arrow, Bar, Chosen, Fate, Happening, Lane, Operations, Source, SpaceTime, StatusSpan, Stretch, Tie, Viewer,
        WantedOperations, WantedSpaceTime}; }
};

#[rustfmt::skip]
const _: () = {
    { use netsplit_picture::STYLE; }
    { use netsplit_picture::bands::draw; }
    { use netsplit_picture::chart::{ChartOptions, Style, cdf, csv, curve, draw, figure, heat_strip, histogram, table, values_at}; }
    { use netsplit_picture::diagram::{Marks, Selected, describe, draw}; }
    { use netsplit_picture::geometry::{Point, Rect}; }
    { use netsplit_picture::layout::{Crowd, Direction, Form, Layout, NodeBox, Seat, Tag, Wire, ZoneBox}; }
    { use netsplit_picture::lettering::{Face, NAME_LIMIT, name, shown}; }
    { use netsplit_picture::number::{percent, plural, print, trimmed}; }
    { use netsplit_picture::operations::{Standing, draw}; }
    { use netsplit_picture::scene::{Anchor, Element, Group, Scene, Shape}; }
    { use netsplit_picture::space_time::{draw, legend_height}; }
    { use netsplit_picture::sparkline::draw; }
    { use netsplit_picture::stretch::{StretchOptions, cursor}; }
    { use netsplit_picture::svg::{standalone, to_text}; }
    { use netsplit_picture::theme::{Theme, resolved}; }
    { use netsplit_picture::time_axis::{LEFT, RIGHT, TimeAxis}; }
    { use netsplit_picture::timeline::{TimelineOptions, draw}; }
};
