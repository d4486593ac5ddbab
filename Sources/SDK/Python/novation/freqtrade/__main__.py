"""Usage: python -m novation.freqtrade ARGUMENT... It takes the arguments of `freqtrade`."""

from freqtrade.main import main  # type: ignore[import-not-found]

from . import register

if __name__ == "__main__":
    register()
    main()
