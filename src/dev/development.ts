// What an author sees of a world that takes each saved file: when one is in force, and what is wrong with it.
//
// `cli/dev.ts` runs it until Ctrl-C. A file must be right only to begin a world or to add a realm.
import type { Ping } from '../base/ping.ts';
import { Random } from '../base/random.ts';
import { shellWord } from '../base/shell-word.ts';
import type { Fault } from '../world/core/entry-work.ts';
import { callClause, type CallFacts, reportOf } from '../world/core/fault-report.ts';
import { cellOf, PARCEL_RESOLUTION } from '../adapters/earth/land.ts';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openHttp } from '../adapters/node/http/http.ts';
import { openSecrets, systemEntropy as entropy } from '../adapters/node/keys/secrets.ts';
import { openPretendCheckout, type PretendedNews, type PretendShop } from '../adapters/node/http/pretend-checkout.ts';
import { callWorld } from '../host/staff/calls.ts';
import { takenPort } from '../adapters/node/http/listen.ts';
import { withStandIns } from '../adapters/node/code/kept-module.ts';
import { studioSourceLocation } from '../adapters/node/code/module-file.ts';
import { checkTypes, SavedFiles, type TypeCheck } from '../adapters/node/code/studio-project.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { landWhenAsked } from '../host/machines/booting.ts';
import { settleCode } from '../host/core/kept-code.ts';
import { retiredNotes } from '../host/code/retired-notes.ts';
import { forSupervisors, routesOf } from '../host/core/ask-node.ts';
import { proveKept, readWorldFile, unkeptNotes, type WorldFile } from '../host/core/world-file.ts';
import type { NodePlan, Topology } from '../services/topology/topology.ts';
import { DevFolder, devTopology, GATEWAY, PRETEND_STORE } from './dev-folder.ts';
import { bagWarnings } from '../world/ledger/bag-changes.ts';
import { delayedPlayers } from './delayed-players.ts';
import { openDevConsole } from '../host/console/open-console.ts';
import { answerRelayedQuestion, isRelayedQuestion } from '../host/console/relayed-desks.ts';
import { type DevPage, openDevPage } from './dev-page.ts';
import { steadyClock } from './steady-clock.ts';
import { type DevRealm, devRealms, missingRealms, plannedTopology, type WantedRealms } from './dev-realms.ts';
import type { TypesFile } from '../host/types/types-file.ts';
import type { DevTypes } from './dev-types.ts';
import { DevWorld } from './dev-world.ts';
import { compareIfInDoubt } from './two-processes.ts';
import { openEffectHost } from '../adapters/node/processes/effect-host.ts';
import { hearOrderAlerts } from '../world/findings/order-alerts.ts';

const HOST = '127.0.0.1';
const LOOK_MS = 50;
/** Different errors of rules that are shown of one save. */
const SHOWN_MAX = 100;

export type News =
  /** `page`: where the world is seen in a browser, with the operator's key. `folder`: of its data. */
  | {
      readonly kind: 'ready';
      readonly address: string;
      readonly page: string;
      /** The staff's console, with a key that signs the developer in. */
      readonly console: string;
      readonly folder: string;
      readonly realms: readonly DevRealm[];
    }
  | { readonly kind: 'saved'; readonly file: string; readonly tookMs: number; readonly players: number }
  | { readonly kind: 'refused'; readonly file: string; readonly why: string }
  | ({
      readonly kind: 'threw';
      readonly call: string;
      readonly error: string;
      readonly place: string | undefined;
      /** Says how to run the call again. */
      readonly advice?: string | undefined;
    } & CallFacts)
  /** A rule called `console.log`. */
  | { readonly kind: 'printed'; readonly text: string }
  /** The code reads a file that the world doesn't keep, such as a secret. */
  | { readonly kind: 'not-kept'; readonly text: string }
  /** The file is valid, but probably has a mistake. */
  | { readonly kind: 'warning'; readonly text: string }
  /** The game's generated types have changed. */
  | { readonly kind: 'types-written'; readonly file: string }
  | { readonly kind: 'type-error'; readonly text: string };

