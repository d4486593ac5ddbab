// The model that `consensus.tuning = "learned"` uses unless the configuration names a file. `make model` writes the text.

public enum ShippedModel {
  /// Never inlined, so that a new model recompiles only this module.
  @inline(never) public static func text() -> String {
    """
    novation-tuning 1
    name seed1-f357c6cbae7d
    profile 1 timeout=75% delay=1000us hold=no size=65536 pause=0us expedite=yes
    profile 2 timeout=75% delay=6000us hold=yes size=65536 pause=3000us expedite=no
    profile 3 timeout=100% delay=2500us hold=no size=65536 pause=0us expedite=yes
    profile 4 timeout=100% delay=auto hold=no size=65536 pause=2000us expedite=no
    profile 5 timeout=75% delay=1000us hold=no size=65536 pause=500us expedite=no
    profile 6 timeout=100% delay=auto hold=no size=65536 pause=5000us expedite=no
    profile 7 timeout=75% delay=auto hold=no size=65536 pause=0us expedite=no
    range roundTrip 0 699288
    range transactions 0 9112
    range bytes 0 1945006
    range journalSync 0 38548
    range verification 0 1246630
    range roundTripSpread 0 249490
    range reached 75 100
    range validators 4 10
    if transactions <= 342
      if roundTripSpread <= 12440
        if bytes <= 61837
          use 1
        else
          use 5
      else
        if verification <= 61814
          use 5
        else
          use 4
    else
      if verification <= 155516
        use 2
      else
        use 7
    without-volatility
    if bytes <= 78299
      if roundTripSpread <= 12346
        use 1
      else
        use 0
    else
      if verification <= 100018
        use 5
      else
        use 7
    end

    """
  }
}
