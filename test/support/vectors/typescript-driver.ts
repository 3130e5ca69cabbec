// Carries out the commands of the vectors' runner on `bluemarble/client`.
//
// The client reads the global clock and timers. `typescriptDriver` replaces them until its test ends, so that test needs a
// process of its own.
import type { TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { placeOnTrack, RemoteClock, type Track } from '../../../src/base/dead-reckoning.ts';
import { InvalidInputError, type Outcome } from '../../../src/base/errors.ts';
import { hasHeight, placeFrom } from '../../../src/base/height.ts';
import { LevelFrame } from '../../../src/base/levels/level-frame.ts';
import type { Point3 } from '../../../src/base/levels/level.ts';
import { TILE_LETTERS } from '../../../src/base/tile-grid.ts';
import { Client } from '../../../src/client/client.ts';
import type { Socket } from '../../../src/client/connection.ts';
import { DeviceKeys } from '../../../src/client/device-keys.ts';
import { memoryStore } from '../../../src/client/device-store.ts';
import { Entrance } from '../../../src/client/entrance.ts';
import { type CallError, connect, type PlayerMap, type StoredSession } from '../../../src/client/index.ts';
import { rankCheck } from '../../../src/client/highest-rank.ts';
import { HeardCalls } from '../../../src/client/known-calls.ts';
import { KnownLevel } from '../../../src/client/player-level.ts';
import { playerOf } from '../../../src/client/player.ts';
import { byDevice, byPassword, byRegistering } from '../../../src/client/proofs.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { patched } from '../../../src/wire/clients/differences.ts';
import { type Edit, edited } from '../../../src/wire/clients/edits.ts';
import { decodeServerMotion, encodeUpdate, type MotionUpdate } from '../../../src/wire/space/motion.ts';
import { parseServerFrame } from '../../../src/wire/clients/player.ts';
import { decodeThings, isThingsFrame } from '../../../src/wire/space/things.ts';
import type { Fields } from './files.ts';
import type { Driver, Report } from './runner.ts';
import { judgedLine, type TileLine } from './tile-lines.ts';

/** A report shows only this corner of a larger map. */
const ROWS_SIDE_MAX = 64;

/** Each command has some of these fields. */
interface Command extends MotionUpdate {
  readonly do: string;
  readonly hex: string;
  readonly text: string;
  readonly afterMs: number;
  readonly ticks: readonly [number, number][];
  readonly rows: readonly unknown[];
  readonly gone: readonly number[];
  readonly put: readonly [number, unknown][];
  readonly gateways: readonly string[];
  readonly ms: number;
  readonly x: number;
  readonly y: number;
  readonly z?: number;
  readonly origin: Place;
  readonly point: Point3;
  readonly metres: number;
  readonly factor: number;
  readonly code: number;
  readonly as: string;
  readonly call: string;
  readonly args?: unknown;
  readonly region?: string;
  readonly ack?: 'one';
  readonly msOld?: number;
  readonly name: string;
  readonly password: string;
  readonly old: string;
  readonly email: string;
  readonly purpose: 'verify' | 'reset';
  readonly abandonGuest?: true;
  readonly remember?: true;
  readonly inLine?: true;
  readonly atDoor?: true;
  readonly version?: string;
  readonly realm: string;
  readonly replaceLostGuest?: true;
}

/** A call of the typed player. */
interface Part {
  (args: unknown, options: object): { synced(): Promise<boolean> };
  watch(args: unknown, listener: (value: unknown) => void, failed: (error: CallError) => void): () => void;
}

export function typescriptDriver(t: TestContext): Driver {
  let game: Game | undefined;
  let hasEnded = false;
  const real = { setTimeout, clearTimeout, queueMicrotask, reportError: Reflect.get(globalThis, 'reportError') };
  const [realNow, realRandom] = [performance.now, Math.random];
  Object.assign(globalThis, {
    setTimeout: (run: () => void, ms: number) => game?.after(ms, run),
    reportError: ({ message }: Error) => game?.reported(message),
    clearTimeout: (timer: Timer) => game?.timers.delete(timer),
  });
  // An exception in there would end the test, and not say which vector caused it.
  globalThis.queueMicrotask = (run) =>
    void Promise.resolve()
      .then(run)
      .catch((error) => game?.threw(error));
  performance.now = () => game?.nowMs ?? 0;
  Math.random = () => 1;
  t.after(() => {
    hasEnded = true;
    Object.assign(globalThis, real);
    [performance.now, Math.random] = [realNow, realRandom];
  });
  return async (given) => {
    // A client with real timers would keep the process alive.
    if (hasEnded) throw new Error('the test has ended');
    const command = given as unknown as Command;
    const track: Track = { ...command, atMs: 0 };
    const clock = new RemoteClock();
    if (command.do === 'start') game = new Game(command.gateways);
    switch (command.do) {
      case 'decode':
        return unlessRefused(() => decoded(Buffer.from(command.hex, 'hex')));
      case 'update':
        return Buffer.from(encodeUpdate(command)).toString('hex');
      case 'reckon':
        return placeOnTrack(track, command.afterMs);
      case 'point':
        return converted(command);
      case 'clock':
        return command.ticks.map(([timeMs, arrivesMs]) => clock.localMs(timeMs, arrivesMs));
      case 'line':
        return judgedLine(given as unknown as TileLine);
      case 'parse':
        return unlessRefused(() => parsed(command.text));
      case 'edit':
        return edited(given['value'], given['edits'] as readonly Edit[]);
      case 'patch':
        return patched(command.rows, command);
      default:
        return game?.carryOut(command);
    }
  };
}

function unlessRefused(read: () => Fields): Fields | null {
  try {
    return read();
  } catch (cause) {
    if (cause instanceof InvalidInputError) return null;
    throw cause;
  }
}

function decoded(bytes: Uint8Array): Fields {
  if (!isThingsFrame(bytes)) {
    const motion = decodeServerMotion(bytes);
    return motion.kind === 'tick' ? motion : { kind: motion.kind, ...motion.correction };
  }
  const { things, moved, ...frame } = decodeThings(bytes, 0);
  const places = [...things, ...moved].map(({ thing, place: { way, ...place } }) => ({
    thing,
    ...place,
    north: way?.north ?? 0,
    east: way?.east ?? 0,
    ...(hasHeight(place) && { rise: way?.rise ?? 0 }),
    lastsMs: way?.until ?? 0,
  }));
  return { kind: 'things', ...frame, things: places, rows: things.map(({ place: _, ...row }) => row) };
}

function converted({ origin, point }: Command): Fields {
  const frame = new LevelFrame(origin);
  const place = frame.placeOf(point);
  return { place, point: frame.pointOf(place) };
}

function parsed(text: string): Fields {
  const frame = parseServerFrame(text);
  if (frame.kind === 'outcome') return { id: frame.id, ...frame.outcome, atOne: frame.atOne };
  return frame.kind === 'push' ? { push: frame.push, value: frame.value } : { error: frame.error };
}

/** Games sort and mark the rows that they get. That must not change later results. */
function spoil(value: unknown): void {
  if (!Array.isArray(value)) return;
  value.reverse();
  for (const row of value) if (typeof row === 'object' && row !== null) row.isDrawn = true;
}

function describedMap(map: PlayerMap): Fields {
  const all = { map: map.name, id: map.id, isInstance: map.isInstance, speed: map.speed, areas: map.areas };
  if (map instanceof KnownLevel) return { ...all, body: map.body, movement: map.movement };
  const letterAt = (x: number, y: number): string =>
    TILE_LETTERS.charAt(['ground', 'water', 'wall'].indexOf(map.tileAt({ x: x + 0.5, y: y + 0.5 })));
  const rows = Array.from({ length: Math.min(map.height, ROWS_SIDE_MAX) }, (_, y) =>
    Array.from({ length: Math.min(map.width, ROWS_SIDE_MAX) }, (_each, x) => letterAt(x, y)).join(''),
  );
  return { ...all, rows };
}

function describedTile(client: Client, { name, x, y }: Command): Fields {
  const { map } = client;
  const [tile, isFree] = [client.layer(name).get({ x, y }), map?.isFree({ x, y })];
  const [isSeen, isClear] = [x, x + 1].map((end) => map?.canSee({ x: x - 1, y }, { x: end, y }));
  return { read: name, tile, isFree, isSeen, isClear };
}

function describedFigures(client: Client, table: string): readonly Fields[] {
  return client
    .figures()
    .map((each) => ({ ...each, ...each.place, row: each.player === undefined ? each.row : each.rows[table] }));
}

interface Timer {
  readonly atMs: number;
  readonly run: () => void;
}

/** A game on one device, with its clock and its latest socket. */
class Game {
  readonly timers = new Set<Timer>();
  nowMs = 0;
  readonly #store = memoryStore();
  #urls: readonly string[];
  #keys: DeviceKeys;
  readonly #stops = new Map<string, () => void>();
  #events: Fields[] = [];
  #socket: ScriptedSocket | undefined;
  #calls = new HeardCalls();
  #client: Client;
  #me: ReturnType<typeof playerOf> | undefined;
  #stored: StoredSession | undefined;
  #version: string | undefined;
  #sees = false;
  #drawn: string | undefined;

  constructor(urls: readonly string[]) {
    this.#urls = urls;
    this.#keys = new DeviceKeys(this.#store, urls);
    this.#client = this.#newClient();
  }

  after(ms: number, run: () => void): Timer {
    const timer = { atMs: this.nowMs + ms, run };
    this.timers.add(timer);
    return timer;
  }

  reported(mistake: string): void {
    this.#events.push({ mistake });
  }

  threw(error: unknown): void {
    this.#events.push({ thrown: String(error) });
  }

  async carryOut(command: Command): Promise<Report> {
    const fromMs = this.nowMs;
    if (command.do === 'wait') await this.#wait(fromMs + command.ms);
    else if (command.do === 'restart') await this.#restart(command);
    else this.#act(command);
    await nextTurn();
    const client = this.#client;
    const level = client.map instanceof KnownLevel ? client.map : undefined;
    return {
      events: this.#events.splice(0),
      passedMs: this.nowMs - fromMs,
      state: client.state,
      point: client.point && { ...client.point },
      others: Array.from(client.others, ([player, seen]) => ({
        player,
        ...placeFrom(seen),
        ...level?.others.get(player),
      })),
      things: this.#sees
        ? Array.from(client.things.values(), (thing) => ({
            ...thing,
            ...thing.place,
            ...level?.things.get(thing.thing),
          }))
        : [],
      figures: this.#drawn === undefined ? [] : describedFigures(client, this.#drawn),
    };
  }

  async #wait(untilMs: number): Promise<void> {
    for (;;) {
      const [next] = [...this.timers].sort((one, other) => one.atMs - other.atMs);
      if (next === undefined || next.atMs > (this.#events.length > 0 ? this.nowMs : untilMs)) break;
      this.timers.delete(next);
      this.nowMs = next.atMs;
      next.run();
      await nextTurn();
    }
    if (this.#events.length === 0) this.nowMs = untilMs;
  }

  async #restart({ gateways = this.#urls, version }: Partial<Command>): Promise<void> {
    this.#version = version;
    this.#urls = gateways;
    this.#keys = new DeviceKeys(this.#store, gateways);
    this.#client.close();
    await nextTurn();
    this.timers.clear();
    [this.#events, this.#calls, this.#me] = [[], new HeardCalls(), undefined];
    this.#client = this.#newClient();
  }

  #act(command: Command): unknown {
    const client = this.#client;
    const { as, call, args, region, ack, msOld, old, password } = command;
    const mailed = { email: command.email, code: String(command.code), password };
    const entering = { remember: command.remember === true, replaceLostGuest: command.replaceLostGuest === true };
    const inLine = command.inLine ? { inLine: (place: number) => this.#events.push({ inLine: place }) } : {};
    const settles = (outcome: Promise<Outcome<unknown>>, name = command.do): unknown =>
      outcome.then((ended) => this.#events.push({ settle: name, ...ended }));
    switch (command.do) {
      case 'start':
        return undefined;
      case 'opened':
        return this.#socket?.emit('open', {});
      case 'text':
        return this.#socket?.emit('message', { data: command.text });
      case 'binary':
        return this.#socket?.emit('message', { data: Uint8Array.from(Buffer.from(command.hex, 'hex')).buffer });
      case 'closed':
        return this.#socket?.emit('close', command);
      case 'logIn':
        return settles(
          client.prove(byPassword(command, command.remember && this.#keys), {
            ...inLine,
            ...(command.atDoor && { atDoor() {} }),
            realm: command.realm,
          }),
        );
      case 'register':
        return settles(client.prove(byRegistering(command)));
      case 'guest':
        return settles(client.prove(byDevice(this.#keys, { isReplaced: command.replaceLostGuest })));
      case 'changePassword':
        return settles(this.#player().account.changePassword({ old, password }));
      case 'signUp':
        return settles(
          this.#entered(
            this.#entrance().signUp(command.name === undefined ? mailed : { name: command.name, password }, entering),
          ),
        );
      case 'logInByEmail':
        return settles(this.#entered(this.#entrance().logIn(mailed, entering)));
      case 'resetPassword':
        return settles(this.#entered(this.#entrance().resetPassword(mailed, entering)));
      case 'sendCode':
        return settles(this.#entrance().sendCode(command));
      case 'linkEmail':
        return settles(this.#player().account.linkEmail(mailed));
      case 'unlinkEmail':
        return settles(this.#player().account.unlinkEmail({ password }));
      case 'logOut':
        return settles(this.#player().session.logOut(command));
      case 'realms':
        return settles(client.state === 'ready' ? client.realms() : this.#entrance().realms());
      case 'travel':
        return settles(client.travel(command.realm));
      case 'store':
        return (this.#stored = JSON.parse(JSON.stringify(client.session)));
      case 'resume':
        return (this.#client = this.#resumed());
      case 'call':
        return settles(client.ask(call, args, { region, ack, bound: msOld === undefined ? undefined : { msOld } }), as);
      case 'sync':
        return this.#part(call)(args, { region })
          .synced()
          .then((is) => this.#events.push({ synced: as, is }));
      case 'watch':
        return this.#stops.set(as, this.#watch(command));
      case 'unwatch':
        return this.#stops.get(as)?.();
      case 'enter':
        return settles(client.enter(command));
      case 'appear':
        return settles(client.enter());
      case 'stride':
        return client.walk(command, command.ms);
      case 'read':
        return this.#events.push(describedTile(client, command));
      case 'dash':
        return this.#events.push({ dashed: client.dash(command, { metres: command.metres, overMs: command.ms }) });
      case 'boost':
        return client.boost(command.factor);
      case 'pose':
        return client.setPose(args as Fields);
      case 'time':
        return this.#events.push({
          time: true,
          seenAt: this.#player().position.seenAt,
          now: client.now,
          pingMs: client.pingMs,
        });
      case 'leave':
        return settles(client.leave());
      case 'move':
        return client.moveTo(command);
      case 'step':
        return this.#step(command);
      case 'see':
        return (this.#sees = client.things.size >= 0);
      case 'draw':
        this.#drawn = command.name ?? '';
        this.#sees = true;
        return client.figures();
      case 'close':
        return client.close();
      default:
        throw new Error(`there is no command ${command.do}`);
    }
  }

  #step({ x, y, z }: Command): void {
    try {
      this.#client.moveTo(z === undefined ? { x, y } : { x, y, z });
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      this.#events.push({ refused: 'step' });
    }
  }

  /** The game goes on with the client that the entrance makes. */
  #entrance(): Entrance<unknown> {
    const make = () => {
      [this.#calls, this.#me] = [new HeardCalls(), undefined];
      this.#client = this.#newClient();
      return { client: this.#client, calls: this.#calls };
    };
    return new Entrance(this.#urls, make, () => this.#store);
  }

  async #entered(entering: ReturnType<Entrance<unknown>['signUp']>): Promise<Outcome<unknown>> {
    const outcome = await entering.outcome();
    if (outcome.kind !== 'done') return outcome;
    this.#me = outcome.value;
    return { kind: 'done', value: { player: outcome.value.session.player } };
  }

  #player(): ReturnType<typeof playerOf> {
    return (this.#me ??= playerOf(this.#client, this.#calls, {
      keys: this.#keys,
      play: () => Promise.reject(new Error('no vector plays a character')),
    }));
  }

  #part(call: string): Part {
    const [feature = '', name = ''] = call.split('.');
    return (this.#player() as unknown as Record<string, Record<string, Part>>)[feature]?.[name] as Part;
  }

  #watch({ as, call, args }: Command): () => void {
    const query = this.#part(call);
    const hears = (value: unknown): void => {
      this.#events.push({ result: as, kind: 'done', value: structuredClone(value) });
      spoil(value);
    };
    return query.watch(args, hears, ({ reason }) => this.#events.push({ result: as, kind: 'rejected', reason }));
  }

  /** As `connect(urls)` makes it. That one isn't used here, because it takes the vectors' gateways for ones of 0.4.0. */
  #newClient(): Client {
    const limits = { deadlineMs: 15_000, unavailableMs: 5_000, outstandingMax: 64, waitingMax: 1_024 };
    const options = {
      urls: this.#urls,
      stored: undefined,
      keepCredentials: true,
      limits,
      heardCalls: this.#calls,
      findsGateways: true,
      wantsHoldings: true,
      version: this.#version,
      reachMs: 1_000,
      isLatest: rankCheck(() => this.#store),
      random: Math.random,
    };
    return this.#listened(new Client(options, this.#calls, this.#socketClass()));
  }

  #resumed(): Client {
    const calls = { 'auction.bid': { kind: 'command', promise: 'linearizable' } } as const;
    return this.#listened(
      connect({
        urls: this.#urls,
        findGateways: true,
        session: this.#stored as StoredSession,
        calls,
        WebSocket: this.#socketClass(),
      }),
    );
  }

  #listened(client: Client): Client {
    client.on('trade.received', (value) => this.#events.push({ push: 'trade.received', value }));
    client.onDoor(({ announcement, maintenance, ...door }) =>
      this.#events.push({
        ...door,
        expectedEndMs: maintenance?.expectedEndMs,
        door: true,
        announcement: announcement?.text,
        maintenance: maintenance?.text,
      }),
    );
    client.onRegionLost(({ region, ...lost }) => this.#events.push({ lost: region, ...lost }));
    client.onMotion((motion) => {
      if (motion.kind === 'entered') this.#events.push({ entered: motion.entered.region });
      if (motion.kind === 'correction')
        this.#events.push({ corrected: motion.correction.reason, ...motion.correction, ...motion.point });
      if (motion.kind === 'map') this.#events.push(describedMap(motion.map));
      if (motion.kind === 'tiles') this.#events.push({ tiles: true, ...motion });
      if (motion.kind === 'out') this.#events.push({ out: motion.reason });
    });
    return client;
  }

  #socketClass(): new (url: string) => Socket {
    const report = (event: Fields): unknown => this.#events.push(event);
    const made = (socket: ScriptedSocket): unknown => (this.#socket = socket);
    return class extends ScriptedSocket {
      constructor(url: string) {
        super(report);
        report({ url });
        made(this);
      }
    };
  }
}

class ScriptedSocket implements Socket {
  binaryType = '';
  readonly bufferedAmount = 0;
  readonly #report: (event: Fields) => void;
  readonly #listeners = new Map<string, (event: never) => void>();

  constructor(report: (event: Fields) => void) {
    this.#report = report;
  }

  send(data: string | Uint8Array): void {
    this.#report(typeof data === 'string' ? { text: data } : { hex: Buffer.from(data).toString('hex') });
  }

  close(): void {
    this.#report({ drop: true });
  }

  addEventListener(type: string, listener: (event: never) => void): void {
    this.#listeners.set(type, listener);
  }

  emit(type: string, event: object): void {
    this.#listeners.get(type)?.(event as never);
  }
}
