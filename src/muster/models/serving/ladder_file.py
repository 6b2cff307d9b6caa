# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ladder files: which models can answer a question, best first, and by when."""

from __future__ import annotations

import math
from importlib.util import find_spec
from pathlib import Path

from pydantic import Field, PositiveInt

from muster.core.types import ConfigurationError
from muster.models.selection.ladder import Ladder, Rung
from muster.models.selection.training import Training
from muster.models.serving.training_file import read_training
from muster.runtime.files.share import is_file
from muster.runtime.files.yaml_file import Strict, read_yaml

GR00T = 'gr00t://'


class ServerEntry(Strict):
    """How a ladder's tensors are named in the requests to a policy server."""

    inputs: dict[str, str] = Field(default_factory=dict)
    """The server's key for each input that it names differently. A dot separates nested keys."""
    outputs: dict[str, str] = Field(default_factory=dict)
    """The server's key for each output that it names differently."""
    parts: dict[str, dict[str, PositiveInt]] = Field(default_factory=dict)
    """For a tensor that the server splits along its last axis, the key and size of each part."""
    constants: dict[str, str] = Field(default_factory=dict)
    """Texts that every request holds, such as a `prompt`."""
    texts: tuple[str, ...] = ()
    """Inputs that hold UTF-8 bytes, and are sent as texts."""
    api_key_variable: str = ''
    """The environment variable that holds the server's key."""

    def keys_of(self, tensor: str, renamed: dict[str, str]) -> list[str]:
        """The server's keys for a tensor, given `inputs` or `outputs`."""
        return list(self.parts.get(tensor, ())) or [renamed.get(tensor, tensor)]


class RungEntry(Strict):
    """A model."""

    name: str = Field(min_length=1)
    model: str = Field(min_length=1)
    """A file that `open_network` takes: a path from the ladder file, or `package:path` inside an
    installed package. For the best rung, it may be a policy server: `ws://host:port` for
    openpi, or `gr00t://host:port`."""
    server: ServerEntry = Field(default_factory=ServerEntry)
    sha256: str = Field(default='', pattern='^([0-9a-f]{64})?$')
    """Of the file; another one is refused."""
    typical_s: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[s] of a call on a robot that does nothing else; 0: measured at every start."""
    energy_j: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[J] of a call; 0: what a processor takes meanwhile."""
    speed_factor: float = Field(default=1.0, ge=0, le=1)
    in_process: bool = False
    """It answers in the process that asks, and needs none of its own."""
    trained_on: str = ''
    """Statistics of its training, found like `model`; empty: it is trusted with any question."""
    providers: tuple[str, ...] = ()
    """Execution providers of ONNX Runtime, preferred first. The CPU is the fallback."""
    provider_options: dict[str, dict[str, bool | int | float | str]] = Field(default_factory=dict)
    """Options for ONNX Runtime by provider, such as TensorRT's engine cache."""
    load_s: float = Field(default=60.0, gt=0, allow_inf_nan=False)
    """[s] that loading the model may take. Building a TensorRT engine can take many minutes."""
    threads: int = Field(default=1, ge=1, le=256)
    """That ONNX Runtime uses for one call."""

    @property
    def is_remote(self) -> bool:
        """Whether it is a policy server."""
        return self.model.startswith(('ws://', 'wss://', GR00T))


