"""The console script `novation-vault`. pip installs it even without the extra, and then it says what is missing."""

import sys


def main() -> int:
    try:
        from .vault import _command
    except ModuleNotFoundError as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return _command.main()
