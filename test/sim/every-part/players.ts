// The players of a drawn world. They use the whole shipped client, and remember each call with its outcome.
import assert from 'node:assert/strict';
import { InvalidInputError, type Outcome } from '../../../src/base/errors.ts';
import { CallError } from '../../../src/client/call-error.ts';
import type { AnyCalls } from '../../../src/sim/simulate/index.ts';
import { PLACES } from '../backup/noted-players.ts';
import { type Action, ACTIONS } from './actions.ts';
import { LATER_PARTS, type Part } from './drawn-world.ts';
import { ask, type Face, type Hero } from './hero.ts';
import type { Life } from './life.ts';
import { buy, decree, reverse } from './live-calls.ts';
import { Mailboxes } from './mailboxes.ts';

const THINK_MS_MAX = 900;
const GREEDY = 'gus';

/** A watch with guesses has shown this. */
export interface Sighting {
  readonly player: number;
  readonly atMs: number;
  readonly shown: unknown;
  /** `synced()` of this call has just returned true. */
  readonly syncedCall?: number;
}

type Watched = { watch(...listeners: ((seen: unknown) => void)[]): void };

type Watching = { heroes: { level: Watched }; fame: { cheers: Watched }; gate: { tuning: Watched } };

export interface NotedCall {
  readonly note: number;
  readonly action: Action;
  readonly player: number;
  readonly parts: readonly Part[];
  /** The hero's client has named this realm when the call began. */
  readonly realm: string | undefined;
  readonly beganMs: number;
  endedMs: number;
  outcome: Outcome<unknown>;
  /** A site that was lost soon afterwards may have decided it. */
  mayBeLost?: true;
  /** A travel leads to another realm than the client's own. It's a repeat if the client is still on its way there. */
  way?: { readonly to: string; readonly isRepeat: boolean };
  /** A sign-up or a reset uses this code. */
  mailed?: { readonly email: string; readonly code: string };
}

export class Players {
  /** These heroes play now. */
  all: readonly Hero[] = [];
  readonly sightings: Sighting[] = [];
  readonly mailboxes: Mailboxes;
  /** This hero makes only the calls of shares, and staff leave them alone. */
  #greedy: Hero | undefined;
  readonly #life: Life;
  readonly #calls: NotedCall[];
  readonly #invitedBy = new Map<number, number>();

  constructor(life: Life, calls: NotedCall[]) {
    this.#life = life;
    this.#calls = calls;
    this.mailboxes = new Mailboxes(life, calls);
  }

  get everybody(): readonly Hero[] {
    return this.all.concat(this.#greedy ?? []);
  }

  get #actions(): readonly Action[] {
    const { setting, edition } = this.#life;
    return ACTIONS.filter(({ part, isOfFair }) => (isOfFair ? edition.hasFair : !part || setting.parts.includes(part)));
  }

  async enterAll(names: Iterable<string>): Promise<void> {
    const greedy = this.#life.setting.parts.includes('shares') ? [GREEDY] : [];
    await Promise.all([...names, ...greedy].map((name) => this.enter(name)));
  }

