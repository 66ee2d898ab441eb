//! A race: designs that run side by side under the same conditions.
//!
//! `split` chooses two designs. `lineup` derives each side from the design that the reader edits, and `differences` names the sides. `fix` applies a pending fix. `numbers`
//! chooses the metrics to show, and `trade_off` says what each side wins.

mod conditions;
pub mod differences;
pub mod fix;
pub mod lineup;
pub mod numbers;
pub mod split;
#[cfg(test)]
mod tests;
pub mod trade_off;

/// Lowers the first letter of a label for use inside a sentence, unless its first word is an acronym or a single letter.
fn uncapitalize(label: &str) -> String {
    let mut letters = label.chars();
    match (letters.next(), letters.as_str()) {
        (Some(first), rest) if rest.starts_with(char::is_lowercase) => {
            format!("{}{rest}", first.to_ascii_lowercase())
        }
        _ => label.to_owned(),
    }
}
