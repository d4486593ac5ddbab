// The replies of `/v1/instruments`. An instrument is encoded again only when it has changed.

import APIModel
import Clearing
import NIOCore
import Primitives
import Synchronization

final class InstrumentCatalog: Sendable {
  private struct Encoded: ~Copyable {
    var writer: MarketDataWriter = MarketDataWriter(underlyings: [])
    var views: [InstrumentView] = []
    /// One for each view.
    var texts: [[UInt8]] = []
    /// The latest reply without a filter.
    var whole: (point: ReadPoint, reply: ByteBuffer)?
  }

  /// Only the replica's loop takes this lock, and it never takes the other.
  private let latest: Mutex<(root: Digest?, views: [InstrumentView])> = Mutex((nil, []))
  private let encoded: Mutex<Encoded> = Mutex(Encoded())

  /// `root` is that of the engine's present state.
  func views(of clearing: borrowing ClearingHouse, root: Digest) -> [InstrumentView] {
    var (known, views) = latest.withLock { $0 }
    guard known != root else { return views }
    views = clearing.instruments(updating: views)
    latest.withLock { [views] in $0 = (root, views) }
    return views
  }

  /// An `InstrumentsDocument` and the line feed that ends it.
  func reply(_ views: [InstrumentView], at point: ReadPoint, filter: InstrumentFilter) -> ByteBuffer {
    encoded.withLock { encoded in
      if filter.isEmpty, let whole = encoded.whole, whole.point == point { return whole.reply }
      if views.count != encoded.views.count { (encoded.views, encoded.texts) = ([], views.map { _ in [] }) }
      for index in views.indices where index >= encoded.views.count || views[index] != encoded.views[index] {
        encoded.texts[index] = encoded.writer.instrument(views[index])
      }
      encoded.views = views
      let wanted = views.indices.filter { filter.matches(views[$0].id, state: views[$0].state) }
      var reply = ByteBufferAllocator().buffer(capacity: wanted.reduce(256) { $0 + encoded.texts[$1].count + 1 })
      reply.writeString("{\"consistency\":\"\(point.consistency)\",\"height\":\(point.height),\"instruments\":[")
      Self.write(encoded.texts, at: wanted.filter { !views[$0].id.isPerpetual }, to: &reply)
      reply.writeString("],\"perpetuals\":[")
      Self.write(encoded.texts, at: wanted.filter { views[$0].id.isPerpetual }, to: &reply)
      reply.writeString("],\"stateRoot\":\"\(point.stateRoot)\"}\n")
      if filter.isEmpty { encoded.whole = (point, reply) }
      return reply
    }
  }

  private static func write(_ texts: [[UInt8]], at indices: [Int], to reply: inout ByteBuffer) {
    for index in indices {
      if index != indices.first { reply.writeInteger(UInt8(ascii: ",")) }
      reply.writeBytes(texts[index])
    }
  }
}
