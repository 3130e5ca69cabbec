// A whole world in a studio's test: nodes, links and disks in virtual time, players with typed calls, faults by name.
//
// `index.ts` opens one. The nodes are the shipped ones, and the test brings the players and the faults. The simulator
// checks logs, disks and copies after every step. An error is thrown with the seed and the end of the timeline.
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import { nodeId, playerId } from '../../base/id.ts';
import type { Ping } from '../../base/ping.ts';
import { Random } from '../../base/random.ts';
import type { NamedFeatures } from '../../presets/changes/former-world.ts';
import { exportedFeatures } from '../../presets/exported-features.ts';
import { describeLimit } from '../../services/monitoring/limit-reports.ts';
import { charactersOf, PLAY_CHARACTER, type PlayedCharacter } from '../../client/characters.ts';
import { type Carrier, facing, partOf } from '../../client/facing.ts';
import type { Pending } from '../../client/world-calls.ts';
import type { CodedFeatures } from '../../services/topology/live-features.ts';
import type { StudioCode } from '../../services/topology/log-rules.ts';
import { commonRegionOf } from '../../services/topology/common-region.ts';
import { findRegion } from '../../services/topology/growth.ts';
import { findRealm } from '../../services/topology/realms.ts';
import { withFirstRealms } from '../../services/changes/first-realms.ts';
import { waysAroundRealm } from '../nemesis/cuts.ts';
import { SavedCode } from '../../services/topology/saved-code.ts';
import { withOlderShards, withShards } from '../../services/topology/shards.ts';
import {
  type LogFeatures,
  logFeaturesOf,
  type RegionPlan,
  type Topology,
  withLogFeatures,
} from '../../services/topology/topology.ts';
import { parseMove } from '../../wire/space/moves.ts';
import { VISITS } from '../../wire/accounts/visit-calls.ts';
import { findOtherVersion, worldFeatures } from '../../presets/registry.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';
import { refuseUnsound } from '../../presets/sound-features.ts';
import { firstTopology, withAllFeatures } from '../../presets/world-topology.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import type { Feature } from '../../world/core/feature.ts';
import { shardsForbidden } from '../../world/findings/findings.ts';
import { MOVED_PUSH } from '../../world/hooks/shown-rows.ts';
import { isSetup, topologyNameOf } from '../../world/core/world-setup.ts';
import { visitsBy } from '../../authoring/visits/visits-feature.ts';
import { BEHIND, type CopiedStates } from '../cluster/copied-state.ts';
import { areLogsOpen, areRegionsLevel, haveLivingCopiesApplied, isGroupLevel } from '../cluster/levels.ts';
import { JudgedWorld } from '../judged-world.ts';
import type { VirtualProcess } from '../machine/process.ts';
import { calmPlan, type Plan } from '../plan/plan.ts';
import { callFromOutside, type OutsideCall } from '../play/session-calls.ts';
import { beganAs, worldMadeOf } from '../play/worlds.ts';
import { PlayRecord } from '../twin/play-record.ts';
import { describeDifference, type TwinReport } from '../twin/twin-report.ts';
import { ChangeError, HEAL_AND_REPEAT } from './change-error.ts';
import { splitsOf, withFewCopies, type Zones } from './division.ts';
import { type TestEmail, testEmail } from './email.ts';
import type { Proof } from '../../client/proofs.ts';
import type { Mail } from '../../wire/accounts/email.ts';
import { ErasureWatch } from './erasure-watch.ts';
import { FaithfulSpace } from './faithful-space.ts';
import { GameTwin, TWIN_SHARDS, type TwinOptions } from './game-twin.ts';
import { GameGrowth, type Growth } from './growth.ts';
import { positionIn } from './position.ts';
import { describeThinning, finishDueWork, type PassOptions, passTime, passWithWalkers } from './pass-time.ts';
import { planPublish, type PublishOptions } from './published-code.ts';
import { msOf, type Span, VirtualTime } from './virtual-time.ts';
import { placeOf, type Realm, type Region, regionOf, type Victim, type Zone } from './places.ts';
import { TestPlayer } from './player.ts';
import type { InLine } from '../../client/connection.ts';
import { type PlayerOptions, type TestDoor, testDoor } from './door.ts';
import { wallMsOf } from './simulated-client.ts';
import { SentWebhooks, type TestWebhook } from './sent-webhooks.ts';
import type { WebhookOutcome } from '../../wire/calls/webhooks.ts';
import { SanctionWatch } from './sanction-watch.ts';
import { describeOutcome, describeViolation, Story } from './story.ts';
import { GameSettings } from './test-settings.ts';
import { TestDice } from './test-dice.ts';
import { print, sealProcess, warn } from './this-process.ts';
import { bagWarnings } from '../../world/ledger/bag-changes.ts';
import { WatchedRules } from './watched-rules.ts';
import { ZoneCheck, type ZoningReport } from './zone-check.ts';
import { readBagLists, readOwnedRows } from '../../services/outside/owned-rows.ts';
import { type NamedQuery, readShardTotals } from '../../services/outside/shard-totals.ts';
import { shardsWithBags } from '../../services/topology/keepers.ts';
import { openHomes, openShards } from '../../services/topology/homes.ts';
import { type AnyStandIns, useStandIns } from './effect-stand-ins.ts';
import type { OrderAlert } from '../../world/findings/order-alerts.ts';
import { ruleWithPerRealm } from '../../services/topology/list-faults.ts';
import { TRAVELLED_PUSH, travellerSchema } from '../../wire/accounts/travel.ts';
import { LeftBehind, type RowLeftBehind } from './left-behind.ts';
import { hasOnlyCopy } from '../../services/topology/one-copy.ts';

