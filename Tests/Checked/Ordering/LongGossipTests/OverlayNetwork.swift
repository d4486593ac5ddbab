// Validators and up to thousands of observers in virtual time: sessions between any two of them, with latencies, loss,
// churn, partitions and liars. The machines are the real ones; certificates and blocks are numbers.

import Gossip
import Primitives
import Wire

@testable import GossipFixtures

struct OverlayNetwork {
  /// What somebody does who does not follow the rules.
  enum Malice: Hashable, Sendable {
    /// Is everybody's neighbour, knows only its like, and passes nothing on.
    case eclipse
    /// Sends certificates that nobody signed.
    case forge
    /// Sends each certificate many times.
    case repeats
    /// Names addresses where nobody is.
    case poison
  }

  enum Packet {
    case overlay(OverlayMessage)
    case certificate(Height, isValid: Bool)
    case holds(Height)
    case getBlocks(from: Height)
    case blocks(from: Height, through: Height)
  }

  enum Event {
    case tick(Int, life: Int)
    case arrive(End, from: End, Packet)
    /// The first message of a handshake, and its answer.
    case dialled(by: Int, life: Int, Contact)
    case unreachable(Int, life: Int, NodeKey)
    case closed(End, from: End)
    case stored(Int, life: Int, Height)
    case finalize
    case born(Int)
    case churn
  }

  /// One side of a session: a node, and the session's number there.
  struct End: Hashable {
    var node: Int
    var link: Int
  }

  struct Session {
    var other: End
    var latency: Int
    /// What is pushed next to a follower, and answers that it has not asked on after.
    var next: Height?
    var unread = 0
  }

  struct Node {
    var overlay: Overlay
    var contact: Contact
    var malice: Malice?
    var life = 0
    var isLive = false
    var bornAt = 0
    var sessions: [Session?] = []
    /// The session with the validator that sends the blocks.
    var feed: Int?
    var ordered: Height = 0
    var stored: Height = 0
    /// When each certificate came, in milliseconds; by height.
    var certified: [Int32] = []
    var bodies = 0
    var fresh = 0
  }

  static let blockMilliseconds = 1000
  static let storeMilliseconds = 20
  static let latencies = [6, 9, 13, 18, 24, 31, 39, 48, 60, 78, 105, 150, 210]
  static let medianLatency = 39

  let validators: Int
  var nodes: [Node] = []
  var places: [NodeAddress: Int] = [:]
  var schedule: [[Event]] = []
  var now = 0
  var random: SeededRandom
  /// Of a hundred messages so many are lost for good.
  var loss: UInt64 = 0
  /// Observers that die, and as many that are born, in an hour.
  var churnPerHour = 0
  var height: Height = 0
  var finalizedAt: [Int] = [0]
  /// Those below this number do not hear the others.
  private var cut: Int?
  var messages = 0

  init(validators: Int = 4, places validatorPlaces: Int = 16, observers: Int, seed: UInt64) {
    self.validators = validators
    random = SeededRandom(seed: seed)
    for place in 0..<validators + observers {
      var settings = OverlaySettings()
      settings.port = 7470
      if place < validators { settings.acceptedMax = validatorPlaces }
      // Of a thousand, ten in each group of addresses.
      let contact = Contact(
        key: NodeKey(words: (9, 9, 9, UInt64(place))), address: Self.address(group: 11 + place % 100, place))
      nodes.append(
        Node(
          overlay: Overlay(
            key: contact.key, isValidator: place < validators, settings: settings, seed: seed &+ UInt64(place)),
          contact: contact))
      places[contact.address] = place
    }
    for place in 0..<validators { bear(place) }
    after(Self.blockMilliseconds, .finalize)
  }

  var observers: Range<Int> { validators..<nodes.count }

  /// An address of IPv4, of the group `group`.0.0.0/16.
  private static func address(group: Int, _ place: Int) -> NodeAddress {
    NodeAddress(high: 0, low: 0xffff << 32 | UInt64(group) << 24 | UInt64(place), port: 7470)
  }

