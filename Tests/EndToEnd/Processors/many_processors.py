"""Runs a command that believes itself on a host with many processors. Needs root.

The C library reads their number from /sys/devices/system/cpu, and SwiftNIO from /sys/fs/cgroup, so a mount
namespace of the command's own covers both. libdispatch asks the scheduler first, and turns to the C library only if
that call fails.

Usage: many_processors.py COUNT COMMAND...
"""

import ctypes
import errno
import os
import platform
import struct
import sys
from pathlib import Path

CLONE_NEWNS: int = 0x20000
MS_PRIVATE_RECURSIVE: int = 0x44000
PR_SET_SECCOMP: int = 22
SECCOMP_MODE_FILTER: int = 2
SECCOMP_RET_ERRNO: int = 0x00050000
SECCOMP_RET_ALLOW: int = 0x7FFF0000
BPF_LOAD_WORD: int = 0x20
BPF_JUMP_IF_EQUAL: int = 0x15
BPF_RETURN: int = 0x06
SCHED_GETAFFINITY: dict[str, int] = {"x86_64": 204, "aarch64": 123}

libc: ctypes.CDLL = ctypes.CDLL(None, use_errno=True)


def check(result: int) -> None:
    """Raise the error of a call to the C library that has failed."""
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def list_processors(count: int) -> None:
    """Replace the lists of processors, for this process and its children only."""
    check(libc.unshare(CLONE_NEWNS))
    check(libc.mount(None, b"/", None, ctypes.c_ulong(MS_PRIVATE_RECURSIVE), None))
    for folder in (b"/sys/devices/system/cpu", b"/sys/fs/cgroup"):
        check(libc.mount(b"none", folder, b"tmpfs", ctypes.c_ulong(0), None))
    for name in ("online", "possible", "present"):
        Path("/sys/devices/system/cpu", name).write_text(f"0-{count - 1}\n")


def hide_affinity() -> None:
    """Make sched_getaffinity(2) fail, with a filter as seccomp(2) describes it."""
    instructions = [
        (BPF_LOAD_WORD, 0, 0, 0),
        (BPF_JUMP_IF_EQUAL, 0, 1, SCHED_GETAFFINITY[platform.machine()]),
        (BPF_RETURN, 0, 0, SECCOMP_RET_ERRNO | errno.ENOSYS),
        (BPF_RETURN, 0, 0, SECCOMP_RET_ALLOW),
    ]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *fields) for fields in instructions))
    program = struct.pack("HP", len(instructions), ctypes.addressof(code))
    check(libc.prctl(PR_SET_SECCOMP, ctypes.c_ulong(SECCOMP_MODE_FILTER), program))


def main() -> None:
    """Become the command."""
    list_processors(int(sys.argv[1]))
    hide_affinity()
    os.execvp(sys.argv[2], sys.argv[2:])


if __name__ == "__main__":
    main()
