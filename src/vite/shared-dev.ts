// Keeps one `bluemarble dev` for a project while Vite restarts, and starts it again after it has ended.
//
// `page-plugin.ts` calls it. Vite sets up its next server before it closes the former one. So both share the world, and
// players stay connected unless the options have changed.
import { isDeepStrictEqual } from 'node:util';
import { type DevCommand, type DevLogger, DevProcess, type DevStart } from './dev-process.ts';

/** By the world's data folder. Vite may load this module again with its config, so the map is global. */
const worlds: Map<string, SharedDev> = (Object(globalThis)[Symbol.for('bluemarble.vite-worlds')] ??= new Map());

interface User {
  readonly command: DevCommand;
  readonly logger: DevLogger;
}

export class SharedDev {
  /** The last user's command counts. */
  #users: readonly User[] = [];
  /** Each change waits for the one before it. */
  #running: Promise<DevProcess | undefined> = Promise.resolve(undefined);

  static of(dataFolder: string): SharedDev {
    const shared = worlds.get(dataFolder) ?? new SharedDev();
    worlds.set(dataFolder, shared);
    return shared;
  }

  /** Runs the command until the returned function is called. The last user's call stops the world. */
  use(user: User): () => Promise<void> {
    this.#users = [...this.#users, user];
    void this.start();
    return async () => {
      this.#users = this.#users.filter((each) => each !== user);
      await this.#update(false);
    };
  }

  /** Starts the world unless it runs. */
  async start(): Promise<DevStart> {
    const running = await this.#update(true);
    return running?.started ?? { kind: 'ended', why: 'Vite has closed.' };
  }

  #update(mayRetry: boolean): Promise<DevProcess | undefined> {
    return (this.#running = this.#running.then(async (running) => {
      const isWanted = isDeepStrictEqual(running?.command, this.#users.at(-1)?.command);
      if (isWanted && !(mayRetry && running?.hasEnded === true)) return running;
      await running?.stop();
      const user = this.#users.at(-1);
      return user && new DevProcess(user.command, user.logger);
    }));
  }
}
