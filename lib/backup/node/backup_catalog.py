"""Reads the backups of a repository with their records, and deletes both together."""

import json
import time
from collections.abc import Collection, Mapping
from urllib.parse import parse_qsl, unquote

import backup_history as history
from backup_history import Backup, Identity, Snapshot
from backup_repository import RECORD, Repository
from backup_settings import RUN
from node_command import CommandError


class Catalog:
    def __init__(self, repository: Repository, own: Identity) -> None:
        self.repository, self.own = repository, own
        self.snapshots = repository.snapshots()
        self.records = {each.tags["record"]: each for each in self.snapshots if "record" in each.tags}

    def backups(self, counts: Mapping[str, Mapping[str, int]]) -> list[Backup]:
        return history.backups_of(self.snapshots, counts, self.own, time.time())

    def record(self, backup: str) -> str:
        """Returns the record of a backup. One that was interrupted at its end has none."""
        return self.repository.text(self.records[backup].id, RECORD) if backup in self.records else "{}"

    def counts_in(self, record: Snapshot) -> dict[str, int]:
        """Reads the file only for a record of an earlier release, and only once: each read takes a second."""
        if "counts" in record.tags:
            return {what: int(count) for what, count in parse_qsl(record.tags["counts"])}
        cached = RUN / f"backup-counts-{record.id}"
        try:
            return dict(json.loads(cached.read_text()))
        except (OSError, ValueError):
            counts = dict(json.loads(self.repository.text(record.id, RECORD))["counts"])
        cached.write_text(json.dumps(counts))
        return counts

    def listing(self) -> list[dict[str, object]]:
        """Lists a backup whose record is unreadable too, without counts."""
        counts = {}
        for backup, record in self.records.items():
            try:
                counts[backup] = self.counts_in(record)
            except CommandError:
                continue
        backups = self.backups(counts)
        larger, ended = dict(history.collapsed_from(backups)), history.superseded(backups, self.snapshots)

        def facts_of(each: Backup) -> dict[str, object]:
            optional = {
                "stack": unquote(each.tags.get("stack", "")) or None,
                "counts": each.counts,
                "precedes": each.tags.get("precedes"),
                "collapsedFrom": larger.get(each.id),
                "isSuperseded": each.cluster in ended or None,
                "isOfThisState": each.tags.get("deployment") == self.own.deployment,
            }
            return (
                {"id": each.id, "time": int(each.time), "bytes": each.bytes}
                | {"isOwn": each.is_own, "cluster": each.cluster}
                | {name: each.tags.get(name, "") for name in ("format", "product", "reason")}
                | {name: value for name, value in optional.items() if value is not None}
            )

        return [facts_of(each) for each in backups]

    def delete(self, backups: Collection[str], may_postpone: bool = False) -> None:
        records = [self.records[each].id for each in backups if each in self.records]
        self.repository.forget([*backups, *records], may_postpone)

    def prune(self, keep: int) -> None:
        """Postpones pruning while others use the repository."""
        own = {each.id for each in self.backups({}) if each.is_own}
        counts = {backup: self.counts_in(record) for backup, record in self.records.items() if backup in own}
        expired = history.expired(self.backups(counts), self.own, keep)
        self.delete([each.id for each in expired], may_postpone=True)
