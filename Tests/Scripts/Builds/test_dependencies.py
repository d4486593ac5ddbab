"""What the build and the tests do about missing packages, on hosts with apt-get, with dnf and with neither.

A test cannot remove this machine's packages, so the real compiler searches a small folder, and a script plays apt.
"""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

HEADERS = ["stdio.h", "cstddef", "sodium.h", "lmdb.h", "zlib.h", "zstd.h"]
ARCHIVES = ["libc.a", "libgcc.a", "libstdc++.a", "libsodium.a", "liblmdb.a", "libz.a", "libzstd.a"]
EMPTY_ARCHIVE = "!<arch>\n"
BASICS = ["bash", "cat", "dirname", "echo", "env", "mkdir", "mv", "rm", "sed", "sort", "touch", "xargs"]
BUILD_TOOLS = ["flock", "git", "ld", "ld.gold", "readelf", "strip"]
TOOLCHAIN = subprocess.check_output(["bash", "-c", "source deploy/dev/common.sh && swift_toolchain"], text=True).strip()
TRIPLE = subprocess.check_output([f"{TOOLCHAIN}/bin/clang", "-dumpmachine"], text=True).strip()


class Host(unittest.TestCase):
    """A host whose PATH has only basic programs, and whose user is not root but may use sudo."""

    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree("deploy/dev", self.root / "deploy/dev", ignore=shutil.ignore_patterns("bench", "*.py"))
        (self.root / "bin").mkdir()
        for name in BASICS + BUILD_TOOLS:
            if path := shutil.which(name):
                (self.root / "bin" / name).symlink_to(path)
        self.program("swift", "")
        self.program("id", "echo 1000")
        self.program("sudo", '[ "$1" != -n ] || shift; [ "$1" = true ] || exec "$@"')

    def write(self, name: str, text: str = "") -> Path:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def program(self, name: str, script: str) -> None:
        self.write(f"bin/{name}", f"#!/bin/sh\n{script}\n").chmod(0o755)

    def run_script(self, name: str, **variables: str) -> tuple[int, str]:
        result = subprocess.run(
            [self.root / "deploy/dev" / name],
            env={"PATH": str(self.root / "bin"), **variables},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        return result.returncode, result.stdout


class BuildDependencyTests(Host):
    def setUp(self) -> None:
        super().setUp()
        self.program("swiftc", f"""echo '"runtimeResourcePath": "{self.root}/lib/swift"'""")
        self.program("clang", f'exec "{TOOLCHAIN}/bin/clang" --sysroot={self.root} "$@"')
        self.write(f"usr/lib/gcc/{TRIPLE}/14/crtbegin.o")
        for header in HEADERS:
            self.write(f"usr/include/{header}")
        for archive in ARCHIVES:
            self.write(f"usr/lib64/{archive}", EMPTY_ARCHIVE)

    def remove(self, *names: str) -> None:
        for name in names:
            (self.root / ("usr/lib64" if name.endswith(".a") else "usr/include") / name).unlink()

    def test_libraries_are_found_wherever_the_compiler_looks(self) -> None:
        self.remove("liblmdb.a")
        own = self.write("home/liblmdb.a", EMPTY_ARCHIVE)
        self.assertEqual(self.run_script("dependencies.sh", LIBRARY_PATH=str(own.parent)), (0, ""))

    def test_apt_installs_what_is_missing_for_the_gcc_in_use(self) -> None:
        self.remove("libstdc++.a", "zstd.h")
        self.program(
            "apt-get",
            'case "$*" in install*" libstdc++-14-dev libzstd-dev") '
            "cat usr/lib64/libc.a >usr/lib64/libstdc++.a; touch usr/include/zstd.h; esac",
        )
        self.assertEqual(self.run_script("dependencies.sh"), (0, "==> installing libstdc++-14-dev libzstd-dev\n"))

    def test_an_installation_that_does_not_help_fails(self) -> None:
        self.remove("libsodium.a")
        self.program("apt-get", "")
        status, output = self.run_script("dependencies.sh")
        self.assertEqual(status, 1)
        self.assertIn("does not find them: libsodium.a\n  sudo apt-get install libsodium-dev\n", output)

    def test_fedora_is_told_its_packages_and_which_library_it_lacks(self) -> None:
        self.remove("libc.a", "sodium.h", "liblmdb.a")
        self.program("dnf", "touch called")
        status, output = self.run_script("dependencies.sh")
        self.assertEqual(status, 1)
        self.assertIn("  sudo dnf install glibc-static libsodium-devel\n", output)
        self.assertIn("no package has liblmdb.a", output)
        self.assertFalse((self.root / "called").exists())

    def test_another_distribution_is_told_the_files(self) -> None:
        self.remove("libz.a")
        (self.root / "bin/strip").unlink()
        status, output = self.run_script("dependencies.sh")
        self.assertEqual(status, 1)
        self.assertIn("does not find them: strip libz.a\n", output)
        self.assertIn("On Debian and Ubuntu those are: binutils zlib1g-dev\n", output)


# It offers the packages in OFFERED, and like the real one it installs all that it is asked for, or nothing.
APT_GET = """
while [ "${1#-}" != "$1" ]; do [ "$1" != -o ] || shift; shift; done
action=$1
shift
for package; do
  case $package in -*) continue ;; esac
  case " $OFFERED " in *" $package "*) ;; *) exit 100 ;; esac
done
case "$action $1" in
install*) for package; do case $package in -*) ;; *) echo "$package" >>installed ;; esac; done ;;
"download --print-uris") ;;
download*) touch "$1.deb" ;;
esac
"""


class TestToolTests(Host):
    def provide(self, offered: str) -> None:
        self.program("apt-get", APT_GET)
        self.program("dpkg-deb", 'mkdir -p "$3" && touch "$3/$2"')
        self.assertEqual(self.run_script("test-tools.sh", OFFERED=offered)[0], 0)

    def test_promtool_comes_from_its_own_package_where_there_is_one(self) -> None:
        self.provide("prometheus")
        self.assertEqual(os.listdir(self.root / ".build/prometheus"), ["prometheus.deb"])
        self.provide("prometheus promtool")
        self.assertEqual(os.listdir(self.root / ".build/prometheus"), ["promtool.deb"])

    def test_a_package_that_is_not_offered_keeps_no_other_away(self) -> None:
        self.provide("curl hledger")
        self.assertEqual((self.root / "installed").read_text().split(), ["curl", "hledger"])

    def test_without_apt_the_missing_tools_are_named_and_fail_only_a_strict_run(self) -> None:
        status, output = self.run_script("test-tools.sh")
        self.assertEqual(status, 0)
        self.assertIn("This host has no apt-get", output)
        self.assertIn("hledger (Debian package hledger)", output)
        self.assertNotIn("command not found", output)
        self.assertEqual(self.run_script("test-tools.sh", NOVATION_STRICT_SKIPS="1")[0], 1)
