// The one answer to "is this safe?", for a stop, a change of the validators and a standby (docs/spec/operations/safety.md).
//
// Each question compares the present seats with those that would be there afterwards. For example, four validators need three
// with prices. If node3 has none, the market still trades, but node0 may neither stop nor give its seat to a node without a feeder.
//
// The check protects only what works now. So a network without prices, or one whose market has stopped, is free to restart and
// replace its nodes. What is not known is never an obstacle. This file is pure, and `SeatSurvey` gathers its input.

public import APIModel
import Consensus
public import Primitives

public struct SafetyCheck: Sendable {
  /// The present validators, in the committee's order.
  private let seats: [Seat]
  /// The prices that the network has had lately, in ascending order.
  private let needs: [PriceNeed]
  /// By the number of the underlying.
  private let symbols: [String]
  /// Whether options still trade for some hours without their forwards and volatilities (CARRY-2).
  private let carriesSurfaces: Bool

  public init(seats: [Seat], needs: Set<PriceNeed>, symbols: [String], carriesSurfaces: Bool) {
    self.seats = seats
    self.needs = needs.filter { Int($0.underlying) < symbols.count }.sorted()
    self.symbols = symbols
    self.carriesSurfaces = carriesSurfaces
  }

  // MARK: The questions

  /// GUARD-1: whether the validator with this key may stop.
  ///
  /// - Parameter known: What the shares, the links and the services say against it (SHARE-7, SERVICE-2).
  public func verdict(onStopping key: PublicKey, known: SafetyConcern?) -> SafetyVerdict {
    let others = seats.filter { $0.key != key }
    let quorum = Self.quorum(of: seats)
    let short = shortages(among: others, quorum: quorum)
    // A stop is meant to be brief, and carried surfaces bridge it.
    let bridged = short.filter { $0.isSurface && carriesSurfaces }
    let fatal = short.filter { !bridged.contains($0) }
    return SafetyVerdict(
      obstacles: (known.map { [$0] } ?? []) + describe(fatal, among: others, quorum: quorum),
      warnings: describe(bridged, among: others, quorum: quorum) + abandonedGateways(by: others))
  }

  /// GUARD-2: whether these seats may take over from the present ones.
  public func verdict(onChangingTo after: [Seat]) -> SafetyVerdict {
    let quorum = Self.quorum(of: after)
    let short = shortages(among: after, quorum: quorum)
    var verdict = SafetyVerdict(
      obstacles: missingVoters(among: after, quorum: quorum) + describe(short, among: after, quorum: quorum),
      warnings: missingHolders(among: after) + abandonedGateways(by: after))
    for newcomer in after where !seats.contains(where: { $0.key == newcomer.key }) {
      if newcomer.presence != .disconnected { verdict.warnings += defects(of: newcomer) }
      verdict.warnings += unknownPrices(of: newcomer, among: after, quorum: quorum) + unservedGateways(of: newcomer)
    }
    return verdict
  }

  /// GUARD-2 for a change that waits behind others. It leads to `after` if those take effect, and to `alone` if they are dropped.
  public func verdict(onChangingTo after: [Seat], orElseTo alone: [Seat]) -> SafetyVerdict {
    var merged = verdict(onChangingTo: after)
    let known = merged.obstacles
    for var obstacle in verdict(onChangingTo: alone).obstacles where !known.contains(obstacle) {
      obstacle.reason = "if the approved changes before this one are dropped, " + obstacle.reason
      merged.obstacles.append(obstacle)
    }
    return merged
  }

  /// ROTATE-1: whether the validator with this key can hand its seat to its own next key. Its present key is silent meanwhile, so
  /// the others have to order the blocks, deal the new shares and publish the prices.
  public func verdict(onRotatingInPlace key: PublicKey, withoutShare: Set<PublicKey>) -> SafetyVerdict {
    let quorum = Self.quorum(of: seats)
    var known: SafetyConcern?
    let unable = seats.filter { $0.key != key && ($0.isOut || withoutShare.contains($0.key)) }
    if let own = seats.first(where: { $0.key == key && $0.isOut }) {
      known = SafetyConcern(.blocks, "\(own.name) is not voting, so its node cannot take up the next key")
    } else if case let left = seats.count - 1 - unable.count, left < quorum {
      let reason = "only \(left) other validators vote and hold a share, and a rotation in place needs \(quorum)"
      known = SafetyConcern(.blocks, reason + (unable.isEmpty ? "" : " (missing: \(Self.names(unable)))"))
    }
    return SafetyVerdict(obstacles: verdict(onStopping: key, known: known).obstacles)
  }

  /// GUARD-3: whether this node could fill any seat.
  public func verdict(onStandby standby: Seat) -> SafetyVerdict {
    SafetyVerdict(obstacles: defects(of: standby), warnings: unservedGateways(of: standby))
  }

  /// GUARD-5: why a standby must not accept the seat that healing offers it in `after`. Nil if it may.
  ///
  /// No operator looks at such a change, and a standby without prices is still better than a dead validator. So it declines only
  /// if a quorum publishes prices now, and none would with it.
  public func obstacle(toHealingBy standby: Seat, in after: [Seat]) -> SafetyConcern? {
    let quorum = Self.quorum(of: after)
    let shortAlready = shortages(among: seats, quorum: Self.quorum(of: seats))
    let lost = shortages(among: after, quorum: quorum).filter { standby.lacks($0) && !shortAlready.contains($0) }
    return describe(lost, among: after, quorum: quorum).first
  }

