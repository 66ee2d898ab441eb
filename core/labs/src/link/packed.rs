//! Encodes JSON for links with DEFLATE and base64url.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use miniz_oxide::deflate::core::{
    CompressorOxide, TDEFLFlush, compress, create_comp_flags_from_zip_params,
};
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress, inflate_flags};
use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_scenario::scenario::{Document, read_json};
use serde_json::Value;

/// The maximum decompressed size of a scenario, in bytes.
const MAX_UNPACKED_BYTES: usize = 1_000_000;

/// The reason why packed data cannot be decoded.
enum UnpackError {
    Damaged,
    /// This many bytes follow the data.
    ExtraBytes(usize),
    TooLarge,
}

impl From<UnpackError> for Issue {
    fn from(error: UnpackError) -> Self {
        Self::whole(match error {
            UnpackError::Damaged => {
                "this part of the link is damaged or truncated; copy the whole link again"
                    .to_owned()
            }
            UnpackError::ExtraBytes(count) => format!(
                "expected the link to end after its data, found extra bytes ({count}); copy the link again"
            ),
            UnpackError::TooLarge => format!(
                "expected a link that decompresses to at most {MAX_UNPACKED_BYTES} bytes, found a larger one"
            ),
        })
    }
}

/// Marks data that is compressed with [`FAULT_DICTIONARY`]. It is no character of base64url.
const DICTIONARY_MARK: char = '.';

/// The preset DEFLATE dictionary for lists of faults. Released links depend on every byte of it.
const FAULT_DICTIONARY: &str = concat!(
    r#""enabled":false,"wipe_disk":true,"scope":"process","scope":"host",coordinator/orders/payments/users/service/cache/"#,
    r#"{"at":"0s","fault":"errors","name":"added-errors-","share":"50%","target":""},"#,
    r#"{"at":"0s","fault":"loss","from":[""],"name":"added-loss-","share":"10%","to":[""]},"#,
    r#"{"add":"100ms","at":"0s","fault":"latency","from":["app/1"],"name":"added-latency-app-1-to-db","to":["db"]},"#,
    r#"{"at":"s","factor":10,"fault":"slow","lasts":"5s","target":"app/"},"#,
    r#"{"at":"ms","fault":"pause","lasts":"5s","target":"db/"},{"at":"ms","fault":"isolate","lasts":"10s","#,
    r#"[{"at":"ms","fault":"crash","lasts":"5s","target":"db/1"},"#,
    r#"{"at":"ms","fault":"cut","from":["db/1"],"lasts":"2us","name":"lose-any--0","one_way":true,"to":["db/2"]},{"at":""#,
);

/// Up to this length, faults keep the encoding that every release reads.
const MAX_PLAIN_FAULTS: usize = 100;

/// Like [`pack`], but shorter for a list of faults.
pub(super) fn pack_faults(faults: &[Value]) -> String {
    let text = Value::from(faults).to_string();
    let plain = pack_text(&text);
    if plain.len() <= MAX_PLAIN_FAULTS {
        return plain;
    }
    let mut compressor = CompressorOxide::new(create_comp_flags_from_zip_params(9, 0, 0));
    let mut bytes = vec![0; 2 * (text.len() + FAULT_DICTIONARY.len())];
    // The flush ends the dictionary's output on a byte boundary, so the rest is a stream of its own.
    compress(&mut compressor, FAULT_DICTIONARY.as_bytes(), &mut bytes, TDEFLFlush::Sync);
    let (.., length) = compress(&mut compressor, text.as_bytes(), &mut bytes, TDEFLFlush::Finish);
    format!("{DICTIONARY_MARK}{}", BASE64.encode(&bytes[..length]))
}

/// Encodes a JSON value for use in a URL: compressed with DEFLATE, then encoded as base64url.
pub fn pack(value: &Value) -> String {
    pack_text(&value.to_string())
}

/// Ends the text of a lab, because a packed link has no field for its origin. It is JSON whitespace, so every other reader gets a plain copy.
const LAB_MARK: &str = "\t";

/// Starts a text whose stream is followed by its checksum. It is JSON whitespace too.
const CHECKSUM_MARK: &str = "\r";

/// Like [`pack`], but a lab stays a lab, and a [`checksum`] follows the DEFLATE stream.
pub(super) fn pack_scenario(document: &Document) -> String {
    let ScenarioText { json, is_lab } = document.into();
    let stream = deflate(&[CHECKSUM_MARK, &*json, if is_lab { LAB_MARK } else { "" }].concat());
    BASE64.encode([&stream[..], &checksum(&stream)].concat())
}

