// Reads of what is past: blocks, transactions and certificates, from the ledger on disk.

import APIModel
import Clearing
import Consensus
import Execution
import Hummingbird
import Ledger
import Node
import Platform
import Primitives
import Replica
import Storage
import Threshold
import Wire

extension APIServer {
  private var storedHeight: Height { (try? host.store.head())?.height ?? 0 }

  /// ANSWER-4: the ledger with the final blocks that it lacks. They wait for a quorum's votes on their state, which after a halt
  /// never come.
  func finalLedger() async throws -> LedgerView {
    LedgerView(host.store, adding: try await host.readSpeculative { $0.unstoredBlocks })
  }

  /// `finalLedger`, once it has what a read of this consistency has to see; nil if the ledger itself `holds` what is wanted.
  private func reachFinalLedger(_ options: ReadOptions, holds: (any LedgerStore) throws -> Bool) async throws
    -> LedgerView?
  {
    if try holds(host.store) {
      try await reachLedger(options, isFound: true)
      return nil
    }
    // Asked first: a block that is recovered after the look would be missed.
    let isRecovering = try await host.readSpeculative { $0.isRecoveringBlocks }
    let view = try await finalLedger()
    if try holds(view), try view.head()?.height ?? 0 >= options.atLeast {
      await host.flushLedger()
      return view
    }
    try await reachLedger(options)
    guard try !isRecovering || holds(view) else {
      throw APIError(
        .serviceUnavailable, "tooOld", "this node has not yet executed the blocks that were final before it started",
        hint: "Retry in a moment, or use another node.")
    }
    return view
  }

  /// Waits until the ledger has everything that a read of this consistency has to see. What is past does not change, so what
  /// is found there already may be told at once; that something is not there may not.
  private func reachLedger(_ options: ReadOptions, isFound: Bool = false) async throws {
    if isFound, options.atLeast == 0 { return }
    let final = try await read(options) { $1.height }
    let wanted = options.consistency == .local ? options.atLeast : final
    let deadline = Clock.monotonic + Self.readTimeout
    if storedHeight < final || !isFound { await host.flushLedger() }
    while storedHeight < wanted {
      guard Clock.monotonic < deadline else { throw Self.tooOld(storedHeight, wanted) }
      try await Task.sleep(for: .milliseconds(2))
      await host.flushLedger()
    }
  }

  private func options(_ request: Request) throws -> ReadOptions {
    var options = try ReadOptions(request)
    // Nothing is stored that may be undone.
    if options.consistency == .speculative { options.consistency = .local }
    return options
  }

  private func missing(_ what: String) -> APIError {
    let first = (try? host.store.firstHeight()) ?? 0
    return .notFound(
      "\(what) is not in this node's ledger, which has blocks \(first) to \(storedHeight)",
      hint: "For older blocks, use a node with full history. Newer blocks are not final yet.")
  }

  func block(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let options = try options(request)
    let height = try await height(context, options)
    let base = info.genesis.base
    if height == base {
      guard !options.wantsProof else {
        throw APIError.malformed("the first block has no proof", hint: "Its hash is the chain ID; omit proof.")
      }
      return APIResponse.json(genesisBlock(base))
    }
    if height < base {
      throw APIError.notFound("block \(height) belongs to the predecessor chain; this chain starts at height \(base)")
    }
    let view = try await reachFinalLedger(options) { try height <= $0.head()?.height ?? 0 }
    let ledger: any LedgerStore = view ?? host.store
    guard let stored = try ledger.block(at: height) else { throw missing("block \(height)") }
    guard let proposal = try? WireReader.decode(Proposal.self, from: stored.proposal) else {
      throw StoreError(.damaged, "Block \(height) in the ledger is damaged.", advice: "Run `novation doctor`.")
    }
    var document = BlockDocument(
      height: stored.height, hash: stored.hash.hex, parent: proposal.header.parentHash.hex,
      stateRoot: stored.stateRoot.hex, timestamp: ISO8601.format(stored.timestamp), view: proposal.header.view,
      leader: Int(proposal.header.leader), leaderBy: LeaderChoice(isElected: proposal.header.isCandidate),
      transactions: stored.transactions.map(\.hex),
      consistency: options.consistency.rawValue)
    if options.wantsProof {
      var proof = try await offLoop { try await blockProof(height) }
      proof.certificate = try await withSuccessions(proof.certificate)
      document.proof = proof
    }
    return APIResponse.json(document)
  }