class LadderFile(Strict):
    """One question and its models."""

    ladder: str = Field(pattern='^[a-z][a-z0-9_]*$')
    """Name of the question."""
    period_s: float = Field(gt=0, allow_inf_nan=False)
    deadline_s: float = Field(gt=0, allow_inf_nan=False)
    last_good_s: float | None = Field(default=None, ge=0, allow_inf_nan=False)
    least: float | dict[str, float] = -math.inf
    """Smallest value that a sound answer has: one for all outputs, or one by output name."""
    most: float | dict[str, float] = math.inf
    """Largest, likewise."""
    state: dict[str, str] = Field(default_factory=dict)
    """For each state input of recurrent rungs, the output that feeds it. Callers see neither."""
    compare: dict[str, str] = Field(default_factory=dict)
    """By output name, the measure with which a roll-out compares it."""
    stuck_calls: int = Field(default=50, ge=0)
    """Equal answers to as many different questions are no sound ones; 0: they may be."""
    safe_speed_factor: float = Field(default=0.0, ge=0, le=1)
    """[0..1] of its speed that the robot may use while no model answers."""
    reuse_s: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[s] for which an answer is given again to questions that hardly differ; 0: never."""
    alike: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """By which any value of such questions may differ."""
    priority: int = Field(default=0, ge=0, le=98)
    """Real-time priority of the models; the thread that asks has one more. 0: none."""
    memory_mb: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """For the models' processes; those that nobody asked for longest end. 0: all stay."""
    processor_w: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[W] that a processor takes while it is busy; 0: nobody knows."""
    power_w: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[W] that answers may take; 0: whatever they do."""
    slows_body: bool | None = None
    """The body depends on it, and obeys its speed factors; left out: if the file sets any."""
    workers: int = Field(default=0, ge=0, le=64)
    """Most processes that serve its queue in the inference node; 0: one per processor."""
    rungs: tuple[RungEntry, ...] = Field(min_length=1)

    @property
    def limits_speed(self) -> bool:
        """`slows_body`, or its default."""
        if self.slows_body is not None:
            return self.slows_body
        has_factors = any(rung.speed_factor < 1.0 for rung in self.rungs)
        return has_factors or 'safe_speed_factor' in self.model_fields_set

    @property
    def stands_in_s(self) -> float:
        """[s] without a good output after which no rung is in charge: `last_good_s`, or else
        long enough for one missing output. Only `last_good_s` lets an old output stand in."""
        return max(0.1, 2 * self.period_s) if self.last_good_s is None else self.last_good_s


def read_ladder(path: Path) -> tuple[LadderFile, tuple[Path, ...]]:
    """A ladder file, and where the models of its rungs are.

    Raises
    ------
    ConfigurationError
        the file has a mistake, or a model is not there.
    """
    ladder = read_yaml(path, LadderFile)
    if ladder.state and ladder.reuse_s:
        raise ConfigurationError(
            f'{path.name}: a recurrent model must see every input; remove reuse_s, or state'
        )
    if ladder.rungs[-1].is_remote or any(one.is_remote for one in ladder.rungs[1:]):
        raise ConfigurationError(
            f'{path.name}: only the first rung may be a server, and it needs a rung on the robot '
            'below it'
        )
    for rung in ladder.rungs:
        if unused := set(rung.provider_options) - set(rung.providers):
            raise ConfigurationError(
                f'{path.name}: rung {rung.name!r} has provider_options for {min(unused)!r}; list '
                'that under its providers, spelled alike'
            )
    # Before models are loaded, which takes a while, and tells how long a call does.
    rungs = [Rung(rung.name, rung.typical_s or 1.0) for rung in ladder.rungs]
    try:
        Ladder(ladder.ladder, rungs, ladder.period_s, ladder.deadline_s)
    except ConfigurationError as error:
        raise ConfigurationError(f'{path.name}: {error}') from error
    return ladder, tuple(locate(path, rung, 'model', rung.model) for rung in ladder.rungs)


def read_trainings(path: Path, ladder: LadderFile) -> tuple[Training | None, ...]:
    """What the models of a ladder file were trained on, by rung, where it says so.

    Raises
    ------
    ConfigurationError
        statistics are not there, or are none.
    """
    return tuple(
        read_training(locate(path, rung, 'trained_on', rung.trained_on))
        if rung.trained_on
        else None
        for rung in ladder.rungs
    )


def locate(ladder_file: Path, rung: RungEntry, field: str, place: str) -> Path:
    if field == 'model' and rung.is_remote:
        return Path(place)  # it has no file
    package, colon, inside = place.partition(':')
    if not colon:
        found = ladder_file.parent / place
    else:
        try:
            spec = find_spec(package)
        except (ImportError, ValueError):  # what it is to be part of is missing, or it is no name
            spec = None
        if spec is None or not spec.submodule_search_locations:
            raise ConfigurationError(
                f'{ladder_file.name}: rung {rung.name!r} needs the Python package {package!r}, '
                'which is not installed'
            )
        found = Path(spec.submodule_search_locations[0]) / inside
        if field == 'model' and rung.sha256:
            # A package keeps the weights of its earlier releases as NAME.HASH.SUFFIX.
            earlier = found.parent / f'{found.stem}.{rung.sha256[:8]}{found.suffix}'
            found = earlier if is_file(earlier) else found
    if not is_file(found):
        raise ConfigurationError(
            f'{ladder_file.name}: `{field}` of rung {rung.name!r} is not there: {found}'
        )
    return found
