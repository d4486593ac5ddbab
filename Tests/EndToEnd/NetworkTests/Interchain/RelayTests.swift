// Links between two networks of real processes: the manual, the commands, and relayers and nodes that die in mid-transfer.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RelayTests {
    @Test func theLinksPageMovesCashAndACallSpread() throws {
      let cleanUp =
        #"trap 'kill ${RELAYER:-} || :; for N in a b; do novation devnet down --dir "$D/$N" || :; done' EXIT"#
      let page = try ManualPage(following: "docs/links.md", before: cleanUp)
      try page.expect("Run a relayer", /\n[0-9a-f]{16} +open\s/)
      try page.expect("Send cash", /fee +0\.26 USD\noutcome +accepted/)
      try page.expect("Send cash", /1002500/)
      try page.expect("Move positions", /outcome +accepted/)
      try page.expect("Move positions", /BTC-22APR26-110000-C +-1 [\s\S]*BTC-22APR26-110000-C +1\s/)
      try page.expect("Limit the risk", /inbound +.* of 20000 USD a day/)
    }
  }
}
