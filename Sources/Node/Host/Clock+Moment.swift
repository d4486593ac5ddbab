// Both clocks in the form that the replica takes.

public import Consensus
import Glibc
public import Primitives
import Synchronization

extension Clock {
  static var now: Moment { Moment(monotonic: monotonic, wall: wall) }
}
