//! Encodes JSON for links with DEFLATE and base64url.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress, inflate_flags};
use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::internal::{marked_text, parse_marked};
use netsplit_scenario::scenario::{Document, read_json};
use serde_json::Value;

/// The maximum decompressed size of a scenario, in bytes.
const MAX_UNPACKED_BYTES: usize = 1_000_000;

const DAMAGED_LINK: &str =
    "this part of the link is damaged or truncated; copy the whole link again";

/// Encodes a JSON value for use in a URL: compressed with DEFLATE, then encoded as base64url.
pub fn pack(value: &Value) -> String {
    pack_text(&value.to_string())
}

/// Like [`pack`], but a lab stays a lab.
pub(super) fn pack_scenario(document: &Document) -> String {
    pack_text(&marked_text(document))
}

fn pack_text(text: &str) -> String {
    BASE64.encode(miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 9))
}

/// Decodes the output of [`pack`].
///
/// # Errors
/// If the text is truncated or corrupt, or decompresses beyond the size limit.
pub fn unpack(packed: &str) -> Result<Value, Issues> {
    read_json(&unpack_bytes(packed)?)
}

/// Decodes the output of [`pack_scenario`].
pub(super) fn unpack_scenario(packed: &str) -> Result<Document, Issues> {
    let text = String::from_utf8(unpack_bytes(packed)?).map_err(|_| Issue::whole(DAMAGED_LINK))?;
    parse_marked(&text)
}

fn unpack_bytes(packed: &str) -> Result<Vec<u8>, Issue> {
    let bytes =
        BASE64.decode(packed.trim_end_matches('=')).map_err(|_| Issue::whole(DAMAGED_LINK))?;
    inflate_bounded(&bytes).map_err(Issue::whole)
}

/// Decompresses the data, rejecting truncated input and trailing bytes.
fn inflate_bounded(bytes: &[u8]) -> Result<Vec<u8>, String> {
    let flags = inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
    let mut inflater = Box::<DecompressorOxide>::default();
    let mut text = vec![0; bytes.len().saturating_mul(4).clamp(64, MAX_UNPACKED_BYTES)];
    let mut bytes_read = 0;
    let mut bytes_written = 0;
    loop {
        let rest = bytes.get(bytes_read..).unwrap_or_default();
        let (status, consumed, produced) =
            decompress(&mut inflater, rest, &mut text, bytes_written, flags);
        (bytes_read, bytes_written) = (bytes_read + consumed, bytes_written + produced);
        match status {
            TINFLStatus::Done if bytes_read < bytes.len() => {
                let extra_bytes = bytes.len() - bytes_read;
                return Err(format!(
                    "expected the link to end after its data, found extra bytes ({extra_bytes}); copy the link again"
                ));
            }
            TINFLStatus::Done => {
                text.truncate(bytes_written);
                return Ok(text);
            }
            TINFLStatus::HasMoreOutput if text.len() < MAX_UNPACKED_BYTES => {
                text.resize(text.len().saturating_mul(2).min(MAX_UNPACKED_BYTES), 0);
            }
            TINFLStatus::HasMoreOutput => {
                return Err(format!(
                    "expected a link that decompresses to at most {MAX_UNPACKED_BYTES} bytes, found a larger one"
                ));
            }
            _ => return Err(DAMAGED_LINK.to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn a_decompression_bomb_is_rejected() {
        let bomb = pack(&Value::from("a".repeat(50_000_000)));
        assert!(bomb.len() < 100_000);
        let error = unpack(&bomb).unwrap_err().to_string();
        assert!(error.contains("decompresses to at most"), "{error}");
    }

    #[test]
    fn packing_round_trips_and_trailing_data_is_reported() {
        for value in [json!(null), json!({ "a": "b".repeat(100_000) }), json!([1, 2, 3])] {
            let packed = pack(&value);
            assert_eq!(unpack(&packed), Ok(value));
            let mut bytes = BASE64.decode(&packed).unwrap();
            bytes.extend(b"more");
            let error = unpack(&BASE64.encode(&bytes)).unwrap_err().to_string();
            assert!(error.contains("found extra bytes (4)"), "{error}");
        }
    }

    #[test]
    fn a_duplicate_key_in_a_link_is_rejected() {
        let text = br#"{"v":1,"nodes":{"db":{},"db":{}}}"#;
        let packed = BASE64.encode(miniz_oxide::deflate::compress_to_vec(text, 9));
        assert_eq!(unpack(&packed).unwrap_err().0[0].path, "nodes.db");
    }
}
