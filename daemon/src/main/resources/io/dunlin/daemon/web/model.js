// Builds the view model from the "status", "stats", "overview" and "service-map" responses. This module does not touch the DOM.

import {compare} from './text.js';

const COLORS = 8;

/** The key of the traffic of all networks. */
const TOTAL = Symbol('total');

/** The "overview" response of a node that is not in a swarm. */
export const NO_SWARM = {role: 'none', error: '', nodes: [], networks: [], services: [], errors: [], omittedErrors: 0};

/** The "service-map" response until one has arrived. */
export const NO_CALLS = {services: [], calls: [], warnings: [], since: ''};

const UPDATE_TEXT = {
  updating: 'updating', paused: 'paused', completed: '',
  rollback_started: 'rolling back', rollback_paused: 'rollback paused', rollback_completed: 'rolled back',
};

/**
 * Returns the view model: hosts, endpoints, networks, services, calls, traffic rates and problems.
 *
 * @param latest the "status" and "stats" responses, and their monotonic time in milliseconds
 * @param earlier the same from the poll before, or null
 * @param overview the "overview" response, which describes the swarm
 * @param serviceMap the "service-map" response
 */
export function model(latest, earlier, overview, serviceMap) {
  const {status, stats} = latest;
  const rate = rates(latest, earlier);
  const networks = allNetworks(status, overview).map((network, i) => ({...network, color: i % COLORS, ...rate.of(network.name)}));
  const services = allServices(status, overview, serviceMap, networks);
  const byName = new Map(services.flatMap(service => service.networks.map(network => [network + '/' + service.name, service])));
  const backends = backendStates(status.services);
  const endpoints = networks.flatMap(network => network.endpoints.map(endpoint => {
    const key = [network.name, endpoint.node, endpoint.name].join('/');
    const own = backends.get(key) ?? (endpoint.service ? [{service: endpoint.service, state: ''}] : []);
    const isHere = endpoint.node === status.node;
    return {
      ...endpoint,
      ...rate.of(isHere && network.name + '/' + endpoint.name),
      key,
      network: network.name,
      color: network.color,
      host: endpoint.node || endpoint.where,
      isHere,
      service: own.map(each => each.service).join(', '),
      state: own[0]?.state ?? '',
      services: own.flatMap(each => byName.get(network.name + '/' + each.service) ?? []),
    };
  }));
  const result = {
    node: status.node,
    reachability: status.reachability,
    networks,
    endpoints,
    swarm: {...overview, isComplete: overview.nodes.length > 0},
    hosts: hosts(status, endpoints, overview.nodes),
    services,
    errors: overview.errors.map(error => ({...error, owner: byName.get(error.network + '/' + error.service)})),
    serviceMap,
    calls: serviceMap.calls.map(call => ({...call, level: callLevel(call)})),
    drops: stats.drops,
    rates: {...rate.of(TOTAL), dropped: rate.dropped},
    socket: stats.socket,
  };
  relate(result);
  const hosted = Map.groupBy(services.flatMap(({name, nodes}) => nodes.map(node => ({name, node}))), each => each.node);
  result.hosts.forEach(host => host.services = hosted.get(host.name)?.map(each => each.name) ?? []);
  result.problems = problems(status, result);
  return result;
}

/** A node has the details of the networks that it has joined. A manager knows the others from the cluster state. */
function allNetworks(status, overview) {
  const joined = status.networks.map(network => ({...network, isJoined: true}));
  return [...new Map([...overview.networks, ...joined].map(network => [network.name, network])).values()]
    .sort((one, other) => compare(one.name, other.name));
}

/**
 * Merges the services in this node's networks with those that the swarm reports. Either side may lack a service. One that
 * is in several networks appears once.
 */
