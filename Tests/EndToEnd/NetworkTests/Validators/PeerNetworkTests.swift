// Sessions between nodes over loopback while the committee changes: who keeps its session, and by which number it is known.

import Clearing
import Consensus
import Governance
import Glibc
import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOPosix
import PeerProxy
import Platform
import Primitives
import Replica
import Sodium
import TestSupport
import Testing
import Transport

@testable import NetworkFixtures

/// One node's end of the mesh, and what it was told; confined to `loop`.
private final class Station: PeerNetworkDelegate, @unchecked Sendable {
  enum Event: Hashable, Sendable {
    case up(Int)
    case down(Int)
    case heard(Int, String)
    case works
    case stops
  }

  /// Stations send nothing by themselves, so the default would disconnect them ten seconds into a test.
  static var patient: SessionTimeouts {
    var timeouts = SessionTimeouts()
    timeouts.silence = Duration64.hour
    return timeouts
  }

  /// For the sockets of the stations that keep them off their own loop.
  private static let socketLoops: MultiThreadedEventLoopGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)

  let key: SigningKey
  private let loop: any EventLoop
  private let network: PeerNetwork
  private var told: [Event] = []

  /// An observer where its key is none of the members'.
  init(
    _ key: SigningKey, _ members: [Validator], port: Int = 0, observersMax: Int = 4,
    addresses: [PublicKey: (host: String, port: Int)] = [:], fed: Set<PublicKey> = [], life: Life? = nil,
    version: ProtocolVersion = 1, timeouts: SessionTimeouts = Station.patient, isSpread: Bool = true,
    backlogBytesMax: Int = 1 << 20, on group: MultiThreadedEventLoopGroup = .singleton
  ) {
    self.key = key
    loop = group.next()
    var configuration = PeerNetworkConfiguration(
      chain: Digest(words: (1, 2, 3, 4)), identity: key, addresses: addresses, fed: fed, observersMax: observersMax,
      listenHost: "127.0.0.1", listenPort: port, messageBytesMax: 1 << 20, backlogBytesMax: backlogBytesMax,
      life: life, newestVersion: version)
    configuration.timeouts = timeouts
    network = PeerNetwork(
      configuration: configuration, members: members, index: Self.place(of: key, members), loop: loop,
      socketLoop: isSpread ? Self.socketLoops.next() : loop,
      log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
  }

  private static func place(of key: SigningKey, _ members: [Validator]) -> Int? {
    members.firstIndex { $0.key == key.publicKey }
  }

  func start() async throws {
    try await loop.flatSubmit { [self] in network.start(reportingTo: self) }.get()
  }

  /// Gives what is told at once.
  @discardableResult func become(_ members: [Validator], isNewCommittee: Bool = false) async throws -> [Event] {
    let index = Self.place(of: key, members)
    return try await loop.submit { [self] () -> [Event] in
      told = []
      network.reconfigure(members, index: index, isNewCommittee: isNewCommittee)
      return told
    }.get()
  }

  func say(_ text: String, to peer: Int, times: Int = 1) async throws {
    try await loop.submit { [self] in
      for _ in 0..<times { network.send(Array(text.utf8), to: peer) }
      network.flush()
    }.get()
  }

  func expect(_ keys: SigningKey...) async throws {
    let nodes = Set(keys.compactMap { Ed25519.agreementKey(of: $0.publicKey) })
    try await loop.submit { [self] in network.expect(nodes) }.get()
  }

  /// Reads nothing of it for a minute.
  func rest(_ peer: Int) async throws {
    try await loop.submit { [self] in
      network.rest(peer, until: Clock.monotonic + 60 * Duration64.second)
    }.get()
  }

  /// Holds up the station's loop, like a long block, until `isOver` says so.
  func stall(until isOver: @escaping @Sendable () -> Bool) {
    loop.execute { while !isOver() { usleep(1000) } }
  }

  func stop() { loop.execute { [self] in network.stop() } }

  func events() async throws -> [Event] { try await loop.submit { [self] in told }.get() }

  func sees(_ event: Event) async throws -> Bool {
    let deadline = Moment.now + Timeout.hang
    while Moment.now < deadline {
      if try await events().contains(event) { return true }
      try await Task.sleep(for: .milliseconds(10))
    }
    return false
  }

  func hasLostNobody() async throws -> Bool {
    try await events().allSatisfy { event in
      if case .down = event { false } else { true }
    }
  }

  func mayWork() { told.append(.works) }
  func mustStop(_ reason: String) { if !told.contains(.stops) { told.append(.stops) } }
  func peerConnected(_ peer: ValidatorIndex) { told.append(.up(Int(peer))) }
  func peerDisconnected(_ peer: ValidatorIndex) { told.append(.down(Int(peer))) }
  func peerMessage(_ message: [UInt8], from peer: ValidatorIndex) {
    told.append(.heard(Int(peer), String(decoding: message, as: UTF8.self)))
  }
}

