// Which routes the socket and the read-only listener have. TradingListenerTests checks the trading listener.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite struct ExposureTests {
    /// The account page is off, as in every configuration that does not turn it on.
    /// No route takes DELETE, so a listener names the methods of each path that it has without running a handler.
    @Test func eachListenerHasExactlyItsRoutes() throws {
      let devnet = try Devnet(["--validators", "1", "--dashboard"], nodes: 1)
      defer { devnet.tearDown() }
      let port = try #require(devnet.document["nodes"][0]["listener"].text.split(separator: ":").last)
      let notReadOnly: Set = [
        "/v1/transactions", "/v1/margin/what-if", "/v1/records", "/v1/oracle/feeds", "/v1/oracle/lines", "/v1/duties",
        "/v1/test/observations", "/v1/risk/stress", "/v1/invitation", "/account",
      ]
      let paths = try OpenAPI().document["paths"]
      for (listener, absent) in [(devnet.api(0), Set(["/", "/account"])), (API(socket: String(port)), notReadOnly)] {
        #expect(absent.isSubset(of: paths.keys))
        for path in paths.keys {
          let answer = listener.post(path.replacing(/\{\w+\}/, with: "1"), [], method: "DELETE")
          let methods = paths[path]["get"] == .null ? "POST" : "GET, HEAD"
          #expect(answer.status == (absent.contains(path) ? 404 : 405), "\(path)")
          #expect(answer.headers["allow"] == (absent.contains(path) ? nil : methods), "\(path)")
        }
      }
    }
  }
}
