// Runs a function once no microtask is left, however long a game's chains of promises are.
//
// `gateway-socket.ts` waits with it. A timer is the last choice, because browsers delay timers in hidden tabs.

interface Platform {
  readonly process?: { readonly versions?: { readonly node?: string }; nextTick(run: () => void): void };
  readonly MessageChannel?: unknown;
}

/** In Node.js, `run` follows in the same turn of the event loop. Elsewhere it runs in a task of its own. */
export function afterMicrotasks(run: () => void, platform: Platform = globalThis): void {
  const { process: node } = platform;
  // Node.js empties the queue of microtasks before it runs a tick that one of them has asked for.
  if (node?.versions?.node !== undefined) return queueMicrotask(() => node.nextTick(run));
  if (platform.MessageChannel === undefined) return void setTimeout(run, 0);
  const { port1, port2 } = new MessageChannel();
  port1.addEventListener('message', () => {
    port1.close();
    run();
  });
  port1.start();
  port2.postMessage(null);
}
