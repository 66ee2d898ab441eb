//! nginx: the output of `nginx -T`, a whole `nginx.conf`, an included file, or a fragment. Directives follow the documentation of nginx 1.22 to 1.28.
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

use super::directive::{Directive, Located, Report, child_path, is_among, unwrap_config_maps};
use super::fields::{CallJson, Notes};
use super::names::{Entry, assign, check_count};
use crate::input::Refusal;
use limits::Zones;
use settings::{Settings, module_of};
use upstream::Upstream;
use variables::{Maps, Variables};

/// Directives that identify an nginx file.
const MARKERS: &str = "upstream proxy_pass grpc_pass fastcgi_pass uwsgi_pass scgi_pass proxy_read_timeout \
    proxy_next_upstream* limit_req limit_req_zone worker_processes server_name location";

/// Blocks that inherit settings.
const NESTED: &str = "http stream server location if limit_except";

/// nginx fails a request that needs more internal redirects.
const MAX_REDIRECTS: usize = 10;

const NOT_MODELLED: &str = "proxy_cache fastcgi_cache uwsgi_cache scgi_cache *_cache_use_stale *_limit_rate limit_rate* mirror \
    auth_request health_check error_page *_intercept_errors *_ignore_client_abort *_by_lua *_by_lua_block *_by_lua_file js_*";

const UNRELATED: &str = "proxy_* grpc_* fastcgi_* uwsgi_* scgi_* memcached_* ssl* gzip* brotli* worker_* client_* server_* types* \
    open_* log_* lua_* auth_* real_ip_* sub_filter* more_* http2* http3* quic_* keepalive_* lingering_* variables_* map* geo* \
    limit_req_* limit_conn_* resolver* autoindex* charset* tcp_* sendfile* send_timeout user pid daemon env events mail \
    load_module master_process pcre_jit error_log access_log listen root alias index try_files return rewrite* set break \
    set_real_ip_from add_* expires etag allow deny satisfy internal default_type large_client_header_buffers stub_status \
    underscores_in_headers ignore_invalid_headers reset_timedout_connection chunked_transfer_encoding split_clients \
    *_redirect merge_slashes aio* directio output_buffers postpone_output valid_referers match status* api gunzip if_modified_since";

/// Whether the text is nginx configuration, even if it has syntax errors.
pub(super) fn is_match(text: &str) -> bool {
    let lines = text.lines().filter_map(|line| line.split('#').next());
    let mut statements = lines.flat_map(|line| line.split_inclusive([';', '{', '}']));
    statements.any(|statement| {
        let mut words = statement.split_whitespace();
        words
            .next()
            .is_some_and(|name| is_among(name, MARKERS) && !name.ends_with(':'))
            && words.next().is_some_and(|value| value != "=")
    })
}

/// The call policies by upstream and location.
pub(super) fn read(text: &str, notes: &Notes) -> Result<BTreeMap<String, CallJson>, Refusal> {
    let directives = dump::parse(&unwrap_config_maps(text, is_match), notes)?;
    let report = Report {
        notes,
        time_unit: 1.0,
        skipped: RefCell::default(),
    };
    let workers = directives
        .iter()
        .find(|directive| directive.name == "worker_processes");
    let mut file = File {
        workers: workers.map_or(Some(1), |directive| directive.arg(0).parse().ok()),
        ..File::default()
    };
    let mut settings = Settings::default();
    settings.is_stream = directives.iter().any(is_stream_server);
    file.maps.read(&directives);
    file.collect(&directives, settings.is_stream, &report);
    check_count(file.upstreams.len())?;
    let mut place = Place::default();
    place.variables.read(&directives);
    file.read_block(&directives, settings, &place, &report)?;
    let entries = file.finish();
    report.finish();
    Ok(assign(entries, notes))
}

/// Only the TCP proxy has a `proxy_pass` without a scheme directly in a `server`.
fn is_stream_server(server: &Directive) -> bool {
    let is_tcp =
        |directive: &Directive| directive.name == "proxy_pass" && !directive.arg(0).contains("://");
    server.name == "server" && server.block.iter().any(is_tcp)
}

/// The named location that the block's `try_files` falls back to.
fn fallback(block: &[Directive]) -> Option<&str> {
    let try_files = block
        .iter()
        .find(|directive| directive.name == "try_files")?;
    let target = try_files.args.last()?;
    target.starts_with('@').then_some(target)
}

