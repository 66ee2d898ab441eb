//! Faults and their times. An intervention of the page is a fault that was added by hand.
//!
//! Faults are a list, because their order decides between those that begin at one moment, and because interventions
//! are added at its end. A fault may have a name; paths then say `faults.outage.lasts` instead of `faults.1.lasts`.
//!
//! A target names processes: `app` all of a node, `app/2` its second process, `zone:eu/a` or
//! `region:eu` all that is there, `leader:db` the leader of that store when the fault begins, and
//! `leader:db+1` also the replica after it.

use netsplit_base::params::{
    Field, Issues, Kind, Object, Param, Path, Share, choices, declare, is_item_name, tagged,
};
use netsplit_base::time::Span;
use serde_json::Value;

/// Duration of a fault that is over at once: long enough to be seen.
const MOMENT: Span = Span::from_millis(1);

/// Something that goes wrong, with its moment.
#[derive(Clone, PartialEq, Debug)]
pub struct Fault {
    /// Name and moment.
    pub occasion: Occasion,
    /// Its kind, with its parameters.
    pub kind: FaultKind,
}

declare! {
    /// Name and time of a fault.
    pub struct Occasion {
        /// Name in paths, such as `outage` in `faults.outage.lasts`; without one, its number in the list from 0 on.
        name: Option<String> = None, @fixed;
        /// Start time.
        at: Span, in 0.0..=86400.0;
    }
}

tagged! {
    /// Kind of a fault.
    pub enum FaultKind by "fault" {
        /// Processes or whole hosts stop and lose all that is not on disk.
        Crash(Crash) = "crash",
        /// Processes stop and come back after their boot time.
        Restart(Restart) = "restart",
        /// Processes are replaced one after the other, so that enough of them serve at any time.
        Rollout(Rollout) = "rollout",
        /// Caches forget all that they keep, as if by the hand of an operator.
        Flush(Flush) = "flush",
        /// Processes fail at random moments and come back, each on its own.
        Outages(Outages) = "outages",
        /// Something goes wrong now and then, as a seed draws it.
        Chaos(Chaos) = "chaos",
        /// Processes stand still, keep everything, and answer late.
        Pause(Pause) = "pause",
        /// Work takes longer by a factor.
        Slow(Slow) = "slow",
        /// Messages between two groups do not pass.
        Cut(Cut) = "cut",
        /// Links take longer.
        Latency(Latency) = "latency",
        /// Links lose more.
        Loss(Loss) = "loss",
        /// Processes answer a share of the requests with an error.
        Errors(Errors) = "errors",
        /// The clocks of hosts are wrong.
        Clock(Clock) = "clock",
        /// A parameter has another value from now on.
        Set(Set) = "set",
    }
}

choices! {
    /// Part that crashes.
    pub enum Scope {
        /// The process: its host refuses connections.
        Process = "process",
        /// The host: silence.
        Host = "host",
    }
}

declare! {
    /// Processes or whole hosts stop and lose all that is not on disk.
    pub struct Crash {
        /// Until it is back; for the rest of the run if left out.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Processes that crash: a node, one of its processes such as `db/2`, `zone:eu/a`, `region:eu`, or
        /// `leader:db`, the leader of that store at that moment.
        target: String;
        /// The process (connections are refused) or its host (silence).
        scope: Scope = Scope::Process;
    }
}

declare! {
    /// Processes stop and come back after their boot time.
    pub struct Restart {
        /// Processes to restart.
        target: String;
        /// Time that it takes to come back.
        boot: Span = Span::from_millis(2000), in 0.000_001..=3600.0;
    }
}

declare! {
    /// Processes are replaced one after the other, so that enough of them serve at any time (a rolling update). One stops as soon as more
    /// serve than have to, and comes back as new. Those that do not serve when it begins are new already.
    pub struct Rollout {
        /// Processes to replace.
        target: String;
        /// Processes of the target that have to serve at any time.
        serve: u32 = 1, in 0.0..=1000.0;
        /// Time that one takes to come back.
        boot: Span = Span::from_millis(2000), in 0.000_001..=3600.0;
    }
}

