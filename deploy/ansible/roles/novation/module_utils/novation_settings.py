"""Asks the installed release whether it accepts a configuration, without touching the file that is in use."""

import shutil
import tempfile
from pathlib import Path

from .novation_host import EXECUTABLE, SETTINGS, Host

RUNTIME = Path("/run/novation")
CHECKS = {"novation.toml": ("start", "--check"), "oracle.toml": ("oracle", "feed", "--check")}


def stage_credentials(host: Host, folder: Path) -> None:
    """Offers the key and its password as systemd does, because a node finds them by itself only for the real file."""
    (folder / "identity").symlink_to(SETTINGS / "identity.key")
    password, encrypted = SETTINGS / "identity.password", SETTINGS / "identity.password.cred"
    if encrypted.exists() and not password.exists():
        host.require("systemd-creds", "decrypt", "--name=password", str(encrypted), str(folder / "password"))
    else:
        (folder / "password").symlink_to(password)


def complaint(host: Host, name: str, text: str) -> str:
    """Why Novation would refuse this text as the file with this name, or an empty string."""
    # The check requires the socket's folder, which systemd makes only at the node's first start.
    if not RUNTIME.exists():
        RUNTIME.mkdir(mode=0o750)
        shutil.chown(RUNTIME, "novation", "novation")
    # The credentials' folder is in memory, and only root can enter it. The candidate lies beside the real file,
    # because relative paths in it start there.
    with (
        tempfile.TemporaryDirectory(dir="/run") as folder,
        tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=SETTINGS, prefix=".candidate-") as candidate,
    ):
        stage_credentials(host, Path(folder))
        candidate.write(text)
        candidate.flush()
        is_good, answer = host.run(
            EXECUTABLE, *CHECKS[name], "--config", candidate.name, environment={"CREDENTIALS_DIRECTORY": folder}
        )
        return "" if is_good else answer.replace(candidate.name, name)
