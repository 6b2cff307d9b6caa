# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

from pathlib import Path

from setuptools import find_packages, setup

PACKAGE = 'muster'


def share(*folders: str) -> list[tuple[str, list[str]]]:
    """data_files entries that mirror whole folders under share/muster."""
    return [
        (f'share/{PACKAGE}/{path.parent}', [str(path)])
        for folder in folders
        for path in sorted(Path(folder).rglob('*'))
        if path.is_file() and '__pycache__' not in path.parts
    ]


def page() -> list[str]:
    """The files of the dashboard's web page, relative to the package."""
    root = Path('src') / PACKAGE
    files = (root / 'dashboard' / 'web' / 'page').rglob('*')
    return [str(path.relative_to(root)) for path in sorted(files) if path.is_file()]


setup(
    name=PACKAGE,
    version='0.2.0',
    description='Coordination for teams of humanoid robots, with no server',
    license='Apache-2.0',
    package_dir={'': 'src'},
    packages=find_packages('src'),
    package_data={
        'muster': ['py.typed', '*/*.pyi', '*/*/*.pyi', 'dashboard/report/style.css', *page()]
    },
    data_files=[
        ('share/ament_index/resource_index/packages', [f'resource/{PACKAGE}']),
        (f'share/{PACKAGE}', ['package.xml']),
        *share('launch', 'config'),
    ],
    python_requires='>=3.10',
    install_requires=[
        'setuptools',
        'aiohttp',
        'click',
        'cryptography',
        'google-crc32c',
        'matplotlib',
        'mcap>=1.6',
        'msgspec',
        'networkx',
        'numpy',
        'pillow',
        'psutil',
        'pydantic>=2',
        'pyproj',
        'pyyaml',
        'rich',
        'scipy',
    ],
    extras_require={'test': ['pytest', 'hypothesis']},
    zip_safe=False,
    entry_points={
        'console_scripts': [
            'muster = muster.cli.main:main',
            'muster_robot = muster.ros.robot_process:main',
            'muster_inference = muster.ros.inference_process:main',
        ],
        'muster.skills': [
            'go_to = muster.skills.go_to:GoTo',
            'inspect = muster.skills.inspect:Inspect',
            'hold = muster.skills.hold:Hold',
            'open_door = muster.skills.open_door:OpenDoor',
            'carry_parcel = muster.skills.carry_parcel:CarryParcel',
            'carry_together = muster.skills.carry_together:CarryTogether',
            'charge = muster.skills.charge:Charge',
            'sit_down = muster.skills.sit_down:SitDown',
            'stand_by = muster.skills.stand_by:StandBy',
        ],
    },
)
