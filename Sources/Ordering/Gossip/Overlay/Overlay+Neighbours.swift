// HyParView's active view: OVERLAY-1 to OVERLAY-5.

import Primitives

extension Overlay {
  private static let interval: Instant = Duration64.second
  /// For an answer, and for whoever was refused to hang up.
  static let patience: Instant = 5 * Duration64.second
  /// A neighbour that says nothing at all is gone: heights come every second and more often.
  private static let silence: Instant = 10 * Duration64.second
  private static let shufflePause: Instant = 15 * Duration64.second
  private static let replacePause: Instant = Duration64.minute
  /// OVERLAY-3: the same while nothing new comes.
  private static let starvingPause: Instant = 4 * Duration64.second
  /// An idle network makes a block each second.
  private static let starvingAfter: Instant = 8 * Duration64.second
  /// Of those who dialled, for each group of addresses.
  private var acceptedPerGroup: Int { max(2, settings.acceptedMax / 4) }

  func isStarving(at now: Instant) -> Bool { newsAt.map { now - $0 >= Self.starvingAfter } ?? true }

  private func count(dialled: Bool) -> Int { neighbours.count { $0.isDialled == dialled && $0.isActive } }

  mutating func connected(
    _ link: Link, _ key: NodeKey, _ address: NodeAddress, isDialled: Bool, at now: Instant,
    into effects: inout [Effect]
  ) {
    lost(link, at: now)
    dialling.removeAll { $0.contact.key == key }
    neighbours.append(
      Neighbour(
        link: link, key: key, address: address, isDialled: isDialled, since: now, heardAt: now,
        announcements: Allowance(perSecond: 256, burst: 512, at: now),
        questions: Allowance(perSecond: 1, burst: 8, at: now)))
    // Whoever was numbered anew before this node has asked already, and does not ask again.
    if !isDialled, accepted.remove(key) != nil { neighbours[neighbours.count - 1].isActive = true }
    guard !offences.isBanned(.init(key, address), at: now) else {
      return hangUp(link, "is temporarily banned", at: now, into: &effects)
    }
    if isDialled {
      let isAlone = !neighbours.contains(where: \.isActive)
      effects.append(.send(to: link, .neighbor(port: settings.port, isUrgent: isAlone)))
    }
  }

  /// The session is over, or as good as over.
  mutating func lost(_ link: Link, at now: Instant) {
    guard let place = place(link) else { return }
    neighbours.remove(at: place)
    if tree.source == .neighbour(link) { tree.source = .nobody }
    maintainAt = min(maintainAt, now)
  }

  mutating func receive(
    _ message: OverlayMessage, from link: Link, at now: Instant, into effects: inout [Effect]
  ) {
    guard let place = place(link) else { return }
    neighbours[place].heardAt = now
    guard neighbours[place].questions.take(1, at: now) else {
      return offend(link, 20, "sends too many requests", at: now, into: &effects)
    }
    let neighbour = neighbours[place]
    let scope = neighbour.address.scope
    switch message {
    case .neighbor(let port, let isUrgent):
      guard !neighbour.isDialled else { return }
      neighbours[place].address.port = port
      let contact = Contact(key: neighbour.key, address: neighbours[place].address)
      answer(link, isUrgent: isUrgent, at: now, into: &effects)
      book.meet(contact, random: &random)
    case .accepted(let contacts):
      guard neighbour.isDialled, !neighbour.isActive else { return }
      neighbours[place].isActive = true
      book.meet(Contact(key: neighbour.key, address: neighbour.address), random: &random)
      learn(contacts, from: scope)
    case .refused(let contacts):
      learn(contacts, from: scope)
      book.postpone(neighbour.key, by: AddressBook.refusedPause, at: now)
      hangUp(link, "has no free slot", at: now, into: &effects)
    case .shuffle(let contacts):
      guard neighbour.isActive else { return }
      let sample = book.sample(for: neighbour.key, scope, random: &random)
      learn(contacts, from: scope)
      effects.append(.send(to: link, .shuffled(sample)))
    case .shuffled(let contacts):
      guard neighbour.isShuffling else { return }
      neighbours[place].isShuffling = false
      learn(contacts, from: scope)
    }
  }

  /// OVERLAY-2
  private mutating func answer(_ link: Link, isUrgent: Bool, at now: Instant, into effects: inout [Effect]) {
    guard let place = place(link), !neighbours[place].isRefused else { return }
    let (key, address) = (neighbours[place].key, neighbours[place].address)
    let contacts = book.sample(for: key, address.scope, random: &random)
    let group = address.group
    let ofGroup = neighbours.count { !$0.isDialled && $0.isActive && group != nil && $0.address.group == group }
    let isWelcome = neighbours[place].isActive || expected.contains(key)
    var hasRoom = isWelcome || count(dialled: false) < settings.acceptedMax
    if !hasRoom, isUrgent, !isValidator, ofGroup < acceptedPerGroup,
      let least = leastUseful(dialled: false, at: now)
    {
      let other = neighbours[least]
      refuse(least, book.sample(for: other.key, other.address.scope, random: &random), at: now, into: &effects)
      hasRoom = true
    }
    guard hasRoom, isWelcome || ofGroup < acceptedPerGroup else {
      return refuse(place, contacts, at: now, into: &effects)
    }
    neighbours[place].isActive = true
    effects.append(.send(to: link, .accepted(contacts)))
  }

