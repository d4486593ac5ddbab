"""Checks the texts of novation.toml (`node`) and oracle.toml (`feeder`), and then replaces the files that differ.

An empty text leaves its file alone. The previous file is kept beside the new one, with ".previous" after its name.
With `defer_running`, the file of a running service is only checked, and its unit is listed in `deferred`.
Files that root has copied back from a backup are opened to the services' group.
"""

from __future__ import annotations

import grp
import os
import shutil
import stat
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


def is_closed(path: Path) -> bool:
    """Whether the services cannot read a file or folder that exists."""
    status = path.stat()
    is_own_group = status.st_gid == grp.getgrnam("novation").gr_gid
    return not status.st_mode & (stat.S_IRGRP if is_own_group else stat.S_IROTH)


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
    shared = [SETTINGS, *(SETTINGS / name for name in ("genesis.json", "invitation", *FILE_OF_UNIT.values()))]
    closed = [path for path in shared if path.exists() and is_closed(path)]
    if not module.check_mode:
        for path in closed:
            shutil.chown(path, group="novation")
            path.chmod(path.stat().st_mode | (0o050 if path.is_dir() else 0o040))
        for path, text in changes.items():
            replace(path, text)
    module.exit_json(
        changed=bool(changes or closed), diff=differences, deferred=deferred, outdated=host.outdated_services()
    )


if __name__ == "__main__":
    main()
