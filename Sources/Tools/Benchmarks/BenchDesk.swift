// The traders that share one connection of the load generator. There is normally one. With `bench --signers` there are many,
// and they take turns, so that no key signs often enough for a node to keep a table for it (SIG-2).

import Clearing
import Platform
import Primitives

struct BenchDesk: Sendable {
  private var traders: [BenchTrader]
  /// The trader whose turn is next. It carries over from one script to the next.
  private var turn: Int = 0

  var accounts: [AccountID] { traders.map(\.account) }

  /// Deals the traders out to `count` desks, which must be no more than the traders.
  static func seating(_ traders: [BenchTrader], at count: Int) -> [BenchDesk] {
    (0..<count).map { desk in
      BenchDesk(traders: stride(from: desk, to: traders.count, by: count).map { traders[$0] })
    }
  }

  /// Signs `count` transactions of `size` actions, for a load that lasts `seconds`. Batches all come from the first trader.
  mutating func script(of count: Int, size: Int, seconds: Double, on network: BenchNetwork) throws(CommandFailure)
    -> LoadScript
  {
    guard size == 1, traders.count > 1 else {
      return try traders[0].script(of: count, size: size, seconds: seconds, on: network)
    }
    // The end of an earlier script may never have been sent, so its quotes cannot be counted on.
    for index in traders.indices { traders[index].forgetOrders() }
    var script: LoadScript = LoadScript()
    var quoting: [Int] = []
    let lead: Int64 = BenchTrader.postdating(of: count, seconds: seconds)
    for number in 0..<count {
      let step: BenchTrader.Step = BenchTrader.Step(number)
      // Only its owner can cancel a quote. So three traders share the five steps, and the work is that of a single trader.
      let signer: Int = step == .cancel ? quoting.removeFirst() : takeTurn()
      if step == .quote { quoting.append(signer) }
      let action: Action = traders[signer].single(step, network.markets)
      try traders[signer].sign([action], on: network, at: Clock.wall + lead * Int64(number), into: &script)
    }
    return script
  }

  private mutating func takeTurn() -> Int {
    defer { turn = (turn + 1) % traders.count }
    return turn
  }
}