/// Puts each named location before the one that it falls back to.
fn sort_by_fallback(named: &mut [&Directive]) {
    let next: BTreeMap<_, _> = named
        .iter()
        .filter_map(|location| Some((location.arg(0), fallback(&location.block)?)))
        .collect();
    named.sort_by_cached_key(|location| {
        let chain = successors(next.get(location.arg(0)), |name| next.get(*name));
        Reverse(chain.take(MAX_REDIRECTS).count())
    });
}

#[derive(Default)]
struct File {
    /// The upstreams, keyed by `(is_stream, name)`.
    upstreams: BTreeMap<(bool, String), Upstream>,
    used: BTreeSet<(bool, String)>,
    zones: Zones,
    maps: Maps,
    /// `worker_processes`; `None` for `auto`.
    workers: Option<u32>,
    entries: Vec<Entry>,
    /// The host and port, or the socket, of each entry.
    addresses: Vec<String>,
    /// By named location of the current server: the locations whose `try_files` falls back to it, with their settings.
    referrers: BTreeMap<String, Vec<(String, Settings)>>,
    has_variable_upstream: bool,
    /// The settings beside the upstreams of `http` and of `stream`.
    outer: [Settings; 2],
    /// The last block with settings, for a fragment without `proxy_pass`.
    fragment: Option<Settings>,
}

/// The position of a block in the file's structure.
#[derive(Clone, Default)]
struct Place {
    path: String,
    server: String,
    location: String,
    variables: Variables,
}

impl Place {
    fn entering(&self, block: &Directive) -> Self {
        let mut inner = self.clone();
        let mut name = block.name.clone();
        if name == "server" {
            let first = |name: &str| block.block.iter().find(|directive| directive.name == name);
            let label = first("server_name").or_else(|| first("listen"));
            inner.server = shorten(label.map_or("", |directive| directive.arg(0)));
            name = format!("server[{}]", inner.server);
        } else if name == "location" {
            inner.location = shorten(block.args.last().map_or("", String::as_str));
            name = format!("location[{}]", inner.location);
        }
        inner.variables.read(&block.block);
        inner.path = child_path(&self.path, &name);
        inner
    }
}

impl File {
    /// Reads the upstreams and zones.
    fn collect(&mut self, block: &[Directive], is_stream: bool, report: &Report<'_>) {
        for directive in block {
            let at = Located {
                directive,
                section: "",
                report,
            };
            match directive.name.as_str() {
                "http" => self.collect(&directive.block, false, report),
                "stream" => self.collect(&directive.block, true, report),
                "limit_req_zone" | "limit_conn_zone" => {
                    limits::read_zone(at, &self.maps, &mut self.zones);
                }
                "upstream" => {
                    let name = shorten(directive.arg(0));
                    let upstream = upstream::read(
                        &directive.block,
                        &format!("upstream[{name}]"),
                        self.workers,
                        report,
                    );
                    if self.upstreams.insert((is_stream, name), upstream).is_some() {
                        at.note("this upstream name is repeated, which nginx rejects; the last definition is used");
                    }
                }
                _ => {}
            }
        }
    }

    /// Reads a block. Its settings apply to all of it, whatever their order.
    fn read_block(
        &mut self,
        block: &[Directive],
        mut settings: Settings,
        place: &Place,
        report: &Report<'_>,
    ) -> Result<(), Refusal> {
        let (mut passes, mut is_configured) = (Vec::new(), false);
        for directive in block {
            let at = Located {
                directive,
                section: &place.path,
                report,
            };
            let name = directive.name.as_str();
            if let Some((module, "pass")) = module_of(name) {
                passes.push((module, at));
            } else if settings.apply(at, &self.zones) {
                is_configured = true;
            } else if name == "include" && !directive.arg(0).ends_with("mime.types") {
                let file = shorten(directive.arg(0));
                at.note(&format!(
                    "the included file {file} is not read; to include it, import the output of `nginx -T`"
                ));
            } else if !is_among(name, NESTED)
                && !is_among(name, "upstream include limit_req_zone limit_conn_zone")
            {
                at.skip(UNRELATED, NOT_MODELLED);
            }
        }
        if is_configured {
            self.fragment = Some(settings.clone());
        }
        if block.iter().any(|directive| directive.name == "upstream") {
            self.outer[usize::from(settings.is_stream)] = settings.clone();
        }
        if passes.is_empty() {
            self.add_referrer(block, &settings, place, report);
        }
        for (module, at) in passes {
            self.add_pass(at, module, &settings, place);
            check_count(self.entries.len())?;
        }
        self.read_nested(block, &settings, place, report)
    }

