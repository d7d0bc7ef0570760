"""Restores the user with which the servers authenticate to each other, with the administrator's help."""

import contextlib
import json
from collections.abc import Iterable, Iterator

import rocketmq_remoting as remoting
from drift_lines import format_password
from rocketmq_remoting import Told, Trouble


def find_changes(addresses: Iterable[str], users: list[Told]) -> Iterator[tuple[str, Told, tuple[str, str]]]:
    """Yields each broker that rejects the user, what it has of it, and credentials that it accepts."""
    password = remoting.secret("inner-password")
    for address in addresses:
        with contextlib.suppress(OSError, Trouble):
            header, _ = remoting.ask(address, remoting.HA_STATUS, signed=True)
            # During a rotation, this host may still sign with a password that must not work again.
            is_current = remoting.text_of(remoting.OWN_PASSWORD) == password
            for user in users if header["code"] == remoting.NO_PERMISSION and is_current else []:
                if user["kind"] == "Super":
                    login = user["name"], remoting.secret(user["secret"])
                    fields = {"username": remoting.inner_user(password)}
                    yield address, remoting.told(address, remoting.GET_USER, fields, signed=login), login


def describe(address: str, held: Told) -> str:
    password = remoting.secret("inner-password")
    name = remoting.inner_user(password)
    if held.get("password", password) != password:
        return format_password(name)
    return f"{remoting.name_broker(address)} rejects user {name}, which the servers need"


def compare(addresses: Iterable[str], users: list[Told]) -> dict[str, str]:
    """Returns a line of drift for each broker that rejects the user."""
    return {address: describe(address, held) for address, held, _ in find_changes(addresses, users)}


def restore(addresses: Iterable[str], users: list[Told]) -> Iterator[str]:
    password = remoting.secret("inner-password")
    name = remoting.inner_user(password)
    body = json.dumps({"username": name, "password": password, "userType": "Super", "userStatus": "enable"})
    for address, held, login in find_changes(addresses, users):
        code = remoting.UPDATE_USER if "username" in held else remoting.CREATE_USER
        remoting.told(address, code, {"username": name}, body.encode(), signed=login)
        line = describe(address, held)
        yield line if line == format_password(name) else f"fixed: {line}"
