"""Waits at most `timeout` seconds until the network can do without this host's node, and fails otherwise."""

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host
from ansible.module_utils.novation_turn import Departure


def main() -> None:
    module = AnsibleModule({"timeout": {"type": "int"}, "allow_stall": {"type": "bool"}}, supports_check_mode=True)
    if refusal := Departure(Host(module)).refusal_of_node(module.params["timeout"], module.params["allow_stall"]):
        module.fail_json(msg=refusal.splitlines())
    module.exit_json()


if __name__ == "__main__":
    main()
