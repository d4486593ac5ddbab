// Single rules of the overlay, at one machine.

import Gossip
import Primitives
import Testing
import Wire

@testable import GossipFixtures

@Suite struct OverlayRuleTests {
  private struct Peer {
    var overlay: Overlay
    var now: Instant = 0
    var effects: [Overlay.Effect] = []

    init(isValidator: Bool = false, dialledMax: Int = 4, acceptedMax: Int = 4) {
      var settings = OverlaySettings()
      (settings.dialledMax, settings.acceptedMax, settings.port) = (dialledMax, acceptedMax, 7470)
      overlay = Overlay(key: OverlayRuleTests.key(0), isValidator: isValidator, settings: settings, seed: 1)
    }

    /// The effects of this input alone.
    @discardableResult mutating func step(_ input: Overlay.Input, after wait: Instant = 0) -> [Overlay.Effect] {
      now += wait
      effects = []
      overlay.step(input, at: now, into: &effects)
      return effects
    }

    var dialled: [Contact] { effects.compactMap { if case .dial(let contact) = $0 { contact } else { nil } } }
    var hungUp: [Overlay.Link] { effects.compactMap { if case .hangUp(let link, _) = $0 { link } else { nil } } }
    var refused: [Overlay.Link] {
      effects.compactMap { if case .send(let link, .refused) = $0 { link } else { nil } }
    }

    /// A neighbour that this node dialled.
    mutating func add(_ link: Overlay.Link, _ address: [UInt8]? = nil) {
      let address = OverlayRuleTests.address(address ?? [UInt8(20 + link), 0, 0, 1])
      step(.connected(link, OverlayRuleTests.key(Int(link)), address, isDialled: true))
      step(.message(from: link, .accepted([])))
    }

    /// Somebody who dials this node and wants to be its neighbour.
    mutating func call(_ link: Overlay.Link, _ address: [UInt8], isUrgent: Bool = false) {
      step(
        .connected(link, OverlayRuleTests.key(Int(link)), OverlayRuleTests.address(address, port: 0), isDialled: false))
      step(.message(from: link, .neighbor(port: 7470, isUrgent: isUrgent)))
    }
  }

  static func key(_ number: Int) -> NodeKey { NodeKey(words: (5, 5, 5, UInt64(number))) }

  static func address(_ bytes: [UInt8], port: UInt16 = 7470) -> NodeAddress {
    NodeAddress(bytes, port: port) ?? NodeAddress(high: 0, low: 0, port: 0)
  }

  private func contact(_ number: Int, _ bytes: [UInt8]) -> Contact {
    Contact(key: Self.key(number), address: Self.address(bytes))
  }

  @Test func addressesReadAsTheSystemWritesThem() {
    #expect(Self.address([192, 168, 7, 1]).host == "192.168.7.1")
    #expect(Self.address([0x20, 1, 0xd, 0xb8] + Array(repeating: 0, count: 11) + [1]).host == "2001:db8:0:0:0:0:0:1")
    #expect(NodeAddress([1, 2, 3], port: 1) == nil)
  }

  @Test func n2_whoIsAloneTakesThePlaceOfAnother() {
    var node = Peer(acceptedMax: 2)
    node.call(1, [31, 0, 0, 1])
    node.call(2, [32, 0, 0, 1])
    node.now += 6 * Duration64.second
    node.step(.holds(1, 1))
    node.step(.holds(2, 1))
    node.call(3, [33, 0, 0, 1])
    #expect(node.refused == [3])
    node.call(4, [34, 0, 0, 1], isUrgent: true)
    #expect(node.refused == [1] && node.overlay.links == [2, 4])
  }

  /// OBS-6, also where the neighbours of its group of addresses have all the places that they may.
  @Test func n2_whoIsToBeAValidatorIsNotRefused() {
    var node = Peer(isValidator: true, acceptedMax: 2)
    node.step(.expected([Self.key(4)]))
    for link in 1...2 as ClosedRange<Overlay.Link> { node.call(link, [31, 0, 0, UInt8(link)]) }
    node.call(3, [31, 0, 0, 3], isUrgent: true)
    #expect(node.refused == [3])
    node.call(4, [31, 0, 0, 4])
    #expect(node.refused.isEmpty && node.overlay.links == [1, 2, 4])
    node.step(.expected([]))
    node.call(5, [32, 0, 0, 5])
    #expect(node.refused == [5])
  }

  @Test func n3_whoHangsUpAtOnceIsNotDialledAgainAtOnce() {
    var node = Peer()
    node.step(.learned([contact(60, [44, 0, 0, 1])]))
    #expect(node.dialled.count == 1)
    node.step(.connected(1, Self.key(60), Self.address([44, 0, 0, 1]), isDialled: true))
    node.step(.message(from: 1, .accepted([])))
    node.step(.disconnected(1))
    #expect(node.dialled.isEmpty)
    node.step(.tick, after: 3 * Duration64.second)
    #expect(node.dialled.count == 1)
  }

