ladder: double
period_s: 10      # time between requests
deadline_s: 10    # time allowed for each; a gait would have 0.02
rungs:
  - {name: full, model: full.py}
  - {name: small, model: small.py}
