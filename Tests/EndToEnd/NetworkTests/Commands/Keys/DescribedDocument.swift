// The objects of docs/openapi.yaml, and which keys each of them has.

@testable import NetworkFixtures

struct DescribedDocument {
  let name: String
  private let schema: JSON
  private let api: OpenAPI

  /// Every schema with a name, and the objects that are described within it.
  static func all(in api: OpenAPI) -> [DescribedDocument] {
    let schemas = api.document["components"]["schemas"]
    return schemas.keys.sorted().flatMap { DescribedDocument(name: $0, schema: schemas[$0], api: api).withParts }
  }

  /// The answers of the routes whose paths have these segments, of which nil stands for any.
  static func answers(to segments: [String?], in api: OpenAPI) -> [DescribedDocument] {
    let paths = api.document["paths"]
    return paths.keys.sorted().flatMap { path -> [DescribedDocument] in
      let described = path.split(separator: "/").dropFirst()
      guard described.count == segments.count,
        zip(described, segments).allSatisfy({ $1 == nil || $0.hasPrefix("{") || String($0) == $1 })
      else { return [] }
      return paths[path].keys.sorted().map { method in
        let content = api.resolve(paths[path][method]["responses"]["200"])["content"]
        return DescribedDocument(name: "the answer of \(path)", schema: content["application/json"]["schema"], api: api)
      }
    }
  }

  /// Whether each key leads from one object to the next. A list counts as its elements.
  func has(_ keys: [String]) -> Bool {
    !keys.reduce([schema]) { schemas, key in
      schemas.flatMap(objects).map { $0["properties"][key] }.filter { $0 != .null }
    }.isEmpty
  }

  private func objects(of schema: JSON) -> [JSON] {
    let schema = api.resolve(schema)
    let inner = schema["oneOf"].list + (schema["items"] == .null ? [] : [schema["items"]])
    return inner.isEmpty ? [schema] : inner.flatMap(objects)
  }

  private var withParts: [DescribedDocument] {
    let properties = schema["properties"]
    let unnamed = [schema["items"]] + schema["oneOf"].list
    let parts = properties.keys.sorted().map { ("\(name).\($0)", properties[$0]) } + unnamed.map { (name, $0) }
    let own = properties == .null ? [] : [self]
    return own + parts.filter { $1 != .null }.flatMap { DescribedDocument(name: $0, schema: $1, api: api).withParts }
  }
}
