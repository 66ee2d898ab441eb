//! Autoscaling, graceful shutdown and rollout strategies of a service: parameters and checks.

use netsplit_base::params::{CountOrPercent, Issues, Path, Ratio, choices, declare};
use netsplit_base::time::Span;
use netsplit_machines::traffic::{
    self, AutoscalerSettings, RolloutSettings, ScalingRules, SelectPolicy,
};

use crate::scenario::defaults;

/// The smallest percentage of the replicas that can be canaries.
const MIN_CANARY: Ratio = Ratio(0.000_1);

declare! {
    /// The Kubernetes Horizontal Pod Autoscaler (HPA): it scales the number of replicas by the ratio of their utilisation to the target.
    pub struct Autoscale {
        /// Minimum number of replicas that the autoscaler keeps.
        min: u32 = 1, in 1.0..=1000.0, @fixed;
        /// Maximum number of replicas that the autoscaler may run.
        max: u32 = 10, in 1.0..=1000.0, @fixed;
        /// The autoscaler's target utilisation, measured as CPU usage relative to `cpu.request`. For a service without `cpu` settings,
        /// utilisation is the percentage of busy threads.
        target: Ratio = Ratio(0.8), in 0.01..=100.0, @fixed;
        /// Interval between the autoscaler's scaling decisions. Each scaling decision uses the mean utilisation since the previous
        /// decision.
        period: Span = Span::from_millis(15_000), in 0.1..=3600.0, @fixed;
        /// Tolerance: the autoscaler scales only if utilisation deviates from the target by more than this percentage of the target.
        tolerance: Ratio = Ratio(0.1), in 0.0..=1.0, @fixed;
        /// The autoscaler's stabilisation windows and scaling rate limits. By default, one scale-up can raise the replica count to twice the current count or to 4 replicas, whichever is higher. By default, the autoscaler waits 5 minutes before it scales down.
        behavior: Option<ScalingBehavior> = None, @fixed;
        /// Target consumer lag per replica, in events (`lagThreshold` in KEDA). If `lag` is set, the autoscaler scales on the
        /// service's total consumer lag instead of its utilisation.
        lag: Option<u32> = None, in 1.0..=1_000_000_000.0, @fixed;
    }
}

declare! {
    /// Stabilisation windows and rate limits of an autoscaler.
    pub struct ScalingBehavior {
        /// The autoscaler's rules for scaling up. By default, the autoscaler may add 4 replicas or double the replica count every 15
        /// s, whichever adds more.
        up: ScalingLimits = defaults(), @fixed;
        /// The autoscaler's rules for scaling down. By default, the autoscaler may remove any number of replicas after a stabilisation
        /// window of 5 minutes.
        down: ScalingLimits = defaults(), @fixed;
    }
}

declare! {
    /// The autoscaler's rules for either scaling up or scaling down. Setting `pods` or `percent` replaces both default policies.
    pub struct ScalingLimits {
        /// Stabilisation window: how long the autoscaler must keep recommending a scale-up or scale-down before it applies the change. To prevent flapping, a scale-up uses the lowest replica count recommended during the stabilisation window, and a scale-down uses the highest. The stabilisation window defaults to 0 s for scaling up and 300 s for scaling down.
        window: Option<Span> = None, in 0.0..=3600.0, @fixed;
        /// Maximum number of replicas that the autoscaler may add or remove per `period`.
        pods: Option<u32> = None, in 1.0..=1000.0, @fixed;
        /// Maximum percentage of the current replicas that the autoscaler may add or remove per `period`.
        percent: Option<Ratio> = None, in 0.01..=100.0, @fixed;
        /// The time period to which the autoscaler's `pods` and `percent` limits apply.
        period: Span = Span::from_millis(15_000), in 0.1..=1800.0, @fixed;
        /// Which scaling limit applies when both `pods` and `percent` are set (`selectPolicy` in Kubernetes).
        select: ScalingSelect = ScalingSelect::Max, @fixed;
        /// How far utilisation may deviate from the target, as a percentage of the target, before the autoscaler scales up (in `behavior.up`) or down (in `behavior.down`).
        /// Defaults to `autoscale.tolerance`.
        tolerance: Option<Ratio> = None, in 0.0..=1.0, @fixed;
    }
}

choices! {
    /// Which limit the autoscaler uses if both `pods` and `percent` are set.
    pub enum ScalingSelect {
        /// The autoscaler uses whichever limit, `pods` or `percent`, allows the larger change in replicas.
        Max = "max",
        /// The autoscaler uses whichever limit, `pods` or `percent`, allows the smaller change in replicas.
        Min = "min",
        /// Disables scaling up if set in `behavior.up`, or scaling down if set in `behavior.down`.
        Disabled = "disabled",
    }
}

