//! Validates and plans a table.

use netsplit_base::params::{Issues, Path};
use netsplit_base::topology::Subtitle;
use netsplit_engine::plan::{Capabilities, NodeSettings};

use super::params::Table;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::node_kinds::database::params::Database;
use crate::scenario::defaults;

impl NodeKind for Table {
    fn traits(&self) -> Capabilities {
        Capabilities {
            keeps_writes: true,
            returns_values: true,
            calls_later: true,
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(1, self.zones(), self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn detail(&self, _: Option<String>) -> Subtitle {
        let variant = match &self.outbox {
            Some(outbox) if outbox.capture.is_some() => "with CDC",
            Some(_) => "with an outbox",
            None => "without an outbox",
        };
        Subtitle::new(None, &["table", variant])
    }

    fn publishes(&self) -> Vec<&str> {
        let outbox = self.outbox.iter();
        outbox.map(|outbox| outbox.publish.as_str()).collect()
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        if let Some(outbox) = &self.outbox {
            site.check_event(&outbox.publish, &outbox.to, &path.child("outbox"), issues);
        }
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let database = Database {
            outbox: self.outbox.clone(),
            read: self.read.clone(),
            write: self.write.clone(),
            fsync: self.fsync.clone(),
            ..defaults()
        };
        Ok(NodeSettings { pool: self.pool(), ..database.settings_with_wal(resolver, true)? })
    }
}
