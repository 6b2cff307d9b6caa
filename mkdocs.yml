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
      - Install: start/installing.md
      - Quick start: start/tutorial.md
      - Concepts: start/concepts.md
      - Limits and failures: guides/limits.md
  - Build:
      - Map a site: guides/site.md
      - Move totes: guides/totes.md
      - Tend a machine: guides/machine.md
      - Write and test a skill: guides/skill.md
      - Connect your software: guides/software.md
      - Simulate and size a team: guides/sizing.md
      - Bring a robot model: guides/robot-models.md
      - Run models: guides/models.md
      - See people with a camera: guides/camera.md
  - Operate:
      - Connect a robot: guides/robot.md
      - Two G1s in a lab: guides/lab.md
      - Network and keys: guides/network.md
      - Keep batteries charged: guides/batteries.md
      - Run a shift: guides/shift.md
      - Troubleshoot: guides/troubleshooting.md
      - Maintain: guides/maintenance.md
  - Reference:
      - reference/index.md
      - Promises:
          - Guarantees: reference/guarantees.md
          - What was tried: reference/support.md
          - Benchmarks: reference/benchmarks.md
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
          - Maps, and changing them: reference/sites.md
          - Areas and zones: reference/rules.md
          - Doors and lifts: reference/doors-and-lifts.md
      - Work:
          - Missions and schedules: reference/missions.md
          - Loads: reference/loads.md
          - Stations and equipment: reference/stations.md
      - Robots:
          - Drivers, computers and DDS: reference/deploying.md
          - Real bodies: reference/bodies.md
          - Unitree G1 and Booster T1: reference/humanoids.md
          - People: reference/people.md
          - Gaps in the radio: reference/radio.md
          - Health: reference/health.md
          - Wheeled vehicles: reference/vehicles.md
      - Operation:
          - Stops, evacuations and help: reference/operations.md
          - Dashboard: reference/dashboard.md
          - Alerts: reference/alerts.md
          - Events: reference/events.md
          - Metrics: reference/metrics.md
          - Security: reference/security.md
          - Upgrade: reference/upgrading.md
      - Programming:
          - HTTP API and webhooks: reference/api.md
          - HTTP routes: reference/http.md
          - Python client: reference/client.md
          - Requests: reference/requests.md
          - Skills and costs: reference/extending.md
          - Skill interface: reference/skills.md
          - Allocators: reference/allocators.md
          - VirtualTeam: reference/testing.md
      - ROS:
          - ROS tools and viewers: reference/ros-tools.md
          - Topics: reference/topics.md
          - Services: reference/services.md
          - Nav2 and Open-RMF: reference/integrations.md
      - Simulation:
          - Simulators and Gazebo: reference/simulators.md
          - Shipped skills, failures and scenarios: reference/simulation.md
          - Campaigns: reference/campaigns.md
      - Models:
          - Inference: reference/inference.md
          - Cameras and detectors: reference/cameras.md
          - Building a ladder: reference/ladders.md
          - Policies as skills: reference/policies.md
          - Roll-outs: reference/rollouts.md
          - Learning: reference/learning.md
  - Design:
      - design/index.md
      - Architecture: design/architecture.md
      - Consensus: design/consensus.md
      - Membership and squads: design/membership.md
      - Leases: design/leases.md
      - Emergency stops: design/stops.md
      - Interrupted work: design/resuming.md
      - Robots and machines: design/machine-access.md
      - Allocation: design/allocation.md
      - Shared resources: design/resources.md
      - Traffic: design/traffic.md
      - Progress: design/progress.md
  - Contribute:
      - contributing/index.md
      - Mutants: reference/mutants.md