  /// Whoever attacks has many addresses, of few groups.
  mutating func corrupt(_ range: Range<Int>, _ malice: Malice) {
    for place in range {
      nodes[place].malice = malice
      nodes[place].contact.address = Self.address(group: 200 + place % 8, place)
      places[nodes[place].contact.address] = place
    }
  }

  mutating func after(_ milliseconds: Int, _ event: Event) {
    let at = now + max(1, milliseconds)
    while schedule.count <= at { schedule.append([]) }
    schedule[at].append(event)
  }

  mutating func run(seconds: Int) {
    let end = now + seconds * 1000
    while now < end {
      now += 1
      guard now < schedule.count else { continue }
      // Events of this millisecond only ever schedule later ones.
      let due = schedule[now]
      schedule[now] = []
      for event in due { handle(event) }
    }
  }

  /// Births of all observers, spread evenly.
  mutating func bearAll(_ range: Range<Int>? = nil, withinMilliseconds: Int) {
    let range = range ?? observers
    for (order, place) in range.enumerated() { after(order * withinMilliseconds / range.count, .born(place)) }
  }

  private mutating func bear(_ place: Int) {
    nodes[place].isLive = true
    nodes[place].bornAt = now
    nodes[place].life += 1
    nodes[place].ordered = height
    nodes[place].stored = height
    after(1 + Int(random.below(250)), .tick(place, life: nodes[place].life))
    guard place >= validators else { return }
    nodes[place].certified = []
    step(place, .held(height))
    // As a node does: it dials the validators.
    for validator in 0..<validators {
      after(1, .dialled(by: place, life: nodes[place].life, nodes[validator].contact))
    }
  }

  private mutating func die(_ place: Int) {
    nodes[place].isLive = false
    var settings = OverlaySettings()
    settings.port = 7470
    nodes[place].overlay = Overlay(
      key: nodes[place].contact.key, isValidator: false, settings: settings, seed: random.next())
    for (link, session) in nodes[place].sessions.enumerated() {
      // Others find out by its silence; a validator by its kernel.
      if let session, session.other.node < validators {
        after(20_000, .closed(session.other, from: End(node: place, link: link)))
      }
    }
    nodes[place].sessions = []
    nodes[place].feed = nil
  }

  // MARK: Events

  private mutating func handle(_ event: Event) {
    switch event {
    case .tick(let place, let life):
      guard nodes[place].life == life, nodes[place].isLive else { return }
      step(place, .tick)
      if random.below(8) == 0 { tellHeld(place) }
      harm(place)
      after(250, .tick(place, life: life))
    case .arrive(let end, let sender, let packet):
      guard nodes[end.node].isLive, session(end.node, end.link)?.other == sender else { return }
      receive(packet, at: end.node, end.link)
    case .dialled(let caller, let life, let contact): dial(contact, by: caller, life)
    case .unreachable(let place, let life, let key):
      if nodes[place].life == life, nodes[place].isLive { step(place, .unreachable(key)) }
    case .closed(let end, let sender): if session(end.node, end.link)?.other == sender { hear(endOf: end) }
    case .stored(let place, let life, let reached):
      guard nodes[place].life == life, nodes[place].isLive, reached > nodes[place].stored else { return }
      nodes[place].stored = reached
      for link in nodes[place].sessions.indices { push(place, link) }
      tellHeld(place)
    case .finalize:
      height += 1
      finalizedAt.append(now)
      for place in 0..<validators {
        nodes[place].ordered = height
        step(place, .certified(height, from: nil))
        after(Self.storeMilliseconds, .stored(place, life: nodes[place].life, height))
      }
      after(Self.blockMilliseconds, .finalize)
    case .born(let place): if !nodes[place].isLive { bear(place) }
    case .churn: churn()
    }
  }

