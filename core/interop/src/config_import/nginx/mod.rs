//! Imports the output of `nginx -T`, a complete `nginx.conf`, an included file, or a fragment. Directives follow the documentation of nginx 1.22 to
//! 1.28.
//!
//! Upstreams and zones are collected first, because a location may precede them. Each `proxy_pass` then yields one policy.

mod dump;
mod limits;
mod reuse;
mod settings;
mod syntax;
mod upstream;
mod variables;

use std::cell::RefCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;

use netsplit_base::params::shorten;
use netsplit_formats::input::InputError;

use super::directive::{
    Directive, LocatedDirective, NoteCollector, child_path, matches_any_pattern, unwrap_config_maps,
};
use super::fields::{CallJson, Notes};
use super::names::{PolicyEntry, assign_names, check_policy_count};
use limits::Zones;
use settings::{BlockSettings, split_module_prefix};
use upstream::Upstream;
use variables::{Maps, Variables};

/// Directives that identify an nginx file.
#[rustfmt::skip]
const MARKER_DIRECTIVES: &[&str] = &[
    "upstream", "proxy_pass", "grpc_pass", "fastcgi_pass", "uwsgi_pass", "scgi_pass", "proxy_read_timeout", "proxy_next_upstream*", "limit_req",
    "limit_req_zone", "worker_processes", "server_name", "location",
];

/// Blocks that inherit settings.
const NESTED_BLOCKS: &[&str] = &["http", "stream", "server", "location", "if", "limit_except"];

/// The maximum number of internal redirects that nginx allows for one request.
const MAX_REDIRECTS: usize = 10;

#[rustfmt::skip]
const NOT_MODELLED: &[&str] = &[
    "proxy_cache", "fastcgi_cache", "uwsgi_cache", "scgi_cache", "*_cache_use_stale", "*_limit_rate", "limit_rate*", "mirror", "auth_request",
    "health_check", "error_page", "*_intercept_errors", "*_ignore_client_abort", "*_by_lua", "*_by_lua_block", "*_by_lua_file", "js_*",
];

#[rustfmt::skip]
const UNRELATED_DIRECTIVES: &[&str] = &[
    "proxy_*", "grpc_*", "fastcgi_*", "uwsgi_*", "scgi_*", "memcached_*", "ssl*", "gzip*", "brotli*", "worker_*", "client_*", "server_*", "types*",
    "open_*", "log_*", "lua_*", "auth_*", "real_ip_*", "sub_filter*", "more_*", "http2*", "http3*", "quic_*", "keepalive_*", "lingering_*",
    "variables_*", "map*", "geo*", "limit_req_*", "limit_conn_*", "resolver*", "autoindex*", "charset*", "tcp_*", "sendfile*", "send_timeout", "user",
    "pid", "daemon", "env", "events", "mail", "load_module", "master_process", "pcre_jit", "error_log", "access_log", "listen", "root", "alias",
    "index", "try_files", "return", "rewrite*", "set", "break", "set_real_ip_from", "add_*", "expires", "etag", "allow", "deny", "satisfy",
    "internal", "default_type", "large_client_header_buffers", "stub_status", "underscores_in_headers", "ignore_invalid_headers",
    "reset_timedout_connection", "chunked_transfer_encoding", "split_clients", "*_redirect", "merge_slashes", "aio*", "directio", "output_buffers",
    "postpone_output", "valid_referers", "match", "status*", "api", "gunzip", "if_modified_since",
];

/// Whether the text is nginx configuration, even if it has syntax errors.
pub(super) fn is_nginx_config(text: &str) -> bool {
    let lines = text.lines().filter_map(|line| line.split('#').next());
    let mut statements = lines.flat_map(|line| line.split_inclusive([';', '{', '}']));
    statements.any(|statement| {
        let mut words = statement.split_whitespace();
        words.next().is_some_and(|name| {
            matches_any_pattern(name, MARKER_DIRECTIVES) && !name.ends_with(':')
        }) && words.next().is_some_and(|value| value != "=")
    })
}

