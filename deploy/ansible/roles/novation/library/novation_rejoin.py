"""Declares this host's node ready, if it is a new standby. Each wait for the node lasts at most `timeout` seconds.

A standby that has lost a seat or failed to take one is left alone, because its node or its operator decides then.
"""

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host
from ansible.module_utils.novation_standby import awaits_declaration, declare_ready


def main() -> None:
    module = AnsibleModule(
        {"own_key": {"required": True, "no_log": False}, "timeout": {"type": "int"}}, supports_check_mode=True
    )
    host, key = Host(module), module.params["own_key"]
    timeout = 0 if module.check_mode else module.params["timeout"]
    is_new = awaits_declaration(host, key, timeout)
    if is_new and not module.check_mode and (failure := declare_ready(host, key, timeout)):
        module.fail_json(msg=["This standby was not declared ready.", *failure.splitlines()])
    module.exit_json(changed=is_new)


if __name__ == "__main__":
    main()
