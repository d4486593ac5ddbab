// Takes the best quote of an instrument, verifies the receipt against the network's group key, and prints the proven fills.

import Foundation
import NovationClient
import NovationVerifier

@main struct Taker {
  struct Report: Encodable {
    struct Trade: Encodable {
      let instrument: String
      let side: Side?
      let price: FixedDecimal
      let quantity: FixedDecimal
      let fee: FixedDecimal?
      let maker: String?
    }

    let transaction: String
    let height: UInt64
    let stateRoot: String
    let fills: [Trade]

    init(_ proven: Proven<Receipt>) {
      transaction = proven.value.transaction
      height = proven.block.height
      stateRoot = proven.block.stateRoot
      fills = proven.value.fills.map {
        Trade(
          instrument: $0.instrument, side: $0.side, price: $0.price, quantity: $0.quantity, fee: $0.fee, maker: $0.maker
        )
      }
    }
  }

  /// A quote can move between reading the book and the order's arrival.
  private static let attemptsMax: Int = 10

  static func main() async {
    do {
      let report: Report = Report(try await take(try Options(Array(CommandLine.arguments.dropFirst()))))
      let encoder: JSONEncoder = JSONEncoder()
      encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
      print(String(decoding: try encoder.encode(report), as: UTF8.self))
    } catch {
      FileHandle.standardError.write(Data("taker: \(error)\n".utf8))
      if case NovationError.outcomeUnknown = error { exit(4) }
      exit(1)
    }
  }

  private static func take(_ options: Options) async throws -> Proven<Receipt> {
    let verifier: OfflineVerifier = try OfflineVerifier(chainID: options.chainID, groupKey: options.groupKey)
    let node: NodeClient = try await NodeClient(options.node, chainID: options.chainID)
    let trader: Trader = try Trader(node, key: TradingKey(file: options.keyFile, passwordFile: options.passwordFile))
    let contract: Contract = try await node.instrument(options.instrument).contract

    for _ in 1...attemptsMax {
      if let best: Book.Level = bestQuote(in: try await node.book(contract.name, depth: 1), options) {
        let order: TradeAction = .place(
          options.side, min(options.quantity ?? contract.lot, best.quantity), of: contract.name, at: best.price,
          timeInForce: .immediateOrCancel)
        try await trader.check([order])
        let transaction: SignedTransaction = try trader.sign([order])
        let answer: Receipt = try await node.send(transaction, withProof: true)
        // Up to here everything is the node's word. Only the proven receipt decides whether to try again.
        let proven: Proven<Receipt> = try verifier.receipt(of: transaction.hash, in: answer.document)
        if !proven.value.fills.isEmpty { return proven }
      }
      try await Task.sleep(for: .milliseconds(500))
    }
    throw Failure(description: "found no quote to take in \(contract.name)")
  }

  private static func bestQuote(in book: Book, _ options: Options) -> Book.Level? {
    switch options.side {
    case .buy: book.asks.first { $0.price <= options.limit ?? $0.price }
    case .sell: book.bids.first { $0.price >= options.limit ?? $0.price }
    }
  }
}
