"""Each function returns the JSON and the error messages of its command."""

import inspect
import json
import pickle
import signal
import threading
import time
import warnings
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest

import netsplit
from conftest import ROOT, SERVICE, cli

ENDLESS = SERVICE | {"duration": "600s"}


def test_a_lab_has_its_recorded_digest() -> None:
    digests = (ROOT / "tests/suites/digests.txt").read_text().splitlines()
    assert f"start 1 {netsplit.run('start')['digest']}" in digests


def test_run_takes_a_path_a_link_or_a_dict(service: Path) -> None:
    flags = ["--set=nodes.app.replicas=3", "--seed=7", "--no-diagnosis", "--json"]
    expected = json.loads(cli("run", service, *flags).stdout)
    sources: list[netsplit.Source] = [service, str(service), cli("link", service).stdout.strip(), SERVICE]
    for source in sources:
        result = netsplit.run(source, set={"nodes.app.replicas": 3}, seed=7)
        assert result == expected
        assert result.passed


def test_a_failed_slo_is_a_result() -> None:
    result = netsplit.run(SERVICE, set={"global.errors": "50%"})
    assert not result.passed
    assert not pickle.loads(pickle.dumps(result)).passed


def test_a_run_is_diagnosed_on_request() -> None:
    assert netsplit.run("start")["diagnosis"] == []
    result = netsplit.run("start", seed=3, diagnosis=True)
    assert result == json.loads(cli("run", "start", "--seed=3", "--json").stdout)
    answer = result["diagnosis"][0]
    assert answer["triggers"] == ["faults.crash"]
    assert netsplit.run("start", seed=3, set=dict(setting.split("=", 1) for setting in answer["fix"]["set"])).passed


def test_compare_takes_two_dicts(service: Path) -> None:
    expected = json.loads(cli("compare", service, "--with=duration=4s", "--seeds=3", "--json").stdout)
    assert netsplit.compare(service, with_={"duration": "4s"}, seeds=3) == expected
    assert netsplit.compare(SERVICE, SERVICE | {"duration": "4s"}, seeds=3) == expected


def test_optimize_finds_the_winner_of_the_cli(service: Path) -> None:
    flags = ["--over=nodes.app.replicas=1..4", "--set=workload.users.rate=300/s", "--seeds=2", "--confirm=3", "--json"]
    over, load = {"nodes.app.replicas": range(1, 5)}, {"workload.users.rate": "300/s"}
    with pytest.warns(netsplit.NetsplitWarning, match="placeholder prices"):
        result = netsplit.optimize(service, over, set=load, seeds=2, confirm=3)
    assert result == json.loads(cli("optimize", service, *flags).stdout)
    assert result.passed
    assert list(result.to_polars()["settings.nodes.app.replicas"]) == ["1", "2", "3", "4"]
    assert ElementTree.fromstring(result._repr_svg_()).tag.endswith("svg")


def test_report_has_the_cells_of_the_cli(service: Path, tmp_path: Path) -> None:
    result = netsplit.report(service, set={"nodes.app.replicas": 1}, fixes=0)
    printed = cli("report", service, "--set=nodes.app.replicas=1", "--fixes=0", "--fail-on-harm", "--json").stdout
    assert result == json.loads(printed)
    baseline = tmp_path / "baseline.json"
    baseline.write_text(json.dumps(result))
    assert netsplit.report(service, set={"nodes.app.replicas": 1}, fixes=0, baseline=baseline).passed
    assert result.to_polars()["weakness"][0] == "single-point-of-failure"
    assert not result.passed
    assert netsplit.report(service, fixes=0, fail_on_harm=["slow-dependency", "bottleneck"]).passed is False
    assert netsplit.report(service, fixes=0, fail_on_harm="bottleneck").passed
    assert netsplit.report(service, fixes=0, fail_on_harm=False).passed


