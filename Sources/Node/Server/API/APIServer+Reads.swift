// Reads of the clearing state. Each runs on the loop that carries the replica, on final state unless it asks for more.

import APIModel
import Clearing
import Consensus
import Execution
import Hummingbird
import Ledger
import NIOCore
import Node
import Platform
import Primitives
import Replica

extension Replica {
  /// The state that a read sees now, once it has waited as its consistency requires.
  func point(_ consistency: ReadConsistency) -> StatePoint {
    let (height, root): (Height, Digest) = consistency == .speculative ? executedTip : (finalHeight, finalRoot)
    return StatePoint(height: height, root: root, consistency: consistency)
  }
}

extension APIServer {
  /// Runs `body` on the state that the request's consistency allows; 503 where no quorum answers.
  func read<R: Sendable>(
    _ options: ReadOptions, _ body: @escaping @Sendable (inout Replica, ReadPoint) throws -> R
  ) async throws -> R {
    let run: @Sendable (inout Replica) throws -> R = { replica in
      let point: StatePoint = replica.point(options.consistency)
      guard point.height >= options.atLeast else { throw Self.tooOld(point.height, options.atLeast) }
      return try body(&replica, ReadPoint(point))
    }
    switch options.consistency {
    case .linearizable: return try await host.readLinearizable(timeout: options.timeout, run)
    case .local: return try await host.readLocal(run)
    case .causal:
      try await reach(options.atLeast, within: options.timeout)
      return try await host.readLocal(run)
    case .speculative: return try await host.readSpeculative(run)
    }
  }

  /// Waits until this node's final state is as new as what the client has seen elsewhere.
  private func reach(_ height: Height, within timeout: Int64) async throws {
    guard height > 0, !(await host.waitFinal(height, timeout: timeout)) else { return }
    let reached = try await host.readSpeculative { $0.finalHeight }
    guard reached >= height else { throw Self.tooOld(reached, height) }
  }

  static func tooOld(_ height: Height, _ wanted: Height) -> APIError {
    APIError(
      .serviceUnavailable, "tooOld", "this node is at height \(height), below \(wanted)",
      hint: "Retry in a moment, or use another node.")
  }

  func account(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let id: AccountID = try context.accountID()
    let only = try request.uri.queryParameters["instrument"].map { try instrumentID(String($0)) }
    let filter: InstrumentFilter = try InstrumentFilter(request, underlyings: underlyings)
    let find: @Sendable (inout Replica) throws -> AccountView = { replica in
      guard var view = replica.account(id, withLimits: true) else { throw APIError.noAccount(id, in: replica.clearing) }
      view.keep { (only == nil || $0 == only) && filter.matches($0, state: replica.clearing.instrument($0)?.state) }
      return view
    }
    let options = try ReadOptions(request)
    if options.wantsProof {
      return try await answer(
        options,
        { replica, point in
          AccountDocument(try find(&replica), at: point, underlyings: replica.clearing.terms.underlyings)
        },
        proofs: { replica in RecordProofs.account(try find(&replica), in: &replica) })
    }
    let (found, fills) = try await read(options) { [history] replica, point in
      let view = try find(&replica)
      let fills = TotalFills(of: view.orders, at: point.height, in: &replica, history: history)
      return (AccountDocument(view, at: point, underlyings: replica.clearing.terms.underlyings), fills)
    }
    var document = found
    document.orders = try await fills.added(to: found.orders)
    return APIResponse.json(document)
  }

  func instruments(_ request: Request) async throws -> Response {
    let filter: InstrumentFilter = try InstrumentFilter(request, underlyings: underlyings)
    let options = try ReadOptions(request)
    let (all, point): ([InstrumentView], ReadPoint) = try await read(options) { [catalog] replica, point in
      let root = replica.point(options.consistency).root
      return (catalog.views(of: replica.clearing, root: root), point)
    }
    return APIResponse.response(catalog.reply(all, at: point, filter: filter))
  }

