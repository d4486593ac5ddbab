// A history for a judge that somebody else has written: operations in EDN, as Jepsen's checker Knossos reads them.

extension History {
  /// For each register that was used its number and its writes and linearizable reads, one event a line, from the write of 0
  /// that was there first. A client that got no answer goes on under another number, since such a process has ended. What
  /// has no answer and was seen by nobody need not have happened, and is left out: it would cost the judge most of its time.
  public var knossos: [(register: Int, text: String)] {
    registers.enumerated().compactMap { register, operations in
      let reads = operations.filter { $0.action == .read(.linearizable) && $0.outcome == .done }
      let seen = Set(reads.map(\.value))
      let judged = operations.filter {
        $0.action == .write
          ? $0.outcome != .unknown || seen.contains($0.value) : $0.action == .read(.linearizable) && $0.outcome == .done
      }
      return judged.isEmpty ? nil : (register, Self.text(judged))
    }
  }

  private static func text(_ operations: [Operation]) -> String {
    var events: [(at: Int, type: String, operation: Int)] = []
    for (number, operation) in operations.enumerated() {
      events.append((operation.began, "invoke", number))
      switch operation.outcome {
      case .done: events.append((operation.ended, "ok", number))
      case .refused: events.append((operation.ended, "fail", number))
      case .unknown: break
      }
    }
    events.sort { $0.at < $1.at }
    let clients = (operations.map(\.client).max() ?? 0) + 1
    var processes = Array(1...clients)
    var open: [Int?] = Array(repeating: nil, count: clients)
    var next = clients + 1
    var text = line(0, "invoke", "write", "0") + line(0, "ok", "write", "0")
    for event in events {
      let operation = operations[event.operation]
      let client = operation.client
      let isRead = operation.action != .write
      if event.type == "invoke" {
        if open[client] != nil {
          processes[client] = next
          next += 1
        }
        open[client] = event.operation
      } else {
        open[client] = nil
      }
      let value = isRead && event.type != "ok" ? "nil" : "\(operation.value)"
      text += line(processes[client], event.type, isRead ? "read" : "write", value)
    }
    return text
  }

  private static func line(_ process: Int, _ type: String, _ function: String, _ value: String) -> String {
    "{:process \(process), :type :\(type), :f :\(function), :value \(value)}\n"
  }
}
