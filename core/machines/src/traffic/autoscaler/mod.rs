//! Horizontal autoscaling.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

/// For this long after a pod starts, its samples are ignored unless it has been ready for a whole metric window.
const INITIALISATION_PERIOD: Span = Span::from_millis(300_000);

/// An unready pod counts as never having been ready if its readiness last changed within this time of its start.
const INITIAL_READINESS_DELAY: Span = Span::from_millis(30_000);

/// The default stabilisation window for scaling down.
const DOWNSCALE_WINDOW: Span = Span::from_millis(300_000);

/// Settings of an [`Autoscaler`].
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct AutoscalerSettings {
    /// The minimum number of replicas.
    pub min: u32,
    /// The maximum number of replicas.
    pub max: u32,
    /// Target utilisation, as a fraction of a pod's resource request: 1.0 is 100%.
    pub target: f64,
    /// The interval at which the caller should run the autoscaler, and over which it should average each pod's utilisation.
    pub period: Span,
    /// The `(scale-up, scale-down)` tolerances, as fractions of the target. With 0.1, a metric within 10% of its target causes no scaling.
    pub tolerance: (f64, f64),
    /// The `(scale-up, scale-down)` rules. With `None`, one decision scales up to at most twice the current replicas or 4, whichever is more.
    pub behavior: Option<(ScalingRules, ScalingRules)>,
}

impl AutoscalerSettings {
    /// Settings with the Kubernetes defaults.
    pub fn new(min: u32, max: u32, target: f64) -> Self {
        Self {
            min,
            max,
            target,
            period: Span::from_millis(15_000),
            tolerance: (0.1, 0.1),
            behavior: None,
        }
    }
}

/// Limits on scaling in one direction.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct ScalingRules {
    /// The stabilisation window. Scaling up uses the lowest replica count recommended within it, and scaling down the highest.
    pub window: Span,
    /// Maximum number of pods added or removed per `period`.
    pub pods: Option<u32>,
    /// Maximum change per `period`, as a fraction of the replica count at the start of that period.
    pub ratio: Option<f64>,
    /// The time window to which the `pods` and `ratio` limits apply.
    pub period: Span,
    /// Whether the larger or the smaller of the `pods` and `ratio` limits applies, or scaling is disabled.
    pub select: SelectPolicy,
}

impl ScalingRules {
    /// The Kubernetes default for scaling up: no stabilisation window, and at most 4 pods or 100% per 15 s, whichever is more.
    pub const UP: Self = Self {
        window: Span::ZERO,
        pods: Some(4),
        ratio: Some(1.0),
        period: Span::from_millis(15_000),
        select: SelectPolicy::Max,
    };

    /// The Kubernetes default for scaling down: a 300 s stabilisation window, and up to 100% of the pods per 15 s.
    pub const DOWN: Self = Self { window: DOWNSCALE_WINDOW, pods: None, ..Self::UP };

    /// The largest change from `start` replicas within one period; `None` if scaling is disabled.
    fn max_change(&self, start: u32) -> Option<u32> {
        let by_ratio = self.ratio.map(|ratio| round_up(f64::from(start) * ratio));
        let policy_limits = self.pods.into_iter().chain(by_ratio);
        match self.select {
            SelectPolicy::Max => policy_limits.max(),
            SelectPolicy::Min => policy_limits.min(),
            SelectPolicy::Disabled => None,
        }
    }
}

/// Selects between the absolute and the relative limit of [`ScalingRules`], like `selectPolicy` in Kubernetes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum SelectPolicy {
    /// Use the limit that allows the larger change in replicas.
    Max,
    /// Use the limit that allows the smaller change in replicas.
    Min,
    /// No scaling in this direction.
    Disabled,
}

/// The readiness and utilisation of one non-terminating pod, as input to the [`Autoscaler`].
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Pod {
    /// Time since the pod started; `None` while it is pending.
    pub age: Option<Span>,
    /// True if the pod is ready to receive traffic.
    pub is_ready: bool,
    /// Time since the pod's readiness last changed.
    pub unchanged_for: Span,
    /// The pod's utilisation, as a fraction of its resource request; `None` if there is no metric sample.
    pub usage: Option<f64>,
}