    /// Reads the blocks inside a block. Named locations come last, after the locations that refer to them.
    fn read_nested(
        &mut self,
        block: &[Directive],
        settings: &Settings,
        place: &Place,
        report: &Report<'_>,
    ) -> Result<(), Refusal> {
        let blocks = block
            .iter()
            .filter(|directive| is_among(&directive.name, NESTED));
        let (mut named, others): (Vec<_>, Vec<_>) =
            blocks.partition(|directive| directive.arg(0).starts_with('@'));
        sort_by_fallback(&mut named);
        for nested in others.into_iter().chain(named) {
            let place = place.entering(nested);
            let mut inner = settings.entering(report.notes.section(&place.path));
            inner.is_stream |= nested.name == "stream";
            if nested.name == "server" {
                self.referrers.clear();
            }
            self.read_block(&nested.block, inner, &place, report)?;
        }
        Ok(())
    }

    /// Notes a block that hands its requests to another location. Its limits apply first.
    fn add_referrer(
        &mut self,
        block: &[Directive],
        settings: &Settings,
        place: &Place,
        report: &Report<'_>,
    ) {
        if let Some(target) = fallback(block) {
            let routes = self.routes(settings, place);
            // Moving the referrers on keeps a cycle of named locations from multiplying them.
            self.referrers.remove(&place.location);
            return self
                .referrers
                .entry(shorten(target))
                .or_default()
                .extend(routes);
        }
        let has = |names| {
            block
                .iter()
                .find(|directive| is_among(&directive.name, names))
        };
        if let Some(directive) = has("limit_req limit_conn")
            && !place.location.is_empty()
            && has("try_files rewrite error_page index").is_some()
        {
            // The note has no section, because any other location may be the target.
            let at = Located {
                directive,
                section: "",
                report,
            };
            at.note(&format!("not applied to the requests that location {} redirects internally; only try_files to a named location is followed", place.location));
        }
    }

    /// The locations through which requests reach a block, each with the settings that apply on the way.
    fn routes(&self, settings: &Settings, place: &Place) -> Vec<(String, Settings)> {
        let through = |(label, first): &(String, Settings)| (label.clone(), settings.after(first));
        match self.referrers.get(&place.location) {
            Some(referrers) => referrers.iter().map(through).collect(),
            None => vec![(place.location.clone(), settings.clone())],
        }
    }

    fn add_pass(&mut self, at: Located<'_>, module: usize, settings: &Settings, place: &Place) {
        let url = place.variables.substitute(at.directive.arg(0));
        if let Some(extra) = at.directive.args.get(1) {
            at.refuse("\";\" after the address", extra);
        }
        let address = url.split_once("://").map_or(url.as_str(), |(_, rest)| rest);
        let host = match address.split(['/', ':', '$']).next() {
            Some("") | None => {
                at.note("the variable has no constant value, so the upstream is unknown");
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
        for (label, settings) in self.routes(settings, place) {
            self.addresses.push(address.clone());
            self.entries.push(Entry {
                callee: key.1.clone(),
                label,
                scope: place.server.clone(),
                aliases: vec![place.location.clone()],
                policy: settings.policy(module, self.upstreams.get(&key)),
            });
        }
        self.used.insert(key);
    }

    /// Names the callees that share a host after their addresses.
    fn separate_ports(&mut self) {
        let mut by_host = BTreeMap::<_, BTreeSet<_>>::new();
        for (entry, address) in self.entries.iter().zip(&self.addresses) {
            by_host
                .entry(entry.callee.clone())
                .or_default()
                .insert(address.clone());
        }
        for (entry, address) in self.entries.iter_mut().zip(&self.addresses) {
            if by_host[&entry.callee].len() > 1 {
                entry.callee.clone_from(address);
            }
        }
    }

    /// The policies of the locations, then those of the upstreams that no location uses.
    fn finish(mut self) -> Vec<Entry> {
        self.separate_ports();
        let unrouted = |callee: &str, policy| Entry {
            callee: callee.to_owned(),
            label: String::new(),
            scope: String::new(),
            aliases: Vec::new(),
            policy,
        };
        let fragment = self.fragment.filter(|_| self.entries.is_empty());
        for (key, upstream) in &self.upstreams {
            if !self.used.contains(key) {
                let outer = &self.outer[usize::from(key.0)];
                let mut policy = fragment.as_ref().unwrap_or(outer).policy(0, Some(upstream));
                if self.has_variable_upstream {
                    policy.defaults.push("no location's settings are applied, although a variable may select this upstream");
                }
                self.entries.push(unrouted(&key.1, policy));
            }
        }
        if let Some(settings) = fragment.filter(|_| self.entries.is_empty()) {
            self.entries.push(unrouted("", settings.policy(0, None)));
        }
        self.entries
    }
}
