"""A file system that passes every call through to a directory, and fails or holds those that a test chooses.

    /usr/bin/python3 faulty_disk.py DIRECTORY CONTROL

It is mounted over DIRECTORY, so paths stay as they were. Mount it before a process opens the files, and end it with
SIGTERM. It needs Debian's fuse3 and python3-fusepy. A test appends commands to the file CONTROL, one to a line:

    fail FILE START END [TIMES]   Reads that touch these bytes of FILE fail with EIO, TIMES times or until `heal`.
    heal                          No read fails any more.
    hold sync|write|read [TEXT]   These calls wait until `release`, in every file whose path contains TEXT. Reads
                                  include those of attributes, directories and free space.
    delay SECONDS                 Each sync takes so long until `release`.
    refuse ERRNO                  Writes fail with this error number until `release`.
    release                       Waiting calls go on, and no more are held, delayed or refused.

FILE is relative to DIRECTORY. Like a bad sector, the fault stays with the file when it is renamed, and a new file of
the same name is sound. A write over all its bytes ends it, as when a disk replaces the sector.

CONTROL.log gets the line `ready` after mounting, `done` after each command, and a line that begins with `failed` or
`held` for each call that was.

The kernel forgets its cached pages of a file, mapped ones too, whenever somebody opens it.
"""

import errno
import os
import sys
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import fusepy  # type: ignore[import-not-found, import-untyped, unused-ignore]

STAT_FIELDS = ("st_ino", "st_mode", "st_nlink", "st_uid", "st_gid", "st_size", "st_blocks")
TIME_FIELDS = ("st_atime", "st_mtime", "st_ctime")
SPACE_FIELDS = ("f_bsize", "f_frsize", "f_blocks", "f_bfree", "f_bavail", "f_files", "f_ffree", "f_favail", "f_namemax")
READING_CALLS = ("getattr", "open", "read", "readdir", "statfs")


@dataclass
class BadRange:
    # The open descriptor keeps the inode's number from passing to another file.
    descriptor: int
    start: int
    end: int
    times_left: float


class Faults:
    """What the control file has asked for so far."""

    def __init__(self, control: str) -> None:
        self._control = os.fdopen(os.open(control, os.O_RDONLY | os.O_CREAT, 0o600))
        self._log = os.open(control + ".log", os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600)
        self._changed = threading.Condition()
        self._bad: list[BadRange] = []
        self._held: list[tuple[str, str]] = []
        self._sync_seconds = 0.0
        self._write_error = 0

    def follow(self) -> None:
        self._say("ready")
        line = ""
        while True:
            line += self._control.readline()
            if not line.endswith("\n"):
                time.sleep(0.02)
                continue
            with self._changed:
                self._obey(line.split())
                self._changed.notify_all()
            self._say("done")
            line = ""

    def check_read(self, path: str, descriptor: int, offset: int, size: int) -> None:
        with self._changed:
            for bad in self._bad:
                overlaps = offset < bad.end and bad.start < offset + size
                if overlaps and bad.times_left > 0 and os.path.sameopenfile(bad.descriptor, descriptor):
                    bad.times_left -= 1
                    self._say(f"failed {path} {offset} {size}")
                    raise OSError(errno.EIO, os.strerror(errno.EIO))

    def note_write(self, descriptor: int, offset: int, size: int) -> None:
        with self._changed:
            for bad in self._bad:
                is_covered = offset <= bad.start and bad.end <= offset + size
                if is_covered and os.path.sameopenfile(bad.descriptor, descriptor):
                    bad.times_left = 0

    def wait_if_held(self, call: str, path: str) -> None:
        def is_free() -> bool:
            return not any(call == held and text in path for held, text in self._held)

        with self._changed:
            if not is_free():
                self._say(f"held {call} {path}")
                self._changed.wait_for(is_free)
            if call == "sync" and self._sync_seconds:
                self._say(f"held {call} {path}")
                self._changed.wait_for(lambda: not self._sync_seconds, self._sync_seconds)
            if call == "write" and self._write_error:
                raise OSError(self._write_error, os.strerror(self._write_error))

    def _obey(self, words: list[str]) -> None:
        match words:
            case ["fail", file, start, end, *times]:
                times_left = float(times[0] if times else "inf")
                self._bad.append(BadRange(os.open(file, os.O_RDONLY), int(start), int(end), times_left))
            case ["heal"]:
                while self._bad:
                    os.close(self._bad.pop().descriptor)
            case ["hold", "sync" | "write" | "read" as call, *text]:
                self._held.append((call, "".join(text)))
            case ["delay", seconds]:
                self._sync_seconds = float(seconds)
            case ["refuse", number]:
                self._write_error = int(number)
            case ["release"]:
                self._held.clear()
                self._sync_seconds = 0.0
                self._write_error = 0
            case _:
                raise ValueError(f"unknown command: {words}")

    def _say(self, line: str) -> None:
        os.write(self._log, (line + "\n").encode())


