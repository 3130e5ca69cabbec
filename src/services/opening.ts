// Collects what a node must undo when it closes one log, and goes on with its others.

export class Opening {
  #steps: (() => void)[] = [];
  #listeners: (() => void)[] = [];

  atClose(step: () => void): void {
    this.#steps.push(step);
  }

  /** Wraps a listener for a source that keeps its listeners for good. After `close`, the wrapper lets go of it. */
  whileOpen(listener: () => void): () => void {
    const at = this.#listeners.push(listener) - 1;
    return () => this.#listeners[at]?.();
  }

  /** Takes the steps in reverse order. */
  close(): void {
    this.#listeners = [];
    for (const step of this.#steps.splice(0).toReversed()) step();
  }
}
