//! The macro calls that check each kind of item.

use super::api::{Api, ItemId, array_items, identifier, split_variant};
use super::syntax::{GenericScope, ImplTrait, delimited_list};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Generates imports for the types that checks with these words use unqualified.
pub(super) fn imports(api: &Api, words: &BTreeSet<String>) -> Vec<String> {
    let mut modules: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (id, paths) in &api.public_paths {
        if let Some((module, name)) = paths[0].rsplit_once("::")
            && api.generated_name(*id) == Some(name)
            && words.contains(name)
        {
            modules.entry(module).or_default().push(name);
        }
    }
    let lines = modules.into_iter().map(|(module, mut names)| {
        names.sort_unstable();
        format!("import! {{ {module} {{{}}} }}", names.join(", "))
    });
    lines.collect()
}

/// The checks of the items that a crate defines, in the order of their paths.
pub(super) fn crate_checks(api: &Api, index: usize) -> Vec<String> {
    let mut items: Vec<_> = api.public_paths.iter().filter(|(id, _)| id.0 == index).collect();
    items.sort_by_key(|(_, paths)| *paths);
    items.into_iter().flat_map(|(id, _)| item_checks(api, *id)).collect()
}

fn item_checks(api: &Api, id: ItemId) -> Vec<String> {
    let scope = GenericScope::new(api, id.0);
    let item = api.item(id);
    let name = api.generated_name(id).unwrap_or_default();
    match split_variant(&item["inner"]) {
        ("module", _) => module_checks(&scope, id),
        ("struct" | "enum", inner) => {
            let mut checks = Vec::from_iter(pattern_check(scope.clone(), name, item));
            let blocks = api.items(id.0, &inner["impls"]).map(|block| &block["inner"]["impl"]);
            for block in blocks.filter(|block| block["trait"].is_null()) {
                let mut scope = scope.clone();
                scope.self_type = scope.format_type(&block["for"]);
                scope.declare_generics(&block["generics"]);
                checks.extend(associated_checks(&scope, &scope.self_type, block));
            }
            checks
        }
        ("trait", inner) => trait_checks(scope, name, inner),
        ("type_alias", inner) => vec![alias_check(scope, name, inner)],
        // Functions and constants are checked with their module.
        _ => Vec::new(),
    }
}

/// Generates checks that reference every export under each of the module's paths, and that use its functions and constants.
fn module_checks(scope: &GenericScope<'_>, id: ItemId) -> Vec<String> {
    let api = scope.api;
    let paths = &scope.api.public_paths[&id];
    let mut checks =
        vec![format!("exports! {{ {} {{{}}} }}", paths.join(", "), api.exports[&id].join(", "))];
    let values = api.public_paths.iter().filter_map(|(member, member_paths)| {
        let (module, name) = member_paths[0].rsplit_once("::")?;
        paths.iter().find(|path| *path == module)?;
        value_signature(GenericScope::new(api, member.0), name, api.item(*member))
    });
    checks.extend(usage_checks(&paths[0], values));
    checks
}

/// Generates checks that use the methods and constants of an `impl` block or a trait.
fn associated_checks(scope: &GenericScope<'_>, owner: &str, block: &Value) -> Vec<String> {
    let items = scope.api.items(scope.crate_index, &block["items"]);
    let values =
        items.filter_map(|item| value_signature(scope.clone(), &identifier(&item["name"]), item));
    usage_checks(&format!("<{owner}>"), values)
}

/// Generates one `uses!` check for each group of functions and constants with the same generics.
fn usage_checks(owner: &str, values: impl Iterator<Item = (String, String)>) -> Vec<String> {
    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (generics, value) in values {
        groups.entry(generics).or_default().push(value);
    }
    let checks = groups.into_iter().map(|(generics, mut values)| {
        values.sort();
        format!("uses! {{ {generics}({owner}) {} }}", values.join("; "))
    });
    checks.collect()
}

/// The generics and the signature of a function or constant.
fn value_signature(
    mut scope: GenericScope<'_>,
    name: &str,
    item: &Value,
) -> Option<(String, String)> {
    let signature = match split_variant(&item["inner"]) {
        ("function", function) => {
            let mut generic_names = scope.declare_generics(&function["generics"]);
            generic_names.retain(|name| !name.starts_with('\''));
            scope.impl_trait = ImplTrait::Parameter;
            let inputs = scope.format_argument_types(&function["sig"]).join(", ");
            scope.impl_trait = ImplTrait::Inferred;
            format!(
                "{}({inputs}){}",
                delimited_list("<", &generic_names, ">"),
                scope.format_return_type(&function["sig"])
            )
        }
        ("constant" | "assoc_const", constant) => {
            format!(" -> {}", scope.format_type(&constant["type"]))
        }
        _ => return None,
    };
    Some((generics_prefix(&scope), format!("{name}{signature}")))
}

fn generics_prefix(scope: &GenericScope<'_>) -> String {
    if scope.parameters.is_empty() {
        return String::new();
    }
    format!("[{}] ", scope.wrap_in_generics("()"))
}

