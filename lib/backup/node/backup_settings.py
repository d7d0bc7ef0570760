"""Reads the settings that a deploy gives the backup sidecar."""

import hashlib
import json
from dataclasses import dataclass
from functools import cache
from pathlib import Path

SECRETS = Path("/etc/brokers/secrets")
RUN = Path("/run/brokers")


@dataclass(frozen=True)
class Settings:
    group: str
    product: str
    file: str
    # The place of this host among `hosts`, from 0.
    rank: int
    hosts: int
    format: int
    # Is 0 for a sidecar that only reads.
    every_seconds: int
    keep: int
    repositories: str
    options: list[str]
    # Names of secrets, by the variable in which restic gets them.
    variables: dict[str, str]
    # Whether the RAM role of the machine gives the credentials.
    by_role: bool
    # A deploy delivers the scripts before their settings, so these two have defaults.
    stack: str = ""
    # The folder of the machine that `repositories` is mounted from.
    folder: str = ""
    # The file with the CA certificates of the target. Is empty for the public CAs.
    authority: str = ""


@cache
def settings() -> Settings:
    given = json.loads(Path("/etc/backup/settings.json").read_text())
    return Settings(every_seconds=given.pop("everySeconds"), by_role=given.pop("byRole"), **given)


def secret(name: str) -> str:
    return (SECRETS / name).read_text().rstrip("\n")


def signature(role: str, text: str) -> str:
    return hashlib.sha256(f"{role} {text} {secret('backup-link')}".encode()).hexdigest()


def deployment() -> str:
    """Distinguishes the backups that this Terraform state has deployed from those of another."""
    return signature("deployment", settings().group)[:12]
