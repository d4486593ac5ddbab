// Who may begin a handshake with this node, asked before anything is computed for it: rule OBS-7. A handshake costs the
// side that is dialled up to a millisecond, and a connection costs whoever opens it nothing.
//
// WireGuard (Donenfeld, NDSS 2017, section 5.3) has whoever knocks return a cookie first, to show that its address is its own.
// Over TCP the address has been shown by then: a forged one gets no further than the kernel.

public import Primitives
public import Sodium

public struct HandshakeGate: Sendable {
  /// Handshakes at once.
  public static let places = 64
  /// Handshakes a second, and what may be saved up: of one address, and of all together that have never proven a key.
  static let ofOne = (perSecond: 64 as Int64, burst: 256 as Int64)
  static let ofStrangers = (perSecond: 128 as Int64, burst: 256 as Int64)
  /// Addresses whose budget is remembered, and those that have proven a key; the oldest goes first.
  static let originsMax = 1024
  static let provenMax = 256

  /// Where somebody comes from: an address of IPv4, or the half of an IPv6 address that one customer has.
  public typealias Origin = UInt64

  private struct Guest {
    let origin: Origin
    let number: UInt64
  }

  private var guests = [Guest?](repeating: nil, count: places)
  private var number: UInt64 = 0
  private var budgets: [Origin: Allowance] = [:]
  private var origins: [Origin] = []
  private var proven: [Origin] = []
  /// Validators, and where each last proved its key: no stranger can push these out.
  private var members: Set<AgreementPublicKey> = []
  private var homes: [AgreementPublicKey: Origin] = [:]
  private var strangers: Allowance

  public init(at now: Instant) {
    strangers = Allowance(perSecond: Self.ofStrangers.perSecond, burst: Self.ofStrangers.burst, at: now)
  }

  /// The place for a new handshake, whose present guest has to go; nil where there is none.
  ///
  /// When all places are taken the oldest guest loses his of the address that has most: an honest handshake takes a round
  /// trip, one that only holds a place takes as long as it may.
  public mutating func enter(from origin: Origin, at now: Instant) -> Int? {
    guard take(from: origin, at: now) else { return nil }
    let place = guests.firstIndex { $0 == nil } ?? leastWorthy
    number += 1
    guests[place] = Guest(origin: origin, number: number)
    return place
  }

  /// The handshake is over, one way or the other.
  public mutating func leave(_ place: Int) { if guests.indices.contains(place) { guests[place] = nil } }

  /// Whose address is remembered whoever else comes: one for each key.
  public mutating func expect(_ members: Set<AgreementPublicKey>) {
    self.members = members
    homes = homes.filter { members.contains($0.key) }
  }

  /// Somebody from there has proven this key.
  public mutating func welcome(_ origin: Origin, as key: AgreementPublicKey) {
    if members.contains(key) { return homes[key] = origin }
    guard !proven.contains(origin) else { return }
    if proven.count == Self.provenMax { proven.removeFirst() }
    proven.append(origin)
  }

  private mutating func take(from origin: Origin, at now: Instant) -> Bool {
    if budgets[origin] == nil {
      if origins.count == Self.originsMax { budgets[origins.removeFirst()] = nil }
      origins.append(origin)
      budgets[origin] = Allowance(perSecond: Self.ofOne.perSecond, burst: Self.ofOne.burst, at: now)
    }
    guard budgets[origin]?.take(1, at: now) == true else { return false }
    return homes.values.contains(origin) || proven.contains(origin) || strangers.take(1, at: now)
  }

  private var leastWorthy: Int {
    let counts = guests.map { guest in guests.count { $0?.origin == guest?.origin } }
    let most = counts.max() ?? 0
    return guests.indices.filter { counts[$0] == most }.min { guests[$0]?.number ?? 0 < guests[$1]?.number ?? 0 } ?? 0
  }
}