  func fundingRates(_ request: Request) async throws -> Response {
    let terms = underlyings
    return APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        let rates = replica.clearing.fundings().map {
          FundingRateDocument($0, index: replica.clearing.instrument($0.instrument)?.index, underlyings: terms)
        }
        return FundingRatesDocument(
          perpetuals: rates, height: point.height, stateRoot: point.stateRoot, consistency: point.consistency)
      })
  }

  func combos(_ request: Request) async throws -> Response {
    let terms = underlyings
    return APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        CombosDocument(
          combos: replica.clearing.combos().map { ComboDocument($0, underlyings: terms) }, height: point.height,
          stateRoot: point.stateRoot, consistency: point.consistency)
      })
  }

  func instrument(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let id = try instrumentID(context)
    let options = try ReadOptions(request)
    if id.isCombo, options.wantsProof {
      throw APIError.malformed("a combo's answer has no proof", hint: "Ask without a proof, or for one of its legs.")
    }
    return try await answer(
      options,
      { replica, point in
        guard let instrument = self.document(of: id, in: replica.clearing) else { throw self.unlisted(id, in: replica) }
        return InstrumentReadDocument(
          instrument: instrument, height: point.height, stateRoot: point.stateRoot, consistency: point.consistency)
      }, proofs: { replica in RecordProofs.instrument(id, in: replica) })
  }

  private func document(of id: InstrumentID, in clearing: borrowing ClearingHouse) -> InstrumentDocument? {
    guard let combo = clearing.combo(id) else { return clearing.instrument(id).map { InstrumentDocument($0) } }
    var legs: [InstrumentView] = []
    for leg in combo.legs {
      if let view = clearing.instrument(leg.instrument) { legs.append(view) }
    }
    return InstrumentDocument(combo, legs: legs, book: clearing.tradableBook(id, depth: 1), underlyings: underlyings)
  }

  func book(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let (view, point) = try await bookView(request, context, depth: 20, withImplied: true)
    return APIResponse.json(BookDocument(view, name: name(view.instrument), at: point))
  }

  /// OB1: order by order, all of them unless a depth is given.
  func bookOrders(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let (view, point) = try await bookView(request, context, depth: .max, withImplied: false)
    let book = OrderBookDocument(view, name: name(view.instrument))
    return APIResponse.json(
      OrderBookReadDocument(
        instrument: book.instrument, bids: book.bids, asks: book.asks, height: point.height,
        stateRoot: point.stateRoot, consistency: point.consistency))
  }

  /// Texts are made of it by the caller, who does not stand in the node's way.
  private func bookView(
    _ request: Request, _ context: BasicRequestContext, depth: Int, withImplied: Bool
  ) async throws -> (BookView, ReadPoint) {
    let id = try instrumentID(context)
    var depth = depth
    if let text = request.uri.queryParameters["depth"] {
      guard let value = Int(text), (1...1000).contains(value) else {
        throw APIError.malformed("depth \"\(text.prefix(40))\" is out of range", hint: "Use 1 to 1000.")
      }
      depth = value
    }
    return try await read(try ReadOptions(request)) { [depth] replica, point in
      let view = withImplied ? replica.clearing.tradableBook(id, depth: depth) : replica.clearing.book(id, depth: depth)
      guard let view else { throw self.unlisted(id, in: replica) }
      return (view, point)
    }
  }

  func order(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let id: OrderID = try context.orderID()
    let (terms, options) = (underlyings, try ReadOptions(request))
    let find: @Sendable (inout Replica, ReadPoint) throws -> (view: OrderView, document: OrderReadDocument) = {
      replica, point in
      guard let view = replica.clearing.order(id) else { throw APIError.noOrder(id) }
      let document = OrderReadDocument(
        order: OrderDocument(view, underlyings: terms), account: view.account.hex, height: point.height,
        stateRoot: point.stateRoot, consistency: point.consistency)
      return (view, document)
    }
    if options.wantsProof {
      return try await answer(options, { try find(&$0, $1).document }, proofs: { RecordProofs.order(id, in: $0) })
    }
    let (found, fills) = try await read(options) { [history] replica, point in
      let (view, document) = try find(&replica, point)
      return (document, TotalFills(of: [view], at: point.height, in: &replica, history: history))
    }
    var document = found
    document.order = try await fills.added(to: [found.order])[0]
    return APIResponse.json(document)
  }

  func oracle(_ request: Request) async throws -> Response {
    APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        OracleDocument(replica.clearing.oracle(), at: point)
      })
  }

  /// As the network writes it, whatever capitals the request had.
  private func name(_ id: InstrumentID) -> String {
    InstrumentName.format(id, underlyings: underlyings)
  }

  func instrumentID(_ context: BasicRequestContext) throws -> InstrumentID { try instrumentID(context.text("name")) }

  private func instrumentID(_ name: String) throws -> InstrumentID {
    do {
      return try InstrumentName.resolve(name, underlyings: underlyings)
    } catch {
      throw APIError.notFound("there is no instrument \"\(error.text)\": it \(error.reason)")
    }
  }

  /// Suggests the listed instrument of the same kind that has the nearest expiry, and of those the nearest strike.
  func unlisted(_ id: InstrumentID, in replica: borrowing Replica) -> APIError {
    func distance(_ other: InstrumentID) -> (Int64, Int64) {
      (abs(other.expiry - id.expiry), abs(other.strike - id.strike))
    }
    let similar: [InstrumentID] =
      id.isCombo
      ? []
      : replica.clearing.instruments()
        .filter { $0.id.underlying == id.underlying && $0.kind == id.kind && $0.state != .settled }.map(\.id)
    guard let nearest: InstrumentID = similar.min(by: { distance($0) < distance($1) }) else {
      return .notFound("there is no instrument \(name(id))")
    }
    let past: String =
      id.expiry > replica.clearing.oracle().marketTime
      ? "" : " For a past expiry, see `novation query settlement \(name(id))` or /v1/settlements."
    return .notFound("there is no instrument \(name(id))", hint: "The nearest listed one is \(name(nearest)).\(past)")
  }
}
