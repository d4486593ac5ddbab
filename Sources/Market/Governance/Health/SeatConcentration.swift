// How many seats of a set share an operator, a network or a country, by what the validators have declared (HEAL-1, HEAL-2 of
// docs/spec/protocol/validators.md).

/// A value that is not declared is shared with nobody. Declarations that differ only in ASCII case and in spaces are the same.
public struct SeatConcentration: Sendable {
  /// The seats of one declared operator.
  public struct Holding: Hashable, Sendable {
    /// As its first validator spells it.
    public let operatorName: String
    /// The names of its validators, in committee order.
    public let validators: [String]
    /// Whether the other validators are fewer than a quorum.
    public let canHaltChain: Bool
  }

  private let members: Members

  public init(of validators: [Validator]) { members = Members(validators) }

  /// f: the most seats that one operator can have while the network survives its failure or its dishonesty.
  public var seatsTolerated: Int { members.f }

  /// The operators that have more seats than are tolerated, in committee order.
  public var excessive: [Holding] {
    members.validators.compactMap { validator in
      let own = seats(sharing: \.operatorName, with: validator)
      guard own.count > seatsTolerated, own.first == validator else { return nil }
      return Holding(
        operatorName: validator.data.operatorName, validators: own.map(\.name),
        canHaltChain: members.validators.count - own.count < members.quorum)
    }
  }

  /// The validators of the set that declare the same value as `validator`, which need not be a member itself.
  public func seats(sharing value: (OperatorData) -> String, with validator: Validator) -> [Validator] {
    let wanted = Self.comparable(value(validator.data))
    return wanted.isEmpty ? [] : members.validators.filter { Self.comparable(value($0.data)) == wanted }
  }

  /// HEAL-2: whether a rule may give `standby` the seat of `former`, which is either a member or has left its seat empty.
  ///
  /// An operator that has too many seats already may keep one of its own, so a network of one operator still heals.
  public func allows(_ standby: Validator, inPlaceOf former: Validator) -> Bool {
    let after = SeatConcentration(of: members.validators.filter { $0.key != former.key } + [standby])
    if after.seats(sharing: \.operatorName, with: standby).count <= after.seatsTolerated { return true }
    let isOwnSeat = Self.comparable(former.data.operatorName) == Self.comparable(standby.data.operatorName)
    return isOwnSeat && seats(sharing: \.operatorName, with: standby).count > seatsTolerated
  }

  /// Compares bytes, because the comparison of strings follows Unicode tables that differ between builds.
  private static func comparable(_ text: String) -> [UInt8] {
    let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
    return text.utf8.filter { $0 != UInt8(ascii: " ") }.map { capitals.contains($0) ? $0 | 0x20 : $0 }
  }
}
