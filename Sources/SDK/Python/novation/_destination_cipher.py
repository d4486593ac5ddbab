"""CUSTODY-12: encrypts a withdrawal's destination, so that only the custodian learns a trader's bank account.

The chain gets a marker and a libsodium sealed box. The text is padded, so all destinations have the same size, and
every box has a one-time key of its own, so two withdrawals to one bank account look unrelated.
"""

from hashlib import blake2b

from nacl.exceptions import CryptoError
from nacl.public import Box, PrivateKey
from nacl.signing import VerifyKey

from ._errors import InvalidInput
from ._key import Key
from ._wire import Amount, digest, money, sized, tagged, unsigned

# A destination has 128 bytes, of which the marker takes one and the box 48.
_TEXT_BYTES_MAX: int = 79
# The marker and the padding. UTF-8 never has this byte, so no text can pass for either.
_MARK: bytes = b"\xff"
_DOMAIN: str = "novation/destination/v1"


class DestinationCipher:
    """For one transaction, which `signer` signs with this client ID."""

    def __init__(self, custodian: str, signer: Key, client_id: int | None) -> None:
        self._custodian: bytes = bytes.fromhex(custodian)
        self._signer: Key = signer
        self._client_id: int | None = client_id

    def encrypt(self, text: str, amount: Amount) -> bytes:
        if len(text.encode()) > _TEXT_BYTES_MAX:
            raise InvalidInput(
                f"destination must have at most {_TEXT_BYTES_MAX} bytes: ask the custodian for a reference"
            )
        try:
            recipient = VerifyKey(self._custodian).to_curve25519_public_key()
        except CryptoError:
            raise InvalidInput(f"the custodian's key {self._custodian.hex()} is not a valid key") from None
        padded = text.encode().ljust(_TEXT_BYTES_MAX, _MARK)
        key = self._one_time_key(padded, amount)
        # What `SealedBox` does, but with a one-time key that a retry can repeat.
        nonce = blake2b(bytes(key.public_key) + bytes(recipient), digest_size=Box.NONCE_SIZE).digest()
        return _MARK + bytes(key.public_key) + Box(key, recipient).encrypt(padded, nonce).ciphertext

    def _one_time_key(self, padded: bytes, amount: Amount) -> PrivateKey:
        """A retry gets the first receipt only if it repeats the first bytes.

        So with a client ID the key is the hash of a signature of the request, which is never sent anywhere.
        """
        if self._client_id is None:
            return PrivateKey.generate()
        numbers = unsigned(self._client_id, 8, "client_id") + money(amount, "amount")
        signature = self._signer.sign(_DOMAIN.encode() + tagged(_DOMAIN, self._custodian, numbers, padded))
        return PrivateKey(digest(sized(_DOMAIN.encode()), bytes(8), signature))