impl Pod {
    /// Creates a ready pod that is long past its startup period. `usage` is its utilisation, as a fraction of its resource request.
    pub fn ready(usage: Option<f64>) -> Self {
        Self { age: Some(Span(u64::MAX)), is_ready: true, unchanged_for: Span(u64::MAX), usage }
    }

    /// True if the pod is too new for its sample to reflect the load.
    fn is_initialising(&self, window: Span) -> bool {
        match self.age {
            None => true,
            Some(age) if age < INITIALISATION_PERIOD => {
                !self.is_ready || self.unchanged_for < window
            }
            Some(age) => !self.is_ready && age - self.unchanged_for < INITIAL_READINESS_DELAY,
        }
    }
}

/// The result of one [`Autoscaler`] evaluation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct ScalingDecision {
    /// The new desired replica count.
    pub replicas: u32,
    /// Utilisation of the ready pods in percent, if it was measured.
    pub utilisation: Option<u32>,
}

/// The Kubernetes Horizontal Pod Autoscaler (HPA), for one utilisation or external metric.
///
/// ```text
/// pods -> recommendation: ceil(ready pods x utilisation / target) -> stabilisation -> rate limit -> [min, max]
/// ```
///
/// Pods without a usable sample are counted against the direction of the change, so that they can only dampen it.
///
/// Sources: Kubernetes documentation, "Horizontal Pod Autoscaling" (algorithm details, configurable scaling behavior); the controller
/// in `pkg/controller/podautoscaler`.
#[derive(Clone, PartialEq, Debug)]
pub struct Autoscaler {
    settings: AutoscalerSettings,
    /// Recommendations before stabilisation, oldest first.
    recommendations: VecDeque<(Instant, u32)>,
    /// Past changes of the replica count, oldest first.
    scaling_history: VecDeque<(Instant, i64)>,
}

impl Autoscaler {
    /// Creates an autoscaler with no earlier recommendations or scaling events.
    pub fn new(settings: AutoscalerSettings) -> Self {
        Self { settings, recommendations: VecDeque::new(), scaling_history: VecDeque::new() }
    }

    /// Computes the new replica count from the pods' utilisation. `current` is the current desired count. Call it once per period.
    pub fn step(&mut self, now: Instant, current: u32, pods: &[Pod]) -> ScalingDecision {
        self.decide(now, current, self.recommend(current, pods))
    }

    /// Computes the new replica count from an external metric, such as consumer lag. `current` is the current desired count.
    ///
    /// `demand` is the metric's value divided by its target per pod (`AverageValue` in Kubernetes).
    pub fn step_external(&mut self, now: Instant, current: u32, demand: f64) -> ScalingDecision {
        let is_within_tolerance = self.is_tolerated(demand / f64::from(current));
        let desired = if is_within_tolerance { current } else { round_up(demand) };
        self.decide(now, current, Some((desired, mean_usage_percent(demand, current))))
    }

    fn decide(
        &mut self,
        now: Instant,
        current: u32,
        recommendation: Option<(u32, u32)>,
    ) -> ScalingDecision {
        let AutoscalerSettings { min, max, .. } = self.settings;
        if self.recommendations.is_empty() {
            self.recommendations.push_back((now, current));
        }
        let mut replicas = current;
        let mut utilisation = None;
        if current > 0 {
            if (min..=max).contains(&current)
                && let Some((recommended, percent)) = recommendation
            {
                self.record_recommendation(now, recommended);
                (replicas, utilisation) = (self.stabilised_replicas(now, current), Some(percent));
            }
            replicas = replicas.min(max).max(min);
        }
        if replicas != current {
            let change = i64::from(replicas) - i64::from(current);
            self.scaling_history.push_back((now, change));
        }
        ScalingDecision { replicas, utilisation }
    }

