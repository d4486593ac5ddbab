// The keys of `ssh-agent`, as `novation key list --agent` and `key show agent:NAME` print them.

import Client
import CommandKit
import Platform
import Primitives

enum AgentKeyView {
  static func list(json: Bool) throws {
    let keys = try SSHAgent.standard.keys()
    let documents = keys.map { document($0, among: keys) }
    if json { return Terminal.output.line(JSONText.render(["keys": .array(documents)] as JSONValue)) }
    var table = TextTable([.init("NAME"), .init("ADDRESS"), .init("FINGERPRINT", priority: .low)])
    for key in documents {
      let address = key["address"]?.string.map { TextTable.Cell($0) }
      table.add([
        TextTable.Cell(printable(key.text("name"))),
        address ?? TextTable.Cell("cannot sign: \(printable(key.text("type")))", .yellow),
        TextTable.Cell(key.text("fingerprint")),
      ])
    }
    Terminal.output.write(table.render(style: Terminal.output.style))
  }

  static func show(_ key: PublicKey, name: String, json: Bool) {
    let document = JSONValue.object(members(of: key, name: name))
    if json { return Terminal.output.line(JSONText.render(document)) }
    var facts = Facts()
    for field in ["name", "account", "address"] { facts.add(field, printable(document.text(field))) }
    Terminal.output.write(facts.render(style: Terminal.output.style))
  }

  private static func document(_ key: SSHKey, among all: [SSHKey]) -> JSONValue {
    let isUnique = !key.comment.isEmpty && key.hasName(key.comment) && all.count { $0.comment == key.comment } == 1
    var members = members(of: try? key.publicKey(), name: SSHAgent.prefix + (isUnique ? key.comment : key.fingerprint))
    members["comment"] = .string(key.comment)
    members["fingerprint"] = .string(key.fingerprint)
    members["type"] = .string(key.algorithm)
    return .object(members)
  }

  private static func members(of key: PublicKey?, name: String) -> [String: JSONValue] {
    let hex = key.map { JSONValue.string($0.hex) } ?? .null
    let address = key.map { JSONValue.string(AccountID($0).address) } ?? .null
    return ["name": .string(name), "publicKey": hex, "account": hex, "address": address]
  }
}
