// SWAP-1 and SWAP-2 between a devnet and a real Litecoin node on loopback.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SwapTests {
    private static let hasEmbit: Bool = Program.runTool(["python3", "-c", "import embit"]).code == 0

    @Test(.enabled(if: hasEmbit, "embit is not installed"))
    func `SWAP-2 No coin claim is signed for a wrong amount, key, lock or deadline`() {
      let result = Program.runTool(
        ["python3", "-B", Package.path("Tests/EndToEnd/Swaps/test_scripts.py")])
      #expect(result.code == 0, "\(result.error)")
    }
  }
}
