// All links of one network (docs/spec/networks/links.md). The registry keeps the links themselves and decides who may do what;
// `Outbox` and `Inbox` move the money.
//
// Deadlines and the pin's age count in block time. They compare two networks' clocks, and running time means nothing outside
// one network. Each link may keep 16,384 answers, so the number of links is bounded, and the opening fee rises so that nobody
// can afford to take every place. A conceded parcel is not emptied automatically: no opposite position need exist on the peer,
// so either party could force unhedged risk on the other.

public import Clearing
public import Ledger
public import Primitives
import Sodium
import Threshold

public struct LinkRegistry: StateTables, LinkReader {
  private var records: Table<LinkIDKey, Link> = Table(id: LinkTable.links, limit: LinkLimits.linksMax, since: 2)
  private var directory: Table<PlaceKey, LinkEntry> = Table(id: LinkTable.directory, since: 2)
  private var outbox: Outbox = Outbox()
  private var inbox: Inbox = Inbox()

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed: (Listed<Table<LinkIDKey, Link>>, Listed<Table<PlaceKey, LinkEntry>>, Listed<Outbox>, Listed<Inbox>) = (
      visitor.list(&records), visitor.list(&directory), visitor.list(&outbox), visitor.list(&inbox)
    )
    _ = { Self.requireEveryTable(of: Self.init(records:directory:outbox:inbox:), in: listed) }
  }

  /// If this throws, the caller must roll back the house and these tables.
  public mutating func run(
    _ request: PortRequest, from sender: PortSender, in context: InterchainContext, house: inout HousePort
  ) throws(Rejection) {
    switch try request.decode(LinkAction.self) {
    case .open(let account, let peer, let terms):
      try open(as: context.groupKey, account: account, peer: peer, terms: terms, by: sender.account, house: &house)
    case .openAs(let groupKey, let account, let peer, let terms):
      guard house.rules.retiresGroupKeys else { throw Rejection(.malformed) }
      guard context.hasHad(groupKey) else { throw Rejection(.wrongPeer) }
      try open(as: groupKey, account: account, peer: peer, terms: terms, by: sender.account, house: &house)
    case .limit(let id, let terms, let peerKey):
      try limit(id, to: terms, confirming: peerKey, by: sender.account, house: &house)
    case .send(let transfer):
      var link: Link = try current(transfer.link, house: house)
      try outbox.send(transfer, over: &link, from: sender, house: &house)
      store(link, as: transfer.link)
    case .accept(let terms):
      guard link(terms.link) != nil else { throw Rejection(.unknownLink) }
      try inbox.acceptances.record(terms, for: sender.account, at: house.time)
    case .relay(let id, let proven): try relay(proven, over: id, house: &house)
    case .rekey(let id, let succession): try rekey(id, by: succession, scheme: context.scheme, house: &house)
    case .catchUp(let id, let succession, let proof):
      guard house.rules.provesMissedCommittees else { throw Rejection(.malformed) }
      try rekey(id, by: succession, after: proof, scheme: context.scheme, house: &house)
    case .follow(let id, let succession):
      guard house.rules.retiresGroupKeys else { throw Rejection(.malformed) }
      var link = try current(id, house: house)
      try link.pin.follow(succession)
      storeRekeyed(link, as: id, house: &house)
    case .conflict(let id, let first, let second): try stop(id, forConflictOf: first, with: second, house: &house)
    case .concede(let id, let number):
      var link: Link = try current(id, house: house)
      try outbox.concede(number, over: &link, id: id, by: sender.account, house: &house)
      store(link, as: id)
    case .collect(let parcel): try outbox.parcels.collect(parcel, into: sender.account, house: &house)
    }
  }

  /// LINK-10: a resumption stops every link. That call comes before the new chain's first transaction.
  public mutating func endBlock(in context: InterchainContext, house: inout HousePort) {
    guard context.hasResumed else { return }
    for id in linkIDs {
      guard var link = link(id), !link.state.isStopped else { continue }
      link.state = .resumed
      store(link, as: id)
      house.emit(InterchainEvent(.linkStopped, subject: id, account: link.local.account, reason: .wrongChain))
    }
  }

  /// PERIOD-3: at the start of a block.
  public mutating func postponeRaises(house: borrowing HousePort) {
    guard house.outage > 0, house.rules.pausesPeriods else { return }
    for id in linkIDs {
      guard var link = link(id), let raise = link.limits.raise, raise.dueAt > house.previousTime else { continue }
      link.limits.postponeRaise(by: house.outage)
      store(link, as: id)
    }
  }

  /// The link with any raise that is due. The caller stores it.
  private func current(_ id: LinkID, house: borrowing HousePort) throws(Rejection) -> Link {
    guard var link = link(id) else { throw Rejection(.unknownLink) }
    link.limits.applyRaise(dueBy: house.time)
    return link
  }

  private mutating func store(_ link: Link, as id: LinkID) {
    invariant(link.settled <= link.sent && link.unsettled <= LinkLimits.window, "a link has left its window")
    invariant(link.returned <= link.settled && link.refused <= link.received, "a link has more refusals than answers")
    invariant(link.escrow >= 0 && (link.unsettled > 0 || link.escrow == 0), "a link has escrow without a packet")
    invariant(link.state != .opening || link.sent == 0, "a link has sent before it was connected")
    invariant(self.link(id).map(link.succeeds) ?? true, "a link's state, counters or pin went backwards")
    records.put(link, for: LinkIDKey(id))
  }

  // MARK: Sponsors

  /// LINK-1.
  private mutating func open(
    as groupKey: PublicKey?, account: AccountID, peer: LinkEnd, terms: LinkTerms, by payer: AccountID,
    house: inout HousePort
  ) throws(Rejection) {
    guard terms.isValid else { throw Rejection(.badTerms) }
    guard peer.chain != house.chain else { throw Rejection(.wrongPeer) }
    guard house.hasAccount(account) else { throw Rejection(.unknownAccount) }
    let sponsor: AccountID = house.owner(of: payer)
    guard house.owner(of: account) == sponsor, account != sponsor else { throw Rejection(.notAuthorized) }
    guard let groupKey else { throw Rejection(.linkNotReady) }
    let opened: Link = Link(
      local: LinkEnd(chain: house.chain, groupKey: groupKey, account: account), peer: peer, terms: terms, at: house.time
    )
    let (id, fee): (LinkID, Amount) = (opened.id, openingFee)
    guard link(id) == nil else { throw Rejection(.alreadyExists) }
    guard !records.isFull else { throw Rejection(.limitReached) }
    try house.escrow(fee, from: payer)
    house.forfeit(fee)
    directory.put(LinkEntry(id: id, peerChain: peer.chain), for: PlaceKey(directory.count))
    store(opened, as: id)
    house.emit(InterchainEvent(.linkOpened, subject: id, account: account, amount: fee, detail: peer.chain))
  }

  /// LINK-9.
  private mutating func limit(
    _ id: LinkID, to terms: LinkTerms, confirming peerKey: PublicKey, by account: AccountID, house: inout HousePort
  ) throws(Rejection) {
    var link: Link = try current(id, house: house)
    guard house.owner(of: account) == house.owner(of: link.local.account) else { throw Rejection(.notAuthorized) }
    guard terms.isValid else { throw Rejection(.badTerms) }
    guard link.isPeer(namedBy: peerKey, under: house.rules) || !link.limits.isRaised(by: terms) else {
      throw Rejection(.wrongPeer)
    }
    link.limits.set(terms, at: house.time)
    link.feeRate = terms.feeRate
    store(link, as: id)
    house.emit(InterchainEvent(.linkLimited, subject: id, account: link.local.account, amount: terms.outbound))
  }

  // MARK: Relayers

  /// LINK-2 and LINK-4.
  private mutating func relay(_ proven: CertifiedRecords, over id: LinkID, house: inout HousePort) throws(Rejection) {
    var link: Link = try current(id, house: house)
    let delivery: Delivery = try Delivery(proven, for: link, id: id)
    let connects: Bool = delivery.provesLink && link.state == .opening
    // LINK-16: anybody can open a link under a key of their own, and let it name the peer's true key as its successor. The peer
    // would never answer over that link, so the first refresh under a new key must show that the peer has it.
    let mayRefresh = delivery.provesLink || !link.pin.awaitsCommittee || Mutant.has(.unprovenLinkTakesNewKey)
    // The refreshed pin has the same key, and is stored only if the records verify.
    let refreshes: Bool = mayRefresh && link.pin.refresh(from: proven, now: house.time)
    guard connects || refreshes || !delivery.packets.isEmpty || !delivery.answers.isEmpty else {
      throw Rejection(.alreadyRelayed)
    }
    try link.pin.verify(proven)
    if connects {
      link.state = .open
      house.emit(InterchainEvent(.linkConnected, subject: id, account: link.local.account, detail: link.peer.chain))
    }
    // Answers come first, because they fill the link account from which packets are paid.
    // WORK-1: what the relayer's budget does not reach is left for another request.
    for answer in delivery.answers where house.hasBudget { outbox.settle(answer, over: &link, id: id, house: &house) }
    for packet in delivery.packets where house.hasBudget { inbox.receive(packet, over: &link, id: id, house: &house) }
    store(link, as: id)
  }

  /// LINK-11 and LINK-12.
  private mutating func rekey(
    _ id: LinkID, by succession: KeySuccession, after proof: CommitteeProof? = nil, scheme: SignatureScheme,
    house: inout HousePort
  ) throws(Rejection) {
    var link: Link = try current(id, house: house)
    house.charge(signatures: succession.endorsements.count + (proof == nil ? 0 : 1))
    if let proof { link.pin.catchUp(with: succession, by: proof, now: house.time) }
    try link.pin.follow(succession, now: house.time, scheme: scheme, under: house.rules)
    storeRekeyed(link, as: id, house: &house)
  }

  /// LINK-14: the allowances stay, whichever proof has come. Anybody can submit the committee's signatures for a succession that
  /// also has a certificate, and must not be able to close the link for a day by doing so.
  private mutating func storeRekeyed(_ rekeyed: Link, as id: LinkID, house: inout HousePort) {
    var link = rekeyed
    if !house.rules.retiresGroupKeys { link.limits.set(LinkTerms(outbound: 0, inbound: 0), at: house.time) }
    store(link, as: id)
    house.emit(
      InterchainEvent(
        .linkRekeyed, subject: id, number: UInt64(link.pin.generation), account: link.local.account,
        detail: Digest(words: link.pin.groupKey.words)))
  }

  /// LINK-10.
  private mutating func stop(
    _ id: LinkID, forConflictOf first: GroupCertificate, with second: GroupCertificate, house: inout HousePort
  ) throws(Rejection) {
    var link: Link = try current(id, house: house)
    guard link.state != .conflicted else { throw Rejection(.linkStopped) }
    guard link.pin.isConflict(first, second) else { throw Rejection(.badProof) }
    if !Mutant.has(.peerConflictIgnored) { link.state = .conflicted }
    store(link, as: id)
    house.emit(
      InterchainEvent(.linkStopped, subject: id, number: first.height, account: link.local.account, reason: .badProof))
  }
}