  /// Begins with the first call; one dies and one is born each time.
  mutating func churn() {
    guard churnPerHour > 0 else { return }
    let live = observers.filter { nodes[$0].isLive && nodes[$0].malice == nil }
    let victim = live[Int(random.below(UInt64(live.count)))]
    die(victim)
    after(3000, .born(victim))
    after(3_600_000 / churnPerHour, .churn)
  }

  /// Nothing passes between those below `place` and the others, and their sessions are over.
  mutating func split(at place: Int) {
    cut = place
    for node in nodes.indices {
      for (link, session) in nodes[node].sessions.enumerated() {
        if let session, isCut(node, session.other.node) { hear(endOf: End(node: node, link: link)) }
      }
    }
  }

  mutating func heal() { cut = nil }

  private func isCut(_ a: Int, _ b: Int) -> Bool { cut.map { (a < $0) != (b < $0) } ?? false }

  private func latency(_ a: Int, _ b: Int) -> Int {
    var mixer = SeededRandom(seed: UInt64(min(a, b)) << 32 | UInt64(max(a, b)))
    return Self.latencies[Int(mixer.below(UInt64(Self.latencies.count)))]
  }

  private func session(_ place: Int, _ link: Int) -> Session? {
    nodes[place].sessions.indices.contains(link) ? nodes[place].sessions[link] : nil
  }

  /// The session is no more here, and the machine hears of it: of its neighbours alone.
  private mutating func hear(endOf end: End) {
    let isNeighbour = end.node < validators || (session(end.node, end.link)?.other.node ?? 0) >= validators
    nodes[end.node].sessions[end.link] = nil
    if isNeighbour { step(end.node, .disconnected(UInt16(end.link))) }
  }

  private mutating func dial(_ contact: Contact, by caller: Int, _ life: Int) {
    guard nodes[caller].isLive, nodes[caller].life == life else { return }
    let called = places[contact.address]
    guard let called, nodes[called].contact.key == contact.key, nodes[called].isLive, !isCut(caller, called),
      called != caller, !nodes[caller].sessions.contains(where: { $0?.other.node == called })
    else { return after(2000, .unreachable(caller, life: life, contact.key)) }
    // Of a former life of the caller.
    if let old = nodes[called].sessions.firstIndex(where: { $0?.other.node == caller }) {
      hear(endOf: End(node: called, link: old))
    }
    let latency = self.latency(caller, called)
    let (link, other) = (freeLink(of: caller), freeLink(of: called))
    nodes[caller].sessions[link] = Session(other: End(node: called, link: other), latency: latency)
    nodes[called].sessions[other] = Session(other: End(node: caller, link: link), latency: latency)
    let source = NodeAddress(
      high: nodes[caller].contact.address.high, low: nodes[caller].contact.address.low, port: 0)
    step(called, .connected(UInt16(other), nodes[caller].contact.key, source, isDialled: false))
    if called >= validators {
      step(caller, .connected(UInt16(link), contact.key, contact.address, isDialled: true))
    } else {
      send(.overlay(.neighbor(port: 7470, isUrgent: true)), from: caller, link)
    }
  }

  private mutating func freeLink(of place: Int) -> Int {
    if let free = nodes[place].sessions.firstIndex(where: { $0 == nil }) { return free }
    nodes[place].sessions.append(nil)
    return nodes[place].sessions.count - 1
  }

  private mutating func close(_ place: Int, _ link: Int) {
    guard let session = session(place, link) else { return }
    nodes[place].sessions[link] = nil
    after(session.latency, .closed(session.other, from: End(node: place, link: link)))
  }

  mutating func send(_ packet: Packet, from place: Int, _ link: Int) {
    guard let session = session(place, link), !isCut(place, session.other.node) else { return }
    messages += 1
    guard random.below(100) >= loss else { return }
    after(session.latency + Int(random.below(3)), .arrive(session.other, from: End(node: place, link: link), packet))
  }

  // MARK: The host's duties

  mutating func step(_ place: Int, _ input: Overlay.Input) {
    var effects: [Overlay.Effect] = []
    nodes[place].overlay.step(input, at: Int64(now) * Duration64.millisecond, into: &effects)
    for effect in effects { perform(effect, at: place) }
  }

