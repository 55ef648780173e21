"""Splits Python files into their functions, and gives each a hash of its syntax tree, in which comments and layout don't count.

The top level of a module counts as a function. It includes its classes, and the names, decorators and parameters of its
functions, because these are evaluated when it's imported. Docstrings and annotations only count where something may read them.
"""
import ast
import hashlib
import os
import re
from typing import AbstractSet, Dict, Iterable, List, NamedTuple, Tuple, Union

# PLY takes its tokens and grammars from docstrings.
READS_DOCSTRINGS = re.compile(rb"__doc__|getdoc|yacc|ply\.lex|ply import")
READS_ANNOTATIONS = re.compile(rb"__annotat(ions|e)__|get_type_hints|get_annotations|\.(return_)?annotation\b")
# Most packages use these for the names of parameters, so they only count in the project's own code.
READS_SIGNATURES = re.compile(rb"[sS]ignature\b|getfullargspec|singledispatch")


class Function(NamedTuple):
    name: str  # such as "Parser.parse"; "" for the top level
    lines: range
    hash: str


def hash_of(node: ast.AST) -> str:
    return hashlib.sha256(ast.dump(node).encode()).hexdigest()


def remove_annotations(function: Union[ast.FunctionDef, ast.AsyncFunctionDef]) -> None:
    function.returns = None
    for part in ast.iter_child_nodes(function.args):
        if isinstance(part, ast.arg):
            part.annotation = None


def may_read_annotations(codes: AbstractSet[Tuple[str, int, str]]) -> bool:
    """Takes all code that ran, also outside the project, because a package such as typeguard turns annotations into checks."""
    if any(name == "get_type_hints" for _, _, name in codes):
        return True
    # The standard library and pytest can read annotations, but only do that for other code, or to ignore them.
    harmless = re.compile(rf"{re.escape(os.path.dirname(os.__file__))}/(?!(site|dist)-packages/)|.*/(_pytest|pluggy)/|.*/swarmperf_\w+\.py$")
    texts = texts_in({path for path, _, _ in codes if not harmless.match(path)})
    return any(READS_ANNOTATIONS.search(text) or ("-packages/" not in path and READS_SIGNATURES.search(text)) for path, text in texts.items())


def texts_in(paths: AbstractSet[str]) -> Dict[str, bytes]:
    texts = {}
    for path in paths:
        try:
            with open(path, "rb") as file:
                texts[path] = file.read()
        except OSError:  # generated code has names such as "<string>"
            pass
    return texts


class Splitter(ast.NodeTransformer):
    """Collects the functions of a module, inner ones first, and removes their bodies from the tree."""

    def __init__(self, keeps_docstrings: bool, keeps_annotations: bool) -> None:
        self.keeps_docstrings, self.keeps_annotations = keeps_docstrings, keeps_annotations
        self.is_in_function = False
        self.names: List[str] = []
        self.functions: List[Function] = []

    def enter(self, node: Union[ast.Module, ast.ClassDef, ast.FunctionDef, ast.AsyncFunctionDef]) -> List[ast.stmt]:
        """Visits everything in the node. Returns the docstring, if it counts."""
        docstring = [node.body.pop(0)] if ast.get_docstring(node, clean=False) is not None else []
        self.generic_visit(node)
        return docstring if self.keeps_docstrings else []

    def visit_Module(self, node: ast.Module) -> ast.AST:
        node.body[:0] = self.enter(node)
        self.functions.append(Function("", range(1 << 30), hash_of(node)))
        return node

    def visit_ClassDef(self, node: ast.ClassDef) -> ast.AST:
        self.names.append(node.name)
        node.body[:0] = self.enter(node)
        self.names.pop()
        return node

    def visit_FunctionDef(self, node: Union[ast.FunctionDef, ast.AsyncFunctionDef]) -> ast.AST:
        self.names.append(node.name)
        # A decorator may read the annotations, and an inner function makes them anew whenever it's defined.
        if not (self.keeps_annotations or node.decorator_list or self.is_in_function):
            remove_annotations(node)
        was_in_function, self.is_in_function = self.is_in_function, True
        docstring = self.enter(node)
        self.is_in_function = was_in_function
        first = min(part.lineno for part in (node, *node.decorator_list))
        self.functions.append(Function(".".join(self.names), range(first, (node.end_lineno or first) + 1), hash_of(node)))
        self.names.pop()
        # Calling a generator doesn't enter it, so the enclosing code's hash has to record whether the function is a generator.
        is_generator = any(isinstance(part, (ast.Yield, ast.YieldFrom)) for part in ast.walk(node))
        node.body = docstring + ([ast.Pass()] if is_generator else [])
        return node

    visit_AsyncFunctionDef = visit_FunctionDef

    def visit_If(self, node: ast.If) -> ast.AST:
        if "TYPE_CHECKING" in (getattr(node.test, "id", ""), getattr(node.test, "attr", "")):
            node.body = []  # only type checkers read it
        return self.generic_visit(node)


def is_dependency(path: str, root: str) -> bool:
    """Splitting pytest and all other packages would take seconds in each trial, so only installed copies of the project are split."""
    _, separator, module = path.rpartition("/site-packages/")
    if not separator:
        return False
    os.access("/swarmperf/ignore-probes", os.F_OK)  # The tracer would count these files as the benchmark's (opened_files.cpp).
    has_source = any(os.path.exists(root + folder + module) for folder in ("", "src/", "lib/", "python/"))
    os.access("/swarmperf/heed-probes", os.F_OK)
    return not has_source


class Sources:
    """The project's files in which code ran. Dependencies, and the files in `whole`, aren't split into functions."""

    def __init__(self, root: str, paths: AbstractSet[str], whole: AbstractSet[str], keeps_annotations: bool = True) -> None:
        self.root = root
        texts = texts_in(paths)
        keeps_docstrings = any(READS_DOCSTRINGS.search(text) for text in texts.values())
        self.functions: Dict[str, List[Function]] = {}
        for path in texts.keys() - whole:
            if is_dependency(path, root):
                continue
            try:
                splitter = Splitter(keeps_docstrings, keeps_annotations)
                splitter.visit(ast.parse(texts[path]))
                self.functions[path] = splitter.functions
            except (SyntaxError, ValueError, RecursionError):  # such as a template that was compiled to Python
                pass

    def texts_of(self, codes: Iterable[Tuple[str, int, str]]) -> Dict[str, Tuple[str, str]]:
        """Maps code objects (file, first line and name) to the name and hash of their functions, keyed like "lib/parse.py parse#0"."""
        found = {}
        for path, line, name in codes:
            functions = self.functions.get(path)
            if functions is None:
                continue
            # A lambda or a comprehension is a part of the innermost function around it.
            one = functions[-1] if name == "<module>" else next(one for one in functions if line in one.lines)
            found[self.id_of(path, one)] = one.name, one.hash
        return found

    def all_texts(self) -> Dict[str, Tuple[str, str]]:
        """Like texts_of(), but for every function in these files."""
        return {self.id_of(path, one): (one.name, one.hash) for path, functions in self.functions.items() for one in functions}

    def id_of(self, path: str, function: Function) -> str:
        number = [other for other in self.functions[path] if other.name == function.name].index(function)  # a getter and a setter share a name
        return f"{path[len(self.root):]} {function.name}#{number}"
