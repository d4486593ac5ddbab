// Which standby takes which seat (H8, HEAL-1, HEAL-2 of docs/spec/protocol/validators.md).
//
// For example, operators A to D have one seat each, and A and D have a ready standby. If D's node dies, D's standby takes the
// seat. A's never does, because two seats of four could halt the chain.

import Primitives

struct Healing {
  private let committee: Members
  /// The best first, by H8 and H10.
  private let ready: [StandbyRecord]

  init(of committee: Members, ready: [StandbyRecord]) {
    self.committee = committee
    self.ready = ready
  }

  /// The changes that would heal the set, the best first. `vacated` have left their seats empty, and `faulty` are members.
  func changes(vacated: [Validator], faulty: [Validator]) -> [ValidatorChange] {
    let additions = vacated.prefix(1).flatMap { candidates(for: $0).map(ValidatorChange.add) }
    guard committee.validators.count >= GovernanceLimits.minValidators else { return additions }
    return additions + faulty.flatMap { former in candidates(for: former).map { .replace(former.key, by: $0) } }
  }

  /// The standbys that may take the seat of `former`. One that has failed to join goes last, or it would keep the others out.
  private func candidates(for former: Validator) -> [Validator] {
    let present = SeatConcentration(of: committee.validators)
    let staying = SeatConcentration(of: committee.validators.filter { $0.key != former.key })
    var ranked: [(rank: [Int], standby: Validator)] = []
    for (place, record) in ready.enumerated() {
      let standby = record.validator
      guard present.allows(standby, inPlaceOf: former) || Mutant.has(.healingIgnoresOperators) else { continue }
      let shared = [
        staying.seats(sharing: \.operatorName, with: standby).count,
        staying.seats(sharing: \.network, with: standby).count, staying.seats(sharing: \.country, with: standby).count,
      ]
      ranked.append(([Int(record.failures)] + (Mutant.has(.healingIgnoresLikeness) ? [] : shared) + [place], standby))
    }
    return ranked.sorted { $0.rank.lexicographicallyPrecedes($1.rank) }.map(\.standby)
  }
}
