// The names behind the keys in a change of the validators. The state names only those who have a role now, so the name of a
// validator that has left may be unknown.

public import Clearing
public import Governance
public import Primitives

public struct ValidatorNames: Sendable {
  private static let shortKeyDigits: Int = 8

  private var names: [PublicKey: String] = [:]

  /// Knows nobody. Texts made with it depend on nothing but the change, so every node makes the same ones.
  public init() {}

  /// Knows the members by their identity keys and voting keys, the standbys, and those whom recent changes name.
  /// `earlier` are validators that may have left, such as those of the genesis.
  public init(of clearing: borrowing ClearingHouse, earlier: [Validator] = []) {
    learn(clearing.validators + clearing.voters.validators + clearing.standbys.map(\.validator))
    let changes = clearing.changes.map(\.record.change) + clearing.changeOutcomes.reversed().map(\.change)
    learn(changes.compactMap(\.newcomer) + earlier)
    for change in changes { learnRotation(in: change) }
  }

  public subscript(key: PublicKey) -> String? { names[key] }

  /// The name, or the beginning of the key where none is known: "validator 1a2b3c4d".
  public func label(_ key: PublicKey) -> String { names[key] ?? "validator \(key.hex.prefix(Self.shortKeyDigits))" }

  /// These names as `change` uses them: its newcomer has the name that it proposes, whatever another change calls that key.
  public func within(_ change: ValidatorChange) -> ValidatorNames {
    var own = self
    if let newcomer = change.newcomer { own.names[newcomer.key] = newcomer.name }
    own.learnRotation(in: change)
    return own
  }

  /// A key keeps the first name that it gets.
  private mutating func learn(_ validators: [Validator]) {
    for validator in validators where names[validator.key] == nil { names[validator.key] = validator.name }
  }

  /// Both keys of a rotation have the same name, and only one of them is a member's.
  private mutating func learnRotation(in change: ValidatorChange) {
    guard let (former, next) = change.rotation, let name = names[former] ?? names[next] else { return }
    for key in [former, next] where names[key] == nil { names[key] = name }
  }
}
