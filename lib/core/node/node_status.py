"""Answers all questions of `status` with one start of Python. `node-status` describes them."""

import contextlib
import os
import re
import shlex
import signal
import sys
from collections.abc import Callable

# Prepares a command, and returns a function that runs it in the calling process.
Load = Callable[[list[str]], Callable[[], None]]

# As `timeout` and the shell report these.
TIMED_OUT, KILLED = 124, 128
INPUT = 4


def ask(load: Load, command: list[str], seconds: str) -> tuple[int, str]:
    """Returns the exit code and standard error. Runs in a fork, since a program may hang or keep state."""
    variables: dict[str, str] = {}
    while command[0] == "env" or "=" in command[0]:
        name, is_variable, value = command[0].partition("=")
        variables, command = variables | ({name: value} if is_variable else {}), command[1:]
    run, (errors, to_errors) = load(command), os.pipe()
    if (process := os.fork()) == 0:
        os.setpgid(0, 0)
        signal.signal(signal.SIGALRM, signal.SIG_DFL)
        os.dup2(to_errors, 2)
        os.environ.update(variables)
        run()
        sys.exit(0)
    os.close(to_errors)
    signal.signal(signal.SIGALRM, lambda *_: terminate(process))
    signal.setitimer(signal.ITIMER_REAL, float(seconds))
    with open(errors, errors="replace") as stream:
        text = stream.read().rstrip("\n")
    code = os.waitstatus_to_exitcode(os.waitpid(process, 0)[1])
    if signal.setitimer(signal.ITIMER_REAL, 0)[0] == 0:
        return TIMED_OUT, text or f"no answer within {seconds} s"
    return code if code >= 0 else KILLED - code, text


def terminate(group: int) -> None:
    with contextlib.suppress(OSError):
        os.killpg(group, signal.SIGTERM)


def answer_all(load: Load, mark: str, peers: str, *questions: str) -> None:
    os.dup2(0, INPUT)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    passed: set[str] = set()
    for name, needs, seconds, quoted in zip(*[iter(questions)] * 4, strict=True):
        ignored: list[str] = []
        while passed.issuperset(needs.split()):
            without = [word for peer in ignored for word in ("--without", peer)]
            code, errors = ask(load, shlex.split(quoted) + without, seconds)
            print(f"{mark}{errors}{mark} {code}", name, *ignored, flush=True)
            if code == 0:
                passed.add(name)
            mentioned = set(re.findall("[a-z0-9-]+", errors)).difference(ignored)
            more = [peer for peer in peers.split() if peer in mentioned]
            if code == 0 or name != "ready" or not more:
                break
            ignored += more