declare! {
    /// Caches forget all that they keep, as if by the hand of an operator.
    pub struct Flush {
        /// The cache to flush.
        target: String;
    }
}

declare! {
    /// Processes fail at random moments and come back, each on its own. A process is up for MTTF / (MTTF + MTTR) of the time.
    pub struct Outages {
        /// Duration; for the rest of the run if left out. At the end all are back.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Processes that fail: a node, one of its processes such as `db/2`, `zone:eu/a`, `region:eu`, or
        /// `leader:db`, the leader of that store at the beginning.
        target: String;
        /// Mean time to failure: how long a process stays up on average; exponential, so it does not age.
        mttf: Span = Span::from_millis(99_000), in 0.000_1..=86400.0;
        /// Mean time to repair: how long it stays down on average; exponential.
        mttr: Span = Span::from_millis(1_000), in 0.000_1..=86400.0;
        /// The process (connections are refused) or its host (silence).
        scope: Scope = Scope::Process;
    }
}

declare! {
    /// Something goes wrong now and then, as a seed draws it: when, what and for how long, for each process on its own.
    pub struct Chaos {
        /// Duration; for the rest of the run if left out. At the end all is well.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Processes that it hits: nodes, single processes such as `db/2`, `zone:eu/a` or `region:eu`.
        targets: Vec<String>;
        /// Kinds of trouble.
        kinds: Vec<Mischief> = vec![Mischief::Crash, Mischief::Pause, Mischief::Slow];
        /// Mean time until something goes wrong with a process; exponential.
        every: Span = Span::from_millis(10_000), in 0.01..=86400.0;
        /// Mean time that it lasts; exponential.
        each: Span = Span::from_millis(1_000), in 0.001..=86400.0;
        /// Another seed draws other faults. It is not that of the run: the same faults hit every run.
        seed: u32 = 1, in 0.0..=1_000_000.0;
    }
}

choices! {
    /// Trouble with a process.
    pub enum Mischief {
        /// It crashes: connections are refused.
        Crash = "crash",
        /// Its host is gone: silence.
        Host = "host",
        /// It stands still, as a garbage collector makes it.
        Pause = "pause",
        /// Its work takes ten times as long.
        Slow = "slow",
        /// Half of the requests get an error.
        Errors = "errors",
        /// Its messages take 200 ms longer.
        Latency = "latency",
        /// It is cut off from everybody.
        Cut = "cut",
    }
}

declare! {
    /// Processes stand still, keep everything, and answer late.
    pub struct Pause {
        /// Duration; for the rest of the run if left out.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Processes that pause.
        target: String;
    }
}

declare! {
    /// Work takes longer by a factor.
    pub struct Slow {
        /// Duration; for the rest of the run if left out.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Processes that are slow.
        target: String;
        /// Factor by which work that begins meanwhile takes longer.
        factor: f64 = 10.0, in 0.01..=10_000.0;
    }
}

declare! {
    /// Messages between two groups do not pass.
    pub struct Cut {
        /// Duration; for the rest of the run if left out.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Targets on one side; `leader:db+1` is the leader of db at that moment, and the replica after it.
        from: Vec<String>;
        /// Targets on the other side; all the rest if left out.
        to: Option<Vec<String>> = None;
        /// Only messages from `from` to `to` are stopped.
        one_way: bool = false;
    }
}

declare! {
    /// Links take longer.
    pub struct Latency {
        /// Duration; for the rest of the run if left out.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Targets on one side; every link if left out.
        from: Option<Vec<String>> = None;
        /// Targets on the other side; all the rest if left out.
        to: Option<Vec<String>> = None;
        /// Added to the latency of each message, one way.
        add: Span = Span::from_millis(100), in 0.0..=3600.0;
    }
}

declare! {
    /// Links lose more.
    pub struct Loss {
        /// Duration; for the rest of the run if left out.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Targets on one side; every link if left out.
        from: Option<Vec<String>> = None;
        /// Targets on the other side; all the rest if left out.
        to: Option<Vec<String>> = None;
        /// Only messages from `from` to `to` are lost.
        one_way: bool = false;
        /// Share of transmissions lost, in place of the link's own where that is smaller.
        share: Share = Share(0.1), in 0.0..=1.0;
    }
}

