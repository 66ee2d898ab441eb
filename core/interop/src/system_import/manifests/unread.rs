//! Reports what the names in a workload's configuration hint at, but do not settle: a Redis that is a job queue, and call policies.

use netsplit_base::params::join_names;

use super::images::{Role, contains_keyword};
use super::system::{DeclaredSystem, Workload, WorkloadId, printable};
use crate::policy_names::is_policy_name;

/// Words in the names, commands and variables of job queues and their workers.
#[rustfmt::skip]
const QUEUE_WORDS: &[&str] = &[
    "worker", "workers", "consumer", "queue", "queues", "broker", "job", "jobs", "task", "tasks", "celery", "celeryworker", "sidekiq", "resque", "rq",
    "rqworker", "bull", "bullmq", "dramatiq", "huey", "arq", "asynq", "horizon", "hangfire", "qcluster",
];

/// The purpose for which a variable holds an address.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Purpose {
    Queue,
    Cache,
    Unknown,
}

impl Purpose {
    pub(super) fn of_variable(key: &str) -> Self {
        if contains_keyword(key, &["cache", "session", "sessions", "result"]) {
            Self::Cache
        } else if contains_keyword(key, QUEUE_WORDS) {
            Self::Queue
        } else {
            Self::Unknown
        }
    }
}

impl Workload {
    /// Records that the workload runs jobs, if its name, image or command says so. An option such as gunicorn's `--workers` does not.
    pub(super) fn detect_worker(&mut self, texts: [&str; 3]) {
        let words = texts.into_iter().flat_map(|text| text.split([' ', '"', ',']));
        let mut words = words
            .chain([self.id.name.as_str()])
            .filter(|word| !word.starts_with('-') && !word.contains("vicorn"));
        self.is_worker =
            self.role == Role::Service && words.any(|word| contains_keyword(word, QUEUE_WORDS));
    }

    pub(super) fn record_policy_variable(&mut self, key: &str) {
        if self.role == Role::Service && is_policy_name(key) {
            self.policy_variables.insert(printable(key));
        }
    }
}

impl DeclaredSystem {
    pub(super) fn report_unread(&mut self) {
        for id in 0..self.workloads.len() {
            let label = self.workload_label(id);
            if self.may_be_queue(id) {
                self.notes.general.push(format!(
                    "{label} may be a job queue, but is not simulated as a broker, so no worker gets jobs from it. If it is one, make it a node of kind `broker`, with the workers in its topic's `to`."
                ));
            }
            let variables = &self.workloads[id].policy_variables;
            if !variables.is_empty() {
                self.notes.general.push(format!(
                    "These retry, limit and timeout variables of {label} are not read; set them on its calls: {}.",
                    join_names(variables.iter().map(String::as_str))
                ));
            }
        }
    }

    fn may_be_queue(&self, id: WorkloadId) -> bool {
        let store = &self.workloads[id];
        if store.role != Role::Cache || store.is_memcached || store.is_sentinel {
            return false;
        }
        let targets = |service: usize| self.services[service].workloads.iter().copied();
        let mut uses =
            self.address_purposes.iter().filter(|(_, to, _)| targets(*to).any(|to| to == id));
        let is_used_as_queue = uses.any(|(from, _, purpose)| {
            *purpose == Purpose::Queue
                || *purpose == Purpose::Unknown && self.workloads[*from].is_worker
        });
        // Such a worker has the address in its code.
        let lacks_queue = |worker: WorkloadId| {
            let services = self.service_references.range((worker, 0)..(worker + 1, 0));
            let mut known = services.flat_map(|(_, to)| targets(*to));
            self.workloads[worker].is_worker
                && !known.any(|to| matches!(self.workloads[to].role, Role::Cache | Role::Broker))
        };
        let has_broker = self.workloads.iter().any(|other| other.role == Role::Broker);
        is_used_as_queue
            || contains_keyword(&store.id.name, QUEUE_WORDS)
            || !has_broker
                && !contains_keyword(&store.id.name, &["cache"])
                && (0..self.workloads.len()).any(lacks_queue)
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::import;

    fn notes_of(services: &str) -> String {
        let compose = format!("services:\n  kv: {{ image: 'redis:7' }}\n  {services}");
        import(&[&compose]).unwrap().report.notes.join("\n")
    }

    #[test]
    fn a_redis_that_a_worker_uses_may_be_a_queue() {
        for (services, is_queue) in [
            ("site: { build: ., environment: { CELERY_BROKER_URL: 'redis://kv/0' } }", true),
            (
                "mail: { build: ., command: bundle exec sidekiq, environment: { REDIS_URL: 'redis://kv' } }",
                true,
            ),
            (
                "mail: { build: ., command: [php, artisan, 'queue:work'], environment: { REDIS_HOST: kv } }",
                true,
            ),
            ("worker: { build: ., depends_on: [kv] }", true),
            ("worker: { build: ., environment: { CACHE_URL: 'redis://kv' } }", false),
            (
                "site: { build: ., command: gunicorn --workers 4 a, environment: { REDIS_URL: 'redis://kv' } }",
                false,
            ),
        ] {
            assert_eq!(
                notes_of(services).contains("kv may be a job queue"),
                is_queue,
                "{services}"
            );
        }
    }

    #[test]
    fn policy_variables_are_named_without_their_values() {
        let notes = notes_of(
            "site: { build: ., environment: { HTTP_RETRIES: 4711, DB_POOL_SIZE: 5, PORT: 1 } }",
        );
        assert!(
            notes.contains(
                "of site are not read; set them on its calls: DB_POOL_SIZE, HTTP_RETRIES."
            )
        );
        assert!(!notes.contains("4711"));
    }
}
