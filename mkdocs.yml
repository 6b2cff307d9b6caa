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
  - Tutorial: tutorial.md
  - Architecture: architecture.md
  - Consensus: consensus.md
  - Allocation: allocation.md
  - Resilience: resilience.md
  - Dashboard: dashboard.md
  - Recordings: recordings.md
  - Operations: operations.md
  - Simulation: simulation.md
  - Health: health.md
  - Inference: inference.md
  - How to:
      - Put muster on your own robots: howto/own_robot.md
      - Add a cost of your own: howto/own_cost.md
      - Let robots charge: howto/charging.md
      - Let one robot at a time through: howto/zones.md
      - Share tools: howto/tools.md
      - Make a world: howto/worlds.md
      - Use Gazebo: howto/gazebo.md
      - Use Open-RMF: howto/open_rmf.md
      - Drive by Nav2: howto/nav2.md
      - Have robots know each other: howto/keys.md
      - Have several teams on one network: howto/teams.md
  - Questions and answers: faq.md
  - muster and others: comparison.md
  - Reference:
      - Topics and messages: reference/topics.md
      - Services and actions: reference/services.md
      - Events and alerts: reference/events.md
      - Parameters: reference/parameters.md
      - Files: reference/files.md
      - Command line: reference/cli.md
      - Mutants: reference/mutants.md
  - Decisions:
      - decisions/index.md
      - decisions/0001-sans-io-core.md
      - decisions/0002-one-coordinator-per-robot.md
      - decisions/0003-authority-leases.md
      - decisions/0004-asynchronous-durability.md
      - decisions/0005-commit-index-at-once.md
      - decisions/0006-the-boot-record-is-the-incarnation.md
      - decisions/0007-one-task-per-robot-and-auction.md
      - decisions/0008-ros-wheels-pinned-by-hash.md
      - decisions/0009-physics-in-its-own-process.md
      - decisions/0010-refusals-are-recorded.md
      - decisions/0011-a-restarted-robot-is-silent.md
      - decisions/0012-events-before-messages.md
      - decisions/0013-checkpoints.md
      - decisions/0014-storage-integrity.md
      - decisions/0015-news-of-a-commit-waits-a-little.md
      - decisions/0016-timing-profiles.md
      - decisions/0017-appends-are-not-multicast.md
      - decisions/0018-work-without-a-leader.md
      - decisions/0019-trades-are-agreed-before-they-commit.md
      - decisions/0020-one-evaluation-prices-everything.md
      - decisions/0023-the-ledger-says-who-belongs-to-the-team.md
      - decisions/0024-squads-form-from-the-team-file.md
      - decisions/0025-orders-are-state.md
      - decisions/0026-a-chain-of-authority.md
      - decisions/0027-auctions-in-two-levels.md
      - decisions/0028-one-zone-at-a-time.md
      - decisions/0029-tools-before-zones.md
      - decisions/0030-only-new-leaders-wait-for-old-ones.md
      - decisions/0031-envelopes-are-shared.md
      - decisions/0032-what-was-done-apart-is-settled-by-the-ledger.md
      - decisions/0033-the-leader-foresees-bids.md
      - decisions/0034-one-look-at-the-physics-per-tick.md
      - decisions/0035-a-saved-world-is-copied-whole.md
      - decisions/0036-the-team-asks-for-company.md
      - decisions/0037-lost-squads-are-dissolved.md
      - decisions/0038-simulated-computers-take-simulated-time.md
      - decisions/0039-one-process-for-each-model.md
      - decisions/0040-one-table-of-failures.md
      - decisions/0041-carriers-agree-by-looking.md
      - decisions/0042-the-page-is-one-document.md
      - decisions/0043-who-may-steer-from-the-page.md
      - decisions/0044-answers-that-nobody-waits-for-wait.md
      - decisions/0046-squads-share-through-the-ledger-above.md
      - decisions/0050-a-robot-passes-its-questions-on.md
      - decisions/0052-recordings-hold-what-was-sent.md
      - decisions/0055-one-key-for-the-team.md
      - decisions/0057-one-rmf-request-is-one-task.md
      - decisions/0058-nav2-drives-through-the-skill-server.md
      - decisions/0059-the-page-knows-its-operators.md
      - decisions/0060-the-leader-asks-who-lives.md
      - decisions/0061-squads-are-kept-in-size.md
      - decisions/0063-shut-doors-are-closed-lanes.md
      - decisions/0064-control-loops-go-first.md
      - decisions/0065-parts-of-models-are-ladders.md
      - decisions/0066-who-works-is-in-the-ledger.md
      - decisions/0067-a-teams-names-begin-above-its-robots.md
      - decisions/0069-models-know-what-they-were-trained-on.md
      - decisions/0070-an-inspection-is-what-a-detector-saw.md
      - decisions/0071-lost-tasks-are-planned-anew.md
      - decisions/0073-ladders-share-what-they-have-in-common.md
      - decisions/0074-questions-are-left-in-shared-memory.md
      - decisions/0075-that-a-task-has-begun-can-wait.md
      - decisions/0077-coverage-is-measured-where-the-promises-are-kept.md
      - decisions/0078-only-long-messages-are-compressed.md
      - decisions/0079-squads-are-halved-by-a-rule-of-their-own.md
      - decisions/0080-a-crash-costs-more-than-half-a-millisecond.md
      - decisions/0081-what-a-physics-step-need-not-do.md
      - decisions/0082-robots-go-ahead.md
      - decisions/0083-leases-end-with-their-majority.md
      - decisions/0084-plans-queue-at-docks.md
      - decisions/0085-a-ladder-is-not-left-for-one-question.md
      - decisions/0086-robots-call-their-own-names.md
      - decisions/0087-the-team-has-a-time-of-its-own.md
      - decisions/0088-ledgers-forget.md
      - decisions/0089-pruned-networks-learn-again.md
      - decisions/0093-what-is-well-is-not-foreseen-to-fail.md
      - decisions/0096-full-robots-make-room.md
      - decisions/0097-events-are-kept.md
      - decisions/0098-models-are-asked-eight-probes.md
      - decisions/0099-waiting-requests-go-in-parts.md