fn alias_check(mut scope: GenericScope<'_>, name: &str, alias: &Value) -> String {
    let arguments = delimited_list("<", &scope.declare_generics(&alias["generics"]), ">");
    let target = scope.format_type(&alias["type"]);
    // An alias need not repeat the bounds of its target, so only its name and arity can be checked in general.
    if arguments.is_empty() {
        format!("alias! {{ {name} = {target} }}")
    } else {
        format!("alias! {{ {name}{arguments} }}")
    }
}

fn is_non_exhaustive(item: &Value) -> bool {
    array_items(&item["attrs"]).any(|attribute| attribute == "non_exhaustive")
}

/// Generates a check that destructures a struct or matches an enum. Returns `None` for a struct with only private fields.
fn pattern_check(mut scope: GenericScope<'_>, name: &str, item: &Value) -> Option<String> {
    let (kind, inner) = split_variant(&item["inner"]);
    let ty =
        name.to_owned() + &delimited_list("<", &scope.declare_generics(&inner["generics"]), ">");
    scope.self_type.clone_from(&ty);
    let generics = generics_prefix(&scope);
    if kind == "struct" {
        let fields = format_fields(&mut scope, item);
        return (fields != REST_MARKER).then(|| format!("fields! {{ {generics}{ty}{fields} }}"));
    }
    let variants = scope.api.items(scope.crate_index, &inner["variants"]);
    let variants: Vec<_> = variants
        .map(|enum_variant| {
            identifier(&enum_variant["name"]) + &format_fields(&mut scope, enum_variant)
        })
        .collect();
    let wildcard = if is_non_exhaustive(item) { " _" } else { "" };
    Some(format!("variants! {{ {generics}{ty} {{{}}}{wildcard} }}", variants.join(", ")))
}

/// Marks a struct or variant that may gain fields.
const REST_MARKER: &str = " [..]";

/// The public fields of a struct or variant.
fn format_fields(scope: &mut GenericScope<'_>, item: &Value) -> String {
    let (_, layout) = split_variant(&split_variant(&item["inner"]).1["kind"]);
    let ids = layout.get("fields").unwrap_or(layout);
    let may_gain_fields = is_non_exhaustive(item)
        || layout["has_stripped_fields"] == true
        || array_items(ids).any(Value::is_null);
    let fields = scope.api.items(scope.crate_index, ids).filter(|field| !field.is_null());
    let fields = fields.map(|field| {
        format!(
            "{}: {}",
            identifier(&field["name"]),
            scope.format_type(&field["inner"]["struct_field"])
        )
    });
    delimited_list(" {", &fields.collect::<Vec<_>>(), "}")
        + if may_gain_fields { REST_MARKER } else { "" }
}

/// Generates checks that implement a trait and use all its items.
fn trait_checks(mut scope: GenericScope<'_>, name: &str, inner: &Value) -> Vec<String> {
    let name =
        name.to_owned() + &delimited_list("<", &scope.declare_generics(&inner["generics"]), ">");
    let mut checks = vec![minimal_impl(scope.clone(), &name, inner)];
    "This".clone_into(&mut scope.self_type);
    scope.parameters.push(format!("This: {name}"));
    checks.extend(associated_checks(&scope, &format!("This as {name}"), inner));
    checks
}

/// An `impl` with only the required items. Supertraits become bounds, and associated types become type parameters.
fn minimal_impl(mut scope: GenericScope<'_>, name: &str, inner: &Value) -> String {
    let mut types = vec!["This".to_owned()];
    let mut items = Vec::new();
    scope.add_bounds("Self", inner);
    for item in scope.api.items(scope.crate_index, &inner["items"]) {
        let name = identifier(&item["name"]);
        match split_variant(&item["inner"]) {
            ("function", function) if function["has_body"] == false => {
                items.push(method_stub(
                    GenericScope::new(scope.api, scope.crate_index),
                    &name,
                    function,
                ));
            }
            ("assoc_const", constant) if constant["value"].is_null() => {
                items.push(format!(
                    "const {name}: {} = any!();",
                    scope.format_type(&constant["type"])
                ));
            }
            ("assoc_type", declaration) => {
                let parameter = format!("T{}", types.len());
                scope.add_bounds(&parameter, declaration);
                items.push(format!("type {name} = {parameter};"));
                types.push(parameter);
            }
            _ => {}
        }
    }
    let head = format!(" {name} for Implementor<({},)>", types.join(", "));
    scope.parameters.extend(types);
    format!("implement! {{ impl{} {{ {} }} }}", scope.wrap_in_generics(&head), items.join(" "))
}

fn method_stub(mut scope: GenericScope<'_>, name: &str, function: &Value) -> String {
    scope.declare_generics(&function["generics"]);
    let inputs = array_items(&function["sig"]["inputs"]).map(|input| {
        let binding = if input[0] == "self" { "self" } else { "_" };
        format!("{binding}: {}", scope.format_type(&input[1]))
    });
    let inputs = inputs.collect::<Vec<_>>().join(", ");
    let signature = format!("({inputs}){}", scope.format_return_type(&function["sig"]));
    format!("fn {name}{} {{ any!() }}", scope.wrap_in_generics(&signature))
}
