"""Runs the commands that need a key of the host: the check of a configuration that is not in use yet, and votes."""

from __future__ import annotations

import os
import secrets
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .novation_host import EXECUTABLE, SETTINGS, Host

RUNTIME = Path("/run/novation")
CHECKS = {"novation.toml": ("start", "--check"), "oracle.toml": ("oracle", "feed", "--check")}


def provide_password(path: Path) -> None:
    """Makes up a password that only root can read, unless the file exists."""
    if not path.exists():
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
            print(secrets.token_hex(32), file=file, flush=True)
            os.fsync(file)


@contextmanager
def key_credentials(host: Host, name: str, credential: str = "key") -> Iterator[dict[str, str]]:
    """An environment that offers the key NAME.key and its password as systemd does."""
    # This folder is in memory, and only root can enter it.
    with tempfile.TemporaryDirectory(dir=RUNTIME.parent) as folder:
        Path(folder, credential).symlink_to(SETTINGS / f"{name}.key")
        password, encrypted = SETTINGS / f"{name}.password", SETTINGS / f"{name}.password.cred"
        if encrypted.exists() and not password.exists():
            host.require("systemd-creds", "decrypt", "--name=password", str(encrypted), f"{folder}/password")
        else:
            Path(folder, "password").symlink_to(password)
        yield {"CREDENTIALS_DIRECTORY": folder}


def run_with_key(host: Host, *arguments: str) -> str:
    """Runs a command that needs the identity key. Returns its complaint, or an empty string."""
    with key_credentials(host, "identity", credential="identity") as environment:
        is_done, answer = host.run(EXECUTABLE, *arguments, environment=environment)
        return "" if is_done else answer or "The command failed without a message."


def sign(host: Host, *arguments: str) -> str:
    """Sends a transaction that the identity key signs. Returns why that failed, or an empty string."""
    return run_with_key(host, *arguments, "--key", "credential:identity", "--password-file", "credential:password")


def complaint(host: Host, name: str, text: str) -> str:
    """Why Novation would refuse this text as the file with this name, or an empty string."""
    # The check requires the socket's folder, which systemd makes only at the node's first start.
    if not RUNTIME.exists():
        RUNTIME.mkdir(mode=0o750)
        shutil.chown(RUNTIME, "novation", "novation")
    # The candidate lies beside the real file, because relative paths in it start there.
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=SETTINGS, prefix=".candidate-") as candidate:
        candidate.write(text)
        candidate.flush()
        return run_with_key(host, *CHECKS[name], "--config", candidate.name).replace(candidate.name, name)