/// Adler-32 detects any one wrong character. Links of earlier releases have no checksum.
fn checksum(stream: &[u8]) -> [u8; 4] {
    miniz_oxide::mz_adler32_oxide(miniz_oxide::MZ_ADLER32_INIT, stream).to_be_bytes()
}

fn deflate(text: &str) -> Vec<u8> {
    miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 9)
}

fn pack_text(text: &str) -> String {
    BASE64.encode(deflate(text))
}

/// Decodes the output of [`pack`].
///
/// # Errors
/// If the text is truncated or corrupt, or decompresses beyond the size limit.
pub fn unpack(packed: &str) -> Result<Value, Issues> {
    read_json(&unpack_bytes(packed).map_err(Issue::from)?)
}

/// Decodes the output of [`pack_scenario`].
pub(super) fn unpack_scenario(packed: &str) -> Result<Document, Issues> {
    let bytes = unpack_bytes(packed).map_err(Issue::from)?;
    let text = String::from_utf8(bytes).map_err(|_| Issue::from(UnpackError::Damaged))?;
    let of_lab = text.strip_suffix(LAB_MARK);
    ScenarioText { json: of_lab.unwrap_or(&text).into(), is_lab: of_lab.is_some() }.parse()
}

/// Checks that packed data is whole, whatever it holds.
pub(super) fn check_not_truncated(packed: &str) -> Result<(), Issue> {
    match unpack_bytes(packed) {
        Err(UnpackError::Damaged) => Err(UnpackError::Damaged.into()),
        _ => Ok(()),
    }
}

fn unpack_bytes(packed: &str) -> Result<Vec<u8>, UnpackError> {
    let (dictionary, packed) =
        packed.strip_prefix(DICTIONARY_MARK).map_or(("", packed), |rest| (FAULT_DICTIONARY, rest));
    let bytes = BASE64.decode(packed.trim_end_matches('=')).map_err(|_| UnpackError::Damaged)?;
    inflate_bounded(&bytes, dictionary.as_bytes())
}

/// Decompresses the data, rejecting truncated input, a wrong checksum and trailing bytes.
fn inflate_bounded(bytes: &[u8], dictionary: &[u8]) -> Result<Vec<u8>, UnpackError> {
    let flags = inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
    let mut inflater = Box::<DecompressorOxide>::default();
    let mut text = dictionary.to_vec();
    text.resize(bytes.len().saturating_mul(4).clamp(dictionary.len() + 64, MAX_UNPACKED_BYTES), 0);
    let mut bytes_read = 0;
    let mut bytes_written = dictionary.len();
    loop {
        let rest = bytes.get(bytes_read..).unwrap_or_default();
        let (status, consumed, produced) =
            decompress(&mut inflater, rest, &mut text, bytes_written, flags);
        (bytes_read, bytes_written) = (bytes_read + consumed, bytes_written + produced);
        match status {
            TINFLStatus::Done => {
                text.truncate(bytes_written);
                let text = text.split_off(dictionary.len());
                let (stream, mut rest) = bytes.split_at(bytes_read);
                if text.starts_with(CHECKSUM_MARK.as_bytes()) {
                    rest = rest.strip_prefix(&checksum(stream)).ok_or(UnpackError::Damaged)?;
                }
                return if rest.is_empty() {
                    Ok(text)
                } else {
                    Err(UnpackError::ExtraBytes(rest.len()))
                };
            }
            TINFLStatus::HasMoreOutput if text.len() < MAX_UNPACKED_BYTES => {
                text.resize(text.len().saturating_mul(2).min(MAX_UNPACKED_BYTES), 0);
            }
            TINFLStatus::HasMoreOutput => return Err(UnpackError::TooLarge),
            _ => return Err(UnpackError::Damaged),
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
    fn any_one_wrong_character_of_a_scenario_is_noticed() {
        let packed = pack_scenario(&crate::presets::first().document());
        for index in 0..packed.len() {
            let mut damaged = packed.clone();
            let other = if &packed[index..=index] == "A" { "g" } else { "A" };
            damaged.replace_range(index..=index, other);
            assert!(unpack_bytes(&damaged).is_err(), "{index}");
        }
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
