//! Plans a database: a store, plus the options that need a write-ahead log.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::topology::Subtitle;
use netsplit_engine::plan::{Capabilities, NodeSettings, Notice, Op, Program};
use netsplit_engine::vocabulary::MessageKind;

use super::params::{Database, Statement};
use super::settings::Settings;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver, Weakness};
use crate::node_kinds::store::params::Store;
use crate::scenario::phrase::{Phrase, Role};
use crate::scenario::{Replication, defaults};
use crate::stores::Idempotency;
use crate::stores::{self, StoreMode};

impl Database {
    fn replication_mode(&self) -> &dyn StoreMode {
        stores::of(&self.replication)
    }

    fn is_replicated(&self) -> bool {
        !matches!(self.replication, Replication::Single(_))
    }

    /// The equivalent key-value store, without the database's other options.
    fn equivalent_store(&self) -> Store {
        Store {
            replication: self.replication.clone(),
            read: self.read.clone(),
            write: self.write.clone(),
            apply: self.apply.clone(),
            fsync: self.fsync.clone(),
            zones: self.zones().to_vec(),
            ..defaults()
        }
    }

    fn store_settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        Ok(NodeSettings { pool: self.pool(), ..self.equivalent_store().settings(resolver)? })
    }

    /// The first option in use that needs a write-ahead log.
    pub(super) fn option_with_wal(&self) -> Option<&'static str> {
        let options = [
            ("transactions", !self.transactions.is_empty()),
            ("idempotency", self.idempotency.is_some()),
            ("outbox", self.outbox.is_some()),
        ];
        options.iter().find(|(_, is_set)| *is_set).map(|&(option, _)| option)
    }

    /// The idempotency key settings, which may be given on the database or in replication mode `single`.
    pub(super) fn idempotency_keys(&self) -> Option<&Idempotency> {
        match &self.replication {
            Replication::Single(single) if self.idempotency.is_none() => {
                single.idempotency.as_ref()
            }
            _ => self.idempotency.as_ref(),
        }
    }

    /// The columns that a transaction writes.
    pub(in crate::node_kinds) fn written_columns(
        &self,
        transaction: &str,
    ) -> impl Iterator<Item = &str> {
        let statements = self.transactions.get(transaction).into_iter().flatten();
        let writes = statements.filter_map(|statement| match statement {
            Statement::Write(assignments) => Some(assignments.keys()),
            _ => None,
        });
        writes.flatten().map(String::as_str)
    }

    /// The settings of a database with its own driver. `observes_rows` lets observers compare its rows with published events.
    pub(in crate::node_kinds) fn settings_with_wal(
        &self,
        resolver: &mut Resolver<'_>,
        observes_rows: bool,
    ) -> Result<NodeSettings, Issues> {
        let mut settings = self.store_settings(resolver)?;
        if !self.transactions.is_empty() {
            // Only the driver can tell a transaction from a plain request.
            settings.handlers = settings.handlers.with_all_verbs(&Program::of(vec![Op::Act]));
        }
        let publish = self.outbox.iter().filter_map(|outbox| {
            let publish = Op::Publish {
                route: resolver.shape.route(resolver.node, &outbox.to)?,
                topic: resolver.shape.topic(&outbox.publish),
                waits: true,
            };
            Some(Program::of(vec![publish]))
        });
        settings.handlers.background = publish.collect();
        let store = settings.machine.take().filter(|_| self.is_replicated());
        let database = Settings::new(resolver, self, store, observes_rows);
        settings.machine = Some(Arc::new(database));
        Ok(settings)
    }
}

impl NodeKind for Database {
    fn traits(&self) -> Capabilities {
        let mut traits = self.equivalent_store().traits();
        if self.option_with_wal().is_some() {
            // A retry becomes a new record, which the replication protocol cannot recognise.
            traits.remembers_requests = self.idempotency_keys().is_some();
        }
        traits.calls_later = self.outbox.is_some();
        traits
    }

    /// An unreplicated database that only runs transactions gets isolation checks instead of key-value store checks.
    fn traits_in(&self, site: NodeContext<'_>) -> Capabilities {
        let has_plain_callers = || {
            let mut callers = site.callers_of(site.name).filter_map(|name| site.kind_of(name));
            let (_, plain_steps) = site.steps_calling();
            plain_steps > 0
                || callers
                    .any(|caller| caller.handlers().is_none() && !caller.traits().has_protocol)
        };
        Capabilities {
            is_store: self.transactions.is_empty() || self.is_replicated() || has_plain_callers(),
            ..self.traits()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting {
            replicas: self.replication_mode().replicas(),
            auxiliaries: self.replication_mode().auxiliaries(),
            zones: self.zones(),
            price: self.price,
        }
    }

    fn has_failover_monitor(&self) -> bool {
        self.replication_mode().has_failover_monitor()
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn role(&self, _: NodeContext<'_>) -> Role {
        let mut role = stores::of(&self.replication).role();
        role.facts.extend(
            (!self.transactions.is_empty())
                .then(|| Phrase::new(self.isolation.word()).of_setting("isolation")),
        );
        role.facts.extend(self.outbox.as_ref().map(|_| Phrase::new("outbox")));
        role.facts.extend(self.idempotency.as_ref().map(|_| Phrase::new("idempotency keys")));
        role
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        if self.is_replicated() {
            Subtitle::new(processes, &[self.replication.word()])
        } else if self.transactions.is_empty() {
            Subtitle::new(None, &["database"])
        } else {
            Subtitle::new(None, &["database", self.isolation.word()])
        }
    }

    fn publishes(&self) -> Vec<&str> {
        let outbox = self.outbox.iter();
        outbox.map(|outbox| outbox.publish.as_str()).collect()
    }

    fn transactions(&self) -> Vec<&str> {
        self.transactions.keys().map(String::as_str).collect()
    }

    fn is_read_only(&self, transaction: &str) -> bool {
        self.written_columns(transaction).next().is_none()
    }

    fn peer_messages(&self) -> &'static [MessageKind] {
        self.replication_mode().messages()
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        self.equivalent_store().check(site, path, issues);
        super::check::check(self, path, issues);
        if let Some(outbox) = &self.outbox {
            site.check_event(&outbox.publish, &outbox.to, &path.child("outbox"), issues);
        }
    }

    fn notices(&self, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
        self.equivalent_store().notices(site, path)
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        self.equivalent_store().weaknesses()
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        match self.option_with_wal() {
            Some(_) => self.settings_with_wal(resolver, self.outbox.is_some()),
            None => self.store_settings(resolver),
        }
    }
}
