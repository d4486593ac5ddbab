// Commands against a server that answers with the most extreme numbers that they can read.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct ExtremeReplyTests {
    private static let state = #""height":1,"stateRoot":"b","consistency":"local""#
    private static let survival = """
      {"account":"a","reactionMilliseconds":9223372036854775807,"liquidation":null,"reason":null,
      "hedge":{"buffer":"1","moveUp":null,"moveDown":null,"probability":"-9223372.036854775807","stressed":"1",
      "underlyings":[]},"markets":[{"underlying":"BTC","index":"1","volatility":"1","priceAgeMilliseconds":-1}],
      "latency":{"source":"probes","samples":-1,"p50Milliseconds":1e308,"maxMilliseconds":-1e308},\(state)}
      """
    private static let events = """
      {"events":[{"height":1,"time":"t","sequence":1,"type":"trade","account":"a","fee":"9223372036854.775807",
      "amount":"-1"}],"from":1,"to":18446744073709551615,"next":null,"first":1,"head":18446744073709551615,\(state)}
      """
    private static let finality = #""finality":{"p50Milliseconds":1e308,"p99Milliseconds":-1e308,"samples":1}"#
    private static let feed = """
      {"accepted":1,"refused":[{"line":-9223372036854775808,"reason":"malformed","message":"m"}],"totals":{}}
      """

    /// A command line, the end of the path that it reads, and what is replaced in the node's answer: all of it for nil.
    private static let cases: [(command: String, route: String, pattern: String?, replacement: String)] = [
      ("status", "/status", #""peers":\d+"#, #""peers":9223372036854775807"#),
      ("top --once", "/status", #""finality":\{[^}]*\}"#, finality),
      ("query survival alice", "/survival", nil, survival),
      ("oracle publish", "/lines", nil, feed),
      ("export statement --account alice", "/events", nil, events),
    ]

    @Test(arguments: cases.indices) func aCommandDoesNotCrash(place: Int) throws {
      let (command, route, pattern, replacement) = Self.cases[place]
      let devnet = try Devnet.current()
      let server = try RecordingProxy(to: devnet.api(0)) { request, forward in
        guard request.path.hasSuffix(route) else { return forward() }
        var answer = Answer()
        answer.body = replacement
        if let pattern {
          let honest = forward().body
          // Without a match the command gets no answer, so that the case cannot pass untested.
          guard let match = try? Regex(pattern).firstMatch(in: honest) else { return Answer() }
          answer.body = honest[..<match.range.lowerBound] + replacement + honest[match.range.upperBound...]
        }
        answer.status = 200
        return answer
      }
      defer { server.stop() }
      let words = command.replacing("alice", with: devnet.account("alice")).split(separator: " ").map(String.init)
      let result = Program.run(words + ["--socket", server.socket], input: "{}\n")
      #expect(result.code == 0 && server.takeRequests().contains { $0.path.hasSuffix(route) }, result.summary)
    }
  }
}
