# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ladder files: which models can answer a question, best first, and by when."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from contextlib import suppress
from difflib import get_close_matches
from importlib.util import find_spec
from pathlib import Path

from pydantic import Field, PositiveInt

from muster.core.types import ConfigurationError
from muster.models.selection.ladder import Ladder, Rung
from muster.models.selection.training import Training
from muster.models.serving.training_file import read_training
from muster.models.vision.pipeline import PipelineSettings
from muster.models.vision.settings import SIZE, CameraSource, DecoderEntry, PreprocessEntry
from muster.runtime.files.share import find_config, is_file
from muster.runtime.files.yaml_file import Strict, read_yaml
from muster.runtime.paths import path_beside

GR00T = 'gr00t://'
ENGINE_BUILD_S = 1800.0


class ServerEntry(Strict):
    """How a ladder's tensors are named in the requests to a policy server."""

    inputs: dict[str, str] = Field(default_factory=dict)
    """The server's key for each input that it names differently. A dot separates nested keys."""
    outputs: dict[str, str] = Field(default_factory=dict)
    """The server's key for each output that it names differently."""
    parts: dict[str, dict[str, PositiveInt]] = Field(default_factory=dict)
    """For a tensor that the server splits along its last axis, the key and size of each part."""
    constants: dict[str, str] = Field(default_factory=dict)
    """Texts that every request holds, such as `prompt`."""
    texts: tuple[str, ...] = ()
    """Inputs of type `uint8` whose UTF-8 bytes are sent as strings."""
    api_key_variable: str = ''
    """The environment variable that holds the server's key."""

    def keys_of(self, tensor: str, renamed: dict[str, str]) -> list[str]:
        """The server's keys for a tensor, given `inputs` or `outputs`."""
        return list(self.parts.get(tensor, ())) or [renamed.get(tensor, tensor)]


class RungEntry(Strict):
    """A model."""

    name: str = Field(min_length=1)
    """Unique."""
    model: str = Field(min_length=1)
    """An `.onnx`, `.npz` or `.py` file: a path relative to the ladder file, or `package:path`. The
    first rung may be a [policy server](docs/reference/inference.md#a-policy-server),
    `ws://host:port` or `gr00t://host:port`."""
    server: ServerEntry = Field(default_factory=ServerEntry)
    """The requests to a policy server."""
    sha256: str = Field(default='', pattern='^([0-9a-f]{64})?$')
    """Expected hash of the file. External weights (`.onnx.data`) are not covered: export with
    `external_data=False`."""
    typical_s: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[s] Latency on an idle computer; 0: measured at start."""
    energy_j: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[J] Energy per call; 0: latency times `processor_w`."""
    speed_factor: float = Field(default=1.0, ge=0, le=1)
    """[0..1] Share of its speed that the robot may use on this rung; 0: it stands."""
    in_process: bool = False
    """Run [in the calling process](docs/reference/inference.md#process-isolation)."""
    trained_on: str = ''
    """[Training statistics](docs/reference/inference.md#out-of-distribution-inputs) from `muster
    model statistics`, located like `model`. Without them, every input is accepted."""
    providers: tuple[str, ...] = ()
    """Execution providers of ONNX Runtime, preferred first, such as `[TensorRT, CUDA]`. The CPU is
    the fallback."""
    provider_options: dict[str, dict[str, bool | int | float | str]] = Field(default_factory=dict)
    """Options for ONNX Runtime, by provider as it is spelled under `providers`."""
    load_s: float = Field(default=60.0, gt=0, allow_inf_nan=False)
    """[s] that loading the model may take, and with `providers` the first call of each shape. With
    TensorRT, which builds an engine then, the default is 1,800. Waiting for a processor while
    loading does not count."""
    threads: int = Field(default=1, ge=1, le=256)
    """Threads of ONNX Runtime for one call."""
    size: str | None = Field(default=None, pattern=SIZE)
    """This rung's resolution, such as `320x240`; by default that of `preprocess`."""
    every: int = Field(default=1, ge=1, le=100)
    """With a `camera`, this rung takes a picture only once in so many periods, and has as many
    deadlines for it."""
    recall: float | None = Field(default=None, ge=0, le=1)
    """[0..1] Share of the objects that it finds, as `muster model ladder` has measured it."""

    @property
    def build_s(self) -> float:
        """`load_s`, or its default."""
        builds = any('tensorrt' in one.lower() for one in self.providers)
        return ENGINE_BUILD_S if builds and 'load_s' not in self.model_fields_set else self.load_s

    @property
    def is_remote(self) -> bool:
        """Whether it is a policy server."""
        return self.model.startswith(('ws://', 'wss://', GR00T))


