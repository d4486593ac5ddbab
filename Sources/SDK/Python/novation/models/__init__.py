"""The results of queries, and the events of streams. docs/openapi.yaml describes their fields, in camel case."""

# ruff: noqa: F403
from ._answers import *
from ._events import *
from ._swaps import *
