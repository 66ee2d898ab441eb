"""The commands that are a single invocation of the CLI."""

import json
import os
from collections.abc import Iterable
from pathlib import Path
from tempfile import TemporaryDirectory

from ._invoke import Grid, Records, Settings, Source, grid, invoke, settings, text, warn
from ._results import Check, Model, Optimization, Rows, Run, Svg, WeakPoints


def run(
    scenario: Source,
    *,
    set: Settings | None = None,
    seed: int | None = None,
    sample: int | None = None,
    diagnosis: bool = False,
    max_seconds: int | None = None,
    max_memory: str | None = None,
    max_events: int | None = None,
) -> Run:
    """Simulate a scenario once. A failed SLO is not an exception: see `passed`.

    With `diagnosis`, further runs fill `result["diagnosis"]` with the trigger, cause and fix of each failed SLO.
    """
    captured = invoke(
        "run",
        [scenario],
        json=True,
        set=settings(set),
        seed=seed,
        sample=sample,
        no_diagnosis=None if diagnosis else True,
        max_seconds=max_seconds,
        max_memory=max_memory,
        max_events=max_events,
    )
    warn(captured.notes)
    return Run(captured, sample)


def compare(
    a: Source,
    b: Source | None = None,
    *,
    set: Settings | None = None,
    with_: Settings | None = None,
    seeds: int | None = None,
    jobs: int | None = None,
    max_memory: str | None = None,
    max_events: int | None = None,
) -> Rows:
    """Run two designs on the same seeds, and return a row per metric. `with_` changes design B only."""
    captured = invoke(
        "compare",
        [a] if b is None else [a, b],
        json=True,
        set=settings(set),
        seeds=seeds,
        jobs=jobs,
        max_memory=max_memory,
        max_events=max_events,
        **{"with": settings(with_)},
    )
    warn(captured.notes)
    return Rows(json.loads(captured.output))


def optimize(
    scenario: Source,
    over: Grid,
    *,
    set: Settings | None = None,
    seed: int | None = None,
    seeds: int | None = None,
    confirm: int | None = None,
    pass_rate: float | str | None = None,
    minimize: str | None = None,
    latency: str | None = None,
    jobs: int | None = None,
    max_memory: str | None = None,
    max_events: int | None = None,
) -> Optimization:
    """Find the cheapest combination of values whose SLOs pass. If there is none, `winner` is `None`."""
    with TemporaryDirectory() as folder:
        file = Path(folder, "frontier.svg")
        captured = invoke(
            "optimize",
            [scenario],
            json=True,
            svg=file,
            over=grid(over),
            set=settings(set),
            seed=seed,
            seeds=seeds,
            confirm=confirm,
            pass_rate=pass_rate,
            minimize=minimize,
            latency=latency,
            jobs=jobs,
            max_memory=max_memory,
            max_events=max_events,
        )
        chart = Svg(file.read_text(encoding="utf-8"))
    result = Optimization(captured, chart)
    warn([*captured.notes, *result["assumptions"]])
    return result


def report(
    scenario: Source,
    *,
    set: Settings | None = None,
    fixes: int | None = None,
    fail_on_harm: bool | str | Iterable[str] = True,
    baseline: str | os.PathLike[str] | None = None,
    verbose: bool = False,
    base: str | None = None,
    max_memory: str | None = None,
    max_events: int | None = None,
) -> WeakPoints:
    """Let each part crash, hang and slow down, raise the load, and propose the changes that clear most harm.

    `fail_on_harm` selects the kinds of harm that make `passed` false, such as `["zone", "spreads"]`.
    With `baseline`, a file with an earlier result as JSON, only harm that has grown does.
    """
    kinds = fail_on_harm if isinstance(fail_on_harm, bool | str) else ",".join(fail_on_harm)
    captured = invoke(
        "report",
        [scenario],
        json=True,
        set=settings(set),
        fixes=fixes,
        fail_on_harm=kinds or None,
        baseline=baseline and os.fspath(baseline),
        verbose=verbose or None,
        base=base,
        max_memory=max_memory,
        max_events=max_events,
    )
    result = WeakPoints(captured)
    warn([*captured.notes, *(caveat["text"] for caveat in result["caveats"] if caveat["code"] == "assumption")])
    return result


def lint(scenario: Source, *, set: Settings | None = None, seeds: int | None = None, all: bool = False) -> Rows:
    """Return a row for each notice, failed check, design mistake and assumption of a scenario."""
    captured = invoke("lint", [scenario], json=True, set=settings(set), seeds=seeds, all=all or None)
    warn(captured.notes)
    return Rows(json.loads(captured.output))


def check(
    history: Source | Records,
    *,
    model: str | None = None,
    consistency: str | None = None,
    initial: str | float | None = None,
    nil: str | None = None,
    failed_cas: str | None = None,
    keys: str | None = None,
    read_value: str | None = None,
    max_steps: int | None = None,
) -> Check:
    """Check a history, which is a file or a list of events, against a consistency model."""
    captured = invoke(
        "check",
        [history],
        json=True,
        model=model,
        consistency=consistency,
        initial=None if initial is None else text(initial),
        nil=nil,
        failed_cas=failed_cas,
        keys=keys,
        read_value=read_value,
        max_steps=max_steps,
    )
    warn(captured.notes)
    return Check(captured)


def model(*sources: Source | Records, sampling: float | str | None = None) -> Model:
    """Build a scenario from traces, manifests and `kubectl top pods` output: files, folders or parsed JSON."""
    return Model(invoke("model", sources, json=True, sampling=sampling))
