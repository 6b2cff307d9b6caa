servers:
  plc: {url: 'opc.tcp://127.0.0.1:4840', security: none}
stations:
  machine: {server: plc, count: ns=2;s=Occupied}
