// Checks the keyed reads of Swift source against the API's description.

@testable import NetworkFixtures

struct KeyCheck {
  private let api: OpenAPI
  private let documents: [DescribedDocument]

  init() throws {
    api = try OpenAPI()
    documents = DescribedDocument.all(in: api)
  }

  /// One sentence for each wrong key, in the order of the files.
  ///
  /// - Parameter builders: For a file that reads a document of the commands' own making, the file that builds it. The keys
  ///   that the builder writes are accepted there too.
  func faults(in source: KeyedReads, builders: [String: String] = [:]) -> [String] {
    var faults = source.untraced.map {
      "\($0.file):\($0.line): write this key as a literal, or take it from a list of them"
    }
    for (document, all) in Dictionary(grouping: source.reads, by: \.document) {
      let reads = all.filter { read in
        let files = read.functions.union([read.literal, document.token]).map(\.file)
        let built = files.compactMap { builders[$0] }.compactMap { source.written[$0] }
        return !built.contains { $0.isSuperset(of: read.keys) }
      }
      faults += misfits(
        reads, among: route(of: document).map { DescribedDocument.answers(to: $0, in: api) } ?? documents)
    }
    return Set(faults).sorted()
  }

  /// All that is read from one value must be in one document. Reports what the closest one lacks.
  private func misfits(_ reads: [KeyedReads.Read], among candidates: [DescribedDocument]) -> [String] {
    let paths = Set(reads.map(\.keys))
    guard !paths.isEmpty, !candidates.contains(where: { paths.allSatisfy($0.has) }) else { return [] }
    let closest = candidates.map { (document: $0, fits: paths.count(where: $0.has)) }.max { $0.fits < $1.fits }
    return reads.filter { closest?.document.has($0.keys) != true }.map { read in
      let name = closest.flatMap { $0.fits > 0 || candidates.count == 1 ? $0.document.name : nil } ?? "any document"
      return
        "\(read.literal.file):\(read.literal.line): \(read.keys.joined(separator: ".")) is not described in \(name)"
    }
  }

  /// The segments of the path, if the value is the result of a call such as `read(RequestPath("status"))`.
  private func route(of document: TraceEnd) -> [String?]? {
    guard document.member.isEmpty, document.token.isCode("("), let method = document.token.operand,
      ["read", "readHistory", "ask"].contains(method.text), let name = document.token.children.first,
      name.isCode("RequestPath"), let segments = name.next?.items
    else { return nil }
    return segments.map { segment in
      let values = ValueTracer().values(of: segment)
      return values.count == 1 ? values.first?.text : nil
    }
  }
}
