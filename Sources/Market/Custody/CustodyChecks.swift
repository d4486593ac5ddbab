// Custody's invariants, counted again from the tables. These checks read every record, and are meant for tests and audits.

import Ledger
public import MarketState
import Primitives

extension Custody {
  /// Exactly what the open withdrawals request is set aside (INV-17).
  public func checkWithdrawals(in market: MarketState) -> [Violation] {
    var requested: Int128 = 0
    tables.withdrawals.forEach { _, _, record in requested += Int128(record.amount) }
    let setAside = Int128(market.portfolios.cash(.withdrawals))
    if setAside == requested { return [] }
    return [Violation(invariant: 17, detail: "\(setAside) set aside for requests of \(requested)")]
  }

  /// The sources, the waiting attestations and the counts of withdrawals agree with the rest of the state (INV-25).
  public func checkCustody(in market: MarketState) -> [Violation] {
    checkSources(in: market) + checkAttestations() + checkOutflows(in: market)
  }

  /// No source has received or paid more than the house has booked, and each one's lowest open number is really open.
  private func checkSources(in market: MarketState) -> [Violation] {
    var found: [Violation] = []
    var received: Int128 = 0
    var paid: Int128 = 0
    tables.sources.forEach { key, _, record in
      received += Int128(record.received)
      paid += Int128(record.paid)
      if record.executed & 1 != 0 { found.append(Violation(invariant: 25, detail: "source \(key.id) is behind")) }
    }
    if received > Int128(market.totals.deposits) || paid > Int128(market.totals.withdrawals) {
      found.append(Violation(invariant: 25, detail: "sources had \(received) and paid \(paid), more than was booked"))
    }
    return found
  }

  /// No attestation waits for something that has been executed.
  private func checkAttestations() -> [Violation] {
    var found: [Violation] = []
    tables.attestations.forEach { key, _, record in
      let mayWait = isOpen(key) || record.entries.allSatisfy { isCorrection($0.attestation) }
      if !mayWait || record.entries.isEmpty {
        found.append(Violation(invariant: 25, detail: "\(key.place)/\(key.number) waits and was executed"))
      }
    }
    return found
  }

  private func isOpen(_ key: AttestationKey) -> Bool {
    if key.place == AttestationKey.withdrawals { return tables.withdrawals.contains(WithdrawalKey(key.number)) }
    return !source(key.place).hasExecuted(key.number)
  }

  /// Whether it is for a reversal, or for the credit that follows one. Attestations of a reversal stay even if the account
  /// signs before they reach a quorum (CUSTODY-11).
  private func isCorrection(_ attestation: Attestation) -> Bool {
    guard let booking = attestation.booking else { return false }
    return booking.amount < 0 || tables.reversals.permits(booking)
  }

  /// Each owner, and the network, has as many open withdrawals as are counted for it.
  private func checkOutflows(in market: MarketState) -> [Violation] {
    var open: [AccountID: UInt32] = [:]
    tables.withdrawals.forEach { _, _, record in
      open[market.ownerID(of: record.account), default: 0] += 1
      open[Self.networkID, default: 0] += 1
    }
    var found: [Violation] = []
    tables.outflows.forEach { key, _, record in
      let counted = open.removeValue(forKey: key.id) ?? 0
      if counted != record.open || record.amount < 0 {
        found.append(Violation(invariant: 25, detail: "\(key.id) has \(counted) withdrawals, not \(record.open)"))
      }
    }
    for id in open.keys { found.append(Violation(invariant: 25, detail: "withdrawals of \(id) are not counted")) }
    return found
  }
}