  @Test func n4_nobodySendsANodeIntoItsOwnNetwork() {
    var node = Peer()
    node.add(1, [20, 0, 0, 1])
    let inside: [[UInt8]] = [
      [127, 0, 0, 1], [10, 0, 0, 1], [192, 168, 0, 1], [172, 20, 0, 1], [169, 254, 169, 254], [0, 0, 0, 0],
    ]
    node.step(.message(from: 1, .shuffle(inside.enumerated().map { contact(50 + $0.offset, $0.element) })))
    node.step(.tick, after: Duration64.second)
    #expect(node.dialled.isEmpty)
    node.step(.message(from: 1, .shuffle([contact(60, [44, 0, 0, 1])])))
    node.step(.tick, after: Duration64.second)
    #expect(node.dialled == [contact(60, [44, 0, 0, 1])])
  }

  @Test func n5_theNodesThatOneDialsAreOfDifferentNetworks() {
    var node = Peer()
    let near = (1...8).map { contact($0, [40, 0, 0, UInt8($0)]) }
    let far = [contact(20, [41, 0, 0, 1]), contact(21, [42, 0, 0, 1])]
    var dialled: [Contact] = []
    for input in [.learned(near), .tick, .learned(far), .tick, .tick] as [Overlay.Input] {
      node.step(input, after: Duration64.second)
      dialled += node.dialled
    }
    #expect(dialled.map { $0.address.host.prefix(2) }.sorted() == ["40", "41", "42"])
  }

  @Test func n6_anOffenceOutlivesTheSessionAndIsForgiven() {
    var node = Peer()
    node.add(1, [20, 0, 0, 1])
    node.step(.announced(9, from: 1))
    node.step(.forged(1))
    #expect(node.hungUp == [1])
    node.call(2, [20, 0, 0, 1])
    #expect(node.overlay.links == [], "another key from the same address")
    node.call(3, [20, 0, 0, 2])
    #expect(node.overlay.links == [3])
    node.now += 11 * Duration64.minute
    node.call(4, [20, 0, 0, 1])
    #expect(node.overlay.links.contains(4))
  }

  @Test func n7_aCertificateIsCheckedOnceAndGoesToAllOthers() {
    var node = Peer()
    for link in 1...3 { node.add(Overlay.Link(link)) }
    func isChecked(_ effects: [Overlay.Effect]) -> Bool {
      effects.contains { if case .check = $0 { true } else { false } }
    }
    #expect(isChecked(node.step(.announced(5, from: 1))))
    let told = node.step(.certified(5, from: 1)).compactMap { effect -> [Overlay.Link]? in
      if case .spread(5, let links) = effect { links } else { nil }
    }
    #expect(told == [[2, 3]])
    for height in 1...5 { #expect(!isChecked(node.step(.announced(Height(height), from: 2)))) }
    #expect(node.step(.certified(5, from: 2)).isEmpty)
  }

  @Test func n8_blocksComeFromOneThatIsAheadAndFromAnotherWhenTheyStayAway() {
    var node = Peer()
    node.add(1)
    node.add(2)
    node.step(.held(10))
    node.step(.holds(1, 10))
    #expect(!node.overlay.hasSource, "as far as this node: it may follow this one")
    node.step(.holds(1, 11))
    #expect(node.overlay.isSource(1))
    node.step(.holds(2, 11))
    node.step(.tick, after: 2 * Duration64.second)
    #expect(node.overlay.isSource(2))
    let released = node.effects.contains { if case .release(1) = $0 { true } else { false } }
    #expect(released)
  }

  @Test func n8_aSourceThatLackedTheBlockIsExcusedOnce() {
    var node = Peer()
    node.add(1)
    node.add(2)
    node.step(.held(10))
    node.step(.holds(1, 11))
    for (height, isExcused) in [(Height(11), true), (12, false)] {
      #expect(node.overlay.isSource(1))
      node.step(.held(height))
      node.step(.holds(nil, height + 1))
      node.step(.tick, after: 1_500 * Duration64.millisecond)
      #expect(!node.overlay.isSource(1))
      node.step(.holds(1, height + 1))
      #expect(node.overlay.isSource(1) == isExcused)
    }
  }

  @Test func n9_aValidatorIsAskedWhereNoNeighbourIsAhead() {
    func asksValidator(_ effects: [Overlay.Effect]) -> Bool {
      effects.contains { if case .ask(.none, from: 11) = $0 { true } else { false } }
    }
    var alone = Peer()
    alone.step(.held(10))
    #expect(asksValidator(alone.step(.holds(nil, 11))))
    var node = Peer()
    node.add(1)
    node.step(.held(10))
    #expect(!asksValidator(node.step(.holds(nil, 11))), "others may be quicker")
    #expect(asksValidator(node.step(.tick, after: 2 * Duration64.second)))
    var named = Peer()
    named.step(.named([contact(1, [20, 0, 0, 1])]))
    named.step(.held(10))
    named.step(.holds(nil, 11))
    #expect(!asksValidator(named.step(.tick, after: 4 * Duration64.second)))
    #expect(asksValidator(named.step(.tick, after: Duration64.second)))
  }
}
