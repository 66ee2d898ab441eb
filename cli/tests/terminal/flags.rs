//! The commands, flags and keyword values that scripts may use.

use crate::harness::netsplit;

/// Each command with its positional arguments, and its flags. `--flag=a|b` stands for both values.
const COMMANDS: &[(&str, &str)] = &[
    (
        "check -",
        "--model=register|cas-register|kv --initial=nil|0|-1|:a --nil=absent|unknown --failed-cas=observed|no-effect --json \
         --model=mutex|list-append|rw-register|multi-register|long-fork|bank|counter|set|queue \
         --consistency=linearizable|sequential|causal|read-your-writes|monotonic-reads|monotonic-writes|writes-follow-reads \
         --consistency=strict-serializable|serializable|snapshot-isolation|snapshot|read-committed --keys=tuples|field|none|detect \
         --read-value=result --max-steps=1000",
    ),
    ("claims post.html", ""),
    ("claims post.md docs", "--seeds=5 --json"),
    ("claims start", "--seeds=20 --json --max-memory=4GB --max-events=1000"),
    ("compare start", "--max-memory=4GB --max-events=1000 --verbose"),
    (
        "compare start quorum",
        "--set=rate=400/s --seed=7 --with=rate=50/s --seeds=20 --jobs=2 --json",
    ),
    ("completions", "bash elvish fish powershell zsh"),
    ("digest start", "--seeds=20 --json --max-memory=4GB --max-events=1000"),
    ("export start", "--as=envoy|istio|grpc|resilience4j|polly"),
    ("guide", "--need=availability|latency|throughput|consistency|fault-tolerance"),
    ("guide question=answer", "--json"),
    (
        "import -",
        "--as=envoy|istio|grpc|resilience4j|polly --into=start --call=lb->app --as=nginx|haproxy --route=api --method=shop.Cart/Add \
         --profile=prod,eu",
    ),
    (
        "inevitable start",
        "--set=rate=400/s --seed=7 --for=linearizable --moments=12 --lucks=20 --jobs=2 --json --max-memory=4GB --max-events=1000",
    ),
    ("labs", "--verbose -v --json"),
    ("latency -", "--unit=1s --verbose -v --column=duration|2 --series=checkout"),
    ("link start", "--set=rate=400/s --seed=7 --base=https://example.org/"),
    (
        "lint start",
        "--strict --fix --seeds=20 --json --max-memory=4GB --max-events=1000 --set=rate=400/s --all",
    ),
    ("model traces.json manifests", "--sampling=10% --json"),
    ("new payments", "--json --yaml"),
    ("new web-app", ""),
    ("open start", ""),
    (
        "optimize start",
        "--max-memory=4GB --max-events=1000 --set=rate=400/s --seed=7 --over=replicas=2,3|replicas=2..8:2 --seeds=20 --confirm=20 \
         --pass-rate=90% --minimize=cost --latency=p99 --jobs=2 --svg=frontier.svg --json",
    ),
    ("products envoy", ""),
    (
        "record start",
        "--set=rate=400/s --seed=7 --as=edn|jsonl|csv|perfetto|mermaid --max-memory=4GB --max-events=1000",
    ),
    ("render post.md other.md", "--output=runtime -o=runtime"),
    (
        "render start",
        "--set=rate=400/s --seed=7 --figure=queue --chart=latency --at=12s --animate --from=1s --to=2s --theme=light|dark|auto \
         --width=640 --height=300 --output=figure.svg -o=figure.svg --max-memory=4GB --max-events=1000 --stage --embed-source",
    ),
    (
        "report start",
        "--set=rate=400/s --seed=7 --fixes=3 --base=https://example.org/ --markdown --json --fail-on-harm \
         --fail-on-harm=single-point-of-failure|zone|slow-dependency|bottleneck|hard-dependency|zone,bottleneck --max-memory=4GB \
         --max-events=1000 --fail-on-harm=degradation",
    ),
    (
        "run start",
        "--set=rate=400/s --seed=7 --max-seconds=60 --verbose -v --json --sample=1000 --junit=report.xml --markdown=report.md \
         --max-memory=4GB --max-events=1000 --no-diagnosis",
    ),
    ("schema", ""),
    (
        "search start",
        "--set=rate=400/s --seed=7 --for=linearizable --runs=20 --faults=2|0..3 --jobs=2 --save=found.json --json --max-memory=4GB \
         --max-events=1000",
    ),
    (
        "sweep start",
        "--set=rate=400/s --seed=7 --over=replicas=2,3|replicas=2..4 --seeds=20 --jobs=2 --metric=p99 --output=text|csv|json \
         --shard=1/2 --max-memory=4GB --max-events=1000 --describe --batch=0..4",
    ),
    ("validate", "--only=M/M/1 --json --rows=rows.json --max-memory=4GB --max-events=1000"),
    (
        "why start",
        "--set=rate=400/s --seed=7 --request=12 --json --max-memory=4GB --max-events=1000",
    ),
];

/// Parses a command line without running it, by appending `--help`. Clap validates the preceding arguments first.
fn parse_command_line(command: &str, flag: &str) -> Result<(), String> {
    let line = format!("{command} {flag} --help");
    let output = netsplit(&line.split_whitespace().collect::<Vec<_>>());
    if output.exit_code == 0 { Ok(()) } else { Err(output.stderr) }
}

/// Expands `--flag=a|b` into one argument per value.
fn expand_values(flag: &str) -> Vec<String> {
    match flag.split_once('=') {
        Some((name, values)) => values.split('|').map(|value| format!("{name}={value}")).collect(),
        None => vec![flag.to_owned()],
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_command_and_flag_is_accepted() {
    for (command, flags) in COMMANDS {
        for flag in flags.split(' ').flat_map(expand_values) {
            assert_eq!(parse_command_line(command, &flag), Ok(()), "netsplit {command} {flag}");
        }
    }
    for flag in ["--version", "-V", "--help", "-h"] {
        assert_eq!(netsplit(&[flag]).exit_code, 0, "netsplit {flag}");
    }
}

#[test]
fn parsing_alone_refuses_unknown_commands_flags_and_values() {
    for (command, flag) in [
        ("walk start", ""),
        ("run start", "--colour"),
        ("run start", "--json=yes"),
        ("record start", "--as=xml"),
        ("check -", "--model=stack"),
    ] {
        assert!(parse_command_line(command, flag).is_err(), "netsplit {command} {flag}");
    }
}
