"""Sets up the `program` watch or pay for the `vault` at this address, or ends it if it is not `wanted`.

Without a vault it only makes the key, whose address the deployment needs. The result's `notes` say what the operators
have to do before the program can work.
"""

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host
from ansible.module_utils.novation_vault import Refusal, Settings
from ansible.module_utils.novation_watcher import VaultService


def main() -> None:
    module = AnsibleModule(
        {
            "program": {"required": True, "choices": ["watch", "pay"]},
            "wanted": {"type": "bool", "required": True},
            "vault": {"required": True},
            "ethereum": {"required": True, "no_log": True},
            "ethereum_chain": {"type": "int", "required": True},
            "options": {"default": ""},
        },
        supports_check_mode=True,
    )
    given = module.params
    settings = Settings(given["vault"], given["ethereum"].strip(), given["ethereum_chain"], given["options"])
    service = VaultService(Host(module), given["program"], settings, module.check_mode)
    try:
        if given["wanted"]:
            service.set_up()
        else:
            service.end()
    except Refusal as refusal:
        module.fail_json(msg=str(refusal).splitlines(), changed=service.has_changed)
    module.exit_json(changed=service.has_changed, diff=service.differences, notes=service.notes)


if __name__ == "__main__":
    main()
