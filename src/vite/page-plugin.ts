// The plug-in for Vite's server and build: it runs the world, and gives the page its address.
//
// `index.ts` makes it. The client reads the address from `globalThis.BLUEMARBLE_URL`.
import { resolve } from 'node:path';
import type { DevLogger, DevStart } from './dev-process.ts';
import { checkHidden, hidingOptions, type ResolvedConfig } from './hidden-folders.ts';
import { type EnvConfig, pageAddress } from './page-address.ts';
import { SharedDev } from './shared-dev.ts';
import { proxiedPaths, type ReadyDev, worldProxy } from './world-proxy.ts';

const ADDRESS = 'globalThis.BLUEMARBLE_URL';
/** Vite's own client imports this module on every page, before the page's code runs. */
const VITE_ENV = /vite\/dist\/client\/env\.mjs(?:\?|$)/;

interface PageOptions {
  /** The words after `bluemarble dev`. */
  readonly words: readonly string[];
  readonly data: string;
  /** Set it if the world runs elsewhere. */
  readonly address: string | undefined;
}

/** The parts of Vite's types that this file uses. */
interface UserConfig extends EnvConfig {
  readonly server?: { readonly host?: string | boolean; readonly fs?: { readonly deny?: readonly string[] } };
}
interface DevServer {
  readonly config: { readonly root: string; readonly logger: DevLogger };
  readonly watcher: { on(event: 'all', listener: () => void): void };
  readonly ws: { send(message: { readonly type: 'full-reload' }): void };
  readonly moduleGraph: { invalidateAll(): void };
  close(): Promise<void>;
}

export function pagePlugin({ words, data, address: option }: PageOptions): { readonly name: string } {
  let address: string | undefined;
  let world: ServedWorld | undefined;
  let isProxied = false;
  const dialed = (start: ReadyDev): string => JSON.stringify(isProxied ? proxiedPaths(start) : start.address);
  const plugin = {
    name: 'bluemarble',
    config(config: UserConfig, { mode }: { readonly mode: string }): object {
      const { root = '.', server } = config;
      address = pageAddress(option, config, mode);
      const hidden = hidingOptions(root, data, server?.fs?.deny !== undefined);
      if (address !== undefined) return { server: hidden, define: { [ADDRESS]: JSON.stringify(address) } };
      isProxied = Boolean(server?.host);
      return { server: isProxied ? { ...hidden, proxy: worldProxy(() => world?.latest) } : hidden };
    },
    configResolved: (config: ResolvedConfig): void => checkHidden(config, data),
    configureServer(server: DevServer): void {
      if (address !== undefined)
        return server.config.logger.info(`[bluemarble] The page uses the world at ${address}, so none starts here.`);
      world = new ServedWorld(server, words, data);
    },
    async transformIndexHtml(): Promise<readonly object[]> {
      const start = await world?.start();
      if (start === undefined) return [];
      if (start.kind === 'ended') throw new Error(`Your world didn't start.\n${start.why}`);
      return [{ tag: 'script', children: `${ADDRESS} = ${dialed(start)};`, injectTo: 'head-prepend' }];
    },
    // Frameworks such as Nuxt write their own HTML, and never call `transformIndexHtml`.
    async transform(code: string, id: string): Promise<object | undefined> {
      const start = VITE_ENV.test(id) ? await world?.start() : undefined;
      return start?.kind === 'ready' ? { code: `${code}\n${ADDRESS} ??= ${dialed(start)};`, map: null } : undefined;
    },
  };
  return plugin;
}

/** The world of one Vite server. */
class ServedWorld {
  /** The result of the last `start`. */
  latest: Promise<DevStart> | undefined;
  readonly #shared: SharedDev;
  readonly #server: DevServer;
  #hasFailed = false;

  constructor(server: DevServer, words: readonly string[], data: string) {
    const { root: folder, logger } = server.config;
    this.#server = server;
    this.#shared = SharedDev.of(resolve(folder, data));
    const release = this.#shared.use({ command: { folder, words }, logger });
    // No hook tells a plug-in which of two servers is closing.
    const close = server.close.bind(server);
    server.close = async () => void (await Promise.all([close(), release()]));
    // A running `dev` sees saved files by itself.
    server.watcher.on('all', () => void this.start());
    void this.start();
  }

  /** Starts the world unless it runs. Pages that show a failed start then reload. */
  start(): Promise<DevStart> {
    return (this.latest = this.#start());
  }

  async #start(): Promise<DevStart> {
    const start = await this.#shared.start();
    if (start.kind === 'ready' && this.#hasFailed) {
      // Vite has kept its module without the address.
      this.#server.moduleGraph.invalidateAll();
      this.#server.ws.send({ type: 'full-reload' });
    }
    this.#hasFailed = start.kind === 'ended';
    return start;
  }
}
