# pragma version 0.4.3
"""
@title A stand-in for USDC
@notice It has the powers of USDC's issuer that matter to a vault, and a fee that an upgrade could add.
        Anybody may use them.
"""

event Transfer:
    sender: indexed(address)
    receiver: indexed(address)
    amount: uint256

event Approval:
    owner: indexed(address)
    spender: indexed(address)
    amount: uint256

name: public(constant(String[8])) = "Test USD"
symbol: public(constant(String[4])) = "USDC"
decimals: public(constant(uint8)) = 6

totalSupply: public(uint256)
balanceOf: public(HashMap[address, uint256])
allowance: public(HashMap[address, HashMap[address, uint256]])
isBlacklisted: public(HashMap[address, bool])
paused: public(bool)
# This much of every transfer is burnt, and does not arrive.
fee: public(uint256)


@external
def transfer(receiver: address, amount: uint256) -> bool:
    self._move(msg.sender, receiver, amount)
    return True


@external
def transferFrom(sender: address, receiver: address, amount: uint256) -> bool:
    assert not self.isBlacklisted[msg.sender], "token: blacklisted"
    assert self.allowance[sender][msg.sender] >= amount, "token: not approved"
    self.allowance[sender][msg.sender] -= amount
    self._move(sender, receiver, amount)
    return True


@external
def approve(spender: address, amount: uint256) -> bool:
    assert not self.paused, "token: paused"
    self.allowance[msg.sender][spender] = amount
    log Approval(owner=msg.sender, spender=spender, amount=amount)
    return True


@external
def mint(receiver: address, amount: uint256):
    self.totalSupply += amount
    self.balanceOf[receiver] += amount
    log Transfer(sender=empty(address), receiver=receiver, amount=amount)


@external
def set_blacklisted(account: address, is_blacklisted: bool):
    self.isBlacklisted[account] = is_blacklisted


@external
def set_paused(paused: bool):
    self.paused = paused


@external
def set_fee(fee: uint256):
    self.fee = fee


@internal
def _move(sender: address, receiver: address, amount: uint256):
    assert not self.paused, "token: paused"
    assert not self.isBlacklisted[sender] and not self.isBlacklisted[receiver], "token: blacklisted"
    assert receiver != empty(address), "token: zero address"
    assert self.balanceOf[sender] >= amount, "token: balance too low"
    fee: uint256 = min(self.fee, amount)
    self.balanceOf[sender] -= amount
    self.balanceOf[receiver] += amount - fee
    if fee != 0:
        self.totalSupply -= fee
    log Transfer(sender=sender, receiver=receiver, amount=amount - fee)