extension Link {
  fileprivate func succeeds(_ earlier: Link) -> Bool {
    state.rawValue >= earlier.state.rawValue && sent >= earlier.sent && settled >= earlier.settled
      && received >= earlier.received && (pin.height >= earlier.pin.height || pin.groupKey != earlier.pin.groupKey)
  }
}

// MARK: - Reading

extension LinkRegistry {
  /// Empty tables. The unused parameter lets Swift still synthesize the memberwise initializer.
  public init(_: Void = ()) { self.init() }

  /// In the order of opening.
  public var linkIDs: [LinkID] { (0..<directory.count).compactMap { directory[PlaceKey($0)]?.id } }
  /// In the order of opening.
  public var links: [Link] { linkIDs.compactMap(link) }
  /// LINK-1: what the next link costs.
  public var openingFee: Amount { LinkLimits.openingFee.amount(taken: UInt64(records.count)) }
  /// Parcel accounts in use, ascending.
  public var parcels: [(account: AccountID, parcel: Parcel)] { outbox.parcels.all }

  /// What links have in `AccountID.escrow`.
  public var escrowed: Int128 {
    var sum: Int128 = 0
    records.forEach { _, _, link in sum += Int128(link.escrow) }
    return sum
  }

  public func link(_ id: LinkID) -> Link? { records[LinkIDKey(id)] }
  public func parcel(_ account: AccountID) -> Parcel? { outbox.parcels[account] }

