// The commands that use a seat's committed openings: `check`, `open` and `claim`.

import ArgumentParser
import BookWallet
import Books
import Client
import CommandKit
import Platform
import Primitives
import ZeroKnowledge

extension PrivateCommand {
  /// ZK-11.
  struct Check: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "check", abstract: "Check your seat's record against your openings, and show it.",
      discussion: """
        With --group-key or --trust, the record must be proven and at most a minute old. The wallet then discards the \
        states that a later committed one has replaced.

          novation private check 0 --key alice --trust network.json
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "The client: a key name, a key file or an account ID. No password is needed.", completion: .file())
    var key: String
    @OptionGroup var options: PrivateNodeOptions

    func run() async throws {
      let locator: KeyLocator = KeyLocator(socket: options.socket.socket)
      let client: PublicKey =
        try locator.spelledAccount(key).map { PublicKey(words: $0.words) } ?? locator.publicKey(key)
      let node: PrivateNode = try await options.connect()
      let state: BookState = try await node.state(of: book.number)
      let view: SeatView = SeatView(
        report: try node.client(of: book.number).check(client: client, state: state), state: state, terms: node.terms,
        marks: await node.marks())
      options.print(view.document, view.screen(Terminal.output.style))
    }
  }

  /// ZK-10.
  struct Open: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "open", abstract: "Remove a seat by publishing its committed positions.",
      discussion: """
        Use it for a seat that is short of margin or has given notice. Its positions pass to your share at the marks, \
        which must stay covered, and its uncommitted trades lapse. The next batch pays the client its equity.

          novation private open 0 --seat 3 --cash 20000 --key bob
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "Number of the seat.") var seat: SeatNumber
    @OptionGroup var transfer: PoolTransferOptions
    @OptionGroup var wallet: WalletOption
    @OptionGroup var request: PrivateRequestOptions

    func run() async throws {
      let node: PrivateNode = try await request.connect(wallet: wallet.directory)
      let state: BookState = try await node.state(of: book.number)
      // Even a rejected request publishes the positions.
      try state.requireMember(try request.publicKey())
      try state.requireOpen()
      let openings: SeatOpenings = try node.member(of: book.number).openings(of: seat, state: state)
      try await request.send(
        .open(book.number, seat: seat, openings.published(), try transfer.transfer(node.terms)), on: node
      ) { height in await node.debt(to: seat, of: book.number, at: height) }
    }
  }

  /// ZK-14.
  struct Claim: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "claim", abstract: "Claim a seat's equity from a closed book.",
      discussion: """
        It publishes the seat's committed positions. The money goes to the client's account once the pool is flat, and \
        every seat is claimed or the claim period is over. The member can claim for any seat.

          novation private claim 0 --key alice
        """)
    @OptionGroup var book: BookArgument
    @Option(help: "Number of the seat. (default: the key's)") var seat: SeatNumber?
    @OptionGroup var wallet: WalletOption
    @OptionGroup var request: PrivateRequestOptions

    func run() async throws {
      let key: PublicKey = try request.publicKey()
      let node: PrivateNode = try await request.connect(wallet: wallet.directory)
      let state: BookState = try await node.state(of: book.number)
      // Even a rejected request publishes the positions.
      guard state.book.closure != nil else {
        throw CommandFailure(
          .failed, "book \(book.number) is not closed",
          hint: "nothing was sent; leave an open book with `novation private withdraw` or `novation private notice`")
      }
      let record: SeatRecord = try seat.map(state.activeSeat(numbered:)) ?? state.activeSeat(of: key)
      let openings: SeatOpenings =
        key == state.memberKey && key != record.client
        ? try node.member(of: book.number).openings(of: record.number, state: state)
        : try node.client(of: book.number).openings(of: record.number, state: state)
      try await request.send(.claim(book.number, seat: record.number, openings.published()), on: node) { height in
        await node.debt(to: record.number, of: book.number, at: height)
      }
    }
  }
}

extension PrivateNode {
  /// What a receipt says of a seat that has just been opened.
  fileprivate func debt(to seat: SeatNumber, of book: BookID, at height: Height) async -> ReceiptFacts {
    guard let state: BookState = try? await api.privateBook(book, atLeast: height, timeout: timeout.duration) else {
      return ReceiptFacts()
    }
    let owed: Int128 = state.seats.first { $0.number == seat }?.owed ?? 0
    let (paid, gone): (String, String) =
      state.book.closure == nil
      ? ("by the next batch", "had no positive equity, and is removed")
      : ("with the book's other claims", "is settled: any equity has been paid to the client's account")
    let note: String = owed > 0 ? "is owed \(WideAmount.text(owed)), to be paid \(paid)" : gone
    return ReceiptFacts(note: "seat \(seat) \(note)", members: ["owed": WideAmount.plain(owed)])
  }
}
