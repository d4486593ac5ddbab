"""Has this host's validator nominate the `candidates`, if the hosts with the `host_keys` are a quorum by themselves."""

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host
from ansible.module_utils.novation_standby import nominate


def main() -> None:
    names = {"type": "list", "elements": "str", "required": True}
    module = AnsibleModule(
        {"own_key": {"required": True, "no_log": False}, "host_keys": {**names, "no_log": False}, "candidates": names},
        supports_check_mode=True,
    )
    given = module.params
    has_voted = nominate(Host(module), given["own_key"], given["host_keys"], given["candidates"], module.check_mode)
    module.exit_json(changed=has_voted)


if __name__ == "__main__":
    main()
