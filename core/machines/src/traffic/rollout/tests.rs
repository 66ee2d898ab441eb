use super::*;

fn census(new: u32, new_ready: u32, old: u32) -> ReplicaCounts {
    ReplicaCounts { new, new_ready, old, terminating: 0 }
}

fn start_rollout(desired: u32, settings: RolloutSettings) -> Deployment {
    let mut deployment = Deployment::new(desired);
    deployment.release(1, settings);
    deployment
}

fn with_analysis(strategy: Strategy) -> RolloutSettings {
    RolloutSettings {
        analysis: Some(Analysis::new(Span(1), 1, 0.1)),
        ..RolloutSettings::new(strategy)
    }
}

fn reconcile_deltas(deployment: &mut Deployment, census: ReplicaCounts) -> (i64, i64) {
    let adjustment = deployment.reconcile(census);
    (adjustment.new, adjustment.old)
}

#[test]
fn a_rolling_update_reaches_its_limits_and_never_exceeds_them() {
    // 25% of 10 replicas rounds up to a surge of 3, and down to 2 unavailable replicas.
    let mut deployment = start_rollout(10, RolloutSettings::new(Strategy::Rolling));
    let mut counts = census(0, 0, 10);
    let mut max_total = 0;
    let mut min_available = 10;
    for _ in 0..100 {
        let (new, old) = reconcile_deltas(&mut deployment, counts);
        counts.new += new as u32;
        counts.old -= (-old) as u32;
        max_total = max_total.max(counts.new + counts.old);
        min_available = min_available.min(counts.new_ready + counts.old);
        if (new, old) == (0, 0) {
            counts.new_ready = counts.new.min(counts.new_ready + 1);
        }
    }
    assert_eq!((max_total, min_available, counts), (13, 8, census(10, 10, 0)));
    assert_eq!((deployment.is_rolling(), deployment.stable()), (false, 1));
}

#[test]
fn recreate_waits_until_the_old_replicas_have_exited() {
    let mut deployment = start_rollout(3, RolloutSettings::new(Strategy::Recreate));
    assert_eq!(reconcile_deltas(&mut deployment, census(0, 0, 3)), (0, -3));
    let draining = ReplicaCounts { terminating: 1, ..ReplicaCounts::default() };
    assert_eq!(reconcile_deltas(&mut deployment, draining), (0, 0));
    assert_eq!(reconcile_deltas(&mut deployment, census(0, 0, 0)), (3, 0));
}

#[test]
fn a_canary_is_promoted_only_after_conclusive_checks() {
    let mut deployment = start_rollout(3, with_analysis(Strategy::Canary(1)));
    assert_eq!(reconcile_deltas(&mut deployment, census(0, 0, 3)), (1, 0));
    assert!(deployment.reconcile(census(1, 1, 3)).starts_analysis);
    deployment.record(0, true);
    assert_eq!(deployment.check(), None);
    assert_eq!(reconcile_deltas(&mut deployment, census(1, 1, 2)), (0, 0));
    deployment.record(1, false);
    assert!(deployment.check().unwrap().passed);
    assert_eq!(reconcile_deltas(&mut deployment, census(1, 1, 2)), (1, 0));
}

#[test]
fn blue_green_switches_back_to_the_old_set_at_once() {
    let mut deployment = start_rollout(2, with_analysis(Strategy::BlueGreen));
    let active = |deployment: &Deployment| [0, 1].map(|version| deployment.is_active(version));
    assert_eq!(reconcile_deltas(&mut deployment, census(2, 1, 2)), (0, 0));
    assert_eq!(active(&deployment), [true, false]);
    assert_eq!(reconcile_deltas(&mut deployment, census(2, 2, 2)), (0, 0));
    assert_eq!(active(&deployment), [false, true]);
    deployment.record(1, true);
    assert!(!deployment.check().unwrap().passed);
    assert_eq!(reconcile_deltas(&mut deployment, census(2, 2, 2)), (0, -2));
    assert_eq!((active(&deployment), deployment.target()), ([true, false], 0));
}

#[test]
fn percentages_round_as_in_integer_arithmetic() {
    let mut settings = RolloutSettings::new(Strategy::Rolling);
    for percent in 1..=100_u32 {
        settings.surge_ratio = f64::from(percent) / 100.0;
        settings.unavailable_ratio = settings.surge_ratio;
        for desired in 1..=1000 {
            assert_eq!(settings.surge(desired), (desired * percent).div_ceil(100));
            assert_eq!(settings.spare(desired, desired), desired * percent / 100);
        }
    }
}
