"""Finds the address of the target, and the credentials for it."""

import http.client
import json
from dataclasses import dataclass

from backup_settings import secret, settings
from node_command import CommandError

METADATA = "100.100.100.200"
ROLES = "meta-data/ram/security-credentials/"
ROLE_KEYS = {
    "AWS_ACCESS_KEY_ID": "AccessKeyId",
    "AWS_SECRET_ACCESS_KEY": "AccessKeySecret",
    "AWS_SESSION_TOKEN": "SecurityToken",
}


@dataclass(frozen=True)
class Access:
    repositories: str
    options: list[str]
    # Holds secrets.
    variables: dict[str, str]


def metadata(path: str, header: str, value: str, method: str = "GET") -> str:
    connection = http.client.HTTPConnection(METADATA, timeout=5)
    try:
        connection.request(method, f"/latest/{path}", headers={f"X-aliyun-ecs-metadata-token{header}": value})
        response = connection.getresponse()
        if response.status != 200:
            raise CommandError(
                f"the machine has no RAM role: its metadata service answers HTTP {response.status}"
            )
        return response.read().decode().strip()
    except (OSError, http.client.HTTPException) as error:
        raise CommandError(f"the metadata service of the machine does not answer: {error}") from None
    finally:
        connection.close()


def access() -> Access:
    """Fetches the credentials each time, since the keys of a role expire."""
    own = settings()
    if not own.by_role:
        return Access(
            own.repositories, own.options, {name: secret(file) for name, file in own.variables.items()}
        )
    token = metadata("api/token", "-ttl-seconds", "300", "PUT")
    keys = json.loads(metadata(ROLES + metadata(ROLES, "", token), "", token))
    region = metadata("meta-data/region-id", "", token)
    # The internal endpoint costs nothing, and serves only its own region.
    repositories, *options = (each.replace("{region}", region) for each in (own.repositories, *own.options))
    repositories = repositories.replace(f"oss-{region}.aliyuncs.com", f"oss-{region}-internal.aliyuncs.com")
    return Access(repositories, options, {name: keys[key] for name, key in ROLE_KEYS.items()})