export interface DevelopmentOptions extends WantedRealms {
  /** The world file. */
  readonly file: string;
  /** Where the world keeps its data; absolute. */
  readonly folder: string;
  /** The data of earlier runs are removed. */
  readonly isAnew: boolean;
  readonly version: string;
  /** Delays all frames between players and gateways. */
  readonly ping?: Ping | undefined;
  /** The game's file of generated types, which follows each save. */
  readonly types?: TypesFile | undefined;
  notify(news: News): void;
  /** The world can't go on by a fault of ours. */
  fail(cause: unknown): void;
}

export class Development {
  readonly #o: DevelopmentOptions;
  readonly #files = new SavedFiles();
  /** Errors that were shown since the last save: copies throw them several times, and players again and again. */
  readonly #shown = new Set<string>();
  /** What `stop` closes, the last one first. */
  readonly #open: (() => Promise<void>)[] = [];
  #folder: DevFolder | undefined;
  #page: DevPage | undefined;
  /** The author was told that a save failed, and waits to hear of the next one. */
  #isRefused = false;
  #digest = '';
  #types: TypeCheck | undefined;
  #gameTypes: DevTypes | undefined;
  #comparison: AbortController | undefined;
  #isOver = false;

  constructor(options: DevelopmentOptions) {
    this.#o = options;
  }

