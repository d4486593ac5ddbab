// A printed order or instrument, verified by its record.

import APIModel
import ClearingModel
import Consensus
import Platform
import Primitives

extension ProofVerifier {
  func verifyOrder(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records) = try records(of: document, "order")
    let (key, record): (OrderKey, OrderRecord) = try records.only(in: ClearingTable.orders, "order")
    return try report(
      .order, certified, records, document,
      expected: [
        "order": .object(try records.expectedOrder(key.id, record)), "account": .string(record.account.hex),
      ], reasons: ["order": Self.otherRecord])
  }

  func verifyInstrument(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records) = try records(of: document, "instrument")
    let (id, record): (InstrumentID, InstrumentRecord) = try records.only(in: ClearingTable.instruments, "instrument")
    guard let view = InstrumentView(id, record, underlyings: try records.underlyings()) else {
      throw ProofFault("the record does not describe a valid instrument")
    }
    var expected = JSONValue.members(of: InstrumentDocument(view))
    for name in ["markPrice", "index", "bestBid", "bestAsk", "auction"] { expected[name] = nil }
    // Rule 19: old prices close what the record has open, and no record says so.
    let closed = ["cancelOnly", "halted"].map { JSONValue.string($0) }
    switch record.state {
    case .open, .postOnly, .reduceOnly, .cancelOnly:
      if let printed = document["instrument"]?["state"], printed == expected["state"] || closed.contains(printed) {
        expected["state"] = nil
      }
    case .halted, .settling, .settled, .pending, .auction: break
    }
    return try report(
      .instrument, certified, records, document, expected: ["instrument": .object(expected)],
      reasons: [
        "instrument": "computed from prices and orders, which are other records",
        "instrument.state": "the record says \(record.state), but stale prices suspend an open instrument",
      ])
  }
}
