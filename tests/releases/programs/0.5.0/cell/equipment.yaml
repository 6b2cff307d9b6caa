# Maps the press to the nodes of its OPC UA server. This link replaces no safety interlock.
servers:
  plc:
    url: opc.tcp://127.0.0.1:4840
    certificate_file: muster.pem
    key_file: muster.key
    server_certificate_file: server.pem
    username: muster
    password_variable: PRESS_PASSWORD
stations:
  press:
    server: plc
    state: {node: ns=2;s=State, ready: [1], full: [2], faulty: [3]}  # 2: a cycle runs
    count: ns=2;s=Parts
    commands:
      cycle:
        # The controller starts when Request changes, and copies it to Done or Failed at the end.
        write: {ns=2;s=Program: $parameters.program, ns=2;s=Request: $number}
        done: {ns=2;s=Done: $number}
        failed: {ns=2;s=Failed: $number}
        values: {force_kn: ns=2;s=Force}
