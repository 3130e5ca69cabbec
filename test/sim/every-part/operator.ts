// The operator of a drawn world. Each operation first makes what it needs, so that any order works.
import assert from 'node:assert/strict';
import type { TopologyChange } from '../../../src/services/changes/changes.ts';
import { findRealm, nodesOfRealm, realmOfNode, realmsOf } from '../../../src/services/topology/realms.ts';
import { shardsOf } from '../../../src/services/topology/shards.ts';
import { drawChange, drawPreparations } from '../../../src/sim/nemesis/drawn-changes.ts';
import { requestChange } from '../../../src/sim/realms/site-loss.ts';
import { ChangeError } from '../../../src/sim/simulate/change-error.ts';
import type { Group } from '../../../src/sim/simulate/places.ts';
import { PLACES } from '../backup/noted-players.ts';
import { ACTIONS } from './actions.ts';
import { CLIFFS } from './bridge.ts';
import { MAPS } from './drawn-world.ts';
import { PLAZA } from './later-features.ts';
import type { Life } from './life.ts';
import type { Players } from './players.ts';

export const CHANGES = [
  'publish',
  'go back',
  'add a feature',
  'remove a feature',
  'add a node',
  'add a shard',
  'split',
  'merge',
  'drain a node',
  'drain a shard',
  'add a realm',
  'merge a realm',
  'cut a realm off',
  'grow to three',
] as const;
export type Change = (typeof CHANGES)[number];
export const SHARD_CHANGES: readonly string[] = ['add a shard', 'drain a shard'];
export const REALM_CHANGES: readonly string[] = ['add a realm', 'merge a realm', 'cut a realm off'];
/** A world on one node refuses these. */
export const CHANGES_OF_THREE: readonly string[] = [
  ...SHARD_CHANGES,
  ...REALM_CHANGES,
  'split',
  'merge',
  'drain a node',
];

/** A realm learns of a cut within ten seconds, so some cuts last longer. */
export const CUT_MS_MAX = 14_000;

export class Operator {
  readonly #life: Life;
  /** No split has taken these areas yet. */
  readonly #areas: number[];

  readonly #players: Players;

  constructor(life: Life, areas: number[], players: Players) {
    this.#players = players;
    this.#life = life;
    this.#areas = areas;
  }

