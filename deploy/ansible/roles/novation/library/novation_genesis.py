"""Returns, in base64, the genesis that this host has, or else a new one with these `terms` and `validators`.

For a test network, the custodian's and the listing authority's keys are made on this host if the terms lack them.
`remarks` are the lines in which Novation names what a new genesis settles for good.
"""

from __future__ import annotations

import base64
import json
import tempfile
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import EXECUTABLE, SETTINGS, Host
from ansible.module_utils.novation_settings import provide_password

PASSWORD = Path("/root/novation.password")


def public_key(host: Host, name: str) -> str:
    """The public key with this name in root's keystore. The key is made if it is missing."""
    show = (EXECUTABLE, "key", "show", name, "--json")
    if not host.run(*show)[0]:
        provide_password(PASSWORD)
        host.require(EXECUTABLE, "key", "new", name, "--password-file", str(PASSWORD))
    return str(json.loads(host.require(*show))["publicKey"])


def options_of(host: Host, terms: dict[str, Any], validators: list[str]) -> list[str]:
    options = [f"--listing-authority={terms.get('listing_authority') or public_key(host, 'listing')}"]
    if "custodian" in terms or not terms.get("vault", False):
        options.append(f"--custodian={terms.get('custodian') or public_key(host, 'custodian')}")
    for term in ("name", "network", "insurance", "house_capital"):
        if term in terms:
            options.append(f"--{term.replace('_', '-')}={terms[term]}")
    options += [f"--underlying={name}" for name in terms.get("underlyings", [])]
    options += [f"--validator={line}" for line in validators]
    options.append("--protected" if terms.get("protected", True) else "--no-protected")
    options.append("--sealing" if terms.get("sealing", True) else "--no-sealing")
    if terms.get("vault", False):
        options.append("--vault")
    return options


def main() -> None:
    module = AnsibleModule({"terms": {"type": "dict"}, "validators": {"type": "list", "elements": "str"}})
    host = Host(module)
    installed = SETTINGS / "genesis.json"
    is_new = not installed.exists()
    if is_new:
        options = options_of(host, module.params["terms"], module.params["validators"])
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "genesis.json")
            is_done, output, remarks = host.capture(EXECUTABLE, "genesis", "create", str(path), *options)
            if not is_done:
                module.fail_json(msg=remarks or output)
            genesis = path.read_bytes()
    else:
        genesis, remarks = installed.read_bytes(), ""
    module.exit_json(
        changed=is_new, is_new=is_new, genesis=base64.b64encode(genesis).decode(), remarks=remarks.splitlines()
    )


if __name__ == "__main__":
    main()
