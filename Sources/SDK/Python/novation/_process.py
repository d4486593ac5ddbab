"""State that two processes must not share, such as connections with their TLS sessions and locks."""

import os
from collections.abc import Callable
from typing import Any, Generic, TypeVar, cast
from weakref import WeakSet

T = TypeVar("T")


class ProcessLocal(Generic[T]):
    """A value that only the process that made it sees. A forked child and an unpickled copy start without one."""

    def __init__(self) -> None:
        self._by_process: dict[int, T] = {}
        _LIVE.add(self)

    def __reduce__(self) -> tuple[object, ...]:
        return ProcessLocal, ()

    def get(self) -> T | None:
        return self._by_process.get(os.getpid())

    def set(self, value: T) -> None:
        self._by_process[os.getpid()] = value

    def pop(self) -> T | None:
        return self._by_process.pop(os.getpid(), None)

    def get_or_make(self, make: Callable[[], T]) -> T:
        """Racing threads get the same value. There is no lock, because a child could inherit it held."""
        value = self.get()
        return self._by_process.setdefault(os.getpid(), make()) if value is None else value


class cached_property(Generic[T]):
    """Up to Python 3.11, that of functools takes one lock for all instances, which a child could inherit held."""

    def __init__(self, compute: Callable[[Any], T]) -> None:
        self._compute: Callable[[Any], T] = compute
        self.__doc__ = compute.__doc__

    def __get__(self, instance: object, owner: type) -> T:
        if instance is None:
            return cast(T, self)
        value = instance.__dict__[self._compute.__name__] = self._compute(instance)
        return value


_LIVE: WeakSet[ProcessLocal[Any]] = WeakSet()
# Kept from the garbage collector: a finalizer could shut the parent's socket down, or wait for a lock forever.
_INHERITED: set[ProcessLocal[Any]] = set()

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=lambda: _INHERITED.update(_LIVE))
