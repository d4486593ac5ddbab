import Foundation
import TestSupport
import Testing

/// The helpers that `OpenAPITests` uses in both the quick and the release tier.
protocol OpenAPIFixture {
  var devnet: Devnet { get }
  var api: OpenAPI { get }
}

extension OpenAPIFixture {
  func expect(
    _ path: String, _ target: String, is status: Int, location: SourceLocation = #_sourceLocation
  ) -> Answer {
    let answer = devnet.api(0).get(target)
    #expect(answer.status == status, answer.summary, sourceLocation: location)
    #expect(api.problems("get", path, answer) == [], "\(target)", sourceLocation: location)
    return answer
  }
}
