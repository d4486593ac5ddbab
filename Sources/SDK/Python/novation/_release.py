"""Whether a node's release is recent enough for this package."""

import re

from ._documents import parse
from ._errors import ReadError, malformed_as
from ._node import Failure, Node
from ._request import Request

# The release before this one. The answers of an older node lack fields that the models require.
_OLDEST: str = "0.6.0"


async def check_release(node: Node, seconds: float) -> int:
    """Raises `Failure` if the node is too old. One that does not tell passes, and its answers speak for themselves.

    Returns the protocol version that the same answer gives, or 0.
    """
    try:
        with malformed_as(ReadError, "the status"):
            status = parse(await node.fetch(Request("/v1/status"), seconds))
            release, protocol_version = str(status["version"]), status.get("protocolVersion")
    except (Failure, ReadError):
        return 0
    if re.fullmatch(r"\d{1,9}(\.\d{1,9}){2}", release, re.ASCII) and _numbers(release) < _numbers(_OLDEST):
        message = (
            f"{node.name} runs release {release}, and this client needs {_OLDEST} or later: "
            "upgrade the node, or use the client of its release"
        )
        raise Failure(message, "oldNode", is_temporary=False, is_unsent=True)
    return protocol_version if isinstance(protocol_version, int) else 0


def _numbers(release: str) -> list[int]:
    return [int(number) for number in release.split(".")]