  /// LINK-13. Before protocol version 3 it is only a warning.
  public func isStalled(_ id: LinkID, at now: Timestamp) -> Bool {
    link(id).map { outbox.isStalled($0, id: id, at: now) } ?? false
  }

  /// The first contradiction among the records of all links; nil if there is none. Scans their tables.
  public var inconsistency: String? {
    let ids: [LinkID] = linkIDs
    guard ids.count == records.count, Set(ids).count == ids.count, ids.allSatisfy({ link($0)?.id == $0 }) else {
      return "the directory does not list each link once"
    }
    return outbox.inconsistency(with: Array(zip(ids, links))) ?? inbox.inconsistency { link($0)?.received ?? 0 }
  }

  /// Nil once the packet is settled.
  public func packet(_ number: UInt64, of id: LinkID) -> PacketRecord? { outbox.packet(number, of: id) }

  /// This network's answer to a packet of the peer; nil before it, and once it has been overwritten.
  public func answer(_ number: UInt64, of id: LinkID) -> PacketAnswer? { inbox.answer(number, of: id) }

  /// The oldest unsettled packets.
  public func packets(of id: LinkID, limit: Int = .max) -> [(number: UInt64, record: PacketRecord)] {
    guard let link = link(id) else { return [] }
    return (link.settled..<link.sent).prefix(limit).compactMap { number in packet(number, of: id).map { (number, $0) } }
  }

  /// Those that have not expired.
  public func acceptances(of account: AccountID, at now: Timestamp) -> [LinkAcceptance] {
    inbox.acceptances.acceptances(of: account, at: now)
  }
}
