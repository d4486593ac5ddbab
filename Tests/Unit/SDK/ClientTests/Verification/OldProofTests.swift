// PROOF-5: receipts and blocks far below their certificate, from the executor through the ledger to the verifier.

import Ledger
import Platform
import Primitives
import ProofFixtures
import Testing
import Verifier

@Suite struct OldProofTests {
  /// The leaders of two blocks in three pass over a root.
  private static func chain(blocks: Height) throws -> LaggingChain {
    try LaggingChain(named: (0..<blocks).map { $0 - $0 % 3 })
  }

  @Test func `PROOF-5: a history path proves every field of an old receipt`() throws {
    let chain = try Self.chain(blocks: 300)
    for height: Height in [1, 2, 3, 127, 253, 254, 255, 256, 257, 280] {
      let document = try #require(try chain.receipt(at: height, certified: 300, plainMax: 0), "\(height)")
      let report = try chain.verifier.verify(document.bytes)
      #expect(report.kind == .receipt && report.height == 300 && report.unproven.isEmpty, "\(report.unproven)")
      #expect(document["proof"]?["earlierReceipt"]?["headers"]?.array?.count == 1)
    }
  }

  @Test func `PROOF-5: an old block is proven, with its state root if a header names that`() throws {
    let chain = try Self.chain(blocks: 20)
    let named = try chain.verifier.verify(try #require(try chain.block(3...4, certified: 20)).bytes)
    #expect(named.kind == .block && named.height == 3 && named.proven.contains("stateRoot"))
    let alone = try #require(try chain.block(3...3, certified: 20))
    #expect(try chain.verifier.verify(alone.bytes).unproven.contains { $0.field == "stateRoot" })
    #expect(chain.verifier.refuses(alone.replacing("height", with: 4), "height is printed as"))
    #expect(chain.verifier.refuses(alone.replacing("proof", "history", with: .null), "is not the parent"))
  }

  @Test func `PROOF-5: no part of a history path can be changed`() throws {
    let chain = try Self.chain(blocks: 20)
    let document = try #require(try chain.receipt(at: 3, certified: 20, plainMax: 0))
    let other = try #require(try chain.receipt(at: 6, certified: 20, plainMax: 0)?["proof"]?["earlierReceipt"])
    let path = try #require(document["proof"]?["earlierReceipt"]?["history"]?["path"]?.array)
    func refuses(_ member: String, _ value: JSONValue?, _ reason: String) -> Bool {
      chain.verifier.refuses(document.replacing("proof", "earlierReceipt", member, with: value ?? .null), reason)
    }
    func history(_ blocks: JSONValue, _ path: [JSONValue]) -> JSONValue { ["blocks": blocks, "path": .array(path)] }
    let zero = JSONValue.string(Digest.zero.hex)
    var forged = [other["history"], history(20, path + [zero]), history(20, Array(path.dropLast()))]
    forged += [0, 16, 19, 21, .integer(.max)].map { history($0, path) }
    forged += path.indices.map { place in history(20, path.indices.map { $0 == place ? zero : path[$0] }) }
    for value in forged { #expect(refuses("history", value, "is not in the history"), "\(String(describing: value))") }
    #expect(refuses("headers", other["headers"], "is not in the history"))
    #expect(refuses("headers", .array([]), "is the path of no header"))
    for value in [history(-1, path), history(20, ["00"]), history(20, Array(repeating: zero, count: 65)), "text"] {
      #expect(refuses("history", value, "is not a number of blocks with a list of digests"))
    }
  }
}
