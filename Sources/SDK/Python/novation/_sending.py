"""Sends a transaction until its outcome is known. ANSWER-3 of docs/spec/protocol/bounds.md: it is never guessed."""

from ._documents import Receipt, parse
from ._errors import NotSent, ProofError, ReadError, malformed_as
from ._explanations import log_stop_warnings
from ._failover import Attempts, Pool
from ._node import Failure, Node
from ._outcomes import Rejected, Unknown
from ._pin import Pin
from ._proven_receipts import answered, may_be_of_copy
from ._request import Request
from ._transaction import Transaction
from ._trees import require
from ._trusted_key import RetiredKey

# By their definition the request was not carried out. Proxies also give 403, 404 and 405 in place of a lost reply.
_TURNED_AWAY: frozenset[int] = frozenset({301, 307, 308, 401, 407, 413, 429})


class Sender:
    """If the pin has a key, a receipt that needs its proof counts only if that holds."""

    def __init__(self, pool: Pool, pin: Pin) -> None:
        self._pool: Pool = pool
        self._pin: Pin = pin

    async def send(self, transaction: Transaction, *, proof: bool | None, is_new: bool) -> Receipt:
        """`is_new`: nobody else has had these bytes, so only this call's attempts can execute them."""
        # Whoever asks for the proof may pass it on, so it keeps the successions that this client knows.
        whole = proof is True
        try:
            proof = await self._pin.needs_proof(proof)
        except ReadError as error:
            raise (NotSent(str(error), error.code) if is_new else Unknown(str(error), transaction)) from None
        attempts = Attempts(self._pool)
        may_execute = not is_new
        async for node in attempts:
            try:
                receipt = await self._attempt(node, transaction, proof, whole, attempts.patience)
                is_doubtful = may_execute and may_be_of_copy(receipt)
                if is_doubtful and receipt.document["error"].get("neverExecutes") != transaction.hash:
                    message = f"{node.name}: a copy was rejected as {receipt.rejection}"
                    raise Failure(message, "unknown", is_temporary=False)
            except Failure as failure:
                may_execute = may_execute or not _is_refusal(failure)
                if _is_from_node(failure):
                    is_settled = failure.error.get("neverExecutes") == transaction.hash
                    if is_settled or not (may_execute or failure.is_temporary):
                        raise NotSent(failure.message, failure.code) from None
                    # A node that is only behind will be able to tell.
                    failure.is_temporary = failure.is_temporary or failure.code == "expired"
                attempts.failed(node, failure)
                continue
            if receipt.duplicate_of and transaction.is_sealed:
                raise Unknown("it has used the client ID, and may have executed", transaction, receipt.duplicate_of)
            if receipt.rejection is not None:
                raise Rejected(receipt)
            log_stop_warnings(receipt.document)
            return receipt
        last = attempts.last_failure
        raise Unknown(last.message, transaction) if may_execute else NotSent(last.message, last.code)

    async def _attempt(self, node: Node, transaction: Transaction, proof: bool, whole: bool, seconds: int) -> Receipt:
        await self._pool.check_chain(node, seconds + 1)
        query = {"wait": "proven" if proof else "final", "timeout": str(seconds)}
        request = Request("/v1/transactions", query, transaction.data)
        try:
            request = self._pin.shortened(request) if proof and not whole else request
        except ProofError as error:
            raise Failure(str(error), "badFile", is_temporary=False, is_unsent=True) from None
        # The node should be the one to say that time is up: it knows more than a closed connection does.
        body = await node.fetch(request, seconds + 1)
        try:
            with malformed_as(ReadError, "the receipt"):
                receipt = Receipt.read(parse(body))
                # Only a repeated client ID is answered with the receipt of another transaction.
                is_own = receipt.transaction == transaction.hash
                may_repeat = transaction.has_client_id and not transaction.is_sealed
                require(is_own or may_repeat, "this is the receipt of another transaction")
                if proof and not receipt.document.get("proof"):
                    raise Failure(f"{node.name}: the receipt has no proof yet", "notCertified", is_temporary=True)
                if proof and self._pin.verifier:
                    return answered(receipt, transaction, self._pin.verifier)
                return receipt
        except RetiredKey as error:
            # The same bytes execute at most once, and get their receipt again under the node's present key.
            raise Failure(f"{node.name}: {error}", "badResponse", is_temporary=True) from None
        except (ReadError, ProofError) as error:
            raise Failure(f"{node.name}: {error}", "badResponse", is_temporary=False) from None


def _is_refusal(failure: Failure) -> bool:
    """Whether this attempt certainly does not execute the transaction."""
    if failure.hint is None:
        return failure.is_unsent or failure.status in _TURNED_AWAY
    return _is_from_node(failure) or (failure.status == 503 and failure.code in ("noLane", "noQuorum"))


def _is_from_node(failure: Failure) -> bool:
    """Whether it is a node's own 4xx."""
    return failure.hint is not None and 400 <= failure.status < 500