/** Long after even a region has its first primary. */
const SERVE_MS_MAX = 30_000;
/** Connections of a node that is cut off break within so long. */
const BREAKS_MS_MAX = 2_000;
/** Copying more after each entry on each node would show in a test's time. */
const SMALL_STATE_BYTES = 64 * 1_024;
/** Followers learn with the next heartbeat what is committed. */
const FOLLOW_MS_MAX = 200;
/** A client that waits at the door has asked again by then. */
const RETURN_MS_MAX = 65_000;
/** A log-in takes a few round trips, unless a cut prevents it. */
const RENEWAL_MS_MAX = 5_000;
const FOREVER_MS = 1_000_000_000_000;
const REGIONS: ReadonlySet<Feature['promise']> = new Set(['regional', 'convergent', 'tunable']);

export interface GameOptions {
  readonly seed: number;
  /** Whether regions live though no feature of the studio's needs them. */
  readonly regions: boolean;
  /** The number of the economy's shards. A copied world keeps its own. */
  readonly shards?: number | undefined;
  /** The shards then run the older protocol, which has no homes. Only our own tests set it. */
  readonly hasOlderShards?: boolean | undefined;
  readonly realms?: readonly string[] | undefined;
  readonly staysBehind?: readonly string[] | undefined;
  readonly zones?: Zones | undefined;
  /** With it, the game is a twin test, and has shards and zones by default. */
  readonly twin?: TwinOptions | undefined;
  /** Says whether a seed draws the calls. Such a game is cheaper: it has fewer copies and checks, and prints no warnings. */
  readonly isDrawn?: boolean;
  /** Whether players use the shipped client and the nodes' own spaces. */
  readonly walking?: boolean;
  readonly ping?: Ping | undefined;
  readonly effects?: AnyStandIns | undefined;
  readonly copy?: CopiedWorld | undefined;
  /** Changes the calm clocks, links and disks of a game. Only our own tests set it. */
  readonly plan?: Partial<Plan>;
  /** Hears what happens to nodes, in place of the timeline. Only `fault sim` sets it. */
  readonly note?: ((node: number, what: string) => void) | undefined;
}

/** A real world as it stood at one moment, from which a game goes on. */
export interface CopiedWorld {
  readonly topology: Topology;
  /** Without them, the logs begin with what the nodes' disks hold. */
  readonly states?: CopiedStates;
  /** Its time. */
  readonly wallMs: number;
  /** The digest of the code that decides there, and earlier code that some log may still have, by digest. */
  readonly digest: string;
  readonly earlier: ReadonlyMap<string, readonly Feature[]>;
}

