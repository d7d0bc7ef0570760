"""Imports node code with a switch on each condition, and with its files in a temporary folder."""

import ast
import functools
import sys
import tempfile
from importlib.abc import Loader
from importlib.machinery import ModuleSpec
from pathlib import Path
from types import CodeType, ModuleType
from typing import NamedTuple

SOURCES = {path.stem: path for path in Path(__file__).resolve().parents[2].glob("lib/*/node/*.py")}
FOLDER = tempfile.TemporaryDirectory(prefix="brokers-decisions-")
ROOT = FOLDER.name
NODE_FOLDERS = "/etc/", "/proc/meminfo", "/proc/net", "/run/", "/var/"
OPPOSITES = {"any": "all", "all": "any", "min": "max", "max": "min"}
# An inverted condition may make a loop endless.
MAX_EVALUATIONS = 20_000
FORBIDDEN_EVENTS = "socket.", "subprocess.", "os.exec", "os.kill", "os.system"


class Condition(NamedTuple):
    module: str
    # The outermost function or method that contains it.
    owner: str
    line: int
    column: int


class Switches:
    """Inverts one condition, and records which ones are evaluated. Conditions are known by their index."""

    def __init__(self) -> None:
        self.conditions: list[Condition] = []
        self.reset(None)

    def reset(self, inverted: int | None) -> None:
        self.inverted = inverted
        self.evaluated: list[int] = []

    def evaluate(self, index: int, value: object) -> object:
        self.evaluated.append(index)
        if len(self.evaluated) > MAX_EVALUATIONS:
            raise RuntimeError("endless loop")
        return not value if index == self.inverted else value


SWITCHES = Switches()


def is_condition(parent: ast.AST, field: str, node: ast.expr) -> bool:
    is_negation = isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not)
    is_test = field in ("test", "ifs") or isinstance(parent, ast.BoolOp)
    return is_test or is_negation or isinstance(node, ast.Compare)


def instrument(parent: ast.AST, module: str, owner: str) -> None:
    if isinstance(parent, ast.FunctionDef):
        owner = owner or parent.name

    def add_switch(node: ast.expr, value: ast.expr) -> ast.expr:
        index = ast.Constant(len(SWITCHES.conditions))
        SWITCHES.conditions.append(Condition(module, owner, node.lineno, node.col_offset + 1))
        return ast.Call(ast.Name("_evaluate", ast.Load()), [index, value], [])

    def rewrite(field: str, node: object) -> object:
        if isinstance(node, ast.Constant):
            if isinstance(node.value, str) and node.value.startswith(NODE_FOLDERS):
                node.value = ROOT + node.value
        elif isinstance(node, ast.Name):
            if node.id in OPPOSITES:
                opposite = ast.Name(OPPOSITES[node.id], ast.Load())
                return ast.IfExp(add_switch(node, ast.Constant(True)), node, opposite)
        elif isinstance(node, ast.AST):
            instrument(node, module, owner)
        if isinstance(node, ast.expr) and is_condition(parent, field, node):
            return add_switch(node, node)
        return node

    for field, value in ast.iter_fields(parent):
        if isinstance(value, list):
            value[:] = [rewrite(field, each) for each in value]
        else:
            setattr(parent, field, rewrite(field, value))


@functools.cache
def compile_source(name: str) -> CodeType:
    tree = ast.parse(SOURCES[name].read_text())
    instrument(tree, name, "")
    return compile(ast.fix_missing_locations(tree), SOURCES[name], "exec")


class NodeLoader(Loader):
    def find_spec(self, name: str, *_: object) -> ModuleSpec | None:
        return ModuleSpec(name, self) if name in SOURCES else None

    def exec_module(self, module: ModuleType) -> None:
        vars(module).update(_evaluate=SWITCHES.evaluate, __file__=f"{ROOT}/{module.__name__}.py")
        exec(compile_source(module.__name__), vars(module))


def forbid_side_effects(event: str, _: object) -> None:
    """Keeps node code from the real network and processes, whichever condition is inverted."""
    if event.startswith(FORBIDDEN_EVENTS):
        raise RuntimeError(f"{event} has no fake")


def install_loader() -> None:
    sys.meta_path.insert(0, NodeLoader())
    sys.addaudithook(forbid_side_effects)
