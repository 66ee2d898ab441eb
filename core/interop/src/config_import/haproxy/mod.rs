//! Imports a complete `haproxy.cfg`, or the lines of one backend. Directives follow the configuration manual of HAProxy 2.6 to 3.2.
//!
//! Each `backend` and `listen` section yields one policy. Frontends add only their connection limits and their names.

mod proxy;
mod server;
mod syntax;

use std::cell::RefCell;
use std::collections::BTreeMap;

use netsplit_base::params::shorten;
use netsplit_formats::input::InputError;

use super::directive::{
    Directive, LocatedDirective, NoteCollector, matches_any_pattern, unwrap_config_maps,
};
use super::fields::{CallJson, Notes};
use super::names::{PolicyEntry, assign_names, check_policy_count};
use proxy::ProxySettings;
use server::ServerOptions;

/// Sections that hold proxy settings.
const PROXY_SECTIONS: &[&str] = &["defaults", "frontend", "backend", "listen"];

/// Sections that do not affect calls.
#[rustfmt::skip]
const OTHER_SECTIONS: &[&str] = &[
    "resolvers", "peers", "userlist", "mailers", "cache", "program", "http-errors", "ring", "log-forward", "log-profile", "crt-store", "fcgi-app",
    "traces", "acme",
];

/// Maximum number of servers in one backend.
const MAX_SERVERS: usize = 1000;

#[rustfmt::skip]
const NOT_MODELLED: &[&str] = &[
    "cookie", "stick*", "appsession", "use-server", "rate-limit", "fullconn", "http-reuse", "dispatch", "external-check", "option external-check",
    "option abortonclose", "option persist", "option prefer-last-server", "option httpclose", "option http-server-close", "option forceclose",
    "timeout tunnel", "* deny", "* reject", "* tarpit", "* silent-drop", "* cache-use", "* set-timeout", "* disable-l7-retry", "* set-retries",
    "* set-priority-class", "http-request track-*", "maxconnrate", "maxsessrate",
];

#[rustfmt::skip]
const UNRELATED_DIRECTIVES: &[&str] = &[
    "option *", "no *", "timeout *", "http-request *", "http-response *", "http-check *", "tcp-check *", "tcp-request *", "tcp-response",
    "http-after-response", "http-error", "http-send-name-header", "bind*", "acl", "log*", "stats", "error*", "capture", "declare", "compression",
    "description", "id", "guid", "redirect", "monitor*", "unique-id-*", "filter", "hash-*", "source", "backlog", "enabled", "email-alert", "req*",
    "rsp*", "clitimeout", "clitcpka-*", "srvtcpka-*", "load-server-state-from-file", "server-state-*", "dynamic-cookie-key", "*-persist",
];

/// Whether the text is HAProxy configuration, even if it has syntax errors.
pub(super) fn is_haproxy_config(text: &str) -> bool {
    text.lines().any(|line| {
        let line = line.split('#').next().unwrap_or_default();
        let words: Vec<_> = line.split_whitespace().take(4).collect();
        let is_marker = matches!(
            words[..],
            ["defaults"]
                | ["backend" | "frontend" | "default_backend" | "balance", _]
                | ["timeout", "server" | "connect", _]
                | ["option", "redispatch" | "httpchk", ..]
                | ["server" | "server-template" | "default-server", _, _, ..]
                | ["retry-on", _, ..]
        );
        is_marker && !line.contains([';', '{', '='])
    })
}

/// Reads the call policies, keyed by backend.
pub(super) fn read(text: &str, notes: &Notes) -> Result<BTreeMap<String, CallJson>, InputError> {
    let directives = syntax::parse(&unwrap_config_maps(text, is_haproxy_config))?;
    let report = NoteCollector { notes, time_unit: 1e-3, skipped_directives: RefCell::default() };
    let is_header = |directive: &Directive| {
        directive.name == "global"
            || matches_any_pattern(&directive.name, PROXY_SECTIONS)
            || matches_any_pattern(&directive.name, OTHER_SECTIONS)
    };
    let mut file = ConfigFile::default();
    for section in directives.chunk_by(|_, next| !is_header(next)) {
        let (header, body) = match section {
            [header, body @ ..] if is_header(header) => (Some(header), body),
            _ => (None, section),
        };
        file.add_section(header, body, &report);
        check_policy_count(file.backends.len())?;
    }
    let entries = file.policy_entries(notes);
    report.report_skipped();
    Ok(assign_names(entries, notes))
}

#[derive(Default)]
struct ConfigFile {
    /// The latest `defaults` section.
    defaults: Option<ProxySettings>,
    named_defaults: BTreeMap<String, ProxySettings>,
    /// The global `maxconn`.
    max_connections: Option<u32>,
    backends: Vec<Section>,
    /// Maps each backend to the names and connection limits of the frontends that use it.
    frontends_by_backend: BTreeMap<String, Vec<(String, Option<u32>)>>,
}

#[derive(Default)]
struct Section {
    name: String,
    path: String,
    proxy: ProxySettings,
    /// Each server's options, with the number of servers that have them.
    servers: Vec<(ServerOptions, usize)>,
    /// The backends that this section sends requests to.
    target_backends: Vec<String>,
    /// Whether any directive was applied.
    is_configured: bool,
}

