"""Checks the texts of novation.toml (`node`) and oracle.toml (`feeder`), and then replaces the files that differ.

An empty text leaves its file alone. The previous file is kept beside the new one, with ".previous" after its name.
With `defer_running`, the file of a running service is only checked, and its unit is listed in `deferred`.
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import FEEDER, FILE_OF_UNIT, NODE, SETTINGS, Host
from ansible.module_utils.novation_settings import complaint


def replace(path: Path, text: str) -> None:
    draft = path.with_name(path.name + ".new")
    with open(draft, "w", encoding="utf-8") as file:
        draft.chmod(0o640)
        shutil.chown(draft, "root", "novation")
        file.write(text)
        file.flush()
        os.fsync(file)
    if path.exists():
        shutil.copy2(path, path.with_name(path.name + ".previous"))
    draft.replace(path)


def main() -> None:
    module = AnsibleModule(
        {"node": {"required": True}, "feeder": {"required": True}, "defer_running": {"type": "bool", "default": False}},
        supports_check_mode=True,
    )
    host = Host(module)
    changes, differences, deferred = {}, [], []
    for unit, text in ((NODE, module.params["node"]), (FEEDER, module.params["feeder"])):
        path = SETTINGS / FILE_OF_UNIT[unit]
        present = path.read_text(encoding="utf-8") if path.exists() else ""
        if text in ("", present):
            continue
        if reason := complaint(host, path.name, text):
            module.fail_json(msg=["The settings were refused, and no file was replaced.", *reason.splitlines()])
        if module.params["defer_running"] and host.is_active(unit):
            deferred.append(unit)
            continue
        changes[path] = text
        differences.append({"before_header": str(path), "after_header": str(path), "before": present, "after": text})
    if not module.check_mode:
        for path, text in changes.items():
            replace(path, text)
    module.exit_json(changed=bool(changes), diff=differences, deferred=deferred, outdated=host.outdated_services())


if __name__ == "__main__":
    main()
