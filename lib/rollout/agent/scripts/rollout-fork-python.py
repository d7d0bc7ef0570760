"""
Runs the status script in its arguments, and each command that rollout-status-forked.sh sends to descriptor 4.
A Python command runs in a fork of this process. Starting Python and importing modules takes most of its time.

A request is its length in words, the time limit and the command, each followed by a zero byte.
The reply on descriptor 5 is the command's standard error, then a line with `REPLY_END` and the exit code.
"""

import contextlib
import importlib
import os
import re
import signal
import sys
from collections.abc import Iterator
from pathlib import Path

REQUESTS, REPLIES = 4, 5
REPLY_END = os.urandom(16).hex()
# As `timeout` and the shell report these.
TIMED_OUT, NOT_EXECUTABLE, NOT_FOUND, KILLED = 124, 126, 127, 128
INLINE = ["python3", "-B", "-c"]


def start_script() -> tuple[int, int, int]:
    """Returns its process id, and this side's descriptors for requests and replies."""
    (requests, to_server), (from_server, replies) = os.pipe(), os.pipe()
    moves = [(os.POSIX_SPAWN_DUP2, to_server, REQUESTS), (os.POSIX_SPAWN_DUP2, from_server, REPLIES)]
    command, environment = sys.argv[1:], {**os.environ, "REPLY_END": REPLY_END}
    script = os.posix_spawnp(command[0], command, environment, file_actions=moves, setsigdef=[signal.SIGPIPE])
    os.close(to_server)
    os.close(from_server)
    return script, requests, replies


def read_words(descriptor: int) -> Iterator[str]:
    rest = b""
    while data := os.read(descriptor, 65536):
        *words, rest = (rest + data).split(b"\0")
        yield from map(os.fsdecode, words)


def read_python(command: list[str]) -> str | None:
    """Returns the source of a Python command, and None for any other."""
    if command[: len(INLINE)] == INLINE:
        return command[len(INLINE)]
    with contextlib.suppress(OSError, UnicodeError):
        if os.access(command[0], os.X_OK) and re.match("#!.*python3", text := Path(command[0]).read_text()):
            return text
    return None


def import_modules(command: list[str], source: str) -> None:
    """Leaves errors to the command, which repeats the import."""
    sys.argv, sys.path[0] = command, str(Path(command[0]).parent)
    for name in re.findall(r"(?m)^(?:import|from) ([\w.]+)", source):
        with contextlib.suppress(Exception):
            importlib.import_module(name)


def await_exit(process: int, seconds: float) -> int:
    expired = []

    def terminate(*_: object) -> None:
        expired.append(True)
        os.kill(process, signal.SIGTERM)
        with contextlib.suppress(OSError):
            os.killpg(process, signal.SIGTERM)

    signal.signal(signal.SIGALRM, terminate)
    signal.setitimer(signal.ITIMER_REAL, seconds)
    # The process stays a zombie until the timer is off, so that no other gets its id.
    os.waitid(os.P_PID, process, os.WEXITED | os.WNOWAIT)
    signal.setitimer(signal.ITIMER_REAL, 0)
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    code = os.waitstatus_to_exitcode(os.waitpid(process, 0)[1])
    return TIMED_OUT if expired else code if code >= 0 else KILLED - code


def run_command(command: list[str], source: str | None) -> None:
    """Ends the process as the command would."""
    if source is None:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        try:
            os.execvp(command[0], command)
        except OSError as error:
            print(f"{command[0]}: {error.strerror}", file=sys.stderr)
            sys.exit(NOT_FOUND if isinstance(error, FileNotFoundError) else NOT_EXECUTABLE)
    if command[0] == INLINE[0]:
        sys.argv = ["-c", *command[len(INLINE) + 1 :]]
        sys.path[:0] = os.environ.get("PYTHONPATH", "").split(":")
    exec(compile(source, sys.argv[0], "exec"), {"__name__": "__main__", "__file__": sys.argv[0]})
    sys.exit(0)


def serve() -> None:
    script, requests, replies = start_script()
    words = read_words(requests)
    for count in words:
        seconds, *command = (next(words) for _ in range(int(count)))
        variables: dict[str, str] = {}
        while command[0] == "env" or "=" in command[0]:
            if (word := command.pop(0)) != "env":
                name, _, value = word.partition("=")
                variables[name] = value
        source = read_python(command)
        if source is not None and command[0] != INLINE[0]:
            import_modules(command, source)
        if (process := os.fork()) == 0:
            os.setpgid(0, 0)
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
            os.dup2(replies, 2)
            os.environ.update(variables)
            run_command(command, source)
        os.write(replies, f"\n{REPLY_END} {await_exit(process, float(seconds))}\n".encode())
    sys.exit(os.waitstatus_to_exitcode(os.waitpid(script, 0)[1]))


serve()
