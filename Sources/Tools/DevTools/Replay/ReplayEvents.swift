// Settlements, margin calls and liquidations as the network tells them while the replay runs.

import Clearing
import Client
import Platform
import Primitives
import Synchronization

final class ReplayEvents: Sendable {
  struct Settlement: Decodable, Sendable {
    var underlying: String
    var expiry: String
    var price: String
    var positions: UInt32
    var paid: String?
    var height: UInt64
  }

  struct MarginCall: Decodable, Sendable {
    var account: String
    var equity: String
    var maintenance: String
    var height: UInt64
  }

  private struct Block: Decodable {
    var height: UInt64
  }

  struct Heard: Sendable {
    var liquidations: LiquidationLog
    /// All events up to this block have arrived.
    var height: UInt64 = 0
    var settlements: [Settlement] = []
    var marginCalls: [(call: MarginCall, marketTime: Timestamp)] = []
    /// Times that the stream could not be resumed: something may have been missed.
    var interruptions = 0
  }

  private let state: Mutex<Heard>
  private let clock: MarketClock
  private let onSettlement: @Sendable (Settlement) -> Void
  private let onMarginCall: @Sendable (MarginCall) -> Void
  private let narrate: @Sendable (String) -> Void

  /// `names` are those of the replay's accounts, by ID.
  init(
    clock: MarketClock, names: [String: String], narrate: @escaping @Sendable (String) -> Void,
    onSettlement: @escaping @Sendable (Settlement) -> Void, onMarginCall: @escaping @Sendable (MarginCall) -> Void
  ) {
    state = Mutex(Heard(liquidations: LiquidationLog(names: names)))
    self.clock = clock
    self.narrate = narrate
    self.onSettlement = onSettlement
    self.onMarginCall = onMarginCall
  }

  var heard: Heard { state.withLock { $0 } }

  /// Follows a node's stream until the task is cancelled. Where one ends, the next node resumes it.
  func follow(_ network: ReplayNetwork) async {
    let fresh: EventSubscription = EventSubscription(target: "/v1/stream?topics=settlements,margin,liquidations,blocks")
    var subscription: EventSubscription = fresh
    var node: Int = 0
    // Nodes that have pruned the blocks to resume from.
    var pruned: Set<Int> = []
    while !Task.isCancelled {
      let outcome: EventSubscription.Outcome? = try? await subscription.read(
        from: network.clients[node], opened: { pruned = [] },
        take: { event in
          take(event)
          return true
        })
      if Task.isCancelled { return }
      if case .refused(let reply)? = outcome, reply.status == 410 { pruned.insert(node) }
      if subscription.lastEventID == nil || pruned.count == network.clients.count {
        state.withLock { $0.interruptions += 1 }
        (subscription, pruned) = (fresh, [])
      }
      node = (node + 1) % network.clients.count
      try? await Task.sleep(for: .milliseconds(200))
    }
  }

  private func take(_ event: ServerSentEvent) {
    let data = Array(event.data.utf8)
    if event.event == "settlement", let settlement = JSONText.parse(Settlement.self, data) {
      state.withLock { $0.settlements.append(settlement) }
      onSettlement(settlement)
    } else if event.event == "marginCall", let call = JSONText.parse(MarginCall.self, data) {
      let time = clock.market(at: Clock.wall)
      state.withLock { $0.marginCalls.append((call, time)) }
      onMarginCall(call)
    } else if event.event == "block", let block: Block = JSONText.parse(Block.self, data) {
      state.withLock { $0.height = block.height }
    } else {
      let time: Timestamp = clock.market(at: Clock.wall)
      let line: String? = state.withLock { $0.liquidations.add(event: event.event, data, at: time) }
      if let line { narrate("  " + line) }
    }
  }
}
