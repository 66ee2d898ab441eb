//! The keys of manifests that are imported, and those that cannot affect a run. The report names every other key.

use serde_json::Value;

use super::system::{Notes, printable};

/// The known keys of one kind of object. `key=value` matches only that value, and a final `*` matches any ending.
pub(super) struct Keys {
    /// The keys that are imported, or that have a note of their own.
    used: &'static [&'static str],
    /// The keys that cannot affect a run.
    inert: &'static [&'static str],
    /// The keys that hold an object, or a list of objects.
    nested: &'static [(&'static str, &'static Keys)],
}

const fn only(used: &'static [&'static str]) -> Keys {
    Keys { used, inert: &[], nested: &[] }
}

/// The keys that a reported path leaves out, because nearly every path has them.
const WRAPPERS: [&str; 3] = ["spec", "containers", "metadata"];

impl Keys {
    /// Records the unknown keys of `value`, which belongs to the resource `owner`.
    pub(super) fn report_others(&self, value: &Value, owner: &str, notes: &mut Notes) {
        self.visit(value, "", &mut |path| notes.add_unread_key(path, owner));
    }

    fn visit(&self, value: &Value, prefix: &str, report: &mut dyn FnMut(String)) {
        for item in value.as_array().into_iter().flatten() {
            self.visit(item, prefix, report);
        }
        for (key, value) in value.as_object().into_iter().flatten() {
            let mut patterns = self.used.iter().chain(self.inert);
            if is_empty(value) || patterns.any(|pattern| matches(pattern, key, value)) {
                continue;
            }
            match self.nested.iter().find(|(name, _)| name == key) {
                Some((name, keys)) if WRAPPERS.contains(name) => keys.visit(value, prefix, report),
                Some((name, keys)) => keys.visit(value, &format!("{prefix}{name}."), report),
                None => report(format!("{prefix}{}", printable(key))),
            }
        }
    }
}

fn is_empty(value: &Value) -> bool {
    value.is_null()
        || value.as_array().is_some_and(Vec::is_empty)
        || value.as_object().is_some_and(serde_json::Map::is_empty)
}

fn matches(pattern: &str, key: &str, value: &Value) -> bool {
    match (pattern.split_once('='), pattern.strip_suffix('*')) {
        (Some((name, text)), _) => {
            name == key && super::system::scalar_text(value).is_some_and(|found| found == text)
        }
        (_, Some(start)) => key.starts_with(start),
        _ => pattern == key,
    }
}

#[rustfmt::skip]
pub(super) const COMPOSE_SERVICE: Keys = Keys {
    used: &[
        "image", "build", "command", "entrypoint", "environment", "env_file", "extends", "profiles", "ports", "links", "depends_on", "labels",
        "networks", "container_name", "hostname", "scale", "cpus", "cpu_quota", "cpu_period", "stop_grace_period",
    ],
    inert: &[
        "x-*", "annotations", "attach", "cap_add", "cap_drop", "configs", "develop", "domainname", "expose", "group_add", "init", "logging",
        "platform", "privileged", "pull_policy", "read_only", "secrets", "security_opt", "stdin_open", "tty", "user", "volumes", "volumes_from",
        "working_dir", "restart=no",
    ],
    nested: &[
        ("healthcheck", &only(&["test", "interval", "timeout", "retries", "disable"])),
        ("deploy", &Keys {
            used: &["replicas", "mode=replicated", "mode=global", "labels"],
            inert: &["x-*"],
            nested: &[
                ("update_config", &only(&["parallelism", "order"])),
                ("resources", &Keys {
                    used: &[],
                    inert: &[],
                    nested: &[("limits", &only(&["cpus"])), ("reservations", &Keys { used: &["cpus"], inert: &["memory"], nested: &[] })],
                }),
            ],
        }),
    ],
};

/// Annotations configure controllers, such as the timeouts of an ingress. No other metadata affects a run.
#[rustfmt::skip]
const METADATA: Keys = Keys {
    used: &["name", "namespace", "labels", "ownerReferences"],
    inert: &["creationTimestamp", "finalizers", "generateName", "generation", "managedFields", "resourceVersion", "selfLink", "uid"],
    nested: &[("annotations", &Keys {
        used: &["helm.sh/*"],
        inert: &[
            "description", "argocd.argoproj.io/*", "cert-manager.io/*", "checksum/*", "deployment.kubernetes.io/*", "deprecated.daemonset.*",
            "kompose.*", "kubectl.kubernetes.io/*", "kubernetes.io/change-cause", "kubernetes.io/description", "kubernetes.io/ingress.class",
            "meta.helm.sh/*", "prometheus.io/*",
        ],
        nested: &[],
    })],
};

const fn resource(nested: &'static [(&'static str, &'static Keys)]) -> Keys {
    Keys { used: &["apiVersion", "kind", "status"], inert: &[], nested }
}