  private mutating func perform(_ effect: Overlay.Effect, at place: Int) {
    switch effect {
    case .dial(let contact):
      let delay = places[contact.address].map { 3 * latency(place, $0) } ?? 0
      after(delay, .dialled(by: place, life: nodes[place].life, contact))
    case .hangUp(let link, _): close(place, Int(link))
    case .send(let link, let message): send(.overlay(falsified(message, by: place)), from: place, Int(link))
    case .check: break
    case .spread(let reached, let links):
      guard nodes[place].malice != .eclipse else { return }
      for link in links { send(.certificate(reached, isValid: true), from: place, Int(link)) }
    case .ask(let link, let start):
      if let feed = nodes[place].feed, link != nil {
        send(.getBlocks(from: .max), from: place, feed)
        nodes[place].feed = nil
      }
      if link == nil { nodes[place].feed = validator(of: place) }
      if let link = link.map(Int.init) ?? nodes[place].feed { send(.getBlocks(from: start), from: place, link) }
    case .release(let link): send(.getBlocks(from: .max), from: place, Int(link))
    }
  }

  private func validator(of place: Int) -> Int? {
    nodes[place].sessions.firstIndex { $0.map { $0.other.node < validators } ?? false }
  }

  private mutating func receive(_ packet: Packet, at place: Int, _ link: Int) {
    guard let session = session(place, link) else { return }
    let isFromValidator = session.other.node < validators
    switch packet {
    case .overlay(let message):
      guard isFromValidator else { return step(place, .message(from: UInt16(link), message)) }
      switch message {
      case .accepted(let contacts): step(place, .learned(contacts))
      case .refused(let contacts):
        step(place, .learned(contacts))
        close(place, link)
      default: break
      }
    case .certificate(let reached, let isValid):
      if isFromValidator { return certified(reached, at: place, from: nil) }
      var effects: [Overlay.Effect] = []
      nodes[place].overlay.step(
        .announced(reached, from: UInt16(link)), at: Int64(now) * Duration64.millisecond, into: &effects)
      for effect in effects {
        perform(effect, at: place)
        guard case .check = effect else { continue }
        if isValid { certified(reached, at: place, from: UInt16(link)) } else { step(place, .forged(UInt16(link))) }
      }
    case .holds(let reached): step(place, .holds(isFromValidator ? nil : UInt16(link), reached))
    case .getBlocks(let start):
      nodes[place].sessions[link]?.next = start
      nodes[place].sessions[link]?.unread = 0
      push(place, link)
    case .blocks(let start, let end):
      nodes[place].bodies += Int(end - start) + 1
      guard start <= nodes[place].ordered + 1, end > nodes[place].ordered else { return }
      nodes[place].fresh += Int(end - nodes[place].ordered)
      nodes[place].ordered = end
      after(Self.storeMilliseconds, .stored(place, life: nodes[place].life, end))
      step(place, .held(end))
    }
  }

  private mutating func certified(_ reached: Height, at place: Int, from link: UInt16?) {
    while nodes[place].certified.count <= Int(reached) { nodes[place].certified.append(.max) }
    nodes[place].certified[Int(reached)] = min(nodes[place].certified[Int(reached)], Int32(now))
    step(place, .certified(reached, from: link))
  }

  /// As a node serves its followers: what it has stored, and a few answers ahead of the next question.
  private mutating func push(_ place: Int, _ link: Int) {
    guard let session = session(place, link), let next = session.next, next <= nodes[place].stored, session.unread < 4,
      nodes[place].malice != .eclipse
    else { return }
    let stored = nodes[place].stored
    nodes[place].sessions[link]?.next = stored + 1
    nodes[place].sessions[link]?.unread += 1
    send(.blocks(from: next, through: stored), from: place, link)
  }

