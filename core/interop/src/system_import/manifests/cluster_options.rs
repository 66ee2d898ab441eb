//! The settings that workloads, above all a cluster's members, declare in their environment and arguments.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::str::FromStr;

use super::addresses::ADDRESS_KEYS;
use super::system::printable;

/// The endings of options whose value is a credential.
const CREDENTIALS: [&str; 7] =
    ["pass", "passwd", "password", "secret", "token", "key", "masterauth"];

/// The last words of options that name or locate something, or that control logging, and so do not affect a run. Neither do addresses.
#[rustfmt::skip]
const INERT_WORDS: &[&str] = &[
    "a", "app", "b", "bind", "cluster", "connect", "create", "dbpath", "debug", "dir", "dirs", "h", "id", "ip", "jar", "join", "l", "level", "listen",
    "listeners", "log", "logfile", "loglevel", "map", "name", "names", "noinput", "p", "pidfile", "port", "replicaof", "replset", "roles", "seeds",
    "inspect", "reload", "topic", "user", "username", "verbose", "voters",
];

/// Programs whose own short flags only say what to run.
const LAUNCHERS: [&str; 8] = ["sh", "bash", "ash", "set", "env", "python", "python3", "exec"];

/// Flags that may only introduce a `name=value` setting.
const SETTING_FLAGS: [&str; 4] = ["--override", "--set", "--config", "-c"];

/// A declared setting. Its value may be a secret, and is never reported.
#[derive(Debug)]
pub(super) struct LaunchOption {
    name: String,
    value: String,
}

impl LaunchOption {
    /// True for the option that makes Redis log each write to disk.
    pub(super) fn enables_append_only_file(&self) -> bool {
        ["appendonly", "redis_aof_enabled"].contains(&canonical_name(&self.name).as_str())
            && self.value == "yes"
    }

    /// Parses an environment variable, or a command line if `key` is empty.
    pub(super) fn parse(key: &str, text: &str) -> Vec<Self> {
        let option = |name: &str, value: &str| Self { name: name.into(), value: value.into() };
        if !key.is_empty() {
            return vec![option(key, text)];
        }
        let mut words = split_words(text).peekable();
        let factors = datacentre_factors(text)
            .map(|factor| option("replication_factor", &factor.to_string()));
        let mut options: Vec<_> = factors.collect();
        while let Some(word) = words.next() {
            if LAUNCHERS.contains(&word.rsplit('/').next().unwrap_or_default()) {
                while words
                    .next_if(|next| is_option_name(next) && !next.starts_with("--"))
                    .is_some()
                {}
                continue;
            }
            let is_setting = |next: &&str| !is_option_name(next) && next.contains('=');
            let setting = words.next_if(|next| SETTING_FLAGS.contains(&word) && is_setting(next));
            match setting.unwrap_or(word).split_once('=') {
                Some((name, value))
                    if setting.is_some() || is_option_name(name) || is_property_name(name) =>
                {
                    options.push(option(without_attached_value(name), value));
                }
                // The next word is the secret, even if it looks like an option.
                None if is_option_name(word) && is_credential(word) => {
                    words.next();
                }
                None if is_option_name(word) => {
                    let value = words.next_if(|next| !is_option_name(next));
                    let value = value.map_or("true", |it| it.trim_matches(':'));
                    options.push(option(without_attached_value(word), value));
                }
                _ => {}
            }
        }
        options
    }
}

fn split_words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|letter: char| letter.is_whitespace() || "'\",;{}".contains(letter));
    words.filter(|word| !matches!(*word, "" | ":"))
}

/// For each CQL keyspace that is replicated by data centre, the sum of its factors.
fn datacentre_factors(text: &str) -> impl Iterator<Item = u64> {
    let keyspaces = text.split(['{', '}']).filter(|map| map.contains("NetworkTopologyStrategy"));
    let factor = |word: &str| word.trim_matches(':').parse::<u8>().ok().map(u64::from);
    keyspaces.map(move |map| split_words(map).filter_map(factor).sum())
}

/// Whether the word is a flag, or the replication factor of a CQL statement.
fn is_option_name(word: &str) -> bool {
    let is_flag = word.starts_with('-')
        && word.trim_start_matches('-').starts_with(|letter: char| letter.is_ascii_alphabetic());
    is_flag || word == "replication_factor"
}

/// Cuts a value, which may be a secret, off a short flag: `-pSECRET` gives `-p`. Go's long flags and Java's properties also have one dash.
fn without_attached_value(flag: &str) -> &str {
    let Some(name) = flag.strip_prefix('-').filter(|name| !name.starts_with('-')) else {
        return flag;
    };
    let is_word = name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'-' | b'.' | b'_'));
    match name.as_bytes() {
        [b'X', ..] => flag.get(..4).unwrap_or(flag),
        [b'D', ..] => flag,
        [first, ..] if is_word && (*first != b'p' || name.contains('-')) => flag,
        _ => flag.get(..2).unwrap_or(flag),
    }
}

