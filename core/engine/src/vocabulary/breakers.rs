//! Circuit breaker states and transitions.

words! {
    /// State of a breaker.
    #[derive(Default)]
    pub enum BreakerState {
        /// Calls pass, and their outcomes are counted.
        #[default]
        Closed = "closed",
        /// Calls are rejected.
        Open = "open",
        /// A limited number of probe calls pass.
        HalfOpen = "half open",
    }
}

words! {
    /// Cause of a change of a breaker's state.
    pub enum Cause {
        /// The outcomes of recent calls.
        Calls = "calls",
        /// The open period expired.
        Time = "time",
        /// The process crashed, and restarts with a closed breaker.
        Crash = "crash",
    }
}

words! {
    /// How a circuit breaker counts a completed call.
    pub enum Feedback {
        /// The call counts as a failure.
        Failure = "failure",
        /// The call counts as a success.
        Success = "success",
        /// The call was cancelled and is not counted.
        Nothing = "nothing",
    }
}
