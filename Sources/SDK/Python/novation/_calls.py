"""One definition of each call for blocking and asyncio programs.

Everything that waits is written once, as a coroutine. Those of a blocking client block in place and never suspend,
so they need no event loop. Shared code must therefore wait only through its nodes and its pool.
"""

import functools
import inspect
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar, cast, overload

P = ParamSpec("P")
T = TypeVar("T")


def run_blocking(coroutine: Coroutine[Any, Any, T]) -> T:
    try:
        coroutine.send(None)
    except StopIteration as end:
        return cast(T, end.value)
    coroutine.close()
    raise RuntimeError("a blocking call tried to use an event loop")


async def finished(call: Awaitable[T] | T) -> T:
    """The result of an operation, for shared code, which does not know which form it has called."""
    return cast(T, await call if inspect.isawaitable(call) else call)


class Operations(ABC):
    @abstractmethod
    async def _perform(self, call: Callable[[], Awaitable[T]]) -> T:
        """Every operation runs through this."""


class Blocking(Operations):
    """Turns the operations that a class inherits into plain methods."""

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        _install(cls, _blocking)


class Asynchronous(Operations):
    """Turns the operations that a class inherits into coroutine methods."""

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        _install(cls, _asynchronous)


class operation(Generic[P, T]):
    """Marks a method that exists in both forms. The overloads tell a type checker which one a class has."""

    def __init__(self, function: Callable[Concatenate[Any, P], Coroutine[Any, Any, T]]) -> None:
        self.function: Callable[..., Coroutine[Any, Any, T]] = function

    @overload
    def __get__(self, instance: None, owner: type) -> Callable[..., Any]: ...
    @overload
    def __get__(self, instance: Blocking, owner: type) -> Callable[P, T]: ...
    @overload
    def __get__(self, instance: Asynchronous, owner: type) -> Callable[P, Coroutine[Any, Any, T]]: ...
    @overload
    def __get__(self, instance: object, owner: type) -> Callable[P, Awaitable[T] | T]: ...
    def __get__(self, instance: object, owner: type) -> Any:
        return self.function.__get__(instance, owner)


def _install(cls: type, form: Callable[[Callable[..., Any]], Callable[..., Any]]) -> None:
    for name in dir(cls):
        if isinstance(member := inspect.getattr_static(cls, name, None), operation):
            method = functools.update_wrapper(form(member.function), member.function)
            # pickle finds a function by these.
            method.__module__, method.__qualname__ = cls.__module__, f"{cls.__qualname__}.{name}"
            setattr(cls, name, method)


def _blocking(function: Callable[..., Any]) -> Callable[..., Any]:
    def method(self: Blocking, /, *arguments: Any, **options: Any) -> Any:
        return run_blocking(self._perform(lambda: function(self, *arguments, **options)))

    return method


def _asynchronous(function: Callable[..., Any]) -> Callable[..., Any]:
    async def method(self: Asynchronous, /, *arguments: Any, **options: Any) -> Any:
        return await self._perform(lambda: function(self, *arguments, **options))

    return method
