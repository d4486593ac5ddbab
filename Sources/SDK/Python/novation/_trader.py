"""Signs and submits the transactions of one account."""

import itertools
import secrets
import time
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import TypeVar

from ._actions import Action, CreateCombo, MassQuote, Place, Side, encode_actions
from ._address import account_bytes
from ._calls import Asynchronous, Blocking, finished, operation, run_blocking
from ._client import AsyncClient, Client
from ._documents import Document, Receipt
from ._earlier_versions import completed_for_network, suited_to_network
from ._errors import InvalidInput, NotSent, ProofError, ReadError
from ._exit_defaults import require_stated_exits, with_exit_defaults
from ._guard import PriceGuard
from ._interchain_actions import require_claimable_locks
from ._kept_protections import with_kept_protections, with_stated_protections
from ._key import Key
from ._limits import orders_in
from ._outcomes import Rejected, Unknown
from ._process import ProcessLocal
from ._queries import Queries
from ._quote_form import QuoteForm
from ._rfq import FirmQuote, read_quote, sign_quote
from ._sealing import padded_body, random_scalar, sealed_action
from ._spread import Spread
from ._transaction import Header, Transaction
from ._unfilled import report_unfilled
from ._wire import Amount, duration
from ._withdrawals import Withdrawals

T = TypeVar("T")

_LIFETIME_SECONDS: int = 30
# This limits how long a node can hold an envelope back and still have it executed.
_SEALED_LIFETIME_SECONDS: int = 5
# SEAL-2: later, a node could pass off an abandoned batch, which may have been read, as a change of key.
_RESEALING_SECONDS: int = 8

_NONCE_COUNTER: ProcessLocal[Iterator[int]] = ProcessLocal()


