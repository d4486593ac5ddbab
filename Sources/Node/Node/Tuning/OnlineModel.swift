// The contexts and profiles of `consensus.tuning = "online"` (TUNE-7 of docs/spec/protocol/tuning.md).

public enum OnlineModel {
  /// Never inlined, so that a change recompiles only this module.
  @inline(never) public static func text() -> String {
    """
    novation-tuning 1
    name online
    profile 1 timeout=75% delay=1000us hold=no size=65536 pause=0us expedite=yes
    profile 2 timeout=100% delay=auto hold=no size=65536 pause=5000us expedite=no
    profile 3 timeout=100% delay=auto hold=no size=65536 pause=25000us expedite=no
    if transactions <= 600
      if roundTrip <= 10000
        if volatility <= 149
          learn 1 0
        else
          learn 1 0
      else
        if volatility <= 149
          learn 1 0
        else
          learn 1 0
    else
      if roundTrip <= 40000
        learn 0 2 3
      else
        learn 0 1
    end

    """
  }
}
