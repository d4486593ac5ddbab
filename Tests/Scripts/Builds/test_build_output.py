"""What compile.sh shows of SwiftPM's output. A real build takes minutes, so a script prints the lines of one."""

import os
import pty
import shutil
import subprocess
import tempfile
import tty
import unittest
from pathlib import Path

STATIC = (
    "warning: Using '{}' in statically linked applications requires at runtime"
    " the shared libraries from the glibc version used for linking\n"
)
MKTEMP = "warning: the use of `mktemp' is dangerous, better use `mkstemp' or `mkdtemp'\n"
KNOWN = (
    f"/src/HostLookup.swift:25: {STATIC.format('getaddrinfo')}"
    f"/swift/libswiftCore.a(LibPrespecialized.cpp.o):LibPrespecialized.cpp:function find(): {STATIC.format('dlopen')}"
    f"/swift/libFoundationEssentials.a(Data+Writing.swift.o):_ThreadLocal.swift.o:function $s20Foundation: {MKTEMP}"
)
OTHERS = (
    f"/src/New.swift:1: {STATIC.format('gethostbyname')}"
    f"/src/New.swift:2: {MKTEMP}"
    "\n  3 | let path = \\.name  \n"
    "error: link command failed with exit code 1\n"
)


class BuildOutputTests(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree("deploy/dev", self.root / "deploy/dev", ignore=shutil.ignore_patterns("bench", "*.py"))
        for name, script in {
            "deploy/dev/dependencies.sh": "",
            "bin/clang": "",
            "bin/swiftc": f"""echo '"runtimeResourcePath": "{self.root}/lib/swift"'""",
            "bin/swift": 'printf %s "$PRINTED"; exit "$STATUS"',
        }.items():
            (self.root / name).parent.mkdir(exist_ok=True)
            (self.root / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.root / name).chmod(0o755)

    def compile(self, printed: str, status: int, output: int) -> subprocess.CompletedProcess[str]:
        variables = {
            "PATH": f"{self.root}/bin:{os.defpath}",
            "TERM": "xterm",
            "PRINTED": printed,
            "STATUS": str(status),
        }
        command = [str(self.root / "deploy/dev/compile.sh"), "release"]
        return subprocess.run(command, env=variables, stdout=output, text=True, check=False)

    def test_only_the_known_warnings_are_hidden_and_the_status_stays(self) -> None:
        for status in 0, 3:
            result = self.compile(f"[1/2] Compiling\n{KNOWN}{OTHERS}unfinished", status, subprocess.PIPE)
            self.assertEqual((result.returncode, result.stdout), (status, f"[1/2] Compiling\n{OTHERS}unfinished\n"))

    def test_a_terminal_shows_the_steps_in_one_line(self) -> None:
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        tty.setraw(terminal)
        self.compile(f"[1/2] Compiling\n{KNOWN}[2/2] Linking\nBuild complete!\n", 0, terminal)
        # A terminal hands its output over in pieces, so a mark shows where it ends.
        os.write(terminal, b"\0")
        shown = b""
        while not shown.endswith(b"\0"):
            shown += os.read(screen, 4096)
        redrawn = shown.decode().replace("\x1b[?7l", "").replace("\x1b[?7h", "").split("\r\x1b[K")
        self.assertEqual(redrawn, ["", "[1/2] Compiling", "[2/2] Linking", "Build complete!\n\0"])
