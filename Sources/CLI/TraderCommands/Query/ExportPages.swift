// The pages of `/v1/events` for an export. A page's end is decoded before its events, so that the next can be asked for at once.

import Client
import Platform
import Primitives
import Server

struct ExportPages: Sendable {
  /// The members of `EventsDocument` that lead to the next page.
  struct End: Decodable, Sendable {
    let to: Height
    let next: Height?
    let head: Height
  }

  struct Page: Sendable {
    let end: End
    fileprivate let bytes: [UInt8]

    func events() throws -> [EventDocument] { try NodeAnswer<EventsDocument>(bytes).document.events }
  }

  let api: NodeAPI
  /// The request without its first height.
  let path: RequestPath
  let timeout: Duration

  /// Without a height, it starts at the ledger's oldest block.
  func page(from height: Height?) async throws -> Page {
    let answer = try await api.answer(End.self, at: path.with("from", height.map { String($0) }), timeout: timeout)
    return Page(end: answer.document, bytes: answer.bytes)
  }
}
