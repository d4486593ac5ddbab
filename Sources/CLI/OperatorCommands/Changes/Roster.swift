// The validators and standbys of `/v1/validators` as values.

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
    let newestVersion: Int64?
    /// How the asked node sees a validator: self, good, silent or disconnected. Empty for a standby.
    let health: String

    fileprivate init?(_ entry: JSONValue) {
      guard let key = PublicKey(hex: entry.text("publicKey")) else { return nil }
      let address = SocketAddressText(entry.text("address")) ?? SocketAddressText(host: entry.text("address"), port: 0)
      let data = OperatorData(
        operatorName: entry.text("operatorName"), network: entry.text("network"), country: entry.text("country"),
        version: entry.text("version"))
      validator = Validator(name: entry.text("name"), key: key, host: address.host, port: address.port, data: data)
      operatorKey = PublicKey(hex: entry.text("operatorKey"))
      attestationKey = PublicKey(hex: entry.text("attestationKey"))
      newestVersion = entry["protocolVersion"]?.integer
      health = entry.text("health")
    }

    var name: String { printable(validator.name) }
  }

  let seated: [Member]
  let standbys: [Member]
  let quorum: Int
  let height: Height
  /// False for a network whose genesis has switched the group key off.
  let makesGroupKey: Bool

  init(_ document: JSONValue) {
    let validators = document["validators"]?.array ?? []
    seated = validators.compactMap(Member.init)
    standbys = (document["standbys"]?.array ?? []).compactMap(Member.init)
    quorum = Int(clamping: document["quorum"]?.integer ?? 1)
    height = document.height
    makesGroupKey = document["keys"]?["epochBlocks"]?.integer != 0
  }

  var validators: [Validator] { seated.map(\.validator) }
  var all: [Member] { seated + standbys }

  /// The validator or standby with this identity key.
  func member(_ identity: PublicKey) -> Member? { all.first { $0.validator.key == identity } }
}

extension Validator {
  var address: SocketAddressText { SocketAddressText(host: host, port: port) }
}

extension JSONValue {
  /// The block that an answer or a receipt is about; 0 if it names none.
  var height: Height { Height(clamping: self["height"]?.integer ?? 0) }

  /// The texts of one list of a `SafetyVerdict`: "obstacles" or "warnings".
  func reasons(_ list: String) -> [String] { (self[list]?.array ?? []).map { printable($0.text("reason")) } }
}