fn is_property_name(word: &str) -> bool {
    word.contains('.') && word.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'.' | b'_'))
}

fn is_credential(name: &str) -> bool {
    CREDENTIALS.iter().any(|part| name.to_ascii_lowercase().ends_with(part))
}

/// The spelling that a flag, a property and a variable share: `KAFKA_CFG_NUM_PARTITIONS` and `num.partitions` give `num_partitions`.
fn canonical_name(name: &str) -> String {
    let name = name.trim_start_matches('-').to_ascii_lowercase().replace(['-', '.'], "_");
    let prefixes = ["kafka_cfg_", "kafka_", "redpanda_", "etcd_"];
    prefixes.iter().find_map(|prefix| name.strip_prefix(prefix)).unwrap_or(&name).to_owned()
}

/// The options of one cluster that are not used yet, by canonical name.
pub(super) struct ClusterOptions<'a>(BTreeMap<String, Vec<&'a LaunchOption>>);

impl<'a> ClusterOptions<'a> {
    pub(super) fn new(options: impl Iterator<Item = &'a LaunchOption>) -> Self {
        let mut by_name = BTreeMap::<_, Vec<_>>::new();
        for option in options {
            by_name.entry(canonical_name(&option.name)).or_default().push(option);
        }
        Self(by_name)
    }

    /// Uses an option, if all its declarations agree on a value in `range`.
    pub(super) fn take<T>(&mut self, name: &str, range: RangeInclusive<T>) -> Option<T>
    where
        T: FromStr + PartialOrd,
    {
        let declarations = self.0.get(name)?.iter();
        let mut values = declarations.map(|it| it.value.trim().to_ascii_lowercase().parse().ok());
        let first: T = values.next()??;
        if !range.contains(&first) || values.any(|value| value.as_ref() != Some(&first)) {
            return None;
        }
        self.0.remove(name);
        Some(first)
    }

    /// Marks the options whose name contains `part` as used.
    pub(super) fn mark_used(&mut self, part: &str) {
        self.0.retain(|name, _| !name.contains(part));
    }

    /// The unused options that may affect the real cluster's behaviour, as the manifests spell them.
    fn ignored_names(&self) -> Vec<String> {
        let is_inert = |name: &str| {
            let last_word = name.rsplit('_').next().unwrap_or_default();
            INERT_WORDS.contains(&last_word) || ADDRESS_KEYS.contains(&last_word)
        };
        let ignored = self.0.iter().filter(|(name, _)| !is_inert(name) && !is_credential(name));
        let spellings = |(_, options): (_, &Vec<&LaunchOption>)| {
            options.iter().map(|option| printable(&option.name)).collect::<BTreeSet<_>>()
        };
        ignored.flat_map(spellings).collect()
    }

    pub(super) fn ignored_note(&self, node: &str) -> Option<String> {
        let names = self.ignored_names().join(", ");
        (!names.is_empty()).then(|| format!("These settings of {node} are ignored: {names}."))
    }
}

