//! Groups the members of a clustered product into one node.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::{counted, join_names};
use netsplit_scenario::scenario::Provenance::{Assumed, Declared};
use serde_json::json;

use super::cluster_nodes::{ClusterNode, DeclaredCluster};
use super::cluster_options::{ClusterOptions, LaunchOption, arbiter_hosts};
use super::images::{PRODUCTS, Product, Role, contains_keyword};
use super::system::{DeclaredSystem, STORE_SETTINGS_NOTE, Workload, WorkloadId};
use crate::system_import::draft::ScenarioDraft;

/// Command-line clients, which share their product's image.
const TOOLS: [&str; 5] = ["cqlsh", "kafka-topics", "topic", "redis-cli", "valkey-cli"];

/// The endings of options whose value identifies a cluster.
const CLUSTER_OPTIONS: [&str; 5] =
    ["replset", "replica_set_name", "cluster_name", "cluster_id", "zookeeper_connect"];

const UNREAD_SOURCES_NOTE: &str = "Client settings, configuration files and scripts are not read, except for a replication factor or an arbiter in a command. Set any write concern, read preference, acks or timeout that they declare in the scenario.";

/// The workloads of one cluster.
#[derive(Debug)]
pub(super) struct Ensemble {
    product: Product,
    /// All members in ascending order, including agents, proxies and observers.
    workloads: Vec<WorkloadId>,
    /// The voting members; never empty.
    voters: Vec<WorkloadId>,
}

impl Workload {
    /// Records the options and words in a product's environment variable, or in a workload's arguments if `key` is empty.
    pub(super) fn record_launch_words(&mut self, key: &str, value: &str) {
        if self.product.is_some() || key.is_empty() {
            self.launch_options.extend(LaunchOption::parse(key, value));
        }
        if self.product.is_some() {
            self.arbiter_hosts.extend(arbiter_hosts(value));
            let text = format!("{key} {value}").to_ascii_lowercase();
            let words = text
                .split(|letter: char| !letter.is_ascii_alphanumeric() && !"-_".contains(letter));
            self.launch_words.extend(words.filter(|word| !word.is_empty()).map(str::to_owned));
        }
    }

    /// Whether the workload is launched with an option whose name ends in `key` and whose value is `value`.
    fn has_option(&self, key: &str, value: &str) -> bool {
        self.launch_words.windows(2).any(|pair| pair[0].ends_with(key) && pair[1] == value)
    }

    /// The name of the cluster that the workload is launched into.
    fn cluster_name(&self) -> Option<&str> {
        let mut pairs = self.launch_words.windows(2);
        let pair = pairs.find(|pair| CLUSTER_OPTIONS.iter().any(|key| pair[0].ends_with(key)))?;
        Some(&pair[1])
    }

    /// Whether the workload can be in a cluster. A `MongoDB` server is standalone by default.
    fn can_join(&self, product: Product) -> bool {
        self.product == Some(product)
            && self.initial_replicas() > 0
            && (product != Product::MongoDb
                || self.kind == "StatefulSet" && self.initial_replicas() > 1
                || self
                    .launch_words
                    .iter()
                    .any(|word| word.ends_with("replset") || word.contains("replica_set")))
    }

    fn mentions_sentinel(&self) -> bool {
        self.is_sentinel || self.launch_words.iter().any(|word| word.contains("sentinel"))
    }

    /// Sentinel's `down-after-milliseconds`. In a configuration file, the primary's name precedes the value.
    fn down_after_millis(&self) -> Option<u64> {
        let is_key = |word: &String| word.replace('_', "-").contains("down-after");
        let words = self.launch_words.iter().skip_while(|word| !is_key(word));
        words.take(3).find_map(|word| word.parse().ok())
    }

