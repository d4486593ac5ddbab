// Follows a packet on its source network, from the transaction that sent it to its settlement.

import Clearing
import Client
import CommandKit
import Interchain
import InterchainServices
import Platform
import Primitives

struct PacketWatch {
  private enum Outcome: String { case inTransit, accepted, refused }

  private let transaction: String
  private let link: LinkID
  private let number: UInt64
  private let charge: Amount
  /// What the sender paid into escrow: the fees, and the cash of a cash packet.
  let escrowed: Amount
  /// The packet was not settled before this height.
  private var searchFrom: Height
  private var outcome: Outcome = .inTransit
  private var reason: String?
  private var settledHeight: Height?
  /// Why the wait ended without an outcome.
  private var interruption: String?

  /// Finds the packet that the transaction of a final receipt sent.
  init(_ receipt: JSONValue, sender: AccountID?, api: NodeAPI, timeout: Duration) async throws(CommandFailure) {
    let hash: String = printable(receipt.text("transaction"))
    let height: Height = Height(clamping: receipt["height"]?.integer ?? 0)
    let path: RequestPath = RequestPath("events").with("from", String(height)).with("to", String(height))
      .with("account", sender?.hex).with("types", "transfer,packetSent")
    let deadline: ContinuousClock.Instant = .now + timeout
    var page: JSONValue = try await Self.read(path, at: api, timeout: timeout)
    // A receipt can come before its block is in the node's ledger.
    while Height(page.text("to")) ?? 0 < height {
      guard .now < deadline else {
        throw CommandFailure(.unknown, "block \(height) is not in the node's ledger yet")
      }
      try? await Task.sleep(for: .milliseconds(20))
      page = try await Self.read(path, at: api, timeout: timeout)
    }
    let events: [JSONValue] = page["events"]?.array ?? []
    guard let place: Int = events.firstIndex(where: { $0["interchain"]?.text("detail") == hash }),
      let sent: JSONValue = events[place]["interchain"], let link: LinkID = LinkID(hex: sent.text("subject")),
      let number: UInt64 = UInt64(sent.text("number"))
    else { throw CommandFailure(.failed, "the node knows of no packet that transaction \(hash) sent") }
    let payment: JSONValue? = events[..<place].last { $0.text("account") == sent.text("account") }
    (transaction, self.link, self.number, searchFrom) = (hash, link, number, height)
    charge = Decimal.parse(sent.text("amount"), scale: Decimal.moneyScale) ?? 0
    escrowed = 0 &- (Decimal.parse(payment?.text("amount") ?? "", scale: Decimal.moneyScale) ?? 0)
  }

  /// Exit code 1 would say that the money is back, which a node's failure to answer does not show.
  static func read(_ path: RequestPath, at api: NodeAPI, timeout: Duration) async throws(CommandFailure) -> JSONValue {
    do {
      return try await api.read(path, timeout: timeout)
    } catch {
      throw error.code == .failed ? CommandFailure(.unknown, error.message, hint: error.hint) : error
    }
  }

  /// Waits for the settlement, also across a restart of the node.
  mutating func wait(at api: NodeAPI, until deadline: ContinuousClock.Instant) async {
    let progress: Progress = Progress("packet \(number)")
    defer { progress.finish() }
    var seen: Height?
    repeat {
      do throws(CommandFailure) {
        let (record, height, _): (Link, Height, Timestamp) = try await api.link(link, after: seen, timeout: .seconds(1))
        interruption = nil
        if record.settled > number, try await findSettlement(upTo: height, at: api, progress: progress) { return }
        if record.settled <= number { (searchFrom, seen) = (max(searchFrom, height + 1), height) }
        let ahead: UInt64 = number.subtracting(record.settled) ?? 0
        progress.update("waiting for a relayer" + (ahead > 0 ? ", behind \(ahead) others" : ""))
      } catch {
        interruption = error.message
        progress.update(error.message)
      }
      try? await Task.sleep(for: .milliseconds(interruption == nil ? 10 : 250))
    } while .now < deadline
  }

  private mutating func findSettlement(upTo last: Height, at api: NodeAPI, progress: Progress)
    async throws(CommandFailure) -> Bool
  {
    while searchFrom <= last {
      let path: RequestPath = RequestPath("events").with("from", String(searchFrom)).with("to", String(last))
        .with("types", "packetSettled")
      let page: JSONValue = try await api.read(path, timeout: .seconds(5))
      let settlements: [JSONValue] = (page["events"]?.array ?? []).compactMap { $0["interchain"] }
      if let event = settlements.first(where: { $0.text("subject") == link.hex && $0.text("number") == String(number) })
      {
        reason = event["reason"]?.string
        (outcome, settledHeight) = (reason == nil ? .accepted : .refused, Height(event.text("height")))
        return true
      }
      guard let read: Height = Height(page.text("to")), read >= searchFrom, read <= last else { return false }
      searchFrom = read + 1
      progress.update("looking for its answer at height \(searchFrom) of \(last)")
    }
    return false
  }

  func document(fee: Amount? = nil) -> JSONValue {
    var members: [String: JSONValue] = [
      "link": .string(link.hex), "number": .integer(Int64(clamping: number)), "outcome": .string(outcome.rawValue),
      "reason": reason.map(JSONValue.string) ?? .null,
      "charge": .string(Decimal.format(charge, scale: Decimal.moneyScale)),
      "settledHeight": settledHeight.map { .integer(Int64(clamping: $0)) } ?? .null,
    ]
    members["fee"] = fee.map { .string(Decimal.format($0, scale: Decimal.moneyScale)) }
    return .object(members)
  }

  func facts(fee: Amount? = nil) -> Facts {
    var facts: Facts = Facts()
    facts.add("packet", "\(number) of link \(link.hex.prefix(16))")
    facts.add("fee", fee.map(LinkView.usd))
    switch outcome {
    case .inTransit: facts.add("outcome", TextTable.Cell("in transit", .yellow))
    case .accepted: facts.add("outcome", TextTable.Cell("accepted by the peer", .green))
    case .refused: facts.add("outcome", TextTable.Cell("refused by the peer (\(reason ?? ""))", .red))
    }
    facts.add("settled", settledHeight.map { "at height \($0)" })
    return facts
  }

  /// What the exit code shall say; nil if the peer accepted the packet.
  var failure: CommandFailure? {
    switch outcome {
    case .accepted: nil
    case .refused:
      CommandFailure(
        .failed, "the peer refused packet \(number): \(refusal)", hint: "it is yours again, less the packet fee")
    case .inTransit:
      CommandFailure(
        .unknown, "packet \(number) is still in transit" + (interruption.map { " (\($0))" } ?? ""),
        hint: "do not send it again; check that a relayer runs, and see `novation link wait \(transaction)`")
    }
  }

  private var refusal: String {
    switch RejectionCode.allCases.first(where: { $0.name == reason }) {
    case .notAccepted: "the recipient has no matching `novation link accept` there"
    case .unknownAccount: "the recipient has no account there"
    case .overAllowance: "it exceeds the link's inbound allowance there"
    case .packetExpired: "no relayer delivered it before its deadline"
    case .badAmount, .insufficientMargin: "the link account or the recipient lacks the cash or margin for it"
    case let code: code?.message ?? printable(reason ?? "")
    }
  }
}
