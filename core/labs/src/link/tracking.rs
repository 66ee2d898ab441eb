//! What a link picks up on its way: tracking parameters, HTML escapes, and the punctuation of a sentence.

const PREFIXES: &[&str] = &["utm_", "mtm_", "pk_", "hsa_", "gad_", "vero_", "oly_", "_hs", "__hs"];

#[rustfmt::skip]
const NAMES: &[&str] = &[
    "fbclid", "gclid", "gclsrc", "dclid", "gbraid", "wbraid", "msclkid", "twclid", "ttclid", "yclid", "srsltid", "igshid", "igsh", "mibextid",
    "li_fat_id", "trk", "rdt_cid", "epik", "mc_cid", "mc_eid", "mkt_tok", "hsCtaTracking", "ck_subscriber_id", "ml_subscriber", "ml_subscriber_hash",
    "_bhlid", "_kx", "__s", "s_cid", "xtor", "_ga", "_gl", "ref", "ref_src", "ref_url",
];

const SEPARATORS: [char; 3] = ['?', '&', '#'];

/// The marks that may follow a link in a sentence, also as a browser escapes them.
const MARKS: [&str; 13] = [".", ",", ";", ":", "!", "\"", "'", "`", "*", ">", "%22", "%3E", "%60"];

/// The parameters whose value is prose, by the end of their names.
const PROSE: [&str; 8] =
    ["heading", "caption", "fix", "name-a", "name-b", "title", "label", "claim"];

/// Removes the marks and unmatched brackets after a link's last parameter. A value may end in `exp(2ms)`, and prose in a full stop.
pub fn without_punctuation(mut link: &str) -> &str {
    let start = link.rfind(SEPARATORS).map_or(0, |index| index + 1);
    let (name, value) = link[start..].split_once('=').unwrap_or_default();
    let is_prose = PROSE.iter().any(|end| name.ends_with(end)) || value.contains(['+', ' ']);
    loop {
        let pair = &link[start..];
        let is_unmatched =
            |[open, close]: &[char; 2]| pair.matches(*open).count() < pair.matches(*close).count();
        let mut brackets = [['(', ')'], ['[', ']']].into_iter().filter(is_unmatched);
        let mut marks = MARKS.iter().filter(|mark| !(is_prose && ".,;:!'".contains(*mark)));
        let shorter = brackets.find_map(|[_, close]| link.strip_suffix(close));
        // `changed-from=.` has a meaning.
        match shorter.or_else(|| marks.find_map(|mark| link.strip_suffix(mark))) {
            Some(rest) if !rest.ends_with('=') && rest.len() > start => link = rest,
            _ => return link,
        }
    }
}

/// True if `name` is a common tracking parameter.
pub fn is_tracking_name(name: &str) -> bool {
    PREFIXES.iter().any(|prefix| name.starts_with(prefix)) || NAMES.contains(&name)
}

/// A URL, a query or a fragment as its sender wrote it. Tracking parameters stay if `controls` names them.
///
/// Some tools append them as text, so they may follow a second `?`, or the fragment.
pub fn as_sent(text: &str, controls: &[&str]) -> String {
    let text = text.replace("&amp;", "&");
    let text = without_punctuation(&text);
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
    fn a_link_opens_at_the_end_of_a_sentence_and_with_escaped_ampersands() {
        let packed = Link { seed: 3, ..Link::to(presets::first().document()) }.address();
        for link in [
            &packed,
            "?lab=quorum",
            "?lab=start&v=2&seed=3&end",
            "?lab=start&network.latency=exp(2ms)",
        ] {
            let escaped = link.replace('&', "&amp;");
            for sent in [".", ")", ").", ".)", "],", "%22%3E"].map(|end| escaped.clone() + end) {
                assert_eq!(Link::follow(&sent), Ok(Link::follow(link).unwrap()), "{sent}");
            }
        }
        for (name, value) in [("caption", "Look."), ("changed-from", ".")] {
            let link = Link::follow(&format!("?lab=start&{name}={value}")).unwrap();
            assert_eq!(link.shown(name), Some(value));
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