    /// Whether the member votes or stores data; `None` if its manifest does not say.
    fn is_voter(&self, product: Product) -> Option<bool> {
        let has_any =
            |words: &[&str]| self.launch_words.iter().any(|word| words.contains(&word.as_str()));
        let name_contains = |part| self.id.name.contains(part);
        let is_stateful = self.kind == "StatefulSet";
        let is_tool = !is_stateful
            && (has_any(&TOOLS) || contains_keyword(&self.id.name, &["init", "setup"]));
        match product {
            Product::Cassandra | Product::MongoDb => Some(!is_tool),
            Product::Kafka => {
                let is_controller = self.has_option("roles", "controller")
                    && !self.has_option("controller", "broker");
                Some(!is_tool && !is_controller)
            }
            Product::Redis => Some(!is_tool && !self.is_sentinel),
            Product::Etcd => {
                let is_client = has_any(&["etcdctl"])
                    && !is_stateful
                    && !self.launch_words.iter().any(|word| word.contains("advertise"));
                Some(
                    !is_client && !has_any(&["grpc-proxy"]) && !self.has_option("gateway", "start"),
                )
            }
            Product::ZooKeeper => Some(!self.has_option("type", "observer")),
            Product::Consul
                if self.has_option("server", "false") || self.has_option("mode", "client") =>
            {
                Some(false)
            }
            Product::Consul
                if has_any(&["-server", "--server", "-dev"])
                    || self.has_option("server", "true")
                    || is_stateful
                    || name_contains("server") =>
            {
                Some(true)
            }
            Product::Consul => {
                (self.kind == "DaemonSet" || name_contains("client") || name_contains("agent"))
                    .then_some(false)
            }
        }
    }

    /// The launch words that may be host names of peers. The product's name is also its command, so it counts only when used as an address.
    fn peer_names(&self, product: Product) -> impl Iterator<Item = &str> {
        let pairs = self.launch_words.windows(2);
        pairs
            .filter(move |pair| {
                let is_address = pair[0].starts_with("http")
                    || ["join", "host", "seeds", "of"].iter().any(|key| pair[0].ends_with(key));
                // Consul's WAN gossip connects separate clusters.
                !pair[0].ends_with("wan")
                    && (is_address || !pair[1].eq_ignore_ascii_case(product.name()))
            })
            .map(|pair| pair[1].as_str())
    }
}

/// Strips a trailing number from a name: `etcd-1` becomes `etcd`.
fn strip_ordinal(name: &str) -> &str {
    name.trim_end_matches(|letter: char| !letter.is_ascii_alphabetic())
}

fn first_word(name: &str) -> &str {
    name.split(|letter: char| !letter.is_ascii_alphabetic()).next().unwrap_or_default()
}

/// A disjoint-set structure that maps each workload to the label of its cluster.
struct DisjointClusters(BTreeMap<WorkloadId, WorkloadId>);

impl DisjointClusters {
    fn join(&mut self, first: WorkloadId, second: WorkloadId) {
        let kept_label = self.0[&first];
        let old_label = self.0[&second];
        if kept_label != old_label {
            for label in self.0.values_mut().filter(|label| **label == old_label) {
                *label = kept_label;
            }
        }
    }

    fn groups(&self) -> Vec<Vec<WorkloadId>> {
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        for (id, label) in &self.0 {
            groups.entry(*label).or_default().push(*id);
        }
        groups.into_values().collect()
    }
}

impl DeclaredSystem {
    pub(super) fn find_ensembles(&mut self) {
        for (product, role, _) in PRODUCTS {
            let mut agents = Vec::new();
            for workloads in self.group_into_clusters(product) {
                let members_with_vote = |vote| -> Vec<_> {
                    workloads
                        .iter()
                        .copied()
                        .filter(|id| self.workloads[*id].is_voter(product) == vote)
                        .collect()
                };
                match [Some(true), None]
                    .map(members_with_vote)
                    .into_iter()
                    .find(|voters| !voters.is_empty())
                {
                    Some(voters) if role == Role::Consensus || self.member_count(&voters) > 1 => {
                        self.ensembles.push(Ensemble { product, workloads, voters });
                    }
                    Some(_) => {}
                    None => agents.extend(workloads),
                }
            }
            self.attach_agents(product, agents);
        }
        // Without Sentinel, Redis does not fail over, and its instances stay caches.
        self.ensembles.retain(|Ensemble { product, workloads, .. }| {
            *product != Product::Redis
                || workloads.iter().any(|id| self.workloads[*id].mentions_sentinel())
        });
    }

    fn member_count(&self, workloads: &[WorkloadId]) -> u64 {
        workloads.iter().map(|id| u64::from(self.workloads[*id].initial_replicas())).sum()
    }