impl ConfigFile {
    /// Reads a section. Lines before the first header are read as a backend without a name.
    fn add_section(
        &mut self,
        header: Option<&Directive>,
        body: &[Directive],
        report: &NoteCollector<'_>,
    ) {
        let kind = header.map_or("", |header| header.name.as_str());
        if kind == "global" {
            return self.read_global(body, report);
        }
        let statement =
            header.map(|directive| LocatedDirective { directive, section_path: "", report });
        if let Some(statement) = statement.filter(|_| !matches_any_pattern(kind, PROXY_SECTIONS)) {
            return statement.report_unapplied(OTHER_SECTIONS, &[]);
        }
        let mut section = statement.map_or_default(|statement| self.open_section(statement));
        // A fragment may omit its section's `mode`, so HTTP is assumed.
        section.proxy.is_http |= header.is_none();
        for directive in body {
            let path = section.path.clone();
            section.apply_directive(LocatedDirective { directive, section_path: &path, report });
        }
        if kind == "listen" {
            section.target_backends.push(section.name.clone());
        }
        for target in section.target_backends.drain(..) {
            let frontend = (section.name.clone(), section.proxy.max_connections);
            self.frontends_by_backend.entry(target).or_default().push(frontend);
        }
        if kind == "defaults" {
            self.defaults = Some(section.proxy.clone());
            self.named_defaults.insert(section.name, section.proxy);
        } else if !section.servers.is_empty() || section.is_configured && kind.is_empty() {
            self.backends.push(section);
        } else if kind == "backend" {
            let problem = "this backend is not imported, because it has no servers";
            report.notes.add(&section.path, problem);
        }
    }

    /// Starts a section with the settings that it inherits.
    fn open_section(&self, statement: LocatedDirective<'_>) -> Section {
        let header = statement.directive;
        let from_index = header.args.iter().position(|word| word == "from");
        let parent = from_index.map(|index| header.arg(index + 1));
        let parent_settings = match parent {
            Some(parent) => self.named_defaults.get(&shorten(parent)),
            None => self.defaults.as_ref().filter(|_| header.name != "defaults"),
        };
        if let Some(parent) = parent.filter(|_| parent_settings.is_none()) {
            statement.report_invalid("the name of an earlier defaults section", parent);
        }
        let name = shorten(if from_index == Some(0) { "" } else { header.arg(0) });
        let path = match name.as_str() {
            "" => header.name.clone(),
            name => format!("{}[{name}]", header.name),
        };
        Section {
            name,
            path,
            proxy: parent_settings.cloned().unwrap_or_default(),
            ..Section::default()
        }
    }

    fn read_global(&mut self, body: &[Directive], report: &NoteCollector<'_>) {
        for directive in body {
            let statement = LocatedDirective { directive, section_path: "global", report };
            if directive.name == "maxconn" {
                self.max_connections =
                    statement.read_count(directive.arg(0)).filter(|max| *max > 0);
            } else {
                statement.report_unapplied(&["*"], NOT_MODELLED);
            }
        }
    }

    fn policy_entries(mut self, notes: &Notes) -> Vec<PolicyEntry> {
        if let Some(proxy) = self.defaults.take().filter(|_| self.backends.is_empty()) {
            self.backends.push(Section {
                path: "defaults".to_owned(),
                proxy,
                ..Section::default()
            });
        }
        let to_entry = |backend: &Section| {
            let frontends = self.frontends_by_backend.get(&backend.name);
            let frontends = frontends.map_or(&[][..], Vec::as_slice);
            let frontend_limits: BTreeMap<_, _> = frontends.iter().cloned().collect();
            let limits = frontend_limits.into_values();
            let total_limit = limits.reduce(|sum, limit| Some(sum?.saturating_add(limit?)));
            let max_clients = total_limit.flatten().into_iter().chain(self.max_connections).min();
            let servers = backend.servers.iter();
            let servers =
                servers.flat_map(|(options, count)| std::iter::repeat_n(*options, *count));
            let servers: Vec<_> = servers.take(MAX_SERVERS).collect();
            let mut policy =
                (backend.proxy).backend_policy(&servers, max_clients, &backend.path, notes);
            policy.section_paths.push(notes.register_section(&backend.path));
            PolicyEntry {
                callee: backend.name.clone(),
                label: String::new(),
                scope: String::new(),
                aliases: frontends.iter().map(|(name, _)| name.clone()).collect(),
                policy,
            }
        };
        self.backends.iter().map(to_entry).collect()
    }
}

impl Section {
    fn apply_directive(&mut self, statement: LocatedDirective<'_>) {
        let directive = statement.directive;
        let defaults = self.proxy.default_server;
        match directive.name.as_str() {
            "server" if directive.args.len() < 2 => {
                statement.report_invalid("a name and an address", directive.arg(0));
            }
            "server" => self.servers.push((defaults.with_overrides(statement, 2), 1)),
            "server-template" => {
                let range = directive.arg(1);
                let (first, last) = range.split_once('-').unwrap_or(("1", range));
                if let Some((first, last)) = statement.read_count(first).zip(statement.read_count(last)) {
                    let server_count = last.saturating_sub(first).saturating_add(1);
                    self.servers.push((defaults.with_overrides(statement, 3), server_count as usize));
                }
            }
            "default_backend" | "use_backend" => self.target_backends.push(shorten(directive.arg(0))),
            ".if" => statement.add_note("the condition is not evaluated; only the first branch of this .if block is imported"),
            _ if self.proxy.apply_directive(statement) => self.is_configured = true,
            _ => statement.report_unapplied(UNRELATED_DIRECTIVES, NOT_MODELLED),
        }
    }
}
