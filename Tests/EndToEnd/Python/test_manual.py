"""Runs every block of docs/python.md, in order."""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from local_network import LAYOUT, ROOT, require_optimised, run


class ManualTests(unittest.TestCase):
    def test_the_page_can_be_followed(self) -> None:
        require_optimised()
        blocks = re.findall(r"^```\w*\n(.*?)^```", (ROOT / "docs/python.md").read_text(), re.DOTALL | re.MULTILINE)
        install, setup, spread, *programs, maker = blocks
        self.assertEqual(spread, (ROOT / "docs/examples/sealed_spread.py").read_text())
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "novation").symlink_to(Path(os.environ["NOVATION_EXECUTABLE"]).resolve())
        self.addCleanup(
            subprocess.run, [f"{folder}/novation", "devnet", "down", f"--dir={folder}/d"], capture_output=True
        )
        path = f"{folder}:{Path(sys.executable).parent}:{os.environ['PATH']}"
        environment = {
            "PATH": path,
            "PIP_CONFIG_FILE": os.devnull,
            "PIP_NO_INDEX": "1",
            "PIP_FIND_LINKS": f"{ROOT}/.build/python/wheels",
            "PYTHONDONTWRITEBYTECODE": "1",
            "HOME": str(folder),
            "D": f"{folder}/d",
            **LAYOUT,
        }
        # The test waits for the quotes where the reader sleeps.
        wait = "until [[ $(novation book BTC-22APR26-100000-P --json) = *price* ]]; do kill -0 $!; sleep 0.2; done"
        script = install + setup + 'python3 -c "$0"\n' + maker.replace("sleep 3", wait)
        output = run("bash", "-euc", script, "".join(programs), env=environment, cwd=ROOT)
        for text in ("proven: buy 0.500", "proven: sell 0.500", "[Fill(", "Margin(", "Mark("):
            self.assertIn(text, output)
