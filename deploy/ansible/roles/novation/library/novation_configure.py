"""Checks the texts of novation.toml (`node`) and oracle.toml (`feeder`), and then replaces the files that differ.

An empty text leaves its file alone. The previous file is kept beside the new one, with ".previous" after its name.
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.novation_host import SETTINGS, Host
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
    module = AnsibleModule({"node": {"required": True}, "feeder": {"default": ""}}, supports_check_mode=True)
    host = Host(module)
    changes, differences = {}, []
    for name, text in (("novation.toml", module.params["node"]), ("oracle.toml", module.params["feeder"])):
        path = SETTINGS / name
        present = path.read_text(encoding="utf-8") if path.exists() else ""
        if text in ("", present):
            continue
        if reason := complaint(host, name, text):
            module.fail_json(
                msg=["The inventory's settings were refused, and no file was replaced.", *reason.splitlines()]
            )
        changes[name] = text
        differences.append({"before_header": str(path), "after_header": str(path), "before": present, "after": text})
    if not module.check_mode:
        for name, text in changes.items():
            replace(SETTINGS / name, text)
    module.exit_json(changed=bool(changes), changed_files=list(changes), diff=differences)


if __name__ == "__main__":
    main()
