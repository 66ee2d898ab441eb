"""Translates Python arguments to a command line, and runs it in this process."""

import json
import os
import warnings
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, TypeAlias

from . import _native

Source: TypeAlias = str | os.PathLike[str] | Mapping[str, Any]
"""A lab id, a path, a link, a text of several lines, or the contents of a JSON file."""

Records: TypeAlias = Sequence[Mapping[str, Any]]
Settings: TypeAlias = Mapping[str, object]
Grid: TypeAlias = Mapping[str, str | Iterable[object]]


class NetsplitWarning(UserWarning):
    """A note that the CLI prints on standard error, such as the reason for an inconclusive result."""


def invoke(command: str, sources: Iterable[Source | Records | bytes], **flags: object) -> _native.Captured:
    """Run a command. A flag that is `None` is omitted, and a list repeats its flag."""
    words, inputs = [command], []
    for name, value in flags.items():
        flag = "--" + name.replace("_", "-")
        if isinstance(value, list):
            words += [f"{flag}={item}" for item in value]
        elif value is not None:
            words.append(flag if value is True else f"{flag}={value}")
    words.append("--")
    for source in sources:
        if isinstance(source, str) and "\n" in source:
            words.append("-")
            inputs.append(source.encode())
        elif isinstance(source, str):
            words.append(source)
        elif isinstance(source, os.PathLike):
            # A path without a suffix could be mistaken for a lab id.
            path = Path(source)
            words.append(str(path if path.suffix else path.absolute()))
        else:
            words.append("-")
            inputs.append(source if isinstance(source, bytes) else _json(source, indent=2).encode())
    return _native.invoke(words, inputs)


def warn(notes: Iterable[str]) -> None:
    """Issue a warning for each note, attributed to the caller of the public function."""
    for note in notes:
        warnings.warn(note, NetsplitWarning, stacklevel=3)


def settings(values: Settings | None) -> list[str]:
    """Return the values of `--set` or `--with`."""
    return [f"{name}={text(value)}" for name, value in _items({} if values is None else values)]


def grid(over: Grid) -> list[str]:
    """Return the values of `--over`. A string has the CLI's syntax for lists and ranges."""
    return [f"{name}={_values(name, values)}" for name, values in _items(over)]


def text(value: object) -> str:
    """Return a value as it is typed on the command line."""
    return value if isinstance(value, str) else _json(value)


def _items(values: Mapping[str, Any]) -> Iterable[tuple[str, Any]]:
    if not isinstance(values, Mapping):
        raise _native.InputError(f"expected a dict such as {{'rate': '400/s'}}, found {values!r}")
    return values.items()


def _values(name: str, values: str | Iterable[object]) -> str:
    if not isinstance(values, Iterable) or isinstance(values, str):
        return text(values)
    texts = [text(value) for value in values]
    if not texts:
        raise _native.InputError(f"{name}: expected one or more values, found none")
    if any("," in item or ".." in item for item in texts):
        texts = [json.dumps(item) for item in texts]
    return ",".join(texts)


def _json(value: object, indent: int | None = None) -> str:
    return json.dumps(value, indent=indent, ensure_ascii=False, default=_plain)


def _plain(value: Any) -> object:
    """Convert NumPy values and mappings, which `json` does not know."""
    if isinstance(value, Mapping):
        return dict(value)
    if hasattr(value, "tolist"):
        return value.tolist()
    raise _native.InputError(f"expected a JSON value, found {type(value).__name__}")