/// The hosts that a `mongosh` script makes arbiters, without domain and port.
pub(super) fn arbiter_hosts(script: &str) -> Vec<String> {
    let script = script.to_ascii_lowercase().replace([' ', '\n', '"', '\'', '\\'], "");
    let members = script.split(['{', '}']).filter(|member| member.contains("arbiteronly:true"));
    let hosts = members.filter_map(|member| Some(member.split_once("host:")?.1));
    let hosts = hosts.chain(script.split("addarb(").skip(1));
    hosts.filter_map(|host| host.split(['.', ':', ',', ')']).next()).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::tests::{assert_note, import, node};
    use super::*;

    fn three_members(member: &str) -> String {
        format!(
            "services:\n  m1: &m {member}\n  m2: *m\n  m3: *m\n  shop: {{image: shop, environment: {{PEER: 'm1:9'}}}}"
        )
    }

    #[test]
    fn kafka_keeps_the_declared_number_of_replicas() {
        let model = |variables: &str| {
            import(&[&three_members(&format!(
                "{{image: apache/kafka, environment: {{{variables}}}}}"
            ))])
            .unwrap()
        };
        assert!(node(&model("KAFKA_DEFAULT_REPLICATION_FACTOR: 1"), "m")["replicated"].is_null());
        let two = model(
            "KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: 2, KAFKA_MIN_INSYNC_REPLICAS: 2, KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE: true",
        );
        let settings = &node(&two, "m")["replicated"];
        assert_eq!(
            json!([settings["replicas"], settings["minimum"], settings["unclean"]]),
            json!([2, 2, true])
        );
        assert_eq!(two.document.value()["provenance"]["nodes.m.replicated.replicas"], "declared");

        let unusable = model(
            "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1, KAFKA_MIN_INSYNC_REPLICAS: 4, KAFKA_NODE_ID: 1",
        );
        assert_eq!(node(&unusable, "m")["replicated"]["replicas"], 3);
        assert!(unusable.document.value()["provenance"]["nodes.m.replicated.replicas"].is_null());
        assert_note(
            &unusable,
            "ignored: KAFKA_MIN_INSYNC_REPLICAS, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR",
        );
    }

    #[test]
    fn a_command_that_creates_a_topic_sets_the_replication_factor() {
        let members = three_members("{image: apache/kafka}");
        let command = "kafka-topics --bootstrap-server m1:9092 --create --replication-factor 2";
        let file = format!("{members}\n  setup: {{image: apache/kafka, command: '{command}'}}");
        let model = import(&[&file]).unwrap();
        assert_note(&model, "with 3 members");
        assert_eq!(node(&model, "m")["replicated"]["replicas"], 2);
    }

    #[test]
    fn etcd_keeps_its_declared_timeouts() {
        let member = "{image: etcd, command: [etcd, --election-timeout, 2500, --heartbeat-interval=250, --unsafe-no-fsync]}";
        let model = import(&[&three_members(member)]).unwrap();
        let settings = &node(&model, "m")["replication"];
        let timeouts =
            ["election_timeout", "election_spread", "heartbeat"].map(|key| &settings[key]);
        assert_eq!(timeouts, ["2500ms", "2250ms", "250ms"]);
        assert_note(&model, "ignored: --unsafe-no-fsync");
    }

    #[test]
    fn a_flag_without_a_value_hides_no_setting() {
        let member = "{image: etcd, command: etcd --initial-cluster-token hunter2 --client-cert-auth --election-timeout=5000 --auth-token-ttl 9}";
        let model = import(&[&three_members(member)]).unwrap();
        assert_eq!(node(&model, "m")["replication"]["election_timeout"], "5000ms");
        assert_note(&model, "ignored: --auth-token-ttl, --client-cert-auth.");
        assert_note(&model, "Client settings, configuration files and scripts are not read");
    }

    #[test]
    fn the_settings_of_a_single_server_are_named() {
        let file = "services:
  shop: {image: shop, environment: {CACHE: 'redis:6379'}}
  redis: {image: redis, command: redis-server --requirepass hunter2 --maxmemory 1gb}";
        assert_note(&import(&[file]).unwrap(), "These settings of redis are ignored: --maxmemory.");
    }

    #[test]
    fn a_keyspace_sets_the_replication_factor_of_cassandra() {
        let file = "services:
  ring: {image: cassandra, deploy: {replicas: 4}}
  ring-init: {image: cassandra, command: \"cqlsh ring -e CREATE KEYSPACE k WITH replication = {'replication_factor': 1}\"}";
        let model = import(&[file]).unwrap();
        let settings = &node(&model, "ring")["replication"];
        assert_eq!(["nodes", "replicas", "read"].map(|key| &settings[key]), [4, 1, 1]);
        let by_site = file
            .replace("'replication_factor'", "'class': 'NetworkTopologyStrategy', 'dc1': 1, 'dc2'");
        assert_eq!(node(&import(&[&by_site]).unwrap(), "ring")["replication"]["replicas"], 2);
    }

    #[test]
    fn an_arbiter_stores_no_data() {
        let members = three_members("{image: mongo, command: mongod --replSet rs}");
        for script in ["rs.addArb('m3:27017')", "rs.add({arbiterOnly: true, host: 'm3'})"] {
            let file = format!(
                "{members}\n  setup: {{image: mongo, command: \"mongosh --eval {script}\"}}"
            );
            let model = import(&[&file]).unwrap();
            let settings = &node(&model, "m")["replication"];
            assert_eq!(settings["replicas"], 2, "{script}");
            assert_eq!(settings["mode"], "leader-follower");
        }
    }

    #[test]
    fn conflicting_values_are_reported_and_secrets_are_not() {
        let options = LaunchOption::parse("", "--lag 1 --requirepass --hunter2 --lag=2 --port 1");
        let mut options = ClusterOptions::new(options.iter());
        assert_eq!(options.take("lag", 0..=9), None);
        assert_eq!(options.ignored_names(), ["--lag"]);
    }
}
