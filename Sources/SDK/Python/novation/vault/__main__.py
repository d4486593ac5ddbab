"""`python -m novation.vault` is the command `novation-vault`."""

import sys

from ._command import main

sys.exit(main())
