import Platform
import Primitives

/// Lists by margin use that clients are paging through. Prices reorder accounts all the time, so only pages of one
/// ranking have every account once.
actor AccountRankings {
  /// One more drops the least recently read.
  private static let countMax: Int = 4
  private static let idleTime: Duration = .seconds(600)

  /// The most recently read is last.
  private var kept: [(name: String, ranking: AccountPage)] = []
  private var expiry: Task<Void, any Error>?

  func firstPage(of ranking: AccountPage, limit: Int) -> AccountPage {
    ranking.accounts.count <= limit ? ranking : page(of: ranking, named: String(Clock.monotonic), from: 0, limit: limit)
  }

  func page(at cursor: Substring, limit: Int) throws(APIError) -> AccountPage {
    let parts = cursor.split(separator: ".")
    guard parts.count == 2, let offset = UInt32(parts[1]) else { throw .badCursor(cursor) }
    guard let index = kept.firstIndex(where: { $0.name == parts[0] }) else {
      throw .malformed("this cursor has expired, or is from another node", hint: "Start again without a cursor.")
    }
    let (name, ranking) = kept.remove(at: index)
    return page(of: ranking, named: name, from: Int(offset), limit: limit)
  }

  private func page(of ranking: AccountPage, named name: String, from offset: Int, limit: Int) -> AccountPage {
    kept.append((name, ranking))
    if kept.count > Self.countMax { kept.removeFirst() }
    expiry?.cancel()
    expiry = Task {
      try await Task.sleep(for: Self.idleTime)
      if !Task.isCancelled { kept = [] }
    }
    var page = ranking
    page.accounts = Array(ranking.accounts.dropFirst(offset).prefix(limit))
    page.next = offset + limit < ranking.accounts.count ? "\(name).\(offset + limit)" : nil
    return page
  }
}