declare! {
    /// Graceful shutdown: a replica that is removed leaves its load balancers and its registry, drains its requests, and then leaves
    /// its consumer group.
    pub struct Shutdown {
        /// How long a terminating replica keeps accepting requests (the Kubernetes preStop delay). Requests fail unless this delay is
        /// longer than the service's `endpoint_delay`.
        delay: Span = Span::ZERO, in 0.0..=3600.0, @fixed;
        /// Termination grace period: the total time that a replica has to shut down, including the preStop `delay`. A replica that
        /// still has requests in flight at the end of the grace period is killed. A longer preStop delay is cut short, and the
        /// replica then has 2 s to finish its requests.
        grace: Span = Span::from_millis(30_000), in 0.0..=3600.0, @fixed;
    }
}

declare! {
    /// Rollout settings: how a `rollout` fault replaces the replicas with a new version.
    pub struct RolloutPolicy {
        /// Deployment strategy.
        strategy: RolloutStrategy = RolloutStrategy::Rolling, @fixed;
        /// Maximum number of extra replicas during a rolling update or canary release (`maxSurge` in Kubernetes): a count, or a
        /// percentage of the replicas, rounded up. Defaults to 25%.
        max_surge: Option<CountOrPercent<1000>> = None, in 0.0..=1000.0, @fixed;
        /// Maximum number of replicas that may be unavailable during a rolling update or canary release (`maxUnavailable` in
        /// Kubernetes): a count, or a percentage of the replicas, rounded down. Defaults to 25%.
        max_unavailable: Option<CountOrPercent> = None, in 0.0..=1000.0, @fixed;
        /// Number of canary replicas: the replicas that get the new version first, so that its error rate can be checked before the rollout continues.
        /// A percentage of the replicas is rounded up. Defaults to 1.
        canary: Option<CountOrPercent> = None, in 1.0..=1000.0, @fixed;
        /// Automatic rollback based on the new version's error rate. If `analysis` is omitted, a canary release uses the default rollback thresholds, and other deployment strategies never roll back automatically.
        analysis: Option<RolloutAnalysis> = None, @fixed;
        /// Counts terminating replicas towards `max_surge`. With a surge of 0, a new replica then starts only after the old replica
        /// has exited, as in a Kubernetes `StatefulSet`.
        wait_for_exit: bool = false, @fixed;
    }
}

choices! {
    /// A deployment strategy.
    pub enum RolloutStrategy {
        /// Rolling update: replaces a few replicas at a time.
        Rolling = "rolling",
        /// Recreate deployment: stops all old replicas before starting any new replica.
        Recreate = "recreate",
        /// Blue-green deployment: starts a full set of new replicas, then switches all traffic to them at once. The old replicas keep
        /// running until the new version passes its error rate checks.
        BlueGreen = "blue-green",
        /// Canary release: replaces a few replicas first, and replaces the rest only if the new version passes its error rate checks.
        Canary = "canary",
    }
}

declare! {
    /// Checks of a new version's error rate, as its callers see it. The checks begin when the new version first gets traffic. A failed
    /// error rate check rolls the release back.
    pub struct RolloutAnalysis {
        /// Interval between checks of the new version's error rate.
        interval: Span = Span::from_millis(10_000), in 0.1..=3600.0, @fixed;
        /// Number of error rate checks that the new version must pass during a rollout.
        checks: u32 = 1, in 1.0..=1000.0, @fixed;
        /// Rollback threshold: the rollout is rolled back if the new version's error rate exceeds this percentage. The new version's
        /// error rate includes timeouts and rejected requests.
        max_error_rate: Ratio = Ratio(0.05), in 0.0..=1.0, @fixed;
        /// Minimum number of requests, including retries, that the new version must receive before its error rate is checked. If the
        /// new version has received too few requests, the check is postponed by one interval.
        min_requests: u32 = 1, in 1.0..=1_000_000.0, @fixed;
    }
}

impl Autoscale {
    pub(crate) fn settings(&self) -> AutoscalerSettings {
        // Lag is reported as a percentage of its target.
        let target = if self.lag.is_some() { 1.0 } else { self.target.0 };
        let mut settings = AutoscalerSettings::new(self.min, self.max, target);
        settings.period = self.period;
        settings.tolerance = (self.tolerance.0, self.tolerance.0);
        if let Some(ScalingBehavior { up, down }) = &self.behavior {
            let tolerance = |limits: &ScalingLimits| limits.tolerance.unwrap_or(self.tolerance).0;
            settings.tolerance = (tolerance(up), tolerance(down));
            settings.behavior = Some((
                up.override_rules(ScalingRules::UP),
                down.override_rules(ScalingRules::DOWN),
            ));
        }
        settings
    }

