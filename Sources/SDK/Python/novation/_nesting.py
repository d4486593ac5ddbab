"""A bound on how deeply JSON may nest.

The decoder recurses on the C stack. Python's recursion limit would stop it in time, but packages such as web3 raise
that limit for the whole process, and a reply of nothing but `[` then ends the process.
"""

DEPTH_MAX: int = 64

_AS_BRACKETS: bytes = bytes.maketrans(b"{}", b"[]")
_OTHER_BYTES: bytes = bytes(set(range(256)) - set(b'[]{}"'))


def require_shallow(text: bytes) -> None:
    """Raises `ValueError` if arrays and objects nest deeper than `DEPTH_MAX`. It costs far less than decoding."""
    if text.count(b"[") + text.count(b"{") <= DEPTH_MAX:
        return
    # Without the escapes, every quotation mark begins or ends a string.
    marks = text.replace(b"\\\\", b"").replace(b'\\"', b"").translate(_AS_BRACKETS, _OTHER_BYTES)
    brackets = b"".join(marks.replace(b'""', b"").split(b'"')[::2])
    # Each round removes the innermost level.
    for _ in range(DEPTH_MAX):
        if not (brackets := brackets.replace(b"[]", b"")):
            return
    raise ValueError("its brackets do not match, or nest too deeply")
