//! The link that an SVG or PNG file holds, so that the picture leads back to its run.
//!
//! An SVG has it in an attribute, because optimisers remove comments and metadata. A PNG has it in a text chunk. The pixels are never decoded.

use std::io::Read as _;

use flate2::Crc;
use flate2::read::ZlibDecoder;
use netsplit_labs::link::Link;
use netsplit_scenario::scenario::LONGEST;
use quick_xml::escape::escape;
use quick_xml::events::Event;
use quick_xml::{Reader, XmlVersion};

/// The size of the largest picture that is read, in bytes.
pub const MAX_PICTURE_BYTES: usize = 32_000_000;

/// The number of leading bytes that [`is_picture`] needs.
const PICTURE_HEAD_BYTES: usize = 4096;

const ATTRIBUTE: &str = "data-netsplit-link";
const PNG_SIGNATURE: &[u8] = b"\x89PNG\r\n\x1a\n";

/// The keyword of the text chunk, with its terminator.
const PNG_KEYWORD: &[u8] = b"netsplit-link\0";

/// The length of the signature and the header chunk.
const PNG_HEADER_BYTES: usize = 33;

const NO_LINK: &str = "this picture holds no Netsplit link. Screenshots have none, and chats and image editors may remove it. \
    Use the original SVG or PNG from Share > Picture, or from `netsplit render --embed-source`";
const DAMAGED: &str = "expected a complete SVG or PNG, found a damaged picture; save it again";

enum Format {
    Svg,
    Png,
    /// A format that holds no link.
    Other(&'static str),
}

fn format_of(file: &[u8]) -> Option<Format> {
    let head = crate::input::lossy_text(&file[..file.len().min(PICTURE_HEAD_BYTES)]);
    let is_markup = head.trim_start().starts_with('<');
    match file {
        _ if file.starts_with(PNG_SIGNATURE) => Some(Format::Png),
        [0xff, 0xd8, 0xff, ..] => Some(Format::Other("JPEG")),
        [b'G', b'I', b'F', b'8', ..] => Some(Format::Other("GIF")),
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => {
            Some(Format::Other("WebP"))
        }
        _ => {
            (is_markup && (head.contains("<svg") || head.contains(":svg "))).then_some(Format::Svg)
        }
    }
}

/// True if a file with this start is a picture.
pub fn is_picture(head: &[u8]) -> bool {
    format_of(head).is_some()
}

/// Adds a link to the root element of an SVG.
pub fn svg_with_link(svg: &str, link: &str) -> String {
    svg.replacen('>', &format!(" {ATTRIBUTE}=\"{}\">", escape(link)), 1)
}

/// Adds a link, which is ASCII, to a PNG.
pub fn png_with_link(png: &[u8], link: &str) -> Vec<u8> {
    with_chunk(png, *b"tEXt", &[PNG_KEYWORD, link.as_bytes()].concat())
}

fn with_chunk(png: &[u8], kind: [u8; 4], data: &[u8]) -> Vec<u8> {
    let (header, rest) = png.split_at(png.len().min(PNG_HEADER_BYTES));
    [header, &(data.len() as u32).to_be_bytes(), &kind, data, &checksum(kind, data), rest].concat()
}

fn checksum(kind: [u8; 4], data: &[u8]) -> [u8; 4] {
    let mut crc = Crc::new();
    crc.update(&kind);
    crc.update(data);
    crc.sum().to_be_bytes()
}

/// Checks the size of a picture before it is read.
///
/// # Errors
/// If it exceeds [`MAX_PICTURE_BYTES`].
pub(crate) fn check_picture_size(bytes: usize) -> Result<(), String> {
    if bytes <= MAX_PICTURE_BYTES {
        return Ok(());
    }
    Err(format!(
        "expected a picture of at most {} MB, found a larger one",
        MAX_PICTURE_BYTES / 1_000_000
    ))
}

/// The link in a picture.
///
/// # Errors
/// If the picture is too large, is damaged or holds no link.
pub fn link_in_picture(file: &[u8]) -> Result<String, String> {
    check_picture_size(file.len())?;
    let link = match format_of(file) {
        Some(Format::Svg) => link_in_svg(file)?,
        Some(Format::Png) => link_in_png(&file[PNG_SIGNATURE.len()..])?,
        Some(Format::Other(name)) => {
            return Err(format!(
                "expected an SVG or PNG from Share > Picture, found a {name}, which holds no Netsplit link"
            ));
        }
        None => return Err(DAMAGED.to_owned()),
    };
    let (query, fragment) = Link::parts(&link);
    let has_scenario = || fragment.starts_with("s1=") || Link::lab_of(query, fragment).is_some();
    if link.len() < LONGEST && has_scenario() { Ok(link) } else { Err(DAMAGED.to_owned()) }
}

/// An editor may have put the picture inside another one, so every element counts.
fn link_in_svg(file: &[u8]) -> Result<String, &'static str> {
    let text = crate::input::decode(file).or(Err(DAMAGED))?;
    let mut reader = Reader::from_str(&text);
    loop {
        match reader.read_event().or(Err(DAMAGED))? {
            Event::Start(element) | Event::Empty(element) => {
                if let Some(link) = element.try_get_attribute(ATTRIBUTE).or(Err(DAMAGED))? {
                    return link
                        .normalized_value(XmlVersion::Implicit1_0)
                        .map(String::from)
                        .or(Err(DAMAGED));
                }
            }
            Event::Eof => return Err(NO_LINK),
            _ => {}
        }
    }
}