/// Reads the call policies, keyed by upstream and location.
pub(super) fn read(text: &str, notes: &Notes) -> Result<BTreeMap<String, CallJson>, InputError> {
    let directives = dump::parse(&unwrap_config_maps(text, is_nginx_config), notes)?;
    let report = NoteCollector { notes, time_unit: 1.0, skipped_directives: RefCell::default() };
    let workers_directive =
        directives.iter().find(|directive| directive.name == "worker_processes");
    let mut file = ConfigFile {
        worker_processes: workers_directive
            .map_or(Some(1), |directive| directive.arg(0).parse().ok()),
        ..ConfigFile::default()
    };
    let mut settings = BlockSettings::default();
    settings.is_stream = directives.iter().any(is_stream_server);
    file.maps.add_maps(&directives);
    file.read_upstreams_and_zones(&directives, settings.is_stream, &report);
    check_policy_count(file.upstreams.len())?;
    let mut context = BlockContext::default();
    context.variables.add_assignments(&directives);
    file.read_block(&directives, settings, &context, &report)?;
    let entries = file.finish();
    report.report_skipped();
    Ok(assign_names(entries, notes))
}

/// Whether this is a TCP proxy's `server` block. Only such a block directly contains a `proxy_pass` without a scheme.
fn is_stream_server(server: &Directive) -> bool {
    let is_tcp =
        |directive: &Directive| directive.name == "proxy_pass" && !directive.arg(0).contains("://");
    server.name == "server" && server.block.iter().any(is_tcp)
}

/// The named location that the block's `try_files` falls back to.
fn fallback_location(block: &[Directive]) -> Option<&str> {
    let try_files = block.iter().find(|directive| directive.name == "try_files")?;
    let target = try_files.args.last()?;
    target.starts_with('@').then_some(target)
}

/// Sorts named locations so that each comes before its fallback location.
fn sort_by_fallback(named_locations: &mut [&Directive]) {
    let fallbacks: BTreeMap<_, _> = named_locations
        .iter()
        .filter_map(|location| Some((location.arg(0), fallback_location(&location.block)?)))
        .collect();
    named_locations.sort_by_cached_key(|location| {
        let chain = successors(fallbacks.get(location.arg(0)), |name| fallbacks.get(*name));
        Reverse(chain.take(MAX_REDIRECTS).count())
    });
}

#[derive(Default)]
struct ConfigFile {
    /// The upstreams, keyed by `(is_stream, name)`.
    upstreams: BTreeMap<(bool, String), Upstream>,
    used_upstreams: BTreeSet<(bool, String)>,
    zones: Zones,
    maps: Maps,
    /// `worker_processes`; `None` for `auto`.
    worker_processes: Option<u32>,
    entries: Vec<PolicyEntry>,
    /// The host and port, or the socket, of each entry.
    addresses: Vec<String>,
    /// Maps each named location of the current server to the locations whose `try_files` falls back to it, with their settings.
    fallback_referrers: BTreeMap<String, Vec<(String, BlockSettings)>>,
    has_variable_upstream: bool,
    /// The settings of the `http` and `stream` blocks that contain the upstreams, in that order.
    top_level_settings: [BlockSettings; 2],
    /// The settings of the last block that had any. Used for a fragment without `proxy_pass`.
    last_block_settings: Option<BlockSettings>,
}

/// The position of a block in the file's structure.
#[derive(Clone, Default)]
struct BlockContext {
    path: String,
    server: String,
    location: String,
    variables: Variables,
}

impl BlockContext {
    fn for_nested_block(&self, block: &Directive) -> Self {
        let mut child = self.clone();
        let mut name = block.name.clone();
        if name == "server" {
            let find_directive =
                |name: &str| block.block.iter().find(|directive| directive.name == name);
            let label = find_directive("server_name").or_else(|| find_directive("listen"));
            child.server = shorten(label.map_or("", |directive| directive.arg(0)));
            name = format!("server[{}]", child.server);
        } else if name == "location" {
            child.location = shorten(block.args.last().map_or("", String::as_str));
            name = format!("location[{}]", child.location);
        }
        child.variables.add_assignments(&block.block);
        child.path = child_path(&self.path, &name);
        child
    }
}

