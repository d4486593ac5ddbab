// Withdrawals that wait: their authorisation when the delay is over, and everything that moves that time.
//
// The payer compares a record's time with the time in a block's header, and asks the engine nothing. So no block may leave a
// withdrawal waiting whose time its header has reached (CUSTODY-9).

import Ledger
public import MarketState
public import Primitives

extension Custody {
  /// At the beginning of a block, authorises the withdrawals whose time has come, the earliest first. Large ones get half of the
  /// network's daily limit. The first that a day cannot take is the first of the next day (CUSTODY-6).
  public mutating func authoriseWithdrawals(in market: inout MarketState) {
    guard let terms = market.terms.custody else { return }
    let now = market.now
    for (number, var record) in takeWaitingWithdrawals(until: now) {
      // A debtor's withdrawal is never authorised. It returns to the account, where it can pay the debt (RESUME-10).
      if Self.isWithheld(record, in: market) {
        // It was never authorised, so it must not leave the network's daily total as if it had counted there.
        record.payableFrom = .max
        close(number, record, paid: false, in: &market)
        continue
      }
      let networkTotal = outflow(of: Self.networkID).amount(on: Self.day(of: now)) + record.amount
      if networkTotal <= Self.networkLimit(forWaiting: record.amount, under: terms, in: market) {
        record.schedule(from: now, under: terms)
        countAuthorised(record.amount, at: now)
      } else {
        let nextMidnight = (now / Duration64.day + 1) * Duration64.day
        record.schedule(from: nextMidnight, under: terms)
        waitingWithdrawals.insert(number, at: nextMidnight)
      }
      tables.withdrawals.put(record, for: WithdrawalKey(number))
    }
  }

  /// How far a withdrawal that has waited may raise the network's total of the day. A small amount keeps its access to the
  /// half that large ones cannot take (OUTFLOW-1).
  private static func networkLimit(forWaiting amount: Amount, under terms: CustodyTerms, in market: MarketState)
    -> Amount
  {
    guard market.era.rules.delaysWithdrawalsAcrossAccounts else { return terms.networkDaily / 2 }
    return amount < terms.largeFrom ? terms.networkDaily : terms.networkDaily / 2
  }

  /// The last step of every block. While a block waits for a sealed batch, the header's time is ahead of the engine's (SEAL-8).
  /// What has fallen due between the two moves just past the header's time, so that the next ordinary block decides on it
  /// before any transaction (CUSTODY-9).
  public mutating func postponeWithdrawals(past headerTime: Timestamp, in market: MarketState) {
    guard market.era.rules.withdrawalsFollowHeaderTime, !Mutant.has(.withdrawalIgnoresHeaderTime) else { return }
    guard headerTime > market.now, let terms = market.terms.custody else { return }
    // The cap leaves room for the longest payment period, whatever the header says.
    let reached = min(headerTime, .max - CustodyTerms.maxSpan - 1)
    for (number, var record) in takeWaitingWithdrawals(until: reached) {
      invariant(!record.isAuthorised(at: market.now), "an authorised withdrawal was still queued")
      record.schedule(from: reached + 1, under: terms)
      tables.withdrawals.put(record, for: WithdrawalKey(number))
      waitingWithdrawals.insert(number, at: record.payableFrom)
    }
  }

  /// Nobody can cancel a withdrawal during an outage, so that time counts neither towards a delay nor towards refilling the
  /// instant allowance. The same holds for deposits (PERIOD-3).
  public mutating func prolongPeriods(by outage: Timestamp, in market: MarketState) {
    prolongDelays(by: outage, in: market)
    tables.instantOutflow.update(SingletonKey()) { $0.pause(for: outage) }
    tables.delays.prolong(by: outage)
  }

  private mutating func prolongDelays(by outage: Timestamp, in market: MarketState) {
    // A short stall moves none, because rewriting 100,000 records could cause the next one.
    guard outage > Limits.cancelOnlyAfter, let terms = market.terms.custody else { return }
    // A waiting block may have moved them through the outage already (CUSTODY-9), so none gets more than a whole delay.
    let latest = market.now + terms.delay
    for (number, var record) in takeWaitingWithdrawals(until: latest - 1) {
      // One that was deferred to a midnight has served its delay.
      let isDeferred = record.payableFrom % Duration64.day == 0 && record.payableFrom - terms.delay > record.requested
      if !isDeferred {
        let prolonged = min(record.payableFrom.saturatingAdding(outage), latest)
        record.schedule(from: prolonged, under: terms)
        tables.withdrawals.put(record, for: WithdrawalKey(number))
      }
      waitingWithdrawals.insert(number, at: record.payableFrom)
    }
  }

  /// At the end of a payout hold, gives a held withdrawal the delay that it had left (RESUME-6).
  mutating func release(_ number: UInt64, _ held: WithdrawalRecord, in market: MarketState) {
    var record = held
    let delayLeft = held.payableFrom - WithdrawalRecord.heldFrom
    record.payableFrom = market.now + delayLeft
    if let terms = market.terms.custody {
      record.payableUntil = record.payableFrom + terms.lifetime
      if record.isAuthorised(at: market.now) {
        // It has passed the limits before, but counts today like every authorisation.
        countAuthorised(record.amount, at: market.now)
      } else {
        waitingWithdrawals.insert(number, at: record.payableFrom)
        tables.attestations.remove(Attestation.payment(withdrawal: number, paid: true).key)
      }
    }
    tables.withdrawals.put(record, for: WithdrawalKey(number))
  }

  /// Removes the withdrawals that are due by `time` from the queue. All entries are compared with their records before any
  /// record changes, or an entry that was rolled back could match a withdrawal a second time.
  private mutating func takeWaitingWithdrawals(until time: Timestamp) -> [(UInt64, WithdrawalRecord)] {
    var due: [(UInt64, WithdrawalRecord)] = []
    for (from, number) in waitingWithdrawals.take(until: time) {
      if let record = withdrawal(number), record.payableFrom == from { due.append((number, record)) }
    }
    return due
  }
}

extension WithdrawalRecord {
  /// Sets the start of its payment period, and the end with it.
  fileprivate mutating func schedule(from start: Timestamp, under terms: CustodyTerms) {
    payableFrom = start
    payableUntil = start + terms.lifetime
  }
}
