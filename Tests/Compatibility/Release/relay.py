"""Relays between the nodes of a test network that keep samples of what the nodes say to each other.

A relay listens on a node's public loopback address. It holds the network's own identity keys, so it ends each encrypted
session (Sources/Crypto/Channel/SecureChannel.swift), opens the same one to the real node, and passes the messages on.
"""

import contextlib
import hashlib
import hmac
import socket
import struct
import threading
from collections import defaultdict
from collections.abc import Callable, Iterator

from nacl import bindings
from nacl.exceptions import CryptoError
from nacl.public import PrivateKey
from network import Key, sized

# Sender, receiver and message; gives the messages to deliver in its place.
Filter = Callable[[str, str, bytes], list[bytes]]
SAMPLES_PER_KIND = 4


def kind_of(message: bytes) -> tuple[int, ...]:
    """Consensus, election, lane, overlay and repair messages have kinds of their own; a bound message wraps another."""
    if message[0] == 12:
        return (12, *kind_of(message[9:]))
    if message.startswith(b"\x01\x0b"):
        return (1, 11, message[10])
    return tuple(message[: 2 if message[0] in (1, 2, 16, 20) else 1])


def agreement_key(key: Key) -> PrivateKey:
    return key.secret.to_curve25519_private_key()


class Cipher:
    """One direction of Noise's ChaChaPoly. Recordings end long before the first rekeying."""

    def __init__(self, key: bytes) -> None:
        self.key = key[:32]
        self.count = 0

    def nonce(self) -> bytes:
        self.count += 1
        return struct.pack("<IQ", 0, self.count - 1)

    def seal(self, text: bytes, context: bytes = b"") -> bytes:
        return bindings.crypto_aead_chacha20poly1305_ietf_encrypt(text, context, self.nonce(), self.key)

    def open(self, sealed: bytes, context: bytes = b"") -> bytes:
        return bindings.crypto_aead_chacha20poly1305_ietf_decrypt(sealed, context, self.nonce(), self.key)


class Session:
    """One side of Noise_IK_25519_ChaChaPoly_BLAKE2b on a TCP connection."""

    def __init__(self, connection: socket.socket, chain: bytes, identity: PrivateKey) -> None:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.connection = connection
        self.input = connection.makefile("rb")
        self.identity = identity
        self.ephemeral = PrivateKey.generate()
        self.hash = self.chaining = b"Noise_IK_25519_ChaChaPoly_BLAKE2b".ljust(64, b"\0")
        self.cipher = self.sender = self.receiver = Cipher(b"")
        self.remote = self.remote_ephemeral = b""
        self.sending = threading.Lock()
        self.mix(b"novation/noise/v1" + chain + struct.pack("<I", 1))

    def initiate(self, remote: bytes, greeting: bytes) -> bytes:
        """The whole handshake of the side that dials; gives the other side's greeting."""
        self.mix(remote)
        message = self.mix(bytes(self.ephemeral.public_key))
        self.agree(self.ephemeral, remote)
        message += self.seal(bytes(self.identity.public_key))
        self.agree(self.identity, remote)
        self.write(message + self.seal(greeting))
        answer = self.read()
        self.agree(self.ephemeral, self.mix(answer[:32]))
        self.agree(self.identity, answer[:32])
        heard = self.open(answer[32:])
        self.sender, self.receiver = map(Cipher, self.derive(b""))
        self.write(self.sender.seal(b""))
        return heard

    def hear(self) -> bytes:
        """Reads the first handshake message; gives its greeting and sets `remote`."""
        self.mix(bytes(self.identity.public_key))
        message = self.read()
        self.remote_ephemeral = self.mix(message[:32])
        self.agree(self.identity, self.remote_ephemeral)
        self.remote = self.open(message[32:80])
        self.agree(self.identity, self.remote)
        return self.open(message[80:])

    def answer(self, greeting: bytes) -> None:
        message = self.mix(bytes(self.ephemeral.public_key))
        self.agree(self.ephemeral, self.remote_ephemeral)
        self.agree(self.ephemeral, self.remote)
        self.write(message + self.seal(greeting))
        self.receiver, self.sender = map(Cipher, self.derive(b""))

    def send(self, message: bytes) -> None:
        text = sized(message)
        with self.sending:
            for start in range(0, len(text), 65_519):
                self.write(self.sender.seal(text[start : start + 65_519]))

    def messages(self) -> Iterator[bytes]:
        text = b""
        while True:
            text += self.receiver.open(self.read())
            while len(text) >= 4 and len(text) >= (end := 4 + int.from_bytes(text[:4], "little")):
                yield text[4:end]
                text = text[end:]

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_RDWR)
        self.connection.close()

    def read(self) -> bytes:
        length = int.from_bytes(self.input.read(2), "big")
        frame = self.input.read(length)
        if length == 0 or len(frame) < length:
            raise ConnectionError("the session has ended")
        return frame

    def write(self, frame: bytes) -> None:
        self.connection.sendall(struct.pack(">H", len(frame)) + frame)

    def mix(self, part: bytes) -> bytes:
        self.hash = hashlib.blake2b(self.hash + part).digest()
        return part

    def derive(self, secret: bytes) -> tuple[bytes, bytes]:
        key = hmac.digest(self.chaining, secret, hashlib.blake2b)
        first = hmac.digest(key, b"\x01", hashlib.blake2b)
        return first, hmac.digest(key, first + b"\x02", hashlib.blake2b)

    def agree(self, own: PrivateKey, other: bytes) -> None:
        self.chaining, key = self.derive(bindings.crypto_scalarmult(bytes(own), other))
        self.cipher = Cipher(key)

    def seal(self, text: bytes) -> bytes:
        return self.mix(self.cipher.seal(text, self.hash))

    def open(self, sealed: bytes) -> bytes:
        text = self.cipher.open(sealed, self.hash)
        self.mix(sealed)
        return text


