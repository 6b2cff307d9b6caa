# People do not make way: the robots go round them, or wait.
title: Three robots run errands through a lobby full of people, and one is jostled
team: lobby
time_limit_s: 300
tasks:
  - {name: look-at-reception, at: 1, kind: inspect, stops: [reception]}
  - {name: round-of-the-north, at: 1, kind: go_to, stops: [north_mid, north_east]}
  - {name: look-at-post, at: 1, kind: inspect, stops: [post_room]}
  - {name: to-the-lift, at: 5, kind: go_to, stops: [lift]}
  - {name: to-the-entrance, at: 8, kind: go_to, stops: [entrance]}
  - {name: across, at: 15, kind: go_to, stops: [middle_west, middle_east]}
faults:
  - {at: 10, target: follower, failure: push, severity: 20}