  private mutating func tellHeld(_ place: Int) {
    let claim = nodes[place].malice == .eclipse ? height + 5 : nodes[place].stored
    for (link, session) in nodes[place].sessions.enumerated() {
      if let session, session.other.node >= validators { send(.holds(claim), from: place, link) }
    }
  }

  // MARK: Malice

  private mutating func falsified(_ message: OverlayMessage, by place: Int) -> OverlayMessage {
    var contacts: [Contact] = []
    switch nodes[place].malice {
    case .eclipse:
      let accomplices = observers.filter { nodes[$0].malice == .eclipse }
      for _ in 0..<OverlayMessage.contactsMax {
        contacts.append(nodes[accomplices[Int(random.below(UInt64(accomplices.count)))]].contact)
      }
    case .poison:
      for _ in 0..<OverlayMessage.contactsMax {
        let address = NodeAddress(high: 0, low: 0xffff_0000_0000 | random.below(1 << 31) | 1 << 30, port: 7470)
        contacts.append(Contact(key: NodeKey(words: (6, 6, 6, random.next())), address: address))
      }
    default: return message
    }
    switch message {
    case .neighbor: return message
    case .accepted, .refused: return .accepted(contacts)
    case .shuffle: return .shuffle(contacts)
    case .shuffled: return .shuffled(contacts)
    }
  }

  /// Four times a second.
  private mutating func harm(_ place: Int) {
    switch nodes[place].malice {
    case .forge:
      for link in nodes[place].sessions.indices {
        for ahead in 1...8 { send(.certificate(height + Height(ahead), isValid: false), from: place, link) }
      }
    case .repeats:
      for link in nodes[place].sessions.indices {
        for _ in 0..<256 { send(.certificate(height, isValid: true), from: place, link) }
      }
    default: break
    }
  }

  // MARK: Figures

  struct Figures {
    /// Of the certificates above `after`: the share of live observers that they reached in time, and the smallest of one.
    var share = 0.0
    var worstShare = 1.0
    /// Nanoseconds would be too fine: milliseconds from finality to the last of 99.9 %.
    var slowest = 0
    var copies = 0.0
  }

  /// Over those who live since ten seconds and follow the rules.
  func figures(after first: Height, withinMilliseconds limit: Int) -> Figures {
    var figures = Figures()
    var (reachedInTime, live) = (0, 0)
    for reached in Int(first) + 1..<Int(height) where finalizedAt[reached] + limit < now {
      let born = finalizedAt[reached] - 10_000
      let delays = observers.filter {
        nodes[$0].isLive && nodes[$0].malice == nil && nodes[$0].bornAt <= born
      }.map { place -> Int in
        let certified = nodes[place].certified
        return certified.indices.contains(reached) ? Int(certified[reached]) - finalizedAt[reached] : .max
      }.sorted()
      guard !delays.isEmpty else { continue }
      let inTime = delays.count { $0 <= limit }
      (reachedInTime, live) = (reachedInTime + inTime, live + delays.count)
      figures.worstShare = min(figures.worstShare, Double(inTime) / Double(delays.count))
      figures.slowest = max(figures.slowest, delays[(delays.count * 999 + 999) / 1000 - 1])
    }
    figures.share = Double(reachedInTime) / Double(max(1, live))
    let honest = observers.filter { nodes[$0].malice == nil }
    let fresh = honest.reduce(0) { $0 + nodes[$1].fresh }
    figures.copies = Double(honest.reduce(0) { $0 + nodes[$1].bodies }) / Double(max(1, fresh))
    return figures
  }

  mutating func forgetBodies() {
    for place in nodes.indices { (nodes[place].bodies, nodes[place].fresh) = (0, 0) }
  }

  /// Live and honest observers that lack a block which was final `seconds` ago.
  func behind(seconds: Int) -> [Int] {
    let reached = Height(finalizedAt.lastIndex { $0 <= now - seconds * 1000 } ?? 0)
    return observers.filter {
      nodes[$0].isLive && nodes[$0].malice == nil && nodes[$0].bornAt <= now - 10_000 && nodes[$0].ordered < reached
    }
  }
}
