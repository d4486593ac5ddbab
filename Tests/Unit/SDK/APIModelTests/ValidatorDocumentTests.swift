// The documents of validator changes, as nodes of this release and of earlier ones write them.

import APIModel
import Platform
import Testing

@Suite struct ValidatorDocumentTests {
  @Test func `An earlier release's answer still decodes`() throws {
    let json = """
      {"validators": [], "epoch": 0, "neededProtocolVersion": 4, "view": 9, "quorum": 3, "fastQuorum": 3, "faulty": 1,
       "slow": 1, "window": 8, "height": 8, "stateRoot": "00", "consistency": "local",
       "keys": {"epoch": 0, "groupKey": null, "threshold": 3, "holders": 4, "generating": null, "pending": false,
         "failuresInARow": 0, "epochBlocks": 200},
       "standbys": [{"name": "spare", "publicKey": "01", "address": "a:1", "state": "ready", "nominations": 3,
         "restEpochs": 0, "removals": 0, "failures": 0, "leavesSeat": false}],
       "changes": [{"id": 1, "kind": "remove", "summary": "remove v4", "proposer": "v0", "approvals": ["v0"], "needed": 3,
         "state": "open", "waitsFor": "2 more approvals", "proposedAt": 5, "approvedAt": null, "scheduledAt": null,
         "failures": 0}]}
      """
    let document = try #require(JSONText.parse(ValidatorsDocument.self, Array(json.utf8)))
    #expect(document.outcomes == nil && document.concentratedOperators == nil)
    #expect(document.changes.map(\.stage) == [nil] && document.standbys.map(\.operatorName) == [nil])
  }

  @Test func `CHANGE-6 A change in force is written without a reason`() {
    let outcome = ChangeOutcomeDocument(
      id: 2, kind: "remove", summary: "remove v4", cause: "health", wasApproved: true, state: "inForce", height: 7)
    #expect(
      JSONText.render(outcome, pretty: false)
        == #"{"absent":[],"cause":"health","height":7,"id":2,"kind":"remove","state":"inForce","summary":"remove v4","wasApproved":true}"#
    )
  }
}
