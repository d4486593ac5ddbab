import Dispatch
import Ledger
import Synchronization

/// What another thread makes while this one goes on.
final class Meanwhile<Value: Sendable>: Sendable {
  private let made = Mutex<Result<Value, StoreError>?>(nil)
  private let isMade = DispatchSemaphore(value: 0)

  init(_ make: @escaping @Sendable () throws(StoreError) -> Value) {
    DispatchQueue.global().async { [self] in
      let result = Result { () throws(StoreError) in try make() }
      made.withLock { $0 = result }
      isMade.signal()
    }
  }

  /// Waits for it, once. Nobody else holds it afterwards, so a large value is not copied when it changes.
  func take() throws(StoreError) -> Value {
    // A thread that never woke would seem to `DiskWatch` to wait for the disk.
    while isMade.wait(timeout: .now() + .seconds(1)) == .timedOut {}
    let result = made.withLock { made in
      defer { made = nil }
      return made
    }
    guard let result else { preconditionFailure("taken twice") }
    return try result.get()
  }
}
