"""Describes a host in one call, and refuses one that belongs to another chain. It changes nothing.

`genesis` is the controller's genesis in base64, and `chain` is the chain ID from the inventory. Either may be empty.
"""

import base64
import json
import platform
import shutil
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import EXECUTABLE, SETTINGS, Host


def has_package(host: Host, name: str) -> bool:
    if not shutil.which("dpkg-query"):
        return False
    is_known, state = host.run("dpkg-query", "--show", "--showformat=${db:Status-Status}", name)
    return is_known and state not in ("not-installed", "config-files")


def main() -> None:
    module = AnsibleModule({"genesis": {"default": ""}, "chain": {"default": ""}}, supports_check_mode=True)
    host = Host(module)
    if not Path("/run/systemd/system").is_dir():
        module.fail_json(msg="This host does not run systemd, which the role needs.")
    version = host.version()
    key, genesis = SETTINGS / "identity.key", SETTINGS / "genesis.json"
    public_key = chain = ""
    if version and key.exists():
        public_key = json.loads(host.require(EXECUTABLE, "key", "show", str(key), "--json"))["publicKey"]
    if version and genesis.exists():
        chain = host.chain_of(genesis.read_bytes())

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
    is_debian = Path("/etc/debian_version").exists()
    module.exit_json(
        version=version,
        is_new=not version or (is_half_installed and not key.exists()),
        is_half_installed=is_half_installed,
        # A host keeps the format that it was installed from.
        installed_format="deb" if has_package(host, "novation") else "tarball" if version else "",
        debian_architecture=host.require("dpkg", "--print-architecture") if is_debian else "",
        machine=platform.machine(),
        has_certificates=has_package(host, "ca-certificates"),
        public_key=public_key,
        chain=chain,
    )


if __name__ == "__main__":
    main()
