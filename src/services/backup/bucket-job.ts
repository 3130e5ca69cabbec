// Runs one kind of work on a bucket, never twice at a time, and remembers why it last failed.
//
// No exception leaves it, because a failing backup must not end a node.

export class BucketJob {
  /** These sentences say why the last run failed. */
  trouble: string | undefined = undefined;
  isRunning = false;

  /** Does nothing while an earlier run lasts. */
  run(work: () => Promise<void>): void {
    if (!this.isRunning) void this.#run(work);
  }

  async #run(work: () => Promise<void>): Promise<void> {
    this.isRunning = true;
    try {
      await work();
      this.trouble = undefined;
    } catch (cause) {
      this.trouble = cause instanceof Error ? cause.message : String(cause);
    } finally {
      this.isRunning = false;
    }
  }
}
