// HyParView's passive view (DSN 2007, "Passive View Management"): nodes that this one could dial. What others say of
// addresses is kept apart from what a session has shown, so that no amount of talk displaces it: OVERLAY-4 and
// OVERLAY-5.

import Primitives

struct AddressBook: Sendable {
  struct Entry: Sendable {
    var contact: Contact
    /// Given by the operator: never forgotten, dialled first.
    var isNamed = false
    /// Dialled in vain, in a row.
    var failures = 0
    var retryAt: Instant = .min
  }

  static let metMax = 64
  static let heardMax = 64
  /// OVERLAY-5: of one group of addresses.
  static let perGroup = 4
  private static let retryPause: Instant = 2 * Duration64.second
  static let refusedPause: Instant = 30 * Duration64.second
  /// Short enough that a healed partition is noticed by whoever tries next.
  private static let retryPauseMax: Instant = 15 * Duration64.second

  /// Those with whom there was a session: the key was there, and the address is where it came from.
  private(set) var met: [Entry] = []
  /// Hearsay.
  private(set) var heard: [Entry] = []

  var hasNamed: Bool { met.contains(where: \.isNamed) }

  mutating func name(_ contact: Contact) {
    forget(contact.key)
    met.insert(Entry(contact: contact, isNamed: true), at: 0)
  }

  /// OVERLAY-4: `scope` is that of whoever says it. It cannot make this node dial into its own network.
  mutating func hear(_ contact: Contact, from scope: NodeAddress.Scope, random: inout SeededRandom) {
    guard contact.address.isListening, contact.address.scope >= scope else { return }
    // One entry for an address, too: or many invented keys would send many nodes to one victim.
    guard !(met + heard).contains(where: { $0.contact.key == contact.key || $0.contact.address == contact.address })
    else { return }
    Self.add(Entry(contact: contact), to: &heard, limit: Self.heardMax, random: &random)
  }

  mutating func meet(_ contact: Contact, random: inout SeededRandom) {
    guard contact.address.isListening else { return }
    if let place = met.firstIndex(where: { $0.contact.key == contact.key }) {
      met[place] = Entry(contact: contact, isNamed: met[place].isNamed)
      return
    }
    forget(contact.key)
    Self.add(Entry(contact: contact), to: &met, limit: Self.metMax, random: &random)
  }

  /// In the place of one of its own group where that has its share; else of one that failed, or of any.
  private static func add(_ entry: Entry, to entries: inout [Entry], limit: Int, random: inout SeededRandom) {
    var rivals = entries.indices.filter { !entries[$0].isNamed }
    let group = entry.contact.address.group
    let own = rivals.filter { group != nil && entries[$0].contact.address.group == group }
    if own.count >= perGroup {
      rivals = own
    } else if entries.count < limit {
      return entries.append(entry)
    }
    let failed = rivals.filter { entries[$0].failures > 0 }
    guard let place = (failed.isEmpty ? rivals : failed).chosen(by: &random) else { return }
    entries[place] = entry
  }

  private mutating func forget(_ key: NodeKey) {
    met.removeAll { $0.contact.key == key }
    heard.removeAll { $0.contact.key == key }
  }

  private mutating func change(_ key: NodeKey, _ body: (inout Entry) -> Void) {
    for place in met.indices where met[place].contact.key == key { body(&met[place]) }
    for place in heard.indices where heard[place].contact.key == key { body(&heard[place]) }
  }

  /// Nobody was there.
  mutating func failed(_ key: NodeKey, at now: Instant) {
    change(key) { entry in
      entry.retryAt = now + min(Self.retryPause << Int64(entry.failures), Self.retryPauseMax)
      entry.failures = min(entry.failures + 1, 8)
    }
  }

  /// It is there, and somebody else is to be dialled before it.
  mutating func postpone(_ key: NodeKey, by pause: Instant, at now: Instant) {
    change(key) { $0.retryAt = now + pause }
  }

  /// Whom to dial next: who was named; else as often one that was met as one that was only heard of, so that neither a
  /// newcomer nor a liar has the better chance.
  func next(at now: Instant, random: inout SeededRandom, isWelcome: (Entry) -> Bool) -> Contact? {
    let met = met.filter { $0.retryAt <= now && isWelcome($0) }
    if let named = met.first(where: \.isNamed) { return named.contact }
    let heard = heard.filter { $0.retryAt <= now && isWelcome($0) }
    let isMetNext = heard.isEmpty || (!met.isEmpty && random.below(2) == 0)
    return (isMetNext ? met : heard).chosen(by: &random)?.contact
  }

  /// OVERLAY-4: only those whom this node has met are passed on, so a false address gets as far as the liar's
  /// neighbours.
  func sample(for reader: NodeKey, _ scope: NodeAddress.Scope, random: inout SeededRandom) -> [Contact] {
    var left = met.filter {
      $0.failures == 0 && $0.contact.key != reader && $0.contact.address.isListening
        && $0.contact.address.scope >= scope
    }.map(\.contact)
    var chosen: [Contact] = []
    while chosen.count < OverlayMessage.contactsMax, !left.isEmpty {
      chosen.append(left.remove(at: Int(random.below(UInt64(left.count)))))
    }
    return chosen
  }
}

extension Array {
  func chosen(by random: inout SeededRandom) -> Element? {
    isEmpty ? nil : self[Int(random.below(UInt64(count)))]
  }
}

/// OVERLAY-6: what was done from an address is remembered when the session is over, and forgiven by halves.
struct Offences: Sendable {
  struct Entry: Sendable {
    var origin: Origin
    var weight: Int
    var since: Instant
  }

  /// Where somebody comes from: an address of IPv4, a /64 of IPv6; in the operator's own network the key.
  enum Origin: Hashable, Sendable {
    case address(UInt64, UInt64)
    case key(NodeKey)

    init(_ key: NodeKey, _ address: NodeAddress) {
      self =
        switch address.scope {
        case .world: address.isIPv4 ? .address(0, address.low) : .address(address.high, 0)
        default: .key(key)
        }
    }
  }

  static let entriesMax = 256
  /// At this weight a session ends, and none begins above half of it.
  static let limit = 100
  private static let halfLife: Instant = 5 * Duration64.minute

  private var entries: [Entry] = []

  private func weight(_ entry: Entry, at now: Instant) -> Int {
    entry.weight >> Int(min(62, max(0, now - entry.since) / Self.halfLife))
  }

  func isBanned(_ origin: Origin, at now: Instant) -> Bool {
    entries.contains { $0.origin == origin && weight($0, at: now) > Self.limit / 2 }
  }

  /// True when it is too much.
  mutating func add(_ offence: Int, of origin: Origin, at now: Instant) -> Bool {
    let old = entries.firstIndex { $0.origin == origin }
    let sum = min((old.map { weight(entries[$0], at: now) } ?? 0) + offence, 1 << 20)
    let entry = Entry(origin: origin, weight: sum, since: now)
    if let old {
      entries[old] = entry
    } else if entries.count < Self.entriesMax {
      entries.append(entry)
    } else if let least = entries.indices.min(by: { weight(entries[$0], at: now) < weight(entries[$1], at: now) }) {
      entries[least] = entry
    }
    return sum >= Self.limit
  }
}
