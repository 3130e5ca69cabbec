// Decides whether a proven session may play at this gateway, must wait for a seat, or belongs to another realm.
//
// `player-session.ts` asks it after each log-in and resume, in a world whose maps have `realms: true`.
// 1. It admits a player only if a log has just said that they live here. It never guesses.
// 2. It admits only a token that names a shard of this realm.
// 3. A token that may have sent commands gets another shard only in `sent-on`, after which clients repeat none.
// 4. On one machine, realms need no public addresses. A gateway passes a link on if its client can't dial their ports.
import { done, type Outcome, rejected } from '../../base/errors.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { LoggedIn } from '../../wire/calls/calls.ts';
import type { RealmList, SentOn } from '../../wire/clients/realm-list.ts';
import { settlePlayer } from '../../wire/economy/shard-calls.ts';
import { NO_PLACE, SEATED, SEATED_AT_ONCE } from '../../wire/peers/seat-requests.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { allowsRealms } from '../../world/maps/realms-option.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { Timers } from '../core/timers.ts';
import type { LinkedSetting } from '../links/node-links.ts';
import { RealmLoads } from '../realms/realm-loads.ts';
import { KEEP_EVERY_MS, RealmSeats } from '../realms/realm-seats.ts';
import { highestOf } from '../topology/growth.ts';
import { hasHomes, nearbyShards, shardsOf } from '../topology/homes.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { isNative, realmOfLog, realmsOf, takingRealm } from '../topology/realms.ts';
import { nodePlan, type Topology } from '../topology/topology.ts';
import type { Accounts } from '../log-ins/accounts.ts';
import { addressOf } from './gateway-finder.ts';
import { addressesOf, isOnlyLocal, listRealms } from './realm-list.ts';
import type { Residence } from './residence.ts';
import { isUnplaced, shardIn } from '../log-ins/token.ts';

/** The head of a queue asks every second. Later places ask less often, and still within the time of an offered seat. */
const ASK_MS = { min: 1_000, perPlace: 10, max: 10_000 };
const SETTLE = { name: 'shards.settle', shape: settlePlayer };
const STUCK_RETRY_MS = 250;

type Unavailable = Extract<Outcome<never>, { readonly kind: 'unavailable' }>;

export interface Knock {
  readonly loggedIn: LoggedIn;
  readonly isResume: boolean;
  /** This link's last answer was a place in the realm's queue. */
  readonly isQueued: boolean;
  /** A new player wants to live in this realm. */
  readonly chosen: string | undefined;
  /** The client dials the gateways that the world names. */
  readonly findsGateways: boolean;
}

/** With `sentOn`, the link closes, and only clients that don't know that push read `outcome`. */
export type Admission = (
  | { readonly outcome: Outcome<LoggedIn>; readonly sentOn?: undefined }
  | { readonly outcome: Outcome<LoggedIn> | undefined; readonly sentOn: SentOn }
) & {
  /** This gateway may be cut off. The link closes, because no client leaves a gateway that answers its resumes. */
  readonly isStuck?: boolean;
  /** The gateways of `sentOn` run on this machine, have no public address, and take the same resume. */
  readonly mayPass?: boolean;
};

export interface RealmDoorOptions {
  readonly route: AskingRoute;
  readonly clock: Clock;
  readonly residence: Pick<Residence, 'of'>;
  readonly accounts: Pick<Accounts, 'withHome'>;
}

/** Until the first added realm has its shard, everybody lives in the first one, and tokens are made as without realms. */
export function placesPlayers(topology: Topology): boolean {
  return topology.realms !== undefined && hasHomes(topology);
}

export class RealmDoor {
  readonly #setting: LinkedSetting;
  readonly #o: RealmDoorOptions;
  readonly #seats: RealmSeats;
  readonly #loads: RealmLoads;
  readonly #timers: Timers;
  #isKeeping = false;

  constructor(setting: LinkedSetting, options: RealmDoorOptions) {
    this.#setting = setting;
    this.#o = options;
    this.#seats = new RealmSeats(setting);
    this.#loads = new RealmLoads(setting, this.#seats);
    this.#timers = new Timers(options.clock);
  }

