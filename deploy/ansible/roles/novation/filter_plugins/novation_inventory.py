"""Filters that list the mistakes in an inventory. Novation itself checks the keys and values of the settings.

A *mistake* ends the run. A *doubt* is only a warning, because release 0.5.0 accepted such an inventory, and a network
may be running on it.
"""

import difflib
import ipaddress
import json
import os
import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

VALIDATORS = "novation_validators"
OBSERVERS = "novation_observers"
# A child of VALIDATORS, so that a standby has the settings of the seat that it may take.
STANDBYS = "novation_standbys"
# The keys of novation_found, each with a value of its type.
FOUNDING_TERMS: dict[str, Any] = {
    "name": "",
    "network": "",
    "insurance": 0,
    "house_capital": 0,
    "underlyings": [],
    "protected": True,
    "sealing": True,
    "vault": True,
    "custodian": "",
    "listing_authority": "",
    "key_host": "",
}
# One inventory describes one network.
SHARED_VARIABLES = (
    "novation_found",
    "novation_genesis",
    "novation_chain",
    "novation_invitation",
    "novation_vault",
    "novation_ethereum_chain",
    "novation_vault_payer",
)
KEY = re.compile("[0-9a-fA-F]{64}")
ETHEREUM_ADDRESS = re.compile("0x(?!0{40})[0-9a-fA-F]{40}")
# Printable ASCII without quotation marks and backslashes, which an environment file of systemd would interpret.
PLAIN_TEXT = re.compile(r"""(?:(?!["'\\])[ -~])*""")
# The role sets these from its own variables, and the URL must stay out of the command line.
OWN_OPTIONS = ("--vault", "--ethereum", "--ethereum-chain", "--node", "--key", "--password-file", "--check", "--json")
OPTION_VARIABLES = ("novation_vault_options", "novation_vault_watch_options", "novation_vault_pay_options")
# Plain HTTP to these addresses stays within an operator's own network (RFC 1918 and RFC 4193).
PRIVATE_NETWORKS = [ipaddress.ip_network(net) for net in ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7")]
OCTAL = re.compile(r"""(\w+)["']?\s*:\s+(0[0-7][0-7_]*)(?![\w.:])""")
# The spelling of each number with a leading zero, by its key and the value that YAML gives it.
Octals = Mapping[tuple[str, int], str]


def suggestion(name: str, known: Iterable[str], cutoff: float = 0.6) -> str:
    close = difflib.get_close_matches(name, list(known), n=1, cutoff=cutoff)
    return f" Did you mean {close[0]}?" if close else ""


def expected_type(value: Any, example: Any, takes_text: bool) -> str:
    """What the value should be, if it lacks the example's type. With `takes_text`, `-e name=true` counts too."""
    if isinstance(example, bool):
        is_word = takes_text and str(value).lower() in ("true", "false", "yes", "no")
        return "" if isinstance(value, bool) or is_word else "true or false"
    if isinstance(example, int):
        return "" if str(value).isdigit() else "a whole number"
    for kind, description in ((Mapping, "a mapping"), (list, "a list"), (str, "a string")):
        if isinstance(example, kind) and not isinstance(value, kind):
            return description
    return ""


def mistakes_of_form(given: Mapping[str, Any], examples: Mapping[str, Any], prefix: str = "") -> Iterator[str]:
    for name, value in given.items():
        if name not in examples:
            yield f"{prefix}{name} is unknown.{suggestion(str(name), examples)}"
        elif name == "novation_vault" and not isinstance(value, str):
            yield (
                "novation_vault must be the vault's address in quotes, because YAML reads 0x... as a number. "
                "To found a network with a vault, put `vault: true` into novation_found."
            )
        elif expected := expected_type(value, examples[name], takes_text=not prefix):
            yield f"{prefix}{name} must be {expected}."


def octals_in(sources: Iterable[str]) -> Octals:
    """YAML reads 0100000 as 32,768, and Ansible keeps only the result. So the spelling is sought in the files."""
    places = {Path(source) for source in sources if os.path.exists(source)}
    places |= {place.parent / name for place in places if place.is_file() for name in ("group_vars", "host_vars")}
    files = [place for place in places if place.is_file()]
    files += [Path(top, name) for place in places for top, _, names in os.walk(place) for name in names]
    texts = [file.read_text(errors="replace") for file in files if file.is_file() and os.access(file, os.R_OK)]
    return {(key, int(number.replace("_", ""), 8)): number for text in texts for key, number in OCTAL.findall(text)}


def misread_numbers(given: Mapping[str, Any], octals: Octals, prefix: str = "") -> Iterator[str]:
    for name, value in given.items():
        if isinstance(value, Mapping):
            yield from misread_numbers(value, octals, f"{prefix}{name}.")
        elif isinstance(value, int) and value > 7 and (written := octals.get((name, value))):
            yield f"{prefix}{name} is {written}, which YAML reads as {value}. Leave out the leading zero, or quote it."


def mistakes_in_settings(name: str, sections: Mapping[str, Any]) -> Iterator[str]:
    for section, values in sections.items():
        if not isinstance(values, Mapping):
            yield f"{name}.{section} must be a section with keys, as in `ledger: {{history: pruned}}`."
            continue
        for key, value in values.items():
            if value is None or isinstance(value, Mapping):
                yield f"{name}.{section}.{key} must be a string, a number, true, false or a list."


def roles_without_keys(terms: Mapping[str, Any]) -> list[str]:
    """The roles of a new network whose public keys the terms lack. One with a vault has no custodian."""
    roles = ["listing_authority"] if terms.get("vault") else ["custodian", "listing_authority"]
    return [role for role in roles if role not in terms]


def mistakes_in_founding(terms: Mapping[str, Any], groups: Mapping[str, list[str]], octals: Octals) -> Iterator[str]:
    yield from mistakes_of_form(terms, FOUNDING_TERMS, "novation_found.")
    # A genesis cannot be corrected later.
    yield from misread_numbers(terms, octals, "novation_found.")
    if "name" not in terms:
        yield "novation_found needs a name."
    if not seated(groups):
        yield f"novation_found needs hosts in the group {VALIDATORS} that are no standbys."
    for term in ("custodian", "listing_authority"):
        if term in terms and not KEY.fullmatch(str(terms[term])):
            yield f"novation_found.{term} must be a public key of 64 hexadecimal digits."
    if "key_host" not in terms and (roles := roles_without_keys(terms)):
        yield f"novation_found needs the public key of {' and of '.join(roles)}, as `novation key new` prints it."
    if "key_host" in terms and terms["key_host"] not in nodes(groups):
        yield (
            f"novation_found.key_host is {terms['key_host']}, which is no validator or observer of the inventory. "
            "If the network is founded already, copy /etc/novation/genesis.json from a host to the controller."
        )


def has_sources(genesis: str | Path) -> bool | None:
    """Whether the genesis in this file names a custody source. None if that cannot be read, which the hosts report."""
    try:
        return bool((json.loads(Path(genesis).read_bytes()).get("custody") or {}).get("sources"))
    except (OSError, ValueError, AttributeError):
        return None


def has_vault(genesis: str | Path) -> bool:
    """Whether the genesis in this file names a vault's custody source."""
    return bool(has_sources(genesis)) and "usdc-vault" in json.loads(Path(genesis).read_bytes())["custody"]["sources"]


def payer(groups: Mapping[str, list[str]], choice: str) -> str:
    """The host that runs the vault's payer, or `none`. Several payers would race, and waste each other's gas."""
    return next(iter(seated(groups)), "none") if choice == "auto" else choice


def seated(groups: Mapping[str, list[str]]) -> list[str]:
    return [host for host in groups.get(VALIDATORS, []) if host not in groups.get(STANDBYS, [])]


def genesis_file(variables: Mapping[str, Any], folder: str) -> Path:
    return Path(folder, Path(variables.get("novation_genesis", "genesis.json")).expanduser())


def is_ethereum_url(text: str) -> bool:
    try:
        parts = urlsplit(text)
        is_complete = parts.scheme in ("http", "https") and bool(parts.hostname) and parts.port != 0
    except ValueError:
        return False
    return is_complete and " " not in text and bool(PLAIN_TEXT.fullmatch(text))


def remote_server(url: str) -> str | None:
    """The name or address in a sound URL, unless that is the host itself."""
    name = (urlsplit(url).hostname or "").removesuffix(".")
    try:
        return None if ipaddress.ip_address(name).is_loopback else str(ipaddress.ip_address(name))
    except ValueError:
        return None if name == "localhost" else name


def is_exposed(url: str) -> bool:
    """Whether somebody on the way to this sound URL could change the answers. A name may lead anywhere."""
    if urlsplit(url).scheme == "https" or (server := remote_server(url)) is None:
        return False
    try:
        return not any(ipaddress.ip_address(server) in network for network in PRIVATE_NETWORKS)
    except ValueError:
        return True


def mistakes_in_vault(values: Mapping[str, Any], genesis: Path, is_validator: bool) -> Iterator[str]:
    """No message repeats the URL, which may hold an API key. The attester itself checks the address's checksum."""
    if not values["novation_vault"]:
        return
    if not ETHEREUM_ADDRESS.fullmatch(values["novation_vault"]):
        yield "novation_vault must be the vault's address: 0x and 40 hexadecimal digits, not all zero."
    if has_sources(genesis) is False:
        yield f"novation_vault is set, but {genesis} has no custody source, so this network can never have a vault."
    if values["novation_found"] and not genesis.exists() and not values["novation_found"].get("vault"):
        yield "novation_vault is set, but novation_found lacks `vault: true`, so the network could never have a vault."
    if int(values["novation_ethereum_chain"]) == 0:
        yield "novation_ethereum_chain must be the ID of an Ethereum chain, such as 1 for the main one."
    if not is_validator:
        return
    url = values["novation_ethereum"].strip()
    if not url:
        yield "novation_ethereum is missing. An attester needs the URL of its operator's own Ethereum node."
    elif not is_ethereum_url(url):
        yield "novation_ethereum must be an http or https URL in ASCII, without spaces, quotation marks or backslashes."
    elif is_exposed(url):
        yield (
            "novation_ethereum must use https, unless it is localhost or a private IP address. "
            "Anybody on the way could otherwise invent deposits, or hide a forgery from the watcher."
        )
    for name in OPTION_VARIABLES:
        options = values[name].strip()
        if not PLAIN_TEXT.fullmatch(options):
            yield f"{name} must be one line in ASCII, without quotation marks or backslashes."
        for option in OWN_OPTIONS:
            if any(word.partition("=")[0] == option for word in options.split()):
                yield f"{name} must not hold {option}, which the role decides."


def mistakes_in_duties(values: Mapping[str, Mapping[str, Any]], groups: Mapping[str, list[str]]) -> Iterator[str]:
    """Whether the hosts together keep a vault safe. `values` has the variables of each."""
    shared = next(iter(values.values()), None)
    if shared is None:
        return
    if shared["novation_vault_payer"] not in ("auto", "none", *groups.get(VALIDATORS, [])):
        yield "novation_vault_payer must be auto, none or the name of a validator or standby."
    if not shared["novation_vault"]:
        return
    validators = groups.get(VALIDATORS, [])
    if not any(str(values[host]["novation_vault_watcher"]).lower() in ("true", "yes") for host in validators):
        yield (
            "novation_vault is set, but no validator or standby runs a watcher, which alone stops a forgery. "
            "Leave novation_vault_watcher true for one at least, or novation_vault out of an inventory of observers."
        )
    # A standby may use the Ethereum node of one validator, whose seat it is likely to take.
    for hosts in (seated(groups), [host for host in validators if host not in seated(groups)]):
        host_by_server: dict[str, str] = {}
        for host in hosts:
            server = remote_server(values[host]["novation_ethereum"].strip())
            if server and (other := host_by_server.setdefault(server, host)) != host:
                yield (
                    f"{other} and {host} have the same server in novation_ethereum. Give each an Ethereum node of its "
                    "own, because one that a quorum shares could invent deposits."
                )


def doubts_about_vault(terms: Mapping[str, Any], genesis: Path) -> Iterator[str]:
    if terms.get("vault") and has_sources(genesis) is False:
        yield f"novation_found.vault comes too late: {genesis} has no custody source, and its network never gets one."


def mistakes_in_network(
    values: Mapping[str, Any], folder: str, groups: Mapping[str, list[str]], octals: Octals
) -> Iterator[str]:
    genesis, chain = genesis_file(values, folder), values["novation_chain"]
    invitation = Path(folder, Path(values["novation_invitation"]).expanduser())
    # Once there is a genesis, the terms have done their work, and the hosts that they name may go.
    if values["novation_found"] and not genesis.exists():
        yield from mistakes_in_founding(values["novation_found"], groups, octals)
    if not values["novation_found"] and genesis.exists() and not chain:
        yield f"Set novation_chain to the chain ID of {genesis}, as the network's operators confirm it."
    if chain and not KEY.fullmatch(chain):
        yield "novation_chain must be a chain ID of 64 hexadecimal digits."
    if chain and not genesis.exists() and not invitation.exists():
        yield f"novation_chain is set, but there is no genesis at {genesis}, and no invitation at {invitation}."
    if values["novation_found"] and invitation.exists() and not genesis.exists():
        yield f"novation_found makes a new network, but {invitation} is for a running one. Remove one of the two."


def mistakes_of_host(values: Mapping[str, Any], groups: Mapping[str, list[str]]) -> Iterator[str]:
    if values["novation_format"] not in ("auto", "deb", "tarball"):
        yield "novation_format must be auto, deb or tarball."
    if not 0 < int(values["novation_port"]) < 65536:
        yield "novation_port must be from 1 to 65535."
    if not re.fullmatch(r"[\w.-]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*", values["novation_address"]):
        yield "novation_address must be a host name or an IP address, without a port or brackets."
    for gateway in values["novation_gateways"]:
        if gateway not in nodes(groups) and not KEY.fullmatch(str(gateway)):
            yield f"The gateway {gateway} is neither a host nor a public key.{suggestion(str(gateway), nodes(groups))}"
    for name in ("novation_settings", "novation_host_settings", "novation_feeder_settings"):
        yield from mistakes_in_settings(name, values[name])


def mistakes_in_groups(groups: Mapping[str, list[str]]) -> Iterator[str]:
    for group in groups:
        name = group if group.startswith("nov") else f"novation_{group}"
        hint = suggestion(name, (VALIDATORS, OBSERVERS), cutoff=0.9)
        if hint and not set(groups[group]) <= set(nodes(groups)):
            yield f"The playbooks do not use the group {group}.{hint}"
    if not nodes(groups):
        yield f"The inventory has no host in the groups {VALIDATORS} and {OBSERVERS}. Is the file after -i right?"
    for host in sorted(set(groups.get(VALIDATORS, [])) & set(groups.get(OBSERVERS, []))):
        yield f"{host} is both a validator and an observer."


def doubts_about_standbys(groups: Mapping[str, list[str]]) -> Iterator[str]:
    for group in groups:
        if group != STANDBYS and (hint := suggestion(group, [STANDBYS], cutoff=0.9)):
            yield f"The group {group} makes no host a standby.{hint}"
    for host in sorted(set(groups.get(STANDBYS, [])) - set(groups.get(VALIDATORS, []))):
        yield f"{host} does not become a standby. Put {STANDBYS} under `children` of {VALIDATORS}."


def nodes(groups: Mapping[str, list[str]]) -> list[str]:
    return list(dict.fromkeys([*groups.get(VALIDATORS, []), *groups.get(OBSERVERS, [])]))


def own_variables(variables: Mapping[str, Any]) -> dict[str, Any]:
    """A value from `ansible-vault encrypt_string` is no string until it is decrypted."""
    own = {name: variables[name] for name in variables if name.startswith("novation_")}
    return {name: str(value) if hasattr(value, "__ENCRYPTED__") else value for name, value in own.items()}


def with_hosts(hosts_by_text: Mapping[str, list[str]]) -> list[str]:
    return [f"{', '.join(hosts)}: {text}" for text, hosts in hosts_by_text.items()]


def mistakes(
    groups: Mapping[str, list[str]], hostvars: Mapping[str, Any], defaults: Mapping[str, Any], sources: Iterable[str]
) -> list[str]:
    """Each mistake is named once, with the hosts that have it. `sources` are the inventory's files and folders."""
    octals = octals_in(sources)
    hosts_by_mistake: dict[str, list[str]] = {}
    host_by_endpoint: dict[str, str] = {}
    values_by_host: dict[str, dict[str, Any]] = {}
    first: tuple[str, dict[str, Any]] | None = None
    for host in nodes(groups):
        variables = hostvars[host]
        given = own_variables(variables)
        found = list(mistakes_of_form(given, defaults))
        if not found:
            values = {**defaults, "novation_address": str(variables.get("ansible_host", host)), **given}
            found += mistakes_of_host(values, groups)
            folder = variables.get("inventory_dir", ".")
            found += mistakes_in_network(values, folder, groups, octals)
            found += mistakes_in_vault(values, genesis_file(values, folder), host in groups.get(VALIDATORS, []))
            values_by_host[host] = values
            first = first or (host, values)
            for name in SHARED_VARIABLES:
                if values[name] != first[1][name]:
                    found.append(f"{name} differs from that of {first[0]}. Set it once, for the group all.")
            endpoint = f"{values['novation_address']}:{values['novation_port']}"
            if host_by_endpoint.setdefault(endpoint, host) != host:
                found.append(f"{host_by_endpoint[endpoint]} also has the address {endpoint}.")
        for mistake in found:
            hosts_by_mistake.setdefault(mistake, []).append(host)
    # The hosts can be compared only once each is sound.
    return [*mistakes_in_groups(groups), *(with_hosts(hosts_by_mistake) or mistakes_in_duties(values_by_host, groups))]


def doubts(groups: Mapping[str, list[str]], hostvars: Mapping[str, Any], sources: Iterable[str]) -> list[str]:
    """The same for the doubts."""
    octals = octals_in(sources)
    hosts_by_doubt: dict[str, list[str]] = {}
    for host in nodes(groups):
        given = own_variables(hostvars[host])
        genesis = genesis_file(given, hostvars[host].get("inventory_dir", "."))
        for doubt in (*misread_numbers(given, octals), *doubts_about_vault(given.get("novation_found", {}), genesis)):
            hosts_by_doubt.setdefault(doubt, []).append(host)
    return [*doubts_about_standbys(groups), *with_hosts(hosts_by_doubt)]


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {
            "novation_mistakes": mistakes,
            "novation_doubts": doubts,
            "novation_has_sources": has_sources,
            "novation_has_vault": has_vault,
            "novation_payer": payer,
            "novation_roles_without_keys": roles_without_keys,
        }
