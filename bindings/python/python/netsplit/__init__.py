"""Netsplit, a deterministic simulator of distributed systems.

Each function runs the CLI command of the same name in this process and returns its JSON. Keyword arguments are the
command's flags, and `None` selects the command's default.
"""

from ._commands import check, compare, lint, model, optimize, report, run
from ._invoke import NetsplitWarning, Source
from ._native import ENGINE, VERSION, Error, InputError, InternalError
from ._results import Check, Model, Optimization, Rows, Run, Svg, WeakPoints
from ._sweep import sweep
from ._workers import VersionError

__version__ = VERSION

__all__ = [
    "ENGINE",
    "Check",
    "Error",
    "InputError",
    "InternalError",
    "Model",
    "NetsplitWarning",
    "Optimization",
    "Rows",
    "Run",
    "Source",
    "Svg",
    "VersionError",
    "WeakPoints",
    "check",
    "compare",
    "lint",
    "model",
    "optimize",
    "report",
    "run",
    "sweep",
]
