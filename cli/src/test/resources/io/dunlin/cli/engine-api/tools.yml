# The stack of EngineApiToolsNamespaceTest. No registry is available, so Traefik is mounted into the busybox image,
# together with the dynamic loader that it needs.
version: "3.8"

services:
  proxy:
    image: busybox
    entrypoint: /traefik
    command:
      - --entrypoints.web.address=:80
      - --providers.swarm.exposedbydefault=false
      - --providers.swarm.refreshseconds=1
      - --providers.providersthrottleduration=100ms
      - --global.checknewversion=false
    stop_grace_period: 1s
    ports: ["8000:80"]
    networks: [public]
    volumes:
      - ${TRAEFIK}:/traefik:ro
      - ${LOADER}:${LOADER}:ro
      - /var/run/docker.sock:/var/run/docker.sock:ro
    deploy:
      placement:
        constraints: [node.role == manager]

  site:
    image: busybox
    command:
      - sh
      - -c
      - |
        trap exit TERM
        until stock=$$(wget -qO- http://database/); do sleep 1; done
        mkdir /www
        echo $$(cat /etc/hostname) has $$stock >/www/index.html
        httpd -f -h /www & wait
    hostname: "site-{{.Task.Slot}}"
    networks: [public, inner]
    deploy:
      replicas: 2
      labels:
        traefik.enable: "true"
        traefik.swarm.network: public
        traefik.http.routers.site.rule: Host(`site.example`)
        traefik.http.services.site.loadbalancer.server.port: "80"

  store:
    image: busybox
    command: [sh, -c, "trap exit TERM; httpd -f -h /run/secrets & wait"]
    secrets:
      - {source: stock, target: index.html}
    networks:
      inner: {aliases: [database]}
    deploy:
      mode: global
      placement:
        constraints: [node.role == worker]

networks:
  public: {external: true}
  inner: {internal: true}

secrets:
  stock: {file: ./stock}
