// Follows a list over its pages, for a reader that needs all of it.

import Platform

extension NodeAnswer {
  /// The last page, with the rows of all pages in its `lists`. Each page describes its own height.
  ///
  /// - Parameters:
  ///   - parameter: The query parameter that selects a page.
  ///   - next: Its value for the page after this one, or nil on the last.
  package static func joining(
    _ lists: [String], at path: RequestPath, parameter: String = "cursor", next: (Document) -> String?,
    read: (RequestPath) async throws -> NodeAnswer
  ) async throws -> NodeAnswer {
    var page = try await read(path)
    var rows: [String: [JSONValue]] = [:]
    var followed: Set<String> = []
    while let cursor = next(page.document) {
      guard followed.insert(cursor).inserted else { throw NodeAPI.failure(.malformed("the node repeats a page")) }
      page.addRows(of: lists, to: &rows)
      page = try await read(path.with(parameter, cursor))
    }
    guard !followed.isEmpty, case .object(var members) = page.json else { return page }
    page.addRows(of: lists, to: &rows)
    for (name, list) in rows { members[name] = .array(list) }
    return try NodeAnswer(Array(JSONText.render(JSONValue.object(members), pretty: false).utf8))
  }

  private func addRows(of lists: [String], to rows: inout [String: [JSONValue]]) {
    guard case .object(let members) = json else { return }
    for name in lists {
      if case .array(let list) = members[name] { rows[name, default: []] += list }
    }
  }
}
