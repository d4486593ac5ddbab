// Writes a page of events without `JSONEncoder`, which builds a tree for each of its thousands of documents and sorts their keys.
// The bytes equal those of the `Codable` documents, which remain the definition; `EventPageTests` compares the two.

import APIModel

extension EventsDocument {
  /// Compact, with sorted keys.
  package func json() -> [UInt8] {
    var json = JSONBuffer()
    json.open("{")
    json.member("consistency", text: consistency)
    json.key("events")
    json.open("[")
    for event in events { json.append(event) }
    json.close("]")
    json.member("first", number: first)
    json.member("from", number: from)
    json.member("head", number: head)
    json.key("next")
    json.number(next)
    json.member("stateRoot", text: stateRoot)
    json.member("to", number: to)
    json.close("}")
    return Array(json.bytes)
  }
}

/// Each `member` is left out if it has no value.
extension JSONBuffer {
  fileprivate mutating func append(_ event: EventDocument) {
    self.open("{")
    member("account", text: event.account)
    member("amount", text: event.amount)
    member("counterparty", text: event.counterparty)
    member("detail", text: event.detail)
    member("fee", text: event.fee)
    member("height", number: event.height)
    member("instrument", text: event.instrument)
    member("interchain", document: event.interchain)
    member("makerFee", text: event.makerFee)
    member("makerOrder", text: event.makerOrder)
    member("marketChange", document: event.marketChange)
    member("measure", document: event.measure)
    member("order", text: event.order)
    member("outageAddOn", document: event.outageAddOn)
    member("price", text: event.price)
    member("privateBook", document: event.privateBook)
    member("quantity", text: event.quantity)
    member("role", text: event.role)
    member("seal", document: event.seal)
    member("sequence", number: event.sequence)
    member("time", text: event.time)
    member("trade", number: event.trade)
    member("type", text: event.type)
    member("validatorChange", document: event.validatorChange)
    self.close("}")
  }

  fileprivate mutating func member(_ name: StaticString, text: String?) {
    guard let text else { return }
    key(name)
    string(text)
  }

  fileprivate mutating func member(_ name: StaticString, number value: UInt64?) {
    guard let value else { return }
    key(name)
    number(value)
  }

  private mutating func member<Document: Encodable>(_ name: StaticString, document: Document?) {
    guard let document else { return }
    key(name)
    encode(document)
  }
}
