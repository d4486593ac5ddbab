// What a command has to say beside a receipt that is no refusal.

import Platform

package struct ReceiptFacts {
  private struct Sentences: Encodable {
    let note: String?
    let legsInWords: String?
  }

  /// Shown to people, and a member of the JSON.
  package var note: String?
  /// Likewise: which legs an order in a combo buys and sells.
  package var legsInWords: String?
  /// A document whose members only the JSON gets.
  private let members: (any Encodable)?

  package init(note: String? = nil, legsInWords: String? = nil, members: (any Encodable)? = nil) {
    self.note = note
    self.legsInWords = legsInWords
    self.members = members
  }

  /// The text of the receipt's JSON with these facts in it.
  func render(in receipt: JSONValue) -> String {
    var all = receipt.object ?? [:]
    if let members { all.merge(JSONValue.members(of: members)) { $1 } }
    all.merge(JSONValue.members(of: Sentences(note: note, legsInWords: legsInWords))) { $1 }
    return JSONText.render(all)
  }
}
