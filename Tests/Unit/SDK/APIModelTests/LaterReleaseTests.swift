// Answers of a later release, which this one must still read.

import APIModel
import Platform
import Testing

@Suite struct LaterReleaseTests {
  @Test(arguments: [("halted", UnderlyingStatus.Condition.halted), ("frozenOver", .unknown)])
  func `A new condition of an underlying counts as unknown`(word: String, expected: UnderlyingStatus.Condition) throws {
    let answer = #"{"name": "BTC", "condition": "\#(word)", "measures": []}"#
    #expect(try JSONText.read(UnderlyingStatus.self, Array(answer.utf8)).condition == expected)
  }
}
