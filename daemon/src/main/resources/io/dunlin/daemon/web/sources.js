// Polls the node. Each source keeps its last good response, so a failed request never makes a problem disappear.

const POLL_INTERVAL = 1000;

/** The request timeout in milliseconds, which detects a dead tunnel. The node uses the same timeout for its responses. */
const REQUEST_TIMEOUT = 10_000;

const MAX_ERROR_LENGTH = 200;
const NOT_RESPONDING = 'The node is not responding';

class Source {
  /** The last good response, or null. */
  data = null;

  /** When it arrived. This is wall-clock time, because the monotonic clock may stop while the computer sleeps. */
  receivedAt = Date.now();

  /** Why the latest request failed, or an empty string. */
  error = '';

  /** @param maxAge the age in milliseconds from which the data is stale, even if no request has failed yet */
  constructor(title, maxAge, load) {
    Object.assign(this, {title, maxAge, load});
  }

  get isStale() {
    return this.error !== '' || Date.now() - this.receivedAt > this.maxAge;
  }

  /** Keeps the data current while the page is visible, and calls the listener after each request. */
  async poll(listener) {
    if (!document.hidden) {
      try {
        this.data = await this.load();
        this.receivedAt = Date.now();
        this.error = '';
      } catch (error) {
        this.error = error instanceof TypeError || error.name === 'TimeoutError' ? NOT_RESPONDING : error.message;
      }
    }
    setTimeout(() => this.poll(listener), POLL_INTERVAL);
    listener();
  }
}

async function get(resource) {
  const response = await fetch('v1/' + resource, {signal: AbortSignal.timeout(REQUEST_TIMEOUT)});
  if (!response.ok) {
    // The node explains an error in one line of plain text. A proxy may send a whole page instead.
    const isText = response.headers.get('Content-Type')?.startsWith('text/plain');
    const reason = isText ? (await response.text()).trim().split('\n')[0].slice(0, MAX_ERROR_LENGTH) : '';
    throw new Error(`HTTP status ${response.status}${reason && ': ' + reason}`);
  }
  return response.json().catch(error => {
    throw error.name === 'SyntaxError' ? new Error('The response is not JSON') : error;
  });
}

export const node = new Source('node status', 5000, async () => {
  const [status, stats] = await Promise.all([get('status'), get('stats')]);
  return {status, stats, at: performance.now()};
});

// The next two wait for other nodes. They are polled on their own, so that the rest of the page stays current.

export const swarm = new Source('swarm state', REQUEST_TIMEOUT, async () => {
  const overview = await get('overview');
  if (overview.error && overview.nodes.length + overview.services.length === 0) {
    throw new Error(overview.error);
  }
  return overview;
});

export const calls = new Source('service map', REQUEST_TIMEOUT, () => get('service-map'));
