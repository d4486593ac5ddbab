// The client's side of resuming a stream, and the header lists that both sides read.

import APIModel
import Client
import Testing

@Suite struct EventSubscriptionTests {
  @Test func positionsAreKeptAndNotDispatched() async throws {
    let server: TestServer = try await TestServer { _ in
      .stream(
        [": novation stream\nid: 4\n\n", "id: 5.1\nevent: trade\ndata: {}\n\n:\n\n", ":\nid: 9\n\n", "id: 10.2\nev"],
        ends: true)
    }
    var subscription: EventSubscription = EventSubscription(target: "/v1/stream")
    var events: [ServerSentEvent] = []
    _ = try await subscription.read(
      from: HTTPClient(socket: server.socket),
      take: { event in
        events.append(event)
        return true
      })
    #expect(events == [ServerSentEvent(id: "5.1", event: "trade", data: "{}")])
    // The last event was cut off, so it must come again.
    #expect(subscription.lastEventID == "9")
  }

  @Test(arguments: [
    ("Text/HTML", ["text/html"]), (" a/b ;q=0.5 ,\tC/D,,", ["a/b", "c/d"]),
    (#"a/b;x="1,\"2,", e/f"#, ["a/b", "e/f"]), (";", []),
  ])
  func headerListsIgnoreCaseAndParameters(field: String, names: [String]) {
    #expect(HeaderList.names(in: field) == names)
  }
}
