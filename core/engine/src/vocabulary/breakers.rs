//! Words of breakers.

words! {
    /// State of a breaker.
    #[derive(Default)]
    pub enum BreakerState {
        /// It lets them pass and watches.
        #[default]
        Closed = "closed",
        /// It refuses them.
        Open = "open",
        /// It lets a few pass, to see.
        HalfOpen = "half open",
    }
}

words! {
    /// Cause of a change of a breaker's state.
    pub enum Cause {
        /// How calls ended.
        Calls = "calls",
        /// It was open long enough.
        Time = "time",
        /// Its process crashed, and a new life begins with a closed breaker.
        Crash = "crash",
    }
}

words! {
    /// Verdict on the callee at the end of a call.
    pub enum Feedback {
        /// It has failed.
        Failure = "failure",
        /// It has done what it should.
        Success = "success",
        /// Nothing: nobody waited for the end.
        Nothing = "nothing",
    }
}
