// A market in the fixture's state: its records byte by byte as docs/spec/cryptography/proofs.md has them, and what is printed of them.

import Clearing
import Consensus
import Execution
import Ledger
package import Platform
package import Primitives
import Wire

extension ProofFixture {
  package static let future = "BTC-27MAR26"
  package static let call = "BTC-27MAR26-100000-C"
  package static let settled = "BTC-2JAN26-90000-C"

  static func instrument(_ name: String) throws -> InstrumentID {
    try present(InstrumentName.parse(name, underlyings: [UnderlyingTerms(symbol: "BTC")]))
  }

  /// Two instruments, two positions, an order and a trigger.
  static func market(of account: AccountID, at time: Timestamp) throws -> [RecordChange] {
    func change<Key: TableKey>(_ table: TableID, _ key: Key, _ write: (inout WireWriter) -> Void) -> RecordChange {
      var writer = WireWriter()
      write(&writer)
      return RecordChange(table: table, key: key.wireBytes, value: writer.bytes)
    }
    let future = try instrument(future)
    return [
      // Tick, lot, state, open interest, volume, last price, settlement price.
      change(Trading().tables.instruments.id, future) {
        for value in [500_000, 1] as [Int64] { $0.write(value) }
        $0.write(InstrumentState.open.rawValue)
        for value in [1_200, 5_000, 97_500_000_000, 0] as [Int64] { $0.write(value) }
      },
      change(Trading().tables.instruments.id, try instrument(settled)) {
        for value in [5_000_000, 10] as [Int64] { $0.write(value) }
        $0.write(InstrumentState.settled.rawValue)
        for value in [0, 30, 2_000_000_000, 95_000_000_000] as [Int64] { $0.write(value) }
      },
      // Lots, and the sum of price and lots.
      change(Portfolios().tables.positions.id, PositionKey(account, future)) {
        for value in [400, 38_800_000_000] as [Int64] { $0.write(value) }
      },
      change(Portfolios().tables.positions.id, PositionKey(account, try instrument(call))) {
        for value in [-100, -250_000_000] as [Int64] { $0.write(value) }
      },
      change(Trading().tables.orders.id, OrderKey(7)) {
        $0.write(account)
        $0.write(future.raw)
        $0.write(Side.sell.rawValue)
        // Price, quantity, what remains, priority, begin.
        for value in [98_000_000_000, 500, 300, 7, time] as [Int64] { $0.write(value) }
        // Self-trade rule, and that there are a client id (1) and a label (32), and it is post-only (4); then these, and gtc.
        $0.write(raw: [0, 37])
        $0.write(UInt64(42))
        $0.write(UInt32(6))
        $0.write(raw: [0])
      },
      change(Trading().tables.triggers.id, OrderKey(9)) {
        $0.write(account)
        $0.write(PlaceOrder(instrument: future, side: .sell, quantity: 400, price: 89_000_000_000, reduceOnly: true))
        $0.write(TriggerSource.mark)
        $0.write(TriggerCondition.atOrBelow)
        for value in [90_000_000_000, time, 0, 0] as [Int64] { $0.write(value) }
      },
    ]
  }

  /// Members of a document with records of this state as its proof.
  private func proven(_ members: [String: JSONValue], _ records: [JSONValue]) -> JSONValue {
    var members = members
    members["height"] = .integer(Int64(header.height))
    members["stateRoot"] = .string(tree.root.hex)
    members["consistency"] = "linearizable"
    members["proof"] = [
      "records": .array(records + [record(SystemTables().blocks.id, SystemKey())]),
      "stateRoot": .string(tree.root.hex), "certificate": certificate(),
    ]
    return .object(members)
  }

