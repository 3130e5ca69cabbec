// The plug-in for Vite's server and build: it runs the world, and gives the page its address.
//
// `index.ts` makes it. The client reads the address from `globalThis.BLUEMARBLE_URL`.
import { resolve } from 'node:path';
import type { DevLogger, DevStart } from './dev-process.ts';
import { checkHidden, hidingOptions, type ResolvedConfig } from './hidden-folders.ts';
import { type EnvConfig, pageAddress } from './page-address.ts';
import { SharedDev } from './shared-dev.ts';

const ADDRESS = 'globalThis.BLUEMARBLE_URL';
/** With `vite --host`, other devices reach the players' path through Vite. The world itself listens only on loopback. */
const PREFIX = '/bluemarble/';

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
  close(): Promise<void>;
}
interface ProxyOptions {
  target?: string;
}

export function pagePlugin({ words, data, address: option }: PageOptions): { readonly name: string } {
  let address: string | undefined;
  let world: ServedWorld | undefined;
  let proxy: ProxyOptions | undefined;
  const plugin = {
    name: 'bluemarble',
    config(config: UserConfig, { mode }: { readonly mode: string }): object {
      const { root = '.', server } = config;
      address = pageAddress(option, config, mode);
      const hidden = hidingOptions(root, data, server?.fs?.deny !== undefined);
      if (address !== undefined) return { server: hidden, define: { [ADDRESS]: JSON.stringify(address) } };
      if (!server?.host) return { server: hidden };
      const toWorld = {
        ws: true,
        // An open page dials again before a restarted world has named its port. With `false`, Vite refuses the page.
        bypass: async () => ((await world?.latest)?.kind === 'ready' ? undefined : false),
        rewrite: (path: string) => path.slice(PREFIX.length - 1),
        configure: (_server: unknown, options: ProxyOptions) => void (proxy = options),
      };
      return { server: { ...hidden, proxy: { [`^${PREFIX}v1/(?:ws(?:\\?|$)|log-in/_guest/)`]: toWorld } } };
    },
    configResolved: (config: ResolvedConfig): void => checkHidden(config, data),
    configureServer(server: DevServer): void {
      if (address !== undefined)
        return server.config.logger.info(`[bluemarble] The page uses the world at ${address}, so none starts here.`);
      world = new ServedWorld(server, words, data, (target) => proxy && Object.assign(proxy, { target }));
    },
    async transformIndexHtml(): Promise<readonly object[]> {
      const start = await world?.start();
      if (start === undefined) return [];
      if (start.kind === 'ended') throw new Error(`Your world didn't start.\n${start.why}`);
      const children = `${ADDRESS} = ${JSON.stringify(proxy === undefined ? start.address : PREFIX)};`;
      return [{ tag: 'script', children, injectTo: 'head-prepend' }];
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
  readonly #ready: (address: string) => void;
  #hasFailed = false;

  constructor(server: DevServer, words: readonly string[], data: string, ready: (address: string) => void) {
    const { root: folder, logger } = server.config;
    this.#server = server;
    this.#ready = ready;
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
    if (start.kind === 'ready') this.#ready(start.address);
    if (start.kind === 'ready' && this.#hasFailed) this.#server.ws.send({ type: 'full-reload' });
    this.#hasFailed = start.kind === 'ended';
    return start;
  }
}
