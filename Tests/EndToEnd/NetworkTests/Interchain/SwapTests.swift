// SWAP-1 and SWAP-2 between a devnet and a real Litecoin node on loopback.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SwapTests {
    private static let hasTools: Bool =
      Program.runTool(["sh", "-c", "command -v litecoind && python3 -c 'import embit'"]).code == 0

    @Test(.enabled(if: hasTools, "litecoind or embit is not installed"))
    func `SWAP-2 Both directions and both refunds work with signed transactions`() throws {
      let setup = """
        export RPC_PORT=\(Ports.reserve()) PYTHONDONTWRITEBYTECODE=1
        trap 'coins stop 2>/dev/null || true' EXIT
        """
      let page = try ManualPage(
        following: "docs/swaps.md", before: setup, adding: "source Tests/EndToEnd/Swaps/cases.sh")
      try page.expect("Lock the dollars", /amount +100 USD/)
      try page.expect("Claim both", /0\.99990000/)
      try page.expect("Limits", /all swaps ended as they should/)
    }
  }
}
