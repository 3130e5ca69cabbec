// Runs a game's own code, such as a guess or a store's listener, without letting it break the client's work.

/** The game gets its exception in a microtask, and the caller goes on. */
export function reporting(run: () => void): void {
  try {
    run();
  } catch (cause) {
    queueMicrotask(() => {
      throw cause;
    });
  }
}

/** Its `then` queues a microtask. In Node.js, `queueMicrotask` also makes an async resource each time. */
export const RESOLVED: Promise<void> = Promise.resolve();

/** Runs the game's code in a microtask. */
export function reportingSoon(run: () => void): void {
  void RESOLVED.then(() => reporting(run));
}
