// Changes of the market on real nodes, as docs/governance.md describes them.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct GovernanceTests {
    /// Runs while the page's devnet is up, after all its changes.
    private static let afterwards = #"""
      fails() { if "$@"; then echo "accepted: $*"; exit 1; fi; }
      fails as 0 propose parameter risk.priceRangePpm 95%
      fails as 0 propose parameter risk.maintenancePpm 80
      fails as 0 propose parameter liquidation.graceSeconds 365d
      fails as 0 propose parameter governance.noticeSeconds 30d
      fails as 0 propose parameter marginNoticeSeconds 30d
      fails as 0 propose parameter liquidation.insurance 5
      fails novation attest deposit --number 2 --account bob --amount 1 --key custodian
      as 0 propose data node0 --operator Acme
      as 1 approve $((CHANGE + 1)) --dry-run
      novation validator status
      GROUP=$(novation status --json | sed -n 's/.*"groupKey" *: *"\([0-9a-f]*\)".*/\1/p' | sed -n 1p)
      PINS="--chain $(novation genesis check "$D/genesis.json") --group-key $GROUP"
      novation order place --key bob --side buy --instrument BTC-22APR26 --quantity 0.01 --price 99000 --json > "$D/old.json"
      echo '{"actions":[{"type":"list","instruments":[{"instrument":"SOL-22APR26","tick":"0.01","lot":"1"}]}]}' |
        novation submit - --key authority
      until novation query instrument SOL-22APR26 --json | grep '"markPrice" *: *"' >/dev/null; do sleep 0.5; done
      novation order place --key maker1 --side sell --instrument SOL-22APR26 --quantity 3 --price 100.2 --sealed --group-key "$GROUP"
      novation order place --key bob --side buy --instrument SOL-22APR26 --quantity 3 --price 100.2 --proven
      novation devnet restart --dir "$D" --node 1
      for HASH in "$EARLY" "$(sed -n 's/.*"transaction" *: *"\([0-9a-f]*\)".*/\1/p' "$D/old.json")"; do
        novation query transaction "$HASH" --proof --json --socket "$D/node1/novation.sock" | novation verify - $PINS
      done
      novation query position bob --socket "$D/node1/novation.sock"
      novation key delegate vault --order-notional unlimited --for 30d --key bob
      novation query account bob
      """#

    @Test func theManualChangesEverythingAndOldReceiptsStillVerify() throws {
      // A receipt from before the third underlying.
      let early = #"""
        EARLY=$(for H in $(seq 30); do novation query block $H --json; done |
          sed -n 's/^ *"\([0-9a-f]\{64\}\)",*$/\1/p' | sed -n 1p)

        """#
      let page = try ManualPage(following: "docs/governance.md", adding: early + Self.afterwards)
      try page.expect("Change parameters", /fees\.takerPpm +300 -> 250\n/)
      try page.expect(
        "Change parameters", /below their initial margin: [12]; below their maintenance margin, and so liquidated: 0/)
      try page.expect("Change parameters", /It applies 3s after its approval/)
      try page.expect("Treasury", /custody\.accountDaily +50000[. ]/)
      try page.expect("Treasury", /insurance fund +[\d,]*20,?100/)
      try page.expect("Treasury", /risk\.priceRangePpm +200000 +from 160000 to 900000/)
      try page.expect("Treasury", /risk\.priceRangePpm is 950000, but must be from 160000 to 900000/)
      try page.expect("Treasury", /maintenancePpm is 80, but must be from 500000 to 1000000/)
      try page.expect("Treasury", /graceSeconds is 31536000, but must be from 0 to 600/)
      try page.expect("Treasury", /\.noticeSeconds is 2592000, but must be from 1 to 604800/)
      try page.expect("Treasury", /marginNoticeSeconds is 2592000, but must be from 1 to 604800/)
      try page.expect("Treasury", /risk\.gapAllowance\.SOL +500,?000/)
      try page.expect("Treasury", /operatorName +\S+ -> Acme\nNothing was sent/)
      try page.expect("Treasury", /SOL-22APR26 +3 +100\.2/)
      try page.expect("Treasury", /trade +any\s.*20\d\d-\d\d-\d\d/)
    }
  }
}
