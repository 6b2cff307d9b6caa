team: shop
world: ./world.yaml
coordination: {timing: wifi}
robots: [{name: r1, start: [-2, -3, 1.57]}]
skills: {go_to: {}, hold: {}, pick: {}, drop: {}, carry_parcel: {stops: [2, 2]}}
stations: {machine: {reported: true}}
