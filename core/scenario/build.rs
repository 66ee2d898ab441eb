//! Writes the part of `products.json` that a run needs, so that the page does not download the prose and the libraries.

use std::error::Error;
use std::path::Path;
use std::{env, fs};

use serde_json::Value;

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=products.json");
    let mut products: Vec<Value> = serde_json::from_slice(&fs::read("products.json")?)?;
    products.retain(|product| product["kinds"].is_array());
    let defaults = products.iter_mut().filter_map(|product| product["defaults"].as_array_mut());
    for default in defaults.flatten().filter_map(Value::as_object_mut) {
        default.retain(|key, _| !["about", "source", "not_modelled"].contains(&key.as_str()));
    }
    let file = Path::new(&env::var("OUT_DIR")?).join("products.json");
    Ok(fs::write(file, Value::from(products).to_string())?)
}