    /// Groups workloads that refer to each other into clusters. Single instances with no peers are grouped if their names differ only by a trailing
    /// number, or start with the same word and name the same cluster.
    fn group_into_clusters(&self, product: Product) -> Vec<Vec<WorkloadId>> {
        let workloads = self.workloads.iter().enumerate();
        let members: Vec<_> =
            workloads.filter(|(_, workload)| workload.can_join(product)).collect();
        let mut clusters = DisjointClusters(members.iter().map(|(id, _)| (*id, *id)).collect());
        for (id, member) in &members {
            let names: BTreeSet<_> = member.peer_names(product).collect();
            let is_peer_name = |name: &String| names.contains(name.to_ascii_lowercase().as_str());
            let services = self.services.iter().filter(|service| {
                service.id.may_be_in_namespace(member.id.namespace.as_deref())
                    && (is_peer_name(&service.id.name) || service.aliases.iter().any(is_peer_name))
            });
            for peer in services.flat_map(|service| &service.workloads) {
                if clusters.0.contains_key(peer) {
                    clusters.join(*id, *peer);
                }
            }
        }
        let mut by_stem = BTreeMap::new();
        for mut group in clusters.groups() {
            // A tool that addresses one member is not its peer.
            let is_member = |id: &WorkloadId| self.workloads[*id].is_voter(product) != Some(false);
            if group.iter().any(is_member) {
                group.retain(is_member);
            }
            let workload = &self.workloads[group[0]];
            if group.len() == 1 && workload.initial_replicas() == 1 {
                let cluster_name = workload.cluster_name();
                let stem = cluster_name
                    .map_or(strip_ordinal(&workload.id.name), |_| first_word(&workload.id.name));
                let key = (stem, cluster_name, &workload.id.namespace);
                clusters.join(*by_stem.entry(key).or_insert(group[0]), group[0]);
            }
        }
        clusters.groups()
    }

    /// Adds agents that refer to no server to the product's cluster, provided that there is exactly one cluster.
    fn attach_agents(&mut self, product: Product, agents: Vec<WorkloadId>) {
        let mut ensembles =
            self.ensembles.iter_mut().filter(|ensemble| ensemble.product == product);
        if let (Some(ensemble), None) = (ensembles.next(), ensembles.next()) {
            ensemble.workloads.extend(agents);
            return ensemble.workloads.sort_unstable();
        }
        for id in agents.into_iter().filter(|_| product.role() == Role::Consensus) {
            self.workloads[id].role = Role::Service;
            let introduction = "The consensus servers behind these agents and proxies are unknown, so each is simulated as a stateless service";
            let label = self.workload_label(id);
            self.notes.add_to_list(introduction, &label);
        }
    }

    pub(super) fn ensemble_of(&self, id: WorkloadId) -> Option<&Ensemble> {
        self.ensembles.iter().find(|ensemble| ensemble.workloads.contains(&id))
    }

    /// The first workload of the cluster that `id` belongs to, or `id` itself if it is in no cluster.
    pub(super) fn cluster_representative(&self, id: WorkloadId) -> WorkloadId {
        self.ensemble_of(id).map_or(id, |ensemble| ensemble.workloads[0])
    }

    /// The name of a workload's node. Cluster members share one name: `etcd-1` and `etcd-2` both yield `etcd`.
    pub(super) fn node_label(&self, id: WorkloadId) -> String {
        let Some(Ensemble { product, voters, .. }) = self.ensemble_of(id) else {
            return self.workload_label(id);
        };
        if let [only_voter] = voters[..] {
            return self.workload_label(only_voter);
        }
        let stems: BTreeSet<_> =
            voters.iter().map(|id| strip_ordinal(&self.workloads[*id].id.name)).collect();
        let shared_stem = stems.first().filter(|stem| stems.len() == 1 && !stem.is_empty());
        shared_stem.unwrap_or(&product.name()).to_ascii_lowercase()
    }

    /// Whether the workload is in a cluster that becomes a store.
    pub(super) fn is_store(&self, id: WorkloadId) -> bool {
        self.ensemble_of(id).is_some_and(|ensemble| ensemble.product != Product::Kafka)
    }

    /// The number of a `MongoDB` workload's instances that are arbiters.
    fn arbiter_count(&self, id: WorkloadId) -> u64 {
        let member = &self.workloads[id];
        let name = &member.id.name;
        let hosts: BTreeSet<_> = self.workloads.iter().flat_map(|it| &it.arbiter_hosts).collect();
        let services = self.services.iter().filter(|service| service.workloads == [id]);
        let mut addresses = services.flat_map(|it| it.aliases.iter().chain([&it.id.name]));
        if name.contains("arbiter")
            || member.has_option("mode", "arbiter")
            || addresses.any(|address| hosts.contains(&address.to_ascii_lowercase()))
        {
            return member.initial_replicas().into();
        }
        let is_own_pod = |host: &str| member.kind == "StatefulSet" && strip_ordinal(host) == name;
        hosts.iter().filter(|host| is_own_pod(host)).count() as u64
    }

