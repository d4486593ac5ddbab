// What the node answers to "is this safe?", for given seats.

import APIModel
import Node
import Primitives
import Testing

@Suite struct SafetyCheckTests {
  private static let indices: Set<PriceNeed> = [PriceNeed(0), PriceNeed(1)]
  private static let all: Set<PriceNeed> = indices.union([PriceNeed(0, isSurface: true)])
  private let gateway: PublicKey = PublicKey(words: (7, 7, 7, 7))

  private func seat(
    _ number: UInt64, _ presence: Seat.Presence = .working, prices: Set<PriceNeed>? = all,
    gateways: [PublicKey: UInt32]? = [:]
  ) -> Seat {
    Seat(
      name: "node\(number)", key: PublicKey(words: (0, 0, 0, number)), presence: presence, prices: prices,
      gateways: gateways)
  }

  /// Four validators, of which the last `unfed` have no prices.
  private func four(unfed: UInt64 = 0) -> [Seat] { (0..<4).map { seat($0, prices: $0 < 4 - unfed ? Self.all : []) } }

  private func check(_ seats: [Seat], needs: Set<PriceNeed> = all, carries: Bool = true) -> SafetyCheck {
    SafetyCheck(seats: seats, needs: needs, symbols: ["BTC", "ETH"], carriesSurfaces: carries)
  }

  private func kinds(_ concerns: [SafetyConcern]) -> [String] { concerns.map(\.kind) }

  // MARK: Stops

  @Test func `GUARD-1 While one of four has no prices, only that one may stop`() {
    let seats = four(unfed: 1)
    let reason = "2 validators would publish prices for BTC and ETH, but trading needs 3; check the feeder of node3"
    #expect(check(seats).verdict(onStopping: seats[0].key, known: nil).obstacles == [SafetyConcern(.prices, reason)])
    #expect(check(seats).verdict(onStopping: seats[3].key, known: nil) == SafetyVerdict())
    #expect(check(four()).verdict(onStopping: seats[0].key, known: nil) == SafetyVerdict())
  }

