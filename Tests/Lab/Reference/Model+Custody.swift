// Money from and to elsewhere by the word of validators, and listing by rules: CUSTODY-1 to CUSTODY-8 and LIST-1 to
// LIST-4.

import Clearing
import Governance
import Ledger
package import Primitives

/// What one validator said last.
struct Word: Equatable {
  var signer: PublicKey
  var attestation: Attestation
  var time: Timestamp
}

/// A withdrawal that was asked for, whatever became of it; what comes back is forgotten.
package struct Request {
  package var owner: AccountID
  package var amount: Int128
  var time: Timestamp
  /// Nil while it waits.
  package var authorised: Timestamp?
}

struct RuleInForce: Equatable {
  var rule: ListingRule
  /// Hours of market time since 1970 through which it is done.
  var hour: Int64
}

extension Model {
  static let hour: Int64 = 3_600 * second
  static let day: Int64 = 24 * hour

  // MARK: In

  mutating func attest(_ word: Attestation, _ signer: PublicKey, _ account: AccountID) throws(Rejection) {
    guard let voter = voter(behind: signer), account.words == signer.words, let custody = inForce.custody,
      inForce.hasSources
    else { throw Rejection(.notAuthorized) }
    // ATTEST-2: only a voting key takes money back.
    if case .deposit(_, _, _, ..<0) = word, voter != signer { throw Rejection(.notAuthorized) }
    switch word {
    case .deposit(let source, let number, _, let amount):
      let done = state.executed[source] ?? []
      guard source < custody.sources.count, number > 0 else { throw Rejection(.unknownSource) }
      if word.booking.map(isCorrection) == true { break }
      guard !done.contains(number) else { throw Rejection(.duplicateReference) }
      guard Int128(number) < Int128(lowestOpen(source)) + 64 else { throw Rejection(.outOfTurn) }
      guard amount >= 0 else { throw Rejection(.badAmount) }
    case .payment(let number, let paid):
      guard let pending = state.withdrawals[number] else { throw Rejection(.unknownWithdrawal) }
      guard paid ? state.timestamp >= pending.from : state.timestamp > pending.until else { throw Rejection(.notDue) }
    }
    var words = standingWords(about: word.key).filter { self.voter(behind: $0.signer) != voter }
    words.append(Word(signer: signer, attestation: word, time: state.timestamp))
    let n = genesis.validators.count
    guard words.count(where: { $0.attestation == word }) >= (n + (n - 1) / 3) / 2 + 1 else {
      state.words[word.key] = words
      return
    }
    switch word {
    case .deposit(let source, let number, let account, let amount):
      let reference = Digest(words: (0, 0, UInt64(source), number))
      state.reversed[reference] = nil
      if amount > 0 { try receive(amount, account, reference) }
      if amount < 0 { try reverse(Deposit(account: account, amount: amount, reference: reference)) }
      if amount >= 0 {
        state.deposits[reference] = DepositDone(account: account, amount: amount, height: state.height)
      }
      state.executed[source, default: []].insert(number)
    case .payment(let number, let paid): try closeWithdrawal(number, paid)
    }
    state.words[word.key] = nil
  }

  /// What has been said within a day by keys that still speak for a validator. Of two for one validator, the older stands.
  private func standingWords(about key: AttestationKey) -> [Word] {
    var words: [Word] = []
    for word in state.words[key] ?? [] where state.timestamp - word.time < Self.day {
      guard let voter = voter(behind: word.signer) else { continue }
      if !words.contains(where: { self.voter(behind: $0.signer) == voter }) { words.append(word) }
    }
    return words
  }

  package func lowestOpen(_ source: UInt8) -> UInt64 {
    var number: UInt64 = 1
    while state.executed[source]?.contains(number) == true { number += 1 }
    return number
  }

  // MARK: Out

