"""Tells systemd how a service is doing, by the protocol of sd_notify(3)."""

import os
import socket
from contextlib import suppress


def notify(*assignments: str) -> None:
    """Does nothing outside a unit. It never waits, and a message that gets lost is repeated a second later."""
    if not (path := os.environ.get("NOTIFY_SOCKET")):
        return
    # An abstract address begins with @ in the variable, and with a zero byte on the wire.
    address = "\0" + path[1:] if path.startswith("@") else path
    with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
        sender.setblocking(False)
        sender.sendto("\n".join(assignments).encode(errors="replace"), address)