impl ConfigFile {
    /// Reads the upstreams and zones.
    fn read_upstreams_and_zones(
        &mut self,
        block: &[Directive],
        is_stream: bool,
        report: &NoteCollector<'_>,
    ) {
        for directive in block {
            let statement = LocatedDirective { directive, section_path: "", report };
            match directive.name.as_str() {
                "http" => self.read_upstreams_and_zones(&directive.block, false, report),
                "stream" => self.read_upstreams_and_zones(&directive.block, true, report),
                "limit_req_zone" | "limit_conn_zone" => {
                    limits::read_zone(statement, &self.maps, &mut self.zones);
                }
                "upstream" => {
                    let name = shorten(directive.arg(0));
                    let upstream = upstream::read_upstream(
                        &directive.block,
                        &format!("upstream[{name}]"),
                        self.worker_processes,
                        report,
                    );
                    if self.upstreams.insert((is_stream, name), upstream).is_some() {
                        statement.add_note("this upstream name is repeated, which nginx rejects; the last definition is used");
                    }
                }
                _ => {}
            }
        }
    }

    /// Reads a block. Each setting applies to the whole block, regardless of its position.
    fn read_block(
        &mut self,
        block: &[Directive],
        mut settings: BlockSettings,
        context: &BlockContext,
        report: &NoteCollector<'_>,
    ) -> Result<(), InputError> {
        let mut pass_directives = Vec::new();
        let mut is_configured = false;
        for directive in block {
            let statement = LocatedDirective { directive, section_path: &context.path, report };
            let name = directive.name.as_str();
            if let Some((module, "pass")) = split_module_prefix(name) {
                pass_directives.push((module, statement));
            } else if settings.apply_directive(statement, &self.zones) {
                is_configured = true;
            } else if name == "include" && !directive.arg(0).ends_with("mime.types") {
                let file = shorten(directive.arg(0));
                statement.add_note(&format!(
                    "the included file {file} is not read; to include it, import the output of `nginx -T`"
                ));
            } else if !matches_any_pattern(name, NESTED_BLOCKS)
                && !matches_any_pattern(
                    name,
                    &["upstream", "include", "limit_req_zone", "limit_conn_zone"],
                )
            {
                statement.report_unapplied(UNRELATED_DIRECTIVES, NOT_MODELLED);
            }
        }
        if is_configured {
            self.last_block_settings = Some(settings.clone());
        }
        if block.iter().any(|directive| directive.name == "upstream") {
            self.top_level_settings[usize::from(settings.is_stream)] = settings.clone();
        }
        if pass_directives.is_empty() {
            self.add_referrer(block, &settings, context, report);
        }
        for (module, statement) in pass_directives {
            self.add_pass_directive(statement, module, &settings, context);
            check_policy_count(self.entries.len())?;
        }
        self.read_nested(block, &settings, context, report)
    }

    /// Reads the blocks inside a block. Named locations come last, after the locations that refer to them.
    fn read_nested(
        &mut self,
        block: &[Directive],
        settings: &BlockSettings,
        context: &BlockContext,
        report: &NoteCollector<'_>,
    ) -> Result<(), InputError> {
        let blocks =
            block.iter().filter(|directive| matches_any_pattern(&directive.name, NESTED_BLOCKS));
        let (mut named_locations, other_blocks): (Vec<_>, Vec<_>) =
            blocks.partition(|directive| directive.arg(0).starts_with('@'));
        sort_by_fallback(&mut named_locations);
        for nested in other_blocks.into_iter().chain(named_locations) {
            let context = context.for_nested_block(nested);
            let mut nested_settings =
                settings.for_nested_block(report.notes.register_section(&context.path));
            nested_settings.is_stream |= nested.name == "stream";
            if nested.name == "server" {
                self.fallback_referrers.clear();
            }
            self.read_block(&nested.block, nested_settings, &context, report)?;
        }
        Ok(())
    }

    /// Records a block that redirects its requests to another location. The redirecting block's limits apply first.
    fn add_referrer(
        &mut self,
        block: &[Directive],
        settings: &BlockSettings,
        context: &BlockContext,
        report: &NoteCollector<'_>,
    ) {
        if let Some(target) = fallback_location(block) {
            let routes = self.routes_to_block(settings, context);
            // Move the referrers to the target instead of copying them, so that a cycle of named locations cannot multiply them.
            self.fallback_referrers.remove(&context.location);
            return self.fallback_referrers.entry(shorten(target)).or_default().extend(routes);
        }
        let find_any = |names: &[&str]| {
            block.iter().find(|directive| matches_any_pattern(&directive.name, names))
        };
        if let Some(directive) = find_any(&["limit_req", "limit_conn"])
            && !context.location.is_empty()
            && find_any(&["try_files", "rewrite", "error_page", "index"]).is_some()
        {
            // The note has no section, because any other location may be the target.
            let statement = LocatedDirective { directive, section_path: "", report };
            statement.add_note(&format!("not applied to the requests that location {} redirects internally; only try_files to a named location is followed", context.location));
        }
    }

