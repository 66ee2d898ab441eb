//! CSV cells, for the exports of runs and of charts.

/// A CSV cell, quoted where needed (RFC 4180). Text that a spreadsheet would evaluate as a formula gets a leading apostrophe.
pub fn csv_cell(text: &str) -> String {
    let is_number = || text.bytes().skip(1).all(|byte| byte.is_ascii_digit() || byte == b'.');
    let is_formula = match text.trim_start_matches(' ').bytes().next() {
        Some(b'+' | b'-') => !is_number(),
        first => matches!(first, Some(b'=' | b'@' | b'\t' | b'\r' | b'\n')),
    };
    let escape_prefix = if is_formula { "'" } else { "" };
    // Some locales split cells at semicolons or tabs.
    if text.contains([',', ';', '"', '\t', '\n', '\r']) {
        format!("\"{escape_prefix}{}\"", text.replace('"', "\"\""))
    } else {
        format!("{escape_prefix}{text}")
    }
}