  /// The other side hangs up, or this one after a while.
  private mutating func refuse(
    _ place: Int, _ contacts: [Contact], at now: Instant, into effects: inout [Effect]
  ) {
    (neighbours[place].isActive, neighbours[place].isRefused, neighbours[place].since) = (false, true, now)
    effects.append(.send(to: neighbours[place].link, .refused(contacts)))
  }

  /// Whoever brought the fewest certificates first, of those that had a while to bring some.
  private func leastUseful(dialled: Bool, at now: Instant) -> Int? {
    neighbours.indices.filter {
      neighbours[$0].isDialled == dialled && neighbours[$0].isActive && now - neighbours[$0].since >= Self.patience
        && !isNamed(neighbours[$0].key)
    }.min { (neighbours[$0].firsts, neighbours[$0].link) < (neighbours[$1].firsts, neighbours[$1].link) }
  }

  func isNamed(_ key: NodeKey) -> Bool { book.met.contains { $0.isNamed && $0.contact.key == key } }

  // MARK: Maintenance

  mutating func maintain(at now: Instant, into effects: inout [Effect]) {
    maintainAt = now + Self.interval
    for neighbour in neighbours {
      // Whoever follows a validator need not know of neighbours.
      if !neighbour.isActive, neighbour.isRefused || !isValidator, now - neighbour.since >= Self.patience {
        hangUp(neighbour.link, "did not become a neighbour in time", at: now, into: &effects)
      } else if !isValidator, now - neighbour.heardAt >= Self.silence {
        hangUp(neighbour.link, "is silent", at: now, into: &effects)
      }
    }
    dialling.removeAll { now - $0.since >= 2 * Self.patience }
    replaceIfDue(at: now, into: &effects)
    dialMissing(at: now, into: &effects)
    shuffleIfDue(at: now, into: &effects)
    maintainAt = now + Self.interval
  }

  private mutating func dialMissing(at now: Instant, into effects: inout [Effect]) {
    while !isValidator, neighbours.count(where: \.isDialled) + dialling.count < settings.dialledMax,
      let contact = nextContact(at: now)
    {
      dialling.append((contact, now))
      effects.append(.dial(contact))
    }
  }

  /// OVERLAY-5
  private mutating func nextContact(at now: Instant) -> Contact? {
    let keys = neighbours.map(\.key) + dialling.map(\.contact.key) + [key]
    let groups =
      neighbours.filter(\.isDialled).compactMap(\.address.group) + dialling.compactMap(\.contact.address.group)
    let offences = offences
    return book.next(at: now, random: &random) { entry in
      let contact = entry.contact
      let isNear = contact.address.group.map { groups.contains($0) } ?? false
      return !keys.contains(contact.key) && (entry.isNamed || !isNear)
        && !offences.isBanned(.init(contact.key, contact.address), at: now)
    }
  }

  /// OVERLAY-3: gives its place to somebody else, where there is one.
  private mutating func replaceIfDue(at now: Instant, into effects: inout [Effect]) {
    let isStarving = isStarving(at: now)
    if isStarving { replaceAt = min(replaceAt, now.saturatingAdding(Self.starvingPause)) }
    guard replaceAt <= now else { return }
    let pause = isStarving ? Self.starvingPause : Self.replacePause
    replaceAt = now + pause / 2 + Int64(random.below(UInt64(pause)))
    guard !isValidator, count(dialled: true) >= settings.dialledMax, let least = leastUseful(dialled: true, at: now)
    else { return }
    let (link, key) = (neighbours[least].link, neighbours[least].key)
    guard isStarving || tree.source != .neighbour(link), nextContact(at: now) != nil else { return }
    for place in neighbours.indices { neighbours[place].firsts /= 2 }
    book.postpone(key, by: Self.replacePause, at: now)
    hangUp(link, "is replaced by another peer", at: now, into: &effects)
  }

  private mutating func shuffleIfDue(at now: Instant, into effects: inout [Effect]) {
    guard shuffleAt <= now, !isValidator else { return }
    shuffleAt = now + Self.shufflePause / 2 + Int64(random.below(UInt64(Self.shufflePause)))
    guard let place = neighbours.indices.filter({ neighbours[$0].isActive }).chosen(by: &random) else { return }
    neighbours[place].isShuffling = true
    let neighbour = neighbours[place]
    effects.append(
      .send(to: neighbour.link, .shuffle(book.sample(for: neighbour.key, neighbour.address.scope, random: &random))))
  }
}
