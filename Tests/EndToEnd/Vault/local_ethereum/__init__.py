"""The parts of `local_chain.LocalChain`, from the inside out: blocks, pool, node, methods, protocol and endpoint.

Replies follow Ethereum's RPC specification (ethereum/execution-apis), and geth 1.17 where the two differ or the
specification is silent. test_adapter.py lists those facts.
"""
