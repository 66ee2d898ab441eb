//! `products`: lists what each product brings to a node and to the calls around it.

use netsplit_base::params::{Issue, Issues, unknown};
use netsplit_interop::products::value_text;
use netsplit_scenario::scenario::products::{Condition, Owner, Product, ProductDefault};

use crate::arguments::Products;
use crate::output;
use crate::table::Table;

/// Prints a table of values that `--set` accepts verbatim. For a named product, adds explanations and sources.
///
/// # Errors
/// If no product has the name, or the output cannot be written.
pub(super) fn list_products(products: &Products) -> Result<bool, Issues> {
    let name = products.product.as_deref().unwrap_or_default().to_lowercase();
    let all = Product::documented();
    let has_name = |product: &&Product| {
        let mut names = [&product.name, &product.id].into_iter().chain(&product.aliases);
        names.any(|it| it.to_lowercase().contains(&name))
    };
    let chosen: Vec<_> = all.iter().filter(has_name).collect();
    if chosen.is_empty() {
        return Err(Issue::whole(unknown("product", &name, all.iter().map(|it| &*it.id))).into());
    }
    let mut table = Table::new(0..0);
    let mut explanations = Vec::new();
    let mut differences = Vec::new();
    for product in chosen {
        let title = format!("{} {}", product.name, product.version);
        explanations.push(format!("  {}\n", summary(product)));
        for default in &product.defaults {
            let part = part(product, default);
            table.add_row(&[&title, &part, &value_text(default)]);
            let about = format!("{}{} Source: {}.", scope(default), default.about, default.source);
            let format_line = |text: &String| format!("  {title} {part}: {text}\n");
            explanations.extend((!name.is_empty()).then(|| format_line(&about)));
            differences.extend(default.not_modelled.iter().map(format_line));
        }
    }
    output::print(&table.text())?;
    for (title, lines) in [("About", explanations), ("Not modelled", differences)] {
        if !lines.is_empty() {
            output::print(&format!("\n{title}:\n{}", lines.concat()))?;
        }
    }
    Ok(true)
}

/// How to use a product, who runs it, and whose client it assumes.
fn summary(product: &Product) -> String {
    let Product { name, id, .. } = product;
    if product.kinds.is_empty() {
        return format!("{name} is no value of `product`; copy its values to a node or a call.");
    }
    let managed = if product.is_managed { " Its provider runs it." } else { "" };
    let client = product.client.as_ref().map_or_default(|it| format!(" Its client is {it}."));
    format!("`product: {id}` is a node of kind {}.{managed}{client}", product.kinds.join(" or "))
}

/// The path of a node's setting, or the key of a call's policy.
fn part(product: &Product, default: &ProductDefault) -> String {
    let kind =
        default.kinds.iter().chain(&product.kinds).next().map_or_default(|it| it.to_uppercase());
    match default.at {
        Owner::Node => format!("nodes.{kind}.{}", default.part),
        Owner::Consumer => format!("nodes.CONSUMER.{}", default.part),
        Owner::Lookup => format!("cached.{}", default.part),
        Owner::Incoming | Owner::Driver | Owner::Outgoing => default.part.clone(),
    }
}

/// Where and when a default applies.
fn scope(default: &ProductDefault) -> String {
    let place = match default.at {
        Owner::Incoming | Owner::Driver => "On the calls to it. ",
        Owner::Outgoing => "On its calls. ",
        Owner::Node | Owner::Lookup | Owner::Consumer => "",
    };
    let condition = match default.when {
        Condition::Always => "",
        Condition::Written => "Only if you turn it on. ",
        Condition::OneInstance => "With one instance. ",
        Condition::SeveralInstances => "With several instances. ",
    };
    [place, condition].concat()
}
