//! Generates TypeScript types that match how serde serializes the core's structs and enums.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use syn::{
    Attribute, Expr, Fields, GenericArgument, Item, ItemEnum, ItemStruct, Lit, Meta, PathArguments,
    Type,
};

use super::{array_type, doc_comment};

/// Fields that serde skips because they are transferred separately, but that the JavaScript API restores. Each entry is (struct, field, description,
/// type).
const RESTORED_FIELDS: [(&str, &str, &str, &str); 1] = [(
    "Line",
    "values",
    "A value for each moment, see `bin` of the chart; `null` where there was nothing to measure.",
    "(number | null)[]",
)];

/// Generates TypeScript declarations for `roots` and every type that they refer to, from the Rust code in `sources`.
///
/// # Panics
/// If the sources are not Rust, a type is not defined in them, or one uses a feature that is not supported here.
pub fn interfaces(sources: &[&str], roots: &[&str]) -> String {
    let definitions: BTreeMap<String, Item> =
        sources.iter().flat_map(|source| parse_items(source)).collect();
    let mut type_queue: Vec<String> = roots.iter().map(|root| (*root).to_owned()).collect();
    let mut text = String::new();
    let mut next_index = 0;
    while let Some(name) = type_queue.get(next_index).cloned() {
        let item = definitions.get(&name).unwrap_or_else(|| panic!("no source defines {name}"));
        let (declaration, used_types) = match item {
            Item::Struct(item) => struct_to_interface(item),
            Item::Enum(item) => (enum_to_union(item), Vec::new()),
            _ => panic!("{name} is neither a struct nor an enum"),
        };
        text += &declaration;
        let new_types: Vec<_> =
            used_types.into_iter().filter(|name| !type_queue.contains(name)).collect();
        type_queue.extend(new_types);
        next_index += 1;
    }
    text
}

fn parse_items(source: &str) -> Vec<(String, Item)> {
    let file = syn::parse_file(source).expect("the source is Rust");
    let with_name = |item: Item| match &item {
        Item::Struct(declaration) => Some((declaration.ident.to_string(), item)),
        Item::Enum(declaration) => Some((declaration.ident.to_string(), item)),
        _ => None,
    };
    file.items.into_iter().filter_map(with_name).collect()
}

/// Converts a struct to an interface. Also returns the names of the types that its fields use.
fn struct_to_interface(item: &ItemStruct) -> (String, Vec<String>) {
    let Fields::Named(fields) = &item.fields else {
        panic!("{} has fields without names", item.ident)
    };
    let struct_name = item.ident.to_string();
    let mut used_types = Vec::new();
    let type_name = typescript_name(&struct_name);
    let mut text =
        format!("\n{}export interface {type_name} {{\n", doc_comment(&doc_text(&item.attrs), 0));
    for field in &fields.named {
        let name = field.ident.as_ref().map_or_default(ToString::to_string);
        let restored_field = RESTORED_FIELDS
            .iter()
            .find(|(parent, field, _, _)| *parent == struct_name && *field == name);
        let (help, ts_type) = match (restored_field, serde_arguments(&field.attrs).as_deref()) {
            (Some((_, _, help, kind)), Some("skip")) => ((*help).to_owned(), (*kind).to_owned()),
            (None, Some("skip")) => continue,
            (None, None) => (doc_text(&field.attrs), to_typescript(&field.ty, &mut used_types)),
            (_, other) => panic!("{struct_name}.{name}: serde's {other:?} is not known here"),
        };
        text += &doc_comment(&help, 1);
        let _ = writeln!(text, "  {name}: {ts_type};");
    }
    text += "}\n";
    (text, used_types)
}

