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
