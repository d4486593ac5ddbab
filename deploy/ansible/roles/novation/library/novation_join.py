"""Gives this host the `invitation`, which must be for the inventory's `chain`, or else for that of its `genesis`.

Both files are in base64, and `chain` and `genesis` may be empty.
The result has the `chain`, the `fingerprint`, and the `settings` that the invitation names for a seat.
"""

import base64

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import SETTINGS, Host
from ansible.module_utils.novation_invitation import Refusal, join, knows_invitations, settings_of


def main() -> None:
    module = AnsibleModule({"invitation": {"required": True}, "chain": {"default": ""}, "genesis": {"default": ""}})
    host = Host(module)
    if not knows_invitations(host.version()):
        module.exit_json(changed=False)
    genesis = base64.b64decode(module.params["genesis"])
    chain = module.params["chain"] or (host.chain_of(genesis) if genesis else "")
    had_genesis = (SETTINGS / "genesis.json").exists()
    try:
        report = join(host, base64.b64decode(module.params["invitation"]), chain)
    except Refusal as refusal:
        if not had_genesis:
            module.fail_json(msg=["This host did not take the invitation.", *str(refusal).splitlines()])
        # Its genesis may still do, and otherwise its node says what it needs.
        module.warn(f"This host did not take the invitation: {refusal}")
        module.exit_json(changed=False)
    else:
        module.exit_json(
            changed=True,
            chain=report["chainId"],
            fingerprint=report["fingerprint"],
            settings=settings_of(report["seat"]),
        )


if __name__ == "__main__":
    main()