function allServices(status, overview, serviceMap, networks) {
  const keyOf = service => service.network + '/' + service.name;
  const callers = new Map(serviceMap.services.map(service => [keyOf(service), service]));
  const local = new Map(status.services.map(service => [keyOf(service), {...service, networks: [service.network], nodes: []}]));
  const managed = overview.services.map(service => {
    const keys = service.networks.map(network => network + '/' + service.name);
    const details = keys.map(key => local.get(key)).find(Boolean);
    keys.forEach(key => local.delete(key));
    return {...details, ...service};
  });
  return [...managed, ...local.values()].map(service => ({
    backends: null, ports: [], mode: '', image: '', published: '', replicas: null, update: null,
    ...service,
    key: keyOf(service),
    nodes: [...new Set([...service.nodes, ...service.backends?.map(backend => backend.node) ?? []])].filter(Boolean).sort(compare),
    callers: callers.get(keyOf(service)),
    color: networks.find(network => network.name === service.network)?.color ?? 'none',
    healthy: service.backends?.filter(backend => backend.state === 'healthy').length ?? 0,
    updateText: UPDATE_TEXT[service.update?.state] ?? '',
    isUpdating: Boolean(service.replicas && service.update && !service.update.state.endsWith('completed')),
  }));
}

/** Returns the relation that selects a caller or a target. */
export function relationOf({kind, network, name}) {
  return kind === 'service' || kind === 'endpoint' ? `${kind}=${network}/${name}` : `${kind}=${network}`;
}

/** Gives each item the relations by which filter.js selects it. An endpoint relates its node, network and services to each other. */
function relate({hosts, networks, services, endpoints, calls, errors}) {
  const of = (kind, names) => names.map(name => `${kind}=${name}`);
  const ofService = service => service ? ['service=' + service.key, ...of('network', service.networks)] : [];
  const hostsByName = new Map(hosts.map(host => [host.name, host]));
  const networksByName = new Map(networks.map(network => [network.name, network]));
  hosts.forEach(host => host.relations = new Set(['node=' + host.name]));
  networks.forEach(network => network.relations = new Set(['network=' + network.name]));
  for (const service of services) {
    service.relations = new Set([...ofService(service), ...of('node', service.nodes)]);
    service.networks.forEach(name => networksByName.get(name)?.relations.add('service=' + service.key));
    service.nodes.forEach(name => hostsByName.get(name)?.relations.add('service=' + service.key));
  }
  for (const endpoint of endpoints) {
    const {host, network, name} = endpoint;
    endpoint.relations = new Set(['node=' + host, 'network=' + network, `endpoint=${network}/${name}`, ...endpoint.services.map(service => 'service=' + service.key)]);
    for (const item of [hostsByName.get(host), networksByName.get(network), ...endpoint.services]) {
      endpoint.relations.forEach(relation => item.relations.add(relation));
    }
  }
  calls.forEach(call => call.relations = new Set([relationOf(call.from), relationOf(call.to), ...of('network', call.networks), ...of('node', call.nodes)]));
  errors.forEach(error => error.relations = new Set([...ofService(error.owner), 'node=' + error.node]));
}

function callLevel({refused, verdict, port}) {
  return refused ? 'refused' : port === 0 || ['audited', 'no-answer', 'no-backend', 'unknown'].includes(verdict) ? 'doubtful' : 'passed';
}

function backendStates(services) {
  const states = new Map();
  for (const service of services) {
    for (const backend of service.backends) {
      const key = [service.network, backend.node, backend.name].join('/');
      states.set(key, [...states.get(key) ?? [], {service: service.name, state: backend.state}]);
    }
  }
  return states;
}

function hosts(status, endpoints, members) {
  const all = new Map([[status.node, {name: status.node, state: 'alive', packets: 'open', address: status.dataPath, isSelf: true, endpoints: []}]]);
  for (const peer of status.peers) {
    all.set(peer.name, {name: peer.name, state: peer.state, packets: peer.packets, address: peer.dataPath || 'outbound-only', path: peer.state === 'failed' ? undefined : peer.path, keys: peer.keys ?? '', lastContact: peer.lastContact, endpoints: []});
  }
  for (const member of members) {
    // A reinstalled host gossips under its name plus the start of its ID.
    const name = [`${member.name}-${member.id.slice(0, 6)}`].find(each => all.has(each)) ?? member.name;
    if (!all.has(name)) { // gossip forgets a node that has stopped, but the swarm does not
      all.set(name, {name, state: member.status === 'ready' ? 'alive' : 'failed', packets: 'unknown', address: '', endpoints: []});
    }
    all.get(name).member = member;
  }
  for (const endpoint of endpoints) {
    if (!all.has(endpoint.host)) { // a VTEP that does not gossip
      all.set(endpoint.host, {name: endpoint.host, state: 'static', packets: 'unknown', address: '', endpoints: []});
    }
    const {endpoints: others} = all.get(endpoint.host);
    endpoint.index = others.length;
    others.push(endpoint);
  }
  return [...all.values()];
}

