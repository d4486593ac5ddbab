"""The examples of the previous release's manual that no longer run unchanged. Empty the list after each release."""

from dataclasses import dataclass


@dataclass(frozen=True)
class UpgradeStep:
    """What a reader has to change in one file of that manual. The test makes the same change, and runs the rest."""

    file: str
    old: str
    new: str
    # Words that the newest release's "Upgrading" section in CHANGELOG.md must contain.
    announcement: str


UPGRADE_STEPS: tuple[UpgradeStep, ...] = (
    UpgradeStep(
        "docs/running-a-market.md",
        old="novation risk halt ETH --reason",
        new="novation risk halt ETH --trust-price --reason",
        announcement="--trust-price",
    ),
    UpgradeStep(
        "docs/running-a-market.md",
        old="WRONG=$(printf '%064d' 0 | tr 0 7)",
        new="""WRONG=$(novation account sub id "$(printf '%064d' 0 | tr 0 7)" --address)""",
        announcement="$WRONG",
    ),
    UpgradeStep(
        "docs/swaps.md",
        old='--secret-file "$D/bob/secret" --key bob',
        new='--secret-file "$D/bob/secret" --revealed --key bob',
        announcement="--revealed",
    ),
    UpgradeStep(
        "docs/governance.md",
        old="--amount 20000 --key bob\nnovation fund house-capital --amount 5000",
        new="--amount 20000 --gift --key bob\nnovation fund house-capital --amount 5000 --gift",
        announcement="--gift",
    ),
    # The rehearsal goes from version 6 to 7, because a node that claims version 5 cannot talk to this release's.
    *(
        UpgradeStep("docs/upgrades.md", old=old, new=new, announcement="--claimed-version")
        for old, new in (
            ("--protocol-version 5", "--protocol-version 6"),
            ("--claimed-version 6", "--claimed-version 7"),
            ("--claimed-version 5", "--claimed-version 6"),
            ("propose upgrade 6", "propose upgrade 7"),
            ("^protocol *version 6", "^protocol *version 7"),
        )
    ),
    # No test here runs the next two examples.
    UpgradeStep(
        "docs/running-a-node.md",
        old="key_host: gateway",
        new="custodian: CUSTODIAN_PUBLIC_KEY, listing_authority: LISTING_PUBLIC_KEY",
        announcement="key_host",
    ),
    UpgradeStep(
        "docs/python.md",
        old="vault.deposit(wallet, alice.account, 500)",
        new="vault.deposit(wallet, address(alice.account), 500)",
        announcement="vault.deposit",
    ),
)
