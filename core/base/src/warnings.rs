//! Warnings on SLOs that passed, but whose pass may mislead. They travel among the notices of a [`Summary`].

use crate::summary::Summary;

const PREFIX: &str = "Warning for ";

/// The notice that carries a warning on the SLO `want`.
pub fn warning_notice(want: &str, warning: &str) -> String {
    format!("{PREFIX}{want}: {warning}")
}

/// The warnings to show beside the SLO `want`. Only an SLO that passed has any.
pub fn slo_warnings<'a>(summary: &'a Summary, want: &'a str) -> impl Iterator<Item = &'a str> {
    summary.notices.iter().filter_map(move |notice| {
        let rest = notice.strip_prefix(PREFIX)?.strip_prefix(want)?;
        rest.strip_prefix(": ")
    })
}

/// The notices that are not among the [`slo_warnings`].
pub fn other_notices(summary: &Summary) -> impl Iterator<Item = &String> {
    let notices = summary.notices.iter();
    notices.filter(|notice| !notice.starts_with(PREFIX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_belongs_to_one_slo() {
        let notices = [
            warning_notice("p99 <= 1", "First."),
            warning_notice("p99 <= 10", "Second."),
            "Other.".to_owned(),
        ];
        let summary = Summary {
            notices: notices.into(),
            ..Summary::default()
        };
        assert!(slo_warnings(&summary, "p99 <= 1").eq(["First."]));
        assert!(other_notices(&summary).eq(["Other."]));
    }
}
