// Three roles can restrict trading, each with commands of its own. The help of each ends with this list of all of them.

enum MeasureHelp {
  static let roles: String = """
    Who can halt or restrict trading:
      the risk manager        novation risk halt, reduce-only or margin
      the listing authority   novation instrument halt
      a quorum of validators  novation validator propose confirm
    Who can lift that:
      the listing authority   novation instrument resume (its own measures only)
      a quorum of validators  novation validator propose lift (anybody's)
    The risk manager's measures lapse within an hour, and a doubt of the price within five minutes, unless a quorum \
    confirms them. See docs/running-a-market.md.
    """
}
