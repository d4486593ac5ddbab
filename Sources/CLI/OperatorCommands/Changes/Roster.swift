// The validators and standbys of `/v1/validators` as values.

import APIModel
import CommandKit
import Governance
import Platform
import Primitives

struct Roster {
  struct Member {
    let validator: Validator
    let operatorKey: PublicKey?
    let attestationKey: PublicKey?
    /// The newest protocol version that its node runs, if that is known.
    let newestVersion: ProtocolVersion?
    /// How the asked node sees a validator: self, good, silent or disconnected. Empty for a standby.
    let health: String

    fileprivate init?(_ entry: some ListedValidator, seat: ValidatorsDocument.Validator?) {
      guard let key = PublicKey(hex: entry.publicKey) else { return nil }
      let address = SocketAddressText(entry.address) ?? SocketAddressText(host: entry.address, port: 0)
      let data = OperatorData(
        operatorName: entry.operatorName, network: entry.network, country: entry.country, version: seat?.version ?? "")
      validator = Validator(name: entry.name, key: key, host: address.host, port: address.port, data: data)
      operatorKey = entry.operatorKey.flatMap { PublicKey(hex: $0) }
      attestationKey = entry.attestationKey.flatMap { PublicKey(hex: $0) }
      newestVersion = seat?.protocolVersion
      health = seat?.health ?? ""
    }

    var name: String { printable(validator.name) }
  }

  let seated: [Member]
  let standbys: [Member]
  let quorum: Int
  let height: Height
  /// False for a network whose genesis has switched the group key off.
  let makesGroupKey: Bool

  init(_ document: ValidatorsDocument) {
    seated = document.validators.compactMap { Member($0, seat: $0) }
    standbys = document.standbys.compactMap { Member($0, seat: nil) }
    quorum = document.quorum
    height = document.height
    makesGroupKey = document.keys.epochBlocks != 0
  }

  var validators: [Validator] { seated.map(\.validator) }
  var all: [Member] { seated + standbys }

  /// The validator or standby with this identity key.
  func member(_ identity: PublicKey) -> Member? { all.first { $0.validator.key == identity } }
}

extension Validator {
  var address: SocketAddressText { SocketAddressText(host: host, port: port) }
}

extension [SafetyConcern] {
  /// Safe for a terminal.
  var reasons: [String] { map { printable($0.reason) } }
}
