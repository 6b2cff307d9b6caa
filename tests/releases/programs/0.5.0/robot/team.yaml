team: solo
world: ./world.yaml
network: localhost
coordination: {timing: wifi}
robots: [{name: r1, start: [0, 0, 0]}]
skills: {go_to: {}}
