// Builds the view model from the "status", "stats", "overview" and "service-map" responses. This module does not touch the DOM.

const COLORS = 8;

/** The "overview" response of a node that is not in a swarm. */
export const NO_SWARM = {role: 'none', error: '', nodes: [], services: [], errors: [], unexamined: 0};

/** The "service-map" response until one has arrived. */
export const NO_CALLS = {services: [], calls: [], warnings: [], since: ''};

const UPDATE_TEXT = {
  updating: 'updating', paused: 'paused', completed: '',
  rollback_started: 'rolling back', rollback_paused: 'rollback paused', rollback_completed: 'rolled back',
};

/**
 * Returns the view model: hosts, endpoints, networks, services, traffic rates and problems.
 *
 * @param status the "status" response
 * @param stats the "stats" response
 * @param overview the "overview" response, which describes the swarm
 * @param serviceMap the "service-map" response
 * @param before the previous result of this function, or null on the first call
 * @param now the monotonic time, in milliseconds
 */
export function model(status, stats, overview, serviceMap, before, now) {
  const backends = backendStates(status.services);
  const traffic = workloads(stats);
  const networks = status.networks.map((network, i) => ({
    ...network,
    color: i % COLORS,
    traffic: stats.networks.find(each => each.name === network.name)?.traffic ?? {sentBytes: 0, receivedBytes: 0},
  }));
  const endpoints = networks.flatMap(network => network.endpoints.map(endpoint => {
    const key = [network.name, endpoint.node, endpoint.name].join('/');
    const isHere = endpoint.node === status.node;
    return {
      ...endpoint,
      key,
      network: network.name,
      color: network.color,
      host: endpoint.node || endpoint.where,
      isHere,
      service: backends.get(key)?.service ?? '',
      state: backends.get(key)?.state ?? '',
      total: isHere ? traffic.get(network.name + '/' + endpoint.name) : undefined,
    };
  }));
  const result = {
    at: now,
    node: status.node,
    reachability: status.reachability,
    networks,
    endpoints,
    swarm: {...overview, isComplete: overview.nodes.length > 0},
    hosts: hosts(status, endpoints, overview.nodes),
    services: services(status, overview, serviceMap, networks),
    serviceMap,
    calls: serviceMap.calls.map(call => ({...call, level: callLevel(call)})),
    drops: stats.drops,
    totals: totals(networks, stats),
    socket: stats.socket,
  };
  result.rates = rates(result, before);
  result.problems = problems(status, serviceMap);
  return result;
}

/** Merges the services in this node's networks with those that the swarm reports. Either side may lack a service. */
function services(status, overview, serviceMap, networks) {
  const callers = new Map(serviceMap.services.map(service => [service.network + '/' + service.name, service]));
  const all = new Map();
  for (const service of [...status.services, ...overview.services]) {
    const key = service.network + '/' + service.name;
    all.set(key, {...all.get(key), ...service, key});
  }
  return [...all.values()].map(service => ({
    backends: null, ports: [], mode: '', image: '', published: '', replicas: null, update: null,
    ...service,
    callers: callers.get(service.key),
    color: networks.find(network => network.name === service.network)?.color ?? 'none',
    healthy: service.backends?.filter(backend => backend.state === 'healthy').length ?? 0,
    connections: service.backends?.reduce((sum, backend) => sum + backend.flows, 0) ?? 0,
    updateText: UPDATE_TEXT[service.update?.state] ?? '',
    isUpdating: Boolean(service.replicas && service.update && !service.update.state.endsWith('completed')),
  }));
}

function callLevel({refused, verdict, port}) {
  return refused ? 'refused' : port === 0 || verdict === 'audited' || verdict === 'no-answer' ? 'doubtful' : 'passed';
}

function backendStates(services) {
  const states = new Map();
  for (const service of services) {
    for (const backend of service.backends) {
      states.set([service.network, backend.node, backend.name].join('/'), {service: service.name, state: backend.state});
    }
  }
  return states;
}

function workloads(stats) {
  return new Map(stats.networks.flatMap(network =>
    (network.workloads ?? []).map(each => [network.name + '/' + each.endpoint, each.traffic])));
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

function totals(networks, stats) {
  return {
    sent: networks.reduce((sum, network) => sum + network.traffic.sentBytes, 0),
    received: networks.reduce((sum, network) => sum + network.traffic.receivedBytes, 0),
    dropped: Object.values(stats.drops).reduce((sum, count) => sum + count, 0),
  };
}

/** Computes per-second rates since the previous response. A counter that decreased means the node restarted, and gives 0. */
function rates(now, before) {
  const seconds = before ? (now.at - before.at) / 1000 : 0;
  const rate = (to, from) => seconds > 0 && to >= from ? (to - from) / seconds : 0;
  const earlier = new Map((before?.endpoints ?? []).map(endpoint => [endpoint.key, endpoint.total]));
  for (const endpoint of now.endpoints) {
    const last = earlier.get(endpoint.key);
    endpoint.sent = endpoint.total && last ? rate(endpoint.total.sentBytes, last.sentBytes) : 0;
    endpoint.received = endpoint.total && last ? rate(endpoint.total.receivedBytes, last.receivedBytes) : 0;
  }
  const networks = new Map((before?.networks ?? []).map(network => [network.name, network.traffic]));
  for (const network of now.networks) {
    const last = networks.get(network.name);
    network.sent = last ? rate(network.traffic.sentBytes, last.sentBytes) : 0;
    network.received = last ? rate(network.traffic.receivedBytes, last.receivedBytes) : 0;
  }
  return {
    sent: rate(now.totals.sent, before?.totals.sent ?? 0),
    received: rate(now.totals.received, before?.totals.received ?? 0),
    dropped: rate(now.totals.dropped, before?.totals.dropped ?? 0),
  };
}

/** Returns the problems that the node reports, and the services that refuse all their callers, most severe first. */
function problems(status, serviceMap) {
  const refusing = serviceMap.services.filter(service => service.state === 'refusing-all')
    .map(service => ({level: 'bad', what: `service ${service.network}/${service.name}`, why: 'it refuses all its callers: see the service map'}));
  return status.problems
    .map(problem => ({level: problem.kind === 'waiting' ? 'poor' : 'bad', what: problem.subject, why: problem.detail}))
    .concat(refusing)
    .sort((one, other) => (one.level === 'bad' ? 0 : 1) - (other.level === 'bad' ? 0 : 1));
}

/** Returns whether every word of the search occurs in one of the texts. */
export function matches(search, ...texts) {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) {
    return true;
  }
  const all = texts.flat().join(' ').toLowerCase();
  return words.every(word => all.includes(word));
}
