site_name: muster
site_description: Coordination for teams of humanoid robots, with no server
docs_dir: docs
# Pages link to each other as files, so that the site works when opened from a disk, without a web server.
use_directory_urls: false
theme:
  name: material
  # No fonts from elsewhere: the documentation has to work without a network.
  font: false
  features:
    - content.code.copy
    - navigation.sections
    - navigation.footer
    - toc.follow
  palette:
    - media: '(prefers-color-scheme: light)'
      scheme: default
      primary: blue grey
      toggle:
        icon: material/weather-night
        name: Dark
    - media: '(prefers-color-scheme: dark)'
      scheme: slate
      primary: blue grey
      toggle:
        icon: material/weather-sunny
        name: Light
plugins:
  - search
  # Its search works on a disk, too; without this script, it would load one from elsewhere.
  - offline
extra:
  polyfills:
    - scripts/iframe-worker.js
markdown_extensions:
  - admonition
  - tables
  - toc:
      permalink: true
  - pymdownx.highlight
  - pymdownx.superfences
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
nav:
  - Home: index.md
  - Getting started:
      - tutorial.md
      - concepts.md
      - guarantees.md
  - Guides:
      - installing.md
      - deploying.md
      - bodies.md
      - humanoids.md
      - lab.md
      - sites.md
      - security.md
      - health.md
      - missions.md
      - vehicles.md
      - integrations.md
      - operations.md
      - backup.md
      - dashboard.md
      - api.md
      - extending.md
      - simulation.md
      - testing.md
      - campaigns.md
      - inference.md
      - policies.md
      - ladders.md
      - rollouts.md
      - learning.md
  - Design:
      - architecture.md
      - leases.md
      - consensus.md
      - allocation.md
      - resources.md
      - traffic.md
      - membership.md
  - benchmarks.md
  - Reference:
      - reference/cli.md
      - reference/files.md
      - reference/client.md
      - reference/skills.md
      - reference/limits.md
      - reference/topics.md
      - reference/services.md
      - reference/events.md
      - reference/metrics.md
      - reference/parameters.md
      - reference/simulation.md
      - reference/allocation.md
      - reference/mutants.md