  /** The world goes on, because no log has seen the question. */
  #consoleFailed(cause: unknown): void {
    this.#o.notify({
      kind: 'warning',
      text: `The console has failed: ${cause instanceof Error ? cause.stack : String(cause)}`,
    });
  }

  /** Resolves once players can come. Rejects with `StartError` for a file or a port that must be changed first. */
  async start(): Promise<void> {
    const { basePort, file, notify } = this.#o;
    await refuseTakenPorts(devTopology(basePort), basePort + PRETEND_STORE);
    const answer = async (question: unknown): Promise<unknown> =>
      this.#page !== undefined && isRelayedQuestion(question)
        ? answerRelayedQuestion(question, {
            world: folder.world ?? notBegun(),
            clock,
            failed: (cause) => this.#consoleFailed(cause),
          })
        : (this.#page?.answer(question) ?? { kind: 'refused', sentence: 'The world is starting.' });
    const folder = await DevFolder.open({ ...this.#o, answer });
    this.#folder = folder;
    this.#open.push(() => folder.release());
    await settleCode(folder.path);
    const checkout = await openPretendCheckout({
      port: basePort + PRETEND_STORE,
      key: folder.key,
      find: (order) => orderIn(folder, order),
      pretend: (order, news) => pretendIn(folder, order, news),
    });
    this.#open.push(() => checkout.close());
    const world = this.#worldIn(folder, checkout.address);
    const { read, isInForce } = await this.#begin(world, folder);
    if (isInForce) this.#digest = read?.digest ?? '';
    for (const node of world.topology.nodes)
      this.#open.push(await openNodeServer(world, node, folder.key, this.#o.ping));
    const staff = await openDevConsole({
      world: () => folder.world ?? notBegun(),
      clock,
      failed: (cause) => this.#consoleFailed(cause),
    });
    this.#open.push(() => staff.close());
    this.#page = await openDevPage(world, { kept: () => folder.world ?? notBegun(), clock, console: staff.address });
    const page = this.#page;
    // Players hear from their nodes that they are to go, before the ports close.
    this.#open.push(
      () => page.close(),
      () => world.stop(),
    );
    await this.#openGameTypes();
    notify({
      kind: 'ready',
      address: `ws://${HOST}:${basePort + GATEWAY}`,
      page: page.operatorAddress,
      console: staff.address,
      folder: folder.path,
      realms: devRealms(world.topology),
    });
    if (isInForce && read !== undefined) this.#gameTypes?.refresh(read);
    if (isInForce) this.#checkTypes();
    else if (read !== undefined) await this.#take(world, file);
    this.#watch(world);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    this.#comparison?.abort();
    this.#types?.stop();
    for (const close of this.#open.toReversed()) await close();
  }

  /** What nobody caught: of the author's, it's shown, and the world goes on. */
  strayed(cause: unknown): void {
    const isTheirs = cause instanceof Error && studioSourceLocation(cause.stack ?? '') !== undefined;
    if (isTheirs) this.showStray(cause);
    else this.#o.fail(cause);
  }

  /** Shows an error of work that the author's code left running. */
  showStray(cause: unknown): void {
    this.#threw({ log: '', at: 'code outside of rules', cause });
  }

  /** Starts the nodes of all realms. A stored world runs its last file, unless it gains a realm. */
  async #begin(world: DevWorld, folder: DevFolder): Promise<{ read: WorldFile | undefined; isInForce: boolean }> {
    const stored = folder.world;
    const gainsRealms = stored !== undefined && missingRealms(stored.topology, this.#o.realms).length > 0;
    const read = await this.#read().catch((cause: unknown) =>
      this.#refused(cause, stored !== undefined && !gainsRealms),
    );
    await refuseTakenPorts(plannedTopology(this.#o, stored, read));
    this.#open.push(() => world.stop());
    const isInForce = await world.begin(read);
    if (!gainsRealms || read === undefined) return { read, isInForce };
    // The last file may lack `realms: true`.
    if (!isInForce) await world.take(read);
    await world.addRealms();
    return { read, isInForce: true };
  }

  async #openGameTypes(): Promise<void> {
    const { types: out, notify, fail } = this.#o;
    if (out === undefined) return;
    const types = new (await import('./dev-types.ts')).DevTypes(out, {
      written: (file) => notify({ kind: 'types-written', file }),
      refused: (text) => this.#showOnce(text, { kind: 'warning', text }),
      fail,
    });
    this.#gameTypes = types;
    this.#open.push(() => types.stop());
  }

  #worldIn(folder: DevFolder, checkout: string): DevWorld {
    const [isLand, nodesClock] = [landWhenAsked(), steadyClock(clock)];
    this.#open.push(async () => nodesClock.stop());
    hearOrderAlerts(({ text }) => this.#showOnce(text, { kind: 'warning', text }));
    this.#open.push(async () => void hearOrderAlerts(undefined));
    return new DevWorld({
      ...this.#o,
      folder,
      clock: nodesClock,
      entropy,
      secrets: openSecrets(folder.key),
      effects: openEffectHost({ logsMessages: true, pretends: { checkout } }),
      parcelOf: (place) => cellOf(place, PARCEL_RESOLUTION),
      loadLand: () => isLand,
      threw: (fault, keep) => this.#threw(fault, keep),
      printed: (text) => this.#o.notify({ kind: 'printed', text }),
      reachedLimit: (text) => this.#showOnce(text, { kind: 'warning', text }),
    });
  }

  /** A world that there is goes on by its last file. */
  #refused(cause: unknown, isThere: boolean): undefined {
    if (!(cause instanceof StartError) || !isThere) throw cause;
    this.#isRefused = true;
    this.#o.notify({ kind: 'refused', file: this.#o.file, why: cause.message });
  }

  /** Throws `StartError` for a file that doesn't load, or whose kept copy wouldn't load at the next start. */
  async #read(): Promise<WorldFile> {
    const found = (path: string): void => this.#files.add(path);
    found(this.#o.file);
    this.#comparison?.abort();
    const read = await readWorldFile(this.#o.file, undefined, { found }).catch((cause: unknown) => {
      // A file that it imports may not exist yet.
      this.#files.addFolders();
      throw cause;
    });
    this.#files.dropFolders();
    if (read.digest === this.#digest) return this.#compared(read);
    await proveKept({ ...read, ...(read.code && { code: withStandIns(read.code) }) });
    for (const text of unkeptNotes(read)) this.#o.notify({ kind: 'not-kept', text });
    for (const text of [...retiredNotes(this.#folder?.world, read), ...bagWarnings(read.features)])
      this.#o.notify({ kind: 'warning', text });
    return this.#compared(read);
  }

  /** The comparison takes seconds, so a save doesn't wait for it. */
  #compared(read: WorldFile): WorldFile {
    if (this.#isOver) return read;
    const { signal } = (this.#comparison = new AbortController());
    void compareIfInDoubt(read, signal).then((found) => {
      if (found !== undefined && !signal.aborted) this.#o.notify({ kind: 'warning', text: found.text });
    });
    return read;
  }

  /** One save after the other. One that is still being written is taken when it has been the same for a moment. */
  #watch(world: DevWorld, saved?: string): void {
    clock.wakeAt(clock.monotonicMs() + LOOK_MS, () => {
      if (this.#isOver) return;
      const now = this.#files.look();
      if (now !== undefined) this.#gameTypes?.abort();
      if (now !== undefined || saved === undefined) return this.#watch(world, now ?? saved);
      void this.#take(world, saved).then(() => this.#watch(world), this.#o.fail);
    });
  }

  async #take(world: DevWorld, file: string): Promise<void> {
    const { notify } = this.#o;
    const beganMs = clock.monotonicMs();
    this.#types?.stop();
    try {
      const read = await this.#read();
      if (this.#isOver) return;
      // A save may change only a type, or may have interrupted the compiler.
      if (read.digest === this.#digest && !this.#isRefused) return this.#gameTypes?.refresh(read);
      this.#shown.clear();
      if (read.digest !== this.#digest) await world.take(read);
      if (this.#isOver) return;
      this.#isRefused = false;
      this.#digest = read.digest;
      notify({ kind: 'saved', file, tookMs: clock.monotonicMs() - beganMs, players: world.connected });
      this.#gameTypes?.refresh(read);
      this.#checkTypes();
    } catch (cause) {
      if (!(cause instanceof StartError)) throw cause;
      this.#isRefused = true;
      notify({ kind: 'refused', file, why: cause.message });
    }
  }

  #checkTypes(): void {
    const types = checkTypes(this.#o.file);
    this.#types = types;
    void types.errors.then((errors) => {
      if (this.#types === types) for (const text of errors) this.#o.notify({ kind: 'type-error', text });
    });
  }

  #threw(fault: Fault, keep?: () => void): void {
    const { stack, ...report } = reportOf(fault, 'secrets');
    const [error = ''] = stack.split('\n');
    const place = studioSourceLocation(typeof fault.cause === 'string' ? fault.cause : stack);
    const key = `${fault.at} ${error} ${place}`;
    if (!this.#shown.has(key) && this.#shown.size < SHOWN_MAX) keep?.();
    const command = `bluemarble replay ${report.entry} --data ${shellWord(this.#o.folder)}`;
    const advice = report.entry && `To run the call${callClause(report)} again: ${command}`;
    this.#showOnce(key, { kind: 'threw', call: fault.at, ...report, error, place, advice });
  }

  #showOnce(key: string, news: News): void {
    if (this.#shown.has(key) || this.#shown.size > SHOWN_MAX) return;
    this.#shown.add(key);
    const text = `This save caused over ${SHOWN_MAX} different errors and warnings. Further ones are hidden until you save again`;
    this.#o.notify(this.#shown.size > SHOWN_MAX ? { kind: 'warning', text } : news);
  }
}

async function refuseTakenPorts({ nodes }: Topology, ...others: readonly number[]): Promise<void> {
  const ports = [...nodes.map(({ httpPort }) => httpPort), ...others];
  const taken = await takenPort(HOST, ports);
  if (taken === undefined) return;
  throw new StartError(
    `Port ${taken} is in use: end the world that runs there, or choose another first port with --port.`,
  );
}

async function orderIn({ world }: DevFolder, order: number): ReturnType<PretendShop['find']> {
  const asked = { call: 'purchases.find', args: { id: String(order) }, why: 'the pretend store' } as const;
  const outcome = await callWorld(world ?? notBegun(), asked, clock);
  return outcome.kind === 'done' ? outcome.value.find((each) => each.order === order) : undefined;
}

async function pretendIn({ world }: DevFolder, order: number, news: PretendedNews): Promise<string | undefined> {
  const asked = { call: 'purchases.pretend', args: { order, news }, why: 'the pretend store' } as const;
  const outcome = await callWorld(world ?? notBegun(), asked, clock);
  return outcome.kind === 'done' ? undefined : outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
}

function notBegun(): never {
  throw new Error('the world has begun before its page is opened');
}

// Where others on this machine reach the world: a port for each node, as in a world of many processes.

/** Closes the port. Throws `StartError` where it is taken. */
async function openNodeServer(
  world: DevWorld,
  { id, host, httpPort }: NodePlan,
  key: Uint8Array,
  ping: Ping | undefined,
): Promise<() => Promise<void>> {
  const node = world.node(id);
  const delayed = node.players && ping && delayedPlayers(node.players, ping, clock, new Random(id));
  const players = delayed ?? node.players;
  const listener = await openHttp({
    host,
    port: httpPort,
    logger: { log: () => undefined },
    ...(players && { players }),
    routes: routesOf(node),
    supervisors: forSupervisors(node, key),
    outside: node.call,
    webhook: node.webhook,
    logInPages: node.logInPages,
  });
  return () => listener.close().finally(() => delayed?.stop());
}
