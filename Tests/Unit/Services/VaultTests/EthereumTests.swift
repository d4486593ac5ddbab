// Ethereum's formats. The expected hashes were computed with web3.py and eth-abi.

import Client
import Ethereum
import Primitives
import Testing
import VaultServices

@Suite struct EthereumFormatTests {
  @Test(arguments: [
    (0, "c5d2460186f7233c927e7db2dcc703c0e500b653ca82273b7bfad8045d85a470"),
    (135, "cbdfd9dee5faad3818d6b06f95a219fd290b0e1706f6a82e5a595b9ce9faca62"),
    (136, "7ce759f1ab7f9ce437719970c26b0a66ff11fe3e38e17df89cf5d29c7d7f807e"),
    (137, "ac73d4fae68b8453f764007c1a20ce95994187861f0c3227a3a8e99a73a3b1db"),
    (300, "4699841dafd5e26cca72b05a41d38c96b4b468e5a6cbf694cbebe77dacdf6528"),
  ]) func keccakIsRightAroundTheEndOfABlock(length: Int, hash: String) {
    #expect(Keccak256.hash((0..<length).map { UInt8($0 % 251) }).hex == hash)
  }

  /// Examples of EIP-55.
  static let addresses = ["0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed", "0xD1220A0cf47c7B9Be7A2E6BA89F429762e7b9aDb"]

  @Test(arguments: addresses) func anAddressInOneCaseGetsItsChecksum(text: String) throws {
    for typed in [text, text.lowercased(), "0x" + text.dropFirst(2).uppercased()] {
      #expect(try EthereumAddress(typed).description == text)
    }
  }

  @Test(arguments: addresses) func aMistypedCharacterIsRefused(text: String) {
    for index in text.indices.dropFirst(2) {
      var typed = text
      typed.replaceSubrange(index...index, with: text[index] == "7" ? "8" : "7")
      #expect(throws: EthereumAddress.Fault.wrongChecksum) { try EthereumAddress(typed) }
    }
  }

  @Test func whatTheVaultCannotPayIsNoAddress() {
    let good = Self.addresses[0]
    for text in ["", "0x", String(good.dropFirst(2)), "0X" + good.dropFirst(2), good + " ", good + "00", "alice.eth"] {
      #expect(throws: EthereumAddress.Fault.malformed) { try EthereumAddress(text) }
    }
    #expect(throws: EthereumAddress.Fault.zero) { try EthereumAddress("0x" + String(repeating: "0", count: 40)) }
  }

  @Test func nestedValuesAreEncodedWithHeadsAndTails() {
    func word(_ byte: UInt8) -> ABIValue { .word(Array(repeating: byte, count: 32)) }
    let proof = ABIValue.tuple([
      .bytes(Array(0..<33)), word(1), .tuple([word(2), word(3)]), .number(7), .bytes([]),
      .array([word(4), word(4), word(4)]),
    ])
    let hash = Keccak256.hash(ABIValue.tuple([proof, .number(9)]).encoded)
    #expect(hash.hex == "b798c393c2859717e528b20c9a2dc98c5d1a8d85bfc8b5d403e9e92eac4e7da5")
    #expect(Hex.encode(ABIValue.call("approve(address,uint256)", [])) == "095ea7b3")
  }

  @Test func aProvidersErrorCannotRepeatTheKey() throws {
    let key = "0123456789abcdef"
    let url = try EthereumURL("https://node.example/v3/\(key)?token=\(key.uppercased())")
    #expect(url.hidingSecrets(in: "v3: \(key), \(key.uppercased())") == "v3: ..., ...")
    // The key stands across the place at which a long message is cut.
    let body = #"{"error":{"message":"\#(String(repeating: "x", count: 190)) \#(key)"}}"#
    let fault = #expect(throws: EthereumRPC.Fault.self) { try EthereumRPC.block(status: 401, body: Array(body.utf8)) }
    #expect(fault == .refused(String(repeating: "x", count: 190) + "..."))
  }

