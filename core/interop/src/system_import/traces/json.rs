//! Serde building blocks that the formats share.

use std::fmt;

use serde::Deserialize;
use serde::de::{self, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};

/// Nanoseconds per microsecond.
const NANOS_PER_MICRO: u64 = 1000;

/// A visitor that passes a string, number or boolean to `convert` as text, without copying strings. Any other JSON value becomes an empty string.
struct ScalarVisitor<F> {
    convert: F,
    /// Whether an object is replaced by its non-empty value, as needed for OTLP's `{"stringValue": "a"}`.
    unwraps_objects: bool,
}

fn deserialize_scalar<'de, D: Deserializer<'de>, T>(
    deserializer: D,
    convert: impl FnOnce(&str) -> T,
) -> Result<T, D::Error> {
    let unwraps_objects = false;
    deserializer.deserialize_any(ScalarVisitor { convert, unwraps_objects })
}

impl<'de, T, F: FnOnce(&str) -> T> Visitor<'de> for ScalarVisitor<F> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }

    fn visit_str<E>(self, value: &str) -> Result<T, E> {
        Ok((self.convert)(value))
    }

    fn visit_bool<E>(self, value: bool) -> Result<T, E> {
        Ok((self.convert)(&value.to_string()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<T, E> {
        Ok((self.convert)(&value.to_string()))
    }

    fn visit_i64<E>(self, value: i64) -> Result<T, E> {
        Ok((self.convert)(&value.to_string()))
    }

    fn visit_f64<E>(self, value: f64) -> Result<T, E> {
        Ok((self.convert)(&value.to_string()))
    }

    fn visit_unit<E>(self) -> Result<T, E> {
        Ok((self.convert)(""))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, seq: A) -> Result<T, A::Error> {
        IgnoredAny.visit_seq(seq).map(|_| (self.convert)(""))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<T, A::Error> {
        let mut last_value = String::new();
        while let Some((IgnoredAny, ScalarText(text))) = map.next_entry()? {
            if !text.is_empty() {
                last_value = text;
            }
        }
        Ok((self.convert)(if self.unwraps_objects { &last_value } else { "" }))
    }
}

/// A string, number or boolean as text. Any other JSON value becomes an empty string.
#[derive(Default, Debug)]
pub(super) struct ScalarText(pub(super) String);

impl<'de> Deserialize<'de> for ScalarText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserialize_scalar(deserializer, str::to_owned).map(Self)
    }
}

/// The value of a tag: plain (Jaeger), or an object with one value (OTLP).
pub(super) struct TagValue(pub(super) String);

impl<'de> Deserialize<'de> for TagValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let convert = str::to_owned;
        let unwraps = true;
        (deserializer.deserialize_any(ScalarVisitor { convert, unwraps_objects: unwraps }))
            .map(Self)
    }
}

/// A trace or span id; 0 if it is empty.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Id(pub(super) u128);

impl Id {
    pub(super) fn span_id(self) -> u64 {
        self.0 as u64 ^ (self.0 >> 64) as u64
    }

    /// Parses a hexadecimal id. Other ids, such as Tempo's base64, are hashed with FNV-1a, which suffices because ids are only compared.
    fn parse(text: &str) -> Self {
        const FNV_PRIME: u128 = 1 << 88 | 0x13b;
        let hash = |hash: u128, byte: u8| (hash ^ u128::from(byte)).wrapping_mul(FNV_PRIME);
        Self(match u128::from_str_radix(text, 16) {
            Ok(id) => id,
            Err(_) if text.bytes().all(|byte| b"A=".contains(&byte)) => 0,
            Err(_) => text.bytes().fold(FNV_PRIME, hash),
        })
    }
}

impl<'de> Deserialize<'de> for Id {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserialize_scalar(deserializer, Self::parse)
    }
}

/// A timestamp or duration, written as a number or a string. Integers are parsed exactly, not through `f64`.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Time(pub(super) u64);

impl Time {
    /// Interprets the time as microseconds and converts it to nanoseconds.
    pub(super) fn micros_to_nanos(self) -> u64 {
        self.0.saturating_mul(NANOS_PER_MICRO)
    }

    fn parse(text: &str) -> Result<Self, String> {
        let integer = text.parse().ok();
        let time = integer.or_else(|| text.parse::<f64>().ok().map(|time| time as u64));
        let excerpt = || netsplit_base::params::shorten(text);
        time.map(Self)
            .ok_or_else(|| format!("expected a time as a number, found \"{}\"", excerpt()))
    }
}

impl<'de> Deserialize<'de> for Time {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserialize_scalar(deserializer, Self::parse)?.map_err(de::Error::custom)
    }
}
