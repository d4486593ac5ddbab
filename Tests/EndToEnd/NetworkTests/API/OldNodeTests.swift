// A client works with a node of the previous release, and refuses an older one in clear words.

import NovationClient
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct OldNodeTests {
    @Test(arguments: [(1, true), (2, false)]) func onlyOneReleaseMayLieBetween(age: Int, isServed: Bool) async throws {
      let devnet = try Devnet.current()
      let node = devnet.api(0)
      let own = node.status["version"].text
      let numbers = own.split(separator: ".").compactMap { Int($0) }
      try #require(numbers.count == 3, "\(own)")
      let release = "\(numbers[0]).\(numbers[1] - age).0"
      let proxy = try RecordingProxy(to: node) { request, forward in
        var answer = forward()
        if request.path == "/v1/status" { answer.body = answer.body.replacing("\"\(own)\"", with: "\"\(release)\"") }
        return answer
      }
      defer { proxy.stop() }
      let complaint = "the node runs release \(release)"

      let result = Program.run(["query", "oracle", "--socket", proxy.socket])
      #expect(result.code == (isServed ? 0 : 1) && result.error.contains(complaint) != isServed, result.summary)
      let signed = Program.run(["cancel", "--all", "--key", devnet.keyPath("alice"), "--socket", proxy.socket])
      #expect(signed.error.contains(complaint) != isServed, signed.summary)
      do {
        _ = try await NodeClient(.socket(proxy.socket))
        #expect(isServed)
      } catch {
        #expect(!isServed && "\(error)".contains(complaint), "\(error)")
      }
    }
  }
}
