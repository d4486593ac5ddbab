// Follows a packet on its source network, from the transaction that sent it to its settlement.

import APIModel
import Clearing
import Client
import CommandKit
import Interchain
import InterchainServices
import Platform
import Primitives
import Server

struct PacketWatch {
  enum Outcome: String, Encodable { case inTransit, accepted, refused }

  /// The member `packet` of what `--json` prints.
  struct Document: Encodable {
    let link: String
    let number: UInt64
    let outcome: Outcome
    @Nullable var reason: String?
    let charge: String
    @Nullable var settledHeight: Height?
    /// Only `link send` knows it.
    let fee: String?
  }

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
  init(_ receipt: ReceiptDocument, sender: AccountID?, api: NodeAPI, timeout: Duration) async throws(CommandFailure) {
    let hash: String = printable(receipt.transaction)
    let height: Height = receipt.height ?? 0
    let path: RequestPath = RequestPath("events").with("from", String(height)).with("to", String(height))
      .with("account", sender?.hex).with("types", "transfer,packetSent")
    let deadline: ContinuousClock.Instant = .now + timeout
    var page = try await Self.read(EventsDocument.self, at: path, from: api, timeout: timeout)
    // A receipt can come before its block is in the node's ledger.
    while page.to < height {
      guard .now < deadline else {
        throw CommandFailure(.unknown, "block \(height) is not in the node's ledger yet")
      }
      try? await Task.sleep(for: .milliseconds(20))
      page = try await Self.read(EventsDocument.self, at: path, from: api, timeout: timeout)
    }
    guard let place = page.events.firstIndex(where: { $0.interchain?.detail == hash }),
      let sent = page.events[place].interchain, let link = LinkID(hex: sent.subject)
    else { throw CommandFailure(.failed, "the node knows of no packet that transaction \(hash) sent") }
    let payment = page.events[..<place].last { $0.account == sent.account }
    (transaction, self.link, number, searchFrom) = (hash, link, sent.number, height)
    charge = Decimal.parse(sent.amount, scale: Decimal.moneyScale) ?? 0
    escrowed = 0 &- (Decimal.parse(payment?.amount ?? "", scale: Decimal.moneyScale) ?? 0)
  }

  /// Exit code 1 would say that the money is back, which a node's failure to answer does not show.
  static func read<Answer: Decodable>(_ type: Answer.Type, at path: RequestPath, from api: NodeAPI, timeout: Duration)
    async throws(CommandFailure) -> Answer
  {
    do {
      return try await api.read(type, at: path, timeout: timeout)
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
      let page = try await api.read(EventsDocument.self, at: path, timeout: .seconds(5))
      let settlements = page.events.compactMap(\.interchain)
      if let event = settlements.first(where: { $0.subject == link.hex && $0.number == number }) {
        reason = event.reason
        (outcome, settledHeight) = (reason == nil ? .accepted : .refused, event.height)
        return true
      }
      guard page.to >= searchFrom, page.to <= last else { return false }
      searchFrom = page.to + 1
      progress.update("looking for its answer at height \(searchFrom) of \(last)")
    }
    return false
  }

  func document(fee: Amount? = nil) -> Document {
    Document(
      link: link.hex, number: number, outcome: outcome, reason: reason,
      charge: Decimal.format(charge, scale: Decimal.moneyScale), settledHeight: settledHeight,
      fee: fee.map { Decimal.format($0, scale: Decimal.moneyScale) })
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
