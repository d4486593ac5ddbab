"""Has this host's validator nominate the `candidates`, each given as NAME=KEY@HOST:PORT, that are no standbys yet.

It votes only if the hosts with the `host_keys` are a quorum by themselves. Otherwise the first nomination would fix the
candidate's details, such as its operator, before the other operators have agreed on them.
"""

from __future__ import annotations

from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host
from ansible.module_utils.novation_settings import sign


def voters(roster: dict[str, Any], host_keys: list[str]) -> list[str]:
    """The validators that the playbook can vote for. An operator key is not on the host."""
    seated = [row["publicKey"] for row in roster["validators"] if not row.get("operatorKey")]
    return [key for key in seated if key in host_keys]


def needs_nomination(roster: dict[str, Any], name: str, key: str, address: str) -> bool:
    """False also while another key has the candidate's name or address, which the chain would refuse."""
    rivals = [
        row
        for row in roster["validators"] + roster["standbys"]
        if row["publicKey"] == key or row["name"] == name or row["address"] == address
    ]
    return all(row["publicKey"] == key and row["state"] == "nominated" for row in rivals)


def main() -> None:
    names = {"type": "list", "elements": "str", "required": True}
    module = AnsibleModule(
        {"own_key": {"required": True, "no_log": False}, "host_keys": {**names, "no_log": False}, "candidates": names},
        supports_check_mode=True,
    )
    host = Host(module)
    roster = host.ask("validator", "list")
    own = voters(roster, module.params["host_keys"]) if roster else []
    if module.params["own_key"] not in own or len(own) < roster["quorum"]:
        module.exit_json(changed=False)

    is_changed = False
    for line in module.params["candidates"]:
        name, _, rest = line.rpartition("=")
        key, _, address = rest.partition("@")
        if not needs_nomination(roster, name, key, address):
            continue
        failure = "" if module.check_mode else sign(host, "validator", "nominate", name, key, address)
        is_changed |= not failure
        # The validators vote at the same time, so the chain refuses those that come after the quorum.
        if failure and needs_nomination(host.ask("validator", "list") or roster, name, key, address):
            module.warn(f"A nomination of {name} failed: {failure}")
    module.exit_json(changed=is_changed)


if __name__ == "__main__":
    main()
