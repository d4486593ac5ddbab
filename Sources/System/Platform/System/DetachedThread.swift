// A thread for a call that may block for a long time. It belongs to no pool, and nothing waits for it when the process ends.

import Glibc

public enum DetachedThread {
  private final class Job {
    let body: @Sendable () -> Void
    init(_ body: @escaping @Sendable () -> Void) { self.body = body }
  }

  /// Returns 0, or the error number if the system has no thread to give.
  public static func start(_ body: @escaping @Sendable () -> Void) -> Int32 {
    let job: Unmanaged<Job> = Unmanaged.passRetained(Job(body))
    var thread: pthread_t = pthread_t()
    let code: Int32 = pthread_create(
      &thread, nil,
      { pointer in
        if let pointer { Unmanaged<Job>.fromOpaque(pointer).takeRetainedValue().body() }
        return nil
      }, job.toOpaque())
    if code == 0 { pthread_detach(thread) } else { job.release() }
    return code
  }
}
