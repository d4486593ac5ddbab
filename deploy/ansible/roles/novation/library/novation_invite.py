"""Returns, in base64, a new `invitation` from this host's node. It holds no secret, and the host does not change.

A failure is only a warning, because the run may be about to start the validators that a halted network lacks.
"""

import base64

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import Host
from ansible.module_utils.novation_invitation import Refusal, invite


def main() -> None:
    module = AnsibleModule({}, supports_check_mode=True)
    try:
        module.exit_json(invitation=base64.b64encode(invite(Host(module)).encode()).decode())
    except Refusal as refusal:
        module.warn(f"No invitation could be made: {refusal}")
        module.exit_json()


if __name__ == "__main__":
    main()
