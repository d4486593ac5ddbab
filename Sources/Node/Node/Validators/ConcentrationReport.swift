// What operators are told about the distribution of seats: who has too many, and which seat healing cannot fill for that
// reason (HEAL-2). It goes by what the validators have declared, so it cannot see an operator that hides.

public import APIModel
public import Clearing
public import Governance
import Primitives
public import ServiceKit

public struct ConcentrationReport: Sendable {
  private let members: [Validator]
  private let concentration: SeatConcentration
  /// Whether HEAL-2 decides who takes a seat. A set below four replaces nobody.
  private let restrictsStandbys: Bool
  /// The declared operators with more than f seats, under any protocol version.
  ///
  /// Below four validators f is 0, and every seat can halt the chain. Only an operator with several seats is listed there.
  public let concentratedOperators: [OperatorSeatsDocument]

  public init(of clearing: borrowing ClearingHouse) {
    members = clearing.validators
    concentration = SeatConcentration(of: members)
    restrictsStandbys = clearing.rules.healsWithoutConcentrating && members.count >= GovernanceLimits.minValidators
    concentratedOperators = concentration.excessive.filter { $0.validators.count > 1 }.map {
      OperatorSeatsDocument(operatorName: $0.operatorName, validators: $0.validators, canHaltChain: $0.canHaltChain)
    }
  }

  /// Why healing would give `standby` no seat of another operator; nil if it would.
  public func restriction(of standby: Validator) -> String? {
    let own = concentration.seats(sharing: \.operatorName, with: standby)
    // The answer is the same for every seat of another operator.
    guard restrictsStandbys, let other = members.first(where: { !own.contains($0) }),
      !concentration.allows(standby, inPlaceOf: other)
    else { return nil }
    return "It can take only a seat of its own operator, because \(standby.data.operatorName) would otherwise have "
      + "\(own.count + 1) of \(members.count) seats, and the set tolerates the failure of \(concentration.seatsTolerated)."
  }

  /// `clearing` is the state that the report was made of.
  public func warnings(in clearing: ClearingHouse) -> [String] {
    concentratedOperators.map(warning) + unhealedSeats(in: clearing)
  }

  private func warning(about holding: OperatorSeatsDocument) -> String {
    let danger = holding.canHaltChain ? "so it can halt the chain alone" : "which is more than may be faulty"
    return "operator \(holding.operatorName) has \(holding.validators.count) of \(members.count) seats "
      + "(\(holding.validators.joined(separator: ", "))), \(danger): spread the seats over more operators"
  }

  /// About the seats that are empty or have a faulty validator, and that HEAL-2 refuses to every ready standby.
  private func unhealedSeats(in clearing: ClearingHouse) -> [String] {
    let standbys = clearing.standbys
    let ready = standbys.filter { $0.readySince != nil }.map(\.validator)
    guard restrictsStandbys, !ready.isEmpty else { return [] }
    let leavers = clearing.changes.filter { $0.record.approvedAt != nil }.compactMap(\.record.change.leaver)
    let faulty = members.filter { !clearing.faults(of: $0.key).isEmpty && !leavers.contains($0.key) }
    let seats =
      faulty.map { (former: $0, problem: "\($0.name) is faulty, and is not replaced") }
      + standbys.filter(\.leavesSeat).map {
        (former: $0.validator, problem: "the seat of \($0.validator.name) stays empty")
      }
    return seats.filter { seat in !ready.contains { concentration.allows($0, inPlaceOf: seat.former) } }.map {
      "\($0.problem): every ready standby (\(ready.map(\.name).joined(separator: ", "))) would give its operator too many "
        + "seats; nominate a standby of another operator"
    }
  }

  public func render(into text: inout PrometheusText) {
    text.add(
      .gauge("novation_concentrated_operators", "Declared operators with several seats, and more than f."),
      Double(concentratedOperators.count))
  }
}
