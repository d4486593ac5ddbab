// The documents of validator changes.

import APIModel
import Platform
import Testing

@Suite struct ValidatorDocumentTests {
  @Test func `CHANGE-6 A change in force is written without a reason`() {
    let outcome = ChangeOutcomeDocument(
      id: 2, kind: "remove", summary: "remove v4", cause: "health", wasApproved: true, state: "inForce", height: 7)
    #expect(
      JSONText.render(outcome, pretty: false)
        == #"{"absent":[],"cause":"health","height":7,"id":2,"kind":"remove","state":"inForce","summary":"remove v4","wasApproved":true}"#
    )
  }
}
