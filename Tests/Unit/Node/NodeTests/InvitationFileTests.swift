// The text of an invitation, as mail and chat leave it.

import APIModel
import Execution
import Governance
import Node
import Platform
import Primitives
import Sodium
import Testing

@Suite struct InvitationFileTests {
  private static let madeAt: Timestamp = 1_800_000_000 * Duration64.second

  private let file: InvitationFile
  private var lines: [String] { file.text.split(separator: "\n").map(String.init) }

  init() throws {
    let key = try #require(SigningKey(seed: [UInt8](repeating: 1, count: 32))).publicKey
    let document = GenesisFile(
      name: "one", network: "test", time: "2027-01-01T00:00:00Z", underlyings: ["BTC"],
      validators: [.init(name: "founder", key: key.hex, address: "127.0.0.1:7470")], custodian: key.hex,
      listingAuthority: key.hex, accounts: [], instruments: [])
    let genesis = try document.genesis()
    let point = TrustPoint(
      chain: genesis.chain, height: 7, block: .zero, stateRoot: .zero, epoch: 1, validators: genesis.members,
      groupKeys: [key], madeAt: Self.madeAt)
    let seat = Invitation.Seat(gateways: [key], gatewayTransactionsPerSecond: 700, minimumBlockInterval: 0)
    file = try InvitationFile(
      Invitation(point: point, genesis: Array(document.render().utf8), seat: seat), name: "mail")
  }

  private func refusal(_ body: () throws -> Void) -> String {
    do { try body() } catch { return "\(error)" }
    return "accepted"
  }

  private func refusal(of text: String) -> String {
    refusal { _ = try InvitationFile(text: Array(text.utf8), name: "mail") }
  }

  @Test func mailAndChatChangeNothing() throws {
    let texts = [
      file.text, lines.joined(separator: "\r\n"), lines.joined(separator: " "), "\u{feff}" + file.text,
      lines.map { "> >  \($0) \t" }.joined(separator: "\n"), "Hello Ann,\n```\n\(file.text)```\nBob, on 8/1",
      file.text.replacing("-----", with: "\u{2014}\u{2014}-"),
      lines.map { "\($0.prefix(20))=\r\n\($0.dropFirst(20))" }.joined(separator: "\r\n"),
    ]
    let wide: [UInt8] = [0xff, 0xfe] + file.text.utf8.flatMap { [$0, 0] }
    for bytes in texts.map({ Array($0.utf8) }) + [wide] {
      #expect(try InvitationFile(text: bytes, name: "mail").invitation == file.invitation)
    }
    #expect(file.invitation.fingerprint.wholeMatch(of: /([0-9a-f]{4}-){4}[0-9a-f]{4}/) != nil)
  }

  @Test func aDamagedTextIsRefusedWithItsCause() {
    #expect(refusal(of: " \n").contains("is empty"))
    #expect(refusal(of: "{\"name\": \"one\"}").contains("not an invitation"))
    #expect(refusal(of: file.text + file.text).contains("more than one"))
    #expect(refusal(of: lines.dropFirst().joined(separator: "\n")).contains("cut short"))
    for count in 1..<lines.count {
      #expect(refusal(of: lines.prefix(count).joined(separator: "\n")).contains("cut short"))
    }
    for place in lines.indices.dropFirst().dropLast() {
      var (lacking, changed) = (lines, lines)
      lacking.remove(at: place)
      changed[place] = (changed[place].hasPrefix("A") ? "B" : "A") + changed[place].dropFirst()
      for damaged in [lacking, changed] {
        #expect(refusal(of: damaged.joined(separator: "\n")).contains("copy it again"), "line \(place)")
      }
    }
  }

  @Test func `JOIN-2: it lasts a week, and is for one chain`() {
    let (chain, week) = (file.genesis.chain, 7 * Duration64.day)
    #expect(refusal { try file.check(chain: chain, at: Self.madeAt + week) } == "accepted")
    #expect(refusal { try file.check(chain: chain, at: Self.madeAt + week + 1) }.contains("expired"))
    #expect(refusal { try file.check(chain: chain, at: Self.madeAt - week) }.contains("in the future"))
    #expect(refusal { try file.check(chain: .zero, at: Self.madeAt) }.contains("another chain"))
  }

  @Test func itsPartsMustFit() {
    var (foreign, greedy) = (file.invitation, file.invitation)
    foreign.point.chain = .zero
    greedy.seat.gatewayTransactionsPerSecond = .max
    #expect(refusal { _ = try InvitationFile(foreign, name: "mail") }.contains("is not that of chain"))
    #expect(refusal { _ = try InvitationFile(greedy, name: "mail") }.contains("out of range"))
    #expect(foreign.fingerprint != file.invitation.fingerprint && greedy.fingerprint != file.invitation.fingerprint)
  }

  @Test func aNewValidatorGetsTheGateways() throws {
    var configuration = NodeConfiguration()
    configuration.seat = file.invitation.seat
    #expect(configuration.network.gatewayTransactionsPerSecond == 700)
    #expect(
      try NodeConfiguration.parse(configuration.documentedText(), file: "/novation.toml").seat == file.invitation.seat)
  }
}
