// One history of a set with several copies, out of a seed: faults come for a while, then all heal and must be the same.
import assert from 'node:assert/strict';
import { Random } from '../../src/base/random.ts';
import type { Level } from '../../src/protocols/gossip/gossip.ts';
import { type Copy, GossipCopies, type PlantedFaults } from './gossip-copies.ts';

const ROUNDS = 60;
const LOOKS = 6;
const LEVELS: readonly Level[] = ['one', 'quorum', 'quorum', 'all'];
/** Lost messages are found out by the next comparison. */
const LEVEL_MS_MAX = 30_000;

export function runRandomFaults(seed: number, faults?: PlantedFaults, isSliced: boolean = false): GossipCopies {
  const random = new Random(`spread ${seed}`);
  const copies = new GossipCopies({
    size: random.pick([3, 4, 4, 5]) ?? 3,
    seed,
    delayMsMax: random.pick([1, 10, 60]) ?? 1,
    syncMsMax: random.pick([0, 3, 20]) ?? 0,
    lost: random.pick([0, 0, 20, 150]) ?? 0,
    isUnordered: random.chance(1, 4),
    faults,
    isSliced,
  });
  copies.run(1_500);
  slowDown(copies, random);
  for (let round = 0; round < ROUNDS; round++) {
    for (const copy of copies.live) ask(copies, copy, random);
    disturb(copies, random);
    copies.run(random.integer(1, random.chance(1, 10) ? 3_000 : 60));
  }
  heal(copies);
  return copies;
}

/** What every link delivers in its turn seldom shows a broken promise: some are much slower than others. */
function slowDown(copies: GossipCopies, random: Random): void {
  const ids = [...copies.copies.keys()];
  for (const from of ids) {
    for (const to of ids) {
      if (from !== to && random.chance(1, 3)) copies.slowMs.set(`${from}>${to}`, random.integer(50, 1_500));
    }
  }
}

function ask(copies: GossipCopies, copy: Copy, random: Random): void {
  const level = random.pick(LEVELS) ?? 'one';
  const dice = random.integer(0, 9);
  if (dice < 3) copies.add(copy, level);
  else if (dice === 3) copies.remove(copy, level);
  else if (dice < 7) copies.read(copy, level);
}

function disturb(copies: GossipCopies, random: Random): void {
  const all = [...copies.copies.values()];
  const [victim, other] = [random.pick(all), random.pick(all)];
  if (victim === undefined || other === undefined) return;
  const dice = random.integer(0, 19);
  if (dice <= 1 && victim.isAlive) copies.crash(victim);
  else if (dice <= 5 && !victim.isAlive) copies.start(victim);
  else if (dice <= 8 && victim !== other) copies.cut(victim.id, other.id);
  else if (dice === 9) partAll(copies, [victim], all);
  else if (dice === 10) mendAll(copies);
  else if (dice === 11 && mayLoseDisk(copies)) copies.loseDisk(victim);
  else if (dice === 12 && mayLoseDisk(copies)) turnBack(copies, victim, random);
  else if (dice === 13 && random.chance(1, 2)) conspire(copies, random);
}

function mayLoseDisk({ promises }: GossipCopies): boolean {
  return promises.spareDisks > 0 && !promises.isMisled;
}

/** A folder is put back as it was, and its copy goes on while nobody can tell it what it has forgotten. */
function turnBack(copies: GossipCopies, copy: Copy, random: Random): void {
  const older = copy.disk;
  const play = (): void => {
    for (let change = random.integer(0, 3); change > 0; change--) copies.add(copy, 'one');
    copies.run(random.integer(0, 3_000));
  };
  play();
  copies.loseDisk(copy, older);
  for (const { id } of copies.copies.values()) if (id !== copy.id && random.chance(4, 5)) copies.cut(copy.id, id);
  copies.start(copy);
  copies.run(random.integer(0, 1_500));
  play();
}

/**
 * A majority holds what nobody else has heard of; then all but one of it lose their disks, or none does, and that
 * one is out of reach. Chance alone seldom gets so far.
 */
function conspire(copies: GossipCopies, random: Random): void {
  const all = [...copies.copies.values()];
  all.push(...all.splice(0, random.integer(0, all.length - 1)));
  const [nodeControl, ...others] = all.splice(0, (all.length >> 1) + 1);
  if (nodeControl === undefined) return;
  mendAll(copies);
  partAll(copies, [nodeControl, ...others], all);
  copies.run(random.integer(0, 2_000));
  copies.add(nodeControl, 'quorum');
  copies.run(random.integer(100, 3_000));
  partAll(copies, [nodeControl], [...others, ...all]);
  for (const copy of others) {
    if (!mayLoseDisk(copies) || random.chance(1, 4)) continue;
    copies.loseDisk(copy);
    copies.start(copy);
  }
  for (const a of others) for (const b of [...others, ...all]) if (a !== b) copies.mend(a.id, b.id);
  for (let look = 0; look < LOOKS; look++) {
    copies.run(random.integer(10, 500));
    for (const copy of [...others, ...all]) copies.read(copy, 'quorum');
  }
}

function partAll(copies: GossipCopies, some: readonly Copy[], others: readonly Copy[]): void {
  for (const a of some) for (const b of others) if (a !== b) copies.cut(a.id, b.id);
}

function mendAll(copies: GossipCopies): void {
  for (const a of copies.copies.keys()) for (const b of copies.copies.keys()) if (a < b) copies.mend(a, b);
}

function heal(copies: GossipCopies): void {
  mendAll(copies);
  copies.lost = 0;
  copies.slowMs.clear();
  for (const copy of copies.copies.values()) if (!copy.isAlive) copies.start(copy);
  copies.run(LEVEL_MS_MAX);
  const [first, ...others] = copies.live;
  assert.ok(first);
  for (const { id, isOpen, isLevel, set } of copies.live) {
    assert.ok(isOpen && isLevel, `copy ${id} answers again\n${copies.picture()}`);
    assert.deepEqual(set.members(), first.set.members(), `copies 1 and ${id} are the same`);
  }
  for (const { set } of others) assert.deepEqual(set.state.context.rows, first.set.state.context.rows);
  copies.promises.finish(first.set.members());
}
