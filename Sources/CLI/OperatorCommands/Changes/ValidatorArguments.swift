// How a command line describes a validator: who joins, its next key, its address and its operator.

import APIModel
import ArgumentParser
import CommandKit
import Governance
import Platform
import Primitives

/// A node that is to join, as its joining line or as name, key and address.
struct NewcomerArguments: ParsableArguments {
  private static let nameBytes: ClosedRange<Int> = 1...64

  @Argument(help: "The joining line that `novation init` printed, or else a unique validator name.") var name: String
  @Argument(help: "After a name: its public identity key (64 hexadecimal digits).", transform: IDArgument.read)
  var publicKey: String?
  @Argument(help: "After a name: the address at which peers reach it, HOST:PORT.") var address: AddressArgument?
  @OptionGroup var about: OperatorOptions

  func validate() throws {
    if publicKey == nil, name.contains(where: ":@/".contains) {
      _ = try JoiningLine(name)
      return
    }
    guard address != nil else {
      throw ValidationError("Give the joining line that `novation init` printed, or a name, a key and an address.")
    }
    guard Self.nameBytes.contains(name.utf8.count) else {
      throw ValidationError("The name has \(name.utf8.count) bytes, but must have 1 to \(Self.nameBytes.upperBound).")
    }
  }

  func validator() throws -> Validator {
    guard let publicKey, let address = address?.value else {
      let line = try JoiningLine(name)
      return Validator(
        name: line.name, key: line.key, host: line.address.host, port: line.address.port, data: about.data())
    }
    return Validator(
      name: name, key: try PublicKey(argument: publicKey), host: address.host, port: address.port, data: about.data())
  }
}

/// Where the node is that has a validator's next identity key.
struct RotationOptions: ParsableArguments {
  @Option(help: "The new node's address, HOST:PORT. (default: that of the joining line, or else the present one)")
  var address: AddressArgument?
  @Flag(help: "The key is one that `novation validator rotate-key` has prepared on the validator's own node.")
  var inPlace: Bool = false

  /// - Parameter key: A joining line or a public key.
  func validate(key: String) throws {
    let isLine = JoiningLine.resembles(key)
    if isLine { _ = try JoiningLine(key) }
    if inPlace, isLine || address != nil { throw ValidationError("--in-place takes a key, and no address.") }
  }

  /// A rotation to a second node at the same address is the change that every protocol version knows.
  func change(of former: PublicKey, to publicKey: String, in roster: Roster) throws -> ValidatorChange {
    if inPlace { return try roster.rotationInPlace(of: former, to: PublicKey(argument: publicKey)) }
    let line = JoiningLine.resembles(publicKey) ? try JoiningLine(publicKey) : nil
    let key = try line?.key ?? PublicKey(argument: publicKey)
    guard let address = address?.value ?? line?.address, address != roster.member(former)?.validator.address else {
      return .replaceKey(former, by: key)
    }
    return .replaceKeyAndAddress(former, by: key, host: address.host, port: address.port)
  }
}

/// What an operator says of a validator.
struct OperatorOptions: ParsableArguments {
  @Option(name: .customLong("operator"), help: "Name of the validator's operator.") var operatorName: String?
  @Option(help: "Hosting network or data centre.") var network: String?
  @Option(help: "Country where the validator runs.") var country: String?
  @Option(help: "Software version that the validator runs.") var nodeVersion: String?

  func validate() throws {
    for text in [operatorName, network, country, nodeVersion] where (text?.utf8.count ?? 0) > OperatorData.bytesMax {
      throw ValidationError(
        """
        --operator, --network, --country and --node-version allow at most \(OperatorData.bytesMax) bytes each, \
        but one has \(text?.utf8.count ?? 0).
        """)
    }
  }

  /// What is not given stays as it is.
  func data(over present: ValidatorsDocument.Validator? = nil) -> OperatorData {
    OperatorData(
      operatorName: operatorName ?? present?.operatorName ?? "", network: network ?? present?.network ?? "",
      country: country ?? present?.country ?? "", version: nodeVersion ?? present?.version ?? "")
  }
}

/// A time of up to ten seconds.
struct LatencyArgument: ExpressibleByArgument {
  var value: Instant

  init?(argument: String) {
    guard let value = TimeSpan.parse(argument), (1...10 * Duration64.second).contains(value) else { return nil }
    self.value = value
  }
}

/// HOST:PORT of a validator.
struct AddressArgument: ExpressibleByArgument {
  var value: SocketAddressText

  init?(argument: String) {
    guard let value = SocketAddressText(argument), value.port > 0 else { return nil }
    self.value = value
  }
}
