// `novation private prove`: sheet, proof, submission and outcome of a batch, once or again and again.

import APIModel
import ArgumentParser
import BookWallet
import Books
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import ServiceRuntime
import Sodium
import ZeroKnowledge

extension PrivateCommand {
  struct Prove: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "prove", abstract: "Prove every seat's margin and commit the recorded trades.",
      discussion: """
        It takes a sheet of prices, proves on up to \(ParallelProver.coresMax) cores, submits the batch and waits for \
        the outcome. The batch also moves positions between your account and the pool, so that the pool holds what the \
        clients hold. A book that has no commit for its silence period closes, so keep one of these running:

          novation private prove 0 --every 5m --key bob

        After an expiry, the next batch settles the seats and begins a term with the series that you name.
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "Run as a service: start a batch at this interval. A failed one is logged and tried again.")
    var every: SpanArgument?
    @Option(help: "A series of the next term, used once the present one has settled; repeatable.")
    var series: [String] = []
    @Option(help: "USD that the batch adds to your share.") var fund: MoneyArgument?
    @Option(help: "USD that the batch pays you out of your share.") var withdraw: MoneyArgument?
    @Option(help: "A seat whose uncommitted states are left out; repeatable.") var without: [SeatNumber] = []
    @Flag(help: "Leave the pool's positions as they are.") var noHedge = false
    @Option(help: "Also write the batch to this file, for `novation verify`.", completion: .file()) var out: String?
    @OptionGroup var key: KeyOption
    @OptionGroup var options: PrivateNodeOptions
    @Option(help: ArgumentHelp("With --every: socket or URL of another node; repeatable.", valueName: "node"))
    var fallback: [NodeArgument] = []
    @OptionGroup var service: ServiceOptions

    func validate() throws {
      try every?.require(in: Duration64.second...Duration64.day, "--every")
      try fund?.requirePositive("--fund")
      try withdraw?.requirePositive("--withdraw")
      // The file is written only after the proof, which can take minutes.
      if let out, !FileAccess.exists(FilePaths.directory(of: out)) {
        throw unusablePath("--out is \"\(out)\", but its directory does not exist.")
      }
      if fund != nil, withdraw != nil { throw ValidationError("Give either --fund or --withdraw.") }
      if every == nil, service.check || service.metricsListen != nil || !fallback.isEmpty {
        throw ValidationError("--check, --metrics-listen and --fallback need --every.")
      }
      if every != nil, fund != nil || withdraw != nil {
        throw ValidationError("--fund and --withdraw apply to one batch, so they cannot be used with --every.")
      }
    }

    func run() async throws {
      let opened = try key.open(socket: options.socket.socket)
      if let every { return try await serve(every: every.value, key: opened) }
      let node = try await options.connect()
      try requireFit(node, try await node.state(of: book.number), key: opened)
      let lock = try node.member(of: book.number).lockForProving()
      try await batch(node, key: opened)
      lock.release()
    }

    private func requireFit(_ node: PrivateNode, _ state: BookState, key: any KeyHolder) throws {
      try node.member(of: book.number).requireTrusted(state)
      try state.requireMember(key.publicKey)
      for seat in without { _ = try state.activeSeat(numbered: seat) }
      _ = try node.terms.series(series)
      if let every, every.value >= state.book.terms.silence {
        let silence = TimeSpan.format(state.book.terms.silence)
        throw CommandFailure(.usage, "--every must be shorter than \(silence), after which a silent book closes")
      }
    }

    private func serve(every interval: Timestamp, key: any KeyHolder) async throws {
      let first = try options.pin.api(options.socket)
      guard first.pin != nil || fallback.allSatisfy({ $0.endpoint.socketPath != nil }) else {
        throw CommandFailure(.usage, "a --fallback with a URL needs --group-key or --trust")
      }
      let prover = ProverService(
        nodes: try NodePool("node", first, fallbacks: fallback, caFile: options.socket.trustedFile), book: book.number,
        member: AccountID(key.publicKey), interval: interval, connect: { try await options.connect(to: $0) },
        validate: { try requireFit($0, $1, key: key) },
        batch: { node in
          try await batch(node, key: key)
          if !options.json.json { Terminal.output.line() }
        })
      try await service.run(json: options.json.json, check: prover.check) { try await prover.run($0) }
    }

    private func batch(_ node: PrivateNode, key: any KeyHolder) async throws {
      let wallet: MemberWallet = node.member(of: book.number)
      let sender: BatchSender = BatchSender(api: node.api, wallet: wallet, key: key, timeoutSeconds: node.timeout.value)
      let progress: Progress = Progress("book \(book.number)")
      defer { progress.finish() }
      let state: BookState = try await sender.takeSheet(nextSeries: node.terms.series(series)) { _ in
        progress.update("waiting for the previous batch")
      }
      let draft: BatchDraft = try wallet.draft(
        state: state, pool: noHedge ? nil : try await sender.pool(of: state),
        cash: fund?.value ?? -(withdraw?.value ?? 0), without: Set(without)
      ) { progress.update(done: $0, of: $1, "seats read") }
      progress.finish()
      warn(of: draft, state)
      let started: Instant = Clock.monotonic
      let batch: BookBatch = try await draft.prove { progress.update(done: $0, of: $1, "range proofs") }
      let provingTime: Timestamp = Clock.monotonic - started
      if let out {
        let text: String = try await node.api.batchFile(batch, of: book.number, timeout: node.timeout.duration)
        try FileAccess.write(Array(text.utf8), to: out, mode: 0o644)
      }
      let height: Height = try await sender.submit(batch, sheet: draft.sheet) {
        progress.update(done: $0, of: $1, "parts sent")
      }
      let outcome: BatchOutcome = try await sender.outcome(sheet: draft.sheet, after: height) { _ in
        progress.update("waiting for the network's verdict")
      }
      progress.finish()
      print(BatchView(draft: draft, outcome: outcome, provingTime: provingTime, terms: node.terms))
      if let code: RejectionCode = outcome.refusal { throw CommandFailure(refusal: code, "the batch was refused") }
    }

    private func warn(of draft: BatchDraft, _ state: BookState) {
      for seat in draft.expiredSeats {
        Terminal.warn("seat \(seat)'s last state has expired, so its new trades may be left out; an offer renews them")
      }
      for seat in draft.deferredSeats {
        Terminal.warn("seat \(seat)'s withdrawal is left out, because it would leave the seat short of margin")
      }
      for seat in state.activeSeats where seat.notice != nil {
        Terminal.warn(
          "seat \(seat.number) has given notice; the book closes unless you run "
            + "`novation private open \(book.number) --seat \(seat.number)` and commit a batch")
      }
    }

    /// With --every, each document takes one line.
    private func print(_ view: BatchView) {
      guard options.json.json else { return Terminal.output.show(view.screen(Terminal.output.style)) }
      Terminal.output.line(JSONText.render(view.document, pretty: every == nil))
    }
  }
}

private struct BatchView {
  struct Document: Encodable {
    struct Seat: Encodable {
      let seat: SeatNumber
      let marginSurplus: String
    }

    let status: String
    @Nullable var refusal: String?
    let book: BookID
    let batch: UInt64
    let term: UInt64
    let sheet: UInt64
    let height: Height
    let digest: String
    let seats: [Seat]
    let changedSeats: [SeatNumber]
    let expiredSeats: [SeatNumber]
    let deferredSeats: [SeatNumber]
    let hedge: [PrivatePositionDocument]
    let proofBytes: Int
    let provingMs: Int64
  }

  let draft: BatchDraft
  let outcome: BatchOutcome
  let provingTime: Timestamp
  let terms: NetworkTerms

  private var hedge: [PrivatePositionDocument] {
    draft.batch.transfer.positions.map { .init(terms.name(of: $0.instrument), lots: $0.quantity) }
  }

  var document: Document {
    Document(
      status: outcome.refusal == nil ? "committed" : "refused", refusal: outcome.refusal?.name,
      book: draft.statement.book, batch: draft.statement.batch, term: draft.statement.term, sheet: outcome.sheet,
      height: outcome.height, digest: outcome.digest.hex,
      seats: draft.margins.map { .init(seat: $0.seat, marginSurplus: WideAmount.plain($0.surplus)) },
      changedSeats: draft.batch.states.map(\.state.seat), expiredSeats: draft.expiredSeats,
      deferredSeats: draft.deferredSeats, hedge: hedge, proofBytes: draft.statement.proofBytes,
      provingMs: provingTime / Duration64.millisecond)
  }

  func screen(_ style: Style) -> String {
    var facts: Facts = Facts(showsCents: true)
    facts.add("status", outcome.refusal == nil ? .init("committed", .green) : .init("refused", .red))
    facts.add("batch", .init("\(draft.statement.batch) of book \(draft.statement.book), at height \(outcome.height)"))
    facts.add("seats", .init("\(draft.margins.count), of which \(draft.batch.states.count) changed"))
    if let least: BatchDraft.SeatMargin = draft.margins.min(by: { $0.surplus < $1.surplus }) {
      facts.add("least surplus", .init("\(WideAmount.text(least.surplus)), in seat \(least.seat)"))
    }
    let size: String = HumanText.count(Int64(draft.statement.proofBytes))
    facts.add("proof", .init("\(size) bytes, made in \(HumanText.duration(provingTime))"))
    if outcome.refusal == nil {
      if draft.statement.payoffs != nil { facts.add("term", .init("\(draft.statement.term) has begun")) }
      for position in hedge {
        let amount: String = HumanText.decimal(String(position.quantity.trimmingPrefix("-")))
        facts.add(
          position.quantity.hasPrefix("-") ? "pool sold" : "pool bought", .init("\(amount) \(position.instrument)"))
      }
    }
    return facts.render(style: style)
  }
}