  private func genesisBlock(_ height: Height) -> BlockDocument {
    let root = (try? host.store.block(at: height))?.flatMap { $0.stateRoot.hex } ?? ""
    return BlockDocument(
      height: height, hash: info.genesis.chain.hex, parent: (info.genesis.resume?.block ?? .zero).hex, stateRoot: root,
      timestamp: ISO8601.format(info.genesis.resume?.timestamp ?? info.genesis.market.time), view: 0, leader: 0,
      leaderBy: .rotation, transactions: [], consistency: "local")
  }

  func transaction(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let text = context.text("hash")
    guard let hash = Digest(hex: text) else {
      throw APIError.malformed("transaction \"\(text.prefix(80))\" is not 64 hex digits", hint: "Use a receipt's hash.")
    }
    let options = try options(request)
    let view = try await reachFinalLedger(options) { try $0.place(of: hash) != nil }
    let pending: PendingEnvelope? = try storedEnvelope(hash, in: view)
    guard var document = try storedReceipt(hash, in: view) ?? pending.map({ ReceiptDocument($0) }) else {
      try host.store.confirmAbsence(of: hash)
      throw missing("transaction \(hash.hex)")
    }
    if options.wantsProof, let height = document.height, let index = document.index {
      // PROOF-4
      guard let proof = try await receiptProof(height, Int(index)) else {
        throw APIError(
          .serviceUnavailable, "notCertified",
          "the transaction is final in block \(height), but this node has no certificate that proves its outcome",
          hint: "Retry in a moment, use another node, or omit the proof to see its receipt.")
      }
      document.attach(try await withSuccessions(proof))
    }
    document.consistency = options.consistency.rawValue
    return APIResponse.json(document)
  }

  /// The receipt of a transaction that the ledger holds, or this view of it.
  func storedReceipt(_ hash: Digest, in view: LedgerView? = nil) throws -> ReceiptDocument? {
    let ledger: any LedgerStore = view ?? host.store
    guard let place = try ledger.place(of: hash), let block = try ledger.block(at: place.height),
      Int(place.index) < block.receipts.count,
      let outcome = try? WireReader.decode(TransactionOutcome.self, from: block.receipts[Int(place.index)])
    else { return nil }
    let receipt = Receipt(
      transaction: hash, height: place.height, index: place.index, stateRoot: block.stateRoot, outcome: outcome)
    let receipts = ReceiptReader(store: ledger, underlyings: info.genesis.market.underlyings)
    let transaction: Transaction? = try receipts.signedBytes(of: outcome, in: block).flatMap {
      try? WireReader.decode(Transaction.self, from: $0)
    }
    try requireFirstUse(of: outcome, by: transaction, in: ledger)
    var document = ReceiptDocument(
      receipt, of: transaction, underlyings: underlyings, restingSides: explainer.sides(of: receipt, host, in: ledger))
    document.payments = explainer.storedPayments(of: receipt, transaction, in: ledger)
    return document
  }

  /// Nil if its bytes are pruned or out of reach (PROOF-2). Only `storedReceipt` says whether it executed.
  func storedTransaction(_ hash: Digest, in view: LedgerView?) throws -> Transaction? {
    let ledger: any LedgerStore = view ?? host.store
    guard let place = try ledger.place(of: hash), let block = try ledger.block(at: place.height) else { return nil }
    let receipts = ReceiptReader(store: ledger, underlyings: info.genesis.market.underlyings)
    return try receipts.bytes(of: hash, in: block).flatMap { try? WireReader.decode(Transaction.self, from: $0) }
  }

