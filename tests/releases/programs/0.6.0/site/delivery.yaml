title: A tote goes up to the ward
team: ./team.yaml
time_limit_s: 300
loads:
  - {at: 0, name: tote_1, to: '007'}   # quote a name that looks like a number
tasks:
  - {name: tote, at: 1, kind: carry_parcel, stops: ['007', ward], parameters: {parcel: tote_1}}