  // MARK: Blocks and proofs

  private static func quorum(of seats: [Seat]) -> Int { VoteRules(n: seats.count).quorum }

  /// A hand-over waits only briefly for a member that was down throughout the vote (CHANGE-11), so the voters have to know.
  private func missingHolders(among seats: [Seat]) -> [SafetyConcern] {
    seats.filter { $0.presence == .notVoting }.map { seat in
      SafetyConcern(
        .proofs,
        "\(seat.name) is not voting, and may get no share of the group key until it is back; if it only restarts, wait for it"
      )
    }
  }

  /// Every member of a new set that votes gets a fresh share, and a quorum of them signs. So its voters decide its proofs as well.
  private func missingVoters(among seats: [Seat], quorum: Int) -> [SafetyConcern] {
    let out = seats.filter(\.isOut)
    guard seats.count - out.count < quorum else { return [] }
    let reason =
      "only \(seats.count - out.count) of the new set's \(seats.count) validators would vote, and blocks and proofs need "
      + "\(quorum) (down, behind, withholding votes or without their files: \(Self.names(out)))"
    return [SafetyConcern(.blocks, reason)]
  }

  /// What keeps a node without a seat from doing a validator's work.
  private func defects(of node: Seat) -> [SafetyConcern] {
    switch node.presence {
    case .disconnected: return [SafetyConcern(.blocks, "\(node.name) is not connected to this node")]
    case .catchingUp: return [SafetyConcern(.blocks, "\(node.name) is still catching up")]
    case .notOffering:
      let remedy = "its node.role must be \"validator\", and it must have finished starting"
      return [SafetyConcern(.blocks, "\(node.name) does not offer to take a seat; \(remedy)")]
    case .working, .notVoting, .unknown:
      let missing = needs.filter(node.lacks)
      guard !missing.isEmpty else { return [] }
      return [SafetyConcern(.prices, "\(node.name) has no \(subject(of: missing)); start or check its feeder")]
    }
  }

  // MARK: Prices

  private func shortages(among seats: [Seat], quorum: Int) -> [PriceNeed] {
    needs.filter { need in seats.count { !$0.lacks(need) } < quorum }
  }

  /// One concern for each group of prices that the same validators lack.
  private func describe(_ shortages: [PriceNeed], among seats: [Seat], quorum: Int) -> [SafetyConcern] {
    var groups: [(lacking: [Seat], needs: [PriceNeed])] = []
    for need in shortages {
      let lacking = seats.filter { $0.lacks(need) }
      if let place = groups.firstIndex(where: { $0.lacking.map(\.key) == lacking.map(\.key) }) {
        groups[place].needs.append(need)
      } else {
        groups.append((lacking, [need]))
      }
    }
    return groups.map { lacking, needs in
      let left = seats.count - lacking.count
      let advice = lacking.isEmpty ? "" : "; check the feeder of \(Self.names(lacking))"
      return SafetyConcern(
        .prices,
        "\(left) validator\(left == 1 ? "" : "s") would publish \(subject(of: needs)), but trading needs \(quorum)\(advice)"
      )
    }
  }

  private func unknownPrices(of newcomer: Seat, among seats: [Seat], quorum: Int) -> [SafetyConcern] {
    guard newcomer.knownPrices == nil, !newcomer.isOut else { return [] }
    let dependent = shortages(among: seats.filter { $0.key != newcomer.key }, quorum: quorum)
    guard !dependent.isEmpty else { return [] }
    let reason =
      "trading will need \(subject(of: dependent)) from \(newcomer.name), and this node cannot see whether its feeder runs"
    return [SafetyConcern(.prices, reason)]
  }

  private func subject(of needs: [PriceNeed]) -> String { PriceNeed.subject(of: needs, symbols: symbols) }

  // MARK: Gateways
  //
  // A gateway without an allowance still forwards a little, and an operator may serve one from a single validator on purpose. So
  // these are only warnings.

  /// Each gateway that a validator serves now, ascending by key, with what the validators grant it.
  private var servedGateways: [(key: PublicKey, rates: [UInt32])] {
    var rates: [PublicKey: [UInt32]] = [:]
    for (key, rate) in seats.flatMap({ $0.gateways ?? [:] }) { rates[key, default: []].append(rate) }
    return rates.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  private func abandonedGateways(by after: [Seat]) -> [SafetyConcern] {
    guard after.allSatisfy({ $0.gateways != nil }) else { return [] }
    return servedGateways.filter { gateway in after.allSatisfy { $0.gateways?[gateway.key] == nil } }.map {
      SafetyConcern(
        .gateways, "no validator would serve the gateway \($0.key.hex); add it to the others' network.gateways")
    }
  }

  private func unservedGateways(of node: Seat) -> [SafetyConcern] {
    guard let granted = node.gateways else { return [] }
    return servedGateways.compactMap { key, rates in
      guard let rate = granted[key] else {
        let servers = rates.count == 1 ? "1 validator serves" : "\(rates.count) validators serve"
        return SafetyConcern(
          .gateways,
          "\(node.name) does not name the gateway \(key.hex), which \(servers); add it to its network.gateways")
      }
      guard let least = rates.min(), rate < least else { return nil }
      return SafetyConcern(
        .gateways,
        "\(node.name) grants the gateway \(key.hex) \(rate) transactions a second, and the validators at least \(least); "
          + "see its network.gateway_transactions_per_second")
    }
  }

  private static func names(_ seats: [Seat]) -> String { seats.map(\.name).joined(separator: ", ") }
}
