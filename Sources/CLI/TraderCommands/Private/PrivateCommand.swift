// `novation private`: the command group, and the commands that only read.

import APIModel
import ArgumentParser
import Client
import CommandKit

struct PrivateCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "private", abstract: "Trade off-chain in a private book, with proven margin.",
    discussion: """
      A member trades with its clients by exchanging signed files. The trades count once the member has proven, in \
      zero knowledge, that every client covers its margin. Each side keeps its openings in a wallet directory: back it \
      up like a key. See docs/private-books.md.

        novation private offer 0 --client alice --leg BTC-27MAR26:0.5 \\
          --price 100000 --out offer.json --key bob
        novation private sign offer.json --out signed.json --key alice
        novation private record signed.json
        novation private prove 0 --key bob
      """,
    groupedSubcommands: [
      CommandGroup(name: "Public", subcommands: [Status.self]),
      CommandGroup(
        name: "Client", subcommands: [Deposit.self, Sign.self, Check.self, Withdraw.self, Notice.self, Claim.self]),
      CommandGroup(
        name: "Member",
        subcommands: [Admit.self, Fund.self, MakeOffer.self, Record.self, Prove.self, Hedge.self, Open.self]),
      CommandGroup(name: "Listing authority", subcommands: [Create.self]),
    ])

  struct Status: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "status", abstract: "Show a book's series, seats, totals and last batch.")
    @OptionGroup var book: BookArgument
    @OptionGroup var query: RecordQueryOptions

    func run() async throws {
      let path = RequestPath("private-books", String(book.number))
      try await query.show(PrivateBookDocument.self, at: path, PrivateBookQueryView.book)
    }
  }
}