class Trading:
    """What `Trader` and `AsyncTrader` share."""

    def __init__(self, client: Queries, key: Key, account: str | None = None) -> None:
        if not isinstance(key, Key):
            raise InvalidInput("key must be a Key: use Key.load for a key file")
        self._client: Queries = client
        self._key: Key = key
        self._withdrawals: Withdrawals = Withdrawals(client, key)
        self.account: str = key.public if account is None else account_bytes(account, "account").hex()
        # Whether what looks like a mistake raises `InvalidInput`. False skips those checks.
        self.strict: bool = True

    @operation
    async def submit(
        self,
        *actions: Action,
        sealed: bool = False,
        proof: bool | None = None,
        best_effort: bool = False,
        client_id: int | None = None,
        lifetime: float | None = None,
        allow_far_price: bool = False,
    ) -> Receipt:
        """Signs once, and sends the same bytes until they have a final receipt or the client's timeout passes.

        Raises `Rejected`, `NotSent` or `Unknown` unless the transaction executed.

        sealed: encrypts the actions until their place in the chain is fixed. It never falls back to plain text.
        proof: waits for the receipt's proof, and verifies it. That is the default for a URL. A socket's proof is
            verified only if the client has a group key.
        best_effort: a rejected action does not undo the others.
        client_id: for three minutes, at most one of the account's transactions with this ID executes. The
            prices of a repetition are not checked again, so that it gets the first receipt.
        lifetime: the seconds after which it can no longer execute: 30, or 5 if it is sealed.
        allow_far_price: sends a price that is far from the mark, which otherwise raises `InvalidInput`.
        """
        entered = actions
        actions = await self._with_combos(actions, sealed=sealed)
        if sealed:
            require_stated_exits(actions, "a sealed order must not read the account")
        else:
            actions = await with_kept_protections(actions, self._client, self.account)
        actions = tuple(await with_exit_defaults(actions, self._client, self.account))
        completed = await completed_for_network(actions, self._client, self.account, sealed=sealed)
        encoded = encode_actions(completed, self._client._names)
        if self.strict:
            require_claimable_locks(actions)
        await self._withdrawals.prepare(actions)
        encoded = self._withdrawals.complete(actions, encoded, client_id, is_strict=self.strict)
        if self._needs_check(client_id, allow_far_price):
            guard = self._guard(client_id)
            try:
                await guard.check(actions, sealed=sealed)
            except InvalidInput:
                guard.refuse_as_entered(entered)
                raise
        if sealed:
            # Every envelope of this call carries the ID, so at most one executes. JSON readers see 53 bits exactly.
            client_id = secrets.randbits(53) if client_id is None else client_id
            seal = partial(self._seal, padded_body(encoded), best_effort, client_id, lifetime)
            receipt = await self._submit_sealed(seal, proof)
        else:
            header = self._header(best_effort, client_id, _LIFETIME_SECONDS if lifetime is None else lifetime)
            receipt = await self._client._sender.send(header.sign(encoded), proof=proof, is_new=True)
        # The sides of a mass quote are replaced, and not amended.
        if not all(isinstance(action, MassQuote) for action in actions):
            has_reduce_only = any(order.reduce_only for order in orders_in(actions))
            self._client._market.note_orders(self.account, receipt.document, may_be_reduce_only=has_reduce_only)
        report_unfilled(actions, receipt)
        return receipt

    @operation
    async def read_marks(self) -> None:
        """Reads all marks, and the account's orders.

        The `sign` and `firm_quote` of an `AsyncTrader` cannot read, so they need marks of the last two minutes.
        """
        await self._guard().read_all_marks()

    @operation
    async def read_custodian(self) -> str:
        """The key to which a withdrawal's destination is encrypted. `AsyncTrader.sign` needs one of the last minute."""
        return await self._withdrawals.read_custodian()

    def sign(
        self,
        *actions: Action,
        best_effort: bool = False,
        client_id: int | None = None,
        lifetime: float | None = None,
        allow_far_price: bool = False,
    ) -> Transaction:
        """Signs without sending. Store the `data` before `Client.send`, to learn the outcome after a crash.

        An `AsyncTrader` cannot read here. It signs for the protocol version that its client last saw, its triggers
        must state `reduce_only`, and a `Protect` that omits something must follow an `Unprotect`.
        """
        self._require_connection()
        is_blocking = isinstance(self, Blocking)
        if is_blocking:
            actions = tuple(run_blocking(with_exit_defaults(actions, self._client, self.account)))
            actions = run_blocking(with_kept_protections(actions, self._client, self.account))
            completed = run_blocking(completed_for_network(actions, self._client, self.account, sealed=False))
        else:
            require_stated_exits(actions, "AsyncTrader.sign cannot read the account")
            actions = with_stated_protections(actions, self._client._names, "AsyncTrader.sign cannot read the account")
            completed = suited_to_network(actions, self._client)
        encoded = encode_actions(completed, self._client._names)
        if self.strict:
            require_claimable_locks(actions)
        if is_blocking:
            run_blocking(self._withdrawals.prepare(actions))
        encoded = self._withdrawals.complete(actions, encoded, client_id, is_strict=self.strict)
        if self._needs_check(client_id, allow_far_price):
            if is_blocking:
                run_blocking(self._guard(client_id).check(actions))
            else:
                self._guard(client_id).check_from_memory(actions)
        return self._header(best_effort, client_id, _LIFETIME_SECONDS if lifetime is None else lifetime).sign(encoded)

    @operation
    async def combo(self, legs: Mapping[str, int]) -> str:
        """The name of the combo with these ratios by instrument. If there is none, a plain transaction creates it.

        Legs that the network would reverse or divide are refused, because the name would stand for something else.
        `Place.spread` trades those. If the client has a group key, the combo's legs are verified.
        """
        names = self._client._names
        spread = Spread(legs, names)
        spread.require_as_listed()

        def find(page: Document) -> str | None:
            for combo in page["combos"]:
                if {leg["instrument"]: leg["ratio"] for leg in combo["legs"]} == spread.listed_legs:
                    return names.name(names.resolve(combo["name"]))
            return None

        name = await self._client._read("/v1/combos", {}, find)
        if name is None:
            try:
                await finished(self.submit(CreateCombo(legs)))
            except Rejected as rejection:
                if rejection.code != "alreadyListed":
                    raise
            name = await self._client._read("/v1/combos", {}, find)
        if name is None:
            raise ReadError("the combo was created, but the node does not list it", "notFound")
        await self._client._check_combo(name, spread.listed_ratios)
        return name

    async def _perform(self, call: Callable[[], Awaitable[T]]) -> T:
        return await self._client._perform(call)

    def firm_quote(
        self,
        taker: str,
        legs: str | Mapping[str, int],
        side: Side,
        quantity: Amount,
        price: Amount,
        *,
        lifetime: float = 30,
        allow_far_price: bool = False,
    ) -> FirmQuote:
        """Signs an offer of one instrument, or of legs by ratio as in `Place.spread`.

        It cannot be withdrawn for `lifetime` seconds. Terms that the network would refuse the taker are not signed.
        """
        header, ratios = self._header(False, None, lifetime), {legs: 1} if isinstance(legs, str) else legs
        quote = sign_quote(header, self._client._names, taker, ratios, side, quantity, price)
        if self.strict and isinstance(self, Blocking):
            run_blocking(QuoteForm(quote, self._client).check())
        elif self.strict:
            QuoteForm(quote, self._client).check_from_memory()
        if self._needs_check(None, allow_far_price):
            if isinstance(self, Blocking):
                run_blocking(self._guard().check_quote(quote))
            else:
                self._guard().check_quote_from_memory(quote)
        return quote

    @operation
    async def read_quote(self, text: str | bytes) -> FirmQuote:
        """Checks the signature of a firm quote's `text`. Whether its maker can honour it shows only in `Negotiate`."""
        return read_quote(text, self._client.chain_id, self._client._names)

    def _needs_check(self, client_id: int | None, allow_far_price: bool) -> bool:
        """The first attempt of a repetition may have executed and emptied the book, and the caller must learn that."""
        return self.strict and not allow_far_price and not self._client._signed_ids.has(self.account, client_id)

    def _guard(self, client_id: int | None = None) -> PriceGuard:
        return PriceGuard(self._client, self.account, self._key, client_id)

    async def _with_combos(self, actions: Sequence[Action], *, sealed: bool) -> tuple[Action, ...]:
        """Moves each `Place.spread` into its combo, which is created if it is missing."""
        completed = list(actions)
        for index, action in enumerate(actions):
            if not isinstance(action, Place) or action._legs is None:
                continue
            spread = Spread(action._legs, self._client._names)
            order = action._turned(spread)
            # Its other fields are checked before a combo is created.
            encode_actions([replace(order, instrument=next(iter(spread.listed_legs)))], self._client._names)
            if sealed:
                raise InvalidInput(
                    "a sealed order needs its combo's name, because looking for its legs would give it away: "
                    f"{order.side} {order.quantity} of trader.combo({spread.listed_legs}) at {order.price}"
                )
            try:
                completed[index] = replace(order, instrument=await finished(self.combo(spread.listed_legs)))
            except (ReadError, ProofError, Unknown) as error:
                code = error.code if isinstance(error, ReadError) else "unproven"
                raise NotSent(f"no order was sent, because its combo is not confirmed: {error}", code) from None
        return tuple(completed)

    def _require_connection(self) -> None:
        if not self._client._is_connected:
            raise InvalidInput("signing needs a connected client: use `async with client` or `await client` first")

    def _header(self, best_effort: bool, client_id: int | None, lifetime: float) -> Header:
        self._require_connection()
        lifetime = duration(lifetime, "lifetime")
        # A nonce is valid for 180 s.
        if not 0 < lifetime <= 180:
            raise InvalidInput("lifetime must be more than 0 and at most 180 seconds")
        self._client._signed_ids.add(self.account, client_id)
        now = time.time_ns()
        return Header(
            chain=bytes.fromhex(self._client.chain_id),
            key=self._key,
            account=bytes.fromhex(self.account),
            nonce=_nonce(now),
            expiry=now + int(lifetime * 10**9),
            client_id=client_id,
            best_effort=best_effort,
        )

    def _seal(self, body: bytes, best_effort: bool, client_id: int, lifetime: float | None, key: bytes) -> Transaction:
        header = self._header(best_effort, client_id, _SEALED_LIFETIME_SECONDS if lifetime is None else lifetime)
        return header.sign([sealed_action(body, key, header.label(key), random_scalar(), random_scalar())])

    async def _submit_sealed(self, seal: Callable[[bytes], Transaction], proof: bool | None) -> Receipt:
        """SEAL-2: if the sealing key changes, seals again, but only to another proven key and only for a short time."""
        key: bytes | None
        try:
            key = await finished(self._client._sealing_key([], time.monotonic() + self._client._pool.timeout))
        except ReadError as error:
            raise NotSent(str(error), error.code) from None
        except ProofError as error:
            raise NotSent(f"the sealing key is not proven: {error}", "unproven") from None
        if key is None:
            raise NotSent("the validators have not finished generating a sealing key", "sealingUnavailable")
        used: list[bytes] = []
        deadline = time.monotonic() + _RESEALING_SECONDS
        while True:
            envelope = seal(key)
            try:
                return await self._client._sender.send(envelope, proof=proof, is_new=True)
            except Rejected as rejection:
                is_key_stale = rejection.code in ("sealKeyChanged", "sealingUnavailable")
                if not is_key_stale or rejection.receipt.envelope == "abandoned":
                    raise
                used.append(key)
                with suppress(ReadError, ProofError):
                    key = await finished(self._client._sealing_key(used, deadline))
                if key is None:
                    raise Unknown("the node refused the sealing key, but proves no other", envelope) from None
                if key in used or time.monotonic() >= deadline:
                    raise


