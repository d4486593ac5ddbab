"""Enables and starts the `units` that map to true, and disables and stops the others. It restarts none that runs.

A running feeder stops only once the markets can do without it, which may take `timeout` seconds. That must happen on
one host at a time, so with `defer_running` it is only listed in `deferred`.
"""

import time

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import FEEDER, Host
from ansible.module_utils.novation_turn import LAPSE_SECONDS, Departure


def main() -> None:
    module = AnsibleModule(
        {
            "units": {"type": "dict", "required": True},
            "defer_running": {"type": "bool", "default": False},
            "timeout": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    host = Host(module)
    changed, deferred = [], []
    for unit, value in module.params["units"].items():
        is_wanted, is_active = module.boolean(value), host.is_active(unit)
        if host.is_enabled(unit) == is_active == is_wanted:
            continue
        ends_prices = unit == FEEDER and is_active and not is_wanted
        if ends_prices and module.params["defer_running"]:
            deferred.append(unit)
            continue
        if ends_prices and (refusal := Departure(host).refusal_of_feeder(module.params["timeout"])):
            module.fail_json(msg=refusal.splitlines())
        changed.append(unit)
        if module.check_mode:
            continue
        if is_wanted:
            host.require("systemctl", "enable", unit)
            if not is_active and (failure := host.restart(unit)):
                module.fail_json(msg=failure.splitlines())
        else:
            host.require("systemctl", "disable", "--now", unit)
        if ends_prices:
            # Until its last prices lapse, the next host's node would count on them.
            time.sleep(LAPSE_SECONDS)
    module.exit_json(changed=bool(changed), units=changed, deferred=deferred)


if __name__ == "__main__":
    main()
