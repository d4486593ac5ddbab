"""What of a withdrawal's destination reaches the chain: a vault's checked address, or else an encrypted text."""

from collections.abc import Sequence

from ._account_actions import Withdraw
from ._actions import Action
from ._custodian import Custodian
from ._destination_cipher import DestinationCipher
from ._destinations import is_vault, require_checksum
from ._errors import InvalidInput, NotSent, ProofError, ReadError
from ._key import Key
from ._session import Session


class CheckedWithdraw(Withdraw):
    """One that `novation.vault` has compared with the vault on Ethereum, which this package cannot read."""


class Withdrawals:
    """Those that one key signs. Both methods take actions whose fields have been checked."""

    def __init__(self, client: Session, key: Key) -> None:
        self._client: Session = client
        self._key: Key = key
        self._custodian: Custodian = Custodian(client._fetch)

    async def prepare(self, actions: Sequence[Action]) -> None:
        """Reads what `complete` needs. A source that the network has added since the connection may be a vault.

        It may also have succeeded the vault that was the only source, which must then no longer be the default.
        """
        requests = [action for action in actions if isinstance(action, Withdraw)]
        known = max(1, len(self._client._pool.sources))
        try:
            defaults_to_vault = any(request.source is None and self._vault(request) for request in requests)
            if defaults_to_vault or any((request.source or 0) >= known for request in requests):
                await self._client._read_sources()
            if any(map(self._is_encrypted, requests)):
                await self.read_custodian()
        except ReadError as error:
            raise NotSent(str(error), error.code) from None
        except ProofError as error:
            raise NotSent(f"the custodian's key is not proven: {error}", "unproven") from None

    async def read_custodian(self) -> str:
        return await self._custodian.read(self._client.chain_id, await self._client._pin.required_verifier())

    def complete(
        self, actions: Sequence[Action], encoded: Sequence[bytes], client_id: int | None, *, is_strict: bool
    ) -> list[bytes]:
        """The encoded actions, with each withdrawal as it may reach the chain."""
        return [
            self._complete(action, data, client_id, is_strict) if isinstance(action, Withdraw) else data
            for action, data in zip(actions, encoded, strict=True)
        ]

    def _complete(self, request: Withdraw, plain: bytes, client_id: int | None, is_strict: bool) -> bytes:
        sources = self._client._pool.sources
        if request.source is None and len(sources) > 1:
            choices = ", ".join(f"{index} for {name}" for index, name in enumerate(sources))
            raise InvalidInput(f"the network has several custody sources, so give source: {choices}")
        if vault := self._vault(request):
            require_checksum(request.destination, f"the destination of a withdrawal from {vault}")
            if is_strict and not isinstance(request, CheckedWithdraw):
                raise InvalidInput(
                    f"a withdrawal that the vault of {vault} does not pay is stuck until its payment period ends: "
                    "use withdraw of novation.vault.Vault, which asks the vault first, or set trader.strict = False"
                )
        if not self._is_encrypted(request):
            return plain
        if (custodian := self._custodian.recent_key) is None:
            raise InvalidInput("encrypting a destination needs the custodian's key: call read_custodian before sign")
        cipher = DestinationCipher(custodian, self._key, client_id)
        return request._encode_to(cipher.encrypt(request.destination, request.amount))

    def _is_encrypted(self, request: Withdraw) -> bool:
        return not request.public and self._vault(request) is None

    def _vault(self, request: Withdraw) -> str | None:
        """The name of its source, if that is a vault."""
        sources, index = self._client._pool.sources, request.source or 0
        return sources[index] if index < len(sources) and is_vault(sources[index]) else None
