# pragma version 0.4.3
"""
@title A stand-in for a Safe
@notice It makes a call once `getThreshold` of its owners have approved exactly that.
"""

getThreshold: public(uint256)
owners: HashMap[address, bool]
nonce: uint256
has_approved: HashMap[bytes32, HashMap[address, bool]]
approvals: HashMap[bytes32, uint256]


@deploy
def __init__(owners: DynArray[address, 8], threshold: uint256):
    for owner: address in owners:
        self.owners[owner] = True
    self.getThreshold = threshold


@external
def approve(to: address, data: Bytes[512]):
    call: bytes32 = keccak256(abi_encode(self.nonce, to, data))
    assert self.owners[msg.sender] and not self.has_approved[call][msg.sender], "no approval"
    self.has_approved[call][msg.sender] = True
    self.approvals[call] += 1
    if self.approvals[call] == self.getThreshold:
        self.nonce += 1
        raw_call(to, data)
