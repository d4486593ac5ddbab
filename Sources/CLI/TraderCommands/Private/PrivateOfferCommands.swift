// ZK-3: the commands that make, sign and record the files that member and client exchange.

import APIModel
import ArgumentParser
import BookWallet
import Books
import Client
import CommandKit
import Glibc
import Platform
import Primitives
import Sodium
import ZeroKnowledge

extension PrivateCommand {
  struct MakeOffer: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "offer", abstract: "Write a signed offer of a trade for a client.",
      discussion: """
        Send the file to the client alone: it shows the seat's positions. The node does not see it. An offer without \
        legs renews the deadline of the trades that are signed but not committed.

          novation private offer 0 --client alice --out offer.json --key bob \\
            --leg BTC-27MAR26-100000-C:2 --price 5200 \\
            --leg BTC-27MAR26-110000-C:-2 --price 2100
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "The client: a key name or a main account's ID.") var client: String
    @Option(help: "NAME:QUANTITY that the client buys, or sells if negative; repeatable.", transform: LegArgument.read)
    var leg: [LegArgument] = []
    @Option(help: "USD per contract; one for each --leg, in the same order.", transform: MoneyArgument.read)
    var price: [MoneyArgument] = []
    @Option(help: "USD that the batch also pays out to the client.") var withdraw: MoneyArgument?
    @Option(help: "Build on this signed state instead of the last, which cancels the later ones.") var after: UInt64?
    @Flag(help: "Make the offer even if the seat would be short of margin at the last sheet.") var allowShort = false
    @OptionGroup var prices: OfferPriceCheck
    @OptionGroup var validity: ValidityOption
    @OptionGroup var output: OfferOutput
    @OptionGroup var key: KeyOption
    @OptionGroup var options: PrivateNodeOptions

    func validate() throws {
      if leg.count != price.count {
        throw ValidationError("Give one --price for each --leg, not \(price.count) for \(leg.count).")
      }
      try withdraw?.requirePositive("--withdraw")
    }

    func run() async throws {
      let owner: PublicKey = try KeyLocator(socket: options.socket.socket).client(client)
      let opened = try key.open(socket: options.socket.socket)
      let node: PrivateNode = try await options.connect()
      let state: BookState = try await node.state(of: book.number)
      let legs: [PrivateTrade.Leg] = try zip(leg, price).map {
        PrivateTrade.Leg(instrument: try node.terms.instrument($0.name), quantity: $0.lots, price: $1.value)
      }
      try await prices.check(legs, for: .member, on: node)
      let offer: Offer = try node.member(of: book.number).offer(
        PrivateTrade(legs: legs, withdrawal: withdraw?.value ?? 0), seat: try state.activeSeat(of: owner).number,
        key: opened, state: state, validFor: validity.span, after: after, allowShort: allowShort)
      let view: OfferView = OfferView(offer: offer, terms: node.terms, marks: await node.marks())
      output.show(view, options)
      try output.write(view, options, next: "the client signs it with `novation private sign`")
    }
  }

  struct Sign: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "sign", abstract: "Check a member's offer, store its openings and sign it.",
      discussion: """
        It shows the trade and asks before signing. The offer must follow from your own last state and the trade shown. \
        Until its deadline the member may commit the signed state, or drop it; `novation private check` shows which. \
        Signing a file again is safe.

          novation private sign offer.json --out signed.json --key alice
        """)
    @Argument(help: "The offer, or - for standard input.", completion: .file()) var file: String
    @Flag(help: "Sign without asking.") var yes = false
    @Flag(help: "Accept an offer that cancels trades which you signed and no batch has committed.") var replace = false
    @OptionGroup var prices: OfferPriceCheck
    @OptionGroup var output: OfferOutput
    @OptionGroup var key: KeyOption
    @OptionGroup var options: PrivateNodeOptions

    func run() async throws {
      let input: InputFile = try InputFile(file, limit: Offer.fileBytesMax)
      let client: PublicKey = try KeyLocator(socket: options.socket.socket).publicKey(key.key)
      let node: PrivateNode = try await options.connect()
      let offer: Offer = try Offer(file: input.bytes, name: input.name, terms: node.terms)
      let wallet: ClientWallet = node.client(of: offer.book)
      var state: BookState = try await node.state(of: offer.book)
      let effect: ClientWallet.Effect = try wallet.review(offer, client: client, state: state, replacing: replace)
      var view: OfferView = OfferView(offer: offer, terms: node.terms, marks: await node.marks())
      if effect == .committed {
        _ = try wallet.accept(offer, client: client, state: state)
        let note: String = "state \(offer.sequence) is committed already, and the wallet has its openings"
        return options.print(view.summary.merging(["committed": true]), note + "\n")
      }
      try await prices.check(offer.trade.legs, for: .client, on: node)
      if case .replaces(let count) = effect { Terminal.warn("this cancels \(count) of your signed states") }
      output.show(view, options, always: !yes)
      if !yes { try Self.confirm() }
      let opened = try key.open(socket: options.socket.socket)
      // The question and the password may have taken a while.
      if !yes { state = try await node.state(of: offer.book) }
      view.offer = try wallet.sign(offer, key: opened, state: state, replacing: replace)
      try output.write(view, options, next: "the member records it with `novation private record`")
    }

    private static func confirm() throws {
      guard isatty(STDIN_FILENO) == 1 else {
        throw CommandFailure(.usage, "nothing was signed: there is no terminal to ask on", hint: "to agree, add --yes")
      }
      Terminal.error.write("Sign this? [y/N] ")
      let answer: String = String((readLine() ?? "").lowercased().filter { !$0.isWhitespace })
      guard ["y", "yes"].contains(answer) else { throw CommandFailure(.failed, "nothing was signed") }
    }
  }

  struct Record: AsyncParsableCommand {
    /// What `--json` adds to the offer.
    private struct Recorded: Encodable {
      let new: Bool
      @Nullable var marginSurplus: String?
    }

    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "record", abstract: "Store a client's signed offer or withdrawal for the next batch.",
      discussion: """
        The seat's other open offers lapse. Recording a file again is safe.

