# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teach two networks to see what is in the pictures of head cameras: a full one, and a tiny one
that learns from the full one, too.

Both look for the middles of things on a map of the picture (Zhou, Wang and Krähenbühl, *Objects as
Points*, 2019), and say there how large each is and how far away. The distance is that of the
nearest pixel in the same part of the depth image, times a factor that is learned.

    pip install torch==2.13.0 onnx onnxscript      # beside muster's own environment
    python sim/training/teach_sight.py --pictures FOLDER   # writes into sim/muster_sim/models

The seed is fixed; other versions of PyTorch give other weights, so run `bench/inference.py --only
seeing` before you ship new files.
"""

from __future__ import annotations

import argparse
import math
import time
from pathlib import Path

import numpy as np
import torch
from pictures import Pictures, take
from torch import nn
from torch.nn import functional
from written_network import forget_origin

from muster.skills.pictures import FOCAL, HEIGHT, PITCH, WIDTH
from muster.skills.sightings import KINDS, ROWS

CELL = 4
"""[pixels] along each side of a part of the map."""
ROWS_DOWN, COLUMNS_ACROSS = HEIGHT // CELL, WIDTH // CELL
NEAREST_M, FARTHEST_M = 0.3, 8.0
BATCH = 16
RATE = 3e-3
WORLDS, EACH = 80, 50
TARGETS = Path(__file__).parents[1] / 'muster_sim' / 'models'


def layer(before: int, after: int, size: int, stride: int = 1, apart: int = 1) -> nn.Module:
    """Convolution, normalised (which costs nothing in the ONNX file), rectified."""
    edge = apart * (size // 2) if size > stride else 0
    return nn.Sequential(
        nn.Conv2d(before, after, size, stride, edge, apart, bias=False),
        nn.BatchNorm2d(after),
        nn.ReLU(),
    )


class Detector(nn.Module):
    """From a picture to `ROWS` things, as `muster.skills.sightings` has it.

    Beside colour and depth it is told where in the room each pixel is: how far aside of the lens,
    and how far above it.

    Parameters
    ----------
    fine, coarse : channels of its two maps.
    dilations : one layer of the coarse map for each; how far apart the parts are that it compares.
    """

    def __init__(self, fine: int, coarse: int, dilations: tuple[int, ...]) -> None:
        super().__init__()
        across = (torch.arange(WIDTH) + 0.5 - WIDTH / 2) / FOCAL
        down = (torch.arange(HEIGHT) + 0.5 - HEIGHT / 2) / FOCAL
        rise = -math.sin(PITCH) - down * math.cos(PITCH)
        self.register_buffer(
            'rays', torch.stack((across.expand(HEIGHT, -1), rise[:, None].expand(-1, WIDTH)))
        )
        self.near = nn.Sequential(layer(6, fine // 2, 2, 2), layer(fine // 2, fine, 3, 2))
        self.far = layer(fine, coarse, 3, 2)
        self.around = nn.ModuleList(layer(coarse, coarse, 3, 1, apart) for apart in dilations)
        self.back = nn.Conv2d(coarse, fine, 1)
        self.together = layer(fine, fine, 3)
        self.tell = nn.Conv2d(fine, len(KINDS) + 5, 1)
        nn.init.constant_(self.tell.bias[: len(KINDS)], -4.0)

    def map(self, question: torch.Tensor) -> tuple[torch.Tensor, torch.Tensor]:
        """Logits (n, kinds, rows, columns) of the middles of things; and (n, 5, rows, columns)
        distances [pixels] from a part's middle to left, top, right and bottom, and range [m]."""
        color = question[..., :3].permute(0, 3, 1, 2)
        depth = question[..., 3:].permute(0, 3, 1, 2).clamp(min=NEAREST_M)
        where = self.rays * depth.clamp(max=FARTHEST_M)
        near = self.near(torch.cat((color - 0.5, 1.0 / depth, where), 1))
        far = self.far(near)
        for compare in self.around:
            far = far + compare(far)
        back = functional.interpolate(self.back(far), scale_factor=2.0, mode='nearest')
        told = self.tell(self.together(functional.relu(near + back)))
        kinds = len(KINDS)
        sides = torch.exp(told[:, kinds : kinds + 4].clamp(-3.0, 3.0)) * 2 * CELL
        nearest = -functional.max_pool2d(-depth, CELL)
        return told[:, :kinds], torch.cat(
            (sides, nearest * torch.exp(told[:, -1:].clamp(-2, 2))), 1
        )

    def forward(self, question: torch.Tensor) -> torch.Tensor:
        heat, shape = self.map(question)
        heat = torch.sigmoid(heat)
        heat = heat * (functional.max_pool2d(heat, 3, 1, 1) == heat)
        scores, places = torch.topk(heat.flatten(1), ROWS)
        parts = ROWS_DOWN * COLUMNS_ACROSS
        kind = torch.div(places, parts, rounding_mode='floor')
        part = places - kind * parts
        row = torch.div(part, COLUMNS_ACROSS, rounding_mode='floor')
        middle_x = (part - row * COLUMNS_ACROSS + 0.5) * CELL
        middle_y = (row + 0.5) * CELL
        index = part.unsqueeze(1).expand(-1, 5, -1)
        left, top, right, bottom, range_m = torch.gather(shape.flatten(2), 2, index).unbind(1)
        return torch.stack(
            (
                kind.to(scores.dtype),
                scores,
                middle_x - left,
                middle_y - top,
                middle_x + right,
                middle_y + bottom,
                range_m,
            ),
            2,
        )