/** Returns the traffic counters by "network", by "network/endpoint", and in total. */
function counters({networks}) {
  const sum = field => networks.reduce((total, network) => total + network.traffic[field], 0);
  return new Map([
    [TOTAL, {sentBytes: sum('sentBytes'), receivedBytes: sum('receivedBytes')}],
    ...networks.map(network => [network.name, network.traffic]),
    ...networks.flatMap(network => (network.workloads ?? []).map(each => [network.name + '/' + each.endpoint, each.traffic])),
  ]);
}

/** Computes per-second rates between two responses. A counter that decreased means the node restarted, and gives 0. */
function rates(latest, earlier) {
  const before = earlier ?? latest;
  const rate = (to, from) => to > from ? (to - from) * 1000 / (latest.at - before.at) : 0;
  const [to, from] = [counters(latest.stats), counters(before.stats)];
  const drops = ({stats}) => Object.values(stats.drops).reduce((sum, count) => sum + count, 0);
  return {
    of: key => ({sent: rate(to.get(key)?.sentBytes, from.get(key)?.sentBytes), received: rate(to.get(key)?.receivedBytes, from.get(key)?.receivedBytes)}),
    dropped: rate(drops(latest), drops(before)),
  };
}

/** Returns the problems that the node reports, and those that only the swarm's tasks and the service map show. */
function problems(status, {services, errors, swarm}) {
  const subject = service => 'service ' + service.key;
  const bySubject = new Map(services.map(service => [subject(service), service]));
  const errorsOf = Map.groupBy(errors, error => error.owner);
  const reported = status.problems.map(({kind, subject: what, detail}) => {
    // A detail can quote a user's text, so a command is never taken from it.
    const service = bySubject.get(what);
    const command = service ? tasksCommand(service) : '';
    const hint = ` see "${command}"`;
    const hasHint = detail.endsWith(hint);
    // An old error explains a problem only if the node blames the tasks.
    const own = service && errorsOf.get(service)?.filter(error => hasHint || error.recent) || [];
    const problem = {level: kind === 'waiting' ? 'poor' : 'bad', kind, what, ...explanation(own, detail)};
    return hasHint ? {...problem, why: detail.slice(0, -hint.length).replace(/[:;,]$/, ''), command} : {...problem, why: detail};
  });
  const failed = [...new Set(errors.filter(error => error.recent && error.owner).map(error => error.owner))]
    .filter(service => !reported.some(problem => problem.what === subject(service)))
    .map(service => ({level: 'poor', kind: 'service', what: subject(service), why: 'a task has failed in the last five minutes', command: tasksCommand(service), ...explanation(errorsOf.get(service), '')}));
  const refusing = services.filter(service => service.callers?.state === 'refusing-all')
    .map(service => ({level: 'bad', what: subject(service), why: 'it refuses all its callers: see the service map'}));
  // A worker never learns all calls, and says so elsewhere.
  const incomplete = swarm.role !== 'worker' && services.some(service => service.callers?.state === 'incomplete')
    ? [{level: 'poor', what: 'service map', why: 'incomplete: a node with backends has not reported its calls'}] : [];
  return [...reported, ...failed, ...refusing, ...incomplete];
}

/**
 * Returns the cause of a service's problem, unless its text has it already, and the relation that selects its task errors.
 *
 * @param errors the service's task errors, the latest first
 */
function explanation(errors, text) {
  const latest = errors.find(error => error.why);
  // What surrounds the cause changes with every restart, and is in the list of task errors.
  const cause = latest?.why.replace(/^[^;]*; last( failure)?: |; restarting in \d+ ms$/g, '');
  return {
    cause: cause && !text.includes(cause) ? `${latest.name} on ${latest.node}: ${cause}` : '',
    errorsOf: errors.length ? 'service=' + errors[0].owner.key : '',
  };
}

/** Returns the command that lists a service's tasks, or an empty string if a shell would interpret a name. */
function tasksCommand({name, network}) {
  return [name, network].every(each => /^\w[\w.-]*$/.test(each)) ? `overlay-node service ps ${name} --network ${network}` : '';
}
