"""What an undamaged node answers about the past, and the comparison of another node's answers with that."""

import json
import re
from collections.abc import Iterable
from typing import Any, NamedTuple

from network import Failure, Node, digest, require, wait

PAGE_BLOCKS = 8


class Answer(NamedTuple):
    """`height` is the oldest block that it needs; None if it comes from the state or the account history."""

    path: str
    height: int | None
    content: Any

    @property
    def is_history(self) -> bool:
        return "coverage" in self.content


def ask(node: Node, path: str) -> tuple[int, Any]:
    """The status, and what later blocks do not change of the answer."""
    if path.startswith("/v1/blocks?"):
        status, body = node.request(path)
        # It begins with the newest height.
        return status, {"digest": digest(body[8:]).hex()}
    path += "" if "?" in path else "?consistency=local"
    status, body = wait(path, lambda: None if b'"indexing"' in (reply := node.request(path))[1] else reply)
    content = json.loads(body or "{}")
    if status == 200 and path.startswith(("/v1/accounts/", "/v1/events")):
        lasting = ("balances", "positions", "orders", "events", "coverage")
        content = {key: content[key] for key in lasting if key in content}
        for position in content.get("positions", []):
            for key in set(position) - {"instrument", "quantity", "averagePrice", "fees", "realised"}:
                del position[key]
    return status, content


def first_height(node: Node) -> int:
    found = re.search(rb"has blocks (\d+) to", node.request(f"/v1/blocks/{10**9}?consistency=local")[1])
    if found is None:
        raise Failure(f"{node.name} does not say which blocks it has")
    return int(found[1])


def record(node: Node, head: int, accounts: Iterable[str]) -> list[Answer]:
    answers = []

    def add(path: str, height: int | None) -> Any:
        status, content = ask(node, path)
        require(status == 200, f"the undamaged node answers {path} with {status}: {content}")
        answers.append(Answer(path, height, content))
        return content

    for height in range(1, head + 1):
        for transaction in add(f"/v1/blocks/{height}", height)["transactions"]:
            add(f"/v1/transactions/{transaction}", height)
        add(f"/v1/certificates/{height}", height)
    for height in range(1, head - PAGE_BLOCKS, PAGE_BLOCKS):
        add(f"/v1/blocks?from={height}&limit={PAGE_BLOCKS}", height)
        add(f"/v1/events?from={height}&to={height + PAGE_BLOCKS - 1}", height)
    for account in accounts:
        add(f"/v1/accounts/{account}", None)
        add(f"/v1/accounts/{account}/pnl", None)
        add(f"/v1/accounts/{account}/orders", 1)
    return answers


def unanswered(node: Node, answers: Iterable[Answer]) -> list[Answer]:
    """What the node admits that it cannot answer, apart from pruned blocks. Raises if it says anything untrue."""
    refused, first = [], first_height(node)
    for answer in (answer for answer in answers if answer.height is None or answer.height > first):
        status, content = ask(node, answer.path)
        if status != 200 or content.get("coverage") != answer.content.get("coverage"):
            refused.append((answer, status))
        # Any later certificate covers a block too, and nodes need not keep the same ones.
        elif "signature" not in content or content["height"] == answer.content["height"]:
            require(content == answer.content, f"WRONG DATA: {node.name} answers {content}, not {answer}")
    first = first_height(node)
    refused = [(answer, status) for answer, status in refused if answer.height is None or answer.height > first]
    for answer, status in refused:
        require(status != 404, f"WRONG DATA: {node.name} denies {answer.path}")
    return [answer for answer, _ in refused]
