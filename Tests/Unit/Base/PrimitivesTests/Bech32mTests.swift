// The vectors are those of BIP-350, by Pieter Wuille, under the 2-clause BSD licence:
// https://github.com/bitcoin/bips/blob/master/bip-0350.mediawiki

import Primitives
import Testing

@Suite struct Bech32mTests {
  /// The witness program of the BIP's address bc1p0xlx..., which has the same 52 digits.
  private let hex: String = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798"
  private let address: String = "novation10xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vqsuejfl"

  private func refusal(_ text: String) -> String {
    do { return try AccountID(text: text).hex } catch { return error.description }
  }

  @Test func thePublishedValidStringsAreReadAndWrittenAgain() throws {
    for text in [
      "A1LQFN3A", "a1lqfn3a",
      "an83characterlonghumanreadablepartthatcontainsthetheexcludedcharactersbioandnumber11sg7hg6",
      "abcdef1l7aum6echk45nj3s0wdvt2fg8x9yrzpqzd3ryx",
      "11llllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllludsr8",
      "split1checkupstagehandshakeupstreamerranterredcaperredlc445v", "?1v759aa",
      "bc1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vqzk5jj0",
    ] { #expect(try Bech32m(text).text == text.lowercased()) }
  }

  @Test func thePublishedInvalidStringsAreRefusedForTheirReasons() {
    let cases: [(String, Bech32m.Fault)] = [
      (" 1xj0phk", .character(position: 1)), ("\u{7f}1g6xzxy", .character(position: 1)),
      ("\u{80}1vctc34", .character(position: 1)),
      ("an84characterslonghumanreadablepartthatcontainsthetheexcludedcharactersbioandnumber11d6pts4", .layout),
      ("qyrz8wqd2c9m", .layout), ("1qyrz8wqd2c9m", .layout), ("y1b0jsk6g", .character(position: 3)),
      ("lt1igcx5c0", .character(position: 4)), ("in1muywd", .layout), ("mm1crxm3i", .character(position: 9)),
      ("au1s5cgom", .character(position: 8)), ("M1VUXWEZ", .checksum), ("16plkw9", .layout), ("1p2gdwpf", .layout),
      ("bc1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vqh2y7hd", .checksum),
      ("tb1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vq47Zagq", .mixedCase),
    ]
    for (text, fault) in cases { #expect(throws: fault, "\(text)") { try Bech32m(text) } }
  }

  @Test func anAccountHasOneAddress() throws {
    let id = try AccountID(text: hex)
    #expect(id.address == address)
    for text in [address, address.uppercased()] { #expect(try AccountID(text: text) == id) }
    let padded = "novation10xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vpd2d85d"
    for other in [
      padded, Bech32m(prefix: "notation", bytes: id.bytes).text,
      Bech32m(prefix: "novation", bytes: id.bytes + [0]).text,
    ] { #expect(refusal(other) == "is not the address of a Novation account") }
    for text in ["", "alice", "0x" + hex, hex + "0"] { #expect(refusal(text).hasPrefix("is not 64 hex digits")) }
  }

  @Test func aSlipAnywhereFailsTheChecksum() {
    let right = Array(address)
    for index in right.indices {
      let (before, after) = (String(right[..<index]), String(right[(index + 1)...]))
      var slips = "ql1bQé".map { "\(before)\($0)\(after)" }
      slips.append(before + after)
      slips.append("\(before)q\(right[index])\(after)")
      slips.append("\(before)\(after.prefix(1))\(right[index])\(after.dropFirst())")
      for slip in slips where slip != address { #expect(refusal(slip).contains("checksum"), "\(slip)") }
    }
  }
}