    /// The locations through which requests reach a block, each with the combined settings for that route.
    fn routes_to_block(
        &self,
        settings: &BlockSettings,
        context: &BlockContext,
    ) -> Vec<(String, BlockSettings)> {
        let route_via = |(label, referrer): &(String, BlockSettings)| {
            (label.clone(), settings.redirected_from(referrer))
        };
        match self.fallback_referrers.get(&context.location) {
            Some(referrers) => referrers.iter().map(route_via).collect(),
            None => vec![(context.location.clone(), settings.clone())],
        }
    }

    fn add_pass_directive(
        &mut self,
        statement: LocatedDirective<'_>,
        module: usize,
        settings: &BlockSettings,
        context: &BlockContext,
    ) {
        let url = context.variables.substitute(statement.directive.arg(0));
        if let Some(extra) = statement.directive.args.get(1) {
            statement.report_invalid("\";\" after the address", extra);
        }
        let address = url.split_once("://").map_or(url.as_str(), |(_, rest)| rest);
        let host = match address.split(['/', ':', '$']).next() {
            Some("") | None => {
                statement
                    .add_note("the variable has no constant value, so the upstream is unknown");
                self.has_variable_upstream = true;
                "variable"
            }
            Some(host) => host,
        };
        let end = match address.strip_prefix("unix:") {
            Some(path) => path.find(':').map(|end| end + "unix:".len()),
            None => address.find(['/', '$']),
        };
        let address = shorten(&address[..end.unwrap_or(address.len())]);
        let key = (settings.is_stream, shorten(host));
        for (label, settings) in self.routes_to_block(settings, context) {
            self.addresses.push(address.clone());
            self.entries.push(PolicyEntry {
                callee: key.1.clone(),
                label,
                scope: context.server.clone(),
                aliases: vec![context.location.clone()],
                policy: settings.module_policy(module, self.upstreams.get(&key)),
            });
        }
        self.used_upstreams.insert(key);
    }

    /// Renames callees that share a host name, using their full addresses to distinguish them.
    fn disambiguate_callees(&mut self) {
        let mut by_host = BTreeMap::<_, BTreeSet<_>>::new();
        for (entry, address) in self.entries.iter().zip(&self.addresses) {
            by_host.entry(entry.callee.clone()).or_default().insert(address.clone());
        }
        for (entry, address) in self.entries.iter_mut().zip(&self.addresses) {
            if by_host[&entry.callee].len() > 1 {
                entry.callee.clone_from(address);
            }
        }
    }

    /// Returns the policies of all locations, followed by the policies of the upstreams that no location uses.
    fn finish(mut self) -> Vec<PolicyEntry> {
        self.disambiguate_callees();
        let unrouted_entry = |callee: &str, policy| PolicyEntry {
            callee: callee.to_owned(),
            label: String::new(),
            scope: String::new(),
            aliases: Vec::new(),
            policy,
        };
        let fragment_settings = self.last_block_settings.filter(|_| self.entries.is_empty());
        for (key, upstream) in &self.upstreams {
            if !self.used_upstreams.contains(key) {
                let outer_settings = &self.top_level_settings[usize::from(key.0)];
                let mut policy = fragment_settings
                    .as_ref()
                    .unwrap_or(outer_settings)
                    .module_policy(0, Some(upstream));
                if self.has_variable_upstream {
                    policy.default_notes.push("no location's settings are applied, although a variable may select this upstream");
                }
                self.entries.push(unrouted_entry(&key.1, policy));
            }
        }
        if let Some(settings) = fragment_settings.filter(|_| self.entries.is_empty()) {
            self.entries.push(unrouted_entry("", settings.module_policy(0, None)));
        }
        self.entries
    }
}
