//! Names the flags and variables of workloads that may affect a run, but are not imported.

use netsplit_base::params::join_names;

use super::cluster_options::ClusterOptions;
use super::system::{DeclaredSystem, Workload, printable};
use crate::policy_names::is_policy_name;

impl Workload {
    /// Records a variable that sets a retry, a limit or a timeout. All variables of a known product are among its launch options.
    pub(super) fn record_policy_variable(&mut self, key: &str) {
        if self.product.is_none() && is_policy_name(key) {
            self.policy_variables.insert(printable(key));
        }
    }
}

impl DeclaredSystem {
    /// Reports on the simulated workloads. A cluster has reported its own settings.
    pub(super) fn report_unread(&mut self) {
        let mut notes = Vec::new();
        for (id, workload) in self.workloads.iter().enumerate() {
            let (None, Some(node)) = (self.ensemble_of(id), &workload.node_name) else {
                continue;
            };
            notes.extend(ClusterOptions::new(workload.launch_options.iter()).ignored_note(node));
            if !workload.policy_variables.is_empty() {
                notes.push(format!(
                    "These retry, limit and timeout variables of {} are not read; set them on its calls: {}.",
                    self.workload_label(id),
                    join_names(workload.policy_variables.iter().map(String::as_str))
                ));
            }
        }
        self.notes.general.extend(notes);
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::{assert_note, import};

    #[test]
    fn policy_variables_are_named_without_their_values() {
        let file = "services: {site: {build: ., environment: {HTTP_RETRIES: 4711, DB_POOL_SIZE: 5, PORT: 1}}}";
        let model = import(&[file]).unwrap();
        assert_note(
            &model,
            "of site are not read; set them on its calls: DB_POOL_SIZE, HTTP_RETRIES.",
        );
        assert!(!model.report.notes.concat().contains("4711"));
    }

    #[test]
    fn the_flags_of_every_program_are_named_without_their_values() {
        for (command, names) in [
            ("gunicorn -w 4 --timeout=9 -b 0.0.0.0:80 --log-level info shop:app", "--timeout, -w"),
            ("sh -ec 'python -m celery -A shop worker --concurrency 8'", "--concurrency"),
            ("postgres -c max_connections=20 -N 5", "max_connections, -N"),
            ("java -Xmx512m -Dpool.size=4 -jar shop.jar", "-Dpool.size, -Xmx"),
            ("shop -phunter2 -sHunter2 --password --hunter2", "-s"),
        ] {
            let file = format!("services: {{site: {{build: ., command: \"{command}\"}}}}");
            let model = import(&[&file]).unwrap();
            assert_note(&model, &format!("These settings of site are ignored: {names}."));
        }
    }

    #[test]
    fn every_key_that_may_affect_a_run_is_named() {
        let file = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, uid: a}
spec:
  revisionHistoryLimit: 3
  template:
    metadata: {labels: {app: shop}}
    spec:
      dnsPolicy: ClusterFirst
      futureKey: 1
      containers: [{image: shop, imagePullPolicy: Always, livenessProbe: {terminationGracePeriodSeconds: 5}}]
---
apiVersion: v1
kind: Service
metadata: {name: front}
spec: {selector: {app: shop}, sessionAffinity: ClientIP, publishNotReadyAddresses: true, externalTrafficPolicy: Cluster}";
        assert_note(
            &import(&[file]).unwrap(),
            "not modelled: `futureKey` (shop); `livenessProbe.terminationGracePeriodSeconds` (shop); `publishNotReadyAddresses` (front); `sessionAffinity` (front).",
        );
        let file = "services: {a: {image: a, tty: true, restart: always, deploy: {update_config: {delay: 5s}}}}";
        assert_note(
            &import(&[file]).unwrap(),
            "not modelled: `deploy.update_config.delay` (a); `restart` (a).",
        );
    }
}
