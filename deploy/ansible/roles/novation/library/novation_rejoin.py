"""Declares this host's node ready, if it is a new standby. It first waits at most `timeout` seconds until that is true.

A standby that has lost a seat or failed to take one is left alone, because its node or its operator decides then.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host
from ansible.module_utils.novation_settings import sign
from ansible.module_utils.novation_turn import wait


def obstacle(host: Host, key: str) -> str:
    """What keeps the node from taking a seat, apart from its missing declaration. Release 0.5.0 checks nothing."""
    status = host.ask("status")
    if not status or status["syncing"]:
        return "The node is not in sync."
    own = [row for row in status.get("healing", {}).get("standbys", []) if row["publicKey"] == key]
    return "\n".join(found["reason"] for row in own for found in row["obstacles"] if found["kind"] != "standing")


def main() -> None:
    module = AnsibleModule(
        {"own_key": {"required": True, "no_log": False}, "timeout": {"type": "int"}}, supports_check_mode=True
    )
    host, key = Host(module), module.params["own_key"]
    is_new = any(
        row["publicKey"] == key and row["state"] == "standby" and not row["removals"] and not row["failures"]
        for row in host.ask("validator", "list").get("standbys", [])
    )
    if is_new and not module.check_mode:
        failure = wait(lambda: obstacle(host, key), module.params["timeout"]) or sign(host, "validator", "rejoin")
        if failure:
            module.fail_json(msg=["This standby was not declared ready.", *failure.splitlines()])
    module.exit_json(changed=is_new)


if __name__ == "__main__":
    main()
