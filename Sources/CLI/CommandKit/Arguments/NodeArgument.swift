// A further node that a command talks to.

package import Client
package import Platform

/// The path of a socket, or the URL of a trading listener.
package struct NodeArgument: TypedArgument {
  package let endpoint: Endpoint

  package init(typed text: String) throws(TypedValueError) {
    guard !text.isEmpty else { throw TypedValueError(text, "is empty") }
    guard text.contains("://") else {
      endpoint = Endpoint(socket: TypedPath.expandingHome(text))
      return
    }
    do {
      endpoint = try Endpoint(url: text)
    } catch {
      throw TypedValueError("", "is neither a socket nor a URL: \(error)")
    }
  }

  package func api(caFile: String?) throws(CommandFailure) -> NodeAPI {
    do throws(TrustRoots.InvalidFile) {
      let roots: TrustRoots = if let caFile, endpoint.usesTLS { try TrustRoots(file: caFile) } else { .system }
      return NodeAPI(client: HTTPClient(endpoint, trustRoots: roots))
    } catch {
      throw CommandFailure(.usage, "--ca-file: \(error)")
    }
  }
}
