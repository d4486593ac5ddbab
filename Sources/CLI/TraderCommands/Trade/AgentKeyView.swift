// The keys of `ssh-agent`, as `novation key list --agent` and `key show agent:NAME` print them.

import APIModel
import Client
import CommandKit
import Platform
import Primitives

enum AgentKeyView {
  private struct Document: Encodable {
    let name: String
    /// Null, as the next two, for a kind of key that cannot sign transactions.
    @Nullable var publicKey: String?
    @Nullable var account: String?
    @Nullable var address: String?
    /// Only in a list, as the next two.
    var comment: String?
    var fingerprint: String?
    var type: String?

    init(_ key: PublicKey?, name: String) {
      self.name = name
      publicKey = key?.hex
      account = key?.hex
      address = key.map { AccountID($0).address }
    }

    init(_ key: SSHKey, among all: [SSHKey]) {
      let isUnique = !key.comment.isEmpty && key.hasName(key.comment) && all.count { $0.comment == key.comment } == 1
      self.init(try? key.publicKey(), name: SSHAgent.prefix + (isUnique ? key.comment : key.fingerprint))
      comment = key.comment
      fingerprint = key.fingerprint
      type = key.algorithm
    }
  }

  static func list(json: Bool) throws {
    let keys = try SSHAgent.standard.keys()
    let documents = keys.map { Document($0, among: keys) }
    if json { return Terminal.output.line(JSONText.render(["keys": documents])) }
    var table = TextTable([.init("NAME"), .init("ADDRESS"), .init("FINGERPRINT", priority: .low)])
    for (key, document) in zip(keys, documents) {
      table.add([
        TextTable.Cell(printable(document.name)),
        document.address.map { TextTable.Cell($0) }
          ?? TextTable.Cell("cannot sign: \(printable(key.algorithm))", .yellow),
        TextTable.Cell(key.fingerprint),
      ])
    }
    Terminal.output.write(table.render(style: Terminal.output.style))
  }

  static func show(_ key: PublicKey, name: String, json: Bool) {
    let document = Document(key, name: name)
    if json { return Terminal.output.line(JSONText.render(document)) }
    var facts = Facts()
    facts.add("name", printable(name))
    facts.add("account", document.account)
    facts.add("address", document.address)
    Terminal.output.write(facts.render(style: Terminal.output.style))
  }
}
