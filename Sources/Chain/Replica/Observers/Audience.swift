// Who follows this node without being a validator, and what each of them may ask: rules OBS-1 to OBS-3 of
// docs/spec/protocol/consensus.md.
//
// An observer costs what stands here and not more: a few words of memory, its allowances, and the answers on their way.

import Primitives
import StateSync

/// The observers that are connected, by number: the committee's size is that of the first.
struct Audience: Sendable {
  /// OBS-3: answers under way to one observer that it has not asked on after.
  static let answersAhead = 4
  /// OBS-3: who has read none of them for this long is dismissed.
  static let patience: Instant = 30 * Duration64.second
  /// OBS-1: messages that no observer may send, or that are beyond its allowance, before it is dismissed.
  static let strikesMax = 64
  /// A message of a kind that no honest observer sends.
  static let strikesOfForbidden = 16
  /// Reads of the ledger under way for all observers together.
  static let loadsMax = 4
  /// Transactions of one observer, and of one gateway, whose signature is being checked.
  static let checksMax = 64
  static let gatewayChecksMax: Int = Outbox.entriesMax
  /// OBS-3: each push of blocks is acknowledged, which counts against OBS-1. So only a gateway gets more than this.
  static let pushesPerSecond: Int64 = 50
  /// Bytes a second that leave the ledger for observers that catch up, all together.
  static let historyBytesPerSecond: Int64 = 32 << 20

  /// OVERLAY-7: everybody hears of news so often at most, and of this node at least.
  static let pause: Instant = 500 * Duration64.millisecond
  static let silence: Instant = Duration64.second

  /// Questions for parts of a state that wait.
  static let queriesMax = 2 * StateQuery.openMax

  /// What is to be read from the disk for somebody.
  enum Load {
    case blocks(from: Height)
    case state(StateQuery)
  }

  struct Listener: Sendable {
    /// Parts of a state that it waits for.
    var queries: [StateQuery] = []
    /// Where its next answer starts; nil until it has asked.
    var next: Height?
    /// Where the answers start that are on their way, ascending: the first one where it asked last.
    var underway: [Height] = []
    var unreadSince: Instant = 0
    /// Where the highest answer ended: it has had what lies below, or wanted something else first.
    var sent: Height = 0
    /// Bytes that are encoded for it again.
    var repeats: Allowance
    var isLoading = false
    /// Height of the highest certificate that it has sent or got from here.
    var certified: Height = 0
    var strikes = 0
    var checks = 0
    var messages: Allowance
    var transactionBytes: Allowance
    /// Of a key generation, whose signatures are looked at in the turn itself.
    var keyMessages: Allowance
    var pushes: Allowance
    private(set) var isGateway: Bool = false

    init(at now: Instant) {
      messages = Allowance(perSecond: 256, burst: 512, at: now)
      transactionBytes = Allowance(perSecond: 1 << 20, burst: 4 << 20, at: now)
      keyMessages = Allowance(perSecond: 8, burst: 64, at: now)
      repeats = Allowance(perSecond: 1 << 20, burst: 8 << 20, at: now)
      pushes = Allowance(perSecond: Audience.pushesPerSecond, burst: 16, at: now)
    }

    /// OBS-11. The bursts are beyond the gateway's own, since its messages may bunch on their way.
    mutating func grant(_ allowance: GatewayAllowance, at now: Instant) {
      let bytes = max(1 << 20, allowance.transactionsPerSecond * Int64(GatewayAllowance.bytesPerTransaction))
      isGateway = true
      messages = Allowance(perSecond: allowance.messagesPerSecond, burst: 4 * allowance.messagesPerSecond, at: now)
      transactionBytes = Allowance(perSecond: bytes, burst: 4 * bytes, at: now)
    }

    var takesMore: Bool { next != nil && !isLoading && underway.count < Audience.answersAhead }

    /// Whether its next answer may come from memory. What it has had is in the ledger soon, where reading it has a price.
    func takesFromMemory(at now: Instant) -> Bool {
      guard takesMore, let next else { return false }
      var (left, pushes) = (repeats, pushes)
      return pushes.take(0, at: now) && (next >= sent || left.take(0, at: now))
    }

    /// What it waits for that is there, in a ledger which ends at `committed`.
    func load(upTo committed: Height) -> Load? {
      if isLoading { return nil }
      if let query = queries.first { return .state(query) }
      return takesMore ? next.flatMap { $0 <= committed ? .blocks(from: $0) : nil } : nil
    }
  }

  /// Number of the first observer.
  let first: Int
  private(set) var listeners: [Listener?]
  private(set) var loads = 0
  private var history: Allowance
  /// Whose turn it is to be read for: nobody is always the first.
  private var turn = 0
  /// Until then somebody has no push left.
  private(set) var pausedUntil: Instant = .min

  init(after validators: Int, limit: Int) {
    first = validators
    listeners = Array(repeating: nil, count: max(0, limit))
    history = Allowance(perSecond: Self.historyBytesPerSecond, burst: Self.historyBytesPerSecond, at: 0)
  }

  private(set) var count = 0
  var numbers: [ValidatorIndex] { listeners.indices.filter { listeners[$0] != nil }.map(number) }
  /// Those who have had the block of this height from here, and go on: who wants no more asks for the last one that there can
  /// be.
  func followers(above height: Height) -> [ValidatorIndex] {
    listeners.indices.filter { listeners[$0]?.next.map { $0 > height && $0 < ordinalLimit - 1 } ?? false }.map(number)
  }

