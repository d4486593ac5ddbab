"""Runs the commands that need the node's key: the check of a configuration that is not in use yet, and votes."""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

from .novation_host import EXECUTABLE, SETTINGS, Host

RUNTIME = Path("/run/novation")
CHECKS = {"novation.toml": ("start", "--check"), "oracle.toml": ("oracle", "feed", "--check")}


def run_with_key(host: Host, *arguments: str) -> str:
    """Offers the key and its password as systemd does. Returns the command's complaint, or an empty string."""
    # This folder is in memory, and only root can enter it.
    with tempfile.TemporaryDirectory(dir="/run") as folder:
        Path(folder, "identity").symlink_to(SETTINGS / "identity.key")
        password, encrypted = SETTINGS / "identity.password", SETTINGS / "identity.password.cred"
        if encrypted.exists() and not password.exists():
            host.require("systemd-creds", "decrypt", "--name=password", str(encrypted), f"{folder}/password")
        else:
            Path(folder, "password").symlink_to(password)
        is_done, answer = host.run(EXECUTABLE, *arguments, environment={"CREDENTIALS_DIRECTORY": folder})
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