declare! {
    /// Processes answer a share of the requests with an error.
    pub struct Errors {
        /// Duration; for the rest of the run if left out.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Processes that answer with errors.
        target: String;
        /// Share of the requests.
        share: Share = Share(0.1), in 0.0..=1.0;
    }
}

declare! {
    /// The clocks of hosts are wrong; timers run by them.
    pub struct Clock {
        /// Duration; for the rest of the run if left out.
        lasts: Option<Span> = None, in 0.000_001..=86400.0;
        /// Processes whose hosts have a wrong clock.
        target: String;
        /// How far ahead the clock is set; behind if `behind` is true.
        offset: Span = Span::ZERO, in 0.0..=86400.0;
        /// The offset is backwards.
        behind: bool = false;
        /// How fast the clock runs: 1 is right, 1.1 gains six minutes an hour.
        rate: f64 = 1.0, in 0.1..=10.0;
    }
}

declare! {
    /// A parameter has another value from now on.
    pub struct Set {
        /// Path of the parameter, such as `nodes.app.concurrency`.
        path: String;
        /// Its value from then on.
        value: Value;
    }
}

impl Fault {
    /// Start time.
    pub fn at(&self) -> Span {
        self.occasion.at
    }

    /// Duration; `None` for the rest of the run.
    pub fn lasts(&self) -> Option<Span> {
        match &self.kind {
            FaultKind::Crash(fault) => fault.lasts,
            FaultKind::Restart(fault) => Some(fault.boot),
            // The faults that chaos brings about have times of their own.
            FaultKind::Flush(_) | FaultKind::Chaos(_) => Some(MOMENT),
            FaultKind::Outages(fault) => fault.lasts,
            FaultKind::Pause(fault) => fault.lasts,
            FaultKind::Slow(fault) => fault.lasts,
            FaultKind::Cut(fault) => fault.lasts,
            FaultKind::Latency(fault) => fault.lasts,
            FaultKind::Loss(fault) => fault.lasts,
            FaultKind::Errors(fault) => fault.lasts,
            FaultKind::Clock(fault) => fault.lasts,
            // How long that takes depends on how soon the new processes serve.
            FaultKind::Rollout(_) | FaultKind::Set(_) => None,
        }
    }

    /// Its path: by its name if it has one, else by its place in the list.
    pub fn path(&self, index: usize) -> Path {
        let number = index.to_string();
        let name = self.name().filter(|name| is_item_name(name));
        Path::root().child("faults").child(name.unwrap_or(&number))
    }
}

/// Name, moment and kind stand side by side in one object.
impl Field for Fault {
    const KIND: Kind = Kind::Group;
    const NAMED: bool = true;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let mut object = Object::open(value, path, issues)?;
        let word = FaultKind::read_tag(&mut object, issues)?;
        let occasion = Occasion::read_fields(&mut object, issues);
        let kind = FaultKind::read_variant(word, &mut object, issues);
        object.close(issues);
        let (occasion, kind) = (occasion?, kind?);
        Some(Self { occasion, kind })
    }

    fn write(&self) -> Value {
        let mut value = self.kind.write();
        if let (Value::Object(all), Value::Object(more)) = (&mut value, self.occasion.write()) {
            all.extend(more);
        }
        value
    }

    fn schema() -> Value {
        let occasion = Occasion::schema();
        let mut schema = FaultKind::schema();
        for variant in schema["oneOf"].as_array_mut().into_iter().flatten() {
            if let (Some(all), Value::Object(more)) = (
                variant["properties"].as_object_mut(),
                &occasion["properties"],
            ) {
                all.extend(more.clone());
            }
            if let (Some(all), Value::Array(more)) =
                (variant["required"].as_array_mut(), &occasion["required"])
            {
                all.extend(more.iter().cloned());
            }
        }
        schema
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        self.occasion.find(path).or_else(|| self.kind.find(path))
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        self.occasion.list(prefix, into);
        self.kind.list(prefix, into);
    }

    fn name(&self) -> Option<&str> {
        self.occasion.name.as_deref()
    }
}
