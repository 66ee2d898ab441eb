//! Removes ids, queries and credentials from the names of spans and peers, so that equal operations get equal names.

/// Strips the user, password, path and query from a peer's URL or connection string.
pub(super) fn without_credentials(peer: &str) -> &str {
    let start = peer.find("://").map_or(0, |scheme| scheme + 3);
    let is_end = |letter| matches!(letter, '?' | ';') || (start > 0 && matches!(letter, '/' | '#'));
    let end_from = |from: usize| peer[from..].find(is_end).map_or(peer.len(), |end| from + end);
    let end = end_from(start);
    let authority = &peer[start..end];
    // An unescaped password may contain any character.
    let ends_inside_password = !authority.contains('@')
        && (authority.rsplit_once(':')).is_some_and(|(_, port)| port.parse::<u16>().is_err());
    let host = match if ends_inside_password { peer } else { &peer[..end] }.rfind('@') {
        Some(at_sign) => &peer[at_sign + 1..end_from(at_sign)],
        None => &peer[..end],
    };
    // Any setting of a `key=value` connection string may be the password.
    host.split_once('=').map_or(host, |(key, _)| key)
}

/// A host without the path that some tracers append. A URL and the path of a socket stay as they are.
pub(super) fn without_path(host: &str) -> &str {
    match host.split_once('/') {
        Some((name, _)) if !name.is_empty() && !name.ends_with(':') => name,
        _ => host,
    }
}

/// The host and port of an absolute URL, without a default port.
pub(super) fn url_host(url: &str) -> Option<&str> {
    let (scheme, _) = url.split_once("://")?;
    let host = without_credentials(url).rsplit("://").next()?;
    let mut default_ports = [":80", ":443"].into_iter();
    let host = default_ports.find_map(|port| host.strip_suffix(port)).unwrap_or(host);
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b".-_:[]".contains(&byte);
    (scheme.bytes().chain(host.bytes()).all(is_allowed)).then_some(host)
}

/// True if a name has the form `package.Service/Method`.
pub(super) fn is_rpc_method(name: &str) -> bool {
    let is_identifier =
        |name: &str| (name.bytes()).all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    let parts = name.trim_start_matches('/').split_once('/');
    parts.is_some_and(|(service, method)| {
        service.contains('.') && service.split('.').chain([method]).all(is_identifier)
    })
}

/// A span name without its query, credentials and ids: `GET /users/42?token=x` becomes `GET /users/{id}`.
pub(super) fn name_template(name: &str) -> String {
    let name = name.split(['?', '#', '\'', '"', '=', '\n']).next();
    let name = name.unwrap_or_default();
    let parts = name.split_inclusive(['/', ' ']);
    let mut template = String::with_capacity(name.len());
    for part in parts {
        let word = part.trim_end_matches(['/', ' ']);
        template += if is_id(word) { "{id}" } else { word };
        template += &part[word.len()..];
    }
    template
}

/// A raw path without the segments that name a person or a credential: `/users/ann/orders` becomes `/users/{id}/orders`.
pub(super) fn without_user_segments(path: &str) -> String {
    #[rustfmt::skip]
    const OWNER_SEGMENTS: &[&str] = &[
        "u", "user", "account", "customer", "member", "profile", "session", "token", "key", "invite", "reset",
    ];
    const ACTION_SEGMENTS: &[&str] =
        &["me", "login", "logout", "register", "signup", "search", "list", "new"];
    let is_among = |word: &str, list: &[&str]| {
        list.iter().any(|candidate| word.eq_ignore_ascii_case(candidate))
    };
    let mut segments: Vec<_> = path.split('/').collect();
    for index in 2..segments.len() {
        let previous = segments[index - 1];
        let segment = segments[index];
        if is_among(previous.strip_suffix('s').unwrap_or(previous), OWNER_SEGMENTS)
            && segment.starts_with(char::is_alphanumeric)
            && !is_among(segment, ACTION_SEGMENTS)
        {
            segments[index] = "{id}";
        }
    }
    segments.join("/")
}

fn is_id(word: &str) -> bool {
    let has_port = |(_, port): (&str, &str)| port.len() <= 5 && port.parse::<u16>().is_ok();
    let digit_count = word.bytes().filter(u8::is_ascii_digit).count();
    let is_long = word.len() > 40 && word.split('.').any(|label| label.len() > 40);
    let is_number = digit_count >= 3 || (digit_count > 0 && digit_count == word.len());
    word.contains(['@', '%'])
        || is_long
        || (is_number && !word.rsplit_once(':').is_some_and(has_port))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_template_keeps_routes_and_drops_data() {
        for (name, expected) in [
            ("GET /users/42/orders?token=abc", "GET /users/{id}/orders"),
            ("GET /api/v1/ann@example.com", "GET /api/v1/{id}"),
            ("/carts/3fa85f64-5717-4562-b3fc-2c963f66afa6", "/carts/{id}"),
            ("https://user:secret@host/x", "https://{id}/x"),
            ("reviews.default.svc:9080/*", "reviews.default.svc:9080/*"),
            ("/geo.Geo/Nearby", "/geo.Geo/Nearby"),
            ("find name='Ann'", "find name"),
            ("GET /users/ann/orders", "GET /users/{id}/orders"),
            ("GET /users/:name", "GET /users/:name"),
            ("POST /users/login", "POST /users/login"),
        ] {
            assert_eq!(without_user_segments(&name_template(name)), expected);
        }
    }

    #[test]
    fn a_peer_keeps_only_its_host() {
        for (peer, expected) in [
            ("https://ann:pw@images/ann?key=a@b", "images"),
            ("https://images:443/@ann/photos", "https://images:443"),
            ("postgres://ann:p/w?@orders/shop", "orders"),
            ("ann:pw@orders;ssl=true", "orders"),
            ("host=orders password=pw", "host"),
            ("main/api_proxy", "main/api_proxy"),
        ] {
            assert_eq!(without_credentials(peer), expected);
        }
    }
}
