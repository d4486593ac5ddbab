// Finding a validator or a standby in `/v1/validators`.

import APIModel
import Platform

/// What the entries of validators and of standbys have in common.
protocol ListedValidator {
  var name: String { get }
  var publicKey: String { get }
  var address: String { get }
  var operatorName: String { get }
  var network: String { get }
  var country: String { get }
  var operatorKey: String? { get }
  var attestationKey: String? { get }
}

extension ValidatorsDocument.Standby: ListedValidator {}

extension ValidatorsDocument.Validator: ListedValidator {
  /// Whether `choice` is its name, its index or its public key.
  func isNamed(_ choice: String) -> Bool { [name, String(index), publicKey].contains(choice) }
}

extension ValidatorsDocument {
  var withStandbys: [any ListedValidator] { validators + standbys }

  /// The first validator with this name, index or public key.
  func validator(named choice: String) throws(CommandFailure) -> Validator {
    if let found = validators.first(where: { $0.isNamed(choice) }) { return found }
    let names = validators.map(\.name).joined(separator: ", ")
    throw CommandFailure(
      .failed, "unknown validator \"\(printable(choice))\"", hint: "choose one of \(printable(names))")
  }
}
