# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws mutants with the operators of Cosmic Ray: first a place in the source, then a change.

It uses the operators of Cosmic Ray that change a number, a comparison, an arithmetic or logical
operator, a condition or a loop. Every place in the source is equally likely, including tuning
constants and cache sizes. Annotations, `frozen=True` and changes that mostly raise a `TypeError`,
such as `+` to `<<`, are left out.
"""

from __future__ import annotations

import importlib
import random
import re
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .mutant import Edit
from .statements import files_in

USED = re.compile(
    r'AddNot|NumberReplacer|ZeroIterationForLoop|Replace\w+With\w+'
    r'|ReplaceUnaryOperator_Delete_(Not|USub|Invert)'
    r'|ReplaceComparisonOperator_(Eq_NotEq|NotEq_Eq|Is_IsNot|IsNot_Is|[LG]tE?_[LG]tE?)'
    r'|ReplaceBinaryOperator_(Add_Sub|Sub_Add|Mul_Div|Div_Mul|FloorDiv_Mul|Mod_FloorDiv|Pow_Mul'
    r'|BitAnd_BitOr|BitOr_BitAnd)'
)
"""The others, such as `+` to `<<`, mostly raise a TypeError and would inflate the share caught."""


def draw(source: Path, count: int, seed: int) -> list[Edit]:
    """Some mutants, each on a line of its own. The same source and seed give the same ones."""
    parse = importlib.import_module('parso').parse
    provider = importlib.import_module('cosmic_ray.operators.provider').OperatorProvider()
    operators = [provider[name]() for name in sorted(provider) if USED.fullmatch(name)]
    texts = {file: (source / file).read_text(encoding='utf-8') for file in files_in(source)}
    places = defaultdict(list)
    for file, text in texts.items():
        for number, node in enumerate(_nodes(parse(text))):
            for operator in operators if node.type not in ('name', 'newline', 'string') else ():
                for index, (start, _) in enumerate(operator.mutation_positions(node)):
                    places[file, start].append((number, operator, index))
    rng, drawn = random.Random(seed), dict[tuple[str, int], Edit]()
    for file, start in rng.sample(sorted(places), len(places)):
        if len(drawn) == count:
            break
        number, operator, index = rng.choice(places[file, start])
        tree = parse(texts[file])
        node = list(_nodes(tree))[number]
        siblings = node.parent.children
        position = next(n for n, one in enumerate(siblings) if one is node)
        siblings[position] = operator.mutate(node, index)
        try:
            compile(tree.get_code(), file, 'exec')
        except SyntaxError:
            continue
        drawn.setdefault((file, start[0]), _edit(file, start[0], texts[file], tree.get_code()))
    return [drawn[key] for key in sorted(drawn)]


def _nodes(node: Any) -> Iterator[Any]:
    """A parso tree without its annotations and `frozen=True`, which decide nothing."""
    yield node
    children = getattr(node, 'children', [])
    if node.type == 'tfpdef' or (
        node.type == 'argument' and children[0].get_code().strip() == 'frozen'
    ):
        return
    for before, child in zip([None, *children], children, strict=False):
        if not (before == '->' or (node.type == 'annassign' and before == ':')):
            yield from _nodes(child)


def _edit(file: str, line: int, old: str, new: str) -> Edit:
    start = _shared(old, new)
    tail = _shared(old[start:][::-1], new[start:][::-1])
    return Edit(file, line, start, len(old) - tail, new[start : len(new) - tail])


def _shared(one: str, other: str) -> int:
    """The length of the common beginning of two texts."""
    differences = (n for n, (a, b) in enumerate(zip(one, other, strict=False)) if a != b)
    return next(differences, min(len(one), len(other)))
