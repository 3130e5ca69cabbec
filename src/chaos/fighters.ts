// Ten players of a drill who fight bears together, in one region whose primary is killed every ten seconds.
//
// `run.ts` opens them with `--fight`. They go into a lair, strike its bear until it falls, and come out for the next one. In
// the end the region's log says what each blow did, and who must have a part of the loot.
import { readTaps } from '../adapters/node/files/drill-files.ts';
import { StartError } from '../adapters/node/start-error.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import { nearestOf, reachFor } from '../crowd/hunt.ts';
import { retryUntilDecided, pause } from '../crowd/insist.ts';
import type { Player } from '../crowd/player.ts';
import { Walker } from '../crowd/walker.ts';
import type { SeenThing } from '../client/index.ts';
import type { Topology } from '../services/topology/topology.ts';
import type { Place } from '../wire/calls/calls.ts';
import { worldFeatures } from '../presets/registry.ts';
import { wilds } from '../demo/wilds.ts';
import { regionAt } from '../world/space/region-map.ts';
import { includesStock } from '../world/core/stock-mark.ts';
import { check, type Check } from './check.ts';
import { fightIn, type LoggedFight } from './fight-log.ts';
import { openOwnBook, writeTruth } from './own-drill.ts';
import { ownBooks, ownCalls } from './own-player.ts';
import { ownTruth, type OwnTruth } from './own-truth.ts';
import { Party } from './party.ts';
import { patience } from './patience.ts';
import type { Promotions } from './promotions.ts';
import type { Recorder } from './recorder.ts';
import type { Timeline } from './timeline.ts';

const FIGHTERS = { count: 10, firstNumber: 40_001, deadlineMs: 5_000 } as const;
/** Paris: they come back there from each lair. */
const CAMP: Place = { lat: 488_566_000, lon: 23_522_000 };
/** A bear takes 120 blows, and so lives through a death of its primary. */
const PAUSE_MS = [500, 1_500] as const;
const STEP_MS = 200;
/** Whoever comes through another gateway sees nothing for a moment. After so many looks without a bear there is none. */
const LOOKS_MAX = 15;
const AGAIN_MS = 500;
/** What a bear leaves to each player who hurt it. */
const LOOT = 'claw';

/** The region in which they fight. */
export function fightRegion({ regions }: Pick<Topology, 'regions'>): string {
  return regionAt(regions, CAMP)?.name ?? '';
}

/** Explains why there is no fight in a studio's world. Fighters and the studio's players would share one history. */
export function noFightIn({ file, features }: Pick<WorldFile, 'file' | 'features'>): StartError {
  const why = includesStock(worldFeatures(features), wilds.name)
    ? '--fight runs only in the demo world'
    : `--fight needs the bears of the stock feature wilds, and ${file} doesn't have it`;
  return new StartError(`${why}. Leave out --fight to test your world, or --world to fight in the demo.`);
}

interface Fighter {
  readonly walker: Walker;
  /** The lair that they are in. */
  lair: number | undefined;
  /** Looks in a row that showed no bear. */
  looks: number;
}

export interface FightersOptions {
  readonly topology: Topology;
  readonly seed: number;
  readonly recorder: Recorder;
  readonly timeline: Timeline;
  /** Where the nodes write down what they apply. */
  readonly tapFolder: string;
}

export class Fighters {
  readonly party: Party;
  readonly #o: FightersOptions;
  readonly #region: string;
  readonly #fighters: ReadonlyMap<Player, Fighter>;
  /** The lair that all go into; `undefined`: its bear is felled, and the first of them opens the next one. */
  #lair: number | undefined;

