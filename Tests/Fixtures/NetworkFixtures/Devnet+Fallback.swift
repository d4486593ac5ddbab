// What a node must show to its operator during and after an episode of the asynchronous fallback.

import Testing

extension Devnet {
  /// Call while the links are slow, once `node` has seen the elected block at `height`.
  func expectFallbackIsShown(on node: Int, electedHeight height: Int) {
    func shows(_ arguments: [String], _ pattern: Regex<Substring>) {
      var result: Program.Result?
      let isShown = Moment.wait {
        result = run(arguments + ["--socket", socket(node)])
        return result?.output.contains(pattern) == true
      }
      #expect(isShown, result?.summary)
    }
    shows(["status"], /(?s)warning: the asynchronous fallback is active.*\nfallback +active; .*elected block/)
    shows(["top"], /(?s)fallback active.*\nelected blocks/)
    shows(["query", "block", String(height), "--consistency", "local"], /leader by +coin/)
    #expect(Moment.wait { api(node).metric("novation_fallback_active") == 1 })
    #expect(api(node).metric("novation_fallback_finalised_total") ?? 0 > 0)
    #expect(api(node).metric("novation_fallback_invalid_messages_total") == 0)
    #expect(Moment.wait { log(node).contains("the asynchronous fallback is active") }, logs())
  }

  /// Call once the links are fast again.
  func expectFallbackHasEnded(on node: Int) {
    #expect(Moment.wait { log(node).contains("the asynchronous fallback has ended") }, logs())
    #expect(Moment.wait { api(node).metric("novation_fallback_active") == 0 })
  }
}
