// The rules of links, restated for the packets of one direction. It sees both networks' blocks as they become final.

import Clearing
import Consensus
import Execution
import Interchain
import Primitives
import Sodium

/// One direction of a link.
struct Route {
  let id: LinkID
  let source: Site
  let target: Site
  let sponsor: Signer
  /// The link account, which has the same identifier on both networks.
  let account: AccountID
  /// The same on both networks.
  let terms: LinkTerms

  var atSource: Link? { source.network.executor.system.tables.interchain.links.link(id) }
  var atTarget: Link? { target.network.executor.system.tables.interchain.links.link(id) }

  /// Networks number their underlyings differently, but list the same series in the same order.
  func translate(_ positions: [MovedPosition]) -> [MovedPosition] {
    zip(source.network.market.instruments, target.network.market.instruments).compactMap { theirs, ours in
      positions.first { $0.instrument == theirs }.map { MovedPosition(instrument: ours, quantity: $0.quantity) }
    }.sorted { $0.instrument < $1.instrument }
  }
}

final class LinkChecker {
  struct Sent {
    let packet: LinkPacket
    let height: Height
    let charge: Amount
    var escrow: Amount
    let parcel: AccountID?
    /// Who has been given the escrow and the parcel.
    var winner: AccountID?
  }

  private struct End {
    var allowance: AllowanceBound
    var isStopped: Bool = false
    var isConflicted: Bool = false
    /// LINK-11: no allowance can have been raised again before this.
    var frozenUntil: Timestamp = 0
  }

  private static let packetFee: Amount = 10_000

  let route: Route
  private(set) var sent: [Sent] = []
  private(set) var settled: Int = 0
  /// What a corrupt source has certified, and the numbers for which a corrupt target has certified an answer.
  var forgedPackets: [LinkPacket] = []
  var forgedAnswers: Set<Int> = []
  /// Every acceptance that was sent to the target and has not been used.
  var acceptances: [(recipient: AccountID, terms: LinkAcceptance)] = []
  /// LINK-13: whether the source ran version 3 when this step began.
  var expectsStalls: Bool = false
  /// LINK-14: whether the target followed its last succession under version 7.
  private(set) var hasRetiredCommittee: Bool = false

  private let run: Run
  private var answers: [(packet: Digest, isAccepted: Bool)] = []
  /// The time of the last answer, or of the first packet after it.
  private var waitingSince: Timestamp = 0
  private var source: End
  private var target: End

  init(_ route: Route, run: Run) {
    self.route = route
    self.run = run
    source = End(allowance: AllowanceBound(perDay: route.terms.outbound))
    target = End(allowance: AllowanceBound(perDay: route.terms.inbound))
  }

  func observe(_ block: SimulatedBlock, on site: Site) {
    guard site === route.source else { return }
    for event in block.events {
      switch event.kind {
      case .liquidation(let event) where isInTransit(event.account): run.count(.parcelsLiquidated)
      case .settled(let account, _, _, _) where isInTransit(account): run.count(.parcelsExpired)
      default: break
      }
    }
  }

  private func isInTransit(_ account: AccountID) -> Bool {
    sent[settled...].contains { $0.parcel == account && $0.winner == nil }
  }

