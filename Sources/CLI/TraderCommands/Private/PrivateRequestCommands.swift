// The commands of private books that send one request and need no openings.

import ArgumentParser
import BookWallet
import Books
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import ZeroKnowledge

extension PrivateCommand {
  struct Create: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "create", abstract: "Create a book for a member.",
      discussion: """
        Choose a number that `novation query private-book` does not show. The book closes unless the member commits a batch \
        within every --silence, starting now.

          novation private create 0 --member bob --series BTC-27MAR26 \\
            --series BTC-27MAR26-100000-C --key authority
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "The member: a key name or a main account's ID.") var member: String
    @Option(help: "A series of the first term; up to 24, of one underlying and expiry.") var series: [String]
    @Option(help: "Greatest age of a sheet when its batch arrives. (default: 5m)") var sheetAge: SpanArgument?
    @Option(help: "Time without a commit after which the book closes. (default: 30m)") var silence: SpanArgument?
    @Option(help: "Time in which the member must pay a client who gives notice. (default: 1h)")
    var notice: SpanArgument?
    @Option(help: "Time for which a closed book waits for all claims. (default: 7d)") var claimPeriod: SpanArgument?
    @Option(help: "Time that the nodes get to verify a batch. (default: 4s)") var spacing: SpanArgument?
    @Option(help: "USD that the member's share must have to spare. (default: 100000)") var reserve: MoneyArgument?
    @OptionGroup var request: PrivateRequestOptions

    func validate() throws {
      try sheetAge?.require(in: BookTerms.sheetAges, "--sheet-age")
      try silence?.require(in: BookTerms.silences, "--silence")
      try notice?.require(in: BookTerms.notices, "--notice")
      try claimPeriod?.require(in: BookTerms.claimPeriods, "--claim-period")
      try spacing?.require(in: BookTerms.spacings, "--spacing")
      if let reserve, reserve.value < 0 { throw ValidationError("--reserve is \(reserve), but must not be negative.") }
    }

    private var terms: BookTerms {
      let standard: BookTerms = BookTerms()
      return BookTerms(
        sheetAge: sheetAge?.value ?? standard.sheetAge, silence: silence?.value ?? standard.silence,
        notice: notice?.value ?? standard.notice, claimPeriod: claimPeriod?.value ?? standard.claimPeriod,
        spacing: spacing?.value ?? standard.spacing, reserve: reserve?.value ?? standard.reserve)
    }

    func run() async throws {
      let account: AccountID = try request.locator.account(member)
      let node: PrivateNode = try await request.connect()
      try await request.send(
        .create(book.number, member: account, series: try node.terms.series(series), terms: terms), on: node,
        reasons: [
          .alreadyExists:
            "Book \(book.number) exists. Choose a number that `novation query private-book` does not show.",
          .notAuthorized: "Only the network's listing authority can create a book.",
          .limitReached: "The network has no room for another open book.",
        ])
    }
  }

  struct Admit: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "admit", abstract: "Give a client a seat.",
      discussion: "  novation private admit 0 --client alice --key bob")
    @OptionGroup var book: BookArgument
    @Option(help: "The client: a key name or a main account's ID.") var client: String
    @OptionGroup var request: PrivateRequestOptions

    func run() async throws {
      let key: PublicKey = try request.locator.client(client)
      let node: PrivateNode = try await request.connect()
      let reasons: [RejectionCode: String] = [
        .alreadyExists: "The client has a seat already; `novation private status \(book.number)` shows it.",
        .notAuthorized: "Only the book's member can admit a client.",
      ]
      try await request.send(.admit(book.number, client: key), on: node, reasons: reasons) { height in
        let state: BookState? = try? await node.api.privateBook(
          book.number, atLeast: height, timeout: node.timeout.duration)
        guard let seat: SeatRecord = try? state?.activeSeat(of: key) else { return ReceiptFacts() }
        return ReceiptFacts(note: "the client has seat \(seat.number)", members: ["seat": seat.number])
      }
    }
  }

  struct Fund: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "fund", abstract: "Add cash to the member's share of the pool.",
      discussion: """
        After each batch, the share must cover the pool's initial margin and the book's reserve. Take cash back with \
        `novation private prove --withdraw`.

          novation private fund 0 --amount 150000 --key bob
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @OptionGroup var request: PrivateRequestOptions

    func validate() throws { try amount.requirePositive("--amount") }

    func run() async throws {
      try await request.send(.fund(book.number, amount: amount.value), on: try await request.connect())
    }
  }

  struct Hedge: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "hedge", abstract: "Move positions between the member's account and the pool.",
      discussion: """
        `novation private prove` does this with each batch, so that the pool holds what the clients hold.

          novation private hedge 0 --leg BTC-27MAR26:-0.5 --key bob
        """)
    @OptionGroup var book: BookArgument
    @OptionGroup var transfer: PoolTransferOptions
    @OptionGroup var request: PrivateRequestOptions

    func validate() throws {
      if transfer.leg.isEmpty { throw ValidationError("Give at least one --leg; `novation private fund` adds cash.") }
    }

    func run() async throws {
      let node: PrivateNode = try await request.connect()
      try await request.send(.hedge(book.number, try transfer.transfer(node.terms)), on: node)
    }
  }

  struct Deposit: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "deposit", abstract: "Move cash from your account to your seat.",
      discussion: """
        The amount is public. It counts as margin from the next sheet.

          novation private deposit 0 --amount 50000 --key alice
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @OptionGroup var request: PrivateRequestOptions

    func validate() throws { try amount.requirePositive("--amount") }

    func run() async throws {
      let node: PrivateNode = try await request.connect()
      let seat: SeatRecord = try await node.state(of: book.number).activeSeat(of: try request.publicKey())
      try await request.send(.deposit(book.number, seat: seat.number, amount: amount.value), on: node)
    }
  }

  struct Notice: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "notice", abstract: "Demand that the member opens and pays your seat.",
      discussion: """
        Opening publishes your committed positions and closes them at the marks. If the member does not pay in time, \
        the book closes. A notice cannot be taken back.

          novation private notice 0 --key alice
        """)
    @OptionGroup var book: BookArgument
    @OptionGroup var request: PrivateRequestOptions

    func run() async throws {
      let node: PrivateNode = try await request.connect()
      let state: BookState = try await node.state(of: book.number)
      let seat: SeatRecord = try state.activeSeat(of: try request.publicKey())
      let reasons: [RejectionCode: String] = [.alreadyExists: "Seat \(seat.number) has given notice already."]
      try await request.send(.notice(book.number, seat: seat.number), on: node, reasons: reasons) { _ in
        ReceiptFacts(note: "the member has \(TimeSpan.format(state.book.terms.notice)) to pay seat \(seat.number)")
      }
    }
  }
}
