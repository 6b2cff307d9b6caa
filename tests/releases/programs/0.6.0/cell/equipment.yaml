servers:
  plc:
    url: opc.tcp://plc.example:4840
    certificate_file: muster.pem
    key_file: muster.key
    server_certificate_file: plc.der
    username: muster
    password_file: /etc/muster/plc.password
stations:
  press:
    server: plc
    state: {node: nsu=urn:press;s=State, ready: [1], full: [2], faulty: [3]}
    count: nsu=urn:press;s=Parts
    life: nsu=urn:press;s=Life
    commands:
      cycle:
        write:
          nsu=urn:press;s=Program: $parameters.program
          nsu=urn:press;s=Request: $number
        done: {nsu=urn:press;s=Done: $number}
        failed: {nsu=urn:press;s=Failed: $number}
        values: {force_kn: nsu=urn:press;s=Force}
        withdraw: {write: {nsu=urn:press;s=Request: 0}, idle: {nsu=urn:press;s=State: 1}}