#[rustfmt::skip]
const PROBE: Keys = only(&[
    "httpGet", "tcpSocket", "grpc", "exec", "initialDelaySeconds", "periodSeconds", "failureThreshold", "timeoutSeconds", "successThreshold",
]);

#[rustfmt::skip]
const STARTUP_PROBE: Keys = only(&[
    "httpGet", "tcpSocket", "grpc", "exec", "initialDelaySeconds", "periodSeconds", "failureThreshold", "timeoutSeconds=1", "successThreshold=1",
]);

#[rustfmt::skip]
const RESOURCES: Keys = Keys {
    used: &[],
    inert: &[],
    nested: &[("limits", &only(&["cpu"])), ("requests", &Keys { used: &["cpu"], inert: &["memory", "ephemeral-storage"], nested: &[] })],
};

#[rustfmt::skip]
const CONTAINER: Keys = Keys {
    used: &["name", "image", "command", "args", "env"],
    inert: &["imagePullPolicy", "ports", "securityContext", "stdin", "stdinOnce", "terminationMessage*", "tty", "volumeMounts", "workingDir"],
    nested: &[
        ("envFrom", &only(&["configMapRef", "prefix"])),
        ("lifecycle", &only(&["preStop"])),
        ("livenessProbe", &PROBE),
        ("readinessProbe", &PROBE),
        ("resources", &RESOURCES),
        ("startupProbe", &STARTUP_PROBE),
    ],
};

#[rustfmt::skip]
const POD_SPEC: Keys = Keys {
    used: &["terminationGracePeriodSeconds", "topologySpreadConstraints", "volumes", "restartPolicy=Always"],
    inert: &[
        "automountServiceAccountToken", "dnsPolicy=ClusterFirst", "enableServiceLinks", "hostname", "imagePullSecrets", "os", "priority=0",
        "schedulerName=default-scheduler", "securityContext", "serviceAccount", "serviceAccountName", "subdomain",
    ],
    nested: &[
        ("affinity", &only(&["podAntiAffinity"])),
        ("containers", &CONTAINER),
        ("nodeSelector", &Keys { used: &[], inert: &["kubernetes.io/os", "kubernetes.io/arch", "beta.kubernetes.io/os"], nested: &[] }),
        ("resources", &RESOURCES),
    ],
};

/// A pod, or the template of one.
pub(super) const POD: Keys = resource(&[("metadata", &METADATA), ("spec", &POD_SPEC)]);

#[rustfmt::skip]
const STRATEGY: Keys = Keys {
    used: &["type", "canary", "blueGreen"],
    inert: &[],
    nested: &[("rollingUpdate", &only(&["maxSurge", "maxUnavailable", "partition"]))],
};

/// A Deployment, or another controller of pods.
#[rustfmt::skip]
pub(super) const CONTROLLER: Keys = resource(&[("metadata", &METADATA), ("spec", &Keys {
    used: &["replicas", "minReadySeconds", "ordinals", "template", "workloadRef"],
    inert: &[
        "paused=false", "persistentVolumeClaimRetentionPolicy", "podManagementPolicy=OrderedReady", "progressDeadlineSeconds",
        "revisionHistoryLimit", "selector", "serviceName", "volumeClaimTemplates",
    ],
    nested: &[("strategy", &STRATEGY), ("updateStrategy", &STRATEGY)],
})]);

#[rustfmt::skip]
pub(super) const SERVICE: Keys = resource(&[("metadata", &METADATA), ("spec", &Keys {
    used: &["selector", "type"],
    inert: &[
        "allocateLoadBalancerNodePorts", "clusterIP", "clusterIPs", "externalIPs", "externalTrafficPolicy=Cluster", "healthCheckNodePort",
        "internalTrafficPolicy=Cluster", "ipFamilies", "ipFamilyPolicy", "loadBalancer*", "ports", "publishNotReadyAddresses=false",
        "sessionAffinity=None",
    ],
    nested: &[],
})]);

#[rustfmt::skip]
pub(super) const INGRESS: Keys = resource(&[("metadata", &METADATA), ("spec", &Keys {
    used: &["rules", "backend", "defaultBackend"],
    inert: &["ingressClassName", "tls"],
    nested: &[],
})]);

#[rustfmt::skip]
pub(super) const AUTOSCALER: Keys = resource(&[
    ("metadata", &METADATA),
    ("spec", &only(&["scaleTargetRef", "minReplicas", "maxReplicas", "metrics", "behavior", "targetCPUUtilizationPercentage"])),
]);

#[rustfmt::skip]
pub(super) const SCALED_OBJECT: Keys = resource(&[("metadata", &METADATA), ("spec", &Keys {
    used: &["scaleTargetRef", "minReplicaCount", "maxReplicaCount", "triggers"],
    inert: &[],
    nested: &[("advanced", &Keys {
        used: &[],
        inert: &["restoreToOriginalReplicaCount"],
        nested: &[("horizontalPodAutoscalerConfig", &Keys { used: &["behavior"], inert: &["name"], nested: &[] })],
    })],
})]);