  /// CUSTODY-5, CUSTODY-6: from when and until when it may be paid.
  mutating func payable(_ amount: Amount, _ owner: AccountID) throws(Rejection) -> (from: Timestamp, until: Timestamp) {
    guard let custody = inForce.custody else { return (state.timestamp, .max) }
    let doublings = state.withdrawals.count / 10_000
    guard amount >> doublings >= custody.least else { throw Rejection(.tooSmall) }
    let own = state.requests.values.filter { $0.owner == owner && $0.time / Self.day == state.timestamp / Self.day }
      .reduce(Int128(amount)) { $0 + $1.amount }
    guard own <= Int128(custody.accountDaily) else { throw Rejection(.dailyLimit) }
    let waits = custody.delay > 0 && own >= Int128(custody.largeFrom)
    if custody.delay > 0, !waits {
      guard amount <= custody.networkDaily else { throw Rejection(.dailyLimit) }
      let isInstant = isWithin(custody.networkDaily, amount, leftToday()) && useAllowance(amount, custody)
      let from = isInstant ? state.timestamp : state.timestamp + custody.delay
      return (from, from + custody.lifetime)
    }
    guard waits ? isWithin(custody.networkDaily / 2, amount, 0) : isWithin(custody.networkDaily, amount, leftToday())
    else { throw Rejection(.dailyLimit) }
    let from = waits ? state.timestamp + custody.delay : state.timestamp
    return (from, from + custody.lifetime)
  }

  /// OUTFLOW-1: whether the allowance of all owners has room, which is then used.
  private mutating func useAllowance(_ amount: Amount, _ custody: CustodyTerms) -> Bool {
    let whole = min(
      1_000_000_000_000_000_000, Int128(custody.largeFrom) * Int128(parameter(.instantOutflowPercent)) / 100)
    let regained = whole * Int128(state.timestamp - state.instantOutflow.time) / Int128(custody.delay)
    let free = min(whole, max(0, whole - state.instantOutflow.used) + regained)
    guard Int128(amount) < free else { return false }
    state.instantOutflow = (whole - free + Int128(amount), state.timestamp)
    return true
  }

  private func isWithin(_ limit: Amount, _ amount: Amount, _ before: Int128) -> Bool {
    before + Int128(amount) <= Int128(limit)
  }

  private func leftToday() -> Int128 {
    state.requests.values.filter { $0.authorised.map { $0 / Self.day } == state.timestamp / Self.day }
      .reduce(0) { $0 + $1.amount }
  }

  /// CUSTODY-6.
  mutating func authoriseWithdrawals() {
    guard let custody = inForce.custody else { return }
    let due = state.withdrawals.filter { number, pending in
      state.requests[number]?.authorised == nil && pending.from <= state.timestamp
    }
    for (number, pending) in due.sorted(by: { ($0.value.from, $0.key) < ($1.value.from, $1.key) }) {
      // CORRECT-4
      if state.payoutDebts[pending.account] != nil {
        try? closeWithdrawal(number, false)
        continue
      }
      var from = state.timestamp
      let isSmall = pending.amount < custody.largeFrom
      if isWithin(custody.networkDaily / (isSmall ? 1 : 2), pending.amount, leftToday()) {
        state.requests[number]?.authorised = state.timestamp
      } else {
        from = (state.timestamp / Self.day + 1) * Self.day
      }
      state.withdrawals[number]?.from = from
      state.withdrawals[number]?.until = from + custody.lifetime
    }
  }

  /// CUSTODY-9.
  mutating func postponeWithdrawals(past headerTime: Timestamp) {
    guard let custody = inForce.custody else { return }
    let time = min(headerTime, .max - 90 * Self.day - 1)
    for (number, pending) in state.withdrawals where state.requests[number]?.authorised == nil && pending.from <= time {
      state.withdrawals[number]?.from = time + 1
      state.withdrawals[number]?.until = time + 1 + custody.lifetime
    }
  }

  mutating func cancelWithdrawal(_ number: UInt64, _ account: AccountID) throws(Rejection) {
    guard let pending = state.withdrawals[number], pending.account == account else {
      throw Rejection(.unknownWithdrawal)
    }
    guard state.timestamp < pending.from else { throw Rejection(.notDue) }
    try closeWithdrawal(number, false)
  }

  // MARK: Listing by rules

  mutating func setListingRule(_ rule: ListingRule) throws(Rejection) {
    guard rule.underlying < inForce.underlyings.count, rule.isEmpty || rule.isAcceptable else {
      throw Rejection(.badTerms)
    }
    state.rules[rule.underlying] = rule.isEmpty ? nil : RuleInForce(rule: rule, hour: -1)
  }

