// One request that is served without the router, from its admission to its response.

import Primitives
import Synchronization

/// Confined to the socket's loop, except for `isAwaited` and the holds.
///
/// A request keeps its slot in the gate until it is answered, and also while it waits for its signature check or for the
/// replica's loop. Otherwise clients that send and leave could fill those queues without limit.
final class DirectExchange: @unchecked Sendable {
  let route: DirectRoute
  let began: Instant
  /// Of a submission, for the answer to a client whose wait is cut short.
  var transaction: [UInt8]?
  /// Finishes an uncommon case with the router's code.
  var task: Task<Void, Never>?

  private let gate: RequestGate
  private var handler: DirectHandler?
  private let hasHandler: Atomic<Bool> = Atomic(true)
  /// The response has the first hold.
  private let holds: Atomic<Int> = Atomic(1)

  /// The request has entered `gate`.
  init(route: DirectRoute, began: Instant, handler: DirectHandler, gate: RequestGate) {
    self.route = route
    self.began = began
    self.handler = handler
    self.gate = gate
  }

  /// Whether the connection still waits for the response.
  var isAwaited: Bool { hasHandler.load(ordering: .relaxed) }

  /// The connection that gets the response; nil after the first call.
  func takeHandler() -> DirectHandler? {
    hasHandler.store(false, ordering: .relaxed)
    return handler.take()
  }

  /// Keeps the slot until a matching `release`. The request must still have it.
  func hold() { holds.add(1, ordering: .relaxed) }

  func release() {
    if holds.subtract(1, ordering: .relaxed).newValue == 0 { gate.leave() }
  }
}
