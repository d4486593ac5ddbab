// What an operator sees of a change before signing it: its values, when it would apply, and whom it would leave short.

public import APIModel
import Books
import Clearing
import Execution
import Governance
import Node
import Platform
import Primitives
import Replica

public struct ChangeForecastDocument: Codable, Sendable {
  public struct Shortfall: Codable, Sendable {
    public let account: HashText
    public let equity: DecimalText
    public let initial: DecimalText
    public let maintenance: DecimalText
    public let newInitial: DecimalText
    public let newMaintenance: DecimalText
  }

  /// Who would lack margin at present prices, with this change and all that are announced.
  public struct Impact: Codable, Sendable {
    public let belowInitial: Int
    public let belowMaintenance: Int
    /// At most 100, those furthest below their maintenance margin first.
    public let accounts: [Shortfall]
    /// Books whose member's share would no longer be covered.
    public let privateBooks: [Int]
  }

  public let kind: String
  public let summary: String
  public let values: [ChangedValue]
  /// Only for market parameters: from the approval until they apply (GOV-2).
  public let noticeSeconds: Int64?
  /// Only for valid market parameters, with impact=true.
  public var impact: Impact?
}

/// Made on the replica's loop. `document` values all accounts, and belongs on another thread.
struct ChangeForecast: Sendable {
  private static let accountsMax: Int = 100

  private let described: ChangeForecastDocument
  private let preview: ChangePreview?
  private let books: [BookRecord]

  init(_ change: ValidatorChange, in replica: Replica, withImpact: Bool) {
    let (kind, summary, values) = ChangeDescription(of: replica.clearing).describe(change)
    var notice: Int64?
    if case .market(.settings(let settings)) = change {
      notice = (replica.clearing.start(of: settings) - replica.clearing.timestamp) / Duration64.second
      preview = withImpact ? ChangePreview(of: settings, in: replica.clearing) : nil
    } else {
      preview = nil
    }
    let all = replica.system.tables.interchain.books
    books = preview == nil ? [] : all.numbers.compactMap { all.book($0) }
    described = ChangeForecastDocument(kind: kind, summary: summary, values: values, noticeSeconds: notice)
  }

  var document: ChangeForecastDocument {
    guard var preview else { return described }
    let found = preview.shortfalls()
    var (document, present, future) = (described, preview.present, preview.future)
    document.impact = .init(
      belowInitial: found.count, belowMaintenance: found.count { $0.equity < $0.newMaintenance },
      accounts: found.prefix(Self.accountsMax).map {
        .init(
          account: $0.account.hex, equity: money($0.equity), initial: money($0.initial),
          maintenance: money($0.maintenance), newInitial: money($0.newInitial), newMaintenance: money($0.newMaintenance)
        )
      },
      privateBooks: books.filter { book in
        guard book.closure == nil, let old = Self.spare(of: book, in: &present),
          let new = Self.spare(of: book, in: &future)
        else { return false }
        return new < min(0, old)
      }.map { Int($0.number) })
    return document
  }

  private static func spare(of book: BookRecord, in house: inout ClearingHouse) -> Int128? {
    guard let prices = try? house.prices(of: book.series) else { return nil }
    let pool = house.state(ofPool: book.pool)
    return MemberShare(of: book, pool: pool).spare(at: prices.forSheet.series, poolMargin: pool.initialMargin)
  }
}
