// The model that `consensus.tuning = "learned"` uses unless the configuration names a file.

public enum ShippedModel {
  public static func text() -> String {
    """
    novation-tuning 1
    name seed1-15b7e9f002da
    profile 1 timeout=75% delay=2500us hold=no size=65536 pause=0us expedite=no
    profile 2 timeout=75% delay=1000us hold=yes size=65536 pause=0us expedite=no
    profile 3 timeout=75% delay=6000us hold=yes size=65536 pause=3000us expedite=no
    profile 4 timeout=75% delay=1000us hold=no size=65536 pause=500us expedite=no
    profile 5 timeout=100% delay=2500us hold=no size=65536 pause=0us expedite=yes
    profile 6 timeout=200% delay=2500us hold=no size=65536 pause=1000us expedite=no
    profile 7 timeout=75% delay=1000us hold=no size=65536 pause=0us expedite=yes
    range roundTrip 0 760728
    range transactions 0 1578
    range bytes 0 529146
    range journalSync 0 43076
    range verification 0 1293170
    range roundTripSpread 0 403142
    range reached 75 100
    range validators 4 10
    if verification <= 40497
      if journalSync <= 951
        use 5
      else
        use 4
    else
      if volatility <= 290
        if verification <= 148428
          use 7
        else
          use 0
      else
        if journalSync <= 554
          use 4
        else
          use 1
    without-volatility
    if verification <= 40497
      use 5
    else
      if verification <= 148428
        use 1
      else
        use 0
    end

    """
  }
}
