//! Bans external crates that would tie a portable crate to the browser or to unseeded randomness.

use super::Finding;

/// Manifests under each folder must not list these crates.
pub(super) const BANNED_CRATES: [(&str, &[&str]); 2] = [
    ("core/", &["getrandom", "wasm-bindgen", "web-sys", "js-sys", "yew", "rand"]),
    ("picture/", &["wasm-bindgen", "web-sys", "js-sys", "yew"]),
];

/// Reports each banned dependency in a manifest.
pub(super) fn check_manifest(path: &str, text: &str, banned: &[&str]) -> Vec<Finding> {
    let lines = text.lines().enumerate();
    let findings = lines.filter_map(|(index, line)| {
        let name = line.split(['=', '.', ' ']).next()?.trim_matches('"');
        banned.contains(&name).then(|| Finding {
            file: path.into(),
            line: index + 1,
            message: format!(
                "this crate must not depend on `{name}`: take its result as an argument"
            ),
        })
    });
    findings.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn core_does_not_depend_on_the_browser() {
        let manifest = "[dependencies]\nlibm.workspace = true\nweb-sys = \"0.3\"\n";
        let findings = check_manifest("core/base/Cargo.toml", manifest, BANNED_CRATES[0].1);
        assert_eq!((findings.len(), findings[0].line), (1, 3));
    }
}