  func observe(_ event: InterchainEvent, in header: Header, on site: Site) {
    guard event.subject == route.id else { return }
    switch (event.kind, site === route.source) {
    case (.linkOpened, true): site.books.move(dollars(1_000), from: route.sponsor.account, to: Books.insurance)
    case (.packetSent, true): send(event, in: header)
    case (.packetSettled, true): settle(event, at: header.timestamp)
    case (.packetConceded, true):
      run.count(.packetsConceded)
      release(Int(event.number), to: event.account)
    case (.parcelCollected, true): collect(event)
    case (.packetAccepted, false), (.packetRefused, false): answer(event, at: header.timestamp)
    case (.linkStopped, true): Self.stop(&source, by: event)
    case (.linkStopped, false):
      Self.stop(&target, by: event)
      if target.isConflicted { run.count(.linksConflicted) }
    case (.linkRekeyed, true):
      if !site.network.house.rules.retiresGroupKeys { source.frozenUntil = header.timestamp + Duration64.day }
    case (.linkRekeyed, false):
      hasRetiredCommittee = site.network.house.rules.retiresGroupKeys
      if !hasRetiredCommittee { target.frozenUntil = header.timestamp + Duration64.day }
      let isGenuine: Bool = route.source.network.groupSigners.contains { $0.publicKey.words == event.detail.words }
      run.require(isGenuine, "LINK-11", "a link follows a key that its peer never had")
      let age: Timestamp = header.timestamp - (route.atTarget?.pin.time ?? 0)
      let isCertified = hasRetiredCommittee && route.source.network.isCertified(UInt32(clamping: event.number))
      run.require(age < Duration64.day || isCertified, "LINK-11", "a stale pin followed a succession")
      run.count(.keysFollowed)
    default: break
    }
  }

  private static func stop(_ end: inout End, by event: InterchainEvent) {
    end.isStopped = true
    if event.reason == .badProof { end.isConflicted = true }
  }

  // MARK: At the source

  private func send(_ event: InterchainEvent, in header: Header) {
    let links: LinkRegistry = route.source.network.executor.system.tables.interchain.links
    guard Int(event.number) == sent.count, let record = links.packet(event.number, of: route.id),
      case .send(let transfer)? = try? route.source.requests[event.detail]?.request.decode(LinkAction.self),
      Self.isAsSigned(record.packet, transfer, at: header.timestamp)
    else { return run.violate("LINK-3", "packet \(event.number) is not what its sender signed") }
    run.require(!source.isStopped, "LINK-10", "a stopped link sent packet \(event.number)")
    // Version 2 keeps no record of a wait.
    if settled == sent.count || !expectsStalls {
      waitingSince = header.timestamp
    }
    let isAnswered = header.timestamp - waitingSince < 3 * Duration64.minute
    run.require(isAnswered, "LINK-13", "a link without answers sent packet \(event.number)")
    let isCash: Bool = transfer.positions.isEmpty
    let charge: Amount = isCash ? transfer.amount : event.amount
    let isAllowed: Bool = source.allowance.take(charge, at: header.timestamp) && header.timestamp >= source.frozenUntil
    run.require(isAllowed, "LINK-9", "packet \(event.number) left beyond the allowance")
    let escrow: Amount = (isCash ? charge : 0) + (charge * Amount(route.terms.feeRate) + 999_999) / 1_000_000
    route.source.books.move(escrow, from: event.account, to: .escrow)
    route.source.books.move(Self.packetFee, from: event.account, to: Books.insurance)
    if case .positions(let portfolio, _) = record.packet.contents, let parcel = record.parcel {
      route.source.books.move(Self.holdings(portfolio.positions, portfolio.netCash), from: event.account, to: parcel)
    }
    sent.append(
      Sent(packet: record.packet, height: header.height, charge: charge, escrow: escrow, parcel: record.parcel))
  }

  private static func isAsSigned(_ packet: LinkPacket, _ transfer: LinkTransfer, at time: Timestamp) -> Bool {
    guard packet.recipient == transfer.recipient, packet.deadline == time + transfer.lifetime else { return false }
    switch packet.contents {
    case .cash(let amount): return amount == transfer.amount && transfer.positions.isEmpty
    case .positions(let portfolio, _):
      let hasFutures: Bool = portfolio.positions.contains { $0.instrument.kind == .future }
      return portfolio.positions == transfer.positions && (hasFutures || portfolio.netCash == transfer.amount)
    }
  }