  @Test(arguments: [2, 4]) func `GUARD-1 Prices that the network does not have keep nobody running`(unfed: UInt64) {
    let seats = four(unfed: unfed)
    for seat in seats { #expect(check(seats, needs: []).verdict(onStopping: seat.key, known: nil) == SafetyVerdict()) }
  }

  @Test func `GUARD-1 Each underlying is protected by itself`() {
    var seats = four()
    seats[3].prices = Self.all.subtracting([PriceNeed(1)])
    let reasons = check(seats).verdict(onStopping: seats[0].key, known: nil).obstacles.map(\.reason)
    #expect(reasons.count == 1 && reasons[0].contains("prices for ETH, but"))
  }

  @Test(arguments: [true, false]) func `GUARD-1 Option prices hold up a stop only where no surface is carried`(
    carries: Bool
  ) {
    var seats = four()
    seats[3].prices = Self.indices
    let verdict = check(seats, carries: carries).verdict(onStopping: seats[0].key, known: nil)
    #expect(kinds(verdict.obstacles) == (carries ? [] : ["prices"]))
    #expect((verdict.obstacles + verdict.warnings).map { $0.reason.contains("option prices for BTC") } == [true])
  }

  @Test func `GUARD-1 The obstacle in blocks comes first, and a dead validator's last prices do not count`() {
    var seats = four()
    seats[3].presence = .notVoting
    let verdict = check(seats).verdict(onStopping: seats[0].key, known: SafetyConcern(.blocks, "too few vote"))
    #expect(kinds(verdict.obstacles) == ["blocks", "prices"])
  }

  @Test func `GUARD-1 The last validator of a gateway gets a warning, unless another may serve it unseen`() {
    var seats = four()
    seats[0].gateways = [gateway: 5_000]
    let alone = check(seats).verdict(onStopping: seats[0].key, known: nil)
    #expect(alone.obstacles.isEmpty && alone.warnings.map { $0.reason.contains(gateway.hex) } == [true])
    for other in [[gateway: 100], nil] as [[PublicKey: UInt32]?] {
      seats[1].gateways = other
      #expect(check(seats).verdict(onStopping: seats[0].key, known: nil) == SafetyVerdict())
    }
  }

  // MARK: Changes

  @Test func `GUARD-2 A newcomer without prices is an obstacle where it is needed, and else a warning`() {
    let unfed = seat(4, prices: [])
    let spare = check(four()).verdict(onChangingTo: four().dropFirst() + [unfed])
    #expect(spare.obstacles.isEmpty)
    #expect(spare.warnings.map(\.reason) == ["node4 has no prices for BTC and ETH; start or check its feeder"])

    let seats = four(unfed: 1)
    #expect(kinds(check(seats).verdict(onChangingTo: seats.dropFirst() + [unfed]).obstacles) == ["prices"])
    #expect(check(seats).verdict(onChangingTo: seats.dropLast() + [unfed]).obstacles.isEmpty)
    #expect(check(seats).verdict(onChangingTo: seats.dropFirst() + [seat(4)]) == SafetyVerdict())
  }

  @Test func `GUARD-2 The new set is held to its own quorum`() {
    let seats = four(unfed: 1)
    #expect(kinds(check(seats).verdict(onChangingTo: seats + [seat(4, prices: [])]).obstacles) == ["prices"])
    #expect(check(seats).verdict(onChangingTo: seats + [seat(4)]) == SafetyVerdict())
    let five = seats + [seat(4)]
    #expect(check(five).verdict(onChangingTo: Array(five.dropFirst())) == SafetyVerdict())
  }

  /// An approved change gives the seat of node3, which has no prices, to node4. The next one gives that of node0 to node5.
  @Test func `GUARD-2 A change must also be safe if the approved ones before it are dropped`() {
    let seats = four(unfed: 1)
    let unfed = seat(5, prices: [])
    let after: [Seat] = [unfed, seats[1], seats[2], seat(4)]
    let alone: [Seat] = [unfed, seats[1], seats[2], seats[3]]
    #expect(check(seats).verdict(onChangingTo: after).obstacles.isEmpty)
    let obstacles = check(seats).verdict(onChangingTo: after, orElseTo: alone).obstacles
    #expect(kinds(obstacles) == ["prices"])
    #expect(obstacles.first?.reason.hasPrefix("if the approved changes before this one are dropped") == true)
    #expect(check(seats).verdict(onChangingTo: alone, orElseTo: alone) == check(seats).verdict(onChangingTo: alone))
  }

  @Test func `GUARD-2 Option prices hold up a change, because it lasts`() {
    var seats = four()
    seats[3].prices = Self.indices
    let after = seats.dropFirst() + [seat(4, prices: Self.indices)]
    #expect(kinds(check(seats).verdict(onChangingTo: Array(after)).obstacles) == ["prices"])
  }

  @Test func `GUARD-2 With a validator down, a newcomer must be able to vote`() {
    var seats = four()
    let newcomer = seat(4, .notOffering)
    let spare = check(seats, needs: []).verdict(onChangingTo: seats + [newcomer])
    #expect(spare.obstacles.isEmpty && kinds(spare.warnings) == ["blocks"])
    seats[3].presence = .notVoting
    let obstacles = check(seats, needs: []).verdict(onChangingTo: seats + [newcomer]).obstacles
    #expect(kinds(obstacles) == ["blocks"] && obstacles[0].reason.hasSuffix("node3, node4)"))
    #expect(check(seats, needs: []).verdict(onChangingTo: seats.dropLast() + [newcomer]).obstacles.isEmpty)
  }

  @Test func `GUARD-2 A newcomer that is catching up is only a warning, even where it is needed`() {
    var seats = four()
    seats[3].presence = .notVoting
    let verdict = check(seats).verdict(onChangingTo: seats + [seat(4, .catchingUp, prices: [])])
    #expect(verdict.obstacles.isEmpty && kinds(verdict.warnings) == ["proofs", "blocks", "prices"])
    #expect(verdict.warnings.contains(SafetyConcern(.blocks, "node4 is still catching up")))
  }

  @Test func `GUARD-2 Voters are warned of a member that stays and is down`() {
    var seats = four()
    seats[3].presence = .notVoting
    let verdict = check(seats).verdict(onChangingTo: seats.dropFirst() + [seat(4)])
    #expect(verdict.obstacles.isEmpty && kinds(verdict.warnings) == ["proofs"])
    #expect(check(seats).verdict(onChangingTo: seats.dropLast() + [seat(4)]) == SafetyVerdict())
  }

  @Test(arguments: [Seat.Presence.disconnected, .unknown])
  func `GUARD-2 A newcomer that cannot be seen is no obstacle, and a warning if its prices are needed`(
    presence: Seat.Presence
  ) {
    let unseen = seat(4, presence, prices: nil, gateways: nil)
    #expect(check(four()).verdict(onChangingTo: four().dropFirst() + [unseen]) == SafetyVerdict())
    let verdict = check(four(unfed: 1)).verdict(onChangingTo: four(unfed: 1).dropFirst() + [unseen])
    #expect(verdict.obstacles.isEmpty && verdict.warnings.map { $0.reason.contains("cannot see") } == [true])
  }

  @Test func `GUARD-2 A newcomer is told of each gateway that it would serve worse, even if the leaver is dead`() {
    let seats = (0..<3).map { seat($0, gateways: [gateway: 5_000]) } + [seat(3, .notVoting)]
    func warnings(_ gateways: [PublicKey: UInt32]) -> [String] {
      let verdict = check(seats).verdict(onChangingTo: seats.dropLast() + [seat(4, gateways: gateways)])
      #expect(verdict.obstacles.isEmpty)
      return verdict.warnings.map(\.reason)
    }
    #expect(warnings([:]).map { $0.contains("\(gateway.hex), which 3 validators serve") } == [true])
    #expect(warnings([gateway: 100]).map { $0.contains("gateway_transactions_per_second") } == [true])
    #expect(warnings([gateway: 5_000]).isEmpty)
  }

  // MARK: Standbys

  @Test func `GUARD-3 A standby must be there, in sync and fed`() {
    let check = check(four())
    #expect(check.verdict(onStandby: seat(4)) == SafetyVerdict())
    #expect(kinds(check.verdict(onStandby: seat(4, prices: Self.indices)).obstacles) == ["prices"])
    for presence in [Seat.Presence.disconnected, .catchingUp, .notOffering] {
      #expect(kinds(check.verdict(onStandby: seat(4, presence)).obstacles) == ["blocks"])
    }
    #expect(check.verdict(onStandby: seat(4, .unknown, prices: nil, gateways: nil)) == SafetyVerdict())
    #expect(self.check(four(unfed: 4), needs: []).verdict(onStandby: seat(4, prices: [])) == SafetyVerdict())
  }

  @Test func `GUARD-5 A standby declines only a seat in which it would stop the market`() {
    let unfed = seat(4, prices: [])
    func declines(_ standby: Seat, replacing place: Int?, in seats: [Seat]) -> Bool {
      let after = seats.indices.filter { $0 != place }.map { seats[$0] } + [standby]
      return check(seats).obstacle(toHealingBy: standby, in: after) != nil
    }
    #expect(declines(unfed, replacing: 0, in: four(unfed: 1)) && declines(unfed, replacing: nil, in: four(unfed: 1)))
    #expect(!declines(seat(4), replacing: 0, in: four(unfed: 1)))
    #expect(!declines(unfed, replacing: 3, in: four(unfed: 1)) && !declines(unfed, replacing: 0, in: four()))
    // The market has just lost its quorum, and the standby can still save the blocks.
    #expect(!declines(unfed, replacing: 3, in: four(unfed: 2)))
  }
}
