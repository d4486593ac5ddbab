// One request that is served on the replica's loop, from its admission to its response.

import Primitives

/// Confined to the replica's loop.
final class DirectExchange {
  let route: DirectRoute
  let began: Instant
  /// Nil once the connection no longer waits for the response.
  var handler: DirectHandler?
  /// Of a submission, for the answer to a client whose wait is cut short.
  var transaction: [UInt8]?
  /// The transaction waits for its signature check. It goes ahead, and keeps its slot, even if the client leaves.
  var isVerifying: Bool = false
  var holdsSlot: Bool = true
  /// Finishes an uncommon case with the router's code.
  var task: Task<Void, Never>?

  init(route: DirectRoute, began: Instant, handler: DirectHandler) {
    self.route = route
    self.began = began
    self.handler = handler
  }
}
