use super::*;

fn seconds(count: u64) -> Span {
    Span::from_millis(count * 1000)
}

/// Settings for 1 to 100 replicas, with a target utilisation of 50%.
fn settings(behavior: Option<(ScalingRules, ScalingRules)>) -> AutoscalerSettings {
    AutoscalerSettings { behavior, ..AutoscalerSettings::new(1, 100, 0.5) }
}

/// Returns the replica count after each 15 s step. `usages` gives every pod's utilisation in each step.
fn replica_counts(settings: AutoscalerSettings, mut current: u32, usages: &[f64]) -> Vec<u32> {
    let mut autoscaler = Autoscaler::new(settings);
    let step = |(step, usage): (u64, &f64)| {
        let pods = vec![Pod::ready(Some(*usage)); current as usize];
        let now = Instant::ZERO + seconds(15 * step);
        current = autoscaler.step(now, current, &pods).replicas;
        current
    };
    (1..).zip(usages).map(step).collect()
}

fn immediate_scale_down() -> ScalingRules {
    ScalingRules { window: Span::ZERO, ..ScalingRules::DOWN }
}

/// The replica count from one decision, without a stabilisation window or rate limit.
fn raw_decision(pods: &[Pod]) -> u32 {
    let up = ScalingRules { pods: Some(100), ..ScalingRules::UP };
    let mut autoscaler = Autoscaler::new(settings(Some((up, immediate_scale_down()))));
    let current = pods.len() as u32;
    autoscaler.step(Instant::ZERO, current, pods).replicas
}

fn ready_pod(usage: f64) -> Pod {
    Pod::ready(Some(usage))
}

fn pending_pod() -> Pod {
    Pod { age: None, is_ready: false, ..Pod::ready(None) }
}

#[test]
fn the_scale_up_limit_depends_on_the_presence_of_behavior() {
    assert_eq!(replica_counts(settings(None), 1, &[50.0; 3]), [4, 8, 16]);
    let defaults = Some((ScalingRules::UP, ScalingRules::DOWN));
    assert_eq!(replica_counts(settings(defaults), 1, &[50.0; 3]), [5, 10, 20]);
}

#[test]
fn the_tolerance_includes_its_bounds_and_percentages_round_down() {
    for (usage, expected) in [(0.55, 20), (0.559, 20), (0.56, 23), (0.45, 20), (0.44, 18)] {
        assert_eq!(raw_decision(&[ready_pod(usage); 20]), expected, "{usage}");
    }
}

#[test]
fn unready_pods_dampen_scaling_up_and_are_ignored_for_scaling_down() {
    assert_eq!(raw_decision(&[ready_pod(1.0), ready_pod(1.0), pending_pod(), pending_pod()]), 4);
    assert_eq!(raw_decision(&[ready_pod(0.6), pending_pod(), pending_pod()]), 3);
    assert_eq!(raw_decision(&[ready_pod(1.5), ready_pod(1.5), pending_pod(), pending_pod()]), 6);
    assert_eq!(raw_decision(&[ready_pod(0.2), ready_pod(0.2), pending_pod(), pending_pod()]), 1);
    assert_eq!(raw_decision(&[pending_pod(), pending_pod()]), 2);
}

#[test]
fn missing_pods_count_against_the_change() {
    let unsampled = Pod::ready(None);
    // (0.3 + 1) / 4 = 32 %, and 4 x 32 / 50 rounds up to 3.
    assert_eq!(raw_decision(&[ready_pod(0.1), ready_pod(0.1), ready_pod(0.1), unsampled]), 3);
    assert_eq!(raw_decision(&[ready_pod(0.4), unsampled]), 2);
    assert_eq!(raw_decision(&[ready_pod(2.0), unsampled]), 4);
}

#[test]
fn the_sample_of_a_new_pod_counts_after_one_window() {
    let pod = |age, is_ready, unchanged_secs| Pod {
        age: Some(seconds(age)),
        is_ready,
        unchanged_for: seconds(unchanged_secs),
        usage: Some(2.0),
    };
    assert_eq!(raw_decision(&[ready_pod(0.5), pod(20, true, 14)]), 2);
    assert_eq!(raw_decision(&[ready_pod(0.5), pod(20, true, 15)]), 5);
    assert_eq!(raw_decision(&[ready_pod(0.5), pod(200, false, 100)]), 2);
    assert_eq!(raw_decision(&[ready_pod(0.5), pod(400, false, 100)]), 5);
    assert_eq!(raw_decision(&[ready_pod(0.5), pod(400, false, 390)]), 2);
}

#[test]
fn scaling_down_waits_for_the_stabilisation_window() {
    for behavior in [None, Some((ScalingRules::UP, ScalingRules::DOWN))] {
        // The initial count is remembered at 15 s, and expires at 315 s.
        let history = replica_counts(settings(behavior), 10, &[0.1; 21]);
        assert_eq!((history[19], history[20]), (10, 2));
    }
}

#[test]
fn a_window_for_scaling_up_ignores_a_short_spike() {
    let up = ScalingRules { window: seconds(30), ..ScalingRules::UP };
    let settings = settings(Some((up, ScalingRules::DOWN)));
    assert_eq!(replica_counts(settings, 2, &[1.0, 0.5, 1.0, 1.0]), [2, 2, 2, 4]);
}

#[test]
fn policies_count_from_the_start_of_their_period() {
    let down = |select| ScalingRules {
        pods: Some(4),
        ratio: Some(0.1),
        period: seconds(30),
        select,
        ..immediate_scale_down()
    };
    let run =
        |select| replica_counts(settings(Some((ScalingRules::UP, down(select)))), 80, &[0.0; 3]);
    assert_eq!(run(SelectPolicy::Max), [72, 72, 64]);
    assert_eq!(run(SelectPolicy::Min), [76, 76, 72]);
    assert_eq!(run(SelectPolicy::Disabled), [80, 80, 80]);
}

#[test]
fn a_count_outside_the_bounds_goes_to_the_bound_and_zero_stays() {
    let settings = AutoscalerSettings::new(3, 5, 0.5);
    assert_eq!(replica_counts(settings, 1, &[9.0, 9.0]), [3, 5]);
    assert_eq!(replica_counts(settings, 9, &[0.0]), [5]);
    assert_eq!(replica_counts(settings, 0, &[9.0]), [0]);
}
