// The residents of all regions in a drill: they talk, listen, craft, and walk over their region's edge and back.
//
// `run.ts` opens them on a cluster. Two live in each region, each at another of its edges, and some are connected to the
// gateway of another region, so that every region is called from afar and walked out of. They ask at every level of
// acknowledgement and read with every bound, and all of it goes through the book. They talk and craft only if
// the world has these stock features.
import { normalLon } from '../base/earth.ts';
import { Random } from '../base/random.ts';
import type { Client } from '../client/index.ts';
import { retryUntilDecided } from '../crowd/insist.ts';
import type { Note, Player } from '../crowd/player.ts';
import { Stroll } from '../crowd/stroll.ts';
import { Walker } from '../crowd/walker.ts';
import { chooseCraft, settleWorkshop } from '../crowd/workshop.ts';
import { namedRegions } from '../services/topology/growth.ts';
import type { RegionPlan, Topology } from '../services/topology/topology.ts';
import type { HoldingsView, Place } from '../wire/calls/calls.ts';
import { ackLevels } from '../wire/calls/levels.ts';
import type { ChatHistory } from './chat-history.ts';
import { Party } from './party.ts';
import { CHANNELS, type RegionBook } from './region-book.ts';
import type { Timeline } from './timeline.ts';

const DEGREE = 1e7;
/** Land on both sides of each edge of the planet: Wisconsin, Greenland, the Urals, Chukotka. */
const EDGES: readonly Place[] = [
  { lat: 45 * DEGREE, lon: -90 * DEGREE },
  { lat: 72 * DEGREE, lon: -30 * DEGREE },
  { lat: 55 * DEGREE, lon: 60 * DEGREE },
  { lat: 67 * DEGREE, lon: -180 * DEGREE },
];
const FIRST_NUMBER = 10_001;
/** A command for all copies waits so long for one that is away; then its fate is left open. */
const DEADLINE_MS = 5_000;
const PAUSE_MS = [40, 240] as const;
const STEP_MS = 250;
/** They live on the edge, and cross it every few seconds. */
const ROAM_METRES = 25;
/** Players who say more than one message a second have to wait. */
const SAY_EVERY_MS = 1_100;

export interface ResidentsOptions {
  readonly topology: Topology;
  readonly seed: number;
  readonly book: RegionBook;
  /** `undefined` in a world without the stock chat. */
  readonly chat: ChatHistory | undefined;
  readonly hasCrafting: boolean;
  /** In a world with maps they stroll on the start map. */
  readonly isOnMaps: boolean;
  readonly timeline: Timeline;
}

export interface ChannelsRead {
  /** One sentence for each that could not be read. */
  readonly unread: readonly string[];
  /** All regions show the same world channel. */
  readonly areEqual: boolean;
}

interface Resident {
  readonly region: string;
  readonly home: Place;
  /** Walks for `STEP_MS`. */
  step(): void;
  mine: HoldingsView;
  sayFromMs: number;
  said: number;
}

export class Residents {
  readonly party: Party;
  readonly #o: ResidentsOptions;
  readonly #residents = new Map<Player, Resident>();

