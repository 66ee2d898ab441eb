"""Results: the CLI's JSON as dicts and lists, with conversions to data frames and pictures."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from . import _native

if TYPE_CHECKING:
    import pandas
    import polars


class Svg(str):
    """SVG text that a notebook displays as a picture."""

    def _repr_svg_(self) -> str:
        return str(self)


class Rows(list[dict[str, Any]]):
    """A table as a list of dicts. In a data frame, a nested field becomes a column such as `a.mean`."""

    def to_pandas(self) -> pandas.DataFrame:
        """Return a pandas data frame."""
        import pandas

        return pandas.DataFrame(self._flat())

    def to_polars(self) -> polars.DataFrame:
        """Return a polars data frame."""
        import polars

        # A metric may be null in any number of leading rows.
        return polars.DataFrame(self._flat(), infer_schema_length=None)

    def _flat(self) -> list[dict[str, Any]]:
        return [dict(_columns(row)) for row in self]


def _columns(row: Mapping[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    for name, value in row.items():
        if isinstance(value, dict):
            yield from _columns(value, f"{prefix}{name}.")
        else:
            yield prefix + name, value


class _Report(dict[str, Any]):
    """The JSON object that a command printed."""

    passed: bool
    """True if the CLI would exit with 0. An inconclusive result is not a pass."""

    def __init__(self, captured: _native.Captured) -> None:
        super().__init__(json.loads(captured.output))
        self.passed = captured.code == 0

    def to_pandas(self, field: str | None = None) -> pandas.DataFrame:
        """Return the main table, or the list or object in `field`, as a pandas data frame."""
        return self._rows(field).to_pandas()

    def to_polars(self, field: str | None = None) -> polars.DataFrame:
        """Return the main table, or the list or object in `field`, as a polars data frame."""
        return self._rows(field).to_polars()

    def _main_table(self) -> Any:
        return self

    def _rows(self, field: str | None) -> Rows:
        table = self._main_table() if field is None else self[field]
        return Rows(table if isinstance(table, list) else [table])


class _Drawable:
    """A result with a scenario, which a notebook displays as its architecture diagram."""

    def _run(self) -> tuple[str, int, int | None]:
        """Return the scenario as JSON, the seed and the sampling interval."""
        raise NotImplementedError

    def diagram(self, at: float | None = None, figure: str | None = None) -> Svg:
        """Simulate again, and draw the architecture or a figure such as `queue:app` at an instant in seconds."""
        return Svg(_native.draw(*self._run(), at, figure))

    def _repr_svg_(self) -> str | None:
        try:
            return str(self.diagram())
        except _native.InputError:
            return None  # The notebook then shows the text.


class Run(_Drawable, _Report):
    """The output of `netsplit run --json`. Its main table is one row with every metric."""

    def __init__(self, captured: _native.Captured, sample: int | None) -> None:
        super().__init__(captured)
        self._scenario, self._sample = captured.scenario, sample

    def _main_table(self) -> Any:
        return self["summary"]

    def _run(self) -> tuple[str, int, int | None]:
        return self._scenario, self["seed"], self._sample


class Check(_Report):
    """The output of `netsplit check --json`."""


class WeakPoints(_Report):
    """The output of `netsplit report --json`. Its main table has a row for each cell."""

    def _main_table(self) -> Any:
        return self["cells"]


class Optimization(_Report):
    """The output of `netsplit optimize --json`. Its main table has a row for each design."""

    chart: Svg
    """The cost and latency frontier, which a notebook displays."""

    def __init__(self, captured: _native.Captured, chart: Svg) -> None:
        super().__init__(captured)
        self.chart = chart

    def _repr_svg_(self) -> str:
        return str(self.chart)

    def _main_table(self) -> Any:
        return self["designs"]


class Model(_Drawable, dict[str, Any]):
    """The scenario that `netsplit model` built."""

    report: dict[str, Any]
    """The fit report, which compares the scenario with the traces."""

    def __init__(self, captured: _native.Captured) -> None:
        super().__init__(json.loads(captured.output))
        self.report = json.loads(captured.notes[-1])

    def _run(self) -> tuple[str, int, int | None]:
        return json.dumps(self), 1, None
