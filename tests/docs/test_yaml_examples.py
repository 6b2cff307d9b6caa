# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every YAML example of the manual is read by the reader of its kind of file."""

import warnings

import pydantic
import pytest
import yaml

from muster.client.models import MissionModel
from muster.core.types import ConfigurationError
from muster.models.serving.ladder_file import LadderFile
from muster.runtime.equipment_file import EquipmentFile
from muster.runtime.files.health_file import HealthFile
from muster.runtime.files.robots.model_file import ModelFile
from muster.runtime.files.scenario_file import Scenario
from muster.runtime.files.team_file import Team
from muster.runtime.files.text_file import InputWarning
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_file import read_yaml
from muster.scenarios.campaigns.campaign_file import Campaign

from .pages import all_blocks, relative

MODELS = (
    *(Team, World, Scenario, MissionModel, LadderFile),
    *(EquipmentFile, HealthFile, ModelFile, Campaign),
)
OF_OTHER_PROGRAMS = ('scrape_configs', 'ros__parameters')
"""Keys of the files of Prometheus and ROS."""
EXAMPLES = [
    pytest.param(block, id=f'{relative(block.page)}:{block.line}')
    for block in all_blocks('yaml')
    if not any(f'{key}:' in block.code for key in OF_OTHER_PROGRAMS)
]


def narrowed(model, keys):
    """The model itself for a whole file. For an excerpt, one with only the fields that it has."""
    if all(name in keys for name, info in model.model_fields.items() if info.is_required()):
        return model
    fields = {
        name: (model.model_fields[name].annotation, model.model_fields[name]) for name in keys
    }
    return pydantic.create_model(model.__name__, __config__=model.model_config, **fields)


def turned_to_text(written, read, at=''):
    """The locations of numbers and switches that the reader has made text."""
    if isinstance(written, dict) and isinstance(read, dict):
        parts = [(written[key], read[key], f'{at}.{key}') for key in written if key in read]
    elif isinstance(written, list) and isinstance(read, list | tuple):
        parts = [(a, b, f'{at}[]') for a, b in zip(written, read, strict=False)]
    else:
        return [at] if isinstance(written, int | float) and isinstance(read, str) else []
    return [location for part in parts for location in turned_to_text(*part)]


def objections(text, folder):
    """Why no kind of file accepts a text as it is written; nothing if one does."""
    (folder / 'example.yaml').write_text(text, encoding='utf-8')
    written, found = yaml.safe_load(text), []
    for model in (one for one in MODELS if written.keys() <= one.model_fields.keys()):
        try:
            with warnings.catch_warnings():
                warnings.simplefilter('error', InputWarning)
                read = read_yaml(folder / 'example.yaml', narrowed(model, written))
        except (ConfigurationError, InputWarning) as error:
            found.append(f'as {model.__name__}: {error}')
            continue
        if model is MissionModel:
            read.to_spec(0.0)
        return turned_to_text(written, read.model_dump(warnings=False))
    return found or ['no kind of file has these keys']


@pytest.mark.parametrize('block', EXAMPLES)
def test_an_example_means_what_it_says(block, tmp_path):
    assert objections(block.code, tmp_path) == []


@pytest.mark.parametrize(
    'text',
    [
        'peoples: {}',
        'people:',
        'coordination: {lease: 3}',
        'steps: [{kind: follow_up, task: {kind: inspect, priority: 300}}]',
        'steps: [{kind: inspect}]\nlabels: {order: 17}',
    ],
)
def test_a_wrong_example_is_noticed(text, tmp_path):
    assert objections(text, tmp_path)
