// Holds docs/spec/market/transactions.md and its vectors, which a second encoder wrote, against the node's codec.

import APIModel
import Books
import Clearing
import Client
import Execution
import Foundation
import Interchain
import Platform
import Primitives
import Shards
import Sodium
import TestSupport
import Testing
import Wire

@Suite struct TransactionVectorTests {
  private let file: JSONValue
  private let page: String
  private let vectors: [JSONValue]
  private let terms: NetworkTerms
  private let key: SigningKey

  init() throws {
    let folder = URL(fileURLWithPath: PackageRoot.path("docs/spec/market"))
    file = try JSONText.read(
      JSONValue.self, Array(Data(contentsOf: folder.appendingPathComponent("transaction-vectors.json"))))
    page = try String(contentsOf: folder.appendingPathComponent("transactions.md"), encoding: .utf8)
    vectors = try #require(file["vectors"]?.array)
    terms = NetworkTerms(
      chain: try #require(Digest(hex: file.text("chainId"))),
      underlyings: file.texts("underlyings").map { UnderlyingTerms(symbol: $0) }, sources: file.texts("sources"))
    key = try #require(SigningKey(seed: file.bytes("seed")))
  }

  @Test func theEncoderGivesEachVector() throws {
    for vector in vectors {
      let name = Comment(rawValue: vector.text("name"))
      let document = try ActionDocument(["mode": vector["mode"]!, "actions": vector["actions"]!], terms: terms)
      let decoded = try WireReader.decode(Transaction.self, from: vector.bytes("bytes"))
      let account: AccountID? = AccountID(hex: vector.text("account"))
      var transaction = Transaction(
        chain: terms.chain, signer: key.publicKey, account: account,
        nonce: try #require(UInt64(vector.text("nonce"))), expiry: try #require(Int64(vector.text("expiry"))),
        clientID: UInt64(vector.text("clientId")), mode: document.mode,
        actions: vector["sealing"] == nil ? document.actions : decoded.actions)
      #expect(transaction.signingBytes == vector.bytes("message"), name)
      transaction.signature = key.sign(transaction.signingBytes)
      #expect(transaction.signature.hex == vector.text("signature"), name)
      #expect(transaction.wireBytes == vector.bytes("bytes") && transaction == decoded, name)
    }
  }

  @Test func aNodeAcceptsEachVector() {
    for vector in vectors {
      let input = TransactionCheck.run(vector.bytes("bytes"), chain: terms.chain, scheme: .ed25519)
      #expect(input.signatureValid && input.hash.hex == vector.text("hash"), "\(vector.text("name"))")
      #expect(vector["sealing"] == nil || input.isSealValid)
    }
  }

  @Test func theFieldsSpellTheBody() throws {
    for vector in vectors {
      var body: [UInt8] = []
      for field in try #require(vector["fields"]?.array).map({ $0.array?.compactMap(\.string) ?? [] }) {
        guard let size = ["u8": 1, "u32": 4, "u64": 8, "i64": 8][field[1]] else {
          body += try #require(Hex.decode(field[2]))
          continue
        }
        let value = try #require(Int128(field[2]))
        body += (0..<size).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
      }
      #expect(body == vector.bytes("bytes").dropLast(64), "\(vector.text("name"))")
    }
  }

  @Test func everyTraderActionHasAVector() throws {
    let covered = Set(try actions().map(\.tag))
    for tag in ActionTag.allCases where !tag.isForOperators {
      #expect(covered.contains(tag), "\(tag) has no vector")
    }
  }

  @Test func theInterchainBodiesAreActionsOfTheirSystems() throws {
    for case .port(let request) in try actions() {
      switch request.system {
      case .swap: #expect(try request.decode(SwapAction.self).request == request)
      case .link: #expect(try request.decode(LinkAction.self).request == request)
      case .shard: #expect(try request.decode(ShardAction.self).request == request)
      case .delivery: #expect(try request.decode(ShardDelivery.self).request == request)
      case .book: #expect(try request.decode(BookAction.self) == .deposit(3, seat: 7, amount: 50_000_000_000))
      }
    }
  }

  @Test func everySelectorAndOrderOptionHasAVector() throws {
    var seen: [String: Set<UInt8>] = [:]
    for action in try actions() {
      if case .cancel = action { seen["selector", default: []].insert(action.wireBytes[1]) }
      guard case .place(let order) = action else { continue }
      seen["timeInForce", default: []].insert(order.timeInForce.rawValue)
      seen["selfTrade", default: []].insert(order.selfTrade.rawValue)
    }
    let bytes = Set(UInt8.min...UInt8.max)
    // The selector of resting orders needs another behind it, such as 6 for a side.
    let selectors = bytes.filter { byte in
      [[byte], [byte, 6]].contains { (start: [UInt8]) -> Bool in
        var reader = WireReader(start + [UInt8](repeating: 1, count: 16))
        return (try? CancelSelector(from: &reader)) != nil
      }
    }
    #expect(seen["selector"] == selectors)
    #expect(seen["timeInForce"] == bytes.filter { TimeInForce(rawValue: $0) != nil })
    #expect(seen["selfTrade"] == bytes.filter { SelfTradePrevention(rawValue: $0) != nil })
  }

  @Test func idsAreDerivedAsThePageSays() throws {
    #expect(key.publicKey.hex == file.text("publicKey"))
    #expect(SigningKey(seed: file.bytes("otherSeed"))?.publicKey.hex == file.text("otherPublicKey"))
    #expect(AccountID(subAccount: 1, of: AccountID(key.publicKey)).hex == file.text("subAccount1"))
    for (name, id) in try #require(file["instruments"]?.object) {
      #expect(String(try terms.instrument(name).raw) == id.string)
    }
  }

  @Test func thePageShowsTheKeyAndTheFirstVector() throws {
    let blocks = page.components(separatedBy: "```text\n").dropFirst().map { $0.components(separatedBy: "```")[0] }
    try #require(blocks.count == 2)
    #expect(try KeyFile.parse(blocks[0], path: "page").open { SecretBytes(count: 1) }.publicKey == key.publicKey)
    let digits = blocks[1].split(separator: "\n").map { $0.components(separatedBy: "  ")[0] }.joined()
    #expect(digits.filter { $0 != " " } == vectors[0].text("bytes"))
  }

  private func actions() throws -> [Action] {
    try vectors.flatMap { try WireReader.decode(Transaction.self, from: $0.bytes("bytes")).actions }
  }
}

extension JSONValue {
  fileprivate func text(_ key: String) -> String { self[key]?.string ?? "" }
  fileprivate func texts(_ key: String) -> [String] { self[key]?.array?.compactMap(\.string) ?? [] }
  fileprivate func bytes(_ key: String) -> [UInt8] { Hex.decode(text(key)) ?? [] }
}
