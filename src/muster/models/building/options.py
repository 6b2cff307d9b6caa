# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The arguments of a build, their checks, and the names that follow from them."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.models.building.selection import DYNAMIC, FULL, STATIC


@dataclass(frozen=True)
class BuildOptions:
    """The arguments of `muster model ladder`. None selects the default."""

    model: Path
    samples: Path | None = None
    smaller: tuple[Path, ...] = ()
    name: str | None = None
    folder: Path | None = None
    metric: str = 'agreement'
    least_quality: float | None = None
    deadline_s: float | None = None
    period_s: float | None = None
    most_samples: int = 200
    may_overwrite: bool = False
    compare: Mapping[str, str] = field(default_factory=dict)
    state: Mapping[str, str] = field(default_factory=dict)
    """Both as in a ladder file."""
    is_symmetric: bool = False
    prunes: bool = False
    distils: bool = False
    robot: str | None = None
    rounds: int = 20
    size: str | None = None
    decoder: str | None = None
    class_names: Path | None = None
    preprocess: Mapping[str, str] = field(default_factory=dict)
    labels: Path | None = None
    camera: str | None = None
    neighbours: tuple[str, ...] = ()
    min_recall: float | None = None
    min_score: float | None = None


def check_numbers(options: BuildOptions) -> None:
    given = {
        '--deadline': options.deadline_s,
        '--period': options.period_s,
        '--min-quality': options.least_quality,
        '--min-recall': options.min_recall,
        '--min-score': options.min_score,
    }
    for option, value in given.items():
        if value is not None and not math.isfinite(value):
            raise ConfigurationError(f'{option} is {value}, but must be a finite number')
    if (options.deadline_s or 0.0) > (options.period_s or math.inf):
        raise ConfigurationError(
            f'--deadline is {options.deadline_s:g} s, but must be at most --period '
            f'({options.period_s:g} s)'
        )


def check_kind(options: BuildOptions, has_photographs: bool) -> None:
    """Refuse the options that belong to the other kind of samples."""
    for_pictures = {
        '--size': options.size,
        '--decoder': options.decoder,
        '--class-names': options.class_names,
        '--preprocess': options.preprocess,
        '--labels': options.labels,
        '--camera': options.camera,
        '--neighbours': options.neighbours,
        '--min-recall': options.min_recall is not None,
        '--min-score': options.min_score is not None,
    }
    for_arrays = {
        '--prune': options.prunes,
        '--distil': options.distils,
        '--robot': options.robot,
        '--state': options.state,
    }
    for option, value in (for_arrays if has_photographs else for_pictures).items():
        if value and has_photographs:
            raise ConfigurationError(f'{option} does not work with photographs; leave it out')
        if value:
            raise ConfigurationError(
                f'{option} needs photographs; give a folder of JPEG or PNG files as --samples'
            )
    if options.neighbours and not options.camera:
        raise ConfigurationError('--neighbours needs a camera; name its topic with --camera')
    if options.samples is None and (options.state or not options.robot):
        raise ConfigurationError('give --samples, or --robot for a feed-forward walking policy')


def check_targets(options: BuildOptions, targets: Sequence[Path]) -> None:
    sources = (options.model, options.samples, *options.smaller)
    for target in targets:
        if not target.exists():
            continue
        if target.is_dir() or any(target.samefile(one) for one in sources if one):
            raise ConfigurationError(
                f'{target} is one of your inputs, or a folder; choose another folder with --out'
            )
        if not options.may_overwrite:
            raise ConfigurationError(
                f'{target} exists; choose another folder with --out, or replace it with --force'
            )


def ladder_name(options: BuildOptions) -> str:
    if options.name is not None and options.name != _identifier(options.name):
        raise ConfigurationError(
            f'--name is {options.name!r}, but must be lower-case letters, digits and underscores, '
            f'such as {_identifier(options.name)!r}'
        )
    model = options.model
    return options.name or _identifier(model.resolve().name if model.is_dir() else model.stem)


def rung_names(models: Sequence[Path], trained: Sequence[str]) -> dict[str, Path]:
    """The user's models by rung name: the file's stem, numbered where that is taken."""
    named: dict[str, Path] = {}
    for path in models:
        name, number = _identifier(path.stem), 1
        while name in (FULL, DYNAMIC, STATIC, *trained, *named):
            number += 1
            name = f'{_identifier(path.stem)}_{number}'
        named[name] = path
    return named


def _identifier(text: str) -> str:
    name = re.sub(r'[^a-z0-9_]+', '_', text.lower())
    return name if name[:1].isalpha() else f'model_{name}'.rstrip('_')