class LadderFile(Strict):
    """One question and its models."""

    ladder: str = Field(pattern='^[a-z][a-z0-9_]*$')
    """Name: lower case, digits and underscores."""
    period_s: float = Field(gt=0, allow_inf_nan=False)
    """[s] Interval between requests."""
    deadline_s: float = Field(gt=0, allow_inf_nan=False)
    """[s] Time allowed for an output; at most the period."""
    last_good_s: float | None = Field(default=None, ge=0, allow_inf_nan=False)
    """[s] How long the last good output may stand in for a missing one, as suits a control loop;
    by default never. Longer: bridges longer gaps with staler outputs."""
    least: float | dict[str, float] = -math.inf
    """Smallest valid output value, for all outputs or by name: `{actions: -3}`."""
    most: float | dict[str, float] = math.inf
    """Largest valid output value, likewise."""
    state: dict[str, str] = Field(default_factory=dict)
    """For each state input of [recurrent rungs](docs/reference/inference.md#recurrent-models), the
    output that feeds it."""
    compare: dict[str, str] = Field(default_factory=dict)
    """By output name, the [measure](docs/reference/rollouts.md#comparing-outputs) with which a
    roll-out compares it."""
    stuck_calls: int = Field(default=50, ge=0)
    """A model that gives the same output for this many different inputs is stuck, unless that
    output is empty. 0: no check, which is the default with a `decoder`."""
    safe_speed_factor: float = Field(default=0.0, ge=0, le=1)
    """[0..1] Share of its speed that the robot may use while no model works."""
    reuse_s: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[s] How long an output is reused for similar inputs; 0: never."""
    alike: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """Largest difference per value between similar inputs."""
    priority: int = Field(default=0, ge=0, le=98)
    """[Real-time priority](docs/reference/inference.md#process-isolation) of the models, 1 to 98;
    the calling thread gets one more. 0: none."""
    memory_mb: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[MB] Limit for model processes, further workers included; the least recently used are
    unloaded. 0: no limit."""
    processor_w: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[W] Power of a busy processor, for models without `energy_j`; 0: unknown."""
    power_w: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[W] Power budget; costlier rungs are skipped, except the last. 0: no limit."""
    slows_body: bool | None = None
    """Whether the robot obeys this ladder's speed factors; by default only if the file sets
    `safe_speed_factor`, `min_recall`, a `speed_factor` below 1, or a camera's `neighbours`."""
    workers: int = Field(default=0, ge=0, le=64)
    """Most [workers](docs/reference/inference.md#the-inference-node) in the inference node; 0: the
    processors divided by `threads`."""
    sample: str = ''
    """A [real input](docs/reference/inference.md#samples) on which the rungs are tried and timed:
    an `.npz` file with one array for each input, or a picture. It is located like a model."""
    min_recall: float = Field(default=0.0, ge=0, le=1)
    """[0..1] A rung whose `recall` is lower counts as blind, and gets `safe_speed_factor`."""
    recall_basis: str = Field(default='', pattern='^(labels_[0-9a-f]{12})?$')
    """Names the labelled photographs on which `recall` was measured. A roll-out
    [compares](docs/reference/rollouts.md#recall-on-labelled-photographs) recalls with the same
    basis."""
    preprocess: PreprocessEntry | None = None
    """Makes it a [picture ladder](docs/reference/cameras.md), whose input is a picture file."""
    decoder: DecoderEntry | None = None
    """Makes its output a table of detections."""
    camera: CameraSource | None = None
    """Has the inference node feed it from a topic."""
    rungs: tuple[RungEntry, ...] = Field(min_length=1)
    """Models, best first."""

    def range_of(self, output: str) -> tuple[float, float]:
        """The smallest and the largest valid value of an output."""
        least = self.least.get(output, -math.inf) if isinstance(self.least, dict) else self.least
        most = self.most.get(output, math.inf) if isinstance(self.most, dict) else self.most
        return least, most

    @property
    def limits_speed(self) -> bool:
        """`slows_body`, or its default."""
        if self.slows_body is not None:
            return self.slows_body
        has_factors = any(rung.speed_factor < 1.0 for rung in self.rungs)
        guards = bool(self.min_recall or (self.camera and self.camera.neighbours))
        return has_factors or guards or 'safe_speed_factor' in self.model_fields_set

    @property
    def max_age_s(self) -> float:
        """That of `camera`, or its default."""
        usual_s = 2.0 * (self.period_s + self.deadline_s) * max(one.every for one in self.rungs)
        return (self.camera and self.camera.max_age_s) or usual_s

    def is_blind(self, rung: RungEntry) -> bool:
        """Whether a rung finds too little to be relied on."""
        return rung.recall is not None and rung.recall < self.min_recall

    def speed_factor_of(self, rung: RungEntry) -> float:
        return min(rung.speed_factor, self.safe_speed_factor if self.is_blind(rung) else 1.0)

    def pipeline_of(self, rung: RungEntry, folder: Path) -> PipelineSettings | None:
        """What a rung does around its model, if this is a picture ladder in that folder."""
        if self.preprocess is None:
            return None
        preprocess = self.preprocess.model_copy(update={'size': rung.size or self.preprocess.size})
        return PipelineSettings(preprocess, self.decoder, folder)

    @property
    def stands_in_s(self) -> float:
        """[s] without a good output after which no rung is in charge: `last_good_s`, or else
        long enough for one missing output. Only `last_good_s` lets an old output stand in."""
        period_s = self.period_s * max(one.every for one in self.rungs)
        return max(0.1, 2 * period_s) if self.last_good_s is None else self.last_good_s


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
    if flaw := next(_picture_flaws(ladder), ''):
        raise ConfigurationError(f'{path.name}: {flaw}')
    locate_sample(path, ladder)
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


def camera_ladders(names: Iterable[str], folder: Path) -> list[LadderFile]:
    """Return those of a robot's ladders that have a camera. The robot reports unreadable ones."""
    found = []
    for name in names:
        with suppress(ConfigurationError):
            found.append(read_yaml(find_config(name, 'ladders', folder), LadderFile))
    return [one for one in found if one.camera]


def _picture_flaws(ladder: LadderFile) -> Iterator[str]:
    camera, decoder = ladder.camera, ladder.decoder
    for rung in ladder.rungs:
        if rung.size and ladder.preprocess is None:
            yield f'rung {rung.name!r} has a size, which needs `preprocess`; add that'
        if rung.every > 1 and camera is None:
            yield f'rung {rung.name!r} has `every`, which needs a `camera`; add that'
        if ladder.preprocess and (rung.is_remote or rung.trained_on or ladder.state):
            yield 'a ladder with `preprocess` can have no server, trained_on or state; remove it'
    if all(map(ladder.is_blind, ladder.rungs)):
        yield f'every rung has a recall below min_recall ({ladder.min_recall:g}); lower that'
    if decoder and ladder.preprocess is None:
        yield 'a decoder needs `preprocess`; add that, with the size of the input'
    if camera is None:
        return
    if decoder is None or ladder.preprocess is None:
        yield 'a camera needs `preprocess` and a `decoder`; `muster model ladder` writes both'
        return
    if ladder.last_good_s or ladder.reuse_s:
        yield 'a camera gives only new results; remove last_good_s and reuse_s'
    if ladder.preprocess.channels == 'rgbd' and not camera.depth:
        yield "the channels are rgbd, so name the camera's `depth` topic"
    if camera.needs_positions and decoder.name == 'classes':
        yield 'a classifier gives no positions; remove neighbours and sightings from the camera'
    for label in set(camera.neighbours) - set(decoder.labels):
        near = get_close_matches(label, decoder.labels, 3, 0.0)
        yield f'neighbours names {label!r}, which is no label; the nearest are {", ".join(near)}'


def locate_sample(path: Path, ladder: LadderFile) -> Path | None:
    """Where the sample of a ladder file is. Raises ConfigurationError if it is missing."""
    return locate(path, None, 'sample', ladder.sample) if ladder.sample else None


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


def locate(ladder_file: Path, rung: RungEntry | None, field: str, place: str) -> Path:
    owner = 'the ladder' if rung is None else f'rung {rung.name!r}'
    if field == 'model' and rung and rung.is_remote:
        return Path(place)  # it has no file
    package, colon, inside = place.partition(':')
    if not colon:
        found = path_beside(ladder_file.parent, place)
    else:
        try:
            spec = find_spec(package)
        except (ImportError, ValueError):  # what it is to be part of is missing, or it is no name
            spec = None
        if spec is None or not spec.submodule_search_locations:
            raise ConfigurationError(
                f'{ladder_file.name}: {owner} needs the Python package {package!r}, '
                'which is not installed'
            )
        found = Path(spec.submodule_search_locations[0]) / inside
        if field == 'model' and rung and rung.sha256:
            # A package keeps the weights of its earlier releases as NAME.HASH.SUFFIX.
            earlier = found.parent / f'{found.stem}.{rung.sha256[:8]}{found.suffix}'
            found = earlier if is_file(earlier) else found
    if not is_file(found):
        raise ConfigurationError(f'{ladder_file.name}: `{field}` of {owner} is not there: {found}')
    return found
