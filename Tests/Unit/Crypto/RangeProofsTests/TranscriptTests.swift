import Primitives
import Testing
import ZeroKnowledge

@Suite struct TranscriptTests {
  /// The last 16 bytes of what Python's hashlib gives, for lengths on both sides of each rate.
  @Test(arguments: [
    (0, "f500199d95b6d3e301758586281dcd26", "ff96390bf9a66d1368b208e21f7c10d0"),
    (71, "7056e1cc7dc7a48ff7c3167d389f117c", "997b9861f401137bef1d94534ed80160"),
    (72, "647cc04e1c23d8caaa6a58c21dd26c07", "c4a36ca13b4cac7cf80c2fb9c081a2c2"),
    (135, "571d6779b15829b2faa280fc60b50645", "68759099525c4a6da6733c2eabb3bb4a"),
    (136, "875ac83a1156fd7f6e2a37af26c07fb2", "1a24d648b1bf2b782c7c7a0867dbae51"),
    (300, "e56518c441c9d677c6801e19527b3327", "7aa7318b484c36d802e4a590227f7ba5"),
  ])
  func hashesAgreeWithAnotherImplementation(length: Int, sha3: String, shake: String) {
    let message = (0..<length).map { UInt8($0 % 251) }
    #expect(Hex.encode(Array(Keccak.sha3Of512Bits(message).suffix(16))) == sha3)
    #expect(Hex.encode(Array(Keccak.shake256(message, count: 300).suffix(16))) == shake)
  }

  /// This and the next are the test transcripts of github.com/gtank/merlin.
  @Test func theSimplePublishedTranscript() {
    var transcript = Transcript(label: "test protocol")
    transcript.append("some label", Array("some data".utf8))
    let challenge = transcript.challenge("challenge", count: 32)
    #expect(Hex.encode(challenge) == "d5a21972d0d5fe320c0d263fac7fffb8145aa640af6e9bca177c03c7efcf0615")
  }

  @Test func theComplexPublishedTranscript() {
    var transcript = Transcript(label: "test protocol")
    transcript.append("step1", Array("some data".utf8))
    var challenge: [UInt8] = []
    for _ in 0..<32 {
      challenge = transcript.challenge("challenge", count: 32)
      transcript.append("bigdata", Array(repeating: 99, count: 1024))
      transcript.append("challengedata", challenge)
    }
    #expect(Hex.encode(challenge) == "a8c933f54fae76e3f9bea93648c1308e7dfa2152dd51674ff3ca438351cf003c")
  }

  @Test func theBoundariesBetweenLabelsAndMessagesCount() {
    let splits = [[("a", "bc")], [("ab", "c")], [("a", "b"), ("", "c")], [("a", "bc"), ("", "")]]
    let challenges = splits.map { messages in
      var transcript = Transcript(label: "boundaries")
      for (label, message) in messages { transcript.append(label, Array(message.utf8)) }
      return transcript.challenge("challenge", count: 32)
    }
    #expect(Set(challenges).count == splits.count)
  }
}