  constructor(options: FightersOptions) {
    const { topology, seed, recorder, timeline } = options;
    const calls = ownCalls(topology, [wilds]);
    const none = (): void => {};
    const note = ownBooks({
      played: () => ({ calls }),
      recorder,
      store: { answered: none },
      decided: none,
      refused: none,
    });
    this.#o = options;
    this.#region = fightRegion(topology);
    this.party = new Party({ ...FIGHTERS, topology, seed, notes: () => [note, timeline.note] });
    this.#fighters = new Map(
      this.party.players.map((player) => {
        const walker = new Walker({ random: player.random('walk'), start: CAMP, roamMetres: 5, mayStand: () => true });
        return [player, { walker, lair: undefined, looks: 0 }];
      }),
    );
  }

  /** Lets everybody in and begins; false when not all could be let in. */
  async begin(): Promise<boolean> {
    const { party } = this;
    if ((await party.letIn()) === undefined) return false;
    const { giveUp } = party;
    const entered = await Promise.all(
      [...this.#fighters].map(([player, { walker }]) => {
        player.client.onMotion((motion) => {
          if (motion.kind === 'correction') walker.putBack(motion.correction);
        });
        return retryUntilDecided(() => player.client.enter(CAMP), giveUp);
      }),
    );
    if (entered.some((outcome) => outcome?.kind !== 'done')) return false;
    openOwnBook(this.#o.recorder, this.#o.topology);
    party.begin((player) => this.#act(player), PAUSE_MS);
    party.begin(
      async (player) => {
        const walker = this.#fighters.get(player)?.walker;
        if (walker !== undefined) player.client.moveTo(walker.step(STEP_MS));
      },
      [STEP_MS, STEP_MS],
    );
    return true;
  }

  /** When all is quiet: everybody fights once more, has what is theirs, and leaves. */
  async judge(promotions: Promotions, giveUp: AbortSignal): Promise<readonly Check[]> {
    const { players } = this.party;
    const out = (await Promise.all(players.map((player) => this.#entryFaults(player, giveUp)))).flat();
    // A stuck fighter has used up `giveUp`, and the loot must still be checked.
    const stopReading = patience();
    let claws: readonly number[] | undefined;
    let truth: OwnTruth;
    let fight: LoggedFight;
    let loot: readonly string[];
    // The last of it may be on its way from the region's log to the economy's.
    do {
      claws = await this.#claws(stopReading);
      truth = this.#truth(promotions);
      fight = fightIn(truth.applied);
      // Of a log that is not known as a whole nobody can say who must have what.
      loot = truth.unknown.length > 0 ? [] : this.#lootFaults(fight, claws ?? []);
    } while (loot.length > 0 && (await pause(AGAIN_MS, stopReading)));
    writeTruth(this.#o.recorder, truth, promotions.lostPlaces);
    await Promise.all(players.map(({ client }) => client.leave()));
    const { blows, felled, wrong } = fight;
    const struck: Check = {
      name: 'fighters struck bears',
      result: blows > 0 ? 'held' : 'unknown',
      sentences: [`${blows} blows, ${felled} bears felled`],
    };
    const unknown = [...truth.unknown, ...(claws === undefined ? ['nobody says what the fighters have'] : [])];
    return [
      struck,
      {
        name: 'all that a fight leaves could be read',
        result: unknown.length > 0 ? 'unknown' : 'held',
        sentences: unknown,
      },
      check('each blow took one from the health of its bear', wrong),
      check('all who hurt a felled bear have one part of its loot', loot),
      check('no fighter was thrown out for good', out),
      check('all nodes make the same of the fight, also when its log is replayed', [
        ...truth.differing,
        ...truth.wrong,
        ...truth.forgotten,
      ]),
    ];
  }

  async #act(player: Player): Promise<void> {
    const fighter = this.#fighters.get(player);
    if (fighter === undefined) return;
    if (fighter.lair === undefined || fighter.lair !== this.#lair) return this.#changeLair(player, fighter);
    const hunter = { player, walker: fighter.walker, options: { region: this.#region } };
    const bear = nearestOf(hunter, isBear);
    if (bear === undefined) {
      fighter.looks += 1;
      if (fighter.looks >= LOOKS_MAX) this.#lair = undefined;
      return;
    }
    fighter.looks = 0;
    const blow = await reachFor(hunter, bear);
    const isOver = blow?.kind === 'done' && (blow.value as { readonly health: number }).health === 0;
    if (isOver && this.#lair === fighter.lair) this.#lair = undefined;
  }

  /** Out of the lair whose bear is felled, and then into the next one. */
  async #changeLair(player: Player, fighter: Fighter): Promise<void> {
    const options = { region: this.#region };
    fighter.looks = 0;
    if (fighter.lair !== undefined) {
      const { kind } = await player.call('wilds.ascend', null, options);
      if (kind === 'done' || kind === 'rejected') fighter.lair = undefined;
      return;
    }
    if (this.#lair === undefined && player !== this.party.players[0]) return;
    const asked = await player.call('wilds.descend', { lair: this.#lair ?? null }, options);
    if (asked.kind === 'done') {
      fighter.lair = asked.value.lair;
      this.#lair ??= asked.value.lair;
    } else if (asked.kind === 'rejected' && asked.reason === 'inside') await player.call('wilds.ascend', null, options);
    else if (asked.kind === 'rejected' && asked.reason === 'no-such-lair') this.#lair = undefined;
  }

  /** Sends the player into a lair, and reports the last answer if that never works. */
  async #entryFaults(player: Player, giveUp: AbortSignal): Promise<readonly string[]> {
    let answer: string;
    do {
      const outcome = await player.call('wilds.descend', { lair: null }, { region: this.#region });
      if (outcome.kind === 'done') return [];
      answer = outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
    } while (await pause(AGAIN_MS, giveUp));
    return [`player ${player.number} can't come into a lair any more: ${answer}`];
  }

  /** How many each player has; `undefined` when some could not be asked. */
  async #claws(giveUp: AbortSignal): Promise<readonly number[] | undefined> {
    const all = await Promise.all(
      this.party.players.map((player) => retryUntilDecided(() => player.call('holdings.mine', null), giveUp)),
    );
    const held = all.flatMap((mine) =>
      mine?.kind === 'done' ? [mine.value.items.filter(({ kind }) => kind === LOOT).length] : [],
    );
    return held.length < all.length ? undefined : held;
  }

  #lootFaults({ parts }: LoggedFight, claws: readonly number[]): readonly string[] {
    return claws.flatMap((held, at) => {
      const player = this.party.numbers[at];
      const due = parts.get(String(player)) ?? 0;
      return held === due ? [] : [`player ${player} has ${held} claws, and hurt ${due} felled bears`];
    });
  }

  #truth(promotions: Promotions): OwnTruth {
    const { topology, tapFolder } = this.#o;
    return ownTruth({
      topology,
      features: worldFeatures([]),
      own: [wilds],
      taken: readTaps(tapFolder),
      startOf: (region, epoch) => promotions.startOf(region, epoch),
    });
  }
}

function isBear({ row: { kind } }: SeenThing): boolean {
  return kind === 'bear';
}
