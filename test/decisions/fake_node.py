"""Runs a real command of a node in this process, with a fake clock, network and child processes."""

import contextlib
import io
import os
import shutil
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from pkgutil import resolve_name
from types import ModuleType
from typing import Any, NamedTuple

from node_code import ROOT, SOURCES, NodeLoader

Json = dict[str, Any]
Files = Mapping[str, str | bytes]
# Takes the place of the exit code for a command that has not ended.
WAITS = -1
# Every sleep takes this long on the fake clock, so that a timeout needs few attempts.
SLEEP_SECONDS = 20
NO_BOOTSTRAP = {"/etc/brokers/no-bootstrap": "this cluster has run before"}
# Modules read the configuration when they are imported, so each configuration has its own.
IMPORTED: dict[str, dict[str, ModuleType]] = {}


class Outcome(NamedTuple):
    code: object
    output: str
    effects: list[str]


class Ends:
    """Equals an outcome with this exit code, this text in its output, and exactly these effects."""

    def __init__(self, code: int, text: str = "", *effects: str) -> None:
        self.wanted = Outcome(code, text, list(effects))

    def __eq__(self, other: object) -> bool:
        text = self.wanted.output
        return (
            isinstance(other, Outcome) and text in other.output and other._replace(output=text) == self.wanted
        )

    def __repr__(self) -> str:
        return repr(self.wanted)


def locate(path: str) -> Path:
    return Path(ROOT + path)


def write_files(files: Files) -> None:
    """A name that ends with a slash is a folder."""
    for name, content in files.items():
        os.makedirs(os.path.dirname(ROOT + name), exist_ok=True)
        if not name.endswith("/"):
            locate(name).write_bytes(content.encode() if isinstance(content, str) else content)


def create_error(name: str, *arguments: object) -> Exception:
    """Uses the class MODULE:NAME that the running command has imported."""
    error: Exception = resolve_name(name)(*arguments)
    return error


def ignore(*_args: object, **_options: object) -> None:
    pass


@contextlib.contextmanager
def replace_attributes(fakes: Mapping[str, object]) -> Iterator[None]:
    with contextlib.ExitStack() as undo:
        for target, fake in fakes.items():
            path, name = target.rsplit(".", 1)
            owner = sys.modules.get(path) or resolve_name(path)
            undo.callback(setattr, owner, name, getattr(owner, name))
            setattr(owner, name, fake)
        yield


def swap_modules(modules: dict[str, ModuleType]) -> dict[str, ModuleType]:
    previous = {name: sys.modules.pop(name) for name in SOURCES if name in sys.modules}
    sys.modules.update(modules)
    return previous


@dataclass
class FakeNode:
    """A container. The subclass of a product adds its configuration and the servers that answer."""

    files: Files = field(default_factory=dict)
    environment: Mapping[str, str] = field(default_factory=dict)
    # A command that takes longer on the fake clock ends with WAITS.
    max_seconds: int = 200
    now: int = field(default=0, init=False)
    # The changes that the command has made, in their order.
    effects: list[str] = field(default_factory=list, init=False)

    def configure(self) -> tuple[Files, dict[str, str]]:
        """Returns the files and variables that modules read when they are imported."""
        raise NotImplementedError

    def list_fakes(self) -> dict[str, object]:
        raise NotImplementedError

    def inspect_disk(self) -> list[str]:
        """Lists the effects that the files show after the command."""
        return []

    def sleep(self, _seconds: float) -> None:
        self.now += SLEEP_SECONDS
        if self.now > self.max_seconds:
            sys.exit(WAITS)

    def execute(self, program: str, arguments: list[str]) -> None:
        sys.argv = arguments
        NodeLoader().exec_module(ModuleType(Path(program).name))

    def run(self, command: str) -> Outcome:
        configuration, variables = self.configure()
        for folder in Path(ROOT).iterdir():
            shutil.rmtree(folder)
        write_files({**configuration, **self.files})
        output, key = io.StringIO(), repr((configuration, variables))
        fakes = {
            "concurrent.futures:ThreadPoolExecutor.map": lambda _, work, items: map(work, items),
            "os.environ": {**variables, **self.environment},
            "os.execv": self.execute,
            "os.fsync": ignore,
            "socket.create_server": ignore,
            "sys.argv": command.split(),
            "sys.stderr": output,
            "sys.stdout": output,
            "threading:Thread.start": ignore,
            "time.monotonic": lambda: self.now,
            "time.sleep": self.sleep,
        }
        code: object = 0
        outer = swap_modules(IMPORTED.get(key, {}))
        try:
            with replace_attributes(fakes | self.list_fakes()):
                self.execute(sys.argv[0], sys.argv)
        except SystemExit as end:
            code = end.code
        finally:
            IMPORTED[key] = swap_modules(outer)
        return Outcome(code, output.getvalue().replace(ROOT, ""), self.effects + self.inspect_disk())
