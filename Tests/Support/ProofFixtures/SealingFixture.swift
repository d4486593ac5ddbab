// A certified state with or without sealing: its records byte by byte as docs/spec/cryptography/proofs.md has them, and its document.

import Ledger
package import Platform
package import Primitives
import Wire

extension ProofFixture {
  package static let sealingKey = PublicKey(words: (5, 6, 7, 8))

  /// With sealing: a fee of 0.25 USD, no record of the window, and a locked batch of three. Without: no record at all.
  package func sealingDocument(isEnabled: Bool = true, hasKey: Bool = true) -> JSONValue {
    func number(_ value: UInt64) -> [UInt8] { withUnsafeBytes(of: value.littleEndian) { Array($0) } }
    let key: [UInt8] = Self.sealingKey.bytes + number(4) + [2, 0, 4, 0]
    let lock: [UInt8] = [1] + number(5) + number(9) + Self.sealingKey.bytes
    let queue: [UInt8] = [3, 0, 0, 0, 1] + number(9) + lock
    let records: [(table: UInt8, key: [UInt8], value: [UInt8]?)] = [
      (71, [1], hasKey ? key : nil), (56, [20, 0], isEnabled ? number(1) + number(1) : nil), (56, [21, 0], nil),
      (56, [22, 0], isEnabled ? number(250_000) + number(1) : nil), (63, [0], isEnabled ? queue : nil),
    ]
    var tree = tree
    tree.update(
      records.filter { $0.value != nil }.map { RecordChange(table: TableID($0.table), key: $0.key, value: $0.value) })
    let proven = records.map { table, key, value -> JSONValue in
      [
        "table": .integer(Int64(table)), "key": .string(Hex.encode(key)),
        "value": value.map { .string(Hex.encode($0)) } ?? .null,
        "path": .string(Hex.encode(tree.proof(table: TableID(table), key: key).wireBytes)),
      ]
    }
    let isUsable = isEnabled && hasKey
    var members: [String: JSONValue] = [
      "enabled": .bool(isEnabled), "committee": 0, "windowMilliseconds": 20, "queued": 0, "locked": .bool(isEnabled),
      "height": 5, "stateRoot": .string(tree.root.hex), "consistency": "local",
      "proof": [
        "records": .array(proven), "stateRoot": .string(tree.root.hex), "certificate": certificate(root: tree.root),
      ],
    ]
    members["fee"] = .string(isEnabled ? "0.250000" : "0.010000")
    members["key"] = isUsable ? .string(Self.sealingKey.hex) : JSONValue.null
    members["reason"] = isUsable ? JSONValue.null : .string(isEnabled ? "generating" : "disabled")
    for (name, value) in ["generation": Int64(4), "threshold": 2, "holders": 4] {
      members[name] = isUsable ? .integer(value) : JSONValue.null
    }
    return .object(members)
  }
}
