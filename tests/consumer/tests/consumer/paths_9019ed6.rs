//! Every public path of the release 9019ed6, listed from its rustdoc JSON. Never remove a name.
#![expect(unused_imports, reason = "the test is that the paths resolve")]

#[rustfmt::skip]
const _: () = {
    { use netsplit_core::ENGINE; }
    { use netsplit_core::consensus::{ClientCommand, ClientReply, Payload, Sessions, Stamp, StateMachine}; }
    { use netsplit_core::consensus::key_value::{Command, CommandResult, KeyValue}; }
    { use netsplit_core::consensus::multi_paxos::{Accept, Durable, Effect, Effects, Entry, Index, Input, MultiPaxos, MultiPaxosMessage,
        Parameters, Record, Role, Slot, Timer}; }
    { use netsplit_core::consensus::paxos::{Accepted, Ballot, Decree, Effect, Effects, Input, Number, Parameters, Paxos, PaxosMessage,
        Proposal, Record, Timer, highest}; }
    { use netsplit_core::consensus::quorum::{Vote, majority, reached, reached_by, vote}; }
    { use netsplit_core::consensus::raft::{AppendEntries, Appended, Configuration, Content, Durable, Effect, Effects, Entry, Index, Input,
        Log, Members, Parameters, Position, Raft, RaftMessage, ReadMode, Record, Role, Snapshot, Suffix, Term, Timer, Transition}; }
    { use netsplit_core::detection::{Detector, Fact, FixedTimeout, Heartbeat, Heartbeats, Input, Listener, Opinion, Output, Pace,
        PhiAccrual, PhiSettings, Probe, ProbeMessage, ProbeSettings, Probes, Silence, Suspicions, Swim, SwimMessage, SwimSettings, Wake}; }
    { use netsplit_core::driver::{Conversation, Deed, Driver, Effect, Errand, Leadership, MachineSettings, Outgoing, Protocol, Reach,
        ReadPromise, Relay, Replica, Runtime, TaskId, TimerKey, Timers, Way, begin_sync}; }
    { use netsplit_core::driver::raft::{TIMERS, kind, role}; }
    { use netsplit_core::editor::{Edit, Edited, Palette, Part, Wire, Zones, edit, palette}; }
    { use netsplit_core::events::{Appended, Change, Effect, End, Entity, EntityEvent, EventChange, EventStore, Expected, Group, GroupChange,
        Input, Ledger, LogReader, Meaning, Order, Outbox, OutboxInput, OutboxOutput, Output, ReaderInput, ReaderOutput, Rebalance, Rule,
        Sequences, SourceChange, Subscription, SubscriptionSettings, Took, Transition}; }
    { use netsplit_core::experiment::{Chance, ClaimGroup, ClaimResult, ClaimRun, Experiment, Inquiry, OtherLuck, RequestGoal, Run, Trial,
        TrialNumber, catalogue, claim_results, judge, lint, mishaps, objective, plan, run, run_sampled, simulation, summarise,
        summarise_plan, validate_claims, validate_tries, waterfall, why}; }
    { use netsplit_core::experiment::inevitable::{Extent, Inquest, Turn}; }
    { use netsplit_core::experiment::search::{Bounds, Finding, MOST_FAULTS, Search, Told}; }
    { use netsplit_core::experiment::seeds::{Answers, Compared, Design, Estimate, compare, count, judged}; }
    { use netsplit_core::experiment::sweep::Limit; }
    { use netsplit_core::exports::{Export, Format, export, export_call}; }
    { use netsplit_core::formats::{Format, account, cell, report}; }
    { use netsplit_core::frame::{Flight, Frame, Impairment, Kind, ProcessFrame, RouteFrame, Row}; }
    { use netsplit_core::gate::{Admission, Caller, Connection, GATES, Gate, GateSettings, Gates, Notes, Ticket}; }
    { use netsplit_core::guidance::{Difference, Runs, Trial, affordable, design, worth}; }
    { use netsplit_core::guidance::advisor::{Advice, advise, mend}; }
    { use netsplit_core::guidance::guide::{Answer, Answers, Decision, GoldenPath, Guide, Question, Topic, guide}; }
    { use netsplit_core::history::{Call, Clock, Completion, History, Keys, LARGEST, Moment, Operation, ReadHistory, ReadOptions, Value,
        decimals, read, read_with}; }
    { use netsplit_core::history::workload::{End, Step, Tree, read}; }
    { use netsplit_core::imports::{Import, import}; }
    { use netsplit_core::kernel::{ActiveEffects, Class, Clock, Conditions, Disk, Effect, LinkCondition, LinkProfile, MessageLuck, Network,
        ProcessCondition, Queue, Transit}; }
    { use netsplit_core::kinds::{OBSERVERS, of}; }
    { use netsplit_core::kinds::balancer; }
    { use netsplit_core::kinds::balancer::params::Balancer; }
    { use netsplit_core::kinds::broker; }
    { use netsplit_core::kinds::broker::params::{Acknowledge, Broker, Copies, Delivery, Group, Keeps, Replicated, Sends, Stops, Topic}; }
    { use netsplit_core::kinds::cache; }
    { use netsplit_core::kinds::cache::params::{Cache, WriteMode}; }
    { use netsplit_core::kinds::client; }
    { use netsplit_core::kinds::client::params::Client; }
    { use netsplit_core::kinds::cluster; }
    { use netsplit_core::kinds::cluster::params::{Cluster, Detector, Phi, Probe, Swim, Timeout}; }
    { use netsplit_core::kinds::database; }
    { use netsplit_core::kinds::database::params::{Condition, Database, Isolation, OpenWork, Statement, Sum}; }
    { use netsplit_core::kinds::event_store; }
    { use netsplit_core::kinds::event_store::params::{EventStore, Keeps, Projection, Trusts}; }
    { use netsplit_core::kinds::ledger; }
    { use netsplit_core::kinds::ledger::params::{Effect, Ledger, Rule, Tells, Transition}; }
    { use netsplit_core::kinds::limiter; }
    { use netsplit_core::kinds::limiter::params::Limiter; }
    { use netsplit_core::kinds::locks; }
    { use netsplit_core::kinds::locks::params::Locks; }
    { use netsplit_core::kinds::registry; }
    { use netsplit_core::kinds::registry::params::Registry; }
    { use netsplit_core::kinds::router; }
    { use netsplit_core::kinds::router::params::{Division, Router}; }
    { use netsplit_core::kinds::saga::{OrchestratorSettings, OrderPlan, ParticipantSettings}; }
    { use netsplit_core::kinds::saga::observer::{SAGAS, Saga, SagaStep, sagas}; }
    { use netsplit_core::kinds::saga::params::{Moves, Orchestrator, Participant, Protocol, SagaStep}; }
    { use netsplit_core::kinds::service; }
    { use netsplit_core::kinds::service::params::{Registers, Service, Startup, Strain, WarmUp}; }
    { use netsplit_core::kinds::store; }
    { use netsplit_core::kinds::store::params::Store; }
    { use netsplit_core::kinds::table; }
    { use netsplit_core::kinds::table::params::{Capture, Outbox, Table}; }
    { use netsplit_core::letters::{Letter, Letters}; }
    { use netsplit_core::link::{DEFAULT_LAB, DEFAULT_SEED, LONGEST_NAME, Link, RESERVED_NAMES, Stem, VIEW_NAMES, pack, unpack}; }
    { use netsplit_core::luck::{Distribution, Draw, DrawKey, Entity, Fortune, Luck, Purpose, Sampler, Seed, Zipf}; }
    { use netsplit_core::machine::Output; }
    { use netsplit_core::measured::Measured; }
    { use netsplit_core::nodes::{Event, Progress, Simulation}; }
    { use netsplit_core::observer::{ChartDefinition, Course, CurveDefinition, Derived, ExpectationDefinition, Facts, FlightState, Judgement,
        Loss, LossDefinition, MetricDefinition, Moment, NodeTable, Observer, ProcessState, Shown, State, TableMaker, Tell,
        TimelineDefinition, VerdictDefinition, always, histogram, levels, mean, no_note, quantiles, ratio, share}; }
    { use netsplit_core::observers::{all, charts, check, curves, measure, metrics, node_summaries, route_summaries, timelines, verdicts}; }
    { use netsplit_core::observers::requests::{Latencies, REQUESTS, measured_of_types, metrics_of_types, of_successes}; }
    { use netsplit_core::packet::{Body, CallId, Order, Packet, Request, Seen, TimeLeft, Token}; }
    { use netsplit_core::panel::{Cell, EventKind, LogLine, Mark, Sought, StateTable, StateTableRow, StateTimeline, StateTimelineRow,
        StateTimelineSpan, Tone}; }
    { use netsplit_core::params::{Bytes, Field, Issue, Issues, Kind, Money, Param, Path, Rate, Share, capital, is_logarithmic, shorten}; }
    { use netsplit_core::plan::{Alternative, Catalogue, Change, Comparison, DiscoverySettings, Distance, DynamicTarget, Expected, Failures,
        Goal, Handlers, Hosting, LeaderTarget, Load, MessageTimes, MixSettings, NodeKind, NodeSettings, Notice, Op, Outages, Outcomes, Plan,
        PlannedFault, ProcessPlan, Program, Promise, Put, ResolvedTarget, Resolver, Rollout, RoutePlan, RouteSettings, STATUSES, Settings,
        Shape, Site, StartupSettings, Tables, Tracing, Traits, Turns, TypeSettings, Weakness, WorkloadSettings, check_type, lasts, pool,
        slots}; }
    { use netsplit_core::planner; }
    { use netsplit_core::policies::{OBSERVERS, check, gates}; }
    { use netsplit_core::policies::breaker; }
    { use netsplit_core::policies::breaker::params::{Breaker, FailureRate}; }
    { use netsplit_core::policies::bulkhead; }
    { use netsplit_core::policies::bulkhead::params::Bulkhead; }
    { use netsplit_core::policies::connections; }
    { use netsplit_core::policies::connections::params::Connections; }
    { use netsplit_core::policies::limiter::by_rate; }
    { use netsplit_core::presets::{Listed, Preset, QUESTIONS, all, family_title, find, first, named, search, unknown}; }
    { use netsplit_core::products::{Policy, policies}; }
    { use netsplit_core::recording::{Asked, Budget, ClientRequest, Digest, Entry, Guarded, Level, MessageNote, NodeTotals, NodeWindow,
        Observation, ProcessBin, ProcessSeries, Recorder, Recording, RouteSeries, RouteWindow, Step, Stepped, StoreCall, Told, What,
        with_second_keys}; }
    { use netsplit_core::replay::Replay; }
    { use netsplit_core::replication::{Input, Output, Record, Single, SingleReply}; }
    { use netsplit_core::replication::in_sync::{Acknowledge, Controller, Election, Entry, InSync, InSyncSettings, Input, Message, Output,
        Position, Record, Replica, Reply, Timer}; }
    { use netsplit_core::replication::leader_follower::{Acknowledge, Answer, Entry, Input, LeaderFollower, LeaderFollowerSettings, Message,
        Monitor, Output, Position, Reads, Record, Replica, Reply, Request, Timer}; }
    { use netsplit_core::replication::multi_leader::{Change, Conflicts, Data, Dot, ITEMS, Input, Message, MultiLeader, MultiLeaderSettings,
        Output, Reply, Timer, Update, Vector, Write}; }
    { use netsplit_core::replication::quorum::{Input, Output, Quorum, QuorumMessage, QuorumReply, QuorumSettings, Record, Regions, Round,
        Sums, Timer, Trip, Version, Versioned, fresh_after, miss_probability, within_versions}; }
    { use netsplit_core::resilience::{ActiveSettings, AdaptiveLimit, AdaptiveSettings, AdaptiveThrottle, Backoff, BreakerSettings,
        BudgetSettings, Bulkhead, BulkheadSettings, CallKind, CircuitBreaker, ConnectionPool, ConnectionSettings, Counting, Counts,
        Deadline, Ejection, EjectionSettings, Entry, Failure, Grant, Growth, Hedging, HedgingSettings, Illegal, Jitter, Lease, Method, Over,
        Permit, ProbeSettings, Probed, RateLimiter, RateSettings, Rejected, Retry, RetryBudget, RetryLimitSettings, RetryLimits, RetryRules,
        Search, Slow, StartupProbe, State, Tally, ThrottleSettings, TokenBucket, TokenBucketSettings, TokenSettings, Transition, Trial,
        Trip, Window, WindowLimiter, WindowSettings, expected_attempts, first_illegal}; }
    { use netsplit_core::scenario::{Accepts, Active, Adaptive, Arrivals, Balance, Budget, Cached, Call, Chaos, Choice, Claim, Clock, Closed,
        CoDel, Common, Control, ControlState, Crash, Cue, Cut, Deed, Document, Editor, Eject, Errors, Failed, Fallback, FanOut, Fault,
        FaultKind, Flush, Growth, Hedge, Jitter, Kind, LONGEST, Latency, LeakyBucket, Limit, Link, Locked, Loss, Mischief, Mix, Network,
        Node, Objective, Occasion, OnWrite, Open, Order, Outages, Pause, Place, Publish, Queueing, Ramp, Replication, RequestType, Restart,
        Retry, Rollout, Scenario, Scope, Set, Shown, Slow, SourceColumn, SourceRow, SourceTable, Spike, Step, Steps, Story, Tab, Throttle,
        TokenBucket, Tokens, Transaction, Transport, Tries, Try, TryElse, VERSION, Window, Workload, apply, change, changed, controls,
        differences, line_of, parameters, read_json, schema}; }
    { use netsplit_core::session::{Amended, Design, Documents, Intention, Offer, Opened, Outline, Reading, Reply, Request, Response,
        Session, Source, WantedLink}; }
    { use netsplit_core::sort::{ascending, by, by_key}; }
    { use netsplit_core::stores::{OBSERVERS, StoreMode, of}; }
    { use netsplit_core::stores::leader_follower; }
    { use netsplit_core::stores::leader_follower::params::{Acknowledge, LeaderFollower, Reads}; }
    { use netsplit_core::stores::leadership::{LogEntry, ReplicaLog, ReplicaLogs}; }
    { use netsplit_core::stores::multi_leader; }
    { use netsplit_core::stores::multi_leader::params::{Conflicts, Data, MultiLeader}; }
    { use netsplit_core::stores::multi_paxos; }
    { use netsplit_core::stores::multi_paxos::params::{MultiPaxos, Reads}; }
    { use netsplit_core::stores::paxos; }
    { use netsplit_core::stores::paxos::params::Paxos; }
    { use netsplit_core::stores::quorum; }
    { use netsplit_core::stores::quorum::params::Quorum; }
    { use netsplit_core::stores::raft; }
    { use netsplit_core::stores::raft::params::{Change, Number, Raft, Reads}; }
    { use netsplit_core::stores::single::SingleSettings; }
    { use netsplit_core::stores::single::params::{Durability, Idempotency, Overlap, Single}; }
    { use netsplit_core::summary::{Better, Chart, Curve, Evidence, Expected, FaultSpan, Histogram, Holds, Line, Metric, NodeSummary,
        ObjectiveResult, RouteSummary, Summary, Verdict}; }
    { use netsplit_core::time::{Instant, SECOND, Span}; }
    { use netsplit_core::topology::{Auxiliaries, LinkShape, NodeShape, ProcessShape, RouteShape, Topology}; }
    { use netsplit_core::traffic::{Admission, Asked, Cache, CacheSettings, CoDel, CoDelSettings, Directory, Endpoints, Gaps, Listing,
        LoadBalancer, Lookup, Move, Next, Order, Pace, Placement, Policy, Pool, PoolSettings, RateCurve, STANDING, Turns}; }
    { use netsplit_core::transactions; }
    { use netsplit_core::transactions::database::{Abort, Commit, Database, Execution, Expression, Formula, Isolation, Statement, Stop,
        Version}; }
    { use netsplit_core::transactions::idempotency::{Admission, IdempotencyKeys, Overlap}; }
    { use netsplit_core::transactions::leases::{Fence, Grant, Leases}; }
    { use netsplit_core::transactions::pairs::{Output, Pair, Pairs, Part, Record, Work}; }
    { use netsplit_core::transactions::saga::{Command, Effect, Entry, Input, Key, Orchestrator, Order, Output, Participant,
        ParticipantOutput, Phase, Record, Report, SagaOutcome, SagaReply, SagaSettings, SagaState, Step, transfer}; }
    { use netsplit_core::transactions::two_phase::{Answer, Branch, BranchRecord, Coordinator, CoordinatorInput, CoordinatorOutput,
        CoordinatorRecord, Decision, Key, Order, Participant, ParticipantInput, ParticipantMessage, ParticipantOutput, Patience,
        PeerMessage, PeerWord, Peers, Phase, Phases, Turn}; }
    { use netsplit_core::unit::Unit; }
    { use netsplit_core::validation::{Figure, Magnitude, Measure, Reference, Row, Shown, Source, Statistic, Sweep, TOPICS, Tolerance,
        Topic}; }
    { use netsplit_core::verdicts; }
    { use netsplit_core::verdicts::evidence::{HEADINGS, Row, client, of_keys, remarks, rows, told}; }
    { use netsplit_core::verdicts::guarantees::{GUARANTEES, Guarantee, check}; }
    { use netsplit_core::verdicts::isolation::{Anomaly, Dependency, Edge, Finding, History, LEVELS, Level, Period, Read, Report,
        Transaction, Update, check, check_at, check_real_time}; }
    { use netsplit_core::verdicts::judge::{Consistency, Judge, Judged, JudgedKeys, JudgedWorkload, Question, judge}; }
    { use netsplit_core::verdicts::linearizability::{FailedCas, Finding, Model, Nil, Options, Violation, check, verdict}; }
    { use netsplit_core::verdicts::workloads::{Fault, Judgement, Link, WORKLOADS, Workload, check}; }
    { use netsplit_core::views::{Arrow, Bar, Because, Chosen, Excerpt, Fate, Group, Groups, Happening, Lane, Operations, Part, Row, Source,
        SpaceTime, Spent, StatusSpan, Stretch, Tie, Viewer, WantedOperations, WantedRequests, WantedSpaceTime, Waterfall, Why, excerpt}; }
    { use netsplit_core::vocabulary::{BallotId, BreakerState, Cause, CommitmentChange, ConnectionChange, DROP, DecreeChange, DecreeValue,
        EventId, Feedback, GroupMembers, LeaseChange, MessageKind, NO_REQUEST, Observed, Outcome, ReplicaRole, ReportName, RequestKind,
        SagaChange, StartupChange, Status, TransactionChange, Verb, VerbTraits, written_by}; }
};