export class SimulatedGame implements Growth {
  readonly #judged: JudgedWorld;
  readonly #space: FaithfulSpace;
  readonly #time: VirtualTime;
  readonly #sanctions: SanctionWatch;
  readonly #erasures: ErasureWatch;
  readonly #leftBehind: LeftBehind;
  readonly #story: Story;
  readonly #rules: WatchedRules;
  readonly #zones = new ZoneCheck();
  readonly #growth: GameGrowth;
  readonly #options: GameOptions;
  readonly #twin: GameTwin | undefined;
  readonly #code = new SavedCode(findOtherVersion);
  readonly #random: Random;
  readonly #hasRegions: boolean;
  readonly #isWalking: boolean;
  readonly #players = new Map<string, TestPlayer>();
  readonly #registered = new Set<string>();
  /** The region of each player, by the player's number. A player stays in it at any gateway. */
  readonly #regionNames = new Map<number, string>();
  /** What ends each cut, by region. */
  readonly #cuts = new Map<string, () => void>();
  readonly #warnings = new Set<string>();
  readonly #mails: Mail[] = [];
  readonly email: TestEmail<object> = testEmail(
    this.#mails,
    (name, proof) => this.#prove(name, proof),
    (error) => this.#story.addTo(error),
  );
  readonly door: TestDoor = testDoor({
    call: (name, args) => this.call(name, args),
    nowMs: () => this.#wallMs,
    wait: (ms) => this.wait(ms + (this.#options.ping?.pingMs ?? 0) * 2),
    awaitReturns: () =>
      this.#time.untilTrue(() => this.#players.values().every((each) => !each.isReturning), RETURN_MS_MAX),
  });
  /** The errors of rules without a caller, until the test gets them. */
  readonly #unasked: unknown[] = [];
  /** If set, it gets those errors instead, and the game goes on. */
  onUnasked: ((fault: Fault) => void) | undefined;
  readonly #beganMs: number;
  /** The studio's features that decide now. */
  #published: NamedFeatures;
  readonly #earlier: (readonly Feature[])[] = [];
  #webhooks: SentWebhooks | undefined;
  #publishes = 0;
  #isPublishing = false;
  #isNoting = false;
  #isOver = false;

  constructor(features: readonly Feature[], options: GameOptions) {
    const { seed, regions, twin, walking = false, copy, isDrawn = false } = options;
    const record = twin && new PlayRecord();
    // A copied world may replay real entries.
    const dice = copy === undefined ? new TestDice(seed) : undefined;
    this.#options = options;
    this.#rules = new WatchedRules(copy?.states === undefined ? 0 : BEHIND);
    refuseUnsound(features);
    this.#published = { file: 'the first world', features, digest: copy?.digest ?? 'simulated' };
    const planned = copy?.topology ?? newTopology(features, options);
    const placed = isDrawn && copy === undefined ? withFewCopies(planned) : planned;
    const made = worldMadeOf(features, { drawDeed: nobodyPlays, made: this.#made, placed });
    // Staff can make gold and items in every world.
    const world = { ...made, hasOwnMint: true };
    this.#isWalking = walking;
    this.#hasRegions = regions || walking || needsRegions(features);
    this.#random = new Random(`test ${seed}`);
    this.#space = new FaithfulSpace(world.topology.regions, () => this.#wallMs);
    this.#judged = new JudgedWorld({
      virtualSpace: walking ? undefined : this.#space,
      standsIn: walking
        ? undefined
        : (player) =>
            this.#mapsRegionOf(player) ??
            this.#space.regionOf(playerId(player)) ??
            commonRegionOf(this.#judged.cluster.world.topology, this.#published.features) ??
            this.#regionNames.get(player),
      plan: { ...calmPlan(seed, { hasRegions: this.#hasRegions, hasStore: this.#hasRegions }), ...options.plan },
      world: { ...world, studio: this.#codeOf(world.features, copy?.earlier) },
      topology: world.topology,
      smallStateBytes: isDrawn ? 0 : SMALL_STATE_BYTES,
      record,
      dice,
      copied: copy?.states,
      note: (node, what) => {
        if (options.note !== undefined) options.note(node, what);
        else if (this.#isNoting) this.#story.happens(node === 0 ? 'world' : `node ${node}`, what);
      },
      notified: (_gateway, { player, push, value }) => this.#overhear(player, push, value),
      mailed: (mail) => void this.#mails.push(mail),
      // Rehearsals and drawn games make calls that the author never wrote.
      printed: copy === undefined && !isDrawn ? print : undefined,
      failed: (fault) => {
        if (this.#rules.failed(fault)) this.#noteUnasked(fault);
      },
    });
    this.#space.follow(this.#judged.cluster);
    if (copy !== undefined) this.#judged.cluster.beginAt(copy.wallMs);
    this.#beganMs = this.#wallMs;
    this.#story = new Story(seed, () => this.#wallMs - this.#beganMs);
    this.#time = new VirtualTime(this.#judged, () => this.#whyOver(), dice);
    if (this.#warns) this.#startWarnings(features);
    this.#sanctions = new SanctionWatch(this.#judged.cluster, this.#time, this.#players);
    this.#erasures = new ErasureWatch(this.#judged.cluster, this.#time);
    this.#leftBehind = new LeftBehind(this.#judged.cluster, options.staysBehind);
    const [mustLive, relink] = [() => this.#mustLive(), () => this.relink()];
    this.#growth = new GameGrowth({ judged: this.#judged, time: this.#time, story: this.#story, mustLive, relink });
    this.#twin = record && new GameTwin({ ...twin, judged: this.#judged, time: this.#time, growth: this, record });
  }

  readonly split: Growth['split'] = (...words) => this.#growth.split(...words);
  readonly merge: Growth['merge'] = (...words) => this.#growth.merge(...words);
  readonly zonesByLoad: Growth['zonesByLoad'] = (...words) => this.#growth.zonesByLoad(...words);
  readonly drainShard: Growth['drainShard'] = (...words) => this.#growth.drainShard(...words);
  readonly switchShards: Growth['switchShards'] = () => this.#growth.switchShards();
  readonly addShard: Growth['addShard'] = (...words) => this.#growth.addShard(...words);
  readonly moveToShard: Growth['moveToShard'] = (...words) => this.#growth.moveToShard(...words);
  readonly addSite: Growth['addSite'] = (...words) => this.#growth.addSite(...words);
  readonly addRealm: Growth['addRealm'] = (...words) => this.#growth.addRealm(...words);
  readonly mergeRealm: Growth['mergeRealm'] = (...words) => this.#growth.mergeRealm(...words);
  readonly addNode: Growth['addNode'] = (...words) => this.#growth.addNode(...words);
  readonly drainNode: Growth['drainNode'] = (...words) => this.#growth.drainNode(...words);
  readonly setMembers: Growth['setMembers'] = (...words) => this.#growth.setMembers(...words);

  get topology(): Growth['topology'] {
    return this.#growth.topology;
  }

  get settings(): GameSettings {
    return new GameSettings({
      cluster: this.#judged.cluster,
      time: this.#time,
      nowMs: () => this.#wallMs,
      call: (name, args) => this.call(name, args),
      failed: (error) => this.#story.addTo(error),
    });
  }

  get judged(): JudgedWorld {
    return this.#judged;
  }

  /** The end of what happened so far, as failures show it. */
  get timeline(): string {
    return String(this.#story);
  }

  /** The same error, with what happened behind its sentence. */
  explain<Thrown>(error: Thrown): Thrown {
    return this.#story.addTo(error);
  }

  async start(): Promise<void> {
    sealProcess();
    useStandIns(this.#options.effects ?? {}, { judged: this.#judged, time: this.#time, story: this.#story });
    this.#judged.cluster.startAll();
    await this.#untilServed('start');
    // The zones of a copied world may still have to get their tiles.
    await this.#growth.finishAll();
    // A real primary lets nobody onto a map before its log has opened the maps.
    if (this.#space.stays !== undefined) await finishDueWork(this.#judged.cluster, this.#time, this.#wallMs);
    const { seed, twin, zones = twin ? 'some' : 0 } = this.#options;
    for (const split of splitsOf(this.#judged.cluster.world, zones, seed)) await this.split(...split);
    this.#isNoting = true;
  }

  /** Ends all faults, and compares all that has happened with a whole world. */
  async twin(): Promise<TwinReport> {
    if (this.#twin === undefined)
      throw new InvalidInputError('this game has no twin: write simulate(world, { twin: true })');
    await this.heal();
    return this.#twin.judge();
  }

  /** Works like `finish`, and also throws the first difference of a twin test. */
  async conclude(): Promise<void> {
    this.finish();
    const { difference = null } = this.#twin === undefined ? {} : await this.twin();
    if (difference !== null) throw this.#story.addTo(new Error(describeDifference(difference)));
  }

  /** Lets time pass without a jump of the clocks. */
  async wait(ms: number): Promise<void> {
    await this.#time.untilTrue(() => false, ms, ms);
  }

  /** Throws what a test missed that never let time pass or checked: a broken guarantee, or an exception of due work. */
  finish(): void {
    if (this.#judged.verdicts.first !== undefined) throw this.#whyOver();
    this.#throwUnasked();
  }

  /** No call is answered any more. */
  end(): void {
    this.#isOver = true;
    this.#judged.verdicts.end();
  }

  /** Registers a player with holdings, linked with the gateway of a region. */
  async player(name: string, at: Region | Realm = 'eu', how: PlayerOptions | InLine = {}): Promise<object> {
    this.#mustLive();
    const { version, ...waiting }: PlayerOptions = typeof how === 'function' ? { inLine: how } : how;
    const region = regionOf(at, this.#judged.cluster.world.topology);
    if (this.#players.get(name)?.isLoggedOut === false) {
      throw new InvalidInputError(
        `there is a player "${name}" already: keep what game.player('${name}') gave you, or choose another name`,
      );
    }
    const player = this.#newPlayer(name, region, version);
    this.#players.set(name, player);
    await player.logIn(waiting, this.#registered.has(name));
    this.#registered.add(name);
    return this.#enteredAccount(player);
  }

  async #prove(name: string, proof: Proof): Promise<Outcome<unknown>> {
    this.#mustLive();
    const player = this.#newPlayer(name, regionOf('eu', this.#judged.cluster.world.topology));
    const outcome = await player.prove(proof);
    if (player.player === 0) return outcome;
    // An earlier player with this address may still be connected.
    this.#players.set(`${name} ${this.#players.size}`, player);
    return { kind: 'done', value: await this.#enteredAccount(player) };
  }

  async #enteredAccount(player: TestPlayer): Promise<object> {
    const account: object = {
      characters: charactersOf({
        ask: async (call, args): Promise<Outcome<unknown>> => {
          this.#mustLive();
          if (call !== PLAY_CHARACTER) return player.askAccount(call, args);
          const chosen = args as PlayedCharacter;
          return chosen.player === player.player ? { kind: 'done', value: face } : this.#play(player, chosen, account);
        },
        on: () => () => {},
        watch: () => () => {},
        failed: (error) => this.#story.addTo(error),
      }),
    };
    const face: object = await this.#entered(player, account);
    return face;
  }

  /** Logs a character in, at the gateway of its realm or its account's region. */
  async #play(owner: TestPlayer, chosen: PlayedCharacter, account: object): Promise<Outcome<object>> {
    const { player: number, realm = owner.realm, inLine } = chosen;
    const name = `${owner.name}#${number}`;
    const character = this.#newPlayer(
      name,
      realm === undefined ? owner.region : regionOf(realm, this.#judged.cluster.world.topology),
      owner.version,
    );
    const outcome = await character.play(owner, number, inLine);
    if (outcome.kind !== 'done') return outcome;
    this.#players.get(name)?.close();
    this.#players.set(name, character);
    return { kind: 'done', value: await this.#entered(character, account) };
  }

  #newPlayer(name: string, region: RegionPlan, version?: string): TestPlayer {
    const surrounding = {
      judged: this.#judged,
      time: this.#time,
      story: this.#story,
      rules: this.#rules,
      random: this.#random,
      walking: this.#isWalking,
      ping: this.#options.ping,
      atlas: () => atlasOf(this.#published.features),
    };
    return new TestPlayer(surrounding, name, region, version);
  }

  /** Opens the holdings of a player who has logged in, and returns the player as a test holds them. */
  async #entered(player: TestPlayer, account: object): Promise<object> {
    const { name, region } = player;
    this.#regionNames.set(player.player, region.name);
    player.onReady = () => {
      const realm = findRealm(this.#judged.cluster.world.topology, player.realm ?? null);
      if (realm !== undefined) this.#space.stays?.settle(playerId(player.player), realm.region);
    };
    player.onReady();
    this.#story.happens(name, `enters in ${player.realm ?? region.name}`);
    await player.openHoldings();
    await this.#twin?.house(player.player);
    const carrier = {
      guesses: player.guesses,
      ask: (...words: Parameters<TestPlayer['ask']>) => this.#ask(player, words),
      on: (...words: Parameters<TestPlayer['on']>) => player.on(...words),
      watch: (...words: Parameters<TestPlayer['watch']>) => player.watch(...words),
      hasLimitOutcomes: () => player.hasLimitOutcomes(),
      failed: (error: Error) => this.#story.addTo(error),
    };
    return facing(carrier, {
      session: player.sessionWith(carrier, () => this.#logOut(player)),
      position: player.walkingPosition(carrier) ?? positionIn(this.#space, playerId(player.player)),
      account,
    });
  }

  /** A call of an operator, or of a service of the studio's: `feature.call`. */
  call(name: string, args: unknown = null, at: Region | Realm = 'eu'): Pending<unknown, string> {
    const region = regionOf(at, this.#judged.cluster.world.topology);
    const carrier: Carrier = {
      ask: (_name, asked) => this.#askFromOutside({ name, args: asked, region }),
      on: () => () => {},
      watch: () => () => {},
      failed: (error) => this.#story.addTo(error),
    };
    return (partOf(carrier, name) as (args: unknown) => Pending<unknown, string>)(args);
  }

  webhook(name: string, request: TestWebhook): Promise<WebhookOutcome> {
    this.#mustLive();
    const region = regionOf('eu', this.#judged.cluster.world.topology);
    this.#webhooks ??= new SentWebhooks({
      judged: this.#judged,
      time: this.#time,
      ask: (call, args, event) => this.#askFromOutside({ name: call, args, region, event }),
    });
    return this.#webhooks.send(name, request);
  }

  /** The process dies with its machine. It starts again when all is healed. */
  kill(victim: Victim): void {
    this.#mustLive();
    const { cluster } = this.#judged;
    const { kind, name, number } = placeOf(victim, cluster.world.topology);
    if (kind === 'region') this.#mustHaveRegions(victim);
    const node = kind === 'group' ? cluster.leaderOf(number) : cluster.primaryOf(number);
    if (node === undefined) {
      const role = kind === 'group' ? 'leader' : 'primary';
      throw this.#story.addTo(
        new InvalidInputError(
          `${name} has no ${role} to kill at this moment: await game.heal() first, or game.pass('5 s')`,
        ),
      );
    }
    this.#story.happens('world', `the ${victim} is killed: node ${node}`);
    this.#isNoting = false;
    cluster.kill(node, true);
    // A copied world may have one node. Nobody could take over, so its supervisor starts it again.
    if (hasOnlyCopy(cluster.world.topology, nodeId(node))) cluster.start(node);
    this.#isNoting = true;
    this.#time.noteFault();
    this.relink();
  }

  /** Nothing reaches a realm's nodes or a region's node, and nothing leaves them. Their players stay connected. */
  cut(name: Region | Zone | Realm): void {
    this.#mustLive();
    const { topology } = this.#judged.cluster.world;
    const { copies } = topology.regions.find((plan) => plan.name === name) ?? regionOf(name, topology);
    if (this.#cuts.has(name)) return;
    this.#story.happens('world', `${name} is cut off`);
    const { nemesis } = this.#judged;
    const realm = findRealm(topology, name);
    const ways = realm && waysAroundRealm(topology, realm);
    this.#cuts.set(
      name,
      ways ? nemesis.block(ways, BREAKS_MS_MAX) : nemesis.cut(copies[0] ?? 0, 'isolated', BREAKS_MS_MAX),
    );
    this.#time.noteFault();
  }

  /** All that was killed or cut off is back, and all copies have caught up. */
  async heal(): Promise<void> {
    this.#mustLive();
    this.#story.happens('world', 'all faults end');
    for (const undo of this.#cuts.values()) undo();
    this.#cuts.clear();
    this.#judged.nemesis.heal();
    await this.#untilServed('heal');
    await this.#erasures.finishAll();
    this.#throwUnasked();
  }

  /** Gives the running world changed features, as `bluemarble publish` does. */
  async publish(own: readonly Feature[], { retired = [] }: PublishOptions = {}): Promise<this> {
    this.#mustLive();
    if (this.#isPublishing) throw new ChangeError('refused', "Another publish isn't finished. Await it first.");
    if (this.#twin !== undefined)
      throw new ChangeError('refused', "A twin test can't publish. Give the changed world a twin test of its own.");
    const features = exportedFeatures(own);
    refuseUnsound(features);
    if (needsRegions(features) && !this.#hasRegions)
      throw new ChangeError('refused', 'The changed world needs regions. Write simulate(world, { regions: true }).');
    const next = { file: 'the published world', features, retired, digest: `published-${++this.#publishes}` };
    const logs = planPublish(this.#judged.cluster, {
      former: this.#published,
      next,
      saved: this.#code,
      earlier: this.#earlier,
    });
    if (logs instanceof ChangeError) throw this.#story.addTo(logs);
    if (this.#warns) this.#warnOfCode(features);
    this.#earlier.push(this.#published.features);
    [this.#published, this.#isPublishing] = [next, true];
    await this.become(features, next.digest, logs).finally(() => (this.#isPublishing = false));
    return this;
  }

  /**
   * All logs are to be decided by these features from now on, while players call. `logs`: which features each
   * has then, where some come or go. Resolves once that is so. Rejects with the reason where a log refuses them.
   */
  async become(features: readonly Feature[], digest: string, logs: LogFeatures = new Map()): Promise<void> {
    this.#mustLive();
    this.#story.happens('world', 'the changed rules are published');
    const { world } = this.#judged.cluster;
    const made = worldFeatures(features).map(this.#made);
    const changed = (): Topology =>
      withLogFeatures(beganAs({ digest: world.studio?.digest ?? '', world }, world.topology), logs);
    await this.#holdCalls({ features: made, digest, logs: logFeaturesOf(changed()) });
    // The nodes may have changed the topology meanwhile.
    const topology = changed();
    this.#code.keep(digest, made);
    world.topology = topology;
    world.features = made;
    if (world.studio !== undefined) world.studio = { ...world.studio, digest };
    this.#code.want(digest, logFeaturesOf(topology));
    const { cluster } = this.#judged;
    for (const { life, running } of cluster.regions.values()) life?.take('order', () => running?.become?.());
    const isOver = (): boolean => this.#code.refusal !== undefined || areLogsOpen(cluster);
    const isInTime = await this.#time.untilTrue(isOver, SERVE_MS_MAX);
    const why =
      this.#code.refusal ??
      (isInTime ? undefined : `no log took the changed rules within ${SERVE_MS_MAX / 1_000} s. ${HEAL_AND_REPEAT}`);
    if (why !== undefined) throw this.#story.addTo(new ChangeError(isInTime ? 'refused' : 'unfinished', why));
    this.#story.happens('world', 'the changed rules decide');
  }

  /** Time passes, and all that is due by then happens. */
  async pass(span: Span, { exact }: PassOptions = {}): Promise<void> {
    this.#mustLive();
    const ms = msOf(span);
    this.#story.happens('world', `${span} pass`);
    const renewing: TestPlayer[] = [];
    const jumped = () => renewing.push(...this.#players.values().filter((each) => each.catchUpOnSession(this.#wallMs)));
    const { cluster } = this.#judged;
    const world = { cluster, time: this.#time, erasures: this.#erasures, space: this.#space, jumped };
    const thinning = await (this.#isWalking ? passWithWalkers(world, ms) : passTime(world, ms, exact === true));
    if (renewing.some((each) => !each.isSettled))
      await this.#time.untilTrue(() => renewing.every((each) => each.isSettled), RENEWAL_MS_MAX);
    if (thinning !== undefined) {
      const sentence = describeThinning(span, thinning);
      this.#story.happens('world', sentence);
      if (exact === undefined) warn(sentence);
    }
    this.#throwUnasked();
  }

  /** Throws if any guarantee was broken so far, if copies differ, or if a rule threw that no caller was told of. */
  check(): void {
    const { cluster, store, verdicts } = this.#judged;
    if (this.#isOver) this.#mustLive();
    const { groups } = cluster.world.topology;
    this.#time.holdsSoon(() => groups.every(({ number }) => haveLivingCopiesApplied(cluster, number)), FOLLOW_MS_MAX);
    this.#judged.compareCopies();
    if (store?.invariants.areLevel === true && cluster.world.plan.hasStore === true) store.compare();
    if (verdicts.first !== undefined) throw this.#whyOver();
    this.#throwUnasked();
  }

  findings(): readonly string[] {
    return this.#zones.findings;
  }

  leftBehind(
    { session }: { session: { player: number; realm: string | undefined } },
    realm = session.realm,
  ): readonly RowLeftBehind[] {
    return this.#leftBehind.of(session.player, realm);
  }

  zoning(): ZoningReport {
    const { features, topology } = this.#judged.cluster.world;
    return this.#zones.report(features, topology.regions[0]?.features ?? []);
  }

  async #askFromOutside(asked: OutsideCall): Promise<Outcome<unknown>> {
    this.#mustLive();
    this.#mustBeServed(asked.name);
    const notify = this.#story.calls('operator', asked.name, asked.args);
    const plan = this.#judged.workload.calls.get(asked.name);
    const ask = (shard?: number, other?: NamedQuery) =>
      this.#time.until<Outcome<unknown>>((settle) =>
        callFromOutside(this.#judged.workload, { ...asked, shard, other }, settle),
      );
    const { topology } = this.#judged.cluster.world;
    const ofAllShards =
      plan &&
      (readShardTotals(plan, { shards: openShards(topology), ask }) ??
        readBagLists(plan, { shards: shardsWithBags(topology), ask }) ??
        readOwnedRows(plan, asked.args, { shards: openHomes(topology), ask }));
    const outcome = await (ofAllShards ?? ask());
    const cause = this.#rules.thrownBy(asked.name, outcome);
    notify(describeOutcome(outcome, cause));
    if (cause !== undefined) throw cause;
    if (outcome.kind === 'done' && plan?.mode === 'command') await this.#sanctions.spreadFrom(plan.group);
    return outcome;
  }

  #ask(player: TestPlayer, words: Parameters<TestPlayer['ask']>): ReturnType<TestPlayer['ask']> {
    this.#mustLive();
    this.#mustBeServed(words[0]);
    return player.ask(...words);
  }

  #mapsRegionOf(player: number): string | undefined {
    return findRegion(this.#judged.cluster.world.topology, this.#space.stays?.regionOf(playerId(player)) ?? 0)?.name;
  }

  #logOut(player: TestPlayer): void {
    if (!player.isLoggedOut) this.#space.leave(playerId(player.player));
    player.close();
  }

  /** Players whose gateway has died move to another one. */
  relink(): void {
    for (const player of this.#players.values()) player.checkLink();
  }

  /** Gateways pause the calls that the next code would misread. Resolves once none of those is under way. */
  async #holdCalls(next: CodedFeatures): Promise<void> {
    const holding = new Set<VirtualProcess>();
    for (const { life, running } of this.#judged.cluster.regions.values()) {
      if (life === undefined) continue;
      holding.add(life);
      life.take('order', () => void running?.hold?.(next)?.then(() => holding.delete(life)));
    }
    await this.#time.untilTrue(() => [...holding].every(({ alive }) => !alive), SERVE_MS_MAX);
  }

  async #untilServed(what: string): Promise<void> {
    const { cluster, store } = this.#judged;
    const { groups } = cluster.world.topology;
    const isServed = (): boolean =>
      groups.every(({ number }) => isGroupLevel(cluster, number)) &&
      areRegionsLevel(cluster) &&
      store?.invariants.areLevel !== false;
    if (await this.#time.untilTrue(isServed, SERVE_MS_MAX)) return;
    throw this.#story.addTo(new Error(`the world did not ${what} within ${SERVE_MS_MAX / 1_000} s of its time`));
  }

  /** A rehearsal on a copy makes random calls, whose limits say nothing about the game. */
  get #warns(): boolean {
    return this.#options.copy === undefined && this.#options.isDrawn !== true;
  }

  #startWarnings(features: readonly Feature[]): void {
    this.#time.onLimit = (reached) => this.#warnOnce(describeLimit(reached));
    this.#time.onFinding = this.#zones.note;
    this.#time.onOrderAlert = (alert) => this.#noteAlert(alert);
    this.#warnOfCode(features);
  }

  #overhear(player: number, push: string, value: string): void {
    if (push === MOVED_PUSH) this.#space.moved(playerId(player), parseMove(value));
    if (push !== TRAVELLED_PUSH || !this.#warns) return;
    for (const text of this.#leftBehind.warnings(travellerSchema.parse(JSON.parse(value), push))) this.#warnOnce(text);
  }

  #warnOfCode(features: readonly Feature[]): void {
    for (const text of bagWarnings(features)) this.#warnOnce(text);
  }

  #warnOnce(sentence: string): void {
    if (this.#warnings.has(sentence)) return;
    this.#warnings.add(sentence);
    this.#story.happens('world', sentence);
    warn(sentence);
  }

  #mustBeServed(call: string): void {
    const feature = this.#judged.workload.calls.get(call)?.feature;
    if (feature !== undefined && REGIONS.has(feature.promise)) this.#mustHaveRegions(`region for ${call}`);
  }

  #mustHaveRegions(what: string): void {
    if (this.#hasRegions) return;
    throw new InvalidInputError(
      `there is no ${what}, since no feature of this world needs regions: write simulate(world, { regions: true })`,
    );
  }

  #mustLive(): void {
    if (this.#isOver || this.#judged.verdicts.isOver) throw this.#whyOver();
  }

  #whyOver(): Error {
    const { first } = this.#judged.verdicts;
    if (first === undefined)
      return new InvalidInputError(
        'this game is over: open another one with simulate(), and await all calls before its test ends',
      );
    return this.#story.addTo(new Error(describeViolation(first)));
  }

  /** Each copy of the economy reports the same refusal, so a test gets each sentence once. */
  #noteAlert({ text, isStrict }: OrderAlert): void {
    if (!isStrict) return this.#warnOnce(text);
    if (!this.#warnings.has(text)) this.#noteUnasked({ log: '', at: 'an order', cause: new InvalidInputError(text) });
    this.#warnings.add(text);
  }

  #noteUnasked(fault: Fault): void {
    this.#story.happens('world', `${fault.at} threw ${String(fault.cause)}`);
    if (this.onUnasked === undefined) this.#unasked.push(fault.cause);
    else this.onUnasked(fault);
  }

  /** Throws the next error of a timer, an event handler, `joined` or `left`. */
  #throwUnasked(): void {
    const cause = this.#unasked.shift();
    if (cause !== undefined) throw this.#story.addTo(cause);
  }

  readonly #made = (feature: Feature): Feature =>
    this.#options.isDrawn === true ? patient(feature) : this.#rules.watch(this.#zones.watch(patient(feature)));

  #codeOf(features: readonly Feature[], earlier: CopiedWorld['earlier'] = new Map()): StudioCode {
    const { digest } = this.#published;
    for (const [code, former] of earlier) this.#code.keep(code, former.map(this.#made));
    this.#code.keep(digest, features);
    this.#code.want(digest);
    return this.#code.begin();
  }

  get #wallMs(): number {
    return wallMsOf(this.#judged.cluster);
  }
}

/** Stock features count only if the world lists them. */
function needsRegions(features: readonly Feature[]): boolean {
  const listed = features.find(isSetup)?.listed.flatMap((each) => each.features) ?? [];
  return [...features, ...listed].some(({ promise }) => REGIONS.has(promise));
}

/** Clocks that jump would have a log take every gateway for dead, with all players there. */
function patient(feature: Feature): Feature {
  return feature.name === VISITS ? ({ ...feature, ...visitsBy(FOREVER_MS) } as Feature) : feature;
}

/** The players are the test's own. */
function nobodyPlays(): never {
  throw new InvalidInputError('nobody plays by himself in a test');
}

function newTopology(features: readonly Feature[], options: GameOptions): Topology {
  const { twin, realms } = options;
  const { shards = twin && realms === undefined && !ruleWithPerRealm(features) ? TWIN_SHARDS : 1 } = options;
  const sharded = shardedTopology(features, shards, options);
  return realms === undefined ? sharded : withFirstRealms(sharded, realms, worldFeatures(features));
}

function shardedTopology(
  features: readonly Feature[],
  shards: number,
  { hasOlderShards, isDrawn }: GameOptions,
): Topology {
  if (!Number.isSafeInteger(shards) || shards < 1)
    throw new InvalidInputError(`shards must be a whole number from 1, such as 3, and not ${String(shards)}`);
  const forbidden = shards > 1 ? shardsForbidden(features) : undefined;
  if (forbidden !== undefined) throw new InvalidInputError(forbidden);
  // A world that begins on one node may grow, so its tests need zones, shards and realms too.
  const chosen = topologyNameOf(features);
  const name = chosen === 'one' ? 'small' : chosen;
  // In a world named `simulated`, a finding would throw on both sides of a twin test. Drawn calls ignore such errors.
  const topology = withAllFeatures(
    firstTopology({ world: isDrawn === true ? 'twin' : 'simulated' }, features, name),
    features,
  );
  if (shards === 1) return topology;
  return hasOlderShards ? withOlderShards(topology, shards) : withShards(topology, shards, worldFeatures(features));
}
