// Finds the combo in which an order by legs is placed, and lists it if nobody has yet.

import APIModel
import ChainModel
public import ClearingModel
import Ledger
public import Platform
public import Primitives
import Sodium
import Verifier
import Wire

public struct ComboDirectory {
  /// The engine's table of `ComboRecord` by `InstrumentID`.
  private static let combosTable: TableID = TableID(20)

  private let api: NodeAPI
  private let terms: NetworkTerms
  private let key: any KeyHolder
  private let account: AccountID?
  private let timeout: Duration

  /// `key` signs the creation of a combo, for its main account or for `account`.
  public init(api: NodeAPI, terms: NetworkTerms, key: any KeyHolder, account: AccountID?, timeout: Duration) {
    self.api = api
    self.terms = terms
    self.key = key
    self.account = account
    self.timeout = timeout
  }

  /// The combo with the spread's listed legs. If there is none, a transaction of its own creates it. With a pinned group
  /// key the legs are proven, because a node that named another combo would have the order signed for other legs.
  public func combo(for spread: Spread) async throws(CommandFailure) -> InstrumentID {
    do throws(CommandFailure) {
      var found = try await find(spread.listedLegs)
      if found == nil {
        try await create(spread.listedLegs)
        found = try await find(spread.listedLegs)
      }
      guard let found else { throw CommandFailure(.failed, "the combo was created, but the node does not list it") }
      try await verify(found, has: spread.listedLegs)
      return found
    } catch {
      // Only the creation can have an unknown outcome, and it is safe to repeat.
      throw CommandFailure(
        error.code == .unknown ? .failed : error.code, "no order was sent: \(error.message)", hint: error.hint)
    }
  }

  /// The legs of all combos, on the node's word.
  public static func all(at api: NodeAPI, terms: NetworkTerms, timeout: Duration) async throws(CommandFailure)
    -> [InstrumentID: [ComboLeg]]
  {
    func instrument(_ name: String) -> InstrumentID? { InstrumentName.parse(name, underlyings: terms.underlyings) }
    var combos: [InstrumentID: [ComboLeg]] = [:]
    for combo in try await api.read(CombosDocument.self, at: RequestPath("combos"), timeout: timeout).combos {
      let legs = combo.legs.compactMap { leg in
        instrument(leg.instrument).map { ComboLeg(instrument: $0, ratio: leg.ratio) }
      }
      if let id = instrument(combo.name), id.isCombo, legs.count == combo.legs.count { combos[id] = legs }
    }
    return combos
  }

  private func find(_ legs: [ComboLeg]) async throws(CommandFailure) -> InstrumentID? {
    try await Self.all(at: api, terms: terms, timeout: timeout).first { $0.value == legs }?.key
  }

  private func create(_ legs: [ComboLeg]) async throws(CommandFailure) {
    let seconds = timeout.components.seconds
    let signed = try terms.sign(
      [.createCombo(legs)], with: key, account: account, lifetime: seconds * Duration64.second)
    let result = await api.submit(
      signed.bytes, hash: signed.hash, wait: .final, timeoutSeconds: seconds, isFirstAttempt: true)
    // Somebody else may have been faster.
    if let failure = result.failure, result.rejection != .alreadyListed { throw failure }
  }

  /// A combo's legs never change and its number is never used again, so the proof can be of any age.
  private func verify(_ combo: InstrumentID, has legs: [ComboLeg]) async throws(CommandFailure) {
    guard let groupKey = try await api.trustedPin(timeout: timeout)?.key else { return }
    let name = RecordName(Self.combosTable, combo)
    let records = try await api.provenRecords([name], under: groupKey, chain: terms.chain, timeout: timeout)
    guard records?[name]?.decode(ComboRecord.self)?.legs == legs else {
      throw CommandFailure(
        .failed, "the node does not prove that the combo which it names has these legs", hint: "use another node")
    }
  }
}
