//! Infers from its name, image and command what an application workload does: serve requests, forward them, or run jobs.

use super::images::contains_keyword;

#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) enum Duty {
    #[default]
    Server,
    /// A reverse proxy, which forwards each request to one backend.
    Proxy,
    /// The consumer of a queue.
    Worker(QueueStore),
    /// A scheduler, a one-off task or an administration tool, which users do not call.
    Auxiliary,
}

/// Where a worker's framework keeps its jobs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum QueueStore {
    Any,
    Redis,
    Database,
}

/// Words in the names and commands of workers. The first match wins.
#[rustfmt::skip]
const WORKER_WORDS: [(QueueStore, &[&str]); 3] = [
    (QueueStore::Database, &[
        "good-job", "delayed-job", "jobs-work", "bin-jobs", "solid-queue", "procrastinate", "db-worker", "graphile-worker", "process-tasks",
    ]),
    (QueueStore::Redis, &["sidekiq", "resque", "rq", "rqworker", "bull", "bullmq", "arq", "asynq", "horizon"]),
    (QueueStore::Any, &[
        "worker", "workers", "consumer", "consumers", "consume", "subscriber", "celery", "celeryd", "celeryworker", "dramatiq", "rundramatiq",
        "huey", "qcluster", "runworker", "queue-work", "queue-listen", "sneakers", "karafka",
    ]),
];

/// Commands that serve requests, whatever else the command line mentions.
#[rustfmt::skip]
const SERVER_WORDS: &[&str] = &["gunicorn", "uvicorn", "hypercorn", "daphne", "uwsgi", "runserver", "puma", "unicorn"];

/// Words in the names and commands of programs that share a worker's code, but run no jobs.
#[rustfmt::skip]
const SCHEDULER_WORDS: &[&str] = &[
    "beat", "celerybeat", "flower", "celeryflower", "scheduler", "rqscheduler", "schedule-work", "cron", "crond", "rq-dashboard", "bull-board",
];

/// Words in the names and images of one-off tasks and administration tools.
#[rustfmt::skip]
const TOOL_WORDS: &[&str] = &[
    "migrate", "migration", "migrations", "migrator", "init", "setup", "seed", "seeder", "backup", "adminer", "pgadmin", "pgadmin4", "pgweb",
    "phpmyadmin", "mongo-express", "redis-commander", "redisinsight", "kafdrop", "kafka-ui", "mailhog", "mailpit", "maildev", "mailcatcher",
    "certbot", "watchtower", "portainer",
];

/// Words in the names and images of reverse proxies.
#[rustfmt::skip]
const PROXY_WORDS: &[&str] = &[
    "nginx", "openresty", "traefik", "caddy", "haproxy", "envoy", "httpd", "varnish", "kong", "proxy", "lb", "loadbalancer", "load-balancer",
];

impl Duty {
    /// The command outranks the names, because one image often runs the server, its workers and their scheduler.
    pub(super) fn infer(name: &str, image_name: &str, command: &str) -> Self {
        let words = command.split([' ', '\n', '"', '\'', ',', '[', ']']);
        let words: Vec<_> =
            words.filter(|word| !word.starts_with('-') && !word.contains("://")).collect();
        let mentions = |texts: &[&str], keywords: &[&str]| {
            texts.iter().any(|text| contains_keyword(text, keywords))
        };
        let worker = |texts: &[&str]| {
            let entry = WORKER_WORDS.iter().find(|(_, keywords)| mentions(texts, keywords));
            entry.map(|(store, _)| Self::Worker(*store))
        };
        let names = [name, image_name];
        if mentions(&words, SERVER_WORDS) {
            Self::Server
        } else if mentions(&words, SCHEDULER_WORDS) && !words.contains(&"worker") {
            Self::Auxiliary
        } else if let Some(duty) = worker(&words) {
            duty
        } else if mentions(&names, SCHEDULER_WORDS) || mentions(&names, TOOL_WORDS) {
            Self::Auxiliary
        } else if let Some(duty) = worker(&names) {
            duty
        } else if mentions(&names, PROXY_WORDS) {
            Self::Proxy
        } else {
            Self::Server
        }
    }

    pub(super) fn takes_requests(self) -> bool {
        matches!(self, Self::Server | Self::Proxy)
    }
}