    pub(super) fn check(&self, has_cpu: bool, path: &Path, issues: &mut Issues) {
        let Self { min, max, .. } = self;
        if min > max {
            let problem = format!(
                "expected a minimum replica count of at most {max} (the value of `max`), found {min}"
            );
            issues.add(&path.child("min"), problem);
        }
        if !has_cpu && self.target.0 > 1.0 {
            let problem = format!(
                "expected an autoscaling target of at most 100% of threads busy, found {}; lower the target, or set `cpu.request` to scale on CPU usage instead",
                self.target
            );
            issues.add(&path.child("target"), problem);
        }
    }
}

impl ScalingLimits {
    fn override_rules(&self, mut rules: ScalingRules) -> ScalingRules {
        rules.window = self.window.unwrap_or(rules.window);
        if self.pods.is_some() || self.percent.is_some() {
            (rules.pods, rules.ratio) = (self.pods, self.percent.map(|percent| percent.0));
        }
        rules.period = self.period;
        rules.select = match self.select {
            ScalingSelect::Max => SelectPolicy::Max,
            ScalingSelect::Min => SelectPolicy::Min,
            ScalingSelect::Disabled => SelectPolicy::Disabled,
        };
        rules
    }
}

impl RolloutPolicy {
    pub(crate) fn settings(&self) -> RolloutSettings {
        let mut settings = RolloutSettings::new(match self.strategy {
            RolloutStrategy::Rolling => traffic::Strategy::Rolling,
            RolloutStrategy::Recreate => traffic::Strategy::Recreate,
            RolloutStrategy::BlueGreen => traffic::Strategy::BlueGreen,
            RolloutStrategy::Canary => {
                traffic::Strategy::Canary(self.canary.and_then(CountOrPercent::count).unwrap_or(1))
            }
        });
        settings.max_surge = self.max_surge.and_then(CountOrPercent::count);
        settings.max_unavailable = self.max_unavailable.and_then(CountOrPercent::count);
        settings.waits_for_exit = self.wait_for_exit;
        for (ratio, fraction) in [
            (&mut settings.surge_ratio, self.max_surge.and_then(CountOrPercent::fraction)),
            (
                &mut settings.unavailable_ratio,
                self.max_unavailable.and_then(CountOrPercent::fraction),
            ),
            (&mut settings.canary_ratio, self.canary.and_then(CountOrPercent::fraction)),
        ] {
            *ratio = fraction.unwrap_or(*ratio);
        }
        let is_canary = self.strategy == RolloutStrategy::Canary;
        let analysis = self.analysis.clone().or_else(|| is_canary.then(defaults));
        settings.analysis = analysis.map(|params| {
            let mut analysis =
                traffic::Analysis::new(params.interval, params.checks, params.max_error_rate.0);
            analysis.min_requests = params.min_requests;
            analysis
        });
        settings
    }

    pub(super) fn check(&self, path: &Path, issues: &mut Issues) {
        let is_canary = self.strategy == RolloutStrategy::Canary;
        let is_incremental = is_canary || self.strategy == RolloutStrategy::Rolling;
        let is_blue_green = self.strategy == RolloutStrategy::BlueGreen;
        for (field, is_set, is_used, required_strategy) in [
            ("max_surge", self.max_surge.is_some(), is_incremental, "rolling or canary"),
            (
                "max_unavailable",
                self.max_unavailable.is_some(),
                is_incremental,
                "rolling or canary",
            ),
            ("canary", self.canary.is_some(), is_canary, "canary"),
            ("wait_for_exit", self.wait_for_exit, !is_blue_green, "rolling, canary or recreate"),
        ] {
            if is_set && !is_used {
                let strategy = self.strategy.word();
                let problem =
                    format!("`{field}` needs the strategy {required_strategy}; found {strategy}");
                issues.add(&path.child(field), problem);
            }
        }
        if let Some(CountOrPercent::Percent(ratio)) = self.canary
            && ratio.0 < MIN_CANARY.0
        {
            issues.add(
                &path.child("canary"),
                format!("expected {MIN_CANARY} to 100%, found {ratio}"),
            );
        }
        if self.max_surge.is_some_and(CountOrPercent::is_zero)
            && self.max_unavailable.is_some_and(CountOrPercent::is_zero)
        {
            issues.add(
                &path.child("max_unavailable"),
                "expected `max_unavailable` of at least 1 when `max_surge` is 0, found 0; with both at 0, the rollout cannot replace any replica",
            );
        }
    }
}