  /// As `novation query position` prints them, with the records of the positions in `names`.
  package func positionsDocument(_ names: [String]) throws -> JSONValue {
    let positions: [String: JSONValue] = [
      Self.future: [
        "instrument": "BTC-27MAR26", "quantity": "0.400", "averagePrice": "97000.000000", "markPrice": "97400.000000",
      ],
      Self.call: [
        "instrument": "BTC-27MAR26-100000-C", "quantity": "-0.100", "averagePrice": "2500.000000",
        "markPrice": "2100.000000",
      ],
    ]
    return proven(
      ["account": .string(account.hex), "positions": .array(names.compactMap { positions[$0] })],
      try names.map { record(Portfolios().tables.positions.id, PositionKey(account, try Self.instrument($0))) }
        + [record(Portfolios().tables.accounts.id, AccountKey(account))])
  }

  private var order: JSONValue {
    [
      "id": "7", "instrument": "BTC-27MAR26", "side": "sell", "price": "98000.000000", "quantity": "0.500",
      "filled": "0.200", "remaining": "0.300", "shown": .null, "volatility": .null, "state": "open",
      "timeInForce": "gtc", "goodTill": .null, "untilHeight": .null, "reduceOnly": false, "postOnly": true,
      "clientId": "42", "label": 6,
    ]
  }

  /// As `novation order list` prints them.
  package func ordersDocument() -> JSONValue {
    let trigger: JSONValue = [
      "id": "9", "instrument": "BTC-27MAR26", "side": "sell", "price": "89000.000000", "quantity": "0.400",
      "timeInForce": "gtc", "reduceOnly": true, "source": "mark", "when": "atOrBelow", "level": "90000.000000",
      "partner": .null, "parent": .null, "clientId": .null, "label": .null,
    ]
    return proven(
      ["account": .string(account.hex), "orders": [order], "triggers": [trigger]],
      [
        record(Portfolios().tables.accounts.id, AccountKey(account)), record(Trading().tables.orders.id, OrderKey(7)),
        record(Trading().tables.triggers.id, OrderKey(9)),
      ])
  }

  package func orderDocument() -> JSONValue {
    proven(["account": .string(account.hex), "order": order], [record(Trading().tables.orders.id, OrderKey(7))])
  }

  package func instrumentDocument(_ name: String) throws -> JSONValue {
    let isSettled = name == Self.settled
    let instrument: JSONValue = [
      "name": .string(name), "kind": isSettled ? "call" : "future", "underlying": "BTC",
      "strike": isSettled ? "90000.000000" : .null,
      "expiry": isSettled ? "2026-01-02T08:00:00Z" : "2026-03-27T08:00:00Z", "state": isSettled ? "settled" : "open",
      "tick": isSettled ? "5.000000" : "0.500000", "lot": isSettled ? "0.010" : "0.001", "markPrice": "97400.000000",
      "index": "97000.000000", "bestBid": .null, "bestAsk": "98000.000000",
      "lastPrice": isSettled ? "2000.000000" : "97500.000000", "volume": isSettled ? "0.030" : "5.000",
      "openInterest": isSettled ? "0.000" : "1.200", "settlementPrice": isSettled ? "95000.000000" : .null,
      "auction": .null,
    ]
    return proven(
      ["instrument": instrument], [record(Trading().tables.instruments.id, try Self.instrument(name))])
  }

  package func blockDocument(_ height: Height) -> JSONValue {
    let place = Int(height) - 3
    let block = headers[place]
    let roots = [Digest(words: (3, 3, 3, 3)), Self.rootAfter4, tree.root]
    return [
      "height": .integer(Int64(height)), "hash": .string(block.hash(chain: genesis.chain).hex),
      "parent": .string(block.parentHash.hex), "stateRoot": .string(roots[place].hex),
      "timestamp": .string(ISO8601.format(block.timestamp)), "view": .integer(Int64(block.view)), "leader": 1,
      "leaderBy": height == 4 ? "coin" : "rotation", "transactions": [], "consistency": "local",
      "proof": [
        "headers": .array(headers[place..<2].map { .string(Hex.encode($0.wireBytes)) }), "certificate": certificate(),
      ],
    ]
  }
}