#[rustfmt::skip]
const _: () = {
    { use netsplit_picture::STYLE; }
    { use netsplit_picture::chart::{ChartOptions, Map, Style, Sweep, cdf, csv, curve, draw, figure, heat_strip, histogram, map, sweep,
        table, values_at}; }
    { use netsplit_picture::diagram::{Marks, Selected, describe, draw, key, outline}; }
    { use netsplit_picture::excerpt::draw; }
    { use netsplit_picture::geometry::{Point, Rect}; }
    { use netsplit_picture::layout::{Crowd, Direction, Form, Layout, NodeBox, Seat, Tag, Wire, ZoneBox}; }
    { use netsplit_picture::lettering::{Face, NAME_LIMIT, name, shown}; }
    { use netsplit_picture::number::{percent, plural, print, trimmed}; }
    { use netsplit_picture::operations::{Highlight, draw}; }
    { use netsplit_picture::scene::{Anchor, Element, Group, Scene, Shape}; }
    { use netsplit_picture::space_time::{draw, legend_height}; }
    { use netsplit_picture::sparkline::draw; }
    { use netsplit_picture::state_timelines::draw; }
    { use netsplit_picture::stretch::{StretchOptions, cursor}; }
    { use netsplit_picture::svg::{in_both_themes, standalone, to_text}; }
    { use netsplit_picture::theme::{Theme, resolved}; }
    { use netsplit_picture::time_axis::{LEFT, RIGHT, TimeAxis}; }
    { use netsplit_picture::timeline::{TimelineOptions, draw}; }
    { use netsplit_picture::why::{bars, waterfall}; }
};
