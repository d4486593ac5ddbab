"""Sets up the attester for the `vault` at this address, which it reads through the Ethereum node at the URL `ethereum`.

`own_key` is the host's public identity key. A node that is catching up gets `timeout` seconds. The result's `notes` say
what the operator has to do before a later run can finish.
"""

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host
from ansible.module_utils.novation_vault import Attester, Refusal, Settings


def main() -> None:
    module = AnsibleModule(
        {
            "own_key": {"required": True, "no_log": False},
            "vault": {"required": True},
            "ethereum": {"required": True, "no_log": True},
            "ethereum_chain": {"type": "int", "required": True},
            "options": {"default": ""},
            "timeout": {"type": "int", "required": True},
        },
        supports_check_mode=True,
    )
    given = module.params
    # A URL from a file or from ansible-vault often ends with a line break.
    settings = Settings(given["vault"], given["ethereum"].strip(), given["ethereum_chain"], given["options"])
    attester = Attester(Host(module), given["own_key"], settings, module.check_mode)
    try:
        attester.set_up(0 if module.check_mode else given["timeout"])
    except Refusal as refusal:
        module.fail_json(msg=str(refusal).splitlines(), changed=attester.has_changed)
    module.exit_json(changed=attester.has_changed, diff=attester.differences, notes=attester.notes)


if __name__ == "__main__":
    main()