/// A union of string literals for a fieldless enum.
fn enum_to_union(item: &ItemEnum) -> String {
    let separator = match serde_arguments(&item.attrs).as_deref() {
        Some("rename_all = \"snake_case\"") => "_",
        Some("rename_all = \"kebab-case\"") => "-",
        other => panic!("{}: serde's {other:?} is not known here", item.ident),
    };
    let type_name = typescript_name(&item.ident.to_string());
    let mut text =
        format!("\n{}export type {type_name} =\n", doc_comment(&doc_text(&item.attrs), 0));
    let last_index = item.variants.len() - 1;
    for (index, variant) in item.variants.iter().enumerate() {
        assert_eq!(variant.fields, Fields::Unit, "{} holds values", item.ident);
        text += &doc_comment(&doc_text(&variant.attrs), 1);
        let terminator = if index == last_index { ";" } else { "" };
        let word = snake_case(&variant.ident.to_string()).replace('_', separator);
        let _ = writeln!(text, "  | \"{word}\"{terminator}");
    }
    text
}

/// The name under which a Rust type is released in TypeScript.
fn typescript_name(rust_name: &str) -> String {
    let name = match rust_name {
        "CheckOutcome" => "Holds",
        "Polarity" => "Better",
        "Prediction" => "Expected",
        other => other,
    };
    name.to_owned()
}

fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.extend(letter.to_lowercase());
    }
    snake
}

/// Converts a Rust type to the TypeScript type of its serialized form. Adds any referenced core types to `used_types`.
fn to_typescript(rust_type: &Type, used_types: &mut Vec<String>) -> String {
    match rust_type {
        Type::Array(array) => array_type(&to_typescript(&array.elem, used_types)),
        Type::Tuple(tuple) => {
            let parts: Vec<_> =
                tuple.elems.iter().map(|part| to_typescript(part, used_types)).collect();
            format!("[{}]", parts.join(", "))
        }
        Type::Path(path) => {
            let last_segment = path.path.segments.last().expect("a path has segments");
            let inner = match &last_segment.arguments {
                PathArguments::AngleBracketed(generics) => {
                    generics.args.iter().find_map(|argument| match argument {
                        GenericArgument::Type(inner) => Some(inner),
                        _ => None,
                    })
                }
                _ => None,
            };
            let inner = inner.map(|inner| to_typescript(inner, used_types));
            named_type(&last_segment.ident.to_string(), inner, used_types)
        }
        _ => panic!("a type is neither named nor a list nor a tuple"),
    }
}

fn named_type(name: &str, inner: Option<String>, used_types: &mut Vec<String>) -> String {
    match (name, inner) {
        ("f64" | "u8" | "u16" | "u32" | "u64" | "i32" | "i64", None) => "number".to_owned(),
        ("bool", None) => "boolean".to_owned(),
        // JSON holds a subtitle as its text.
        ("String" | "Subtitle", None) => "string".to_owned(),
        ("Vec", Some(item)) => array_type(&item),
        ("Option", Some(inner)) => format!("{inner} | null"),
        ("Box", Some(inner)) => inner,
        (name, None) => {
            used_types.push(name.to_owned());
            typescript_name(name)
        }
        (name, Some(inner)) => panic!("{name}<{inner}> is not known here"),
    }
}

/// The documentation, as one line without links.
fn doc_text(attributes: &[Attribute]) -> String {
    let line = |attribute: &Attribute| match &attribute.meta {
        Meta::NameValue(pair) if pair.path.is_ident("doc") => match &pair.value {
            Expr::Lit(literal) => match &literal.lit {
                Lit::Str(text) => Some(text.value().trim().to_owned()),
                _ => None,
            },
            _ => None,
        },
        _ => None,
    };
    let lines: Vec<_> = attributes.iter().filter_map(line).collect();
    let text = lines.join(" ");
    // `None` in Rust is `null` in TypeScript.
    text.replace("[`", "`").replace("`]", "`").replace("`None`", "`null`")
}

/// Arguments of the serde attribute, if there is one.
fn serde_arguments(attributes: &[Attribute]) -> Option<String> {
    attributes.iter().find_map(|attribute| match &attribute.meta {
        Meta::List(list) if list.path.is_ident("serde") => Some(list.tokens.to_string()),
        _ => None,
    })
}
