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
  - Try it:
      - Quick start: tutorial.md
      - Concepts: concepts.md
      - Simulation: simulation.md
      - Your own robot model: robot-models.md
      - Sizing a team with campaigns: campaigns.md
      - Guarantees and limits: guarantees.md
      - What was tried: support.md
  - Deploy:
      - Installing: installing.md
      - Deploying: deploying.md
      - Batteries: batteries.md
      - Expecting demand: demand.md
      - Real bodies: bodies.md
      - Unitree G1 and Booster T1: humanoids.md
      - Two G1s in a lab: lab.md
      - Security: security.md
      - Health monitoring: health.md
  - Describe a site:
      - Sites: sites.md
      - Import a map: importing.md
      - Areas, zones and closed lanes: rules.md
      - Doors and lifts: doors-and-lifts.md
      - Changing a site: site-changes.md
  - Run a shift:
      - Daily work: operations.md
      - Dashboard and recordings: dashboard.md
      - Missions, schedules and order lists: missions.md
      - Loads: loads.md
      - Stations and standing orders: stations.md
      - Machines and other equipment: equipment.md
      - Totes, machines and rounds: jobs.md
      - Troubleshooting: troubleshooting.md
      - Maintenance: maintenance.md
      - Backup and restore: backup.md
      - Upgrade: upgrading.md
  - Integrate:
      - Python client and HTTP API: api.md
      - Test your program: testing.md
      - Skills and custom costs: extending.md
      - Nav2 and Open-RMF: integrations.md
      - Wheeled vehicles: vehicles.md
  - Models:
      - Inference: inference.md
      - Policies as skills: policies.md
      - Building a ladder: ladders.md
      - Rolling out a model: rollouts.md
      - Learning from work: learning.md
  - Design:
      - Architecture: architecture.md
      - Leases: leases.md
      - Emergency stops: stops.md
      - Robots and machines: machine-access.md
      - Interrupted work: resuming.md
      - Consensus: consensus.md
      - Allocation: allocation.md
      - Your own allocator: allocators.md
      - Shared resources: resources.md
      - Traffic: traffic.md
      - Progress: progress.md
      - Gaps in the radio: radio.md
      - Simulated shifts: shifts.md
      - Membership and squads: membership.md
  - Reference:
      - Command line:
          - reference/cli.md
          - reference/cli-simulate.md
          - reference/cli-work.md
          - reference/cli-control.md
          - reference/cli-watch.md
          - reference/cli-models.md
          - reference/cli-maintain.md
      - Launch files and processes: reference/processes.md
      - Operations: reference/requests.md
      - Files: reference/files.md
      - Python client: reference/client.md
      - Skill interface: reference/skills.md
      - Limits: reference/limits.md
      - Topics: reference/topics.md
      - Services: reference/services.md
      - Events and alerts: reference/events.md
      - Metrics: reference/metrics.md
      - Parameters: reference/parameters.md
      - Skills, failures and scenarios: reference/simulation.md
      - Allocation constants: reference/allocation.md
      - Benchmarks: benchmarks.md
      - Mutants: reference/mutants.md
