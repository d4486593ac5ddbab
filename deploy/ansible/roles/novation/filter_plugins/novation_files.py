"""Filters that read the controller's files, and that write the hosts' TOML."""

import base64
import hashlib
import json
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleFilterError


def file_in_base64(path: str) -> str:
    """A missing file gives an empty string."""
    return base64.b64encode(Path(path).read_bytes()).decode() if Path(path).exists() else ""


def public_key(gateway: str, folder: str) -> str:
    """A public key as it is, or the saved one of the host with this name, which need not be part of the run."""
    if re.fullmatch("[0-9a-fA-F]{64}", gateway):
        return gateway
    path = Path(folder, gateway)
    found = re.search("=([0-9a-f]{64})@", path.read_text() if path.exists() else "")
    if not found:
        raise AnsibleFilterError(f"{path} does not hold the key of the gateway {gateway}. Include that host in a run.")
    return found[1]


def release_file(folder: str, host: Mapping[str, Any], wanted_format: str) -> dict[str, str]:
    """The path, format and version of the verified file for a host that novation_facts has described."""
    if wanted_format == "auto":
        wanted_format = "deb" if host["debian_architecture"] else "tarball"
    file_format = host["installed_format"] or wanted_format
    if file_format == "deb" and not host["debian_architecture"]:
        raise AnsibleFilterError("novation_format is deb, but this host is not Debian or one of its derivatives.")
    if file_format == "deb":
        form = f"novation_VERSION_{host['debian_architecture']}.deb"
    else:
        form = f"novation-VERSION-linux-{host['machine']}.tar.gz"
    path, version = verified_file(folder, form)
    return {"path": path, "format": file_format, "version": version}


def wheel(folder: str, host_version: str) -> str:
    """The path of the verified Python package, which must be of the release that the host has."""
    path, version = verified_file(folder, "novation-VERSION-py3-none-any.whl")
    if version != host_version:
        raise AnsibleFilterError(
            f"This host has release {host_version}, so its watcher cannot come from {path}. Run upgrade.yml first."
        )
    return path


def verified_file(folder: str, form: str) -> tuple[str, str]:
    """The path and the version of the release's one file whose name has this form."""
    sums = Path(folder, "SHA256SUMS")
    if not sums.exists():
        raise AnsibleFilterError(
            f"There is no {sums}. Run `make dist`, or set novation_release to the folder of a downloaded release."
        )
    name_pattern = re.escape(form).replace("VERSION", r"([\w.~+-]+)")
    listed = re.findall(rf"^([0-9a-f]{{64}}) [ *]({name_pattern})$", sums.read_text(), re.MULTILINE)
    if len(listed) != 1:
        raise AnsibleFilterError(f"This host needs one file {form}, and {sums} lists {len(listed)}.")
    checksum, name, version = listed[0]
    path = Path(folder, name)
    if not path.exists() or hashlib.sha256(path.read_bytes()).hexdigest() != checksum:
        raise AnsibleFilterError(f"{path} is missing or does not match SHA256SUMS. Download or build it again.")
    return str(path), version


def toml(sections: Mapping[str, Mapping[str, Any]]) -> str:
    """Sections and keys are sorted, so that their order in the inventory restarts nothing."""
    lines = ["# Ansible writes this file from its inventory, and replaces any change that is made here."]
    for section in sorted(sections):
        lines += ["", f"[{toml_key(section)}]"]
        for key, value in sorted(sections[section].items()):
            # JSON's strings, numbers, booleans and lists are valid TOML.
            lines.append(f"{toml_key(key)} = {json.dumps(value, ensure_ascii=False, default=str)}")
    return "\n".join(lines) + "\n"


def toml_key(name: str) -> str:
    return name if re.fullmatch("[A-Za-z0-9_-]+", name) else json.dumps(name, ensure_ascii=False)


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {
            "novation_file_in_base64": file_in_base64,
            "novation_public_key": public_key,
            "novation_release_file": release_file,
            "novation_toml": toml,
            "novation_wheel": wheel,
        }
