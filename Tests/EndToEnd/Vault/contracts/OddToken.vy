# pragma version 0.4.3
"""
@title A token that behaves as USDC does not, but as an upgrade could make it
@notice It checks no approval. It can report a transfer as failed, and can call back whoever calls it.
"""

decimals: public(uint8)
balanceOf: public(HashMap[address, uint256])
reports_failure: bool
callback: Bytes[100]
callback_has_succeeded: public(bool)


@deploy
def __init__(decimals: uint8):
    self.decimals = decimals


@external
def transfer(receiver: address, amount: uint256) -> bool:
    return self._move(msg.sender, receiver, amount)


@external
def transferFrom(sender: address, receiver: address, amount: uint256) -> bool:
    return self._move(sender, receiver, amount)


@external
def mint(receiver: address, amount: uint256):
    self.balanceOf[receiver] += amount


@external
def report_failure():
    self.reports_failure = True


@external
def set_callback(callback: Bytes[100]):
    self.callback = callback


@internal
def _move(sender: address, receiver: address, amount: uint256) -> bool:
    self.balanceOf[sender] -= amount
    self.balanceOf[receiver] += amount
    callback: Bytes[100] = self.callback
    if len(callback) > 0:
        self.callback = b""
        self.callback_has_succeeded = raw_call(msg.sender, callback, revert_on_failure=False)
    return not self.reports_failure
