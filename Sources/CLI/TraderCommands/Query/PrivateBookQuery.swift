// `novation query private-book`.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform

struct PrivateBookQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "private-book", abstract: "Show what is public about a private book, or list them all.",
    discussion: "With --proof --json, prints a proof of the book, seat or sheet for `novation verify`.")

  @Argument(help: "Number of the book. (default: all)") var book: UInt8?
  @Option(help: "Show this seat, with its commitments.") var seat: UInt32?
  @Flag(help: "Show the sheet that the next batch is proven against.") var sheet: Bool = false
  @OptionGroup var query: RecordQueryOptions

  func validate() throws {
    if book == nil, seat != nil || sheet || query.proof.isWanted {
      throw ValidationError("--seat, --sheet and --proof apply to one book: give its number.")
    }
    if seat != nil, sheet { throw ValidationError("Give either --seat or --sheet.") }
  }

  func run() async throws {
    guard let book: String = book.map({ String($0) }) else {
      return try await query.show(
        PrivateBooksDocument.self, at: RequestPath("private-books"), PrivateBookQueryView.list)
    }
    if let seat {
      let path = RequestPath("private-books", book, "seats", String(seat))
      try await query.show(SeatDocument.self, at: path, PrivateBookQueryView.seat)
    } else if sheet {
      let path = RequestPath("private-books", book, "sheet")
      try await query.show(SheetDocument.self, at: path, PrivateBookQueryView.sheet)
    } else {
      try await query.show(PrivateBookDocument.self, at: RequestPath("private-books", book), PrivateBookQueryView.book)
    }
  }
}
