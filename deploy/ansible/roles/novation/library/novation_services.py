"""Enables and starts the `units` that map to true, and disables and stops the others. It restarts none that runs."""

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host


def main() -> None:
    module = AnsibleModule({"units": {"type": "dict", "required": True}}, supports_check_mode=True)
    host = Host(module)
    changed = []
    for unit, value in module.params["units"].items():
        is_wanted = module.boolean(value)
        if host.is_enabled(unit) == host.is_active(unit) == is_wanted:
            continue
        changed.append(unit)
        if module.check_mode:
            continue
        if not is_wanted:
            host.require("systemctl", "disable", "--now", unit)
            continue
        host.require("systemctl", "enable", unit)
        if not host.is_active(unit) and (failure := host.restart(unit)):
            module.fail_json(msg=failure.splitlines())
    module.exit_json(changed=bool(changed), units=changed)


if __name__ == "__main__":
    main()