class Relays:
    """All relays of one network. Only what a node sent is sampled, never what `filter` or `inject` made up."""

    def __init__(self) -> None:
        self.chain = b""
        self.filter: Filter | None = None
        self.samples: dict[tuple[int, ...], list[bytes]] = defaultdict(list)
        self.greetings: set[bytes] = set()
        self.keys: dict[str, PrivateKey] = {}
        self.ports: dict[str, int] = {}
        self.sessions: dict[tuple[str, str], Session] = {}

    def add(self, name: str, key: Key, port: int) -> int:
        """Puts a relay before the node that listens on `port`; gives the relay's port."""
        self.keys[name], self.ports[name] = agreement_key(key), port
        listener = socket.create_server(("127.0.0.1", 0))
        threading.Thread(target=self.accept, args=(listener, name), daemon=True).start()
        return int(listener.getsockname()[1])

    def dial(self, name: str, identity: PrivateKey, greeting: bytes) -> tuple[Session, bytes]:
        session = Session(socket.create_connection(("127.0.0.1", self.ports[name])), self.chain, identity)
        return session, session.initiate(bytes(self.keys[name].public_key), greeting)

    def inject(self, sender: str, receiver: str, message: bytes) -> None:
        self.sessions[sender, receiver].send(message)

    def keep(self, message: bytes) -> None:
        """Keeps a few messages of each kind, of different lengths."""
        known = self.samples[kind_of(message)]
        if len(known) < SAMPLES_PER_KIND and all(len(message) != len(other) for other in known):
            known.append(message)

    def accept(self, listener: socket.socket, name: str) -> None:
        while True:
            threading.Thread(target=self.join, args=(listener.accept()[0], name), daemon=True).start()

    def join(self, connection: socket.socket, name: str) -> None:
        near = Session(connection, self.chain, self.keys[name])
        try:
            greeting = near.hear()
            caller = next(other for other, key in self.keys.items() if bytes(key.public_key) == near.remote)
            far, answer = self.dial(name, self.keys[caller], greeting)
            near.answer(answer)
        except (OSError, CryptoError):
            near.close()
            return
        self.greetings |= {greeting, answer}
        self.sessions[caller, name], self.sessions[name, caller] = far, near
        threading.Thread(target=self.forward, args=(name, far, caller, near), daemon=True).start()
        self.forward(caller, near, name, far)

    def forward(self, sender: str, source: Session, receiver: str, target: Session) -> None:
        with contextlib.suppress(OSError, CryptoError):
            for message in source.messages():
                self.keep(message)
                change = self.filter
                for passed in change(sender, receiver, message) if change else [message]:
                    target.send(passed)
        source.close()
        target.close()
