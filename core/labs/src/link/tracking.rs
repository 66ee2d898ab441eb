//! The tracking parameters that newsletters, social sites and analytics tools append to a link.

const PREFIXES: &[&str] = &["utm_", "mtm_", "pk_", "hsa_", "gad_", "vero_", "oly_", "_hs", "__hs"];

#[rustfmt::skip]
const NAMES: &[&str] = &[
    "fbclid", "gclid", "gclsrc", "dclid", "gbraid", "wbraid", "msclkid", "twclid", "ttclid", "yclid", "srsltid", "igshid", "igsh", "mibextid",
    "li_fat_id", "trk", "rdt_cid", "epik", "mc_cid", "mc_eid", "mkt_tok", "hsCtaTracking", "ck_subscriber_id", "ml_subscriber", "ml_subscriber_hash",
    "_bhlid", "_kx", "__s", "s_cid", "xtor", "_ga", "_gl", "ref", "ref_src", "ref_url",
];

/// True if `name` is a common tracking parameter.
pub fn is_tracking_name(name: &str) -> bool {
    PREFIXES.iter().any(|prefix| name.starts_with(prefix)) || NAMES.contains(&name)
}

/// Removes the tracking parameters from a URL, a query or a fragment, except those named in `controls`.
///
/// Some tools append them as text, so they may follow a second `?`, or the fragment.
pub fn without_tracking(text: &str, controls: &[&str]) -> String {
    const SEPARATORS: [char; 3] = ['?', '&', '#'];
    let mut kept = String::new();
    let mut start = 0;
    for end in text.match_indices(SEPARATORS).map(|(at, _)| at).chain([text.len()]) {
        let pair = &text[start..end];
        let name = pair.trim_start_matches(SEPARATORS).split('=').next().unwrap_or_default();
        if !is_tracking_name(name) || controls.contains(&name) {
            kept.push_str(pair);
        }
        start = end;
    }
    kept
}

#[cfg(test)]
mod tests {
    use crate::link::Link;
    use crate::presets;

    #[test]
    fn a_tracked_link_opens_like_the_untracked_link() {
        let packed = Link::to(presets::first().document()).address();
        for (clean, tracked) in [
            ("?lab=start", "?lab=start&utm_source=news&fbclid=x"),
            ("?lab=start&rate=300/s", "?gclid=1&lab=start&ref=blog&rate=300/s&ref=blog&_hsenc"),
            ("?lab=quorum", "?lab=quorum?utm_source=news&utm_medium=email"),
            ("?lab=bulkhead&e=4", "?lab=bulkhead&e=4?mc_cid=1"),
            ("?lab=start&name-a=Why?", "?lab=start&name-a=Why?#utm_source=news"),
            (&packed, &format!("{packed}?utm_source=news&utm_medium=email")),
        ] {
            assert_eq!(Link::follow(tracked), Ok(Link::follow(clean).unwrap()), "{tracked}");
        }
    }

    #[test]
    fn a_mistyped_control_is_still_reported() {
        let link = Link::open("lab=start&utm_source=news&atempts=2", "");
        let paths: Vec<_> = link.problems.iter().map(|issue| &issue.path).collect();
        assert_eq!(paths, ["atempts"]);
    }

    #[test]
    fn a_control_may_have_the_name_of_a_tracking_parameter() {
        let mut lab = presets::first().document();
        lab.set("controls.0.name", "ref".into()).unwrap();
        let link = Link::follow_with("?lab=start&ref=50/s", |_| Ok(lab), &[]).unwrap();
        assert_eq!(link.document.get("workload.users.rate"), Some(&"50/s".into()));
    }
}
