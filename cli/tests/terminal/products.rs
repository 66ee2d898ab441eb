//! What the commands say about a design with products.

use crate::harness::{netsplit, run_with_stdin};

fn design(nodes: &str, calls: &str, fault: &str, slo: &str) -> String {
    format!(
        "v: 1\nnodes: {{ users: {{ kind: client }}, {nodes} }}\ncalls: {{ {calls} }}\nslos: [{slo}]\n\
         workload: {{ users: {{ loop: open, to: front, rate: 20/s }} }}\nfaults: [{{ {fault}, at: 10s, duration: 8s }}]"
    )
}

fn output(arguments: &[&str], design: &str) -> String {
    let output = run_with_stdin(arguments, design.as_bytes());
    assert!(output.exit_code < 2, "{}", output.stderr);
    output.stdout.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_cause_names_a_default_only_if_the_design_does_not_write_it() {
    let nodes = "front: { product: nginx, to: app }, app: { kind: service, replicas: 2 }";
    let run = |calls| {
        output(&["run", "-"], &design(nodes, calls, "fault: pause, target: app/1", "p99 <= 1s"))
    };
    let (inherited, written) = (run(""), run("front->app: { timeout: 60s }"));
    assert!(inherited.contains(". nginx waits 60 s for a response by default."), "{inherited}");
    assert!(written.contains("Cause") && !written.contains("by default"), "{written}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_fix_changes_only_what_a_customer_controls() {
    let fix = |product: &str| {
        let nodes = format!(
            "front: {{ kind: service, handlers: [{{ call: db }}] }}, db: {{ product: {product} }}"
        );
        output(
            &["run", "-"],
            &design(&nodes, "", "fault: crash, target: db", "availability >= 85%"),
        )
    };
    assert!(fix("postgresql").contains("a standby that takes over"));
    for product in ["s3", "rds"] {
        let text = fix(product);
        assert!(!text.contains("takes over") && !text.contains("nodes.db.replication="), "{text}");
    }
}

#[test]
fn products_prints_what_a_product_brings() {
    let text = netsplit(&["products", "mongodb"]).stdout;
    assert!(text.contains("`product: mongodb`") && text.contains("failover_wait"), "{text}");
    let misspelt = netsplit(&["products", "mongdb"]);
    assert!(
        misspelt.exit_code == 2 && misspelt.stderr.contains("`mongodb`"),
        "{}",
        misspelt.stderr
    );
}
