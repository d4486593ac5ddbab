// Rate and concurrency limits for each client and for all together, in bounded memory. It reads no clock and takes no lock.

public import Primitives

/// Rates follow the generic cell rate algorithm: each meter keeps only the time until which its use is paid for. A cost that is
/// known only afterwards is charged as a debt, which refuses the client until time has paid it off.
public struct ClientLimiter: Sendable {
  public struct Refusal: Error, Equatable, Sendable {
    /// The name of the `Meter` or `Slot`.
    public let limit: String
    /// False if the limit for all clients together was reached.
    public let isOwn: Bool
    /// Nanoseconds after which another attempt can succeed; 0 if that depends on a slot.
    public let wait: Int64
  }

  /// Proof of a held slot, to be given back once.
  public struct Ticket: Sendable {
    fileprivate let client: IPAddress
    fileprivate let slot: Slot
  }

  private struct Usage {
    var paidUntil: SIMD8<Instant> = SIMD8(repeating: 0)
    var held: SIMD8<Int32> = SIMD8(repeating: 0)

    func isIdle(at now: Instant) -> Bool { held.max() == 0 && paidUntil.max() <= now }

    func wait(for meter: Meter, _ quota: Quota, at now: Instant) -> Int64 {
      paidUntil[meter.rawValue] - now - quota.rates[meter.rawValue].burst + 1
    }

    mutating func charge(_ meter: Meter, _ units: Int64, _ quota: Quota, at now: Instant) {
      let cost: Int128 =
        Int128(max(0, units)) * Int128(Duration64.second) / Int128(quota.rates[meter.rawValue].perSecond)
      let debt: Int128 = Int128(max(0, paidUntil[meter.rawValue] - now)) + cost
      paidUntil[meter.rawValue] = now + Int64(min(debt, Int128(ClientLimiter.debtMax)))
    }
  }

  private static let debtMax: Int64 = Duration64.minute
  private static let sweepInterval: Int64 = Duration64.second

  private let clientQuota: Quota
  private let totalQuota: Quota
  private let clientsMax: Int
  private var clients: [IPAddress: Usage] = [:]
  private var total: Usage = Usage()
  private var nextSweep: Instant = 0

  /// A client gets at most half of `total`, whatever `client` says. Beyond `clientsMax` active clients, new ones share one quota.
  public init(client: Quota, total: Quota, clientsMax: Int = 32_768) {
    clientQuota = client.fitting(into: total)
    totalQuota = total
    self.clientsMax = clientsMax
  }

  /// Clients that hold a slot or have used a meter recently.
  public var clientCount: Int { clients.count }

  /// Slots held by all clients.
  public func held(_ slot: Slot) -> Int { Int(total.held[slot.rawValue]) }

  /// Charges `units` unless the meter is exhausted. A refusal costs nothing.
  public mutating func admit(_ meter: Meter, units: Int64, for address: IPAddress, at now: Instant) throws(Refusal) {
    let own: Int64 = clients[key(for: address, at: now), default: Usage()].wait(for: meter, clientQuota, at: now)
    let all: Int64 = total.wait(for: meter, totalQuota, at: now)
    guard own <= 0, all <= 0 else { throw Refusal(limit: "\(meter)", isOwn: own > 0, wait: max(own, all)) }
    charge(meter, units: units, to: address, at: now)
  }

  /// Charges for work that is done already.
  public mutating func charge(_ meter: Meter, units: Int64, to address: IPAddress, at now: Instant) {
    guard units > 0 else { return }
    let (client, quota): (IPAddress, Quota) = (key(for: address, at: now), clientQuota)
    clients[client, default: Usage()].charge(meter, units, quota, at: now)
    total.charge(meter, units, totalQuota, at: now)
  }

  public mutating func acquire(_ slot: Slot, for address: IPAddress, at now: Instant) throws(Refusal) -> Ticket {
    let client: IPAddress = key(for: address, at: now)
    let isOwnFull: Bool = (clients[client]?.held[slot.rawValue] ?? 0) >= clientQuota.slots[slot.rawValue]
    guard !isOwnFull, total.held[slot.rawValue] < totalQuota.slots[slot.rawValue] else {
      throw Refusal(limit: "\(slot)", isOwn: isOwnFull, wait: 0)
    }
    clients[client, default: Usage()].held[slot.rawValue] += 1
    total.held[slot.rawValue] += 1
    return Ticket(client: client, slot: slot)
  }

  public mutating func release(_ ticket: Ticket) {
    invariant(clients[ticket.client]?.held[ticket.slot.rawValue] ?? 0 > 0, "a client with a slot is never forgotten")
    clients[ticket.client]?.held[ticket.slot.rawValue] -= 1
    total.held[ticket.slot.rawValue] -= 1
  }

  /// Forgets the clients that are no different from new ones. Does nothing if it ran within the last second.
  public mutating func sweep(at now: Instant) {
    guard now >= nextSweep else { return }
    nextSweep = now + Self.sweepInterval
    clients = clients.filter { !$0.value.isIdle(at: now) }
  }

  private mutating func key(for address: IPAddress, at now: Instant) -> IPAddress {
    let client: IPAddress = address.client
    guard clients[client] == nil else { return client }
    sweep(at: now)
    return clients.count < clientsMax ? client : .unspecified
  }
}