  /** Logs an account in. In a world with characters, it plays two at once. */
  async enter(name: string): Promise<void> {
    const life = this.#life;
    const isByEmail = life.setting.parts.includes('email') && name !== 'ann' && name !== GREEDY;
    const face = (await life.until(`${name} logs in`, () =>
      isByEmail ? this.mailboxes.enter(name) : life.game.player(name, life.pickRealm().name).catch(unlessDown),
    )) as Face;
    await this.#join(name, face, false);
    if (!life.setting.parts.includes('characters') || name === GREEDY) return;
    const { characters } = face.account;
    const known = (await this.insist('the list of characters', () => characters.list())).characters[1];
    const { player } = known ?? (await this.insist('a new character', () => characters.create()));
    await this.#join(
      name,
      (await this.insist("a character's log-in", () => characters.play({ player }))) as unknown as Face,
      true,
    );
  }

  leave(name: string): void {
    for (const { face } of this.of(name)) face.session.close();
    this.all = this.all.filter((hero) => hero.name !== name);
  }

  of(name: string): readonly Hero[] {
    return this.all.filter((hero) => hero.name === name);
  }

  /** Makes one call after another, for any hero. */
  async play(isOver: () => boolean): Promise<void> {
    const { game, setting } = this.#life;
    while (!isOver()) {
      await this.act(setting.random.pick(this.#actions));
      await game.wait(setting.random.integer(1, THINK_MS_MAX));
    }
  }

  /** Makes a few calls within this time, so that an operation begins while calls are under way. */
  async rush(withinMs: number): Promise<void> {
    const { game, setting } = this.#life;
    const calls = this.#actions.map(async (action) => {
      if (!action.isOfFair && setting.random.chance(4, 5)) return;
      await game.wait(setting.random.integer(0, withinMs));
      await this.act(action);
    });
    await Promise.all(calls);
  }

  /** Uses each part right now, so that even the shortest operation meets them all. */
  async useParts(): Promise<void> {
    const byPart = Map.groupBy(this.#actions, ({ part }) => part);
    const actions = [...byPart].flatMap(([part, own]) => (part === 'parties' ? own : own.slice(0, 1)));
    // Requests and travels are often refused. Few seeds plan some pairs of these worlds, so those need a second try.
    const isRare = [...LATER_PARTS, 'one node' as const].some((part) => this.#life.setting.parts.includes(part));
    const tries = actions.flatMap((each) =>
      isRare && (each.part === 'requests' || each.part === 'realms') ? [each, each] : each,
    );
    await Promise.all(tries.map((action) => this.act(action)));
  }

  /** Makes each call once, at the same time. */
  async tryAll(): Promise<void> {
    await Promise.all(this.#actions.map((action) => this.act(action)));
  }

  /** Sends all heroes to the map with channels or to the level, at the same time. */
  async gather(where: 'channels' | 'levels'): Promise<void> {
    const action = ACTIONS.find(({ part }) => part === where);
    await Promise.all(this.all.map((hero) => this.act(action, hero)));
  }

  async act(action: Action | undefined, hero = this.#heroFor(action)): Promise<Outcome<unknown>> {
    assert.ok(action !== undefined && hero !== undefined);
    const { player, isLaterCharacter } = hero;
    const parts = [action.part ?? [], isLaterCharacter ? ('characters' as const) : []].flat();
    const [note, beganMs] = [this.#calls.length + 1, this.#life.nowMs];
    const { realm } = hero.face.session;
    const call: NotedCall = {
      note,
      action,
      player,
      parts,
      realm,
      beganMs,
      endedMs: Infinity,
      outcome: { kind: 'uncertain' },
    };
    this.#calls.push(call);
    call.outcome = await this.#make(call, hero).catch(unlessRemoved);
    call.endedMs = this.#life.nowMs;
    return call.outcome;
  }

  /** Repeats a call until it's done. It may not be refused. */
  async insist<Value>(what: string, call: () => PromiseLike<Outcome<Value>>): Promise<Value> {
    const { value } = await this.#life.until(what, async () => {
      const outcome = await call();
      // A realm that is cut off learns of a lifted ban after the cut.
      const mayLag = this.#life.setting.parts.includes('realms');
      if (mayLag && outcome.kind === 'rejected' && outcome.reason === 'player-banned') return false;
      assert.ok(outcome.kind !== 'rejected', `${what}: ${JSON.stringify(outcome)}`);
      return outcome.kind === 'done' && outcome;
    });
    return value;
  }

  #heroFor(action: Action | undefined): Hero | undefined {
    return action?.part === 'shares' ? this.#greedy : this.#life.setting.random.pick(this.all);
  }

  #make(call: NotedCall, hero: Hero): Promise<Outcome<unknown>> {
    const { action } = call;
    if (action.call === 'email.signUp') return this.mailboxes.signUp(call);
    if (action.call === 'email.resetPassword') return this.mailboxes.resetPassword(call);
    if (action.call === 'calendar.plan') return decree(this.#life, call);
    if (action.call === 'purchases.begin') return buy(this.#life, call, hero, this.all);
    if (action.call === 'store.reverse') return reverse(this.#life, this.all);
    if (action.part === 'realms') return this.#travel(call, hero);
    return action.part === 'guesses' ? this.#guess(call, hero) : ask(hero, action.call, this.#argsOf(call));
  }

  async #travel(call: NotedCall, hero: Hero): Promise<Outcome<unknown>> {
    const { session } = hero.face;
    const { random } = this.#life.setting;
    const to = random.pick(this.#life.openRealms.filter(({ name }) => name !== session.realm))?.name;
    if (hero.isHeld || to === undefined) return { kind: 'unavailable', retryAfterMs: 0 };
    const last = this.#calls.findLast(({ player, way }) => player === call.player && way !== undefined);
    const isRepeat = last?.way?.to === to && last.outcome.kind === 'done' && session.state === 'connecting';
    [call.way, hero.isHeld] = [{ to, isRepeat }, true];
    return session.travel(to).finally(() => (hero.isHeld = false));
  }

  async #guess({ action, note, player }: NotedCall, hero: Hero): Promise<Outcome<unknown>> {
    const [feature = '', name = ''] = action.call.split('.');
    const face = hero.face as unknown as AnyCalls;
    const pending = face[feature]?.[name]?.({ note }) ?? assert.fail(action.call);
    pending.optimistic(face['fame']?.['cheers'] as never, (cheers) => Number(cheers) + 1);
    const sight = (isSynced: boolean) =>
      isSynced && this.sightings.push({ player, atMs: this.#life.nowMs, shown: hero.watchedCheers, syncedCall: note });
    // It's rejected if the game ends first.
    if (note % 2 === 0) pending.synced().then(sight, () => {});
    return pending;
  }

  async #join(name: string, face: Face, isLaterCharacter: boolean): Promise<void> {
    const { parts, random } = this.#life.setting;
    const hero: Hero = { name, face, player: face.session.player, isLaterCharacter };
    const place = parts.includes('maps') ? undefined : random.pick(PLACES);
    await this.#life.until(`${name} has holdings`, async () =>
      ['done', 'rejected'].includes((await ask(hero, 'holdings.open')).kind),
    );
    await this.insist(`${name} enters`, () => (place ? face.position.enter(place) : face.position.enter()));
    const { heroes, fame, gate } = face as unknown as Watching;
    const show = (seen: unknown) => void (hero.watchedLevel = seen);
    heroes.level.watch(show, show);
    const sight = (shown: unknown): void => {
      hero.watchedCheers = shown;
      this.sightings.push({ player: hero.player, atMs: this.#life.nowMs, shown });
    };
    if (parts.includes('guesses')) fame.cheers.watch(sight, sight);
    const hear = (seen: unknown) => void (hero.watchedEdict = seen);
    if (parts.includes('settings')) gate.tuning.watch(hear, hear);
    if (name === GREEDY) this.#greedy = hero;
    else this.all = [...this.all, hero];
  }

  #argsOf({ action, note, player }: NotedCall): object | null {
    const { random } = this.#life.setting;
    const to = random.pick(this.all.filter((other) => other.player !== player))?.player ?? player;
    const chests = this.#calls.flatMap(({ action, outcome }) =>
      action.call === 'camp.build' && outcome.kind === 'done' ? [outcome.value] : [],
    );
    if (action.call === 'parties.invite') this.#invitedBy.set(to, player);
    const drawn = {
      note,
      to,
      player: to,
      from: this.#invitedBy.get(player) ?? to,
      area: random.integer(0, PLACES.length - 1),
      text: mottoOf(player),
      chest: random.pick(chests.slice(-3)) ?? 1,
      wood: random.pick([2, 1, -1]),
      name: 'raid',
    };
    return action.takes.length === 0 ? null : Object.fromEntries(action.takes.map((name) => [name, drawn[name]]));
  }
}

export function mottoOf(player: number): string {
  return `the motto of ${player}.`;
}

/** The checks allow this refusal only for a feature that comes and goes. */
function unlessRemoved(cause: unknown): Outcome<unknown> {
  if (cause instanceof CallError && cause.reason === 'unknown-call') return { kind: 'rejected', reason: cause.reason };
  throw cause;
}

function unlessDown(cause: unknown): undefined {
  if (cause instanceof InvalidInputError && cause.message.includes('is down')) return undefined;
  throw cause;
}
