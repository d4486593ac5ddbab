// Clients that wait for the replica's answer to a ticket, with one timer for all their deadlines.

import NIOCore
import Platform
import Primitives

/// Each client leaves exactly once: through `remove` or through `onExpiry`. Confined to its loop.
final class WaitingClients<Client> {
  private var clients: [TicketKey: (client: Client, deadline: Instant)] = [:]
  private let timer: LoopTimer
  private let onExpiry: (Client) -> Void

  init(loop: any EventLoop, onExpiry: @escaping (Client) -> Void) {
    self.onExpiry = onExpiry
    timer = LoopTimer(loop: loop)
    timer.action = { [weak self] in self?.expire(through: Clock.monotonic) }
  }

  func add(_ client: Client, ticket: UInt64, deadline: Instant) {
    clients[TicketKey(ticket)] = (client, deadline)
    timer.fire(by: deadline)
  }

  func remove(_ ticket: UInt64) -> Client? { clients.removeValue(forKey: TicketKey(ticket))?.client }

  func expireAll() {
    expire(through: .max)
    timer.cancel()
  }

  private func expire(through time: Instant) {
    var due: [UInt64] = []
    var next: Instant?
    for (key, entry) in clients {
      if entry.deadline <= time { due.append(key.ticket) } else { next = min(next ?? .max, entry.deadline) }
    }
    // The pause grows with the table, so that these scans take a small share of the loop's time.
    let pause: Instant = max(5 * Duration64.millisecond, Instant(clients.count) * Duration64.microsecond)
    if let next { timer.fire(by: max(next, time.saturatingAdding(pause))) }
    for ticket in due.sorted() {
      if let client = remove(ticket) { onExpiry(client) }
    }
  }
}
