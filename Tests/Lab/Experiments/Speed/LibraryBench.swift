// Times one call of the Swift library against a running node, as a user's program makes it.

import Benchmarks
import FoundationEssentials
import NovationClient
package import Platform
import Primitives

package struct LibraryBench: BenchResult, Sendable {
  package enum Call: String, CaseIterable, Sendable {
    case submit, account, accountProof, greeks, pnl, events, fundingPayments, receipt, receiptProof
    case instruments, instrument, book, funding, fundingHistory, markCandles
  }

  /// The call and its arguments.
  package struct Request: Sendable {
    fileprivate let call: Call
    fileprivate let subject: String
    fileprivate let since: Date
    fileprivate let actions: [TradeAction]
    fileprivate let preparation: [TradeAction]

    /// - Parameters:
    ///   - call: What is timed.
    ///   - subject: The account, instrument or transaction that a read asks about.
    ///   - since: The start of a history, in seconds since 1970.
    ///   - actions: What `submit` sends, each as the JSON that `novation submit` reads.
    ///   - preparation: What is sent before each call, and is not timed.
    package init(_ call: Call, subject: String, since: Double, actions: [String], preparation: [String]) throws {
      self.call = call
      self.subject = subject
      self.since = Date(timeIntervalSince1970: since)
      self.actions = try actions.map { try TradeAction(json: $0) }
      self.preparation = try preparation.map { try TradeAction(json: $0) }
    }
  }

  /// The time of each call, in the order of the calls. Connecting is not included.
  package let milliseconds: [Double]

  /// Connects, and makes the call `calls` times.
  package init(_ request: Request, socket: String, keyFile: String, calls: Int) async throws {
    let node = try await NodeClient(.socket(socket), timeout: .seconds(300))
    let trader = try Trader(node, key: TradingKey(file: keyFile))
    var times: [Double] = []
    for _ in 0..<calls {
      if !request.preparation.isEmpty { try await trader.submit(request.preparation) }
      let began = Clock.monotonic
      try await Self.perform(request, on: node, as: trader)
      times.append(Double(Clock.monotonic - began) / Double(Duration64.millisecond))
    }
    milliseconds = times
  }

  private static func perform(_ request: Request, on node: NodeClient, as trader: Trader) async throws {
    let subject = request.subject
    switch request.call {
    case .submit: try await trader.submit(request.actions)
    case .account: _ = try await node.account(subject)
    case .accountProof: _ = try await node.account(subject, withProof: true)
    case .greeks: _ = try await node.greeks(of: subject)
    case .pnl: _ = try await node.pnl(of: subject, since: request.since)
    case .events: _ = try await node.events(of: subject)
    case .fundingPayments: _ = try await node.fundingPayments(of: subject, since: request.since)
    case .receipt, .receiptProof:
      guard try await node.receipt(of: subject, withProof: request.call == .receiptProof) != nil else {
        throw CommandFailure(.failed, "the node has no receipt for \(printable(subject))")
      }
    case .instruments: _ = try await node.instruments()
    case .instrument: _ = try await node.instrument(subject)
    case .book: _ = try await node.book(subject)
    case .funding: _ = try await node.funding()
    case .fundingHistory: _ = try await node.fundingHistory(of: subject, since: request.since)
    case .markCandles: _ = try await node.markCandles(of: subject, since: request.since)
    }
  }

  package func render(style: Style) -> String {
    var facts = Facts()
    for (index, time) in milliseconds.enumerated() {
      facts.add("call \(index + 1)", HumanText.duration(Int64(time * Double(Duration64.millisecond))))
    }
    return facts.render(style: style)
  }
}