  mutating func listByRules() {
    let now = marketTime(state.timestamp)
    var left = 256
    for (underlying, inForce) in state.rules.sorted(by: { $0.key < $1.key }) where inForce.hour < now / Self.hour {
      guard let index = state.feeds[Series(underlying: underlying)], state.timestamp - index.time <= 3 * Self.second,
        !isInDoubt(index)
      else { continue }
      var isDone = true
      for listing in wanted(inForce.rule, now, index.price) where state.instruments[listing.instrument] == nil {
        let listed = state.instruments.keys.count { Terms($0)?.underlying == underlying }
        if listed >= inForce.rule.limit { break }
        if left == 0 {
          isDone = false
          break
        }
        if (try? list(listing)) != nil { left -= 1 }
      }
      if isDone { state.rules[underlying]?.hour = now / Self.hour }
    }
  }

  private func wanted(_ rule: ListingRule, _ now: Timestamp, _ index: Price) -> [Listing] {
    let expiries = expiries(rule, now)
    var wanted: [Listing] = []
    if rule.futureLot > 0 {
      wanted += expiries.compactMap { expiry in
        InstrumentID(underlying: rule.underlying, kind: .future, expiry: expiry, strike: 0)
          .map { Listing(instrument: $0, tick: rule.futureTick, lot: rule.futureLot) }
      }
    }
    // 1, 2 and 5 times powers of ten up to a million dollars, in 1e-6.
    let round = (3...12).flatMap { power in [1, 2, 5].map { $0 * (0..<power).reduce(Int64(1)) { ten, _ in ten * 10 } } }
    let distance = round.last { Int128($0) * 1_000_000 <= Int128(index) * Int128(rule.step) } ?? 1_000
    let below = index - index % distance
    for place in 0..<Int64(rule.strikes) {
      for strike in [below - place * distance, below + (place + 1) * distance] {
        for kind in [InstrumentKind.call, .put] {
          for expiry in expiries where strike > 0 {
            guard let id = InstrumentID(underlying: rule.underlying, kind: kind, expiry: expiry, strike: strike) else {
              continue
            }
            wanted.append(Listing(instrument: id, tick: rule.tick, lot: rule.lot))
          }
        }
      }
    }
    return wanted
  }

  /// Each kind of expiry by itself, from the days of ten years.
  private func expiries(_ rule: ListingRule, _ now: Timestamp) -> [Timestamp] {
    let today = now / Self.day
    let times = (today..<today + 1_300).map { $0 * Self.day + Int64(rule.hour) * Self.hour }.filter { $0 > now }
    // 2 January 1970 was a Friday.
    let fridays = times.filter { ($0 / Self.day - 1) % 7 == 0 }
    func month(_ time: Timestamp) -> Int { CivilDate(daysSince1970: Int(time / Self.day)).month }
    let lasts = zip(fridays, fridays.dropFirst()).filter { month($0) != month($1) }.map(\.0)
    let quarters = lasts.filter { [3, 6, 9, 12].contains(month($0)) }
    let all = [(times, rule.days), (fridays, rule.weeks), (lasts, rule.months), (quarters, rule.quarters)]
    return Set(all.flatMap { $0.0.prefix(Int($0.1)) }).sorted()
  }

  // MARK: Comparison

  func custodyDifference(_ engine: ClearingHouse) -> String? {
    for source in 0..<UInt8(inForce.custody?.sources.count ?? 0) {
      let theirs = (1...lowestOpen(source) + 64).filter { engine.source(source).hasExecuted($0) }
      let mine = (state.executed[source] ?? []).sorted()
      if theirs != mine { return "deposits of source \(source): engine \(theirs), model \(mine)" }
    }
    var words: [AttestationKey: [Word]] = [:]
    engine.custody.tables.attestations.forEach { key, _, record in
      for entry in record.entries {
        words[key, default: []].append(Word(signer: entry.validator, attestation: entry.attestation, time: entry.time))
      }
    }
    if words != state.words { return "words: engine \(words), model \(state.words)" }
    let instant = engine.custody.tables.instantOutflow[SingletonKey()].map { (Int128($0.amount), $0.time) } ?? (0, 0)
    if instant != state.instantOutflow { return "instant outflow: engine \(instant), model \(state.instantOutflow)" }
    if let difference = waitingDepositDifference(engine) { return difference }
    var rules: [UInt8: RuleInForce] = [:]
    engine.trading.tables.listingRules.forEach { key, _, record in
      rules[key.underlying] = RuleInForce(rule: record.rule, hour: record.hour)
    }
    return rules == state.rules ? signerDifference(engine) : "listing rules: engine \(rules), model \(state.rules)"
  }
}
