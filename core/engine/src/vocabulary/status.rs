//! The status of a process.

words! {
    /// The condition of a process.
    #[derive(Default)]
    pub enum Status {
        /// The process is running.
        #[default]
        Up = "up",
        /// The process is frozen, and responds after it resumes.
        Paused = "paused",
        /// The process has crashed; its host refuses connections.
        Crashed = "crashed",
        /// The host is down and drops packets silently.
        HostDown = "host down",
        /// The process is not ready yet and refuses requests.
        Starting = "starting",
        /// The replica does not exist at the moment.
        Absent = "absent",
        /// The process is removed from load balancing, and drains its requests before it exits.
        Terminating = "terminating",
    }
}
