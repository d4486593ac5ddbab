// One private book after another. Its member proves nothing, so each batch is refused, and the book closes on a notice.

import Books
import Clearing
import Execution
import Primitives
import Sodium
import ZeroKnowledge

enum BookUsers: SystemUsers {
  private static let terms: BookTerms = BookTerms(
    notice: 8 * Duration64.second, claimPeriod: 5 * Duration64.second, spacing: Duration64.second / 2,
    reserve: 0)

  static func next(in view: SystemsView, _ random: inout SeededRandom) -> [SystemsRequest] {
    guard let member = view.traders.first, let client = view.traders.last else { return [] }
    let books = view.interchain.books
    guard let book = books.numbers.last.flatMap(books.book), book.closure == nil else {
      let market = MarketSnapshot(view.clearing, wall: view.wall)
      guard let series = market.tradable.max(by: { $0.expiry < $1.expiry }) else { return [] }
      let number = BookID(clamping: books.numbers.count)
      return [request(view.authority, .create(number, member: member.account, series: [series], terms: terms))]
    }
    guard let seat = book.seats.first else { return [request(member, .admit(book.number, client: client.publicKey))] }
    switch random.below(8) {
    case 0, 1: return [request(client, .deposit(book.number, seat: seat, amount: random.payment()))]
    case 2: return [request(member, .fund(book.number, amount: random.payment()))]
    case 3: return [request(client, .notice(book.number, seat: seat))]
    default:
      guard let sheet = books.sheet(of: book.number), random.below(4) != 0 else {
        return [request(member, .sheet(book.number, nextSeries: []))]
      }
      let junk = BatchPart(sheet: sheet.number, index: 0, count: 1, bytes: [UInt8](repeating: 0xa5, count: 64))
      return [request(member, .submit(book.number, junk))]
    }
  }

  private static func request(_ signer: Signer, _ action: BookAction) -> SystemsRequest {
    SystemsRequest(signer, .port(action.request))
  }
}
