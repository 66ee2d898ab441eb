//! The directives that decide whether nginx reuses its connections to an upstream.

use crate::config_import::directive::LocatedDirective;

#[derive(Clone, Default)]
pub(super) struct ConnectionReuse {
    /// Whether `proxy_http_version` is above 1.0, if it is set.
    is_persistent: Option<bool>,
    /// The `Connection` header in lower case, if it is set.
    connection_header: Option<String>,
    /// Whether the current block has a `proxy_set_header`, which discards all inherited headers.
    pub(super) sets_headers: bool,
    fastcgi_keep_conn: bool,
}

impl ConnectionReuse {
    /// Applies `proxy_http_version`, `fastcgi_keep_conn` or `proxy_set_header Connection`. Returns false for any other directive.
    pub(super) fn apply_directive(&mut self, statement: LocatedDirective<'_>) -> bool {
        let value = statement.directive.arg(0);
        match statement.directive.name.as_str() {
            "proxy_http_version" => self.is_persistent = Some(value != "1.0"),
            "fastcgi_keep_conn" => self.fastcgi_keep_conn = value == "on",
            "proxy_set_header" => {
                if !std::mem::replace(&mut self.sets_headers, true) {
                    self.connection_header = None;
                }
                if !value.eq_ignore_ascii_case("connection") {
                    return false;
                }
                let header =
                    self.connection_header.insert(statement.directive.arg(1).to_lowercase());
                if header.contains('$') {
                    statement.add_note("the Connection header is a variable, which is taken to keep the connection open; if it is `close`, set `connections.reuse: false`");
                }
            }
            _ => return false,
        }
        true
    }

    /// Whether a module reuses connections; `None` if that depends on defaults, which nginx 1.29.7 changed.
    pub(super) fn is_enabled_for(&self, module: &str, keepalive: Option<bool>) -> Option<bool> {
        let stays_open = match (module, self.connection_header.as_deref()) {
            ("uwsgi" | "scgi", _) | ("proxy", Some("close")) => Some(false),
            ("fastcgi", _) => Some(self.fastcgi_keep_conn),
            ("proxy", None) => self.is_persistent.filter(|is_persistent| !is_persistent),
            ("proxy", Some(header)) if header != "keep-alive" => self.is_persistent,
            _ => Some(true),
        };
        if stays_open == Some(false) || keepalive == Some(false) {
            return Some(false);
        }
        stays_open.and(keepalive)
    }
}
