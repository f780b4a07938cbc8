// Builds the view model from the "status" and "stats" responses. This module does not touch the DOM.

const COLORS = 8;

/**
 * Returns the view model: hosts, endpoints, networks, services, traffic rates and problems.
 *
 * @param status the "status" response
 * @param stats the "stats" response
 * @param before the previous result of this function, or null on the first call
 * @param now the monotonic time, in milliseconds
 */
export function model(status, stats, before, now) {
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
    networks,
    endpoints,
    hosts: hosts(status, endpoints),
    services: status.services.map(service => ({
      ...service,
      key: service.network + '/' + service.name,
      color: networks.find(network => network.name === service.network)?.color ?? 0,
      healthy: service.backends.filter(backend => backend.state === 'healthy').length,
      connections: service.backends.reduce((sum, backend) => sum + backend.flows, 0),
    })),
    drops: stats.drops,
    totals: totals(networks, stats),
    socket: stats.socket,
  };
  result.rates = rates(result, before);
  result.problems = problems(status);
  return result;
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

function hosts(status, endpoints) {
  const all = new Map([[status.node, {name: status.node, state: 'alive', packets: 'open', address: status.dataPath, isSelf: true, endpoints: []}]]);
  for (const peer of status.peers) {
    all.set(peer.name, {name: peer.name, state: peer.state, packets: peer.packets, address: peer.dataPath, lastContact: peer.lastContact, endpoints: []});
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

/** Returns the problems that the node reports, most severe first. */
function problems(status) {
  return status.problems
    .map(problem => ({level: problem.kind === 'waiting' ? 'poor' : 'bad', what: problem.subject, why: problem.detail}))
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
