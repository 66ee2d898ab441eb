//! JSON with comments and trailing commas (JSONC).

/// True if a scenario's text is YAML rather than JSON. To convert YAML, use `input::scenario_json` in `netsplit-interop`.
pub fn is_yaml(text: &str) -> bool {
    let text = text.trim_start_matches('\u{feff}').trim_ascii_start();
    match text.as_bytes() {
        // Flow-style YAML also starts with a brace, but its first key is not double-quoted.
        [b'{', inside @ ..] => {
            let first_byte = inside.trim_ascii_start().first();
            first_byte
                .is_some_and(|byte| byte.is_ascii_alphabetic() || matches!(byte, b'\'' | b'#'))
        }
        [] | [b'[' | b'/', ..] => false,
        _ => true,
    }
}

/// Converts `text` to strict JSON. Comments and trailing commas become spaces, so every other byte keeps its offset.
pub fn strict_json(text: &str) -> String {
    let mut json = String::with_capacity(text.len());
    let mut rest = text;
    // `pending_comma` is the offset of the last comma, while it may still turn out to be a trailing comma.
    let mut pending_comma = None;
    let mut after_value = false;
    while let Some(character) = rest.chars().next() {
        if let Some(length) = comment_length(rest) {
            for byte in rest[..length].bytes() {
                json.push(if byte == b'\n' { '\n' } else { ' ' });
            }
            rest = &rest[length..];
            continue;
        }
        if !character.is_ascii_whitespace() {
            if let (Some(offset), '}' | ']') = (pending_comma, character) {
                json.replace_range(offset..=offset, " ");
            }
            pending_comma = (character == ',' && after_value).then_some(json.len());
            after_value = !matches!(character, '{' | '[' | ',' | ':');
        }
        let length = if character == '"' { string_length(rest) } else { character.len_utf8() };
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
    let mut is_escaped = true;
    for (offset, byte) in text.bytes().enumerate() {
        if byte == b'"' && !is_escaped {
            return offset + 1;
        }
        is_escaped = byte == b'\\' && !is_escaped;
    }
    text.len()
}
