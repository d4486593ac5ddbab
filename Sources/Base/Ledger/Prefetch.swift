// A hint to the processor, for passes that read far more memory than its cache holds.

import CBlake2

public enum Prefetch {
  /// Starts to load the cache line of an address, so that a later read does not wait for it. It never faults.
  public static func line(at address: UnsafeRawPointer?) { cblake2_prefetch(address) }
}
