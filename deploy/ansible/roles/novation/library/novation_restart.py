"""Restarts the host's outdated services once that is safe, starts the enabled ones, and waits until the node is back.

Each of the two waits lasts at most `timeout` seconds. With `needs_prices`, the chain must show the
feeder's prices even if no market was open before.
"""

import time

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import FEEDER, FILE_OF_UNIT, NODE, SETTINGS, Host
from ansible.module_utils.novation_settings import complaint
from ansible.module_utils.novation_turn import LAPSE_SECONDS, Departure, Return, wait

ADVICE = (
    "The hosts after this one were not touched. Look at `novation status` and `journalctl -u novation` here, "
    "remove the cause, and run the playbook again: it continues with this host."
)


def main() -> None:
    module = AnsibleModule(
        {
            "timeout": {"type": "int"},
            "allow_stall": {"type": "bool"},
            "needs_prices": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    host, timeout = Host(module), module.params["timeout"]

    def stop_at(problem: str, heading: str) -> None:
        if problem:
            module.fail_json(msg=[heading, *problem.splitlines(), ADVICE])

    outdated = host.outdated_services()
    stopped = [unit for unit in (NODE, FEEDER) if host.is_enabled(unit) and not host.is_active(unit)]
    units = outdated + stopped
    if module.check_mode or not (units or host.is_active(NODE)):
        module.exit_json(changed=bool(units), units=units)

    # Until its restart the old process still serves, so a refusal here costs the network nothing.
    for unit, name in FILE_OF_UNIT.items():
        if unit in outdated:
            text = (SETTINGS / name).read_text(encoding="utf-8")
            stop_at(complaint(host, name, text), f"{unit} was not restarted, because it would not start again.")
    if NODE in outdated:
        stop_at(Departure(host).refusal_of_node(timeout, module.params["allow_stall"]), "This host was not restarted.")
    elif FEEDER in outdated:
        stop_at(Departure(host).refusal_of_feeder(timeout), "This host's feeder was not restarted.")

    comeback = Return(host, module.params["needs_prices"])
    for unit in units:
        stop_at(host.restart(unit), "This host did not come back.")
    if FEEDER in outdated:
        # The former feeder's prices must not pass for those of the new one.
        time.sleep(LAPSE_SECONDS)
    stop_at(wait(comeback.obstacle, timeout), f"This host did not come back within {timeout} s.")
    module.exit_json(changed=bool(units), units=units)


if __name__ == "__main__":
    main()
