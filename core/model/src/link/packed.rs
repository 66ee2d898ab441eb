//! JSON in a link: deflated, in base64url.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress, inflate_flags};
use netsplit_base::params::{Issue, Issues};
use serde_json::Value;

use crate::scenario::read_json;

/// The maximum decompressed size of a scenario, in bytes.
const LARGEST: usize = 1_000_000;

const BROKEN: &str = "this part of the link is damaged or truncated; copy the whole link again";

/// Encodes a JSON value for use in a URL: compressed with DEFLATE, then encoded as base64url.
pub fn pack(value: &Value) -> String {
    BASE64.encode(miniz_oxide::deflate::compress_to_vec(
        value.to_string().as_bytes(),
        9,
    ))
}

/// Decodes the output of [`pack`].
///
/// # Errors
/// If the text is truncated or corrupt, or decompresses beyond the size limit.
pub fn unpack(packed: &str) -> Result<Value, Issues> {
    let bytes = BASE64
        .decode(packed.trim_end_matches('='))
        .map_err(|_| Issue::whole(BROKEN))?;
    read_json(&unfold(&bytes).map_err(Issue::whole)?)
}

/// Decompresses the data, rejecting truncated input and trailing bytes.
fn unfold(bytes: &[u8]) -> Result<Vec<u8>, String> {
    let flags = inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
    let mut unfolding = Box::<DecompressorOxide>::default();
    let mut text = vec![0; bytes.len().saturating_mul(4).clamp(64, LARGEST)];
    let (mut read, mut written) = (0, 0);
    loop {
        let rest = bytes.get(read..).unwrap_or_default();
        let (status, taken, given) = decompress(&mut unfolding, rest, &mut text, written, flags);
        (read, written) = (read + taken, written + given);
        match status {
            TINFLStatus::Done if read < bytes.len() => {
                let more = bytes.len() - read;
                return Err(format!(
                    "expected the link to end after its data, found extra bytes ({more}); copy the link again"
                ));
            }
            TINFLStatus::Done => {
                text.truncate(written);
                return Ok(text);
            }
            TINFLStatus::HasMoreOutput if text.len() < LARGEST => {
                text.resize(text.len().saturating_mul(2).min(LARGEST), 0);
            }
            TINFLStatus::HasMoreOutput => {
                return Err(format!(
                    "expected a link that decompresses to at most {LARGEST} bytes, found a larger one"
                ));
            }
            _ => return Err(BROKEN.to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn a_bomb_is_refused_before_it_unfolds() {
        let bomb = pack(&Value::from("a".repeat(50_000_000)));
        assert!(bomb.len() < 100_000);
        let said = unpack(&bomb).unwrap_err().to_string();
        assert!(said.contains("decompresses to at most"), "{said}");
    }

    #[test]
    fn what_was_packed_comes_back_and_what_was_added_is_told() {
        for value in [
            json!(null),
            json!({ "a": "b".repeat(100_000) }),
            json!([1, 2, 3]),
        ] {
            let packed = pack(&value);
            assert_eq!(unpack(&packed), Ok(value));
            let mut bytes = BASE64.decode(&packed).unwrap();
            bytes.extend(b"more");
            let said = unpack(&BASE64.encode(&bytes)).unwrap_err().to_string();
            assert!(said.contains("found extra bytes (4)"), "{said}");
        }
    }

    #[test]
    fn a_key_that_stands_twice_is_refused_in_a_link_too() {
        let text = br#"{"v":1,"nodes":{"db":{},"db":{}}}"#;
        let packed = BASE64.encode(miniz_oxide::deflate::compress_to_vec(text, 9));
        assert_eq!(unpack(&packed).unwrap_err().0[0].path, "nodes.db");
    }
}