def test_report_and_lint_name_the_assumptions_of_an_imported_model() -> None:
    imported = netsplit.model(ROOT / "static/examples/chain.otlp.jsonl.gz")
    with pytest.warns(netsplit.NetsplitWarning) as caught:
        result = netsplit.report(imported, set={"duration": "10s"}, fixes=0)
    assert any("SLOs are assumed" in str(warning.message) for warning in caught)
    assert "capacity" in result["load"]["untested"]
    rules = {row["rule"] for row in netsplit.lint(imported, seeds=0)}
    assert "assumption" in rules
    assert "no-timeout" not in rules


def test_lint_has_the_advice_of_the_cli(service: Path) -> None:
    expected = json.loads(cli("lint", service, "--set=nodes.app.replicas=1", "--seeds=2", "--all", "--json").stdout)
    assert expected
    assert netsplit.lint(service, set={"nodes.app.replicas": 1}, seeds=2, all=True) == expected


def test_check_takes_a_file_or_events() -> None:
    file = ROOT / "cli/tests/terminal/run/snapshot/stale-read.jsonl"
    events = [json.loads(line) for line in file.read_text().splitlines()]
    assert netsplit.check(file) == json.loads(cli("check", file, "--json").stdout)
    assert netsplit.check(events)["holds"] == netsplit.check(file)["holds"]
    assert not netsplit.check(events).passed
    assert netsplit.check(events, consistency="sequential").passed


def test_model_returns_a_scenario_and_its_report() -> None:
    file = ROOT / "tests/fuzz/seeds/traces/jaeger.json"
    expected, built = cli("model", file, "--json"), netsplit.model(file)
    assert built == json.loads(expected.stdout) == netsplit.model(json.loads(file.read_text()))
    assert built.report == json.loads(expected.stderr)
    assert netsplit.run(built)["events"] > 0
    assert built._repr_svg_()


def test_errors_have_the_messages_of_the_cli(service: Path) -> None:
    broken = service.with_name("broken.json")
    broken.write_text(service.read_text().replace('"replicas": 2', '"replicas": -2'))
    cases: list[tuple[object, dict[str, Any], list[str]]] = [
        (broken, {}, []),
        ("no-such-lab", {}, []),
        ("start", {"seed": -1}, ["--seed=-1"]),
        ("start", {"set": {"rat": "1/s"}}, ["--set=rat=1/s"]),
        ("--help", {}, []),
    ]
    for source, options, flags in cases:
        with pytest.raises(netsplit.InputError) as error:
            netsplit.run(str(source), **options)
        assert f"{error.value}\n" == cli("run", *flags, "--", source).stderr


def test_threads_do_not_share_limits_or_output() -> None:
    def simulate(seed: int) -> tuple[int, bool]:
        result = netsplit.run(SERVICE, seed=seed, max_events=10 if seed % 2 else None)
        return result["seed"], result["truncated"] is not None

    with ThreadPoolExecutor(8) as pool:
        assert list(pool.map(simulate, range(32))) == [(seed, seed % 2 == 1) for seed in range(32)]


def test_notes_are_warnings_and_nothing_is_printed(capfd: pytest.CaptureFixture[str]) -> None:
    with pytest.warns(netsplit.NetsplitWarning, match="Inconclusive: 4 of 4 runs"):
        netsplit.compare(SERVICE, SERVICE, seeds=2, max_events=10)
    assert tuple(capfd.readouterr()) == ("", "")