@Suite struct PeerNetworkTests {
  /// Nobody listens there now, and no other test gets them.
  private func freePorts(_ count: Int) throws -> [Int] {
    let ports = (0..<count).map { _ in Int(Ports.reserve()) }
    try #require(!ports.contains(0))
    return ports
  }

  private func validator(_ name: String, _ key: SigningKey, _ port: Int) -> Validator {
    Validator(name: name, key: key.publicKey, host: "127.0.0.1", port: UInt16(truncatingIfNeeded: port))
  }

  /// Validators with their nodes, which are not started. Every other one has its sockets on its own loop, so that each test
  /// meets both layouts.
  private func network(
    _ count: Int, observersMax: Int = 4, haveLives: Bool = false, timeouts: SessionTimeouts = Station.patient,
    isFirstSpread: Bool = false
  ) throws -> (members: [Validator], stations: [Station]) {
    let keys = (0..<count).map { _ in SigningKey.generate() }
    let ports = try freePorts(count)
    let members = keys.indices.map { validator("v\($0)", keys[$0], ports[$0]) }
    let stations = keys.indices.map {
      Station(
        keys[$0], members, port: ports[$0], observersMax: observersMax,
        life: haveLives ? Life(began: 1, bootId: UInt64($0)) : nil, timeouts: timeouts,
        isSpread: $0.isMultiple(of: 2) == isFirstSpread)
    }
    return (members, stations)
  }

