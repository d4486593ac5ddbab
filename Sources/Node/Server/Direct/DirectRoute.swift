// Recognises the requests that `DirectHandler` serves. Only their plain forms match: anything else, valid or not, is
// left to the router, which alone words the errors of a request's head.

import APIModel
import Clearing
import Execution
import HTTPServing
import NIOHTTP1
import Primitives

enum DirectRoute {
  case submit(isJSON: Bool, timeout: Int64)
  case read(Resource, ReadConsistency, timeout: Int64)

  enum Resource {
    case account(AccountID)
    case order(OrderID)
  }

  /// The path of a direct route, from its declaration.
  private final class Target: Sendable {
    static let submit: Target = Target(.submit)
    static let account: Target = Target(.account)
    static let order: Target = Target(.order)

    let path: String
    /// Up to the parameter, which ends the path.
    let prefix: [UInt8]

    init(_ direct: Route.Direct) {
      guard let route = Route.all.first(where: { $0.direct == direct }) else {
        preconditionFailure("no route is declared as direct: \(direct)")
      }
      path = route.path
      prefix = Array(path.utf8.prefix { $0 != UInt8(ascii: "{") })
    }
  }

  /// The route's label in the metrics.
  var path: String {
    switch self {
    case .submit: Target.submit.path
    case .read(.account, _, _): Target.account.path
    case .read(.order, _, _): Target.order.path
    }
  }

  init?(_ head: HTTPRequestHead, bodyMax: Int) {
    guard head.version == .http1_1, head.isKeepAlive else { return nil }
    var length: String?
    var type: String?
    for (name, value) in head.headers {
      if name.isField("expect") || name.isField("upgrade") || name.isField("transfer-encoding") { return nil }
      if type == nil, name.isField("content-type") { type = value }
      if name.isField("content-length") { length = value }
    }
    var uri: String = head.uri
    let route: DirectRoute? = uri.withUTF8 { bytes in
      var target: ByteScanner = ByteScanner(UnsafeRawBufferPointer(bytes))
      switch head.method {
      case .GET where length == nil: return Self.read(&target)
      case .POST:
        let isJSON = type != MediaType.bytes
        guard let size = length.flatMap({ Int($0) }), size <= min(bodyMax, TransactionCheck.bytesMax),
          !isJSON || type == MediaType.json, target.skip(bytes: Target.submit.prefix),
          let query = Query(&target), query.consistency == nil
        else { return nil }
        return .submit(isJSON: isJSON, timeout: query.timeout ?? APIServer.submitTimeout)
      default: return nil
      }
    }
    guard let route else { return nil }
    self = route
  }

  private static func read(_ target: inout ByteScanner) -> DirectRoute? {
    let resource: Resource? =
      if target.skip(bytes: Target.account.prefix) {
        target.account().map(Resource.account)
      } else if target.skip(bytes: Target.order.prefix) {
        target.number().map(Resource.order)
      } else {
        nil
      }
    guard let resource, let query = Query(&target), !query.hasWait else { return nil }
    return .read(
      resource, query.consistency ?? .linearizable, timeout: min(query.timeout ?? .max, APIServer.readTimeout))
  }

  /// The transaction of a JSON body that has nothing but its one member, without escapes.
  static func transaction(inJSON body: UnsafeRawBufferPointer) -> [UInt8]? {
    var text: ByteScanner = ByteScanner(body)
    guard text.skip(token: "{"), text.skip(token: "\"transaction\""), text.skip(token: ":"), text.skip("\"") else {
      return nil
    }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(body.count / 2)
    while let byte = text.hexByte() { bytes.append(byte) }
    return text.skip(token: "\"") && text.skip(token: "}") && text.isAtEnd ? bytes : nil
  }

  /// The rest of a target, if it is empty or a query of known parameters that each have one value.
  private struct Query {
    var consistency: ReadConsistency?
    var timeout: Int64?
    var hasWait: Bool = false

    init?(_ target: inout ByteScanner) {
      if target.isAtEnd { return }
      guard target.skip("?") else { return nil }
      repeat {
        if timeout == nil, target.skip("timeout=") {
          guard let seconds = target.number().flatMap({ Int64(exactly: $0) }),
            APIServer.timeoutSeconds.contains(seconds)
          else { return nil }
          timeout = seconds * Duration64.second
        } else if consistency == nil, target.skip("consistency=") {
          if target.skip("local") {
            consistency = .local
          } else if target.skip("linearizable") {
            consistency = .linearizable
          } else if target.skip("speculative") {
            consistency = .speculative
          } else {
            return nil
          }
        } else if target.skip("wait=final") {
          hasWait = true
        } else {
          return nil
        }
      } while target.skip("&")
      guard target.isAtEnd else { return nil }
    }
  }
}