  private func number(_ place: Int) -> ValidatorIndex { ValidatorIndex(truncatingIfNeeded: first + place) }
  private func place(_ number: ValidatorIndex) -> Int? {
    let place = Int(number) - first
    return listeners.indices.contains(place) ? place : nil
  }

  subscript(number: ValidatorIndex) -> Listener? {
    get { place(number).flatMap { listeners[$0] } }
    set {
      guard let place = place(number) else { return }
      count += (newValue == nil ? 0 : 1) - (listeners[place] == nil ? 0 : 1)
      listeners[place] = newValue
    }
  }

  mutating func admit(_ number: ValidatorIndex, at now: Instant) {
    leave(number)
    self[number] = Listener(at: now)
    invariant(count == listeners.count { $0 != nil }, "the count follows the connected observers")
  }

  mutating func leave(_ number: ValidatorIndex) {
    if self[number]?.isLoading == true { loads -= 1 }
    self[number] = nil
  }

  /// Notes something that no observer should send; true when it has to go.
  mutating func strike(_ number: ValidatorIndex, _ strikes: Int) -> Bool {
    self[number]?.strikes += strikes
    return (self[number]?.strikes ?? 0) >= Self.strikesMax
  }

  /// It has everything below `height`, and wants what follows. An answer on its way that starts there is not sent again. Who
  /// asks from within an answer has taken it only as far as it proved itself, and what follows that one is of no use to it.
  mutating func asked(_ number: ValidatorIndex, from height: Height, at now: Instant) {
    guard var listener = self[number] else { return }
    if let read = listener.underway.firstIndex(of: height), read > 0 {
      listener.underway.removeFirst(read)
      listener.unreadSince = now
    } else {
      (listener.next, listener.underway) = (height, [])
    }
    self[number] = listener
  }

  /// It wants a part of a state; more than an honest one asks for at once is not kept.
  mutating func asked(_ number: ValidatorIndex, for query: StateQuery) {
    if (self[number]?.queries.count ?? 0) < Self.queriesMax { self[number]?.queries.append(query) }
  }

  /// An answer left that ends below `next`. `encoded`: bytes of it that came from memory.
  mutating func answered(_ number: ValidatorIndex, upTo next: Height, encoded: Int = 0, at now: Instant) {
    guard var listener = self[number], let start = listener.next else { return }
    if listener.underway.isEmpty { listener.unreadSince = now }
    listener.underway.append(start)
    if start < listener.sent { _ = listener.repeats.take(Int64(encoded), at: now) }
    if encoded > 0, !listener.isGateway, listener.pushes.take(1, at: now), !listener.pushes.take(0, at: now) {
      pausedUntil = now + Duration64.second / Self.pushesPerSecond
    }
    (listener.next, listener.sent) = (next, max(next, listener.sent))
    self[number] = listener
  }

  /// It has the certificate of this height: from here, or it has sent it.
  mutating func certified(_ number: ValidatorIndex, _ height: Height) {
    if let known = self[number]?.certified, known < height { self[number]?.certified = height }
  }

  /// The lowest of these heights that somebody waits for and may have from memory.
  func waited(above floor: Height, through top: Height, at now: Instant) -> Height? {
    guard count > 0 else { return nil }
    var lowest: Height?
    for case let listener? in listeners {
      guard let next = listener.next, next > floor, next <= top, next < lowest ?? .max else { continue }
      if listener.takesFromMemory(at: now) { lowest = next }
    }
    return lowest
  }

  /// Those of them who wait for exactly this height.
  func waiting(for height: Height, at now: Instant) -> [ValidatorIndex] {
    listeners.indices.filter { listeners[$0].map { $0.next == height && $0.takesFromMemory(at: now) } ?? false }
      .map(number)
  }

  /// Whose question is to be answered from the ledger now, which ends at `committed`.
  mutating func nextLoad(upTo committed: Height, at now: Instant) -> (number: ValidatorIndex, load: Load)? {
    guard count > 0, loads < Self.loadsMax else { return nil }
    for offset in listeners.indices {
      let place = (turn + offset) % listeners.count
      guard let load = listeners[place]?.load(upTo: committed) else { continue }
      guard history.take(1, at: now) else { return nil }
      turn = place + 1
      listeners[place]?.isLoading = true
      loads += 1
      invariant(loads == listeners.count { $0?.isLoading == true }, "each read under way belongs to one observer")
      if case .state = load { listeners[place]?.queries.removeFirst() }
      return (number(place), load)
    }
    return nil
  }

  /// The ledger was read for it: `bytes` of blocks. False where it is gone or wants something else by now.
  mutating func loaded(_ number: ValidatorIndex, from height: Height?, bytes: Int) -> Bool {
    history.spend(Int64(bytes))
    guard self[number]?.isLoading == true else { return false }
    self[number]?.isLoading = false
    loads -= 1
    return self[number]?.next == height
  }

  /// A part of a state was read for it. False where it is gone.
  mutating func loadedState(_ number: ValidatorIndex, bytes: Int) -> Bool {
    history.spend(Int64(bytes))
    guard self[number]?.isLoading == true else { return false }
    self[number]?.isLoading = false
    loads -= 1
    return true
  }

  /// OBS-3: who reads nothing any more.
  func late(at now: Instant) -> [ValidatorIndex] {
    guard count > 0 else { return [] }
    return listeners.indices.filter {
      listeners[$0].map { $0.underway.count >= Self.answersAhead && now - $0.unreadSince >= Self.patience } ?? false
    }.map(number)
  }
}
