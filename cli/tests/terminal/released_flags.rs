//! Every command, flag and keyword value of every release is still accepted. Add a table for each release, and never edit an existing table.

use crate::harness::netsplit;

/// A command with its positional arguments, and its flags. `--flag=a|b` stands for both values.
type Commands = &'static [(&'static str, &'static str)];

const RELEASE_4C37C88: Commands = &[
    ("labs", "--verbose -v --json"),
    ("run start", "--set=rate=400/s --seed=7 --max-seconds=60 --verbose -v --json"),
    ("claims start", "--seeds=20 --json"),
    ("link start", "--set=rate=400/s --seed=7 --base=https://example.org/"),
    ("open start", ""),
    ("lint start", ""),
    ("schema", ""),
    ("digest start", "--seeds=20 --json"),
    (
        "check -",
        "--model=register|cas-register|kv --initial=nil|0|-1|:a --nil=absent|unknown --failed-cas=observed|no-effect --json",
    ),
    ("validate", "--only=M/M/1 --json"),
];

/// The commands and flags that this release added.
const RELEASE_9019ED6: Commands = &[
    ("run start", "--sample=1000 --junit=report.xml --markdown=report.md"),
    ("why start", "--set=rate=400/s --seed=7 --request=12 --json"),
    ("record start", "--set=rate=400/s --seed=7 --as=edn|jsonl|csv|perfetto|mermaid"),
    (
        "compare start quorum",
        "--set=rate=400/s --seed=7 --with=rate=50/s --seeds=20 --jobs=2 --json",
    ),
    (
        "sweep start",
        "--set=rate=400/s --seed=7 --over=replicas=2,3|replicas=2..4 --seeds=20 --jobs=2 --metric=p99 --output=text|csv|json \
         --shard=1/2",
    ),
    (
        "search start",
        "--set=rate=400/s --seed=7 --for=linearizable --runs=20 --seeds=20 --faults=2|0..3 --jobs=2 --save=found.json --json",
    ),
    (
        "inevitable start",
        "--set=rate=400/s --seed=7 --for=linearizable --moments=12 --lucks=20 --jobs=2 --json",
    ),
    ("lint start", "--strict --fix --seeds=20 --json"),
    ("guide question=answer", "--json"),
    ("new web-app", ""),
    ("export start", "--as=envoy|istio|grpc|resilience4j|polly"),
    ("import -", "--as=envoy|istio|grpc|resilience4j|polly --into=start --call=lb->app"),
    ("products envoy", ""),
    ("latency -", "--unit=1s --verbose -v"),
    (
        "check -",
        "--model=mutex|list-append|rw-register|multi-register|long-fork|bank|counter|set|queue \
         --consistency=linearizable|sequential|causal|read-your-writes|monotonic-reads|monotonic-writes|writes-follow-reads \
         --consistency=strict-serializable|serializable|snapshot-isolation|snapshot|read-committed \
         --keys=tuples|field|none|detect --read-value=result",
    ),
    ("validate", "--rows=rows.json"),
];

const RUN_LIMIT_FLAGS: &str = "--max-memory=4GB --max-events=1000";

/// The commands and flags that this release added.
const RELEASE_4C48DD4: Commands = &[
    ("run start", RUN_LIMIT_FLAGS),
    ("why start", RUN_LIMIT_FLAGS),
    ("record start", RUN_LIMIT_FLAGS),
    ("compare start", RUN_LIMIT_FLAGS),
    ("sweep start", RUN_LIMIT_FLAGS),
    ("optimize start", RUN_LIMIT_FLAGS),
    ("search start", RUN_LIMIT_FLAGS),
    ("inevitable start", RUN_LIMIT_FLAGS),
    ("claims start", RUN_LIMIT_FLAGS),
    ("lint start", RUN_LIMIT_FLAGS),
    ("digest start", RUN_LIMIT_FLAGS),
    ("validate", RUN_LIMIT_FLAGS),
    ("sweep start", "--describe --batch=0..4"),
    (
        "optimize start",
        "--set=rate=400/s --seed=7 --over=replicas=2,3|replicas=2..8:2 --seeds=20 --confirm=20 --pass-rate=90% --minimize=cost \
         --latency=p99 --jobs=2 --svg=frontier.svg --json",
    ),
    (
        "report start",
        "--set=rate=400/s --seed=7 --fixes=3 --base=https://example.org/ --markdown --json",
    ),
    ("guide", "--need=availability|latency|throughput|consistency|fault-tolerance"),
    ("import -", "--as=nginx|haproxy --route=api --method=shop.Cart/Add --profile=prod,eu"),
    ("model traces.json manifests", "--sampling=10% --json"),
    ("latency -", "--column=duration|2 --series=checkout"),
    ("check -", "--max-steps=1000"),
    ("completions", "bash elvish fish powershell zsh"),
];

/// The commands and flags that this release added.
const RELEASE_2787C05: Commands = &[
    (
        "render start",
        "--set=rate=400/s --seed=7 --figure=queue --chart=latency --at=12s --animate --from=1s --to=2s --theme=light|dark|auto \
         --width=640 --height=300 --output=figure.svg -o=figure.svg",
    ),
    ("claims post.md docs", "--seeds=5 --json"),
    ("lint start", "--set=rate=400/s --all"),
    (
        "report start",
        "--fail-on-harm --fail-on-harm=single-point-of-failure|zone|slow-dependency|bottleneck|hard-dependency|zone,bottleneck",
    ),
];

/// The commands and flags that this release added.
const RELEASE_CAB91DC: Commands = &[
    ("render post.md other.md", "--output=runtime -o=runtime"),
    ("claims post.html", ""),
    ("report start", RUN_LIMIT_FLAGS),
];

/// The commands and flags that this release added.
const RELEASE_F86A586: Commands = &[("new payments", "--json"), ("render start", RUN_LIMIT_FLAGS)];

/// The commands and flags that this release added.
const RELEASE_852FCA4: Commands = &[("run start", "--no-diagnosis"), ("new payments", "--yaml")];

/// The commands and flags that this release added.
const RELEASE_638769A: Commands = &[("compare start", "--verbose")];

/// The commands and flags that this release added.
const RELEASE_8DC7978: Commands =
    &[("render start", "--stage --embed-source"), ("report start", "--fail-on-harm=degradation")];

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
fn released_commands_and_flags_are_accepted() {
    for (command, flags) in [
        RELEASE_4C37C88,
        RELEASE_9019ED6,
        RELEASE_4C48DD4,
        RELEASE_2787C05,
        RELEASE_CAB91DC,
        RELEASE_F86A586,
        RELEASE_852FCA4,
        RELEASE_638769A,
        RELEASE_8DC7978,
    ]
    .concat()
    {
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
