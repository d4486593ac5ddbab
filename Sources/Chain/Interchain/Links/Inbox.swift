// The destination's side of every link: executes the peer's packets and records the answers.
//
// A proven packet is still hostile, because the peer may be corrupt. Whatever it holds, it gets an answer.

import Clearing
import Ledger
import Primitives
import Wire

struct Inbox: StateTables {
  private var answers: Table<PacketKey, PacketAnswer> = Table(id: LinkTable.answers, since: 2)
  var acceptances: AcceptanceBook = AcceptanceBook()

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed: (Listed<Table<PacketKey, PacketAnswer>>, Listed<AcceptanceBook>) = (
      visitor.list(&answers), visitor.list(&acceptances)
    )
    _ = { Self.requireEveryTable(of: Self.init(answers:acceptances:), in: listed) }
  }

  func answer(_ number: UInt64, of id: LinkID) -> PacketAnswer? {
    answers[PacketKey(id, answering: number)].flatMap { $0.number == number ? $0 : nil }
  }

  /// LINK-4: answers the link's next packet, given the bytes of its proven record.
  mutating func receive(_ record: [UInt8], over link: inout Link, id: LinkID, house: inout HousePort) {
    invariant(answer(link.received, of: id) == nil, "a packet is answered twice")
    var reader: WireReader = WireReader(record)
    let packet: LinkPacket? = try? LinkPacket(from: &reader)
    var event: InterchainEvent = InterchainEvent(
      .packetAccepted, subject: id, number: link.received, account: packet?.recipient ?? .zero,
      detail: packet == nil ? .zero : LinkPacket.hash(of: Array(record[..<reader.offset])))
    do throws(Rejection) {
      guard let packet else { throw Rejection(.malformed) }
      event.amount = try execute(packet, over: &link, id: id, house: &house)
    } catch {
      (event.kind, event.reason) = (.packetRefused, error.code)
      link.refused += 1
    }
    answers.put(
      PacketAnswer(number: link.received, packet: event.detail, refusal: event.reason),
      for: PacketKey(id, answering: link.received))
    house.emit(event)
    link.received += 1
  }

  /// `received` gives the number of packets that a link has answered.
  func inconsistency(received: (LinkID) -> UInt64) -> String? {
    var found: String?
    answers.forEach { key, _, answer in
      let count: UInt64 = received(key.link)
      let isRecent: Bool = answer.number < count && count - answer.number <= LinkLimits.window
      guard !isRecent || key != PacketKey(key.link, answering: answer.number) else { return }
      found = "link \(key.link.hex) keeps answer \(answer.number) out of place"
    }
    return found
  }

  /// LINK-5, LINK-7 and LINK-9. Returns the charge. Has changed nothing if it throws.
  private mutating func execute(
    _ packet: LinkPacket, over link: inout Link, id: LinkID, house: inout HousePort
  ) throws(Rejection) -> Amount {
    guard !link.state.isStopped else { throw Rejection(.linkStopped) }
    guard house.time <= packet.deadline || Mutant.has(.packetDeadlineIgnored) else { throw Rejection(.packetExpired) }
    guard house.hasAccount(packet.recipient) else { throw Rejection(.unknownAccount) }
    var allowance: RefillingAllowance = link.limits.inbound
    func take(_ charge: Amount) throws(Rejection) {
      guard allowance.take(charge, at: house.time) || Mutant.has(.linkAllowanceIgnored) else {
        throw Rejection(.overAllowance)
      }
    }
    let charge: Amount
    switch packet.contents {
    case .cash(let amount):
      guard amount > 0 else { throw Rejection(.badAmount) }
      charge = amount
      try take(charge)
      try house.pay(amount, from: link.local.account, to: packet.recipient)
    case .positions(let foreign, let underlyings):
      let portfolio: NetPortfolio = try Self.translate(foreign, from: underlyings, to: house.terms.underlyings)
      guard acceptances.hasAccepted(portfolio, in: packet, over: id, at: house.time) || Mutant.has(.arrivalUnaccepted)
      else { throw Rejection(.notAccepted) }
      let value: Appraisal = try house.appraise(portfolio)
      charge = Parcel.charge(equity: value.equity, initialMargin: value.initialMargin)
      try take(charge)
      try house.transfer(portfolio, from: link.local.account, to: packet.recipient)
      acceptances.use(for: packet, over: id, at: house.time)
    }
    link.limits.inbound = allowance
    return charge
  }

  /// LINK-7: the same contracts under this network's numbers for the underlyings.
  private static func translate(
    _ portfolio: NetPortfolio, from foreign: [UnderlyingTerms], to local: [UnderlyingTerms]
  ) throws(Rejection) -> NetPortfolio {
    var positions: [MovedPosition] = []
    for position in portfolio.positions {
      let (theirs, place): (InstrumentID, Int) = (position.instrument, Int(position.instrument.underlying))
      // Bytes are compared, because the equality of strings depends on the version of Unicode.
      guard theirs.isCanonical, let kind = theirs.kind, place < foreign.count,
        let underlying = local.firstIndex(where: { $0.symbol.utf8.elementsEqual(foreign[place].symbol.utf8) }),
        let ours = InstrumentID(
          underlying: UnderlyingID(underlying), kind: kind, expiry: theirs.expiry, strike: theirs.strike)
      else { throw Rejection(.unknownInstrument) }
      positions.append(MovedPosition(instrument: ours, quantity: position.quantity))
    }
    positions.sort { $0.instrument < $1.instrument }
    guard !positions.isEmpty, positions.areOrderedLots else { throw Rejection(.badQuantity) }
    return NetPortfolio(positions: positions, netCash: portfolio.netCash)
  }
}
