"""The results of queries, and the events of streams. docs/openapi.yaml describes their fields, in camel case."""

# ruff: noqa: F403
from .accounts import *
from .events import *
from .interchain import *
from .market import *
from .network import *
from .risk import *
