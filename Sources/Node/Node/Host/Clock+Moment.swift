// Both clocks in the form that the replica takes.

import Consensus
import Glibc
import Platform

extension Clock {
  static var now: Moment { Moment(monotonic: monotonic, wall: wall) }
}