  /** Returns a change that must come first. */
  neededBy(change: Change): Change | undefined {
    const { game, edition } = this.#life;
    const { isLater, hasFair } = edition;
    if (change === 'add a feature' && hasFair) return 'remove a feature';
    if (change === 'remove a feature' && !hasFair) return 'add a feature';
    if (change === 'publish' && isLater) return 'go back';
    if (change === 'go back' && !isLater) return 'publish';
    if (change === 'merge' && game.topology.zones.length === 0) return 'split';
    if (change === 'drain a shard' && this.#homes.length === 0) return 'add a shard';
    // Players need two realms to travel.
    if (change === 'merge a realm' && this.#life.openRealms.length < 3) return 'add a realm';
    return change === 'drain a node' && this.#drainable.length === 0 ? 'add a node' : undefined;
  }

  async mergeAll(): Promise<void> {
    while (this.#life.game.topology.zones.length > 0) await this.make('merge');
  }

  /** Repeats a refused change, because it may need a node that is down. */
  async make(change: Change): Promise<void> {
    // A restore may have gone back to one node.
    if (CHANGES_OF_THREE.includes(change) && this.#life.isOnOneNode) await this.make('grow to three');
    const command = this.#commandOf(change);
    for (let tries = 1; ; tries++) {
      try {
        return void (await command());
      } catch (cause) {
        if (!(cause instanceof ChangeError) || cause.reason !== 'refused' || tries === 30) throw cause;
        // A region with zones takes no removed feature back.
        if (cause.message.includes("can't become zoned")) await this.mergeAll();
      }
      await this.#life.game.wait(400);
    }
  }

  #commandOf(change: Change): () => Promise<unknown> {
    const life = this.#life;
    const { game, rules, setting } = life;
    const { random, parts } = setting;
    const pick = <Item>(items: readonly Item[]): Item => random.pick(items) ?? assert.fail(`nothing to ${change}`);
    switch (change) {
      case 'publish':
      case 'go back':
        return () => life.publish({ isLater: change === 'publish' });
      case 'add a feature':
      case 'remove a feature':
        return () => life.publish({ hasFair: change === 'add a feature' });
      case 'add a node': {
        const join = (['economy', 'eu'] as const).filter(() => random.chance(1, 2) && !life.isOnOneNode);
        const { site } = life.pickRealm();
        const place = site === null ? { join } : { site };
        return () => game.addNode(`added-${rules.topology.revision ?? 0}`, { kind: 'combined', ...place });
      }
      case 'add a shard':
        return () => game.addShard({ name: `economy-${Math.max(1, shardsOf(rules.topology).length) + 1}` });
      case 'split': {
        const area = this.#areas.pop() ?? 0;
        const copied = [
          parts.includes('instances') && 'vault',
          parts.includes('channels') && PLAZA,
          parts.includes('levels') && CLIFFS,
        ];
        const map = copied.find((name) => name && random.chance(1, 3)) || (MAPS[area] ?? '');
        const { name } = life.pickRealm();
        return () => game.split(name, parts.includes('maps') ? { map } : { at: PLACES[area] ?? assert.fail(), km: 1 });
      }
      case 'merge':
        return () => game.merge(pick(game.topology.zones));
      case 'drain a node':
        return () => game.drainNode(pick(this.#drainable));
      case 'drain a shard':
        return () => game.drainShard(pick(this.#homes));
      case 'add a realm':
        return () => game.addRealm(`land${realmsOf(rules.topology).length}`);
      case 'merge a realm': {
        const from = pick(life.openRealms.slice(1));
        const into = pick(life.openRealms.filter(({ name }) => name !== from.name));
        return () => game.mergeRealm(from.name, into.name, { acceptLoss: true });
      }
      case 'cut a realm off':
        return () => this.#cutOff();
      case 'grow to three':
        return () => this.#growToThree();
    }
  }

  /** Adds two machines, and repeats `world members all --spread`, which changes nothing while one of them is down. */
  async #growToThree(): Promise<void> {
    const life = this.#life;
    const draw = { topology: life.rules.topology, random: life.setting.random, number: 0, motion: undefined };
    const send = (change: TopologyChange) => requestChange(life.game, change);
    for (const change of drawPreparations('grow-to-three', draw))
      await life.until('a machine joins', () => send(change));
    await life.until('each log has three copies', async () => {
      await send(drawChange('grow-to-three', draw));
      return !life.isOnOneNode && life.game.topology.unfinished.length === 0;
    });
  }

  /** The cut lasts until the realm has answered a hero of its own. */
  async #cutOff(): Promise<void> {
    const [life, players] = [this.#life, this.#players];
    const { game, setting } = life;
    const hero = await life.until('a hero stays', async () =>
      setting.random.pick(players.all.filter(({ isHeld }) => !isHeld)),
    );
    const sign = ACTIONS.find(({ call }) => call === 'field.sign');
    const isAnswered = async () =>
      !players.all.includes(hero) || ['done', 'rejected'].includes((await players.act(sign, hero)).kind);
    hero.isHeld = true;
    await life.until(`player ${hero.player} plays`, isAnswered);
    const { topology } = life.rules;
    const realm = findRealm(topology, hero.face.session.realm ?? null) ?? life.pickRealm();
    const end = life.cutOff(realm);
    await game.wait(setting.random.integer(500, CUT_MS_MAX));
    await life.until(`player ${hero.player} plays in ${realm.name}, which is cut off`, isAnswered);
    end();
    hero.isHeld = false;
  }

  /** An added node of the same realm can take the logs of these nodes. */
  get #drainable(): readonly string[] {
    const { topology } = this.#life.rules;
    const spares = topology.nodes.filter(({ name }) => isAdded(name));
    const nodes = new Set(spares.flatMap(({ id }) => nodesOfRealm(topology, realmOfNode(topology, id))));
    return [...nodes].flatMap(({ name }) => (isAdded(name) ? [] : name));
  }

  /** The shards beside the hub that take players. */
  get #homes(): readonly Group[] {
    const { topology } = this.#life.rules;
    const homes = shardsOf(topology)
      .slice(1)
      .filter(({ number }) => realmsOf(topology).every(({ shard }) => shard !== number));
    return homes.filter(({ drainedPercent }) => drainedPercent === undefined).map(({ name }) => name as Group);
  }
}

function isAdded(node: string): boolean {
  return node.startsWith('added-');
}
