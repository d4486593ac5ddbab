// Commands against a server that answers with the most extreme numbers that they can read.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ExtremeReplyTests {
    private static let account: String = String(repeating: "a", count: 64)

    /// A command line, and the document that each of its requests gets.
    private static let cases: [(command: String, document: String)] = [
      ("status", #"{"peers":9223372036854775807,"validators":4,"quorum":3}"#),
      ("top --once", #"{"finality":{"p50Milliseconds":1e308,"p99Milliseconds":-1e308}}"#),
      ("query survival \(account)", #"{"hedge":{"probability":"-9223372.036854775807"},"markets":[{}]}"#),
      ("oracle publish", #"{"accepted":1,"refused":[{"line":-9223372036854775808}]}"#),
      (
        "export statement --account \(account)",
        """
        {"balances":{"USD":"1"},"height":1,"head":1,"to":1,
        "events":[{"height":1,"fee":"9223372036854.775807","amount":"-1"}]}
        """
      ),
    ]

    @Test(arguments: cases) func aCommandDoesNotCrash(command: String, document: String) throws {
      let server = try RecordingProxy(to: API(socket: "/nonexistent")) { _, _ in
        var answer = Answer()
        (answer.status, answer.body) = (200, document)
        return answer
      }
      defer { server.stop() }
      let words = command.split(separator: " ").map(String.init)
      let result = Program.run(words + ["--socket", server.socket], input: "{}\n")
      #expect(result.code == 0, result.summary)
    }
  }
}