    fn declared_cluster(&self, ensemble: &Ensemble) -> DeclaredCluster<'_> {
        let workloads = || ensemble.workloads.iter().map(|id| &self.workloads[*id]);
        let voters = self.member_count(&ensemble.voters);
        let candidates = ensemble.voters.iter().filter(|_| ensemble.product == Product::MongoDb);
        let arbiters = candidates.map(|id| self.arbiter_count(*id)).sum::<u64>().min(voters - 1);
        DeclaredCluster {
            members: voters - arbiters,
            arbiters,
            down_after_millis: workloads().find_map(Workload::down_after_millis),
            options: ClusterOptions::new(workloads().flat_map(|workload| &workload.launch_options)),
        }
    }

    /// Adds the replication of each cluster, and reports the assumptions and the ignored settings.
    pub(super) fn add_ensembles(&mut self, draft: &mut ScenarioDraft) {
        for ensemble @ Ensemble { product, workloads, voters } in &self.ensembles {
            let Some(node) = &self.workloads[voters[0]].node_name else {
                continue;
            };
            let mut declared = self.declared_cluster(ensemble);
            let cluster = ClusterNode::new(*product, &mut declared);
            let ignored = declared.options.ignored_note(node);
            if declared.arbiters > 0 {
                self.notes.add_to_list(
                    "Arbiters store no data, so they are left out of these clusters",
                    node,
                );
            }
            if *product != Product::Kafka {
                draft.set(&format!("nodes.{node}"), json!({ "kind": "store" }), Assumed);
            }
            let path = format!("nodes.{node}.{}", cluster.key);
            if !cluster.settings.is_null() {
                draft.set(&path, cluster.settings, Assumed);
            }
            for (key, value) in cluster.declared {
                draft.set(&format!("{path}.{key}"), value, Declared);
            }
            if cluster.is_truncated {
                self.notes.add_to_list(
                    "These clusters are larger than a node can be, so further members are left out",
                    node,
                );
            }
            let labels: Vec<_> = voters.iter().map(|id| self.workload_label(*id)).collect();
            self.notes.general.push(format!(
                "{node} is assumed to be one {} cluster ({}) with {}. {}",
                product.name(),
                join_names(labels.iter().map(String::as_str)),
                counted(self.member_count(voters), "member"),
                cluster.assumptions
            ));
            self.notes.general.extend(ignored);
            self.notes.add_to_list(STORE_SETTINGS_NOTE, node);
            for id in workloads.iter().filter(|id| !voters.contains(id)) {
                let introduction = "These agents, proxies and observers are not counted as members, and calls to them go straight to their cluster";
                let label = self.workload_label(*id);
                self.notes.add_to_list(introduction, &label);
            }
        }
        if self.workloads.iter().any(|workload| workload.product.is_some()) {
            self.notes.general.push(UNREAD_SOURCES_NOTE.to_owned());
        }
    }
}

#[cfg(test)]
mod tests {
    use netsplit_scenario::runner;

    use super::super::tests::{assert_note, import, node};
    use super::*;

    /// The name and size of each cluster.
    fn imported_store_sizes(file: &str) -> String {
        let model = import(&[file]).unwrap();
        let nodes = model.document.value()["nodes"].as_object().unwrap().iter();
        let size = |(name, node): (&String, &serde_json::Value)| {
            let settings = node.get("replication").or(node.get("replicated"))?;
            Some(format!("{name}={}", settings.get("nodes").unwrap_or(&settings["replicas"])))
        };
        let sizes: Vec<_> = nodes.filter_map(size).collect();
        sizes.join(" ")
    }

