//! Connection, endpoint and startup events.

words! {
    /// A connection event at the accepting process.
    pub enum ConnectionChange {
        /// A connection was opened.
        Opened = "opened",
        /// A connection was refused, because the limit was reached.
        Refused = "refused",
        /// A connection was closed.
        Closed = "closed",
    }
}

words! {
    /// A change in a caller's view of one instance of its callee.
    pub enum EndpointChange {
        /// The caller has no connection to the instance, and failed to open one.
        Unreachable = "cannot connect to",
        /// The caller has reconnected to the instance.
        Reconnected = "reconnects to",
        /// A DNS response names the instance as the new primary.
        Primary = "learns from DNS that the primary is",
        /// A DNS response adds the instance.
        Added = "learns from DNS to use",
        /// A DNS response no longer lists the instance.
        Removed = "learns from DNS to stop using",
    }
}

words! {
    /// A stage in the startup of a process.
    pub enum StartupChange {
        /// The process has started and is not ready yet.
        Begun = "starts",
        /// The process is ready and serves traffic.
        Done = "is ready and serves traffic",
        /// The process failed its startup probe and is restarted.
        GivenUp = "fails its startup probe and restarts",
        /// The process stopped, before or after it became ready.
        Stopped = "stops",
    }
}

words! {
    /// Why a process crashed without a fault.
    pub enum CrashCause {
        /// The process held too many requests and ran out of memory.
        OutOfMemory = "runs out of memory and crashes",
        /// The process handled a poison message.
        Poison = "crashes on a poison message",
    }
}

impl StartupChange {
    /// A short description, if the event is notable.
    pub(super) fn description(self) -> Option<String> {
        matches!(self, Self::Done | Self::GivenUp).then(|| self.word().to_owned())
    }
}
