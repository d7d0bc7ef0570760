"""Runs the actions of a product's entry point. Each names a program of its folder, and first arguments."""

import contextlib
import importlib
import os
import re
import signal
import sys
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path

FOLDER = Path(__file__).parent
ENTRY_POINT = sys.argv[0]


def main(actions: Mapping[str, str]) -> None:
    """Runs the action that the first argument names. Every product also has the action `status`."""
    name, *words = sys.argv[1:] or [""]
    if name == "status":
        from node_status import answer_all

        answer_all(partial(load_command, actions), *words)
    elif name in actions:
        load_action(actions[name], words)()
    else:
        print(f"usage: {Path(ENTRY_POINT).name} {'|'.join(actions)}", file=sys.stderr)
        sys.exit(2)


def replace_process(command: list[str]) -> None:
    # Other programs would inherit that Python ignores this signal.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    os.execvp(command[0], command)


def load_command(actions: Mapping[str, str], command: list[str]) -> Callable[[], None]:
    """Imports what an action needs, so that later ones share it. Imports take most of an action's time."""
    if command[0] != ENTRY_POINT:
        return partial(replace_process, command)
    return load_action(actions[command[1]], command[2:], imports_modules=True)


def load_action(action: str, words: list[str], imports_modules: bool = False) -> Callable[[], None]:
    """Returns a function that runs the program in this process."""
    name, *first = action.split()
    path = str(FOLDER / name)
    sys.argv, source = [path, *first, *words], Path(path).read_text()
    if "python3" not in source.partition("\n")[0]:
        return partial(replace_process, sys.argv)
    for module in re.findall(r"(?m)^(?:import|from) ([\w.]+)", source) if imports_modules else []:
        # The program repeats the import, and reports its error.
        with contextlib.suppress(Exception, SystemExit):
            importlib.import_module(module)
    return partial(exec, compile(source, path, "exec"), {"__name__": "__main__", "__file__": path})