  /** The gateway's realm. It's `undefined` in a world without realms. */
  get realm(): RealmPlan | undefined {
    return allowsRealms(featuresNow(this.#setting)) ? this.#seats.realm : undefined;
  }

  /** Refuses a name that no realm has, before a log-in makes an account. A world without realms ignores the name. */
  refusalOf(chosen: string | undefined): Outcome<never> | undefined {
    if (chosen === undefined || this.realm === undefined || this.#named(chosen) !== undefined) return undefined;
    return rejected('unknown-realm', `the realms are ${this.#loads.open.map(({ name }) => name).join(', ')}`);
  }

  async list(): Promise<RealmList> {
    const counts = this.realm && (await this.#loads.counts()).filter(({ name }) => this.#leadsTo(this.#named(name)));
    return { here: this.#here, realms: counts ? listRealms(this.#setting.topology, this.#loads.open, counts) : [] };
  }

  /** `own` is the gateway's realm. */
  async admit(knock: Knock, own: RealmPlan): Promise<Admission> {
    const { loggedIn, isResume } = knock;
    // The logs hear of a waiting player again only when their turn has come.
    const stillWaits = knock.isQueued ? await this.#seat(own, loggedIn.player) : undefined;
    if (stillWaits !== undefined) return { outcome: stillWaits };
    const home = await this.#homeOf(knock, own);
    if (typeof home !== 'number') return home;
    const realm = this.#realmOf(home);
    if (realm === undefined) return this.#stuck(knock, own);
    const former = isUnplaced(loggedIn.token) ? undefined : this.#realmOf(shardIn(loggedIn.token));
    const token = former?.name === realm.name ? loggedIn.token : this.#o.accounts.withHome(loggedIn.token, home);
    if (token === undefined) return { outcome: isResume ? rejected('token-invalid') : { kind: 'uncertain' } };
    const placed = { ...loggedIn, token, realm: realm.name };
    const hasMoved = token !== loggedIn.token && !isUnplaced(loggedIn.token);
    if (hasMoved || realm.name !== own.name) {
      // A client that doesn't know `sent-on` would repeat its commands in the new home. A new session keeps it from that.
      const outcome = isResume ? (hasMoved ? rejected('token-expired') : undefined) : done(placed);
      const mayPass = outcome === undefined && isOnlyLocal(this.#setting.topology, realm);
      return { outcome, sentOn: this.#sentOn(placed, realm), mayPass };
    }
    const waits = await this.#seat(own, loggedIn.player);
    return waits === undefined ? { outcome: done(placed) } : this.#later({ ...knock, loggedIn: placed }, own, waits);
  }

  /** Holds a seat for a traveller. Returns why it can't, or `undefined`. */
  async reserve(realm: RealmPlan, player: number): Promise<'realm-full' | 'realm-away' | undefined> {
    const reply = this.#leadsTo(realm) ? await this.#seats.ask(realm, 'reserve', [player]) : undefined;
    return reply === undefined ? 'realm-away' : reply.place === SEATED ? undefined : 'realm-full';
  }

  /** Frees the seat of a player who won't come back, or won't come at all. */
  free(player: number, realm: RealmPlan | undefined = this.realm): void {
    if (realm !== undefined) void this.#seats.ask(realm, 'free', [player]);
  }

  /** Keeps the seats of these players until none is left. Call it when one comes, and when the code changes. */
  keep(online: ReadonlyMap<PlayerId, unknown>): void {
    if (this.#isKeeping || online.size === 0 || this.realm === undefined) return;
    this.#isKeeping = true;
    this.#timers.atNextTick(KEEP_EVERY_MS, () => {
      const [{ realm }, rest] = [this, [...online.keys()]];
      if (realm !== undefined)
        while (rest.length > 0) void this.#seats.ask(realm, 'keep', rest.splice(0, SEATED_AT_ONCE));
      this.#isKeeping = false;
      this.keep(online);
    });
  }

  /** Tells the operator if other realms can't send players here. */
  trouble(): string | undefined {
    const { topology, node } = this.#setting;
    const realm = placesPlayers(topology) && this.#here === '' ? this.realm : undefined;
    if (realm?.state !== 'open' || addressesOf(topology, realm, 0).length > 0) return undefined;
    const command = `bluemarble node set ${nodePlan(topology, node).name} --url wss://HOST`;
    return `No gateway of the realm ${realm.name} has a public address, so other realms can't send players there. Run \`${command}\``;
  }

  adopt(): void {
    this.#loads.adopt();
  }

  stop(): void {
    this.#timers.stop();
  }

  /** Returns the player's shard, with 0 for the hub, or the answer for a player whose shard isn't known yet. */
  async #homeOf(knock: Knock, own: RealmPlan): Promise<number | Admission> {
    const { player, token } = knock.loggedIn;
    const named = isUnplaced(token) ? undefined : shardIn(token);
    if (!placesPlayers(this.#setting.topology)) return named ?? this.#stuck(knock, own);
    const home = await this.#o.residence.of(player);
    // The hub has no row of a native without holdings.
    if (home !== undefined && isNative(this.#setting.topology, player)) return home.shard;
    // If the hub doesn't know a player, a token that names an added realm is outdated.
    const kept = named !== undefined && this.#realmOf(named)?.site ? undefined : named;
    if (home !== undefined) return home.shard || (kept ?? this.#settle(knock, own));
    // The token's realm may be able to vouch for the player.
    const isOfOther = named !== undefined && this.#realmOf(named)?.name !== own.name;
    return isOfOther ? named : this.#stuck(knock, own);
  }

  /** Gives a new player their first home, or lets the client choose. */
  async #settle(knock: Knock, own: RealmPlan): Promise<number | Admission> {
    const { loggedIn, chosen } = knock;
    const choice = chosen === undefined && knock.findsGateways && !knock.isResume ? await this.#choice(own) : [];
    if (choice.some(({ name }) => name !== own.name))
      return { outcome: done(loggedIn), sentOn: { ...this.#sentOn(loggedIn, own), realms: choice } };
    const { topology, node, playerRoom } = this.#setting;
    const realm = takingRealm(topology, this.#named(chosen) ?? own) ?? own;
    // The player couldn't leave a realm that is away.
    if (realm.name !== own.name && (await this.reserve(realm, loggedIn.player)) === 'realm-away')
      return this.#stuck(knock, own, `the realm ${realm.name}`);
    const site = realm.name === own.name ? nodePlan(topology, node).site : (realm.site ?? undefined);
    const among = nearbyShards(topology, site, (log) => playerRoom.isShardFull(log));
    const hub = { group: shardsOf(topology)[0]?.number ?? 0, mode: 'command' } as const;
    const settled = await askService(this.#o.route, hub, SETTLE, { player: loggedIn.player, among });
    return settled.kind === 'done' ? settled.value.log : this.#stuck(knock, own);
  }

  /** Returns the realms with room, or else those with a queue. After the gateway's own, the emptiest come first. */
  async #choice(own: RealmPlan): Promise<RealmList['realms']> {
    const { open, full = [] } = Object.groupBy((await this.list()).realms, ({ state }) => state);
    const rank = ({ name, players, waiting, playersMax }: RealmList['realms'][number]): number =>
      name === own.name ? -1 : (players + waiting) / playersMax;
    return (open ?? full).toSorted((one, other) => rank(one) - rank(other));
  }

  /** Returns the answer for a player who must wait. If no keeper answers, the limit yields. */
  async #seat(realm: RealmPlan, player: number): Promise<Unavailable | undefined> {
    const { place = SEATED } = (await this.#seats.ask(realm, 'take', [player])) ?? {};
    if (place === SEATED) return undefined;
    const retryAfterMs = Math.min(ASK_MS.max, ASK_MS.min + place * ASK_MS.perPlace);
    const detail = `the realm ${realm.name} is full`;
    return {
      kind: 'unavailable',
      retryAfterMs,
      ...(place === NO_PLACE ? { detail: `${detail}, and so is its queue` } : { detail, place }),
    };
  }

  /** A log-in may have used up a ticket or a key. So it ends, and its player waits with the token. */
  #later({ loggedIn, isResume }: Knock, own: RealmPlan, outcome: Unavailable): Admission {
    return isResume ? { outcome } : { outcome: done(loggedIn), sentOn: this.#sentOn(loggedIn, own) };
  }

  #stuck(knock: Knock, own: RealmPlan, silent: string = "the player's home"): Admission {
    const outcome = { kind: 'unavailable', retryAfterMs: STUCK_RETRY_MS, detail: `${silent} doesn't answer` } as const;
    return { ...this.#later(knock, own, outcome), isStuck: true };
  }

  #sentOn(loggedIn: LoggedIn, realm: RealmPlan): SentOn {
    const others = addressesOf(this.#setting.topology, realm, loggedIn.player);
    return { loggedIn, here: this.#here, others, realms: [] };
  }

  /** Returns `undefined` for a shard that is newer than this gateway's topology. */
  #realmOf(shard: number): RealmPlan | undefined {
    const { topology } = this.#setting;
    const isListed = shard === 0 || topology.groups.some(({ number }) => number === shard);
    return !isListed && shard > highestOf(topology).log
      ? undefined
      : (realmOfLog(topology, shard) ?? this.#seats.realm);
  }

  /** A player would be stranded in a realm whose gateways no client can find. */
  #leadsTo(realm: RealmPlan | undefined): boolean {
    if (realm === undefined) return false;
    return realm.name === this.#seats.realm?.name || addressesOf(this.#setting.topology, realm, 0).length > 0;
  }

  #named(chosen: string | undefined): RealmPlan | undefined {
    return realmsOf(this.#setting.topology).find(({ name, state }) => name === chosen && state !== 'opening');
  }

  get #here(): string {
    return addressOf(nodePlan(this.#setting.topology, this.#setting.node)) ?? '';
  }
}