class Trader(Trading, Blocking):
    """Acts for the key's main account, or for `account`: a sub-account, or an account that has delegated to the key.

    It keeps no state, so threads and programs can trade for one account without coordination.
    It refuses a price that looks mistyped.
    """

    def __init__(self, client: Client, key: Key, account: str | None = None) -> None:
        if isinstance(client, AsyncClient):
            raise InvalidInput("an AsyncClient needs an AsyncTrader")
        super().__init__(client, key, account)


class AsyncTrader(Trading, Asynchronous):
    """`Trader` for asyncio. Concurrent transactions execute in any order.

    A transaction may still execute after its `submit` was cancelled. To be able to learn its outcome, use `sign`
    and `AsyncClient.send`, or a client ID.
    """

    def __init__(self, client: AsyncClient, key: Key, account: str | None = None) -> None:
        if isinstance(client, Client):
            raise InvalidInput("a Client would block the event loop: give an AsyncClient")
        super().__init__(client, key, account)


def _nonce(now: int) -> int:
    """The millisecond and 20 more bits. They are random between processes, and an odd step repeats none within one."""
    counter = _NONCE_COUNTER.get_or_make(lambda: itertools.count(secrets.randbits(20), secrets.randbits(20) | 1))
    return now // 10**6 << 20 | next(counter) % 2**20
