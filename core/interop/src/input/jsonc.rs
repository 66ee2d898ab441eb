//! JSON with comments and trailing commas (JSONC).

/// The text as strict JSON. Comments and trailing commas become spaces, so every line and column stays where it was.
pub(crate) fn strict(text: &str) -> String {
    let mut json = String::with_capacity(text.len());
    let mut rest = text.trim_start_matches('\u{feff}');
    // The offset of a comma that follows a value and precedes no token yet.
    let (mut comma, mut after_value) = (None, false);
    while let Some(first) = rest.chars().next() {
        if let Some(length) = comment_length(rest) {
            let blank = |character| if character == '\n' { '\n' } else { ' ' };
            json.extend(rest[..length].chars().map(blank));
            rest = &rest[length..];
            continue;
        }
        if !first.is_ascii_whitespace() {
            if let (Some(offset), '}' | ']') = (comma, first) {
                json.replace_range(offset..=offset, " ");
            }
            comma = (first == ',' && after_value).then_some(json.len());
            after_value = !matches!(first, '{' | '[' | ',' | ':');
        }
        let length = if first == '"' {
            string_length(rest)
        } else {
            first.len_utf8()
        };
        json.push_str(&rest[..length]);
        rest = &rest[length..];
    }
    json
}

/// Length of the comment that starts `text`. An unclosed block comment extends to the end.
fn comment_length(text: &str) -> Option<usize> {
    match text.as_bytes() {
        [b'/', b'/', ..] => Some(text.find(['\n', '\r']).unwrap_or(text.len())),
        [b'/', b'*', ..] => Some(text[2..].find("*/").map_or(text.len(), |end| end + 4)),
        _ => None,
    }
}

/// Length of the string that starts `text`, with its quotes.
fn string_length(text: &str) -> usize {
    let mut escaped = true;
    for (offset, byte) in text.bytes().enumerate() {
        if byte == b'"' && !escaped {
            return offset + 1;
        }
        escaped = byte == b'\\' && !escaped;
    }
    text.len()
}