  /// Starts them and waits until each has a session with each.
  private func meet(_ stations: [Station]) async throws {
    for station in stations { try await station.start() }
    for (place, station) in stations.enumerated() {
      for other in stations.indices where other != place { #expect(try await station.sees(.up(other))) }
    }
  }

  /// Two validators behind the proxy, which are not started.
  private func pair(_ adjust: (inout SessionTimeouts) -> Void) throws -> (stations: [Station], links: LinkProxy) {
    let keys = [SigningKey.generate(), SigningKey.generate()]
    let ports = try freePorts(2)
    let members = keys.indices.map { validator("v\($0)", keys[$0], ports[$0]) }
    let links = try #require(LinkProxy(ports: ports.map { UInt16($0) }))
    var timeouts = SessionTimeouts()
    adjust(&timeouts)
    let stations = try keys.indices.map { own in
      let port = try #require(links.peers(of: own).first?.split(separator: ":").last.flatMap { Int($0) })
      return Station(
        keys[own], members, port: ports[own], addresses: [keys[1 - own].publicKey: (host: "127.0.0.1", port: port)],
        timeouts: timeouts, isSpread: own == 1)
    }
    return (stations, links)
  }

  /// Whether a message gets through each way. It is repeated, because a session may still be replaced. It gives up
  /// before the timeouts of a minute or more, which would end a deadlock.
  private func talk(_ stations: [Station], _ text: String) async throws -> Bool {
    let deadline = Moment.now + 50
    while Moment.now < deadline {
      var heard = 0
      for (own, station) in stations.enumerated() {
        try await station.say(text, to: 1 - own)
        if try await station.events().contains(.heard(1 - own, text)) { heard += 1 }
      }
      if heard == 2 { return true }
      try await Task.sleep(for: .milliseconds(100))
    }
    return false
  }

  @Test func `ASYNC-11: a session comes up over a link that is slower than the handshake timeout`() async throws {
    let (stations, links) = try pair { $0.handshake = 100 * Duration64.millisecond }
    defer {
      for station in stations { station.stop() }
      links.stop()
    }
    links.delayAll(by: 300 * Duration64.millisecond)
    for station in stations.reversed() { try await station.start() }
    #expect(try await talk(stations, "hello"))
  }

  @Test func `ASYNC-11: validators that dial each other at once keep one of the two sessions`() async throws {
    let (stations, links) = try pair { $0.silence = Duration64.minute }
    defer {
      for station in stations { station.stop() }
      links.stop()
    }
    links.delayAll(by: 300 * Duration64.millisecond)
    links.silence(0, 1)
    for station in stations { try await station.start() }
    // The second validator dials after three seconds. Then both handshakes start together.
    try await Task.sleep(for: .milliseconds(3500))
    links.heal()
    #expect(try await talk(stations, "hello"))
  }

  @Test func `ASYNC-11: a silent validator counts as disconnected, and nothing sent meanwhile is lost`() async throws {
    let (stations, links) = try pair { $0.silence = 2 * Duration64.second }
    defer {
      for station in stations { station.stop() }
      links.stop()
    }
    try await meet(stations)
    links.silence(0, 1)
    for (own, station) in stations.enumerated() { #expect(try await station.sees(.down(1 - own))) }
    for (own, station) in stations.enumerated() { try await station.say("late", to: 1 - own) }
    // The old session's bytes take one delay, and a new handshake takes two.
    links.delayAll(by: 500 * Duration64.millisecond)
    links.heal()
    for (own, station) in stations.enumerated() {
      #expect(try await station.sees(.heard(1 - own, "late")))
      let events = try await station.events().prefix { $0 != .heard(1 - own, "late") }
      #expect(events.suffix(2) == [.down(1 - own), .up(1 - own)])
    }
    #expect(try await talk(stations, "again"))
  }

  @Test func `ASYNC-11: a session that stays silent is replaced`() async throws {
    let (members, stations) = try network(2, timeouts: SessionTimeouts())
    var timeouts = SessionTimeouts()
    timeouts.silence = Duration64.second
    let links = try #require(LinkProxy(ports: members.map(\.port)))
    let port = try #require(links.peers(of: 0).first?.split(separator: ":").last.flatMap { Int($0) })
    let proxied = [members[0], validator("v1", stations[1].key, port)]
    let first = Station(stations[0].key, proxied, port: Int(members[0].port), timeouts: timeouts)
    defer {
      for station in [first, stations[1]] { station.stop() }
      links.stop()
    }
    try await stations[1].start()
    try await first.start()
    #expect(try await first.sees(.up(1)))
    // The proxied connection stands still for good, and the next dial goes past it.
    links.silence(0, 1)
    try await first.become(members)
    #expect(try await talk([first, stations[1]], "hello"))
  }

  @Test func whoStaysKeepsItsSessionUnderItsNewNumber() async throws {
    let (members, stations) = try network(4)
    defer { for station in stations { station.stop() } }
    try await meet(stations)
    let next = Array(members.dropFirst())
    let (leaver, first, second, third) = (stations[0], stations[1], stations[2], stations[3])

    // The one that leaves goes on as an observer, where there is a place for it.
    #expect(try await first.become(next) == [.up(1), .up(2), .up(3)])
    try await first.say("ahead", to: 1)
    #expect(try await second.sees(.heard(1, "ahead")), "it has not changed its numbers yet")
    #expect(try await second.become(next) == [.up(0), .up(2), .up(3)])
    #expect(try await third.become(next) == [.up(0), .up(1), .up(3)])

    try await second.say("hello", to: 0)
    #expect(try await first.sees(.heard(1, "hello")))
    try await third.say("hello", to: 1)
    #expect(try await second.sees(.heard(2, "hello")))
    try await leaver.say("still here", to: 1)
    #expect(try await first.sees(.heard(3, "still here")))
    #expect(try await leaver.hasLostNobody())
    #expect(try await leaver.become(next) == [.up(0), .up(1), .up(2)])
    for station in stations { #expect(try await station.hasLostNobody()) }
  }

  @Test func `VER-3: a new committee of the same validators hears of every session again`() async throws {
    let (members, stations) = try network(3)
    defer { for station in stations { station.stop() } }
    try await meet(stations)
    #expect(try await stations[0].become(members) == [])
    #expect(try await stations[0].become(members, isNewCommittee: true) == [.up(1), .up(2)])
    for station in stations { #expect(try await station.hasLostNobody()) }
  }

  @Test func whoLeavesIsCutOffWhereThereIsNoPlaceAndListensNoMore() async throws {
    let (members, stations) = try network(4, observersMax: 0)
    defer { for station in stations { station.stop() } }
    try await meet(stations)
    let next = Array(members.dropFirst())
    #expect(try await stations[1].become(next) == [.up(1), .up(2)])
    #expect(try await stations[0].sees(.down(1)))
    // It dials again, for it does not know yet: nobody hears of that.
    try await Task.sleep(for: .milliseconds(300))
    #expect(try await stations[1].events() == [.up(1), .up(2)])

    try await stations[0].become(next)
    await #expect(throws: (any Error).self) {
      _ = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        .connect(host: members[0].host, port: Int(members[0].port)).get()
    }
  }

  @Test func observersKeepTheirPlacesAndOneBecomesAValidator() async throws {
    let (members, stations) = try network(3)
    let port = try freePorts(1)[0]
    let joiner = Station(SigningKey.generate(), members, port: port)
    let observer = Station(SigningKey.generate(), members)
    defer { for station in stations + [joiner, observer] { station.stop() } }
    try await meet(stations)
    try await joiner.start()
    for station in stations { #expect(try await station.sees(.up(3))) }
    try await observer.start()
    for station in stations { #expect(try await station.sees(.up(4))) }
    // The two ends of a session come up one after the other, and what is sent before that is dropped.
    for place in stations.indices {
      #expect(try await joiner.sees(.up(place)))
      #expect(try await observer.sees(.up(place)))
    }

    let next = members + [validator("new", joiner.key, port)]
    for (place, station) in stations.enumerated() {
      let others = (0..<4).filter { $0 != place } + [5]
      #expect(
        try await station.become(next) == others.map(Station.Event.up), "the observer's place is the second still")
    }
    try await observer.say("hello", to: 0)
    #expect(try await stations[0].sees(.heard(5, "hello")))
    try await stations[0].say("hello", to: 5)
    #expect(try await observer.sees(.heard(0, "hello")))

    #expect(try await joiner.become(next) == [.up(0), .up(1), .up(2)])
    try await joiner.say("one of you", to: 1)
    #expect(try await stations[1].sees(.heard(3, "one of you")))
    #expect(try await observer.hasLostNobody())
    // The new validator listens, and has places of its own.
    try await observer.become(next)
    #expect(try await observer.sees(.up(3)))
    #expect(try await joiner.sees(.up(4)))
  }

  @Test func `OBS-6: who is to be a validator has the place of an observer where there is none left`() async throws {
    let (members, stations) = try network(1, observersMax: 2)
    let strangers = (0..<3).map { _ in Station(SigningKey.generate(), members) }
    let standby = Station(SigningKey.generate(), members)
    defer { for station in stations + strangers + [standby] { station.stop() } }
    try await stations[0].start()
    for (place, stranger) in strangers.prefix(2).enumerated() {
      try await stranger.start()
      #expect(try await stations[0].sees(.up(1 + place)))
    }
    try await strangers[2].start()
    try await Task.sleep(for: .milliseconds(300))
    #expect(try await stations[0].events() == [.works, .up(1), .up(2)], "it is full")

    try await stations[0].expect(standby.key)
    try await standby.start()
    #expect(try await standby.sees(.up(0)))
    try await standby.say("here", to: 0)
    #expect(try await stations[0].sees(.heard(2, "here")))
    #expect(try await stations[0].events().prefix(5) == [.works, .up(1), .up(2), .down(2), .up(2)])
    // Those who come again get nobody's place.
    try await Task.sleep(for: .milliseconds(600))
    #expect(try await standby.hasLostNobody())
    #expect(try await strangers[0].hasLostNobody())
  }

  @Test func whoJoinsIsDialledUntilItIsThere() async throws {
    let (members, stations) = try network(3)
    let port = try freePorts(1)[0]
    let key = SigningKey.generate()
    let next = members + [validator("new", key, port)]
    let joiner = Station(key, next, port: port)
    defer { for station in stations + [joiner] { station.stop() } }
    try await meet(stations)
    for station in stations { try await station.become(next) }
    try await joiner.start()
    for (place, station) in stations.enumerated() {
      #expect(try await station.sees(.up(3)))
      #expect(try await joiner.sees(.up(place)))
      #expect(try await station.hasLostNobody())
    }
  }

  @Test func anotherAddressIsUsedAtTheNextDial() async throws {
    let (members, stations) = try network(2)
    let port = try freePorts(1)[0]
    let moved = [members[0], validator("v1", stations[1].key, port)]
    let elsewhere = Station(stations[1].key, moved, port: port)
    defer { for station in stations + [elsewhere] { station.stop() } }
    try await meet(stations)
    #expect(try await stations[0].become(moved) == [], "numbers are the same, so is the session")
    try await stations[0].say("same session", to: 1)
    #expect(try await stations[1].sees(.heard(0, "same session")))
    stations[1].stop()
    #expect(try await stations[0].sees(.down(1)))
    try await elsewhere.start()
    #expect(try await stations[0].sees(.up(1)))
    #expect(try await elsewhere.sees(.up(0)))
  }

  /// What the operator says of an address is for a key, whatever its number is.
  @Test func toldAddressesFollowTheKey() async throws {
    let ports = try freePorts(4)
    let keys = (0..<3).map { _ in SigningKey.generate() }
    // Nobody is where the network says.
    let members = [validator("a", keys[0], ports[0]), validator("b", keys[1], ports[2])]
    let next = [validator("c", keys[2], ports[3])] + members
    let first = Station(
      keys[0], members, port: ports[0], addresses: [keys[1].publicKey: (host: "127.0.0.1", port: ports[1])])
    let second = Station(keys[1], members, port: ports[1])
    let again = Station(keys[1], next, port: ports[1])
    defer { for station in [first, second, again] { station.stop() } }
    try await meet([first, second])
    #expect(try await first.become(next) == [.up(2)])
    second.stop()
    #expect(try await first.sees(.down(2)))
    try await again.start()
    #expect(try await again.sees(.up(1)))
  }

  /// The replica's allowance for strangers does not cover what is said about lives (14), and bites a turn late.
  @Test(arguments: [("\u{0e}\u{02}", 100), ("x", 3000)], [false, true])
  func whoSaysTooMuchIsHungUp(flood: (message: String, times: Int), isSpread: Bool) async throws {
    let (members, stations) = try network(1, isFirstSpread: isSpread)
    let stranger = Station(SigningKey.generate(), members)
    defer { for station in stations + [stranger] { station.stop() } }
    try await stations[0].start()
    try await stranger.start()
    #expect(try await stations[0].sees(.up(1)))
    #expect(try await stranger.sees(.up(0)))
    try await stranger.say(flood.message, to: 0, times: flood.times)
    #expect(try await stations[0].sees(.down(1)))
  }

  @Test(arguments: [false, true]) func aPeerThatStopsReadingIsDisconnectedAtTheBacklogLimit(isSpread: Bool) async throws
  {
    let (_, stations) = try network(2, isFirstSpread: isSpread)
    defer { for station in stations { station.stop() } }
    try await meet(stations)
    try await stations[1].rest(0)
    let message: String = String(repeating: "x", count: 256 << 10)
    var sent: Int = 0
    // The kernel's buffers take some megabytes first.
    while sent < 256, try await stations[0].hasLostNobody() {
      try await stations[0].say(message, to: 1)
      sent += 1
    }
    #expect((5..<256).contains(sent), "the limit is four messages")
  }

  /// Together the messages are several times what a link reads before it waits for its session.
  @Test func messagesKeepTheirOrderBetweenLoops() async throws {
    let (_, stations) = try network(2)
    defer { for station in stations { station.stop() } }
    try await meet(stations)
    let texts: [String] = (0..<200).map { "\($0)" + String(repeating: "x", count: 4 << 10) }
    for (sender, receiver) in [(0, 1), (1, 0)] {
      for text in texts { try await stations[sender].say(text, to: receiver) }
      #expect(try await stations[receiver].sees(.heard(sender, texts[texts.count - 1])))
      let isInOrder = try await stations[receiver].events().suffix(texts.count) == texts.map { .heard(sender, $0) }[...]
      #expect(isInOrder)
    }
  }

  /// The first half is more than the kernel's buffers take, and the second is sent while the channel's queue drains.
  @Test func messagesKeepTheirOrderWhenTheSocketTakesOnlyPartOfThem() async throws {
    let (members, stations) = try network(2)
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let sender = Station(
      stations[0].key, members, port: Int(members[0].port), isSpread: false, backlogBytesMax: 64 << 20)
    let busy = Station(stations[1].key, members, port: Int(members[1].port), isSpread: false, on: group)
    let isOver = NIOLockedValueBox(false)
    defer {
      isOver.withLockedValue { $0 = true }
      for station in [sender, busy] { station.stop() }
    }
    try await meet([sender, busy])
    busy.stall { isOver.withLockedValue { $0 } }
    let padding = String(repeating: "x", count: 256 << 10)
    let texts: [String] = (0..<200).map { (number: Int) in
      number.isMultiple(of: 2) ? "\(number)\(padding)" : "\(number)"
    }
    for text in texts.prefix(100) { try await sender.say(text, to: 1) }
    isOver.withLockedValue { $0 = true }
    for text in texts.dropFirst(100) { try await sender.say(text, to: 1) }
    #expect(try await busy.sees(.heard(0, texts[texts.count - 1])))
    let isInOrder = try await busy.events().suffix(texts.count) == texts.map { .heard(0, $0) }[...]
    #expect(isInOrder)
  }

  @Test func aBusyNodeLeavesWhatPeersSendInTheKernel() async throws {
    let (members, stations) = try network(2)
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let (sender, busy) = (stations[0], Station(stations[1].key, members, port: Int(members[1].port), on: group))
    let isOver = NIOLockedValueBox(false)
    defer {
      isOver.withLockedValue { $0 = true }
      for station in [sender, busy] { station.stop() }
    }
    try await meet([sender, busy])
    busy.stall { isOver.withLockedValue { $0 } }
    var sent: Int = 0
    while sent < 256, try await sender.hasLostNobody() {
      try await sender.say(String(repeating: "x", count: 256 << 10), to: 1)
      sent += 1
      // A link that read without limit would keep up with this.
      try await Task.sleep(for: .milliseconds(5))
    }
    #expect(sent < 256)
  }

  /// Dials that fail take nobody's place among those who come in.
  @Test func unreachableValidatorsKeepNobodyOut() async throws {
    let ports = try freePorts(2)
    let key = SigningKey.generate()
    let absent = (0..<80).map { validator("absent \($0)", SigningKey.generate(), ports[1]) }
    let members = [validator("present", key, ports[0])] + absent
    let station = Station(key, members, port: ports[0])
    let observer = Station(SigningKey.generate(), members, fed: [key.publicKey])
    defer { for station in [station, observer] { station.stop() } }
    try await station.start()
    try await Task.sleep(for: .milliseconds(300))
    try await observer.start()
    #expect(try await station.sees(.up(members.count)))
    #expect(try await observer.sees(.up(0)))
  }

  /// DUP-1 to DUP-5: a copy of any validator, last in the order or first, is told to stop, and the original loses no
  /// session.
  @Test(arguments: [0, 3]) func aCopyGetsNoPlace(_ twin: Int) async throws {
    let (members, stations) = try network(4, haveLives: true)
    let port = try freePorts(1)[0]
    let copy = Station(stations[twin].key, members, port: port, life: Life(began: 2, bootId: 99))
    defer { for station in stations + [copy] { station.stop() } }
    try await meet(stations)
    // Whoever is not spoken to for long enough loses its place.
    let talk = Task {
      while !Task.isCancelled {
        for peer in stations.indices where peer != twin { try await stations[twin].say("here", to: peer) }
        try await Task.sleep(for: .milliseconds(200))
      }
    }
    defer { talk.cancel() }
    try await copy.start()
    #expect(try await copy.sees(.stops))
    #expect(try await !copy.events().contains(.works))
    for station in stations {
      #expect(try await station.hasLostNobody())
      #expect(try await !station.events().contains(.stops))
    }
    // The place is free when the original has gone.
    copy.stop()
    talk.cancel()
    stations[twin].stop()
    for (place, station) in stations.enumerated() where place != twin { #expect(try await station.sees(.down(twin))) }
    let next = Station(stations[twin].key, members, port: port, life: Life(began: 3, bootId: 100))
    defer { next.stop() }
    try await next.start()
    for place in stations.indices where place != twin { #expect(try await next.sees(.up(place))) }
    #expect(try await next.events().first == .works)
  }

  /// DUP-1, OBS-8: whoever is not read cannot be heard, and keeps its place for as long.
  @Test func aCopyGetsNoPlaceOfOneThatIsNotRead() async throws {
    let (members, stations) = try network(4, haveLives: true)
    let port = try freePorts(1)[0]
    let copy = Station(stations[3].key, members, port: port, life: Life(began: 2, bootId: 99))
    defer { for station in stations + [copy] { station.stop() } }
    try await meet(stations)
    for station in stations.prefix(3) { try await station.rest(3) }
    try await Task.sleep(for: .nanoseconds(LifeGuard.lease + Duration64.second))
    try await copy.start()
    #expect(try await copy.sees(.stops))
    #expect(try await !copy.events().contains(.works))
    for station in stations { #expect(try await station.hasLostNobody()) }
  }

  @Test func `V15: nodes one version apart have a session, others none`() async throws {
    let keys = (0..<3).map { _ in SigningKey.generate() }
    let ports = try freePorts(3)
    let members = keys.indices.map { validator("v\($0)", keys[$0], ports[$0]) }
    let stations = keys.indices.map { Station(keys[$0], members, port: ports[$0], version: ProtocolVersion($0 + 1)) }
    defer { for station in stations { station.stop() } }
    for station in stations { try await station.start() }
    for (one, other) in [(1, 0), (1, 2), (0, 1), (2, 1)] { #expect(try await stations[one].sees(.up(other))) }
    // They dial each other at least twice a second.
    try await Task.sleep(for: .seconds(2))
    #expect(try await stations[0].events() == [.works, .up(1)])
    #expect(try await stations[2].events() == [.works, .up(1)])
  }

  /// DUP-3: nobody is heard before this node may speak itself.
  @Test func whoWaitsHearsNobody() async throws {
    let (_, stations) = try network(4, haveLives: true)
    defer { for station in stations { station.stop() } }
    try await stations[0].start()
    try await stations[1].start()
    try await Task.sleep(for: .seconds(2))
    for station in stations.prefix(2) { #expect(try await station.events().isEmpty) }
    try await stations[2].start()
    for (place, station) in stations.prefix(3).enumerated() {
      for other in 0..<3 where other != place { #expect(try await station.sees(.up(other))) }
      #expect(try await station.events().first == .works)
    }
  }
}
