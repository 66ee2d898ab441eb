//! Steps for control flow and timing: named endpoints, branches, loops, concurrent step lists and correlated durations.

use netsplit_base::params::{Field, Issues, Kind, Param, Path, Ratio, declare};
use netsplit_base::random::Distribution;
use serde_json::{Value, json};

use super::Steps;

declare! {
    /// Calls a named endpoint of a service. The handler fails if the call fails.
    pub struct EndpointCall {
        /// The service to call, or a load balancer in front of that service.
        call: String, @fixed;
        /// The name of the handler to run in the called service.
        endpoint: String, @fixed;
    }
}

declare! {
    /// One arm of a weighted branch.
    pub struct Arm {
        /// Relative weight of this branch; the probability of taking the branch is its weight divided by the sum of all branch weights.
        weight: f64 = 1.0, in 0.0..=1e12;
        /// The steps to run if the handler takes this branch.
        r#do: Steps, @fixed;
    }
}

declare! {
    /// Runs steps several times, as an N+1 query does. After a failure, no further iteration starts.
    pub struct Repeat {
        /// Number of times that the handler runs the steps in `do`.
        repeat: u32, in 0.0..=10_000.0;
        /// The steps to run in each iteration of the loop.
        r#do: Steps, @fixed;
        /// Maximum number of loop iterations that run concurrently.
        concurrency: u32 = 1, in 1.0..=10_000.0;
    }
}

declare! {
    /// Runs several step lists concurrently and waits for all of them. The handler fails if any list fails.
    pub struct ParallelSteps {
        /// Lists of steps that the handler runs concurrently, waiting for all of them to finish.
        parallel: StepLists, @fixed;
    }
}

declare! {
    /// Starts step lists in the background and ignores their results.
    pub struct AsyncSteps {
        /// Lists of steps that the handler starts in the background, without waiting for their results.
        r#async: StepLists, @fixed;
    }
}

declare! {
    /// Work whose duration is correlated with other steps of the same client request.
    pub struct CorrelatedWork {
        /// Processing time of this handler step.
        work: Distribution;
        /// Correlation between this step's duration and the durations of other steps in the same client request (Gaussian copula). All handler
        /// steps that set `correlation` tend to be slow for the same requests, even in different services. At a correlation of 100%, all correlated steps of a request take their durations from the same latency percentile.
        correlation: Ratio, in 0.0..=1.0;
    }
}

declare! {
    /// A wait whose duration is correlated with other steps of the same client request.
    pub struct CorrelatedWait {
        /// Time for which this step holds the thread without using the CPU.
        wait: Distribution;
        /// Correlation between this step's duration and the durations of other steps in the same client request (Gaussian copula). All handler
        /// steps that set `correlation` tend to be slow for the same requests, even in different services. At a correlation of 100%, all correlated steps of a request take their durations from the same latency percentile.
        correlation: Ratio, in 0.0..=1.0;
    }
}

/// Step lists that run concurrently.
#[derive(Clone, PartialEq, Debug)]
pub struct StepLists(pub Vec<Steps>);

impl Field for StepLists {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        Vec::read(value, path, issues).map(Self)
    }

    fn write(&self) -> Value {
        self.0.write()
    }

    /// The schema requires at least one item, because an empty list is parsed as a list of node names.
    fn schema() -> Value {
        json!({ "type": "array", "items": Steps::schema(), "minItems": 1 })
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        self.0.find(path)
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        self.0.list(prefix, into);
    }
}

/// True if a `parallel` or `async` step holds step lists, not node names.
pub(super) fn has_step_lists(step: &Value) -> bool {
    step["parallel"][0].is_array() || step["async"][0].is_array()
}

pub(super) fn has_correlation(step: &Value) -> bool {
    step.get("correlation").is_some()
}