fn link_in_png(mut chunks: &[u8]) -> Result<String, &'static str> {
    loop {
        let (length, rest) = chunks.split_first_chunk().ok_or(DAMAGED)?;
        let (kind, rest) = rest.split_first_chunk().ok_or(DAMAGED)?;
        let (data, rest) =
            rest.split_at_checked(u32::from_be_bytes(*length) as usize).ok_or(DAMAGED)?;
        let (sum, rest) = rest.split_first_chunk().ok_or(DAMAGED)?;
        if let Some(text) = data.strip_prefix(PNG_KEYWORD) {
            return chunk_text(*kind, text)
                .filter(|_| *sum == checksum(*kind, data))
                .ok_or(DAMAGED);
        } else if kind == b"IEND" {
            return Err(NO_LINK);
        }
        chunks = rest;
    }
}

/// Image editors rewrite a text chunk as any of its three kinds.
fn chunk_text(kind: [u8; 4], data: &[u8]) -> Option<String> {
    let (is_compressed, bytes) = match (&kind, data) {
        (b"tEXt", text) => (false, text),
        (b"zTXt", [_method, text @ ..]) => (true, text),
        // A language tag and a translated keyword precede the text.
        (b"iTXt", [flag, _method, rest @ ..]) => {
            (*flag == 1, rest.splitn(3, |byte| *byte == 0).nth(2)?)
        }
        _ => return None,
    };
    if !is_compressed {
        return String::from_utf8(bytes.to_vec()).ok();
    }
    let mut text = String::new();
    ZlibDecoder::new(bytes).take(LONGEST as u64).read_to_string(&mut text).ok()?;
    Some(text)
}

#[cfg(test)]
mod tests {
    use flate2::Compression;
    use flate2::read::ZlibEncoder;

    use super::*;

    const LINK: &str = "https://example.org/?lab=start&latency@app->db=5ms&heading=\"'<";

    fn blank_png() -> Vec<u8> {
        with_chunk(&with_chunk(PNG_SIGNATURE, *b"IHDR", &[0; 13]), *b"IEND", &[])
    }

    fn compressed(kind: [u8; 4], fields: &[u8], text: &str) -> Vec<u8> {
        let mut data = [PNG_KEYWORD, fields].concat();
        ZlibEncoder::new(text.as_bytes(), Compression::fast()).read_to_end(&mut data).unwrap();
        with_chunk(&blank_png(), kind, &data)
    }

    #[test]
    fn a_link_survives_the_rewrites_of_editors() {
        let svg = svg_with_link("<svg><g/></svg>", LINK);
        for file in [
            format!(
                "\u{feff}<?xml version='1.0'?>\r\n<!-- edited --><svg>{}</svg>",
                svg.replace("&amp;", "&#38;")
            )
            .into_bytes(),
            format!("\u{feff}{svg}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
            svg.replace("svg", "ns0:svg").into_bytes(),
            svg.into_bytes(),
            png_with_link(&blank_png(), LINK),
            compressed(*b"zTXt", b"\0", LINK),
            compressed(*b"iTXt", b"\x01\0en\0\0", LINK),
        ] {
            assert_eq!(link_in_picture(&file).as_deref(), Ok(LINK));
        }
    }

    #[test]
    fn a_damaged_png_never_gives_another_link() {
        let png = png_with_link(&blank_png(), LINK);
        for index in 0..png.len() {
            let mut flipped = png.clone();
            flipped[index] ^= 1;
            for file in [&flipped, &png[..index]] {
                assert!(link_in_picture(file).ok().is_none_or(|link| link == LINK), "{index}");
            }
        }
    }

    #[test]
    fn a_picture_without_a_usable_link_is_refused() {
        for (file, message) in [
            (blank_png(), NO_LINK),
            (b"<svg><text>data-netsplit-link=\"?lab=start\"</text></svg>".to_vec(), NO_LINK),
            (svg_with_link("<svg></svg>", "design.yaml").into_bytes(), DAMAGED),
            (compressed(*b"zTXt", b"\0", &(LINK.to_owned() + &"a".repeat(LONGEST))), DAMAGED),
        ] {
            assert_eq!(link_in_picture(&file).unwrap_err(), message);
        }
    }
}