@pytest.fixture
def sigint_raises() -> Iterator[None]:
    """Install the default handler, because a shell starts background jobs with SIGINT ignored."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, before)


@pytest.mark.usefixtures("sigint_raises")
def test_ctrl_c_from_another_thread_stops_a_command() -> None:
    """The timer can fire only if the GIL is released. Uninterrupted, the comparison takes minutes."""
    threading.Timer(0.2, signal.raise_signal, [signal.SIGINT]).start()
    with pytest.raises(KeyboardInterrupt):
        netsplit.compare(ENDLESS, ENDLESS, seeds=10_000, jobs=1)
    for _ in range(300):
        before = time.process_time()
        time.sleep(0.1)
        if time.process_time() - before < 0.002:
            return
    pytest.fail("the comparison continues in the background")


def test_results_load_into_data_frames() -> None:
    result, compared = netsplit.run(SERVICE), netsplit.compare(SERVICE, SERVICE, seeds=2)
    for convert in ["to_pandas", "to_polars"]:
        assert getattr(result, convert)()["p99"][0] == result["summary"]["p99"]
        assert "app" in list(getattr(result, convert)("nodes")["node"])
        assert getattr(result, convert)("routes")["outcomes.success"][0] > 0
        assert set(getattr(compared, convert)()["difference.mean"]) == {0}


def test_a_run_draws_itself() -> None:
    result = netsplit.run(SERVICE)
    assert "app" in "".join(ElementTree.fromstring(result._repr_svg_() or "").itertext())
    crash = {"fault": "crash", "target": "app/1", "at": "2s", "lasts": "2s"}
    crashed = netsplit.run({**SERVICE, "faults": [crash]})
    assert crashed.diagram(at=0) != crashed.diagram(at=3)
    with pytest.raises(netsplit.InputError, match="expected 0 to 5 seconds, found 6"):
        result.diagram(at=6)
    with pytest.raises(netsplit.InputError, match='found "raft"'):
        result.diagram(figure="raft")


def test_every_keyword_is_accepted(tmp_path: Path) -> None:
    """Each function is called with all its keywords, so a flag that its command lacks raises `InputError`."""
    shared: dict[str, Any] = {
        "set": {"duration": "2s"},
        "seed": 2,
        "seeds": 2,
        "jobs": 1,
        "max_memory": "500MB",
        "max_events": 1_000_000,
    }
    over = {"nodes.app.replicas": "1,2"}
    baseline = tmp_path / "weak-points.json"
    baseline.write_text(json.dumps(netsplit.report(SERVICE, set=shared["set"], fixes=0)))
    history = {"model": "cas-register", "consistency": "linearizable", "initial": 0, "nil": "unknown", "keys": "field"}
    calls: dict[str, tuple[list[Any], dict[str, Any]]] = {
        "run": ([SERVICE], {"sample": 2, "diagnosis": True, "max_seconds": 60}),
        "compare": ([SERVICE], {"with_": {"nodes.app.replicas": 3}}),
        "optimize": ([SERVICE, over], {"confirm": 2, "pass_rate": "90%", "minimize": "cost", "latency": "p99"}),
        "report": (
            [SERVICE],
            {
                "fixes": 0,
                "fail_on_harm": ["zone"],
                "base": "https://example.org/",
                "baseline": baseline,
                "verbose": True,
            },
        ),
        "lint": ([SERVICE], {"all": True}),
        "check": (
            [ROOT / "cli/tests/terminal/run/snapshot/stale-read.jsonl"],
            history | {"failed_cas": "no-effect", "read_value": "value", "max_steps": 1000},
        ),
        "model": ([ROOT / "tests/fuzz/seeds/traces/jaeger.json"], {"sampling": "50%"}),
        "sweep": (
            [SERVICE, over],
            {"metrics": ["p99"], "executor": None, "output": tmp_path / "rows", "progress": False, "batch_size": 2},
        ),
    }
    assert calls.keys() == {name for name in netsplit.__all__ if inspect.isfunction(getattr(netsplit, name))}
    for name, (arguments, own) in calls.items():
        function = getattr(netsplit, name)
        parameters = inspect.signature(function).parameters.values()
        keywords = {one.name: (shared | own)[one.name] for one in parameters if one.kind is one.KEYWORD_ONLY}
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", netsplit.NetsplitWarning)
            assert function(*arguments, **keywords), name