    /// Returns the replica count that meets the target, and the utilisation in percent; `None` if no ready pod has a sample.
    fn recommend(&self, current: u32, pods: &[Pod]) -> Option<(u32, u32)> {
        let AutoscalerSettings { target, period, .. } = self.settings;
        let mut usage = 0.0;
        let mut ready_pods = 0;
        let mut unready_pods = 0;
        let mut unsampled_pods = 0;
        for pod in pods {
            match pod.usage {
                None if pod.age.is_some() => unsampled_pods += 1,
                Some(pod_usage) if !pod.is_initialising(period) => {
                    (usage, ready_pods) = (usage + pod_usage, ready_pods + 1);
                }
                None | Some(_) => unready_pods += 1,
            }
        }
        if ready_pods == 0 {
            return None;
        }
        let ratio_of = |usage, count| f64::from(mean_usage_percent(usage, count)) / 100.0 / target;
        let ratio = ratio_of(usage, ready_pods);
        let utilisation = mean_usage_percent(usage, ready_pods);
        let is_scale_up = ratio > 1.0 + EPSILON;
        let (adjusted_ratio, counted_pods) = if is_scale_up {
            let all_pods = ready_pods + unsampled_pods + unready_pods;
            (ratio_of(usage, all_pods), all_pods)
        } else {
            let assumed_usage = f64::from(unsampled_pods) * target.max(1.0);
            (
                ratio_of(usage + assumed_usage, ready_pods + unsampled_pods),
                ready_pods + unsampled_pods,
            )
        };
        let desired = round_up(adjusted_ratio * f64::from(counted_pods));
        let is_reversed = if is_scale_up {
            adjusted_ratio < 1.0 || desired < current
        } else {
            adjusted_ratio > 1.0 || desired > current
        };
        let keeps_count =
            self.is_tolerated(adjusted_ratio) || counted_pods > ready_pods && is_reversed;
        Some((if keeps_count { current } else { desired }, utilisation))
    }

    fn is_tolerated(&self, ratio: f64) -> bool {
        let (up, down) = self.settings.tolerance;
        (1.0 - down - EPSILON..=1.0 + up + EPSILON).contains(&ratio)
    }

    /// Records a recommendation, and drops history that is older than every stabilisation window or policy period.
    fn record_recommendation(&mut self, now: Instant, recommended: u32) {
        let (window, period) = match self.settings.behavior {
            Some((up, down)) => (up.window.max(down.window), up.period.max(down.period)),
            None => (DOWNSCALE_WINDOW, Span::ZERO),
        };
        self.recommendations.retain(|(at, _)| now - *at < window);
        self.scaling_history.retain(|(at, _)| now - *at < period);
        self.recommendations.push_back((now, recommended));
    }

    /// The latest recommendation, and the earlier ones within a window.
    fn recent_recommendations(&self, now: Instant, window: Span) -> impl Iterator<Item = u32> {
        let newest_first = self.recommendations.iter().rev().enumerate();
        newest_first
            .take_while(move |(index, (at, _))| *index == 0 || now - *at < window)
            .map(|(_, (_, count))| *count)
    }

    /// Applies stabilisation and rate limits to the recommendations.
    fn stabilised_replicas(&self, now: Instant, current: u32) -> u32 {
        let Some((up, down)) = self.settings.behavior else {
            let highest =
                self.recent_recommendations(now, DOWNSCALE_WINDOW).max().unwrap_or(current);
            return highest.min(current.saturating_mul(2).max(4));
        };
        let lowest = self.recent_recommendations(now, up.window).min().unwrap_or(current);
        let highest = self.recent_recommendations(now, down.window).max().unwrap_or(current);
        let stabilised = current.max(lowest).min(highest);
        let rules = if stabilised > current { up } else { down };
        let start_count = self.replicas_at_period_start(now, rules.period, current);
        match rules.max_change(start_count) {
            None => current,
            Some(max_increase) if stabilised > current => {
                stabilised.min(start_count.saturating_add(max_increase).max(current))
            }
            Some(max_decrease) => {
                stabilised.max(start_count.saturating_sub(max_decrease).min(current))
            }
        }
    }

    /// The replica count at the start of the period that ends now.
    fn replicas_at_period_start(&self, now: Instant, period: Span, current: u32) -> u32 {
        let recent_changes = self.scaling_history.iter().filter(|(at, _)| now - *at < period);
        let change: i64 = recent_changes.map(|(_, change)| change).sum();
        (i64::from(current) - change).max(0) as u32
    }
}

/// Absorbs floating-point error where the exact result is a whole number.
const EPSILON: f64 = 1e-9;

fn round_up(value: f64) -> u32 {
    let integer_part = value as u32;
    integer_part.saturating_add(u32::from(value - f64::from(integer_part) > EPSILON))
}

/// Mean usage in whole percent, rounded down.
fn mean_usage_percent(usage: f64, pods: u32) -> u32 {
    (100.0 * usage / f64::from(pods) + EPSILON) as u32
}
