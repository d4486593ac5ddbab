"""The demonstration, which checks its own claims."""

import subprocess
import sys
import unittest

from artifacts import ROOT


class DemoTests(unittest.TestCase):
    def test_the_demo_takes_usdc_from_one_wallet_through_a_trade_to_another(self) -> None:
        command = [sys.executable, "-B", str(ROOT / "deploy/dev/demo-vault.py")]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("all checks passed", done.stdout)
