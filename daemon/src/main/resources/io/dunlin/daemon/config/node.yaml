node: host1
dataPath:
  address: 192.168.39.1      # this host's own, on the underlay, or its interface (eth0)
  advertise: 203.0.113.1     # where others reach it, if not there: behind one-to-one NAT; default: as gossip
  port: 4789                 # the same on all hosts
  mtu: 1500                  # the underlay's; default: the interface's
  socket: auto               # auto, linux (fast) or portable (any system)
  workers: 1                 # threads of the data path; default: what suits the machine
  offloads: true             # false: each packet crosses the kernel alone, several times slower
  aead: auto                 # what encrypts: auto, ipsec-mb, openssl or jdk
  maxFlows: 1048576          # connections through services held at once, 1024 to 16777216; 110 bytes each
gossip:                      # finds the other nodes and their endpoints; without: only remotes
  join: [192.168.39.2]       # members to join through, HOST[:PORT]; none: it waits to be joined
  listen: 192.168.39.1:7946  # default: the data path's address
  advertise: 203.0.113.1     # where others reach it, if not there
  keyFile: /etc/dunlin/keys  # encrypts; base64 keys, one a line, the first one encrypts
  profile: lan               # lan, wan or local: how often it asks; the same on all hosts
  label: production          # the cluster's name; default: none
  compression: true
keys:                        # of encrypted networks: with gossip.keyFile
  every: 12h                 # how often new ones follow
  ringFile: /var/lib/dunlin/ring   # the key ring, for the next start; default: none
pools:                       # for networks without subnets, and endpoints without addresses
  ranges: [10.20.0.0/16, 10.30.0.0/16]   # default: 10.0.0.0/8; the same on all hosts
  maskLength: 26             # of each subnet; default: 24, of IPv6 64
  exclude: [10.20.7.0/24]    # in use elsewhere
  stateFile: /var/lib/dunlin/pools   # what was granted, for the next start; default: none
  quarantine: 1m             # before a released address is another's
  patience: 5s               # for the answer of a network's owner
  reclaimAfter: 24h          # a failed node's addresses are its own as long
names:                       # what workloads ask their network's gateway address for
  upstream: [192.0.2.53]     # asked for names that no network knows; default: the host's /etc/resolv.conf; []: nobody
  timeout: 5s                # for one server's answer
  ttl: 5s                    # how long an answer may be kept
  namespaceFiles: true       # a /etc/netns/NAME/resolv.conf for each namespace /run/netns/NAME that has none
gateway:                     # what endpoints with a gateway reach beyond the overlay
  allow: [0.0.0.0/0, "::/0"] # the default: everything
  deny: [192.0.2.0/24]       # adds to link-local and cloud metadata addresses; default: nothing more
control: /run/dunlin/host1.sock    # default: ${XDG_RUNTIME_DIR:-/run}/dunlin/NAME.sock
metrics: 127.0.0.1:9464      # where Prometheus and the like read /metrics; default: nowhere
ui: 127.0.0.1:8642           # where browsers see a page about the node; default: nowhere
docker: true                 # serves Docker as its network driver "dunlin"; default: false; docs/docker.md
associations:                # keys for encrypted networks, by hand; docs/encryption.md
  - peer: 192.168.39.2
    port: 4500               # where it takes ESP; default: the data path's port
    out:
      spi: 0x1001
      keyFile: /etc/dunlin/out.key
      extended: true         # 64-bit sequence numbers, as on the other side
      first: 1               # the sequence number to begin with
      packets: 4294967295    # after which it ends; default: all numbers
    in:
      spi: 0x80000001
      keyFile: /etc/dunlin/in.key
      extended: true
      first: 1
networks:
  - name: backend
    vni: 4096                # 1 to 16777215, the same on all hosts; default: from the pool
    subnets: [10.0.0.0/24, "fd00:a::/64"]   # default: from the pools
    encrypted: true          # default: false; the same on all hosts
    internal: true           # default: false; names it does not know are not asked for elsewhere
    gateway: false           # true: endpoints reach the outside through this node, unless they have a default route
    mtu: 1408                # default: what the underlay leaves
    endpoints:               # attached on this host
      - name: web.1
        addresses: [10.0.0.2, "fd00:a::2"]   # default: one of each subnet
        namespace: /run/netns/web1   # or pid; neither: the node's own
        device: eth0                 # default: dunlin0
        routes: [0.0.0.0/0]          # besides the subnets
        gateway: false               # default: as the network; true: also where it has a default route
        service: web                 # the one it stands behind; default: none
        weight: 2                    # its share of new connections; default: 1
      - name: batch.1
        pid: 1234                    # a process, in whose namespace it is
    services:                # made with each start; the same on several hosts is one service
      - name: web
        ports: [80:8080, 53/udp]     # default: all
        publish: [8088:80]           # ports of this host that lead to it; default: none
        vips: [10.0.0.80]            # default: one of each subnet
        mode: vip                    # or dnsrr: no virtual IP
        strategy: round-robin        # or least-flows, client-hash
        preferLocal: true            # default: false
        health: tcp:8080             # or udp:PORT; default: attached is healthy
        healthInterval: 5s
        healthTimeout: 2s
        healthRetries: 3
    remotes:                 # behind VTEPs that gossip does not tell of, as Linux's own
      - name: web.2
        addresses: [10.0.0.3]
        vtep: 192.168.39.2
        mac: "02:42:0a:00:00:03"     # default: what Dunlin's nodes use
