//! Detects a link that was cut off.
//!
//! | link | begins with | ends with |
//! |---|---|---|
//! | a whole scenario | `e`, and has no `lab` | the fragment, whose DEFLATE stream marks its own end |
//! | a lab with further parameters | `lab`, then `START` | `END` |
//!
//! Only the fragment has a checksum, so that people can edit the parameters. A link without such a beginning needs no end.

use netsplit_base::params::Issue;

use super::packed::check_not_truncated;
use super::tracking::as_sent;

/// The parameter that announces [`END`].
pub(super) const START: (&str, &str) = ("v", "2");

/// The last parameter. It has no value.
pub(super) const END: &str = "end";

/// True for the name of a parameter that only marks where a link starts or ends.
pub fn is_boundary_name(name: &str) -> bool {
    name == START.0 || name == END
}

/// True for such a parameter with its value.
pub(super) fn is_boundary(name: &str, value: &str) -> bool {
    [START, (END, "")].contains(&(name, value))
}

/// Checks that no part of a link is missing. The leading `?` and `#` are optional.
///
/// # Errors
/// If the link was cut off, and so describes no run.
pub fn check_complete(query: &str, fragment: &str) -> Result<(), Issue> {
    let fragment = as_sent(fragment, &[]);
    let fragment = fragment.trim_start_matches('#');
    if let Some(packed) = fragment.strip_prefix("s1=") {
        return check_not_truncated(packed)
            .map_err(|issue| Issue { path: "s1".to_owned(), ..issue });
    }
    let query = as_sent(query, &[]);
    let pairs: Vec<_> = form_urlencoded::parse(query.trim_start_matches('?').as_bytes()).collect();
    let has = |wanted: &str| pairs.iter().any(|(name, _)| name == wanted);
    if has("e") && !has("lab") && "s1".starts_with(fragment) {
        return Err(Issue::whole(
            "the design is missing from this link: expected a part that starts with #s1=, found none; copy the whole link again",
        ));
    }
    let is_started =
        pairs.iter().any(|(name, value)| name == START.0 && START.1.starts_with(&**value));
    if is_started && !has(END) {
        return Err(Issue::whole(
            "this link was cut off: expected it to end with &end, found no such parameter; copy the whole link again, or add &end if you have shortened it",
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::Link;
    use crate::presets;

    fn is_complete(text: &str) -> bool {
        let (query, fragment) = Link::parts(text);
        check_complete(query, fragment).is_ok()
    }

    #[test]
    fn every_cut_of_a_written_link_is_noticed() {
        let settings = "?lab=start&latency=14ms&rate=200/s&seed=17&t=12.5s&tiles=p99,p50";
        let lab = Link::follow(settings).unwrap();
        let own =
            Link { seed: 17, view: lab.view.clone(), ..Link::to(presets::first().document()) };
        for (link, start) in [(lab, "?lab=start&v"), (own, "?e")] {
            let address = link.address();
            assert!(address.starts_with(start) && is_complete(&address), "{address}");
            for end in start.len()..address.len() {
                assert!(!is_complete(&address[..end]), "{}", &address[..end]);
            }
            let (query, _) = Link::parts(&address);
            let cut = &address[..=query.find("ms").unwrap_or(query.len())];
            let problem = Link::follow(cut).unwrap_err().to_string();
            assert!(problem.contains("cut off") || problem.contains("missing"), "{problem}");
            let (query, fragment) = Link::parts(cut);
            let opened = Link::open(query, fragment);
            assert_eq!((opened.problems.len(), opened.document == opened.original), (1, true));
        }
    }

    #[test]
    fn a_link_may_be_written_or_edited_by_hand() {
        let address = Link::follow("?lab=start&latency=14ms&seed=7").unwrap().address();
        let engine = format!("&e={}", netsplit_engine::ENGINE);
        for (edited, plain) in [
            (address.replace("14ms", "14m"), "?lab=start&latency=14m&seed=7"),
            (address.replace("&latency=14ms", "").replace(&engine, ""), "?lab=start&seed=7"),
            (address.replace('?', "?embed=1&"), "?embed=1&lab=start&latency=14ms&seed=7"),
            (format!("{address}=&rate=9/s"), "?lab=start&latency=14ms&seed=7&rate=9/s"),
            (format!("{address}?utm_source=news"), "?lab=start&latency=14ms&seed=7"),
        ] {
            assert_eq!(Link::follow(&edited).unwrap(), Link::follow(plain).unwrap(), "{edited}");
        }
        for text in ["", "?attempts=2", "?embed=1", "?e=4&lab=quorum&seed=7"] {
            assert!(is_complete(text), "{text}");
        }
    }

    #[test]
    fn a_control_may_have_the_name_of_a_boundary() {
        let mut document = presets::first().document();
        document.set("controls.1.name", "v".into()).unwrap();
        let path = document.get("controls.1.path").unwrap().as_str().unwrap().to_owned();
        let address = Link::to(document).address();
        let [by_name, by_path] = ["v", &path]
            .map(|name| Link::follow(&address.replace('?', &format!("?{name}=2&"))).unwrap());
        assert!(by_name.document == by_path.document && by_name.document != by_name.original);
    }
}
