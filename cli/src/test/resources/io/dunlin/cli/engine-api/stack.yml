# The stack that commands.txt deploys.
version: "3.8"

x-idle: &idle
  image: busybox
  command: [sh, -c, "trap exit TERM; sleep 1000 & wait"]

services:
  front:
    <<: *idle
    ports: ["8090:80"]
    environment:
      COLOR: ${COLOR:-red}
    configs:
      - {source: page, target: /index.html}
    healthcheck: {test: [CMD, echo], interval: 1s, timeout: 30s, retries: 3}
    deploy:
      labels: {tier: front}
      update_config: {order: start-first, monitor: 1s}
      resources:
        limits: {cpus: "0.5", memory: 64M}

  store:
    <<: *idle
    secrets: [password]
    volumes: ["data:/data"]
    networks:
      inner: {aliases: [database]}
    deploy:
      mode: global
      placement:
        constraints: [node.role == manager]

networks:
  inner: {internal: true}

volumes:
  data: {}

configs:
  page: {file: ./functions.sh}

secrets:
  password: {file: ./functions.sh}