  constructor(options: ResidentsOptions) {
    this.#o = options;
    const { topology, seed, book, chat, timeline } = options;
    const homes = namedRegions(topology).flatMap((plan) => homesIn(plan).map((home) => ({ region: plan.name, home })));
    const notes = (client: Client): readonly Note[] => [
      book.noteOf(client),
      ...(chat === undefined ? [] : [chat.note]),
      timeline.note,
    ];
    this.party = new Party({
      topology,
      seed,
      count: homes.length,
      firstNumber: FIRST_NUMBER,
      deadlineMs: DEADLINE_MS,
      notes,
    });
    for (const [place, { region, home }] of homes.entries()) {
      const player = this.party.players[place];
      if (player === undefined) continue;
      const walker = new Walker({
        random: new Random(`walk ${seed} ${place}`),
        start: home,
        roamMetres: ROAM_METRES,
        mayStand: () => true,
      });
      const stroll = new Stroll(player.client, new Random(`stroll ${seed} ${place}`));
      this.#residents.set(player, {
        region,
        home,
        step: () => (options.isOnMaps ? stroll.step(STEP_MS) : player.client.moveTo(walker.step(STEP_MS))),
        mine: { gold: 0, goldLocked: 0, items: [] },
        sayFromMs: 0,
        said: 0,
      });
    }
  }

  /** Lets everybody in and begins; false when not all could be let in. */
  async begin(): Promise<boolean> {
    const { party } = this;
    if ((await party.letIn()) === undefined) return false;
    const { giveUp } = party;
    const areIn = await Promise.all(
      [...this.#residents].map(([player, resident]) => settleIn(player, resident, { ...this.#o, giveUp })),
    );
    if (areIn.includes(false)) return false;
    party.begin((player, random) => this.#act(player, random), PAUSE_MS);
    party.begin(async (player) => this.#residents.get(player)?.step(), [STEP_MS, STEP_MS]);
    return true;
  }

  /** When all is quiet: nothing waits for the economy any more, and everybody looks at what they have. */
  async settle(giveUp: AbortSignal): Promise<void> {
    if (!this.#o.hasCrafting) return;
    await Promise.all(
      [...this.#residents].map(async ([player, { region }]) => {
        await settleWorkshop(() => player.call('crafting.mine', null, { region }), giveUp);
        await retryUntilDecided(() => player.call('holdings.mine', null), giveUp);
      }),
    );
  }

  /** Reads every channel at its primary, and names those that could not be read. */
  async readChannels(giveUp: AbortSignal): Promise<ChannelsRead> {
    if (this.#o.chat === undefined) return { unread: [], areEqual: true };
    const [reader] = this.party.players;
    const unread: string[] = [];
    const worlds = new Set<string>();
    for (const { name: region } of namedRegions(this.#o.topology)) {
      for (const channel of CHANNELS) {
        const newest = { region, bound: { msOld: 0 } };
        const read =
          reader && (await retryUntilDecided(() => reader.call('chat.history', { channel }, newest), giveUp));
        if (read?.kind !== 'done') unread.push(`the channel ${channel} of ${region} could not be read`);
        else if (channel === 'world') worlds.add(JSON.stringify(read.value));
      }
    }
    return { unread, areEqual: worlds.size <= 1 };
  }

  async #act(player: Player, random: Random): Promise<void> {
    const resident = this.#residents.get(player);
    if (resident === undefined) return;
    const { region, sayFromMs } = resident;
    const draw = random.integer(1, 100);
    const channel = random.pick(CHANNELS) ?? 'region';
    const ack = random.pick(ackLevels) ?? 'quorum';
    const hasChat = this.#o.chat !== undefined;
    if (hasChat && draw <= 30 && performance.now() >= sayFromMs) {
      resident.sayFromMs = performance.now() + SAY_EVERY_MS;
      await player.call('chat.say', { channel, text: `${player.number} says ${++resident.said}` }, { region, ack });
    } else if (hasChat && draw <= 65) {
      const freshness = random.pick(['own', 'told', 0, 200, 1_000] as const);
      const reported = freshness === 'told' ? this.#o.book.latest(region, channel) : undefined;
      await player.call(
        'chat.history',
        { channel },
        { region, bound: typeof freshness === 'number' ? { msOld: freshness } : reported },
      );
    } else if (this.#o.hasCrafting) {
      const shop = await player.call('crafting.mine', null, { region });
      if (shop.kind !== 'done') return;
      await player.ask(chooseCraft(shop.value, resident.mine, { nowMs: Date.now(), random }), { region, ack });
      const mine = await player.call('holdings.mine', null);
      if (mine.kind === 'done') resident.mine = mine.value;
    }
  }
}

/** Returns the places on a region's edges at which its residents live. */
export function homesIn({ westLon, eastLon }: RegionPlan): readonly Place[] {
  return EDGES.filter(({ lon }) => lon === westLon || lon === normalLon(eastLon));
}

/** Stands at their home and knows what they have; false when the world did not let them in time. */
async function settleIn(
  player: Player,
  resident: Resident,
  { giveUp, hasCrafting, isOnMaps }: ResidentsOptions & { readonly giveUp: AbortSignal },
): Promise<boolean> {
  const { home, region } = resident;
  const entered = await retryUntilDecided(
    () => player.noted({ call: 'enter', args: home }, () => player.client.enter(isOnMaps ? undefined : home)),
    giveUp,
  );
  if (!hasCrafting) return entered?.kind === 'done';
  // What their jobs made in an earlier drill is not made again: it is looked at before what they have.
  const shop = await retryUntilDecided(() => player.call('crafting.mine', null, { region }), giveUp);
  const mine = await retryUntilDecided(() => player.call('holdings.mine', null), giveUp);
  if (entered?.kind !== 'done' || shop?.kind !== 'done' || mine?.kind !== 'done') return false;
  resident.mine = mine.value;
  return true;
}
