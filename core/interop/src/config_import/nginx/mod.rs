//! nginx: a whole `nginx.conf`, an included file, or a fragment. Directives follow the documentation of nginx 1.22 to 1.28.
//!
//! Upstreams and zones are collected first, because a location may precede them. Each `proxy_pass` then yields one policy.

mod limits;
mod settings;
mod syntax;
mod upstream;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::shorten;

use super::directive::{Directive, Located, Report, child_path, is_among, unwrapped};
use super::fields::{Found, Notes};
use super::names::{Entry, assign, check_count};
use crate::input::Refusal;
use limits::Zones;
use settings::{Settings, module_of};
use upstream::Upstream;

/// Directives that identify an nginx file.
const MARKERS: &str = "upstream proxy_pass grpc_pass fastcgi_pass uwsgi_pass scgi_pass proxy_read_timeout \
    proxy_next_upstream* limit_req limit_req_zone worker_processes server_name location";

/// Blocks that inherit settings.
const NESTED: &str = "http stream server location if limit_except";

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
pub(super) fn read(text: &str, notes: &Notes) -> Result<BTreeMap<String, Found>, Refusal> {
    let directives = syntax::parse(&unwrapped(text, is_match))?;
    let report = Report {
        notes,
        time_unit: 1.0,
        skipped: RefCell::default(),
    };
    let mut file = File::default();
    file.collect(&directives, false, &report);
    check_count(file.upstreams.len())?;
    file.read_block(&directives, Settings::default(), &Place::default(), &report)?;
    let entries = file.finish();
    report.finish();
    Ok(assign(entries, notes))
}

#[derive(Default)]
struct File {
    /// By whether they belong to `stream`, and by name.
    upstreams: BTreeMap<(bool, String), Upstream>,
    used: BTreeSet<(bool, String)>,
    zones: Zones,
    entries: Vec<Entry>,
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
}

impl Place {
    fn entering(&self, block: &Directive) -> Self {
        let mut inner = self.clone();
        let mut name = block.name.clone();
        if name == "server" {
            let first = |name: &str| block.block.iter().find(|one| one.name == name);
            let label = first("server_name").or_else(|| first("listen"));
            inner.server = shorten(label.map_or("", |one| one.arg(0)));
            name = format!("server[{}]", inner.server);
        } else if name == "location" {
            inner.location = shorten(block.args.last().map_or("", String::as_str));
            name = format!("location[{}]", inner.location);
        }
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
                "limit_req_zone" | "limit_conn_zone" => limits::read_zone(at, &mut self.zones),
                "upstream" => {
                    let name = shorten(directive.arg(0));
                    let own =
                        upstream::read(&directive.block, &format!("upstream[{name}]"), report);
                    if self.upstreams.insert((is_stream, name), own).is_some() {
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
        if block.iter().any(|one| one.name == "upstream") {
            self.outer[usize::from(settings.is_stream)] = settings.clone();
        }
        for (module, at) in passes {
            self.add_pass(at, module, &settings, place);
            check_count(self.entries.len())?;
        }
        for nested in block.iter().filter(|one| is_among(&one.name, NESTED)) {
            let place = place.entering(nested);
            let mut inner = settings.entering(report.notes.section(&place.path));
            inner.is_stream |= nested.name == "stream";
            self.read_block(&nested.block, inner, &place, report)?;
        }
        Ok(())
    }

    fn add_pass(&mut self, at: Located<'_>, module: usize, settings: &Settings, place: &Place) {
        let url = at.directive.arg(0);
        if let Some(extra) = at.directive.args.get(1) {
            at.refuse("\";\" after the address", extra);
        }
        let address = url.split_once("://").map_or(url, |(_, rest)| rest);
        let host = match address.split(['/', ':', '$']).next() {
            Some("") | None => {
                at.note("variables are not resolved, so the upstream is unknown");
                "variable"
            }
            Some(host) => host,
        };
        let key = (settings.is_stream, shorten(host));
        self.entries.push(Entry {
            callee: key.1.clone(),
            label: place.location.clone(),
            scope: place.server.clone(),
            aliases: Vec::new(),
            policy: settings.policy(module, self.upstreams.get(&key)),
        });
        self.used.insert(key);
    }

    /// The policies of the locations, then those of the upstreams that no location uses.
    fn finish(mut self) -> Vec<Entry> {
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
                let policy = fragment.as_ref().unwrap_or(outer).policy(0, Some(upstream));
                self.entries.push(unrouted(&key.1, policy));
            }
        }
        if let Some(settings) = fragment.filter(|_| self.entries.is_empty()) {
            self.entries.push(unrouted("", settings.policy(0, None)));
        }
        self.entries
    }
}