class PassThrough:
    """The calls of FUSE. The working directory lies below the mount, so a relative path leads to the real file."""

    use_ns = True

    def __init__(self, below: int, faults: Faults) -> None:
        self._below = below
        self._faults = faults

    def __call__(self, name: str, path: str, *arguments: Any) -> Any:
        call: Callable[..., Any] = getattr(self, name)
        if name in READING_CALLS:
            self._faults.wait_if_held("read", "." + path)
        return call("." + path, *arguments)

    chmod = staticmethod(os.chmod)
    chown = staticmethod(os.lchown)
    mkdir = staticmethod(os.mkdir)
    mknod = staticmethod(os.mknod)
    readlink = staticmethod(os.readlink)
    rmdir = staticmethod(os.rmdir)
    unlink = staticmethod(os.unlink)

    def init(self, path: str) -> None:
        # libfuse has changed the working directory to the root by now.
        os.fchdir(self._below)
        threading.Thread(target=self._faults.follow, daemon=True).start()

    def getattr(self, path: str, descriptor: int | None = None) -> dict[str, int]:
        status = os.lstat(path)
        times = {field: getattr(status, field + "_ns") for field in TIME_FIELDS}
        return {field: getattr(status, field) for field in STAT_FIELDS} | times

    def statfs(self, path: str) -> dict[str, int]:
        space = os.statvfs(path)
        return {field: getattr(space, field) for field in SPACE_FIELDS}

    def readdir(self, path: str, descriptor: int) -> list[str]:
        return [".", "..", *os.listdir(path)]

    def rename(self, old: str, new: str) -> None:
        os.rename(old, "." + new)

    def link(self, new: str, old: str) -> None:
        os.link("." + old, new)

    def symlink(self, path: str, target: str) -> None:
        os.symlink(target, path)

    def utimens(self, path: str, times: tuple[int, int] | None = None) -> None:
        os.utime(path, ns=times or (time.time_ns(), time.time_ns()))

    def truncate(self, path: str, length: int, descriptor: int | None = None) -> None:
        os.truncate(path, length)

    def open(self, path: str, flags: int) -> int:
        # Python's buffers are not aligned for O_DIRECT, and the kernel follows a write to an O_DSYNC file with a sync.
        return os.open(path, flags & ~(os.O_DIRECT | os.O_SYNC))

    def create(self, path: str, mode: int) -> int:
        return os.open(path, os.O_RDWR | os.O_CREAT, mode)

    def release(self, path: str, descriptor: int) -> None:
        os.close(descriptor)

    def read(self, path: str, size: int, offset: int, descriptor: int) -> bytes:
        self._faults.check_read(path, descriptor, offset, size)
        return os.pread(descriptor, size, offset)

    def write(self, path: str, data: bytes, offset: int, descriptor: int) -> int:
        self._faults.wait_if_held("write", path)
        self._faults.note_write(descriptor, offset, len(data))
        return os.pwrite(descriptor, data, offset)

    def fsync(self, path: str, is_data_only: int, descriptor: int) -> None:
        self._faults.wait_if_held("sync", path)

    def fsyncdir(self, path: str, is_data_only: int, descriptor: int) -> None:
        self._faults.wait_if_held("sync", path)


def main() -> None:
    directory, control = (os.path.abspath(path) for path in sys.argv[1:])
    faults = Faults(control)
    below = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    os.umask(0)
    options = {"use_ino": True, "nonempty": True, "big_writes": True, "default_permissions": True}
    fusepy.FUSE(PassThrough(below, faults), directory, foreground=True, **options)


if __name__ == "__main__":
    main()
