// A browser's EventSource gives up for good on any status but 200, and reconnects when a stream ends (HTML Living Standard,
// section 9.2.2). It therefore gets a temporary refusal as a stream that ends at once. Other clients get the status.

import APIModel
import HTTPTypes
import Hummingbird
import NIOCore

enum EventSourceRetry {
  private static let delayMilliseconds: Int = 2000

  /// `response`, or the stream that replaces it.
  static func adapt(_ response: Response, to request: Request) -> Response {
    guard response.status == .tooManyRequests || response.status.kind == .serverError, isEventSource(request) else {
      return response
    }
    let text: String = ": \(response.status)\nretry: \(delayMilliseconds)\n\n"
    return Response(
      status: .ok, headers: [.contentType: MediaType.eventStream, .cacheControl: "no-cache"],
      body: ResponseBody(byteBuffer: ByteBuffer(string: text)))
  }

  /// The standard has an EventSource bypass caches, so it sends both fields. `Accept` alone is also sent by programs that
  /// act on the status.
  private static func isEventSource(_ request: Request) -> Bool {
    request.method == .get && Route.costs[request.uri.path] == .stream
      && HeaderList.names(in: request.headers[.accept]).contains(MediaType.eventStream)
      && HeaderList.names(in: request.headers[.cacheControl]).contains("no-cache")
  }
}
