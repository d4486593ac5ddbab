// Charges one request's reads to its client.

import Networking
import Node
import Platform
import Primitives
import Synchronization

final class ClientAllowance: ReadAllowance {
  /// A request with a read this long is not refused afterwards: that read alone may have exhausted the meter.
  private static let costlyRead: Int64 = Duration64.millisecond

  let client: IPAddress
  private let clients: RemoteClients
  private let mayRefuse: Bool
  private let hasMadeCostlyRead: Atomic<Bool> = Atomic(false)

  /// `mayRefuse` is false for a stream that has begun.
  init(_ clients: RemoteClients, client: IPAddress, mayRefuse: Bool) {
    self.clients = clients
    self.client = client
    self.mayRefuse = mayRefuse
  }

  /// The check is made here, on the replica's loop, because many requests can be admitted before the first is charged.
  func spend<R>(_ work: () throws -> R) throws -> R {
    if mayRefuse, !hasMadeCostlyRead.load(ordering: .relaxed) { try clients.admit(.replicaTime, units: 0, for: client) }
    let began: Int64 = Clock.threadTime
    defer {
      let taken: Int64 = Clock.threadTime - began
      if taken >= Self.costlyRead { hasMadeCostlyRead.store(true, ordering: .relaxed) }
      clients.charge(.replicaTime, units: taken, to: client)
    }
    return try work()
  }

  func charge(scanning nanoseconds: Int64) { clients.charge(.scanTime, units: nanoseconds, to: client) }

  func rest(afterScanning nanoseconds: Int64) async throws {
    charge(scanning: nanoseconds)
    while let wait: Int64 = scanWait() {
      try await Task.sleep(for: .nanoseconds(max(wait, 10 * Duration64.millisecond)))
    }
  }

  private func scanWait() -> Int64? {
    do {
      try clients.admit(.scanTime, units: 0, for: client)
      return nil
    } catch {
      return error.wait
    }
  }
}
