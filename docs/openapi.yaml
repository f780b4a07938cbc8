# The control API of a node, served on its Unix domain socket: curl --unix-socket /run/dunlin/NAME.sock http://node/v1/status
# OpenApiTest checks this file against the code.
openapi: 3.1.0
info:
  title: overlay-node
  version: '1'
  license: {name: Apache-2.0, identifier: Apache-2.0}
servers: [{url: http://node/v1}]
paths:
  /status:
    get:
      summary: "Returns the node's problems, reachability, peers, networks, endpoints and services"
      responses:
        '200':
          description: The current state
          content:
            application/json:
              schema:
                type: object
                properties:
                  socket: {type: string, description: "The socket implementation, with the reason for any fallback"}
                  bottlenecks: {type: array, items: {type: string}, description: "Settings of the host that have slowed the node down, if any"}
                  cipher: {type: string, description: "The AES-GCM engine, if the node has needed one"}
                  reachability: {$ref: '#/components/schemas/Reachability'}
                  peers: {type: array, items: {$ref: '#/components/schemas/Peer'}}
        default: {$ref: '#/components/responses/Refused'}
  /engine-api:
    get:
      summary: "Returns the path of the socket on which the node serves Docker's Engine API"
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/EngineApi'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /stats:
    get:
      summary: "Returns packet and byte counters by stage, and drops by reason"
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /metrics:
    get:
      summary: "Returns the metrics as Prometheus text inside JSON. GET /metrics, without /v1, returns only the text"
      parameters:
        - {name: format, in: query, schema: {type: string, enum: [openmetrics, prometheus]}}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /trace:
    post:
      summary: "Streams the path of each of the next packets as one line of JSON"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [packets]
              properties:
                packets: {type: integer}
                endpoint: {type: string, description: As for /flows}
                service: {type: string, description: As for /flows}
                verdict: {type: string, description: As for /flows}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /flows:
    get:
      summary: "Lists who has recently called whom, most recent first"
      parameters:
        - {name: scope, in: query, schema: {type: string, enum: [node, cluster], default: node}}
        - {name: endpoint, in: query, schema: {type: string}, description: An endpoint on either side}
        - {name: service, in: query, schema: {type: string}, description: A service on either side}
        - {name: verdict, in: query, schema: {type: string}, description: "Verdicts, separated by commas. refused stands for all that did not pass"}
      responses:
        '200': {description: The flows, content: {application/json: {schema: {$ref: '#/components/schemas/Flows'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /service-map:
    get:
      summary: "Returns the calls between the cluster's services, and the access rules that would admit them"
      responses:
        '200': {description: The map, content: {application/json: {schema: {$ref: '#/components/schemas/ServiceMap'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /capture:
    post:
      summary: "Streams the packets of a network's local endpoints as pcapng, until the client closes or half-closes the connection"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                network: {type: string, description: Optional if the node has only one network}
                endpoints: {type: array, items: {type: string}, description: "Default: all local endpoints"}
                snapLength: {type: integer, minimum: 1, maximum: 65535, default: 65535}
                count: {type: integer, minimum: 1, description: The number of packets after which the capture ends}
      responses:
        '200':
          description: The capture file
          content: {application/x-pcapng: {}}
        default: {$ref: '#/components/responses/Refused'}
  /ping:
    post:
      summary: "Probes once the path to each node that a name resolves to"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [target]
              properties:
                target: {type: string, description: "The name or address of a node, an endpoint or a service"}
                timeout: {type: string, default: 2s, description: At most 1m}
      responses:
        '200': {description: One result per node, content: {application/json: {schema: {$ref: '#/components/schemas/Ping'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /explain:
    post:
      summary: "Makes a connection attempt, and returns what happens at each stage"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [target]
              properties:
                target: {type: string, description: "NAME:PORT[/udp], with the name or address of a service, an endpoint or a node"}
                from: {type: string, description: "The local endpoint that connects. Default: an agent's own, or else a temporary one"}
                network: {type: string, description: "The client's network. Default: the one that has the target"}
      responses:
        '200': {description: The result, content: {application/json: {schema: {$ref: '#/components/schemas/Explanation'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /netcheck:
    post:
      summary: "Asks a member to dial the node back, and returns the result with advice"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                timeout: {type: string, default: 10s, description: At most 1m}
      responses:
        '200': {description: The result, content: {application/json: {schema: {$ref: '#/components/schemas/Netcheck'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /whois:
    get:
      summary: "Returns the endpoint that has an overlay address, or the reason why there is none"
      parameters:
        - {name: address, in: query, required: true, schema: {type: string}, description: An IP address. A port after it is ignored}
        - {name: network, in: query, schema: {type: string}, description: "Default: the network whose subnets contain the address"}
      responses:
        '200': {description: The result, content: {application/json: {schema: {$ref: '#/components/schemas/Whois'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /keys:
    get:
      summary: "Returns the state of key rotation for encrypted networks"
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /rotate:
    post:
      summary: "Starts a key rotation and returns the state before it"
      responses:
        '200': {description: The state before the request, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /reveal:
    post:
      summary: "Returns the encryption keys for Wireshark. Requires run --unsafe-show-keys"
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /pools:
    get:
      summary: "Returns the usage of address pools and networks"
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /reclaim:
    post:
      summary: "Releases the addresses of a node that has failed permanently"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [node]
              properties:
                node: {type: string}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /reload:
    post:
      summary: "Reloads the configuration file and returns the changes"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                check: {type: boolean}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /services:
    get:
      summary: "Lists the services that the node knows"
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Services'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /inspect-service:
    get:
      summary: "Returns one service"
      parameters:
        - {name: network, in: query, schema: {type: string}}
        - {name: service, in: query, required: true, schema: {type: string}}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Services'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /create-service:
    post:
      summary: "Creates a service"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [service]
              properties:
                network: {type: string}
                service: {$ref: '#/components/schemas/NewService'}
                publish: {type: array, items: {type: string}}
                tasks: {$ref: '#/components/schemas/TaskChange'}
                labels: {$ref: '#/components/schemas/Labels'}
                registryAuth: {$ref: '#/components/schemas/RegistryLogin'}
                allowFrom: {type: array, items: {type: string}, description: "Access rules, such as api:5432. Default: everyone may call"}
                allowMode: {type: string, enum: [enforce, audit]}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Services'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /update-service:
    post:
      summary: "Changes the tasks, labels, access rules or published ports of a service in one step"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [service]
              properties:
                network: {type: string}
                service: {type: string}
                publishAdd: {type: array, items: {type: string}}
                publishRemove: {type: array, items: {type: string}}
                tasks: {$ref: '#/components/schemas/TaskChange'}
                rollback: {type: boolean, description: "Rolls the tasks back before any other change is applied"}
                fullRollback: {type: boolean, description: "Restores the whole previous definition. Excludes other changes"}
                strategy: {type: string, enum: [round-robin, least-flows, client-hash]}
                labels: {$ref: '#/components/schemas/Labels'}
                withoutLabels: {type: array, items: {type: string}}
                registryAuth: {$ref: '#/components/schemas/RegistryLogin'}
                allowFrom: {type: array, items: {type: string}, description: "Replaces all access rules, unless it is empty"}
                allowFromAdd: {type: array, items: {type: string}}
                allowFromRemove: {type: array, items: {type: string}}
                allowMode: {type: string, enum: [enforce, audit]}
                allowAll: {type: boolean, description: "Removes all access rules"}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Services'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /tasks:
    get:
      summary: "Lists the current and finished tasks of a service"
      parameters:
        - {name: service, in: query, required: true, schema: {type: string}}
        - {name: network, in: query, schema: {type: string}}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Tasks'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /task-output:
    post:
      summary: "Returns the output of a service's tasks on all nodes"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [service]
              properties:
                network: {type: string}
                service: {type: string}
                lines: {type: integer, description: "The number of final lines to return for each task. Default: 10000"}
                positions: {type: object, additionalProperties: {type: string}, description: "Positions from an earlier response, by task ID. Only the output after them is returned"}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object, properties: {tasks: {type: array, items: {$ref: '#/components/schemas/Output'}}}}}}}
        default: {$ref: '#/components/responses/Refused'}
  /log-sources:
    post:
      summary: "Lists the current and finished tasks of a service, or finds one task, to read their logs"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                network: {type: string}
                name: {type: string, description: "A service, or else a task ID or a unique prefix of one"}
      responses:
        '200': {description: "The tasks, by slot and then oldest first", content: {application/json: {schema: {$ref: '#/components/schemas/LogSources'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /log-page:
    post:
      summary: "Returns a page of a task's log"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [task]
              properties:
                task: {type: string, description: The task ID}
                cursor: {type: string, description: The cursor of the previous page}
                tail: {type: integer, description: "Without a cursor, the number of lines before the end at which to start. Default: all"}
                since: {type: string, description: "Omits older lines: an RFC 3339 time, a Unix time, or a duration such as 10m"}
      responses:
        '200': {description: "The page, or the reason why the task's node cannot provide it", content: {application/json: {schema: {$ref: '#/components/schemas/LogPage'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /secrets:
    get:
      summary: "Lists the swarm's secrets, or only the given one"
      parameters:
        - {name: secret, in: query, schema: {type: string}}
      responses:
        '200': {description: The secrets without their content, content: {application/json: {schema: {$ref: '#/components/schemas/Secrets'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /create-secret:
    post:
      summary: "Creates a secret"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [secret, data]
              properties:
                secret: {type: string}
                data: {type: string, format: byte}
      responses:
        '200': {description: The secrets without their content, content: {application/json: {schema: {$ref: '#/components/schemas/Secrets'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /remove-secret:
    post:
      summary: "Removes a secret that no service uses"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [secret]
              properties:
                secret: {type: string}
      responses:
        '200': {description: The secrets without their content, content: {application/json: {schema: {$ref: '#/components/schemas/Secrets'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /configs:
    get:
      summary: "Lists the swarm's configs, or returns the given one with its content"
      parameters:
        - {name: config, in: query, schema: {type: string}}
      responses:
        '200': {description: The configs, content: {application/json: {schema: {$ref: '#/components/schemas/Configs'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /create-config:
    post:
      summary: "Creates a config"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [config, data]
              properties:
                config: {type: string}
                data: {type: string, format: byte}
                labels: {$ref: '#/components/schemas/Labels'}
      responses:
        '200': {description: The configs, content: {application/json: {schema: {$ref: '#/components/schemas/Configs'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /remove-config:
    post:
      summary: "Removes a config that no service uses"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [config]
              properties:
                config: {type: string}
      responses:
        '200': {description: The configs, content: {application/json: {schema: {$ref: '#/components/schemas/Configs'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /remove-service:
    post:
      summary: "Removes a service"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [service]
              properties:
                network: {type: string}
                service: {type: string}
      responses:
        '200': {description: The state before the request, content: {application/json: {schema: {$ref: '#/components/schemas/Services'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /drain:
    post:
      summary: "Stops or resumes sending new connections to a backend"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [service, backend]
              properties:
                network: {type: string}
                service: {type: string}
                backend: {type: string}
                millis: {type: integer}
                resume: {type: boolean}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Services'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /networks:
    get:
      summary: "Lists the cluster's networks, or on a swarm's worker those that it is attached to"
      parameters:
        - {name: network, in: query, schema: {type: string}}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Networks'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /create-network:
    post:
      summary: "Creates a network"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [network]
              properties:
                network: {$ref: '#/components/schemas/NewNetwork'}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Networks'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /remove-network:
    post:
      summary: "Detaches the node from a network, or on a manager removes the network from the swarm"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [network]
              properties:
                network: {type: string}
                force: {type: boolean}
      responses:
        '200': {description: The state before the request, content: {application/json: {schema: {$ref: '#/components/schemas/Networks'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /endpoints:
    get:
      summary: "Lists the node's endpoints"
      parameters:
        - {name: network, in: query, schema: {type: string}}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Endpoints'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /attach-endpoint:
    post:
      summary: "Attaches a workload to a network"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [endpoint]
              properties:
                network: {type: string}
                endpoint: {$ref: '#/components/schemas/NewEndpoint'}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Endpoints'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /forward:
    post:
      summary: "Forwards a host port to a workload while this connection stays open. The first line of JSON has the listen address, and each further line reports a failed connection. Without listen, the node listens on a Unix domain socket that only its user can access; without to, it acts as a SOCKS proxy"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                network: {type: string}
                listen: {type: string, description: "[ADDRESS:]PORT"}
                to: {type: string, description: "NAME:PORT"}
                udp: {type: boolean}
                framed: {type: boolean, description: "With to and without listen: the socket carries the response in frames, each after its length as a big-endian 32-bit number. An empty frame ends a complete response"}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}
  /detach-endpoint:
    post:
      summary: "Detaches a workload from a network"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [endpoint]
              properties:
                network: {type: string}
                endpoint: {type: string}
      responses:
        '200': {description: The state before the request, content: {application/json: {schema: {$ref: '#/components/schemas/Endpoints'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm:
    get:
      summary: "Returns the node's identity and role in its swarm"
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-init:
    post:
      summary: "Initializes a swarm"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                advertise: {type: string}
                listen: {type: string}
                dataPath: {type: string}
                dataPathPort: {type: integer}
                pools: {type: array, items: {type: string}}
                maskLength: {type: integer}
                forceNewCluster: {type: boolean}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-join:
    post:
      summary: "Joins a swarm. On a node that is already a member, it needs no token and updates the managers' addresses"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [managers]
              properties:
                token: {type: string}
                managers: {type: array, items: {type: string}}
                advertise: {type: string}
                listen: {type: string}
                dataPath: {type: string}
                dataPathPort: {type: integer}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-leave:
    post:
      summary: "Leaves the swarm"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                force: {type: boolean}
      responses:
        '200': {description: The state before the request, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-stop-tasks:
    post:
      summary: "Drains and stops the host's tasks; the node accepts no tasks until it restarts"
      responses:
        '200': {description: The tasks have ended, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-token:
    post:
      summary: "Returns a join token, optionally after rotating it"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [role]
              properties:
                role: {type: string}
                rotate: {type: boolean}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-ca:
    post:
      summary: "Returns the swarm's root CA, optionally after rotating it or setting the validity of node certificates"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                rotate: {type: boolean}
                certificateSeconds: {type: integer}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Trust'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-require-verified:
    post:
      summary: "Makes the swarm refuse nodes and identities that cannot be verified. This cannot be undone"
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-heartbeat:
    post:
      summary: "Sets the dispatcher heartbeat. A failed node keeps its tasks and its connections for three such periods"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [periodMillis]
              properties:
                periodMillis: {type: integer}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /tokens:
    get:
      summary: "Lists the swarm's scoped tokens, or the one with the given name or ID"
      parameters:
        - {name: name, in: query, schema: {type: string}}
      responses:
        '200': {description: The tokens without their secrets, content: {application/json: {schema: {$ref: '#/components/schemas/Tokens'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /create-token:
    post:
      summary: "Creates a scoped token"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [name, networks]
              properties:
                name: {type: string}
                networks: {type: array, items: {type: string}}
                services: {type: array, items: {type: string}}
                labels: {type: object, additionalProperties: {type: string}}
                endpointNames: {type: array, items: {type: string}}
                ttlSeconds: {type: integer, default: 86400}
      responses:
        '200': {description: The new token with its secret, content: {application/json: {schema: {$ref: '#/components/schemas/Tokens'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /remove-token:
    post:
      summary: "Revokes a scoped token and removes its nodes"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
      responses:
        '200': {description: The revoked token, content: {application/json: {schema: {$ref: '#/components/schemas/Tokens'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-backup:
    post:
      summary: "Writes a backup of the swarm to a new file"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /swarm-restore:
    post:
      summary: "Restores a swarm from a backup"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string}
                advertise: {type: string}
                listen: {type: string}
                dataPath: {type: string}
                dataPathPort: {type: integer}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Swarm'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /nodes:
    get:
      summary: "Lists the swarm's nodes, or only the given one"
      parameters:
        - {name: node, in: query, schema: {type: string}}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Nodes'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /update-node:
    post:
      summary: "Changes a node's role, availability or labels"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [node]
              properties:
                node: {type: string}
                role: {type: string}
                availability: {type: string}
                labels: {$ref: '#/components/schemas/Labels'}
                withoutLabels: {type: array, items: {type: string}}
                force: {type: boolean}
      responses:
        '200': {description: The current state, content: {application/json: {schema: {$ref: '#/components/schemas/Nodes'}}}}
        default: {$ref: '#/components/responses/Refused'}
  /remove-node:
    post:
      summary: "Removes a node from the swarm"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [node]
              properties:
                node: {type: string}
                force: {type: boolean}
      responses:
        '200': {description: The state before the request, content: {application/json: {schema: {$ref: '#/components/schemas/Nodes'}}}}
        default: {$ref: '#/components/responses/Refused'}
components:
  responses:
    Refused:
      description: The reason why the request was rejected or failed
      content: {application/json: {schema: {type: object, properties: {error: {type: string}}}}}
  schemas:
    Peer:
      type: object
      properties:
        name: {type: string}
        state: {type: string, enum: [alive, suspect, failed]}
        dataPath: {type: string, description: Empty if the peer is outbound-only}
        packets: {type: string, enum: [open, blocked, unknown]}
        lastContact: {type: string, format: date-time}
        endpoints: {type: integer}
        keys: {type: string, enum: [pairwise, signed]}
        path: {$ref: '#/components/schemas/Path'}
    Path:
      type: object
      required: [kind]
      properties:
        kind: {type: string, enum: [direct, punched, relayed, link, none, local]}
        relay: {type: string, description: The member that forwards the packets}
        address: {type: string, description: The underlay address and port of the first hop}
        roundTripMillis: {type: number}
    Reachability:
      type: object
      properties:
        state: {type: string, enum: [unknown, reachable, outbound-only, unreachable]}
        reason: {type: string}
        observedAddress: {type: string, description: The IP address that the checking member saw}
        ports: {type: array, items: {$ref: '#/components/schemas/DialedPort'}}
        nat: {type: string, enum: [unknown, none, endpoint-independent, endpoint-dependent, no-udp]}
        mappedAddresses: {type: array, items: {type: string}, description: The data path as other members see it}
        homes: {type: array, items: {type: string}}
        links: {type: array, items: {$ref: '#/components/schemas/Link'}}
        membersWithoutSupport: {type: array, items: {type: string}}
    DialedPort:
      type: object
      properties:
        purpose: {type: string, enum: [gossip, data path]}
        protocol: {type: string, enum: [tcp, udp]}
        port: {type: integer}
        open: {type: boolean}
    Link:
      type: object
      properties:
        peer: {type: string}
        address: {type: string}
        transport: {type: string, enum: [tcp, tls, proxy]}
    Ping:
      type: object
      properties:
        target: {type: string, description: "What the name refers to, such as service web.backend"}
        probes: {type: array, items: {$ref: '#/components/schemas/Probe'}}
    Probe:
      type: object
      properties:
        node: {type: string}
        answered: {type: boolean}
        path: {$ref: '#/components/schemas/Path'}
    Netcheck:
      type: object
      properties:
        node: {type: string}
        reachability: {$ref: '#/components/schemas/Reachability'}
        udp: {type: boolean, description: Absent if unknown}
        tlsListen: {type: string}
        proxy: {type: string, description: The host and port of the HTTP CONNECT proxy}
        relay: {$ref: '#/components/schemas/Relay'}
        findings: {type: array, items: {$ref: '#/components/schemas/Finding'}}
    Relay:
      type: object
      properties:
        enabled: {type: boolean}
        maxPairs: {type: integer}
        maxBytesPerSecond: {type: integer}
    Finding:
      type: object
      properties:
        fault: {type: boolean, description: Whether the condition prevents traffic}
        what: {type: string}
        remedy: {type: string}
    Flows:
      type: object
      properties:
        flows: {type: array, items: {$ref: '#/components/schemas/Flow'}}
        missingNodes: {type: object, additionalProperties: {type: string}, description: The reason for each node that did not answer}
        warnings: {type: array, items: {type: string}, description: The reasons why flows may be missing}
        since: {type: string, format: date-time, description: The time since which all reporting nodes have been recording}
    Flow:
      type: object
      properties:
        node: {type: string, description: The node that recorded the flow}
        network: {type: string}
        caller: {$ref: '#/components/schemas/FlowParty'}
        target: {$ref: '#/components/schemas/FlowParty'}
        protocol: {type: string, enum: [tcp, udp, sctp]}
        port: {type: integer, description: "The backend's port, or the virtual IP's if it is not offered. 0 stands for many ports"}
        verdict: {type: string, enum: [allowed, sent, audited, denied, no-backend, port-not-offered, dropped]}
        dropReason: {type: string, description: "The counter of a refused flow, as in stats; otherwise empty"}
        count: {type: integer, description: The calls that went to this target first}
        redispatched: {type: integer, description: Further calls that came to it because another backend had failed them}
        answered: {type: boolean, description: Whether the target has ever responded}
        scan: {type: boolean, description: Whether only a port scan made these calls}
        first: {type: string, format: date-time}
        last: {type: string, format: date-time}
    FlowParty:
      type: object
      properties:
        endpoint: {type: string, description: "Empty for a client of a published port, a virtual IP or an unassigned address"}
        node: {type: string}
        services: {type: array, items: {type: string}}
        address: {type: string, description: The address in the latest call}
    ServiceMap:
      type: object
      properties:
        services: {type: array, items: {$ref: '#/components/schemas/MappedService'}}
        calls: {type: array, items: {$ref: '#/components/schemas/MappedCall'}}
        warnings: {type: array, items: {type: string}, description: The reasons why calls may be missing}
        since: {type: string, format: date-time}
        nodes: {type: integer, description: The number of nodes in the cluster}
    MappedService:
      type: object
      properties:
        network: {type: string}
        name: {type: string}
        rules: {type: array, items: {type: string}}
        mode: {type: string, enum: [open, enforce, audit]}
        state: {type: string, enum: [idle, serving, refusing-some, refusing-all, incomplete], description: "incomplete if a node of its backends has not reported, and no refusal is known"}
        command: {type: string, description: "The command that makes the rules admit the calls seen, or empty"}
        notes: {type: array, items: {type: string}, description: What to know before running the command}
    MappedCall:
      type: object
      properties:
        from: {$ref: '#/components/schemas/MappedParty'}
        to: {$ref: '#/components/schemas/MappedParty'}
        protocol: {type: string, enum: [tcp, udp, sctp]}
        port: {type: integer, description: 0 for a scan}
        verdict: {type: string, description: "That of the latest call, no-answer if nothing accepted its TCP connection, or unknown if the target's node has not reported it"}
        refused: {type: boolean, description: Whether the latest call was refused. One that found no backend was not}
        passedCalls: {type: integer}
        refusedCalls: {type: integer}
        unansweredCalls: {type: integer, description: "The calls that found no backend, and the TCP connections that nothing accepted"}
        unknownCalls: {type: integer, description: "The calls that only the caller's node has reported"}
        last: {type: string, format: date-time}
        networks: {type: array, items: {type: string}, description: The networks in which the calls were made}
        nodes: {type: array, items: {type: string}, description: The nodes of the calling and the called endpoints}
    MappedParty:
      type: object
      properties:
        network: {type: string}
        kind: {type: string, enum: [service, endpoint, outside, unknown]}
        name: {type: string}
        removed: {type: boolean, description: Whether it is a service that no longer exists}
    Explanation:
      type: object
      properties:
        verdict: {type: string, enum: [reachable, unreachable, unknown]}
        steps: {type: array, items: {$ref: '#/components/schemas/Step'}}
        cause: {type: string, description: Absent if the target is reachable}
        remedy: {type: string, description: Absent if the target is reachable}
    Step:
      type: object
      properties:
        stage: {type: string, enum: [name, network, published-port, virtual-ip, backends, path, keys, rule, listener, connection]}
        status: {type: string, enum: [ok, warning, failed, unchecked]}
        detail: {type: string}
    Whois:
      type: object
      properties:
        address: {type: string}
        caller: {$ref: '#/components/schemas/Caller'}
        reason: {type: string, description: Present instead of caller if the address is not that of a workload}
    Caller:
      type: object
      properties:
        endpoint: {type: string}
        node: {type: string, description: Empty for a static remote}
        network: {type: string}
        services: {type: array, items: {type: string}}
        labels: {$ref: '#/components/schemas/Labels'}
        addresses: {type: array, items: {type: string}}
        encrypted: {type: boolean}
        verified: {type: boolean, description: "Whether a swarm's managers vouch for the identity"}
    Labels: {type: object, additionalProperties: {type: string}}
    Swarm:
      type: object
      properties:
        swarm: {type: string}
        node: {type: string}
        name: {type: string}
        role: {type: string}
        managers: {type: array, items: {type: string}}
        trouble: {type: string}
        requiresVerified: {type: boolean}
        token: {type: string}
        isOutboundOnly: {type: boolean}
        warning: {type: string}
    EngineApi:
      type: object
      properties:
        socket: {type: string, description: Absent if the node does not serve the Engine API}
        reason: {type: string, description: Why there is no socket}
    Tokens: {type: object, properties: {tokens: {type: array, items: {$ref: '#/components/schemas/Token'}}}}
    Token:
      type: object
      properties:
        id: {type: string}
        name: {type: string}
        token: {type: string, description: Only in the reply to create-token}
        networks: {type: array, items: {type: string}}
        services: {type: array, items: {type: string}}
        labels: {type: object, additionalProperties: {type: string}}
        endpointNames: {type: array, items: {type: string}}
        created: {type: string, format: date-time}
        expires: {type: string, format: date-time}
        isSuperseded: {type: boolean, description: Whether a rotation of the root CA has stopped it from admitting nodes}
        nodes: {type: array, items: {type: string}}
    Trust:
      type: object
      properties:
        certificates: {type: array, items: {type: string}}
        waitsFor: {type: array, items: {type: string}}
        certificateSeconds: {type: integer}
    Nodes:
      type: object
      properties:
        nodes: {type: array, items: {$ref: '#/components/schemas/Node'}}
        problems: {type: array, items: {$ref: '#/components/schemas/Problem'}}
    Problem: {type: object, properties: {kind: {type: string}, subject: {type: string}, detail: {type: string}}}
    Networks: {type: object, properties: {networks: {type: array, items: {$ref: '#/components/schemas/Network'}}, finalTraffic: {$ref: '#/components/schemas/FinalTraffic'}}}
    Endpoints: {type: object, properties: {endpoints: {type: array, items: {$ref: '#/components/schemas/Endpoint'}}, finalTraffic: {$ref: '#/components/schemas/FinalTraffic'}}}
    FinalTraffic:
      type: object
      description: The counters of what the request has removed from this node, without dropped packets. The outside bytes are a part of the totals
      properties:
        sentPackets: {type: integer}
        sentBytes: {type: integer}
        receivedPackets: {type: integer}
        receivedBytes: {type: integer}
        outsideSentBytes: {type: integer}
        outsideReceivedBytes: {type: integer}
    Services: {type: object, properties: {services: {type: array, items: {$ref: '#/components/schemas/Service'}}}}
    Node:
      type: object
      properties:
        id: {type: string}
        name: {type: string}
        isSelf: {type: boolean}
        status: {type: string}
        availability: {type: string}
        role: {type: string}
        managerStatus: {type: string}
        address: {type: string}
        labels: {$ref: '#/components/schemas/Labels'}
        since: {type: string}
        hostname: {type: string}
        os: {type: string}
        architecture: {type: string}
        version: {type: string, description: "The node's version of Dunlin"}
        engineLabels: {$ref: '#/components/schemas/Labels'}
        isTemporary: {type: boolean}
        isOutboundOnly: {type: boolean}
    Network:
      type: object
      properties:
        name: {type: string}
        vni: {type: integer}
        subnets: {type: array, items: {type: string}}
        mtu: {type: integer}
        encrypted: {type: boolean}
        internal: {type: boolean}
        multicast: {type: boolean, description: "Omitted if false"}
        endpoints: {type: integer}
        madeBy: {type: string}
        notAttached: {type: boolean, description: "Only other nodes have the network open, so mtu, multicast and endpoints are unknown. Omitted if false"}
        egress: {$ref: '#/components/schemas/Egress'}
        swarm: {$ref: '#/components/schemas/OfSwarm'}
    OfSwarm:
      type: object
      properties:
        id: {type: string}
        attachable: {type: boolean}
        ingress: {type: boolean}
        labels: {$ref: '#/components/schemas/Labels'}
        attached: {$ref: '#/components/schemas/AttachedList'}
        gateways: {type: array, items: {type: string}, description: "One per subnet"}
    AttachedList: {type: array, items: {$ref: '#/components/schemas/Attached'}}
    Attached:
      type: object
      properties:
        node: {type: string}
        endpoint: {type: string}
        addresses: {type: array, items: {type: string}}
    Endpoint:
      type: object
      properties:
        network: {type: string}
        name: {type: string}
        addresses: {type: array, items: {type: string}}
        device: {type: string}
        namespace: {type: string}
        pid: {type: integer}
        service: {type: string}
        madeBy: {type: string}
        waitsFor: {type: string}
        deviceFault: {type: string}
        labels: {$ref: '#/components/schemas/Labels'}
        egress: {$ref: '#/components/schemas/Egress'}
        sendBitsPerSecond: {type: integer, description: "Omitted without a limit"}
        receiveBitsPerSecond: {type: integer, description: "Omitted without a limit"}
    Service:
      type: object
      properties:
        network: {type: string}
        name: {type: string}
        mode: {type: string}
        vips: {type: array, items: {type: string}}
        ports: {type: array, items: {type: string}}
        strategy: {type: string}
        prefersLocal: {type: boolean}
        health: {$ref: '#/components/schemas/Health'}
        maker: {type: string}
        nodes: {type: array, items: {type: string}}
        backends: {$ref: '#/components/schemas/Backends'}
        Endpoint: {type: object, properties: {Ports: {type: array, items: {$ref: '#/components/schemas/PublishedPort'}}}}
        tasks: {$ref: '#/components/schemas/Running'}
        id: {type: string}
        labels: {$ref: '#/components/schemas/Labels'}
        networks: {type: array, items: {$ref: '#/components/schemas/ServiceNetwork'}}
        access: {$ref: '#/components/schemas/ServiceAccess'}
    ServiceAccess:
      type: object
      description: "Omitted if the service has no access rules"
      properties:
        allowFrom: {type: array, items: {type: string}}
        mode: {type: string, enum: [enforce, audit]}
        denied: {type: integer, description: "Packets to this node's backends that the rules refused"}
        audited: {type: integer, description: "Packets to this node's backends that passed only because of the audit mode"}
    ServiceNetwork:
      type: object
      properties:
        name: {type: string}
        aliases: {type: array, items: {type: string}}
        vips: {type: array, items: {type: string}}
    Running:
      type: object
      properties:
        kind: {type: string, enum: [program, image]}
        runs: {type: array, items: {type: string}}
        running: {type: integer}
        crashLooping: {type: integer, description: "The running tasks that keep failing soon after their start; absent if there are none"}
        replicas: {type: integer, description: "The desired number of tasks, or null for one on every node"}
        constraints: {type: array, items: {type: string}}
        waitsFor: {type: string}
        secrets: {type: array, items: {type: string}}
        mode: {type: string, enum: [replicated, global, replicated-job, global-job]}
        desired: {type: integer, description: "The number of tasks that should run, or that a job should complete"}
        completed: {type: integer, description: "The number of a job's tasks that have exited with code 0"}
        variables: {type: array, items: {type: string}, description: "The names of the environment variables"}
        settings: {type: object, additionalProperties: {type: array, items: {type: string}}, description: "The other settings that differ from their defaults, by the name of their flag in service create"}
        updatePolicy: {$ref: '#/components/schemas/UpdatePolicy'}
        rollbackPolicy: {$ref: '#/components/schemas/UpdatePolicy'}
        update: {$ref: '#/components/schemas/UpdateStatus'}
    UpdatePolicy:
      type: object
      properties:
        parallelism: {type: integer}
        delayMillis: {type: integer}
        monitorMillis: {type: integer}
        maxFailureRatio: {type: number}
        order: {type: string, enum: [stop-first, start-first]}
        failureAction: {type: string, enum: [pause, continue, rollback]}
    UpdateStatus:
      type: object
      description: "The latest rolling update, or null if there has been none"
      properties:
        state: {type: string, enum: [updating, paused, completed, rollback_started, rollback_paused, rollback_completed]}
        message: {type: string}
        started: {type: string, format: date-time}
        completed: {type: string, format: date-time}
    Configs:
      type: object
      properties:
        configs: {type: array, items: {$ref: '#/components/schemas/Config'}}
    Config:
      type: object
      properties:
        id: {type: string}
        name: {type: string}
        created: {type: string, format: date-time}
        labels: {$ref: '#/components/schemas/Labels'}
        data: {type: string, format: byte, description: "Only if this config was requested by name or ID"}
    Secrets:
      type: object
      properties:
        secrets: {type: array, items: {$ref: '#/components/schemas/Secret'}}
    Secret:
      type: object
      properties:
        id: {type: string}
        name: {type: string}
        created: {type: string, format: date-time}
    Tasks:
      type: object
      properties:
        tasks: {type: array, items: {$ref: '#/components/schemas/Task'}}
        waitsFor: {type: string}
        history: {type: array, items: {$ref: '#/components/schemas/Task'}, description: "The finished tasks"}
    Task:
      type: object
      properties:
        id: {type: string}
        name: {type: string}
        service: {type: string}
        node: {type: string}
        runs: {type: string}
        state: {type: string, enum: [assigned, starting, running, failed, complete, ending, shutdown]}
        sinceMillis: {type: integer}
        why: {type: string}
        slot: {type: integer, description: "0 for a global service"}
        health: {type: string, enum: ["", starting, healthy, unhealthy]}
        failures: {type: integer}
        exitCode: {type: integer, description: "Null if the task has not exited"}
        upToDate: {type: boolean}
        nodeDown: {type: boolean, description: "True if the task's node is down, so that the state is only the last one reported; otherwise absent"}
        result: {type: string, enum: [complete, failed, shutdown], description: "Null if the task has not finished"}
    LogSources:
      type: object
      properties:
        service: {type: string, description: The service ID}
        singleTask: {type: boolean, description: Whether the request named a task}
        tasks:
          type: array
          items:
            type: object
            properties:
              id: {type: string}
              name: {type: string}
              node: {type: string}
              finished: {type: boolean}
              nodeUp: {type: boolean}
    LogPage:
      type: object
      properties:
        lines:
          type: array
          items:
            type: object
            properties:
              time: {type: string, description: "RFC 3339, or empty if the time was not recorded"}
              stream: {type: string, enum: [stdout, stderr]}
              text: {type: string, description: "Includes the line break. Without one, the text continues in the next line of the same stream"}
        cursor: {type: string}
        more: {type: boolean, description: Whether the next page already has lines}
        failure: {type: string, description: "Why the log cannot be read, or empty"}
        timedOut: {type: boolean, description: Whether the task's node did not respond}
    Output:
      type: object
      properties:
        id: {type: string}
        name: {type: string}
        node: {type: string}
        text: {type: string}
        position: {type: string}
    TaskChange:
      type: object
      description: "A new service needs either an image or a program. In an update, absent fields keep their values"
      properties:
        program: {type: array, items: {type: string}}
        image: {type: string, description: "Its tag is resolved to a digest. If that fails, an update is forced"}
        noResolveImage: {type: boolean, description: "Stores the image as it is given"}
        arguments: {type: array, items: {type: string}}
        environment: {type: array, items: {type: string}, description: "NAME=VALUE"}
        withoutEnvironment: {type: array, items: {type: string}}
        force: {type: boolean, description: "Replaces the tasks, and pulls the image again, even if nothing else changes"}
        directory: {type: string}
        user: {type: string}
        mounts: {type: array, items: {type: string}, description: "/on/the/host:/inside[:ro]. A missing source is created; with the option mount, it fails the task"}
        withoutMounts: {type: array, items: {type: string}, description: "The target paths of the mounts to remove"}
        secrets: {type: array, items: {type: string}, description: "NAME, or source=NAME,target=FILE,uid=0,gid=0,mode=0400"}
        withoutSecrets: {type: array, items: {type: string}, description: "The names of the secrets to remove"}
        cpus: {type: string}
        memory: {type: string}
        stopSignal: {type: string}
        stopGrace: {type: string}
        restart: {type: string, enum: [any, on-failure, none]}
        replicas: {type: integer}
        everyNode: {type: boolean}
        constraints: {type: array, items: {type: string}}
        withoutConstraints: {type: array, items: {type: string}}
        spread: {type: array, items: {type: string}}
        mostOnNode: {type: integer}
        reserveCpus: {type: string}
        reserveMemory: {type: string}
        atATime: {type: integer}
        pause: {type: string}
        order: {type: string, enum: [stop-first, start-first]}
        onFailure: {type: string, enum: [pause, continue, rollback]}
        monitor: {type: string}
        maxFailureRatio: {type: string}
        rollbackPolicy: {$ref: '#/components/schemas/PolicyChange'}
        job: {type: boolean, description: "Whether the tasks of a new service run to completion"}
        maxConcurrent: {type: integer}
        options: {type: object, additionalProperties: {type: array, items: {type: string}}, description: "Task options to set or add, by the name and in the syntax of their flag in service create, such as health-cmd or network"}
        withoutOptions: {type: object, additionalProperties: {type: array, items: {type: string}}, description: "The keys of the option values to remove. An empty array removes the whole option"}
    PolicyChange:
      type: object
      properties:
        atATime: {type: integer}
        pause: {type: string}
        order: {type: string, enum: [stop-first, start-first]}
        onFailure: {type: string, enum: [pause, continue]}
        monitor: {type: string}
        maxFailureRatio: {type: string}
    RegistryLogin:
      type: object
      description: "Stored like a secret, and never returned"
      required: [server]
      properties:
        server: {type: string}
        username: {type: string}
        password: {type: string}
        identityToken: {type: string}
    PublishedPort:
      type: object
      properties:
        Protocol: {type: string}
        TargetPort: {type: integer}
        PublishedPort: {type: integer}
        PublishMode: {type: string}
        HostIP: {type: string}
        proxy: {type: string}
        snat: {type: boolean}
        balancers: {type: array, items: {type: string}}
    Health:
      type: object
      properties:
        check: {type: string}
        intervalMillis: {type: integer}
        timeoutMillis: {type: integer}
        retries: {type: integer}
    Backends: {type: array, items: {$ref: '#/components/schemas/Backend'}}
    Backend:
      type: object
      properties:
        name: {type: string}
        node: {type: string}
        addresses: {type: array, items: {type: string}}
        weight: {type: integer}
        state: {type: string}
        flows: {type: integer}
        readiness: {type: string, description: "starting, or a text such as: ready except on 443/tcp. Absent if the state says all"}
        avoided: {type: array, items: {type: string}, description: "The ports on which this node avoids the backend, such as 80/tcp (refused) or 80/tcp (no answer). Absent if there are none"}
    NewNetwork:
      type: object
      properties:
        name: {type: string}
        vni: {type: integer}
        subnets: {type: array, items: {type: string}}
        gateways: {type: array, items: {type: string}, description: "At most one per subnet. Default: its first host address"}
        ranges: {type: array, items: {type: string}}
        encrypted: {type: boolean, description: "Networks are encrypted by default. False is refused: use plaintext"}
        plaintext: {type: boolean, description: "Sends and accepts unencrypted VXLAN"}
        internal: {type: boolean}
        multicast: {type: boolean}
        egress: {$ref: '#/components/schemas/Egress'}
        gateway: {type: boolean}
        attachable: {type: boolean}
        ingress: {type: boolean}
        mtu: {type: integer}
        underlayMtu: {type: integer}
        labels: {$ref: '#/components/schemas/Labels'}
    NewEndpoint:
      type: object
      properties:
        name: {type: string}
        addresses: {type: array, items: {type: string}}
        namespace: {type: string}
        pid: {type: integer}
        device: {type: string}
        routes: {type: array, items: {type: string}}
        gateway: {type: boolean}
        service: {type: string}
        weight: {type: integer}
        labels: {$ref: '#/components/schemas/Labels'}
        egress: {$ref: '#/components/schemas/Egress'}
        sendRate: {type: string, description: "Such as 20Mbit"}
        receiveRate: {type: string}
    Egress:
      type: object
      description: Rules that narrow the node's gateway rules
      properties:
        allow: {type: array, items: {type: string}, description: "Everything if omitted, and nothing if empty"}
        deny: {type: array, items: {type: string}}
        hostPorts: {type: array, items: {type: string}}
    NewService:
      type: object
      properties:
        name: {type: string}
        vips: {type: array, items: {type: string}}
        ports: {type: array, items: {type: string}}
        mode: {type: string}
        strategy: {type: string}
        prefersLocal: {type: boolean}
        health: {type: string}
        intervalMillis: {type: integer}
        timeoutMillis: {type: integer}
        retries: {type: integer}