          novation private record signed.json
        """)
    @Argument(help: "The signed file, or - for standard input.", completion: .file()) var file: String
    @Flag(help: "Record it even if the seat would be short of margin at the last sheet.") var allowShort = false
    @OptionGroup var prices: OfferPriceCheck
    @OptionGroup var options: PrivateNodeOptions

    func run() async throws {
      let input: InputFile = try InputFile(file, limit: Offer.fileBytesMax)
      let node: PrivateNode = try await options.connect()
      let offer: Offer = try Offer(file: input.bytes, name: input.name, terms: node.terms)
      let state: BookState = try await node.state(of: offer.book)
      // The market may have moved since the offer. A committed state only restores the wallet, so its prices do not matter.
      if state.seats.contains(where: { $0.number == offer.seat && $0.sequence < offer.sequence }) {
        try await prices.check(offer.trade.legs, for: .member, on: node)
      }
      let recording: MemberWallet.Recording = try node.member(of: offer.book)
        .record(offer, state: state, allowShort: allowShort)
      let recorded = Recorded(new: recording.isNew, marginSurplus: recording.surplus.map { WideAmount.plain($0) })
      let document = OfferView(offer: offer, terms: node.terms, marks: [:]).summary.merging(recorded)
      var facts: Facts = Facts()
      facts.add(
        recording.isNew ? "recorded" : "recorded before",
        .init("state \(offer.sequence) of seat \(offer.seat) in book \(offer.book)"))
      if offer.trade.withdrawal > 0 { facts.add("withdrawal", WideAmount.text(offer.trade.withdrawal)) }
      facts.add("margin surplus", recording.surplus.map { WideAmount.text($0) } ?? "unknown until the first sheet")
      facts.add("prove by", HumanText.time(ISO8601.format(offer.deadline)))
      options.print(document, facts.render(style: Terminal.output.style))
    }
  }

  struct Withdraw: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "withdraw", abstract: "Write a signed request to pay cash out of your seat.",
      discussion: """
        The member records the file, and the next batch pays your account. Until then, a second request replaces the \
        first. If the member does nothing, use `novation private notice`.

          novation private withdraw 0 --amount 1000 --out request.json --key alice
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument?
    @Flag(help: "Withdraw everything from a seat without positions.") var all = false
    @OptionGroup var validity: ValidityOption
    @OptionGroup var output: OfferOutput
    @OptionGroup var key: KeyOption
    @OptionGroup var options: PrivateNodeOptions

    func validate() throws {
      if all == (amount != nil) { throw ValidationError("Give either --amount or --all.") }
      try amount?.requirePositive("--amount")
    }

    func run() async throws {
      let opened = try key.open(socket: options.socket.socket)
      let node: PrivateNode = try await options.connect()
      let state: BookState = try await node.state(of: book.number)
      let request: Offer = try node.client(of: book.number)
        .requestWithdrawal(amount?.value, key: opened, state: state, validFor: validity.span)
      let view: OfferView = OfferView(offer: request, terms: node.terms, marks: [:])
      output.show(view, options)
      try output.write(view, options, next: "the member records it with `novation private record`")
    }
  }
}

struct ValidityOption: ParsableArguments {
  @Option(help: "Time in which a batch must carry the signed state, from 10s to 7d. (default: 1h)")
  var valid: SpanArgument?

  var span: Timestamp { valid?.value ?? Offer.standardValidity }

  func validate() throws { try valid?.require(in: Offer.validities, "--valid") }
}

/// Where the file goes. When that is standard output, the text for people goes to standard error.
struct OfferOutput: ParsableArguments {
  @Option(help: "File to write, readable only by you. (default: standard output)", completion: .file())
  var out: String?

  private var path: String? { out == "-" ? nil : out }

  /// `always`: also with --json, because somebody is asked about it.
  func show(_ view: OfferView, _ options: PrivateNodeOptions, always: Bool = false) {
    guard always || !options.json.json else { return }
    let terminal: Terminal = path == nil || options.json.json || always ? .error : .output
    terminal.show(view.screen(terminal.style))
  }

  func write(_ view: OfferView, _ options: PrivateNodeOptions, next: String) throws {
    let text: String = JSONText.render(view.offer.document(terms: view.terms))
    guard let path else { return Terminal.output.line(text) }
    do {
      try FileAccess.write(Array((text + "\n").utf8), to: path, mode: 0o600)
    } catch {
      throw CommandFailure(.failed, error.description, hint: "nothing is lost; repeat the command with another --out")
    }
    options.print(view.summary.merging(["file": path]), "\nwrote \(printable(path)); \(next)\n")
  }
}