  func certificate(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let withVotes = try request.uri.queryParameters.flag("votes")
    let options = try options(request)
    func respond(_ stored: StoredCertificate) async throws -> Response {
      var document = try await withSuccessions(certificateDocument(stored, withVotes: withVotes))
      document.consistency = options.consistency.rawValue
      return APIResponse.json(document)
    }
    if context.text("height") == "latest" {
      try await reachLedger(options)
      try await awaitPresentKey(above: try host.store.latestCertificate()?.height ?? 0)
      guard let stored = try host.store.latestCertificate() else { throw missing("a certificate") }
      return try await respond(stored)
    }
    var height = try await height(context, options)
    // PROOF-5: a retired key's certificate is a record of the past, and proves nothing.
    if options.wantsProof { height = try await awaitPresentKey(above: height) ?? height }
    try await reachLedger(options, isFound: try host.store.certificate(covering: height) != nil)
    // TSS-11: the newest blocks may still be waiting for a signed one above them.
    if let latest = try host.store.latestCertificate(), latest.height < height, height <= storedHeight,
      await host.waitProven(height, timeout: Duration64.second)
    {
      _ = try await proof(of: height)
      await host.flushLedger()
    }
    guard let stored = try host.store.certificate(covering: height) else {
      throw missing("a certificate for height \(height)")
    }
    return try await respond(stored)
  }

  /// `startOfPresentKey`, once the ledger has that key's first certificate.
  @discardableResult private func awaitPresentKey(above height: Height) async throws -> Height? {
    guard let start = try await startOfPresentKey(above: height) else { return nil }
    if try host.store.certificate(covering: start) == nil {
      _ = try await proof(of: start)
      await host.flushLedger()
    }
    return start
  }

  func certificateDocument(_ stored: StoredCertificate, withVotes: Bool = false) throws -> CertificateDocument {
    guard let certificate = try? WireReader.decode(GroupCertificate.self, from: stored.bytes) else {
      throw damagedCertificate(stored.height)
    }
    return try certificateDocument(certificate, withVotes: withVotes)
  }

  /// With the header of its block, which the ledger has by now.
  func certificateDocument(_ certificate: GroupCertificate, withVotes: Bool = false) throws -> CertificateDocument {
    guard let block = try host.store.block(at: certificate.height),
      let proposal = try? WireReader.decode(Proposal.self, from: block.proposal),
      let groupKey = try LedgerCertificate.groupKey(at: certificate.height, in: host.store)
    else { throw damagedCertificate(certificate.height) }
    var document = CertificateDocument(
      certificate, header: proposal.header, chain: info.genesis.chain, groupKey: groupKey)
    if withVotes, let held = try? WireReader.decode(Certificates.self, from: block.certificates),
      let votes = held.stateVotes(of: block.hash)
    {
      if let committee = try LedgerCertificate.committee(votes.epoch, in: host.store, genesis: info.genesis) {
        document.add(votes, of: committee)
      }
    }
    return document
  }

  private func damagedCertificate(_ height: Height) -> StoreError {
    StoreError(.damaged, "Certificate \(height) in the ledger is damaged.", advice: "Run `novation doctor`.")
  }

  /// A height of the path, or the last stored one for "latest".
  private func height(_ context: BasicRequestContext, _ options: ReadOptions) async throws -> Height {
    let text = context.text("height")
    if text == "latest" {
      try await reachLedger(options)
      return storedHeight
    }
    guard let height = Height(text), height < ordinalLimit else {
      throw APIError.malformed("height \"\(text.prefix(40))\" is not a number", hint: "Use a height or \"latest\".")
    }
    return height
  }
}