  private func settle(_ event: InterchainEvent, at time: Timestamp) {
    let (number, isAccepted): (Int, Bool) = (Int(event.number), event.reason == nil)
    guard number == settled, number < sent.count else {
      return run.violate("LINK-4", "packet \(number) settled out of turn")
    }
    (settled, waitingSince) = (settled + 1, time)
    run.require(!source.isConflicted, "LINK-10", "packet \(number) settled on the word of a peer that has equivocated")
    if forgedAnswers.contains(number) {
      run.count(.forgedAnswersSettled)
    } else if number < answers.count {
      let hasArrived: Bool = answers[number].isAccepted && answers[number].packet == sent[number].packet.hash
      run.require(isAccepted == hasArrived, "LINK-4", "the two networks disagree on whether packet \(number) arrived")
    } else {
      run.violate("LINK-4", "packet \(number) settled before it was answered")
    }
    if !isAccepted {
      _ = source.allowance.take(-sent[number].charge, at: time)
      run.count(.packetsReturned)
    }
    release(number, to: isAccepted ? route.account : sent[number].packet.sender)
  }

  private func release(_ number: Int, to winner: AccountID) {
    guard sent[number].winner == nil else { return }
    sent[number].winner = winner
    route.source.books.move(sent[number].escrow, from: .escrow, to: winner)
  }

  private func collect(_ event: InterchainEvent) {
    let packet: Sent = sent[Int(event.number)]
    let owner: AccountID? = packet.winner == route.account ? route.sponsor.account : packet.winner
    let owned = [packet.winner, owner, owner.map { AccountID(subAccount: 9, of: $0) }]
    guard let parcel = packet.parcel, owned.contains(event.account) else {
      return run.violate("LINK-7", "the parcel of packet \(event.number) went to somebody who does not own it")
    }
    route.source.books.moveEverything(from: parcel, to: event.account)
  }

  // MARK: At the target

  private func answer(_ event: InterchainEvent, at time: Timestamp) {
    let number: Int = Int(event.number)
    let candidates: [LinkPacket] = (number < sent.count ? [sent[number].packet] : []) + forgedPackets
    guard number == answers.count, let packet = candidates.first(where: { $0.hash == event.detail }) else {
      return run.violate("LINK-4", "answer \(number) is to a packet that was not sent under that number")
    }
    answers.append((event.detail, event.reason == nil))
    switch event.reason {
    case nil: arrive(packet, number: number, charge: event.amount, at: time)
    case .packetExpired: run.count(.packetsExpired)
    case .overAllowance: run.count(.packetsOverAllowance)
    case .notAccepted: run.count(.packetsUnaccepted)
    default: break
    }
  }

  private func arrive(_ packet: LinkPacket, number: Int, charge: Amount, at time: Timestamp) {
    run.require(time <= packet.deadline, "LINK-4", "packet \(number) was accepted after its deadline")
    run.require(!target.isStopped, "LINK-10", "a stopped link accepted packet \(number)")
    if forgedPackets.contains(packet) { run.count(.forgedPacketsAccepted) }
    var charge: Amount = charge
    switch packet.contents {
    case .cash(let amount):
      charge = amount
      route.target.books.move(amount, from: route.account, to: packet.recipient)
      run.count(.cashPacketsAccepted)
    case .positions(let portfolio, _):
      let positions: [MovedPosition] = route.translate(portfolio.positions)
      let place: Int? = acceptances.firstIndex {
        $0.recipient == packet.recipient && $0.terms.sender == packet.sender && $0.terms.positions == positions
          && $0.terms.netCashMin <= portfolio.netCash && $0.terms.until >= time
      }
      guard let place else {
        return run.violate("LINK-7", "packet \(number) brought positions that nobody had accepted")
      }
      acceptances.remove(at: place)
      route.target.books.move(Self.holdings(positions, portfolio.netCash), from: route.account, to: packet.recipient)
      run.count(.positionPacketsAccepted)
    }
    let isAllowed: Bool = target.allowance.take(charge, at: time) && time >= target.frozenUntil
    run.require(isAllowed, "LINK-9", "packet \(number) arrived beyond the allowance")
  }

  private static func holdings(_ positions: [MovedPosition], _ cash: Amount) -> Holdings {
    Holdings(cash: cash, lots: Dictionary(uniqueKeysWithValues: positions.map { ($0.instrument, $0.quantity) }))
  }
}