  @Test func aURLShowsOnlyItsServer() throws {
    #expect(try EthereumURL("https://node.example/v3/secret?key=secret").description == "https://node.example")
    #expect(try EthereumURL("http://127.0.0.1:8545?key=secret").description == "http://127.0.0.1:8545")
    for text in ["secret", "ws://a/secret", "http://user:secret@a", "http://a:0/secret", "http://a/ secret", "http://"]
    {
      let error = #expect(throws: EthereumURL.Invalid.self) { try EthereumURL(text) }
      #expect(error?.description.contains("secret") == false)
    }
  }
}

@Suite struct EthereumReplyTests {
  private let hash = "0x" + String(repeating: "ab", count: 32)

  private func reply(_ members: String) -> [UInt8] { Array(#"{"jsonrpc":"2.0","id":1,\#(members)}"#.utf8) }

  private func block(number: String = "0x1b4", time: String = "0x64") throws(EthereumRPC.Fault) -> EthereumBlock {
    let body = reply(#""result":{"hash":"\#(hash)","number":"\#(number)","timestamp":"\#(time)","uncles":[]}"#)
    return try EthereumRPC.block(status: 200, body: body)
  }

  @Test func aBlockGivesItsHashNumberAndTime() throws {
    let found = try block()
    #expect(EthereumRPC.text(of: found.hash.bytes) == hash && found.number == 436 && found.seconds == 100)
  }

  @Test(arguments: ["", "0x", "100", "0x-1", "0x+1", "0xg", "0xffffffffffffffff", "0x10000000000000000"])
  func aBlockWithAnImpossibleTimeIsRefused(time: String) {
    #expect(throws: EthereumRPC.Fault.self) { try block(time: time) }
  }

  @Test func aNodeWithoutAFinalizedBlockSaysSoInEitherWay() {
    #expect(throws: EthereumRPC.Fault.noBlock) { try EthereumRPC.block(status: 200, body: reply(#""result":null"#)) }
    #expect(throws: EthereumRPC.Fault.refused("finalized block not found")) {
      try EthereumRPC.block(status: 200, body: reply(#""error":{"code":-32000,"message":"finalized block not found"}"#))
    }
  }

  @Test func aRevertGivesItsReason() {
    let data = EthereumRPC.text(of: ABIValue.call("Error(string)", [.bytes(Array("too late".utf8))]))
    #expect(throws: EthereumRPC.Fault.reverted("too late")) {
      try EthereumRPC.callResult(status: 200, body: reply(#""error":{"code":3,"message":"x","data":"\#(data)"}"#))
    }
    #expect(throws: EthereumRPC.Fault.reverted(nil)) {
      try EthereumRPC.callResult(status: 200, body: reply(#""error":{"code":-32000,"message":"execution reverted"}"#))
    }
  }

  @Test func nothingButASoundAnswerToTheRequestIsAResult() throws {
    #expect(try EthereumRPC.callResult(status: 200, body: reply(#""result":"0x01ff","error":null"#)) == [1, 255])
    let bodies = [
      reply(#""result":"0x1""#), reply(#""result":"01""#), reply(#""result":null"#), reply(#""other":1"#), [],
      reply(#""result":"0x01","error":{"code":1}"#), reply(#""result":"0x01","result":"0x02""#),
      Array(#"{"id":2,"result":"0x01"}"#.utf8), Array(#"[{"id":1,"result":"0x01"}]"#.utf8), Array("<html>".utf8),
    ]
    for body in bodies {
      #expect(throws: EthereumRPC.Fault.self) { try EthereumRPC.callResult(status: 200, body: body) }
    }
    #expect(throws: EthereumRPC.Fault.refused("HTTP status 429")) {
      try EthereumRPC.callResult(status: 429, body: reply(#""result":"0x01""#))
    }
  }

  @Test func aNodesMessageCannotDriveATerminal() {
    let message = #"\u001b[2J\n"# + String(repeating: " x", count: 10_000)
    let fault = #expect(throws: EthereumRPC.Fault.self) {
      try EthereumRPC.callResult(status: 500, body: reply(#""error":{"code":1,"message":"\#(message)"}"#))
    }
    guard case .refused(let shown) = fault else { return #expect(Bool(false), "not the node's error") }
    #expect(shown.utf8.allSatisfy { $0 >= 0x20 } && shown.count < 300)
  }
}
