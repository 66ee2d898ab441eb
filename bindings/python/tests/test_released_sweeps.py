"""Sweep output of earlier releases, in `released/`. Never change those files."""

import json
import shutil
from pathlib import Path
from typing import Any

import pytest

import netsplit
from conftest import parsed
from netsplit import _native

RELEASED = Path(__file__).parent / "released"


def sweep(output: Path) -> list[dict[str, Any]]:
    return netsplit.sweep(RELEASED / "service.json", {"nodes.app.replicas": "1..2"}, seeds=2, output=output)


@pytest.mark.parametrize("released", sorted(RELEASED.glob("*.jsonl")), ids=lambda path: path.stem)
def test_a_released_sweep_resumes_only_on_its_engine(
    released: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    output, torn = tmp_path / "rows.jsonl", released.read_bytes()[:-5]
    output.write_bytes(torn)
    manifest = tmp_path / "rows.jsonl.meta"
    shutil.copy(released.with_suffix(".jsonl.meta"), manifest)
    _, version, _, _, engine = json.loads(manifest.read_text())["version"].split()

    monkeypatch.setattr(_native, "ENGINE", "0")
    with pytest.raises(netsplit.InputError, match=f"found netsplit {version} with engine {engine}"):
        sweep(output)
    assert output.read_bytes() == torn

    monkeypatch.setattr(_native, "VERSION", version)
    monkeypatch.setattr(_native, "ENGINE", engine)
    rows, expected = sweep(output), parsed(released.read_text())
    assert rows[:-1] == expected[:-1]
    assert all(type(rows[-1][name]) is type(value) for name, value in expected[-1].items())
    assert rows == parsed(output.read_text())
