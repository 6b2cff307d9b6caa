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
    - navigation.tabs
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
hooks:
  - tools/reference/redirects.py
nav:
  - Home: index.md
  - Start:
      - Install: installing.md
      - Quick start: tutorial.md
      - Concepts: concepts.md
      - Limits and failures: guides/limits.md
  - Build:
      - Map a site: guides/site.md
      - Move totes: guides/totes.md
      - Tend a machine: guides/machine.md
      - Write and test a skill: guides/skill.md
      - Connect your software: guides/software.md
      - Simulate and size a team: guides/sizing.md
      - Bring a robot model: robot-models.md
      - Run models: guides/models.md
      - See people with a camera: guides/camera.md
  - Operate:
      - Connect a robot: guides/robot.md
      - Two G1s in a lab: lab.md
      - Network and keys: guides/network.md
      - Keep batteries charged: guides/batteries.md
      - Run a shift: guides/shift.md
      - Troubleshoot: troubleshooting.md
      - Maintain: maintenance.md
  - Reference:
      - reference/index.md
      - Promises:
          - Guarantees: guarantees.md
          - What was tried: support.md
          - Benchmarks: benchmarks.md
          - Limits of input: reference/limits.md
      - Commands:
          - Command line: reference/cli.md
          - Simulate and import: reference/cli-simulate.md
          - Give work: reference/cli-work.md
          - Control: reference/cli-control.md
          - Watch: reference/cli-watch.md
          - Models: reference/cli-models.md
          - Maintain: reference/cli-maintain.md
      - Configuration:
          - Files: reference/files.md
          - Launch files and processes: reference/processes.md
          - Parameters: reference/parameters.md
      - Sites:
          - Roadmaps and checks: sites.md
          - Map formats: importing.md
          - Areas and zones: rules.md
          - Doors and lifts: doors-and-lifts.md
          - Changing a site: site-changes.md
      - Work:
          - Missions and schedules: missions.md
          - Loads: loads.md
          - Stations: stations.md
          - Machines and other equipment: equipment.md
      - Robots:
          - Drivers, computers and DDS: deploying.md
          - Real bodies: bodies.md
          - Unitree G1 and Booster T1: humanoids.md
          - People: people.md
          - Batteries: batteries.md
          - Gaps in the radio: radio.md
          - Health: health.md
          - Wheeled vehicles: vehicles.md
      - Operation:
          - Stops, evacuations and help: operations.md
          - Dashboard: dashboard.md
          - Alerts: reference/alerts.md
          - Events: reference/events.md
          - Metrics: reference/metrics.md
          - Security: security.md
          - Backup and restore: backup.md
          - Upgrade: upgrading.md
      - Programming:
          - HTTP API and webhooks: api.md
          - HTTP routes: reference/http.md
          - Python client: reference/client.md
          - Requests: reference/requests.md
          - Skills and costs: extending.md
          - Skill interface: reference/skills.md
          - Allocators: allocators.md
          - VirtualTeam: testing.md
      - ROS:
          - Topics: reference/topics.md
          - Services: reference/services.md
          - Nav2 and Open-RMF: integrations.md
      - Simulation:
          - Simulators and scenarios: simulation.md
          - Gazebo: gazebo.md
          - Shipped skills, failures and scenarios: reference/simulation.md
          - Campaigns: campaigns.md
          - Makers' gaits: reference/gaits.md
      - Models:
          - Inference: inference.md
          - Cameras and detectors: cameras.md
          - Building a ladder: ladders.md
          - Policies as skills: policies.md
          - Roll-outs: rollouts.md
          - Learning: learning.md
  - Design:
      - design.md
      - Architecture: architecture.md
      - Consensus: consensus.md
      - Membership and squads: membership.md
      - Leases: leases.md
      - Emergency stops: stops.md
      - Interrupted work: resuming.md
      - Robots and machines: machine-access.md
      - Allocation: allocation.md
      - Expecting demand: demand.md
      - Shared resources: resources.md
      - Traffic: traffic.md
      - Progress: progress.md
  - Contribute:
      - contributing/index.md
      - Simulated shifts: shifts.md
      - Mutants: reference/mutants.md