    #[test]
    fn a_cluster_survives_the_loss_of_a_minority_only() {
        let file = "services:
  shop: {image: shop, environment: {ENDPOINTS: 'red:2379,green:2379,blue:2379'}}
  red: &member {image: 'etcd:3', command: 'etcd --initial-cluster a=http://red:2380,b=http://green:2380,c=http://blue:2380'}
  green: *member
  blue: *member";
        let model = import(&[file]).unwrap();
        assert_note(&model, "etcd is assumed to be one etcd cluster (blue, green");
        let steps = node(&model, "shop")["handlers"]["any"].as_array().unwrap();
        assert_eq!(steps[2..], [json!({ "call": "etcd" })]);
        let availability = |targets: &[&str]| {
            let mut document = model.document.clone();
            let crash = |target| json!({ "fault": "crash", "at": "1s", "target": target });
            document.set("faults", targets.iter().map(crash).collect()).unwrap();
            let summary = runner::run(&document, 1).unwrap().summary;
            summary.metric("availability").unwrap().value.unwrap()
        };
        assert!(availability(&[]) > 0.999);
        assert!(availability(&["etcd/1"]) > 0.9);
        assert!(availability(&["etcd/1", "etcd/2"]) < 0.05);
    }

    #[test]
    fn a_stateful_set_is_a_cluster() {
        for (replicas, expected) in [(0, ""), (1, "meta=1"), (5, "meta=5"), (40, "meta=9")] {
            let pod =
                json!({ "spec": { "containers": [{ "image": "confluentinc/cp-zookeeper:7" }] } });
            let stateful_set = json!({
                "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": { "name": "meta" },
                "spec": { "replicas": replicas, "template": pod },
            });
            assert_eq!(imported_store_sizes(&stateful_set.to_string()), expected);
        }
    }

    #[test]
    fn databases_and_brokers_keep_their_members() {
        let file = "services:
  ring: {image: 'cassandra:5', deploy: {replicas: 5}}
  ring-init: {image: cassandra, command: cqlsh ring}
  docs-a: &member {image: mongo, command: mongod --replSet rs0}
  docs-b: *member
  docs-c: *member
  orders: *member
  mongo1: {image: mongo}
  mongo2: {image: mongo}
  kafka1: &broker {image: confluentinc/cp-kafka, environment: {KAFKA_CONTROLLER_QUORUM_VOTERS: '9@brain:9093'}}
  kafka2: *broker
  brain: {image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: controller}}
  shop: {image: shop, environment: {BROKERS: 'kafka1:9092,kafka2:9092', DB_HOST: ring}}";
        assert_eq!(imported_store_sizes(file), "kafka=2 mongodb=3 ring=5");
    }

    #[test]
    fn redis_is_a_store_only_with_sentinel() {
        let file = "services:
  redis: {image: redis}
  copy: {image: redis, command: redis-server --replicaof redis 6379}
  shop: {image: shop, environment: {REDIS_HOST: redis}}";
        assert_eq!(imported_store_sizes(file), "");
        let sentinel = "watch: {image: bitnami/redis-sentinel, environment: {REDIS_SENTINEL_DOWN_AFTER_MILLISECONDS: 4000}}";
        let file = format!("{file}\n  {sentinel}");
        assert_eq!(imported_store_sizes(&file), "redis=2");
        assert_eq!(node(&import(&[&file]).unwrap(), "redis")["replication"]["timeout"], "4000ms");
    }

    #[test]
    fn separate_clusters_stay_apart() {
        let file = "services:
  etcd: {image: etcd}
  events: {image: etcd, command: /bin/etcd}
  zk1: &first {image: zookeeper, environment: {ZOO_SERVERS: 'server.1=zk1:2888:3888 server.2=zk2:2888:3888'}}
  zk2: *first
  zk3: {image: zookeeper}";
        assert_eq!(imported_store_sizes(file), "etcd=1 events=1 zk=2 zk3=1");
    }

    #[test]
    fn agents_and_tools_do_not_vote() {
        let file = "services:
  consul: {image: consul, command: agent -server}
  second: &server {image: consul, command: [agent, -server, -retry-join=consul]}
  third: *server
  sidekick: {image: consul, command: agent -retry-join second}
  client: {image: consul}
  renderer: {image: hashicorp/consul-template}
  etcd1: {build: .}
  etcd2: {build: .}
  etcd3: {image: etcd, command: etcd grpc-proxy start}";
        assert_eq!(imported_store_sizes(file), "consul=3 etcd=2");
        assert_note(&import(&[file]).unwrap(), "their cluster: client, etcd3");
        let agent = "services: {agent: {image: consul}}";
        assert_note(&import(&[agent]).unwrap(), "stateless service: agent");
    }
}
