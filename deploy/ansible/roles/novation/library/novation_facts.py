"""Describes a host in one call, and refuses one that belongs to another chain. It changes nothing.

`genesis` is the controller's genesis in base64, and `chain` is the chain ID from the inventory. Either may be empty.
"""

from __future__ import annotations

import base64
import json
import platform
import re
import shutil
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import EXECUTABLE, FEEDER, FILE_OF_UNIT, NODE, SETTINGS, Host
from ansible.module_utils.novation_invitation import asks_for_invitation, knows_invitations

LEDGER = Path("/var/lib/novation/ledger/state/ledger.mdb")


def has_package(host: Host, name: str) -> bool:
    if not shutil.which("dpkg-query"):
        return False
    is_known, state = host.run("dpkg-query", "--show", "--showformat=${db:Status-Status}", name)
    return is_known and state not in ("not-installed", "config-files")


def key_in(host: Host, path: Path, has_novation: bool) -> str:
    """A host whose files were copied back from a backup has its key before it has Novation."""
    if has_novation:
        return str(json.loads(host.require(EXECUTABLE, "key", "show", str(path), "--json"))["publicKey"])
    found = re.search(r"(?m)^\s*public\s*=\s*([0-9a-f]{64})\s*$", path.read_text(errors="replace"))
    return found[1] if found else ""


def listener() -> str:
    """`network.listen` as the host has it now, or an empty string without a configuration."""
    path = SETTINGS / FILE_OF_UNIT[NODE]
    if not path.exists():
        return ""
    section = r"(?m)^\s*\[network\].*\n(?:(?!\s*\[).*\n)*?"
    found = re.search(section + r"""\s*listen\s*=\s*["'](.*?)["']""", path.read_text(errors="replace"))
    return found[1] if found else "0.0.0.0:7470"


def venue_keys() -> list[str] | None:
    """The keys in the section [venues] of the feeder's configuration, or None without that file."""
    path = SETTINGS / FILE_OF_UNIT[FEEDER]
    if not path.exists():
        return None
    section = re.search(r"(?ms)^\s*\[venues\](.*?)(?=^\s*\[|\Z)", path.read_text(errors="replace"))
    return re.findall(r"(?m)^\s*(\w+)\s*=", section[1]) if section else []


def view(host: Host, status: dict[str, Any]) -> dict[str, Any]:
    """The validators and standbys that the node knows. A local read works without a quorum too."""
    if status.get("syncing", True):
        return {}
    roster = host.ask("validator", "list", "--consistency", "local")
    if not roster:
        return {}
    names = ("name", "publicKey", "address", "state")
    rows = {kind: [{name: row[name] for name in names} for row in roster[kind]] for kind in ("validators", "standbys")}
    return {"height": roster["height"], **rows}


def main() -> None:
    module = AnsibleModule({"genesis": {"default": ""}, "chain": {"default": ""}}, supports_check_mode=True)
    host = Host(module)
    if not Path("/run/systemd/system").is_dir():
        module.fail_json(msg="This host does not run systemd, which the role needs.")
    version = host.version()
    key, genesis = SETTINGS / "identity.key", SETTINGS / "genesis.json"
    public_key = key_in(host, key, has_novation=bool(version)) if key.exists() else ""
    chain = host.chain_of(genesis.read_bytes()) if version and genesis.exists() else ""

    wanted = module.params["chain"].lower()
    if version and module.params["genesis"]:
        given = host.chain_of(base64.b64decode(module.params["genesis"]))
        if wanted not in ("", given):
            module.fail_json(msg=f"The controller's genesis is that of chain {given}, but novation_chain is {wanted}.")
        wanted = given
    if chain and wanted not in ("", chain):
        module.fail_json(
            msg=f"This host belongs to chain {chain}, and the inventory to chain {wanted}. Its genesis is never "
            "replaced. Take the host out of this inventory, or give the inventory the host's genesis."
        )

    is_half_installed = Path("/var/cache/novation-release").exists()
    # A key alone may come from a backup.
    was_set_up = key.exists() and Path("/var/lib/novation").exists()
    status = host.ask("status") if chain else {}
    is_debian = Path("/etc/debian_version").exists()
    module.exit_json(
        version=version,
        is_new=not version or (is_half_installed and not was_set_up),
        is_half_installed=is_half_installed,
        # A host keeps the format that it was installed from.
        installed_format="deb" if has_package(host, "novation") else "tarball" if version else "",
        debian_architecture=host.require("dpkg", "--print-architecture") if is_debian else "",
        machine=platform.machine(),
        has_certificates=has_package(host, "ca-certificates"),
        public_key=public_key,
        retired_keys=[key_in(host, path, bool(version)) for path in sorted(SETTINGS.glob("identity.retired-*.key"))],
        has_genesis=genesis.exists(),
        chain=chain,
        listen=listener(),
        venue_keys=venue_keys(),
        is_empty=not chain or not (LEDGER.exists() or host.is_active(NODE)),
        knows_invitations=knows_invitations(status.get("version", "")),
        asks_for_invitation=asks_for_invitation(status),
        view=view(host, status),
    )


if __name__ == "__main__":
    main()
