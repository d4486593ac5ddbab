// Shards on real processes: a round trip of cash, the manual's page, and the demonstration of a forged checkpoint.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ShardTests {
    /// Stops the page's watcher once it has started, so that the owner's own claims are the ones that pay.
    private static let withoutWatcher = #"""
      novation() {
        command novation "$@" || return
        if [ "$1 $2" = 'devnet up' ]; then kill "$(cat "$D/shard0/watcher/pid")" 2>/dev/null || true; fi
      }
      """#

    /// Mistakes that must be refused, on the page's network. `refused CODE TEXT COMMAND...` requires the code and the text.
    private static let mistakes = #"""
      refused() {
        local code=0 said
        said=$(novation "${@:3}" 2>&1) || code=$?
        [[ $code = "$1" && $said = *"$2"* ]] || { echo "${*:3}: exit code $code: $said"; exit 1; }
      }
      refused 1 'does not belong to a shard' shard withdraw --amount 1 --key alice
      refused 1 'closed' shard deposit --shard shard0 --amount 1 --key alice
      refused 1 'only a posted one' shard challenge 1 --shard shard0 --key bob
      refused 1 'names no anchor' shard register "$D/genesis.json" --key "$D/node0/identity.key"
      sed 's/"clockRate" *: *1/"clockRate": 2/' "$D/shard0/genesis.json" >"$D/fast.json"
      refused 1 'clockRate' shard register "$D/fast.json" --key "$D/node0/identity.key"
      refused 1 'already admitted' shard approve "$D/east.json" --terms "$TERMS" --key "$D/node3/identity.key"
      refused 1 'cannot be changed' devnet up --dir "$D" --detach --shards 2
      novation devnet up --dir "$D" --detach
      refused 1 'belongs to a shard' shard deposit --shard shard0 --amount 1 --key alice --socket "$SHARD"
      novation shard bond release --shard shard0 --key "$D/shard0/node0/identity.key"
      """#

    @Test func thePageForcesAWithdrawalAndExitsFromAHaltedShard() throws {
      let page = try ManualPage(
        following: "docs/shards.md", before: Self.withoutWatcher, adding: Self.mistakes)
      try page.expect("Deposit and trade", /BTC-22APR26-100000-C +buy +2 +0 +filled/)
      try page.expect("Withdraw", /paid now +1000 USD/)
      try page.expect("If the shard ignores you", /paid now +2000 USD\npaid in all +3000 USD/)
      try page.expect("If the shard ignores you", /BTC-22APR26-100000-C +1 +6300\s/)
      // Her deposit, less about 6,400 USD for the remaining call, plus its mark.
      try page.expect("If the shard halts or cheats", /paid in all +(?:49|50)\d{3}[. ]/)
      try page.expect("If the shard halts or cheats", /state +finished \(halted\)/)
      try page.expect("If the shard halts or cheats", /250000 deposited, 10000 slashed/)
      try page.expect("Start a shard", /shard +east\n.*\nstate +open/)
    }

    /// The script makes the checks, and fails unless all hold.
    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func theDemoMovesASpreadAndSurvivesAForgedCheckpoint() throws {
      let result = Program.runTool(
        Laboratory.variables + [Package.path("deploy/dev/demo-interchain.py")],
        seconds: 4 * Timeout.hang)
      #expect(result.code == 0, "\(result.output.suffix(3000))\n\(result.error.suffix(2000))")
      #expect(result.output.contains("checked: every payment is exact to the micro-dollar"))
    }
  }
}