FULL = (32, 48, (1, 2, 3, 1))
TINY = (16, 32, (1, 2, 1))


def targets(things: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """What the maps should be: (n, kinds, rows, columns) heat, 1 in the middles of things; the
    same for shapes (n, 5, rows, columns), nan where there is nothing; and which parts of the heat
    count."""
    count = len(things)
    heat = np.zeros((count, len(KINDS), ROWS_DOWN, COLUMNS_ACROSS), np.float32)
    counts = np.ones_like(heat)
    shape = np.full((count, 5, ROWS_DOWN, COLUMNS_ACROSS), np.nan, np.float32)
    ys, xs = (np.indices((ROWS_DOWN, COLUMNS_ACROSS)) + 0.5) * CELL
    for picture, rows in enumerate(things):
        # The nearest come last: where middles meet, theirs counts.
        for kind, left, top, right, bottom, range_m, matters in sorted(
            (row.tolist() for row in rows if row[0] >= 0), key=lambda row: -row[5]
        ):
            at = int((top + bottom) / 2 / CELL), int((left + right) / 2 / CELL)
            middle_y, middle_x = ((one + 0.5) * CELL for one in at)
            width, height = right - left, bottom - top
            if not matters:
                inside = (xs > left - 2) & (xs < right + 2) & (ys > top - 2) & (ys < bottom + 2)
                counts[picture, int(kind), inside] = 0.0
                continue
            spread_x, spread_y = max(2.0, width / 8), max(2.0, height / 8)
            bell = np.exp(
                -0.5 * (((xs - middle_x) / spread_x) ** 2 + ((ys - middle_y) / spread_y) ** 2)
            )
            np.maximum(heat[picture, int(kind)], bell, out=heat[picture, int(kind)])
            counts[picture, int(kind)][at] = 1.0
            middle = bell > 0.7
            for index, side in enumerate((xs - left, ys - top, right - xs, bottom - ys)):
                shape[picture, index][middle] = np.maximum(side, 0.5)[middle]
            shape[picture, 4][middle] = range_m
    return heat, shape, counts


def questions(pictures: Pictures, chosen: np.ndarray, random: np.random.Generator) -> torch.Tensor:
    """As the camera gives them, in light that differs."""
    color = pictures.color[chosen].astype(np.float32) / 255.0
    light = random.uniform(0.8, 1.2, (len(chosen), 1, 1, 1)) * random.uniform(
        0.95, 1.05, (len(chosen), 1, 1, 3)
    )
    color = (color * light).clip(0.0, 1.0)
    depth = pictures.depth[chosen].astype(np.float32)[..., np.newaxis]
    return torch.from_numpy(np.concatenate((color, depth), 3).astype(np.float32))


def mirrored(
    question: torch.Tensor, heat: torch.Tensor, shape: torch.Tensor, counts: torch.Tensor
) -> tuple[torch.Tensor, tuple[torch.Tensor, torch.Tensor, torch.Tensor]]:
    """Left and right exchanged."""
    sides = shape.flip(3)[:, (2, 1, 0, 3, 4)]
    return question.flip(2), (heat.flip(3), sides, counts.flip(3))


def loss(
    found: tuple[torch.Tensor, torch.Tensor],
    heat: torch.Tensor,
    shape: torch.Tensor,
    counts: torch.Tensor,
) -> torch.Tensor:
    """Focal for the middles, relative for sizes and distances."""
    said = found[0].sigmoid().clamp(1e-4, 1.0 - 1e-4)
    is_middle = heat > 0.999
    hits = ((1.0 - said) ** 2 * said.log())[is_middle].sum()
    misses = ((1.0 - heat) ** 4 * said**2 * (1.0 - said).log() * counts)[~is_middle].sum()
    things = is_middle.sum().clamp(min=1)
    known = ~shape.isnan()
    off = (found[1][known].clamp(min=1e-3).log() - shape[known].log()).abs()
    return -(hits + misses) / things + 2.0 * off.mean()


def teach(
    pupil: Detector, pictures: Pictures, epochs: int, teacher: Detector | None = None
) -> None:
    """Show all pictures so many times; with a teacher, what it sees counts as much as the
    truth."""
    random = np.random.default_rng(0)
    heat, shape, counts = map(torch.from_numpy, targets(pictures.things))
    steps = epochs * (len(heat) // BATCH)
    optimiser = torch.optim.AdamW(pupil.parameters(), lr=RATE, weight_decay=1e-4)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimiser, RATE, total_steps=steps)
    began, lately = time.monotonic(), 0.0
    order = np.concatenate([random.permutation(len(heat)) for _ in range(epochs + 1)])
    for step in range(steps):
        chosen = order[step * BATCH : (step + 1) * BATCH]
        question = questions(pictures, chosen, random)
        truth = (heat[chosen], shape[chosen], counts[chosen])
        if random.random() < 0.5:
            question, truth = mirrored(question, *truth)
        found = pupil.map(question)
        error = loss(found, *truth)
        if teacher is not None:
            with torch.no_grad():
                told = teacher.map(question)
            sees = told[0].sigmoid()
            weight = sees.amax(1, keepdim=True)
            error = error + 20.0 * ((found[0].sigmoid() - sees) ** 2).mean()
            error = error + ((found[1].log() - told[1].log()).abs() * weight).mean()
        optimiser.zero_grad()
        error.backward()
        nn.utils.clip_grad_norm_(pupil.parameters(), 5.0)
        optimiser.step()
        schedule.step()
        lately += 0.02 * (float(error.detach()) - lately) if step else float(error.detach())
        if step % 100 == 99:
            print(
                f'step {step + 1} of {steps}: error {lately:.3f}, '
                f'{time.monotonic() - began:.0f} s',
                flush=True,
            )


def write(network: Detector, target: Path) -> None:
    torch.onnx.export(
        network.eval(),
        (torch.ones(1, HEIGHT, WIDTH, 4),),
        target,
        input_names=['picture'],
        output_names=['things'],
        external_data=False,
    )
    forget_origin(target)


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__.split('\n\n')[0].replace('\n', ' '))
    options.add_argument('--output', type=Path, default=TARGETS, help='folder')
    options.add_argument('--epochs', type=int, default=14)
    options.add_argument(
        '--pictures', type=Path, required=True, help='folder that keeps them for the next time'
    )
    chosen = options.parse_args()
    torch.manual_seed(0)
    torch.set_num_threads(1)
    pictures = take(WORLDS, EACH, chosen.pictures)
    full, tiny = Detector(*FULL), Detector(*TINY)
    teach(full, pictures, chosen.epochs)
    write(full, chosen.output / 'sight_full.onnx')
    teach(tiny, pictures, chosen.epochs, full)
    write(tiny, chosen.output / 'sight_tiny.onnx')


if __name__ == '__main__':
    main()
