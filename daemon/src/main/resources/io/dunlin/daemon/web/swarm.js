// Draws the swarm card: totals, the managers, and the rolling updates in progress.

import {html, reconcile, set, write} from './dom.js';
import {ago, integer, shortImage} from './text.js';

const at = id => document.getElementById(id);

/** Redraws the card, or hides it if the node is not in a swarm. */
export function drawSwarm(now) {
  const {role, isComplete} = now.swarm;
  at('swarm').hidden = role === 'none';
  write(at('role'), 'this node is a ' + role);
  at('swarm-note').hidden = isComplete;
  write(at('swarm-note'), 'Only managers know the roles of nodes, replica counts, task errors and updates. Open this page on a manager to see them.');
  at('totals').hidden = !isComplete;
  drawTotals(now);
  drawManagers(now.hosts.filter(host => host.member?.managerStatus));
  drawUpdates(now.services.filter(service => service.isUpdating));
}

function drawTotals(now) {
  const {nodes} = now.swarm;
  const services = now.services.filter(service => service.replicas && service.replicas.completed === null);
  const sum = count => services.reduce((total, service) => total + count(service.replicas), 0);
  const ratio = (id, reached, all) => write(at(id), `${integer(reached)} of ${integer(all)}`);
  ratio('nodes-ready', nodes.filter(node => node.status === 'ready').length, nodes.length);
  ratio('services-converged', services.filter(({replicas, isUpdating}) => replicas.running >= replicas.desired && !isUpdating).length, services.length);
  ratio('tasks-running', sum(replicas => replicas.running), sum(replicas => replicas.desired));
}

function drawManagers(managers) {
  at('managers').parentElement.hidden = managers.length === 0;
  write(at('manager-count'), `${managers.filter(host => host.member.managerStatus !== 'unreachable').length} of ${managers.length} reachable`);
  reconcile(at('managers'), managers, host => host.name, () => html('li', {}, html('strong'), html('span', {class: 'quiet'}), html('span')), (element, host) => {
    write(element.children[0], host.name);
    write(element.children[1], host.member.address);
    write(element.children[2], host.member.managerStatus);
    set(element.children[2], 'class', 'state ' + host.member.managerStatus);
  });
}

function drawUpdates(services) {
  at('updates').parentElement.hidden = services.length === 0;
  write(at('update-count'), integer(services.length));
  reconcile(at('updates'), services, service => service.key, () => html('li', {}, html('strong'), html('progress'), html('span'), html('span', {class: 'quiet'})), (element, service) => {
    const {update, replicas} = service;
    const [name, progress, state, detail] = element.children;
    write(name, service.name);
    set(progress, 'max', Math.max(1, replicas.desired));
    set(progress, 'value', update.upToDate);
    set(progress, 'aria-label', 'Updated tasks of ' + service.name);
    write(state, service.updateText);
    set(state, 'class', 'state ' + update.state);
    write(detail, `${integer(update.upToDate)} of ${integer(replicas.desired)} tasks in ${service.network}, ${shortImage(service.image)}, started ${ago(update.started)}`);
  });
}
